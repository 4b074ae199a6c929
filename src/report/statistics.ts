import type { EventSourceName } from '../history/event.js';
import type { History } from '../history/history.js';
import { createTextFieldReader } from '../history/json/text-field.js';
import { readPendingWork } from '../history/pending-work.js';
import { WHY_RAW_REPLY } from '../history/recorded-why.js';

/** Counts of what happened in a history. */
export interface HistoryStatistics {
  events: number;
  /** Nanoseconds from the first event to the last. */
  duration: number;
  operations: number;
  /**
   * Operation counts by result. The keys are the system's own results (`applied`, `refused`, `read`), plus `completed`
   * (no result was named), `failed` (definitely had no effect), `indeterminate` (may have had an effect, as after a
   * timeout) and `pending` (the history ends before the reply).
   */
  outcomes: Record<string, number>;
  messages: number;
  delivered: number;
  held: number;
  lost: number;
  malformed: number;
  localEvents: number;
  faults: number;
  crashes: number;
  /** Undefined if the history does not record whether the system settled. */
  settled?: boolean;
}

export function computeHistoryStatistics(history: History): HistoryStatistics {
  const counts = new Array<number>(history.kinds.length).fill(0);
  for (let row = 0; row < history.length; row++) counts[history.kind[row]!]!++;
  const count = (v: EventSourceName, k: string): number => counts[history.kindOf(v, k)] ?? 0;
  const isUnsettled = count('run', 'unsettled') > 0 || readPendingWork(history)?.isPremature;
  const settled = isUnsettled ? false : count('run', 'settled') > 0 ? true : undefined;

  return {
    events: history.length,
    duration: history.length === 0 ? 0 : history.time[history.length - 1]! - history.time[0]!,
    ...operationsOf(history),
    messages: count('relay', 'send'),
    delivered: count('relay', 'deliver'),
    held: count('relay', 'hold'),
    lost: count('relay', 'drop'),
    malformed: count('relay', 'garbled'),
    localEvents: history.kinds.reduce((sum, kind, index) => sum + (kind.v === 'node' ? counts[index]! : 0), 0),
    faults: count('fault', 'begin') + count('fault', 'strike'),
    crashes: count('run', 'crash'),
    ...(settled !== undefined && { settled }),
  };
}

/** Counts the clients' operations by result. The harness's final reads are not counted. */
function operationsOf(history: History): Pick<HistoryStatistics, 'operations' | 'outcomes'> {
  const clients = new Set(history.header.clients);
  const isClient = history.processes.map(({ participant }) => clients.has(participant));
  const outcomes = new Map<string, number>();
  const add = (result: string, n: number): void => void outcomes.set(result, (outcomes.get(result) ?? 0) + n);
  const resultOf = createResultReader(history);
  let operations = 0;
  let ended = 0;
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v !== 'client' || isClient[history.process[row]!] !== true) continue;
    if (k === 'invoke') operations++;
    else {
      ended++;
      if (k === 'info') add(history.why(row) === WHY_RAW_REPLY ? 'completed' : 'indeterminate', 1);
      else add(k === 'ok' ? resultOf(row) : 'failed', 1);
    }
  }
  if (operations > ended) add('pending', operations - ended);
  return { operations, outcomes: Object.fromEntries([...outcomes].sort(([a], [b]) => (a < b ? -1 : 1))) };
}

/** Returns a function that reads the `result` field of a completion, such as `applied` or `refused`. */
function createResultReader(history: History): (row: number) => string {
  const bufferOf = ({ buffer, byteOffset }: Uint8Array, start: number, length: number) =>
    Buffer.from(buffer, byteOffset + start, length);
  const readResult = createTextFieldReader(history, 'result');
  let currentChunk: Uint8Array | undefined;
  let chunkHasResult = false;
  return (row) => {
    const bytes = history.bodyBytes(row);
    if (bytes !== currentChunk) chunkHasResult = bufferOf(bytes, 0, bytes.length).includes('"result"');
    currentChunk = bytes;
    // Imported logs can have millions of transactions without a result. A byte search avoids parsing them.
    if (!chunkHasResult || !bufferOf(bytes, history.bodyStart(row), history.bodyLength(row)).includes('"result"'))
      return 'completed';
    const result = readResult(row);
    return result !== undefined && result.length <= 20 ? result : 'completed';
  };
}
