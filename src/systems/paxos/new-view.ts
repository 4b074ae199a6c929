import type { AcceptedProposal, PaxosProposal, SlotPhase } from './accept-log.js';
import { isLowerBallot } from './ballot.js';

/**
 * NEW-VIEW: what a new leader proposes again, from the AcceptLogs that a majority has sent with its promises. Of every
 * instance it is the value accepted in the highest ballot, since that alone may have been chosen. Numbers without an
 * entry are filled with no-ops; decisions that nobody has accepted are left to be taken.
 */
export function computeNewView(
  executed: number,
  acceptLogs: readonly (readonly AcceptedProposal[])[],
): PaxosProposal[] {
  const highest = { entry: new Map<number, AcceptedProposal>(), decision: new Map<number, AcceptedProposal>() };
  let lastSlot = executed;
  for (const accepted of acceptLogs.flat()) {
    const stored = highest[accepted.phase].get(accepted.number);
    if (stored === undefined || isLowerBallot(stored.ballot, accepted.ballot))
      highest[accepted.phase].set(accepted.number, accepted);
    lastSlot = Math.max(lastSlot, accepted.number);
  }
  const proposalFor = (number: number, phase: SlotPhase) => ({
    number,
    phase,
    value: highest[phase].get(number)?.value ?? null,
  });
  const entries = Array.from({ length: lastSlot - executed }, (_, i) => proposalFor(executed + 1 + i, 'entry'));
  return [...entries, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];
}
