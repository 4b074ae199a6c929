import type { History } from '../../../src/history/history.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import { INITIAL_VERSION, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';

/** Returns the model, followed by one line per transaction, such as `p0 ok 0..1: w x 1, r y [2,3]`. */
export function formatImportedTransactions(history: History): string[] {
  const log = transactionsOf(history);
  if ('unsupported' in log) throw new Error(log.unsupported);
  const value = (version: number) =>
    version === INITIAL_VERSION ? 'initial' : version === UNKNOWN_VERSION ? 'unknown' : log.valueName(version);
  const lines = Array.from({ length: log.count }, (_, t) => {
    const operations: string[] = [];
    for (let op = log.first[t]!; op < log.first[t + 1]!; op++) {
      const isWrite = log.micro[op] === 1;
      const elements =
        log.list && !isWrite ? [...log.lists!.subarray(log.list[op]!, log.list[op + 1]!)].map(value) : [];
      const found = elements.length > 0 ? `[${elements}]` : value(log.version[op]!);
      operations.push(`${isWrite ? 'w' : 'r'} ${log.keyName(log.key[op]!)} ${found}`);
    }
    const { participant, life } = history.processes[history.process[log.invoked[t]!]!]!;
    const client = life > 1 ? `${participant}.${life}` : participant;
    return `${client} ${['ok', 'fail', 'info'][log.outcome[t]!]} ${log.invoked[t]}..${log.completed[t]}: ${operations.join(', ')}`;
  });
  return [log.model, ...lines];
}
