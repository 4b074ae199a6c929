import { HARNESS, MAELSTROM_HARNESS, MAELSTROM_SERVICES } from './event.js';
import type { SystemSpec } from './header.js';

/** What generic code needs to know about a system. Only this file knows which traits `open`, `maelstrom` and `members` imply. */
export type SystemTraits = Readonly<
  ReturnType<typeof protocolTraits> & ReturnType<typeof conventionTraits> & ReturnType<typeof participantTraits>
>;

function participantTraits(hasMembers: boolean) {
  return {
    /** Whether a history has the messages that the processes under test send each other. */
    recordsPeerMessages: !hasMembers,
    /** Whether the starts, crashes, exits and output of a node's process are those of the program under test, and not of an adapter. */
    recordsTestedProcesses: !hasMembers,
    /** Whether a request may be served by another server than the one that it names, which the reply then says. */
    redirectsRequests: hasMembers,
    /** Whether a request can have any body. An adapter knows only the system's operations. */
    acceptsRawRequests: !hasMembers,
    /** Whether an error may come from an adapter's exception, and so say nothing about the system. */
    hasAdapterErrors: hasMembers,
    /** Whether only the operations of the workload are known to be implemented. */
    mayLackUnusedOperations: hasMembers,
    /** The columns of FAULT_KINDS that apply in the simulator and in real time, and what messages call the faults' targets. */
    faultHosts: hasMembers
      ? ({ sim: 'simulatedMembers', nats: 'realMembers', targets: 'members' } as const)
      : ({ sim: 'simulatedNodes', nats: 'realNodes', targets: 'nodes' } as const),
    /** Whether the host counts what each fault affected, and records a miss. Otherwise the history must show it. */
    recordsFaultMisses: hasMembers,
    /** Whether the servers reply on connections that the simulator carries, so that `lose-reply` needs no proxy. */
    repliesOnConnections: hasMembers,
    /** Whether the operator's faults exist, so that `restart` may mean more than the end of a crash. */
    hasOperator: hasMembers,
    /** Whether `replay --exec` can run a command beside the simulated servers. */
    allowsInspection: hasMembers,
    /** Whether unsynced writes survive a crash, so that only a power loss drops them. */
    crashKeepsWrites: hasMembers,
    /** Whether the state is expected to outlive a process, even if no run has shown the use of a disk. */
    persistsState: hasMembers,
    /** Whether the program under test can notice a client's crash. It cannot if an adapter owns the connection. */
    noticesClientCrashes: !hasMembers,
    /** Whether a system file can declare shards, each with a leader of its own. */
    mayDeclareShards: hasMembers,
    /** Whether clients time out early by default, so that they send several requests during one partition. */
    hasShortTimeout: hasMembers,
    /** Whether a fault ends only when its targets have recovered. Otherwise a restarted node must still answer `init`. */
    faultsAwaitRecovery: hasMembers,
    /** Whether threads stall unless a scenario turns that off. Stalls make a large server several times slower. */
    stallsByDefault: !hasMembers,
    /** Whether simulated timers may expire late. See `limits.timerSlack`. */
    hasTimerSlack: hasMembers,
    /** Whether a scenario's nodes may use a broker. Otherwise all of them use stdio. */
    allowsBroker: !hasMembers,
  };
}

function protocolTraits(isOpen: boolean) {
  return {
    /** Whether nodes may use message types and event kinds that the spec does not define. */
    allowsUndeclaredNames: isOpen,
    /** Whether bodies may have fractions, large numbers and `msg_id: null`. */
    allowsAnyNumber: isOpen,
    /** Whether the spec fixes the messages between nodes, so that different implementations can form one cluster. */
    prescribesProtocol: !isOpen,
    /** Whether a client accepts a reply from another node than the one that it asked. */
    acceptsAnyReplier: isOpen,
    /** Whether a run ends with `dump` and `outcome` requests, unless the system has its own final read. */
    hasStandardFinalRead: !isOpen,
    /** Whether operations are defined by the system, so that they map to the ready models by name. */
    hasOwnOperations: isOpen,
  };
}

function conventionTraits(isMaelstrom: boolean) {
  const harness = isMaelstrom ? MAELSTROM_HARNESS : HARNESS;
  const services = isMaelstrom ? MAELSTROM_SERVICES : [];
  return {
    defaultTransport: isMaelstrom ? ('stdio' as const) : ('nats' as const),
    /** The number in the first node's ID. */
    firstNodeNumber: isMaelstrom ? 0 : 1,
    /** Whether a scenario may list node IDs. Other systems derive accounts and clusters from the nodes' numbers. */
    allowsNodeNames: isMaelstrom,
    /** Whether the user's own program can be a client. */
    allowsClientPrograms: !isMaelstrom,
    /** The sender of `init` and of the final reads. */
    harness,
    /** The services that the harness provides to nodes. */
    services,
    /** The names that no client may have. */
    reservedNames: [...new Set([HARNESS, harness, ...services])] as readonly string[],
    /** Whether `init` carries `config` and `seed`. */
    sendsConfigInInit: !isMaelstrom,
    /**
     * Whether envelopes and replies follow Touchstone's rules. Otherwise `tx` and `clock` are the node's own fields, a node
     * may forward a request under its sender's name, and clients ignore what they do not wait for.
     */
    hasStrictEnvelopes: !isMaelstrom,
    /** Whether a partition drops messages by default. Otherwise it holds them until it heals. */
    partitionsDrop: isMaelstrom,
    /** Whether a variable delay reorders the messages of a link by default, if the system tolerates that. */
    delaysReorder: isMaelstrom,
    /** Whether nodes may assume that no message is duplicated and, unless they use their disk, that they never crash. */
    assumesOnlyPartitions: isMaelstrom,
    /** Whether errors and timeouts are ordinary results, which violate no rule of progress. */
    toleratesErrors: isMaelstrom,
    /** The updates that are valid in every state. */
    unconditionalUpdates: isMaelstrom ? ['add', 'broadcast', 'generate', 'send', 'txn', 'write'] : [],
    /** Whether reports show availability and messages per operation, even without `targets`. */
    reportsMessageStatistics: isMaelstrom,
  };
}

/** All combinations, because checkers ask once per event. */
const TRAITS: readonly SystemTraits[] = [false, true]
  .flatMap((isMaelstrom) =>
    [false, true].map((isOpen) => ({ ...protocolTraits(isOpen), ...conventionTraits(isMaelstrom) })),
  )
  .flatMap((traits) => [false, true].map((hasMembers) => ({ ...traits, ...participantTraits(hasMembers) })));

/** Returns the traits of a system, or the default ones if the system is unknown. */
export function traitsOf(spec: Pick<SystemSpec, 'open' | 'maelstrom' | 'members'> | undefined): SystemTraits {
  return TRAITS[(spec?.maelstrom ? 4 : 0) + (spec?.open ? 2 : 0) + (spec?.members ? 1 : 0)]!;
}
