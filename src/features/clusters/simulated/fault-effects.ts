import { ADAPTER_NAME } from '../../../history/event.js';
import { FAULT_KINDS, type FaultKind, type FaultKindOn } from '../../../history/fault-kinds.js';
import { sum } from '../../../support/numbers.js';
import type { MachineSimulator } from '../../simulators/machine-simulator.js';
import type { MemberFault } from '../adapter/api/members.js';
import type { ReplyLosses } from '../members/lost-replies.js';
import type { SimulatedMember } from './member.js';

/** Performs the faults that act on simulated machines, and counts the hits of every fault on simulated members. */

export interface EffectContext {
  simulator: MachineSimulator;
  /** The names of all members. */
  members: readonly string[];
  replyLosses: ReplyLosses;
}

/** What a fault does to one member. `options` has the values of the fault's `siblings`. */
interface MachineEffect {
  begin(member: SimulatedMember, context: EffectContext, options: Record<string, unknown>): void;
  end?(member: SimulatedMember, context: EffectContext, options: Record<string, unknown>): void;
  /** Called before `begin`. The result counts what the fault has affected since. If that is 0, the run warns with `memberMiss`. */
  startCounting(targets: readonly string[], context: EffectContext, options: Record<string, unknown>): () => number;
}

const MESSAGE_LOSS: MachineEffect = {
  begin: ({ name }, { replyLosses }, options) => replyLosses.begin(name, options),
  end: ({ name }, { replyLosses }, options) => replyLosses.end(name, options),
  startCounting: (targets, { replyLosses }, options) =>
    measureIncrease(() => sum(targets.map((name) => replyLosses.count(name, options)))),
};

export const MACHINE_EFFECTS: Readonly<Record<FaultKindOn<'machine'>, MachineEffect>> = {
  'reset-connections': {
    begin: ({ name }, { simulator, members }) => simulator.network.resetConnections(name, members),
    startCounting(targets, { simulator }) {
      const peers = targets.flatMap(simulator.network.listPeers).filter((peer) => peer !== ADAPTER_NAME);
      return () => peers.length;
    },
  },
  'drop-connections': {
    begin({ name }, { simulator, members }, { clients = true, resetAfter = Infinity }) {
      const peers = clients ? [...members, ADAPTER_NAME] : members;
      simulator.network.dropConnections(name, peers, simulator.now() + Number(resetAfter));
    },
    startCounting: (targets, { simulator }) => measureIncrease(() => sum(targets.map(simulator.network.countDropped))),
  },
  split: {
    begin: ({ name }, { simulator }, { probability = 1 }) => simulator.network.split(name, Number(probability), true),
    end: ({ name }, { simulator }, { probability = 1 }) => simulator.network.split(name, Number(probability), false),
    startCounting: (targets, { simulator }) => measureIncrease(() => simulator.network.countSplits(targets)),
  },
  'lose-reply': MESSAGE_LOSS,
  'lose-request': MESSAGE_LOSS,
};

/** Returns a function that counts a fault's hits: stopped packets, written bytes, disk events, its own count, or else running members. */
export function startCountingHits(
  { kind, channels, options = {} }: MemberFault,
  targets: readonly SimulatedMember[],
  context: EffectContext,
): () => number {
  const countEvents = (key: string) => sum(targets.map(({ diskTrace }) => diskTrace.counts.get(key) ?? 0));
  if (channels.length > 0) return measureIncrease(() => context.simulator.network.countHits(channels));
  if (kind === 'power-loss') return () => countEvents('written') || countEvents('lost');
  const { diskEvent } = FAULT_KINDS[kind];
  if (diskEvent !== undefined) return measureIncrease(() => countEvents(diskEvent));
  const names = targets.map(({ name }) => name);
  if (actsOnMachine(kind)) return MACHINE_EFFECTS[kind].startCounting(names, context, options);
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
