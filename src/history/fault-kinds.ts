import type { Conditions } from './fault-classes.js';
import type { FaultHost, FaultKind, FaultKindRow, FaultTarget, SearchedSystem } from './fault-kind-row.js';

/** One row for each kind of fault. Checkers, reports, the search and the reference manual read their facts from here. */

export type { FaultKind };

const EVERYWHERE = { simulatedNodes: 'yes', realNodes: 'yes', simulatedMembers: 'yes', realMembers: 'yes' } as const;
/** The traffic between real members does not pass through the relay. */
const ON_MESSAGES = { ...EVERYWHERE, realMembers: 'adapters' } as const;
const onlySimulated = (refusal: string) => ({ ...EVERYWHERE, realNodes: { refusal }, realMembers: { refusal } });
const onlyReal = (refusal: string) => ({ ...EVERYWHERE, simulatedNodes: { refusal }, simulatedMembers: { refusal } });
const notOnNodes = (refusal: string) => ({ simulatedNodes: { refusal }, realNodes: { refusal } });
const onConnections = (refusal: string) => ({
  ...onlySimulated(refusal),
  ...notOnNodes('only members have connections (for nodes, use loss)'),
});
const ON_DISKS = onlySimulated(
  'Touchstone cannot inject faults into a real disk, and killing a process loses no writes',
);
const OUTSIDE = onlyReal('an outside system runs in real time');

const SIMULATORS: readonly FaultHost[] = ['simulatedNodes', 'simulatedMembers'];
const ALL_SEARCHES: readonly FaultHost[] = [...SIMULATORS, 'realMembers'];
const MEMBER_SEARCHES: readonly FaultHost[] = ['simulatedMembers', 'realMembers'];

const ON_CONNECTIONS = {
  breaks: () => ({ loss: true }),
  target: 'machine',
  isOutage: true,
  search: {
    hosts: ['simulatedMembers'],
    // A server that need not survive the crash of a peer may never reconnect.
    isDefault: ({ isOn }: SearchedSystem) => isOn('loss') && isOn('crash'),
    tolerates: 'loss',
  },
} as const;
const OPERATOR = {
  target: 'operator',
  hosts: { ...EVERYWHERE, ...notOnNodes('only a system with members has an operator') },
  isOutage: true,
} as const;
const RESTART_BY_OPERATOR = {
  ...OPERATOR,
  breaks: () => ({ crashes: true }),
  memberMiss: 'did not succeed',
  losesRequests: true,
  search: { hosts: MEMBER_SEARCHES, isDefault: ({ tolerates }: SearchedSystem) => tolerates.crashes },
} as const;

