import type { ValueToken } from '../../../src/history/transactions/tokens.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import type { FindingsBuilder } from '../../base/findings.js';
import {
  firstEntryFrom,
  formatLogMessage,
  logCallStep,
  type Observation,
  type ObservedLog,
  observationStep,
  observationsOf,
} from './logs.js';
import type { LogOffset, LogOperations, LogSend } from './operations.js';

/** Checks that all replies describe one log per key, and that it holds only what was sent. */
export function checkLogContents(
  operations: LogOperations,
  logs: ReadonlyMap<string, ObservedLog>,
  findings: FindingsBuilder,
): void {
  const { tokens } = operations;
  const idOf = ({ key, message }: { key: string; message: ValueToken }) => `${message} ${key}`;
  const sendsByMessage = Map.groupBy(operations.sends, idOf);
  /** For each message: the first observation of each of its offsets. */
  const places = new Map<string, Map<LogOffset, Observation>>();

  for (const observation of observationsOf(operations)) {
    const { key, offset, message, call } = observation;
    const text = () => formatLogMessage(tokens, message);
    const id = idOf(observation);
    const sends = sendsByMessage.get(id) ?? [];
    const isSent = sends.length > 0 && sends[0].invoke < call.end;
    if (!isSent && addIfAbsent(findings.reportedKeys, `unexpected ${id}`))
      findings.lazyViolation('unexpected', () => [
        `${call.client} polled ${text()} at offset ${offset} of key ${key}, but no client had sent it to that key.`,
        observationStep(tokens, observation),
      ]);

    const offsets = places.getOrInsertComputed(id, () => new Map<LogOffset, Observation>());
    if (offsets.has(offset)) continue;
    offsets.set(offset, observation);
    const first = firstEntryFrom(logs.get(key), offset)!;
    if (idOf(first) !== id)
      findings.lazyViolation('inconsistent-offsets', () => [
        `offset ${offset} of key ${key} holds both ${formatLogMessage(tokens, first.message)} and ${text()}.`,
        observationStep(tokens, first),
        observationStep(tokens, observation),
      ]);

    if (!isSent) continue;
    const allowed = countEffectiveSends(sends, offsets.size);
    if (allowed === 0 && offsets.size === 1)
      findings.lazyViolation('failed-send', () => [
        `${call.client} polled ${text()} at offset ${offset} of key ${key}, but its send had a definite error.`,
        logCallStep(sends[0], `sends ${text()} to key ${key} and receives a definite error`),
        observationStep(tokens, observation),
      ]);
    else if (allowed > 0 && offsets.size === allowed + 1)
      findings.lazyViolation('duplicate', () => {
        const [earlier] = offsets.values();
        const times = allowed === 1 ? 'once' : `only ${allowed} times`;
        return [
          `${text()} was sent to key ${key} ${times}, but it is at offsets ${[...offsets.keys()].join(' and ')}.`,
          observationStep(tokens, earlier),
          observationStep(tokens, observation),
        ];
      });
  }
}

/** Counts the sends that may have taken effect, up to `limit`. */
function countEffectiveSends(sends: readonly LogSend[], limit: number): number {
  let count = 0;
  for (const { hasFailed } of sends) if (!hasFailed && ++count === limit) break;
  return count;
}
