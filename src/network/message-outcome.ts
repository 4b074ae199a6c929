import type { AttributedDecision } from './fault-injector.js';

/** What becomes of a message in the end; `dropped` and `held` say why. */
export interface MessageOutcome {
  dropped: string | undefined;
  held: string | undefined;
  delay: number;
  copies: number;
  overtake: boolean;
}

/** Drop beats hold, hold beats delay, delays and copies add up. */
export function combineDecisions(decisions: readonly AttributedDecision[]): MessageOutcome {
  const outcome: MessageOutcome = { dropped: undefined, held: undefined, delay: 0, copies: 0, overtake: false };
  for (const { why, drop, hold, delay = 0, copies = 0, overtake = false } of decisions) {
    if (drop) outcome.dropped ??= why;
    if (hold) outcome.held ??= why;
    outcome.delay += delay;
    outcome.copies += copies;
    outcome.overtake ||= overtake;
  }
  return outcome;
}
