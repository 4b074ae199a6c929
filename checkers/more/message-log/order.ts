import { addIfAbsent } from '../../../src/support/collections.js';
import type { FindingsBuilder } from '../../base/findings.js';
import {
  firstEntryAfter,
  firstEntryFrom,
  formatLogMessage,
  logCallStep,
  type ObservedLog,
  observationStep,
} from './logs.js';
import type { LogOffset, LogOperations, LogSend } from './operations.js';

/** Checks that each session's sends to a key get increasing offsets. Equal ones are `inconsistent-offsets`. */
export function checkSendOrder({ sends, tokens }: LogOperations, findings: FindingsBuilder): void {
  const lastSends = new Map<string, LogSend>();
  const sendStep = (call: LogSend) => observationStep(tokens, { ...call, offset: call.offset!, by: 'send', call });
  for (const send of sends) {
    const { session, key, client, offset } = send;
    if (offset === undefined) continue;
    const last = lastSends.get(`${session} ${key}`);
    lastSends.set(`${session} ${key}`, send);
    if (last === undefined || offset >= last.offset!) continue;
    findings.lazyViolation('nonmonotonic-send', () => [
      `${client}'s send to key ${key} got offset ${offset}, although its previous send got offset ${last.offset}.`,
      sendStep(last),
      sendStep(send),
    ]);
  }
}

/** Checks that each poll returns consecutive messages from the requested offset. It may stop anywhere. */
export function checkPollOrder(
  { polls, tokens }: LogOperations,
  logs: ReadonlyMap<string, ObservedLog>,
  findings: FindingsBuilder,
): void {
  for (const poll of polls) {
    for (const [key, entries] of poll.entries) {
      const log = logs.get(key)!;
      const from = poll.from.get(key);
      const offsets = entries.map(([offset]) => offset);
      const subject = `${poll.client}'s poll of key ${key}${from === undefined ? '' : ` from offset ${from}`}`;
      const pollStep = (index: number) =>
        logCallStep(poll, `polls key ${key} and receives ${formatOffsetAt(offsets, index)}`);

      // A poll that is out of order would also seem to skip the messages that it returns later.
      const backward = offsets.findIndex((offset, i) =>
        i === 0 ? offset < (from ?? offset) : offset <= offsets[i - 1],
      );
      if (backward >= 0) {
        findings.lazyViolation('nonmonotonic-poll', () => [
          `${subject} returned ${formatOffsetAt(offsets, backward)}. Expected increasing offsets from the requested one.`,
          pollStep(backward),
        ]);
        continue;
      }
      for (const [index, offset] of offsets.entries()) {
        const expected = index === 0 ? firstEntryFrom(log, from ?? offset)! : firstEntryAfter(log, offsets[index - 1])!;
        if (expected.offset === offset || !addIfAbsent(findings.reportedKeys, `skip ${expected.offset} ${key}`))
          continue;
        const isLost = !log.polledOffsets.has(expected.offset);
        findings.lazyViolation(isLost ? 'lost-write' : 'poll-skip', () => {
          const skipped = `${formatLogMessage(tokens, expected.message)} at offset ${expected.offset}`;
          const returned = `${subject} returned ${formatOffsetAt(offsets, index)}`;
          return [
            isLost
              ? `${skipped} of key ${key} was acknowledged, but no poll returned it. ${returned}.`
              : `${returned}. It skipped ${skipped}, which another poll returned.`,
            observationStep(tokens, expected),
            pollStep(index),
          ];
        });
      }
    }
  }
}

function formatOffsetAt(offsets: readonly LogOffset[], index: number): string {
  return `offset ${offsets[index]} ${index === 0 ? 'first' : `right after offset ${offsets[index - 1]}`}`;
}
