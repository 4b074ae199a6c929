import type { Conditions, FaultModel } from './fault-classes.js';

/** The columns of the table in fault-kinds.ts. */

/** The name of a fault in a scenario. Each needs a row in that table, and an entry in src/system/faults/registry.ts. */
export type FaultKind =
  | 'partition'
  | 'pause'
  | 'delay'
  | 'hold'
  | 'loss'
  | 'reorder'
  | 'duplicate'
  | 'reset-connections'
  | 'drop-connections'
  | 'split'
  | 'crash'
  | 'power-loss'
  | 'torn-write'
  | 'failed-sync'
  | 'slow-sync'
  | 'disk-full'
  | 'skew'
  | 'bit-flip'
  | 'broker'
  | 'command'
  | 'cut'
  | 'stall'
  | 'lose-reply'
  | 'lose-request'
  | 'action'
  | 'replace'
  | 'wipe'
  | 'upgrade'
  | 'restart'
  | 'failover'
  | 'random'
  | 'nemesis';

/**
 * What a fault acts on, which decides how a history shows that it had an effect. `machine` is the simulated machine of a
 * member, and `proxy` one under `outside`. The effect of `unknown` cannot be observed. A `generator` only injects other faults.
 * `operator` is for what an operator does to members, which a system must declare.
 */
export type FaultTarget = 'message' | 'process' | 'disk' | 'machine' | 'proxy' | 'operator' | 'unknown' | 'generator';

export const FAULT_HOST_NAMES = {
  simulatedNodes: 'simulated nodes',
  realNodes: 'nodes in real time',
  simulatedMembers: 'simulated members',
  realMembers: 'members in real time',
};

export type FaultHost = keyof typeof FAULT_HOST_NAMES;

/**
 * `adapters` means that the host accepts the fault, but that it reaches only the clients and adapters, and no member.
 * `refusal` is why the host rejects it, as a lowercase clause.
 */
export type HostSupport = 'yes' | 'adapters' | { refusal: string };

export interface FaultKindRow {
  /** What a report calls faults of this kind. */
  label: string;
  target: FaultTarget;
  hosts: Readonly<Record<FaultHost, HostSupport>>;
  /** Returns the guarantees of the network and the nodes that it breaks with these options. By default there are none. */
  breaks?(options: Record<string, unknown>): Partial<Conditions>;
  /** For the target `disk`: the disk event that shows its effect. */
  diskEvent?: string;
  /** Completes the warning "fault 1 of the scenario ...", for a fault whose hits on members are counted and were 0. */
  memberMiss?: string;
  /** How it stops a process until it ends. */
  stops?: 'kill' | 'pause';
  /** It sends a member its stop signal, on which any exit code is allowed. */
  stopsGracefully?: true;
  /** Set unless its value lists the nodes: they stand under `on`, or the value is a group that it acts on as a whole. */
  aims?: 'on' | 'group';
  /** A correct program may need this many ns to notice it, so recovery may take that much longer. */
  detectionTime?: number;
  /** Without a duration, it ends as soon as it has taken effect. */
  endsByItself?: true;
  /** It takes a node or its connections out of service, so shrinking keeps the operations just before it. */
  isOutage?: true;
  /** It shows that nodes cope with an unreachable peer. A search is undecided if none of these had an effect. */
  cutsOffPeers?: true;
  /** A request may never get a reply, so the clients of a generated scenario must time out. */
  losesRequests?: true;
  /** Absent if only a scenario file can inject the fault. */
  search?: FaultSearch;
}

/** How `explore` generates a kind of fault. An ingredient in src/features/search/generate creates the entries. */
export interface FaultSearch {
  hosts: readonly FaultHost[];
  /** Returns whether it is generated if neither `--with-faults` nor `--without-faults` names it. */
  isDefault(system: SearchedSystem): boolean;
  /** The key of `tolerates` that `--with-faults` sets. */
  tolerates?: keyof FaultModel;
  /** All kinds that it cannot occur without. */
  prerequisites?: readonly FaultKind[];
  /** The simulator causes it even without a fault entry, so `--without-faults` must clear the key of `tolerates`. */
  occursUnasked?: true;
  /** Ingredients use it without asking. If it is off, the generator removes it from what they create. */
  isAssumed?: true;
}

export interface SearchedSystem {
  tolerates: FaultModel;
  /** Whether the pilot runs saw calls to a disk. */
  usesDisk: boolean;
  /** See SystemTraits. */
  assumesOnlyPartitions: boolean;
  /** Whether its state can be expected to outlive a process, even if no pilot run saw it use a disk. */
  isServer: boolean;
  /** Whether its members reach each other on localhost. */
  sharesLocalhost: boolean;
  /** Returns whether another kind is on, by a flag or by default. */
  isOn(kind: FaultKind): boolean;
}
