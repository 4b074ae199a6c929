import { HARNESS, MAELSTROM_HARNESS, MAELSTROM_SERVICES } from './event.js';
import type { SystemSpec } from './header.js';

/** What generic code needs to know about a system. Only this file knows which traits `open` and `maelstrom` imply. */
export type SystemTraits = Readonly<
  ReturnType<typeof protocolTraits> & ReturnType<typeof conventionTraits> & MemberTraits
>;

interface MemberTraits {
  /** Whether the nodes are adapters of servers, whose messages to each other a history does not have. */
  hasMembers: boolean;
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
    /** Whether clients read integers of any size exactly. */
    hasExactIntegers: isMaelstrom,
    /** Whether a partition drops messages by default. Otherwise it holds them until it heals. */
    partitionsDrop: isMaelstrom,
    /** Whether a variable delay reorders the messages of a link by default, if the system tolerates that. */
    delaysReorder: isMaelstrom,
    /** Whether nodes may assume that no message is duplicated and, unless they use their disk, that they never crash. */
    assumesOnlyPartitions: isMaelstrom,
    /** Whether a run stops when the nodes flood the network. */
    limitsFloods: isMaelstrom,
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
  .flatMap((traits) => [false, true].map((hasMembers) => ({ ...traits, hasMembers })));

/** Returns the traits of a system, or the default ones if the system is unknown. */
export function traitsOf(spec: Pick<SystemSpec, 'open' | 'maelstrom' | 'members'> | undefined): SystemTraits {
  return TRAITS[(spec?.maelstrom ? 4 : 0) + (spec?.open ? 2 : 0) + (spec?.members ? 1 : 0)]!;
}
