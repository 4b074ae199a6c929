import type { AcceptedProposal, PaxosProposal, SlotPhase } from './accept-log.js';
import { isBallotBelow } from './ballot.js';

/**
 * Computes the NEW-VIEW proposals of a new leader from the accept logs in a quorum's promises. For each instance, the
 * leader must re-propose the value accepted in the highest ballot, because only that value can have been chosen. A slot
 * without an entry gets a no-op. A decision that no acceptor has accepted is left open.
 */
export function computeNewView(
  executed: number,
  acceptLogs: readonly (readonly AcceptedProposal[])[],
): PaxosProposal[] {
  const highest = { entry: new Map<number, AcceptedProposal>(), decision: new Map<number, AcceptedProposal>() };
  let lastSlot = executed;
  for (const accepted of acceptLogs.flat()) {
    const stored = highest[accepted.phase].get(accepted.number);
    if (stored === undefined || isBallotBelow(stored.ballot, accepted.ballot))
      highest[accepted.phase].set(accepted.number, accepted);
    lastSlot = Math.max(lastSlot, accepted.number);
  }
  const safeValue = (number: number, phase: SlotPhase) => highest[phase].get(number)?.value ?? null;
  const proposalFor = (number: number, phase: SlotPhase) => ({ number, phase, value: safeValue(number, phase) });
  const entries = Array.from({ length: lastSlot - executed }, (_, i) => proposalFor(executed + 1 + i, 'entry'));
  return [...entries, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];
}
