import { ADAPTER_NAME } from '../../../history/event.js';
import { FAULT_KINDS, type FaultKind, type FaultKindOn } from '../../../history/fault-kinds.js';
import type { Simulator } from '../../hosts/sim/simulator.js';
import type { MemberFault } from '../api/members.js';
import type { SimulatedMember } from './member.js';

/** Performs the faults that act on simulated machines, and counts the hits of every fault on simulated members. */

export interface EffectContext {
  simulator: Simulator;
  /** The names of all members. */
  members: readonly string[];
}

/** What a fault does to one member. `options` has the values of the fault's `siblings`. */
interface MachineEffect {
  begin(member: SimulatedMember, context: EffectContext, options: Record<string, unknown>): void;
  end?(member: SimulatedMember, context: EffectContext, options: Record<string, unknown>): void;
  /** Returns how many things `begin` is about to affect. If that is 0 for all members, the run warns with `memberMiss`. */
  countHits(member: SimulatedMember, context: EffectContext): number;
}

export const MACHINE_EFFECTS: Readonly<Record<FaultKindOn<'machine'>, MachineEffect>> = {
  'reset-connections': {
    begin: ({ name }, { simulator, members }) => simulator.network.resetConnections(name, members),
    countHits: ({ name }, { simulator }) =>
      simulator.network.listPeers(name).filter((peer) => peer !== ADAPTER_NAME).length,
  },
};

/** Returns a function that counts a fault's hits: stopped packets, written bytes, disk events, its own count, or else running members. */
export function startCountingHits(
  { kind, channels }: MemberFault,
  targets: readonly SimulatedMember[],
  context: EffectContext,
): () => number {
  const countEvents = (key: string) =>
    targets.reduce((sum, { diskTrace }) => sum + (diskTrace.counts.get(key) ?? 0), 0);
  if (channels.length > 0) return measureIncrease(() => context.simulator.network.countHits(channels));
  if (kind === 'power-loss') return () => countEvents('written') || countEvents('lost');
  const { diskEvent } = FAULT_KINDS[kind];
  if (diskEvent !== undefined) return measureIncrease(() => countEvents(diskEvent));
  if (actsOnMachine(kind)) {
    const hits = targets.reduce((sum, member) => sum + MACHINE_EFFECTS[kind].countHits(member, context), 0);
    return () => hits;
  }
  const listRunning = () => targets.filter((member) => member.hasProcess());
  const before = listRunning();
  return () => new Set([...before, ...listRunning()]).size;
}

function actsOnMachine(kind: FaultKind): kind is FaultKindOn<'machine'> {
  return FAULT_KINDS[kind].target === 'machine';
}

function measureIncrease(count: () => number): () => number {
  const before = count();
  return () => count() - before;
}
