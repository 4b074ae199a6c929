import type { FaultDecision } from '../../system/faults/fault.js';

/** A fault's decision. `why` is the name of the fault. */
export type AttributedDecision = FaultDecision & { why: string };

/** The combined effect of all faults on one message. `dropped` and `held` name the responsible fault. */
export interface MessageOutcome {
  dropped: string | undefined;
  held: string | undefined;
  delay: number;
  copies: number;
  copyDelay: number;
  overtake: boolean;
}

/** Combines decisions: drop overrides hold, hold overrides delay, and delays and copies add up. */
export function combineDecisions(decisions: readonly AttributedDecision[]): MessageOutcome {
  const outcome: MessageOutcome = {
    dropped: undefined,
    held: undefined,
    delay: 0,
    copies: 0,
    copyDelay: 0,
    overtake: false,
  };
  for (const { why, drop, hold, delay = 0, copies = 0, copyDelay = 0, overtake = false } of decisions) {
    if (drop) outcome.dropped ??= why;
    if (hold) outcome.held ??= why;
    outcome.delay += delay;
    outcome.copies += copies;
    outcome.copyDelay += copyDelay;
    outcome.overtake ||= overtake;
  }
  return outcome;
}
