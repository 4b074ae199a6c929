/**
 * A blueprint describes one generated system, as JSON. Both halves of the system follow from it: `system-files.ts` writes the
 * file that its author would write, and `node/` behaves as that file claims, unless the blueprint names a sabotage.
 */

/** Data that a state machine holds, and that any suitable architecture can serve. */
export type DataType = 'ledger' | 'register' | 'map' | 'set' | 'counter' | 'queue' | 'transactions';

/** Data that no meaning fits, so that only a model can check it. The system chooses the IDs of `orders`, and `holds` expire. */
export type ModelledData = 'auction' | 'orders' | 'holds';

/** A system that is a protocol between its nodes. */
export type Protocol = 'lock' | 'lease' | 'broadcast' | 'snapshots';

/**
 * - `single`: one node.
 * - `primary`: the first node executes every request.
 * - `shards`: one node executes all requests for a key.
 * - `failover`: the leader of a Raft cluster executes every request.
 * - `replicas`: the first node executes updates, and each node serves reads from a copy that lags.
 * - `causal`: each node executes the updates that it gets, and the others apply them later, in causal order.
 * - `peers`: the nodes of a protocol.
 */
export type Architecture = 'single' | 'primary' | 'shards' | 'failover' | 'replicas' | 'causal' | 'peers';

/** With `inside`, the nodes are the `program` of the system file, which is the cheapest to simulate. */
export type HostKind = 'inside' | 'stdio' | 'nats' | 'http-service' | 'nats-service';

// biome-ignore lint/suspicious/noExplicitAny: the fields of a request differ for each operation.
export type Fields = Record<string, any>;

export type SabotageName =
  | 'stores nothing'
  | 'drops an update'
  | 'applies an update twice'
  | 'books a retry again'
  | 'loses an update to a race'
  | 'allows write skew'
  | 'reads past its snapshot'
  | 'shows uncommitted writes'
  | 'keeps the writes of an abort'
  | 'tears a scan'
  | 'has sums of 32 bits'
  | 'has a replica that never applies'
  | 'ignores the session'
  | 'leaves a key locked'
  | 'has a split brain'
  | 'forgets at a restart'
  | 'replies before it writes its batch'
  | 'skips a message'
  | 'invents a message'
  | 'grants a permit too many'
  | 'lets a reader join a writer'
  | 'records after a later transfer'
  | 'misfiles a transfer in flight'
  | 'reuses a fencing token'
  | 'accepts a tie'
  | 'reuses an ID'
  | 'cancels an order twice'
  | 'expires holds early'
  | 'never expires a hold';

export interface ModelBlueprint {
  form: 'operations' | 'step';
  hasPartition: boolean;
  /** Whether the model says when a hold must have expired. */
  hasDeadline: boolean;
  /** Whether a node refuses with an error, which the system file maps to a result. */
  refusesWithError: boolean;
}

export interface OperationBlueprint {
  /** A meaning of the vocabulary, or `work`, `say` or an operation of a model, which have none. `getInTxn` and `putInTxn` carry a `txn`. */
  kind: string;
  name: string;
  request?: string;
  replyType?: string;
  /** The path of each field that does not have the checks' name. */
  rename: Record<string, string>;
  args: Fields;
  /** The system's own words for `applied` and `refused`. */
  words?: { applied: string; refused: string };
}

export interface Blueprint {
  data: DataType | ModelledData | Protocol;
  architecture: Architecture;
  host: HostKind;
  nodeCounts?: number[];
  operations: OperationBlueprint[];
  hasKeys: boolean;
  accounts?: Record<string, number>;
  /** Whether amounts have up to two decimals. */
  hasDecimals: boolean;
  /** How a store with interactive transactions isolates them. */
  isolation?: 'snapshot' | 'optimistic' | 'locking';
  /** Without any, a ledger or a system with a model gets those of its level. */
  checks: string[];
  consistency?: string;
  tolerates: { loss?: boolean; duplication?: boolean; reordering?: boolean; crashes?: boolean };
  /** The field of the session token, if there is one. */
  session?: string;
  /** The system's name for each local event and each message that its file mentions. */
  names: Record<string, string>;
  /** The optional evidence and keys that the system has. */
  has: Record<Extra, boolean>;
  /** When a node on stdio notes the line that it handles. */
  seen: 'before' | 'after' | 'never';
  /** What a node does with a request that another node must execute. If it gives up, the outcome is unknown. */
  follower: 'forwards' | 'gives up' | 'refuses';
  /** When the copies get an update: one timer period later, at each tick of an endless timer, or before the reply. */
  replication: 'delayed' | 'periodic' | 'synchronous';
  /** The delay of replication and of retransmissions. */
  timerMs: number;
  /** After each start, a node answers error 11 for this long. */
  warmUpMs: number;
  /** A node on stdio answers `init` after this long. */
  initDelayMs: number;
  /** The keys `permits` and `shared` of a lock or a lease. */
  permits?: number;
  sharedField?: string;
  /**
   * How snapshots are taken without markers. With `colors`, nodes report each transfer in flight, and with `counters` only what they
   * have sent minus what they have received. A `collector` returns the channels to the client.
   */
  algorithm?: 'colors' | 'counters' | 'collector' | 'stop-the-world';
  /** Present if the data is `ModelledData`. */
  model?: ModelBlueprint;
  sabotage?: SabotageName;
}

export const EXTRAS = [
  'finalRead',
  'positions',
  'limits',
  'missingKeyError',
  'largeTokens',
  'requestEvent',
  'guards',
  'instantSections',
  'marker',
] as const;

export type Extra = (typeof EXTRAS)[number];

export const MAX_OPEN_ORDERS = 3;

export const isModelled = (data: Blueprint['data']): data is ModelledData =>
  ['auction', 'orders', 'holds'].includes(data);

export const isRead = (kind: string): boolean => ['read', 'get', 'scan', 'balance', 'balances', 'view'].includes(kind);

export const meaningOfKind = (kind: string): string => kind.replace(/InTxn$/, '');

export const takesKey = (kind: string): boolean => !['begin', 'commit', 'abort', 'scan'].includes(kind);

export const isService = (host: HostKind): boolean => host.endsWith('-service');

export const hasOperation = ({ operations }: Pick<Blueprint, 'operations'>, ...kinds: string[]): boolean =>
  operations.some(({ kind }) => kinds.includes(kind));

export const isExclusiveLock = ({ permits, sharedField }: Blueprint): boolean => (permits ?? sharedField) === undefined;

/** A lease or a hold must outlast a round trip, however short the other timers are. */
export const leaseMsOf = ({ timerMs }: Blueprint): number => Math.min(Math.max(timerMs, 500), 5000);
