import type { History } from '../../../src/history/history.js';
import { clientOperationsOf } from '../calls/operations.js';
import type { ResultDecoder } from './steps.js';
import { isSequenceNumber } from './write-set.js';

/**
 * Decodes results that contain an account's version. Each leg of a write has the version that it found and the one that
 * it created. A version includes all earlier ones, so a state is a prefix of that account's stream, and says nothing
 * about other accounts.
 */
export function createVersionDecoder(history: History, streams: string[]): ResultDecoder {
  const { result } = clientOperationsOf(history);
  const byAccount = new Map<unknown, number>();
  const streamOf = (account: string) => byAccount.getOrInsertComputed(account, () => streams.push(account) - 1);

  return (writer) => {
    const response = result(writer.operation);
    const isWrite = writer.outcome === 'applied';
    const legs = isWrite && Array.isArray(response.legs) ? response.legs : [response];
    if (isWrite && legs[0] === response && response.version === undefined) return { state: 'silent', writes: [] };
    const isValid = legs.every(
      (leg) => typeof leg?.account === 'string' && isSequenceNumber(leg.version - Number(isWrite)),
    );
    if (!isValid || legs.length === 0) return { state: 'unclear', writes: [] };
    const writes = legs.map(({ account, version }) => ({ stream: streamOf(account), seq: version, writer, index: -1 }));
    const found = legs.map(({ version, previous }) => (isSequenceNumber(previous) ? previous : version - 1));
    const upTo = isWrite ? found : writes.map(({ seq }) => seq);
    return { state: { streams: writes.map(({ stream }) => stream), upTo }, writes: isWrite ? writes : [] };
  };
}
