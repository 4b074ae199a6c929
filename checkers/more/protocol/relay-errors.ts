import { isEnvelopeWhy, isOutputLineWhy } from '../../../src/history/recorded-why.js';
import { endSentence, type FindingsBuilder, step } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';

/** Reports the defects that the relay found in publications. */

export function describeGarbled(to: string | undefined, why: string): string {
  if (to !== undefined) return `sent ${to} a payload that is not a valid message: ${why}`;
  // A stdio node's line has no subject that would mark it as a message or as an event.
  if (isOutputLineWhy(why)) return `wrote invalid output: ${why}`;
  return `published a payload that is not a valid event: ${why}`;
}

/**
 * Reports the problem that the relay recorded for a publication. If the body is malformed, a relay error about the body
 * would be a duplicate, so only errors about the envelope or headers are reported.
 */
export function checkEnvelope(
  { history, violation }: FindingsBuilder,
  row: number,
  problem: string | undefined,
  what: () => string,
): void {
  const relayError = history.why(row);
  if (relayError === '' || (problem !== undefined && !isEnvelopeWhy(relayError))) return;
  violation(
    'envelope',
    endSentence(`${what()}, but ${relayError}`),
    step(`the relay receives the publication from ${nodeAt(history, row)}`, row),
  );
}
