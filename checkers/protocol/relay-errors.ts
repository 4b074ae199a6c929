import { nodeAt } from '../analysis/incarnations.js';
import { endSentence, type FindingsBuilder, step } from '../core/findings.js';

/** Reads the defects that the relay found in publications. The history format stores them only as the text `why`. */

export function describeGarbled(to: string | undefined, why: string): string {
  if (to !== undefined) return `sent ${to} a payload that is not a valid message: ${why}`;
  // A stdio node's line has no subject that would mark it as a message or as an event.
  if (why.startsWith('the line ')) return `wrote invalid output: ${why}`;
  return `published a payload that is not a valid event: ${why}`;
}

/**
 * Reports the problem that the relay recorded for a publication. If the body is malformed, a relay error about the body
 * would be a duplicate, so only errors about the envelope or headers are reported. Those start with "its ".
 */
export function checkEnvelope(
  { history, violation }: FindingsBuilder,
  row: number,
  problem: string | undefined,
  what: () => string,
): void {
  const relayError = history.why(row);
  if (relayError === '' || (problem !== undefined && !relayError.startsWith('its '))) return;
  violation(
    'envelope',
    endSentence(`${what()}, but ${relayError}`),
    step(`the relay receives the publication from ${nodeAt(history, row)}`, row),
  );
}