/** Messages and the titles of generated scenarios list kinds in this order. */
const ROWS = {
  partition: {
    label: 'partitions',
    breaks: ({ drop }) => ({ loss: drop === true }),
    target: 'message',
    hosts: EVERYWHERE,
    memberMiss: 'dropped no packet, because the separated members sent each other nothing',
    isOutage: true,
    cutsOffPeers: true,
    search: { hosts: ALL_SEARCHES, isDefault: () => true, isAssumed: true },
  },
  pause: {
    label: 'pauses',
    target: 'process',
    hosts: EVERYWHERE,
    memberMiss: 'found no running member to pause',
    stops: 'pause',
    isOutage: true,
    search: { hosts: ALL_SEARCHES, isDefault: () => true, isAssumed: true },
  },
  delay: {
    label: 'delays',
    breaks: ({ overtake }) => ({ reordering: overtake === true }),
    target: 'message',
    hosts: ON_MESSAGES,
    search: { hosts: SIMULATORS, isDefault: () => true, isAssumed: true },
  },
  hold: {
    label: 'held requests',
    target: 'message',
    hosts: {
      ...EVERYWHERE,
      ...notOnNodes('only the requests of members can be held (for nodes, use delay)'),
    },
  },
  loss: {
    label: 'message loss',
    breaks: ({ probability }) => ({ loss: probability !== 0 }),
    target: 'message',
    hosts: ON_MESSAGES,
    cutsOffPeers: true,
    losesRequests: true,
    search: { hosts: ['simulatedNodes'], isDefault: ({ tolerates }) => tolerates.loss, tolerates: 'loss' },
  },
  reorder: {
    label: 'reordering',
    breaks: ({ probability }) => ({ reordering: probability !== 0 }),
    target: 'message',
    hosts: ON_MESSAGES,
    search: {
      hosts: ['simulatedNodes'],
      isDefault: ({ tolerates }) => tolerates.reordering,
      tolerates: 'reordering',
      occursUnasked: true,
    },
  },
  duplicate: {
    label: 'duplicates',
    breaks: ({ probability, by }) => ({
      duplication: probability !== 0,
      ...(Boolean(by) && { reordering: probability !== 0 }),
    }),
    target: 'message',
    hosts: ON_MESSAGES,
    search: {
      hosts: ['simulatedNodes'],
      isDefault: ({ tolerates, assumesOnlyPartitions }) => tolerates.duplication && !assumesOnlyPartitions,
      tolerates: 'duplication',
    },
  },
  'reset-connections': {
    ...ON_CONNECTIONS,
    label: 'connection resets',
    hosts: onConnections('only simulated connections can be reset'),
    memberMiss: 'found no open connection between members',
  },
  'drop-connections': {
    ...ON_CONNECTIONS,
    label: 'dropped connections',
    hosts: onConnections('only simulated connections can be dropped in silence'),
    memberMiss: 'found no open connection',
    endsByItself: true,
    losesRequests: true,
    // By default, a NATS client pings every two minutes, and gives up when the third ping is due.
    detectionTime: 390e9,
  },
  split: {
    label: 'split writes',
    target: 'machine',
    hosts: {
      ...onlySimulated('only the data of simulated connections can be split'),
      ...notOnNodes('only members have connections, and a node receives whole messages'),
    },
    memberMiss: 'split no TCP data between machines',
    // On localhost, Linux delivers a short write in one piece.
    search: { hosts: ['simulatedMembers'], isDefault: ({ sharesLocalhost }) => !sharesLocalhost },
  },
  crash: {
    label: 'crashes',
    breaks: ({ nodes }) => ({ crashes: Object(nodes).length !== 0 }),
    target: 'process',
    hosts: EVERYWHERE,
    memberMiss: 'found no running member to kill',
    stops: 'kill',
    isOutage: true,
    losesRequests: true,
    search: {
      hosts: ALL_SEARCHES,
      isDefault: ({ tolerates, usesDisk, isServer, assumesOnlyPartitions }) =>
        tolerates.crashes && (usesDisk || isServer || !assumesOnlyPartitions),
      tolerates: 'crashes',
    },
  },
  'power-loss': {
    label: 'power loss',
    breaks: () => ({ crashes: true }),
    target: 'process',
    hosts: {
      ...EVERYWHERE,
      realNodes: { refusal: 'a node uses a real disk, and killing its process loses no writes' },
    },
    memberMiss:
      'tested little, because nothing was written to the disk after the start. Check that the members keep their data in {dir}',
    stops: 'kill',
    isOutage: true,
    losesRequests: true,
    search: {
      hosts: ALL_SEARCHES,
      isDefault: ({ tolerates, isOn }) => isOn('crash') && tolerates.powerLoss !== false,
      tolerates: 'powerLoss',
      prerequisites: ['crash'],
      occursUnasked: true,
    },
  },
  'torn-write': {
    label: 'torn writes',
    target: 'disk',
    hosts: ON_DISKS,
    diskEvent: 'torn',
    search: {
      hosts: SIMULATORS,
      isDefault: ({ usesDisk, isOn }) => usesDisk && isOn('power-loss'),
      prerequisites: ['power-loss', 'crash'],
      isAssumed: true,
    },
  },
  'failed-sync': {
    label: 'failed syncs',
    target: 'disk',
    hosts: ON_DISKS,
    diskEvent: 'failed',
    losesRequests: true,
    search: {
      hosts: SIMULATORS,
      isDefault: ({ usesDisk, isOn }) => usesDisk && isOn('power-loss'),
      // A failed sync drops written data, as only a power loss may.
      prerequisites: ['power-loss', 'crash'],
    },
  },
  'slow-sync': {
    label: 'slow syncs',
    target: 'disk',
    hosts: ON_DISKS,
    diskEvent: 'sync',
    search: {
      hosts: SIMULATORS,
      isDefault: ({ tolerates, usesDisk, isOn }) => usesDisk && (tolerates.crashes || isOn('crash')),
    },
  },
  'disk-full': {
    label: 'full disks',
    target: 'disk',
    hosts: ON_DISKS,
    diskEvent: 'nospace',
    losesRequests: true,
    // A node may answer a full disk by exiting, which counts as a crash.
    search: { hosts: SIMULATORS, isDefault: () => false, prerequisites: ['crash'] },
  },
  skew: {
    label: 'wrong clocks',
    target: 'process',
    hosts: onlySimulated("all processes on a machine share one clock, so a single node's clock cannot be changed"),
    memberMiss: 'found no running member to read the clock',
    search: { hosts: SIMULATORS, isDefault: ({ tolerates }) => tolerates.skew === true, tolerates: 'skew' },
  },
  'bit-flip': { label: 'bit flips', target: 'disk', hosts: ON_DISKS, diskEvent: 'flipped' },
  broker: {
    label: 'broker restarts',
    breaks: () => ({ crashes: true }),
    target: 'process',
    hosts: { ...onlyReal('the simulator has no broker'), realMembers: 'adapters' },
  },
  command: { label: 'command faults', target: 'unknown', hosts: OUTSIDE },
  cut: { label: 'cut proxies', target: 'proxy', hosts: OUTSIDE },
  stall: { label: 'stalled proxies', target: 'proxy', hosts: OUTSIDE },
  'lose-reply': {
    label: 'lost replies',
    breaks: ({ name: proxy }) => ({ loss: proxy === undefined }),
    // It may act on a proxy under `outside` instead.
    target: 'machine',
    hosts: { ...OUTSIDE, simulatedMembers: 'yes' },
    memberMiss: 'lost no reply, because its members answered no matching request in that time',
    search: { hosts: ['simulatedMembers'], isDefault: ({ isOn }) => isOn('loss'), tolerates: 'loss' },
  },
  'lose-request': {
    label: 'lost requests',
    breaks: () => ({ loss: true }),
    target: 'machine',
    hosts: { ...EVERYWHERE, ...notOnNodes('only the requests to members are decoded (for nodes, use loss)') },
    memberMiss: 'lost no request, because no matching request to its members was decoded in that time',
  },
  action: {
    ...OPERATOR,
    label: 'actions',
    aims: 'on',
    memberMiss: 'did not succeed',
    endsByItself: true,
    search: { hosts: MEMBER_SEARCHES, isDefault: () => true },
  },
  replace: { ...RESTART_BY_OPERATOR, label: 'replaced members' },
  wipe: {
    ...RESTART_BY_OPERATOR,
    label: 'wiped members',
    search: {
      hosts: MEMBER_SEARCHES,
      isDefault: ({ tolerates }) => tolerates.crashes && Boolean(tolerates.wipe),
      tolerates: 'wipe',
    },
  },
  upgrade: { ...RESTART_BY_OPERATOR, label: 'upgrades', endsByItself: true, stopsGracefully: true },
  restart: {
    ...RESTART_BY_OPERATOR,
    label: 'graceful restarts',
    memberMiss: 'found no running member to stop',
    endsByItself: true,
    stopsGracefully: true,
    search: { ...RESTART_BY_OPERATOR.search, tolerates: 'crashes' },
  },
  failover: {
    ...OPERATOR,
    label: 'failovers',
    hosts: { ...OPERATOR.hosts, realMembers: { refusal: "only the simulator can move a group's address" } },
    aims: 'group',
    memberMiss: 'did not succeed',
    endsByItself: true,
    losesRequests: true,
    // A client that need not survive the crash of its server may never reconnect.
    search: { hosts: ['simulatedMembers'], isDefault: ({ tolerates }) => tolerates.crashes },
  },
  random: { label: 'random faults', target: 'generator', hosts: EVERYWHERE, breaks: ({ breaks }) => Object(breaks) },
  nemesis: { label: 'nemesis faults', target: 'generator', hosts: EVERYWHERE, breaks: ({ breaks }) => Object(breaks) },
} satisfies Record<FaultKind, FaultKindRow>;

