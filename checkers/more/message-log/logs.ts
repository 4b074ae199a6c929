import { formatToken, type TokenTable, type ValueToken } from '../../../src/history/transactions/tokens.js';
import { step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import type { LogCall, LogOffset, LogOperations } from './operations.js';

/** One reply's statement that a log has a message at an offset. */
export interface Observation {
  key: string;
  offset: LogOffset;
  message: ValueToken;
  by: 'send' | 'poll';
  call: LogCall;
}

/** What all replies together show of one key's log. */
export interface ObservedLog {
  /** The first observation of each offset that is known to hold a message, in the order of the offsets. */
  entries: Observation[];
  polledOffsets: Set<LogOffset>;
}

/** Yields the observations of all acknowledged sends, and then those of all polls. */
export function* observationsOf({ sends, polls }: LogOperations): Generator<Observation> {
  for (const call of sends)
    if (call.offset !== undefined)
      yield { key: call.key, offset: call.offset, message: call.message, by: 'send', call };
  for (const call of polls)
    for (const [key, entries] of call.entries)
      for (const [offset, message] of entries) yield { key, offset, message, by: 'poll', call };
}

export function collectLogs(operations: LogOperations): Map<string, ObservedLog> {
  const logs = new Map<string, ObservedLog>();
  const knownOffsets = new Map<string, Set<LogOffset>>();
  for (const observation of observationsOf(operations)) {
    const { key, offset, by } = observation;
    const log = logs.getOrInsertComputed(key, () => ({ entries: [], polledOffsets: new Set<LogOffset>() }));
    const known = knownOffsets.getOrInsertComputed(key, () => new Set<LogOffset>());
    if (!known.has(offset)) log.entries.push(observation);
    known.add(offset);
    if (by === 'poll') log.polledOffsets.add(offset);
  }
  for (const { entries } of logs.values()) entries.sort((a, b) => (a.offset < b.offset ? -1 : 1));
  return logs;
}

/** Returns the entry with the lowest offset that is at least `from`. */
export function firstEntryFrom(log: ObservedLog | undefined, from: LogOffset): Observation | undefined {
  return findFirstEntry(log, (offset) => offset >= from);
}

export function firstEntryAfter(log: ObservedLog | undefined, previous: LogOffset): Observation | undefined {
  return findFirstEntry(log, (offset) => offset > previous);
}

/** Offsets are sparse, so this is a binary search. */
function findFirstEntry(
  log: ObservedLog | undefined,
  isReached: (offset: LogOffset) => boolean,
): Observation | undefined {
  const entries = log?.entries ?? [];
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (!isReached(entries[middle].offset)) low = middle + 1;
    else high = middle;
  }
  return entries[low];
}

export function formatLogMessage(tokens: TokenTable, message: ValueToken): string {
  return `message ${Number.isNaN(message) ? 'null' : formatToken(tokens, message)}`;
}

/** Names a client and its node, as in "c1 (at n0)". */
export function formatLogClient({ client, node }: LogCall): string {
  return node === undefined ? client : `${client} (at ${node})`;
}

/** Creates the step in which the client of `call` does what `action` says. */
export function logCallStep(call: LogCall, action: string): ViolationStep {
  return step(`${formatLogClient(call)} ${action}`, call.invoke, call.end);
}

export function observationStep(tokens: TokenTable, { key, offset, message, by, call }: Observation): ViolationStep {
  const text = formatLogMessage(tokens, message);
  return logCallStep(
    call,
    by === 'send'
      ? `sends ${text} to key ${key} and receives offset ${offset}`
      : `polls ${text} at offset ${offset} of key ${key}`,
  );
}