export const FAULT_KINDS: Readonly<Record<FaultKind, FaultKindRow>> = ROWS;

/** The kinds that have this target. */
export type FaultKindOn<Target extends FaultTarget> = {
  [Kind in FaultKind]: (typeof ROWS)[Kind]['target'] extends Target ? Kind : never;
}[FaultKind];

/** Returns the row of a name from a history or a scenario, which may be that of no fault. */
export function findFaultKind(name: unknown): FaultKindRow | undefined {
  return typeof name === 'string' && Object.hasOwn(ROWS, name) ? FAULT_KINDS[name as FaultKind] : undefined;
}

/** Returns the classes of fault that a fault causes, given its resolved or recorded options. */
export function conditionsOfFault(name: string, options: unknown): Partial<Conditions> {
  return findFaultKind(name)?.breaks?.(Object(options)) ?? {};
}

export function listFaultKinds(matches: (row: FaultKindRow) => unknown = () => true): FaultKind[] {
  return (Object.keys(ROWS) as FaultKind[]).filter((kind) => matches(FAULT_KINDS[kind]));
}

/** Returns the row of a scenario's fault entry. One key of an entry is its kind, and the others are options or its timing. */
export function faultKindOfEntry(entry: object): FaultKindRow | undefined {
  return findFaultKind(Object.keys(entry).find(findFaultKind));
}

/** Returns whether the fault of this name only injects other faults. */
export function isFaultGenerator(name: unknown): boolean {
  return findFaultKind(name)?.target === 'generator';
}

/** Returns whether the fault of this name is something that an operator does. */
export function isOperatorKind(name: unknown): boolean {
  return findFaultKind(name)?.target === 'operator';
}

/** Returns the kinds that a search can generate on a host, or by default on any. */
export function listGeneratedKinds(host?: FaultHost): FaultKind[] {
  return listFaultKinds(({ search }) => search !== undefined && (host === undefined || search.hosts.includes(host)));
}
