import type { AtomicCommitSpec, ConsensusSpec } from './consensus-spec.js';
import type { Conditions, FaultModel } from './fault-classes.js';
import type { MutualExclusionSpec } from './lock-spec.js';
import type { Meanings } from './meaning-spec.js';
import type { PrintedDamage } from './printed-damage.js';
import type { SnapshotSpec } from './snapshot-spec.js';
import type { CompareSettings } from './trial-events.js';

/** The format of a history without `groups`. */
export const HISTORY_FORMAT = 1;
/** The format of a history with `groups`. A release that does not support them rejects it instead of misreading it. */
export const GROUPED_HISTORY_FORMAT = 2;

/** The first line of a history. It holds everything that checkers need and that the events do not contain. */
export interface Header {
  touchstone: 'history';
  format: typeof HISTORY_FORMAT | typeof GROUPED_HISTORY_FORMAT;
  /** The version of the tool that wrote the history. */
  tool: string;
  /** The ID of the run. In a simulation it is derived from the seed. */
  run: string;
  /** Whether the history has checkpoints and must end with a seal. False for hand-written and imported histories. */
  sealed: boolean;
  /** Where the nodes ran: in the simulator, as processes on a NATS broker, or outside Touchstone. */
  host: 'sim' | 'nats' | 'import';
  /** The name of the system under test. */
  system: string;
  /** The system's specification, from specs/<system>/spec.json. */
  spec: SystemSpec;
  /** Present if the user defined the system. With `spec`, it lets a history be checked without the system's file. */
  custom?: CustomSystemRecord;
  /** The system's configuration, as the nodes received it. */
  config: Record<string, unknown>;
  /** The initial balance of every account, in minor units. */
  accounts: Record<string, number>;
  /**
   * The clusters, by name. If absent, every node holds all accounts, or only the account with its own name if the spec
   * has `transit`.
   */
  groups?: Record<string, Group>;
  nodes: string[];
  clients: string[];
  /** The name of the harness's own client, if it is not `harness`. */
  harness?: string;
  /** The services that the harness provides to the nodes, such as `lin-kv`. They are neither nodes nor clients. */
  services?: string[];
  seed: number;
  /** The checks to run on this history. */
  checks: CheckRequest[];
  /** The fault classes that the scenario can cause. Those that did occur decide which guarantees still apply. */
  conditions: Conditions;
  /** The fully resolved scenario, for `replay`. Null if the history did not come from a scenario. */
  scenario: unknown;
  /** Set for an assignment output: the wrong total and the disagreeing replicas that it shows, if any. */
  damage?: PrintedDamage;
  /** Identifies the release that recorded the history. See revision.ts. Absent means 1. */
  workloadRevision?: number;
  /** Set by the reader of an old history, in which an adapter's exception looks like an error that it returned. */
  hasUnmarkedExceptions?: boolean;
  /** Set by the reader of an old history, whose clients rounded the integers beyond 2^53 in their results. */
  hasRoundedResults?: boolean;
  /** The scenario's `limits.patience`, in ns. */
  patience?: number;
  /** Set if the native simulator ran nodes: the CPU model, and the SHA-256 digests of executables, scripts and jars. */
  native?: {
    cpu: string;
    executables: string[];
    /** A digest of the user's commands, programs and local imports, without interpreters. Older histories lack it. */
    sources?: string;
    /** The inherited environment variables. Each is a name, a space and one byte of a digest. Older histories lack them. */
    variables?: string[];
  };
  /** What ran the adapter of simulated members. Older histories lack it. */
  adapterSimulator?: AdapterSimulator;
  /** How late the timers of simulated members could expire, in ns. */
  timerSlack?: number;
  /** When the simulated clocks started, in ISO 8601, if `members.date` has set that. */
  date?: string;
  /** `enforced` if the broker restricted each node to its own subjects. `trusted` on a user's own server. */
  identities: 'enforced' | 'trusted';
}

/** The Node.js link, or a machine under the native link. */
export type AdapterSimulator = 'portable' | 'native';

/** What a history records about a user's system besides its spec. It holds no code and no path. */
export interface CustomSystemRecord {
  /** The names of the operations. */
  operations: string[];
  /** The system's own checkers. */
  checkers: { name: string; says: string; rules: Record<string, { says: string; kind: 'safety' | 'liveness' }> }[];
}

/** A cluster: nodes that hold replicas of the same accounts. */
export interface Group {
  nodes: string[];
  /** Account names, or ranges of names that differ only in a trailing number: `1..3000`, `item1..item3000`. */
  accounts: string[];
}

/** A checker to run, with its options. */
export interface CheckRequest {
  name: string;
  options: Record<string, unknown>;
  /** Whether the scenario requested this check by name. A named check must reach a verdict. */
  named: boolean;
  /** If true, the run may pass although this check is undecided. */
  optional?: boolean;
}

/**
 * What checkers know about a system. If a checker requires an optional section that is missing, its verdict is
 * `unknown (unsupported)`.
 */
export interface SystemSpec {
  name: string;
  /**
   * What a read returns in addition to the balance: the version of the account (`chain`), the set of writes that the
   * balance reflects (`set`), or nothing (`balance-only`).
   */
  observation: 'chain' | 'set' | 'balance-only';
  /**
   * If true, nodes may send each other any JSON object and report any local event. Only what `messages` and `events`
   * define is validated, and replies to clients must be defined. Messages between nodes never keep a run from settling.
   */
  open?: boolean;
  /** If true, the nodes of an open system may send each other only the message types in `messages`. */
  listsAllMessages?: boolean;
  /** If true, a bank whose configuration names no `consistency` has no level. Otherwise it is linearizable. */
  hasNoDefaultLevel?: boolean;
  /**
   * If true, the nodes of this open system are written for Maelstrom. They get its IDs, `init` and services, and nothing
   * that it would not send.
   */
  maelstrom?: boolean;
  /** The message types of the protocol, by name. */
  messages: Record<string, MessageSpec>;
  /** The local events, by kind. `says` is a one-line description, and `fields` is the JSON Schema of the fields. */
  events: Record<string, { says: string; fields: object }>;
  /** Message types, such as heartbeats, that do not count as activity while a run settles. */
  background: string[];
  /** The fault classes under which the system still guarantees progress and final agreement. */
  tolerates: FaultModel;
  /** The names of the checkers that run by default. */
  checks: string[];
  /** For a system file with `model`: the checks that use it, unless their option `model` names a built-in one. */
  modelChecks?: string[];
  /** For a system file: those that it marks as optional. */
  optionalChecks?: string[];
  /** The default options of checkers, by checker. A scenario's options override them one by one. */
  checkOptions?: Record<string, Record<string, unknown>>;
  /** For a system file: the `FILE:LINE` of each section, `operations.NAME`, `checks.NAME`, `replyType.TYPE`, and of some other keys. */
  definedAt?: Record<string, string>;
  /** For a system file: what its operations, messages and events mean to the checks. */
  meanings?: Meanings;
  /** For a system file: the field that its `session` names. */
  sessionField?: string;
  /** In histories from before `meanings`: the `rename` of each operation. Their events already have the checks' names. */
  renames?: Record<string, Record<string, string>>;
  /** For a system file: the rows of `errors` that give a result, by operation. */
  errorResults?: Record<string, Record<string, Record<string, unknown>>>;
  /** For a system file: the other rows of `errors`, by operation. Those at the top of the file are under `*`. */
  errorClasses?: Record<string, Record<string, 'refused' | 'redirect' | 'unknown'>>;
  /** For a system file: the fields of `errorsIn`, by operation. Those at the top of the file are under `*`. */
  errorFields?: Record<string, string[]>;
  /** For a system file: whether an operation changes nothing that a check reads. For those not listed, the name decides. */
  readOnly?: Record<string, boolean>;
  compare?: CompareSettings | false;
  /** For a system file: the requests of `setup`, unless that is a function. */
  setup?: { operation: string; arguments: Record<string, unknown> }[];
  /**
   * The properties that the system guarantees. Histories of built-in systems omit them.
   */
  promises?: PromiseSpec[];
  /** For members that extend a built-in bank: what each check of that bank needs. A report lists those without a verdict. */
  evidence?: Record<string, string>;
  lamportClock?: LamportClockSpec;
  mutualExclusion?: MutualExclusionSpec;
  hashChain?: HashChainSpec;
  consensus?: ConsensusSpec;
  atomicCommit?: AtomicCommitSpec;
  transit?: TransitSpec;
  postings?: PostingSpec;
  migration?: MigrationSpec;
  snapshots?: SnapshotSpec;
  writeSets?: WriteSetSpec;
  /** The operations that change a single account by their `amount`, with the sign: `{deposit: 1, withdraw: -1}`. */
  changes?: Record<string, 1 | -1>;
  recency?: RecencySpec;
  delivery?: DeliverySpec;
  totals?: TotalsSpec;
  /** Roles such as `leader`, by name. A fault that targets a role applies to the node that holds it at that moment. */
  roles?: Record<string, RoleSpec>;
  /**
   * Set if each node is the adapter of a real server with the same name, on which the faults act. `count` is the default number
   * of nodes, and `others` names the servers that have no clients. `shards` has the nodes of each shard, and `ids` what the
   * members' events call each node.
   */
  members?: { count: number; others: string[]; shards?: Record<string, string[]>; ids?: (string | number)[] };
}

/** The read operations that guarantee how recent their result is. Recency is measured by account versions. */
export interface RecencySpec {
  /** Operations that never return a version older than one that any client observed earlier. */
  latest?: string[];
  /** Operations that never return a version older than one that the same client observed earlier. */
  ownWrites?: string[];
}

/** A property that the system guarantees. If a run exercises it but it cannot be checked, the run is undecided. */
export interface PromiseSpec {
  /** The property, as a clause that completes "whether ...". */
  says: string;
  /** The rules that must be checked, each written as `checker/rule`. */
  rules: string[];
  /** The operations that exercise the property. */
  by: string[];
  /** If present, an operation in `by` counts only when it follows one of these operations in the same session. */
  after?: string[];
  /** If true, only operations that were applied between accounts of two different clusters count. */
  betweenGroups?: boolean;
  /** If true, the operations may all fail in a correct run. The property then needs no check. */
  mayAllFail?: boolean;
  /** What nodes must report, as a clause that completes "this could be checked if ...". */
  evidence: string;
}

/** A node holds the role from the local event `gained` until it reports `lost` or its incarnation ends. */
export interface RoleSpec {
  gained: string;
  lost: string;
}

/** One message type of a protocol. */
export interface MessageSpec {
  says: string;
  /** Who may send the message, and who may receive it. */
  from: 'node' | 'client' | 'any';
  to: 'node' | 'client' | 'any';
  /** For a reply, the type of the request that its `in_reply_to` must refer to. */
  answers?: string;
  /** Further types of request that it may reply to, or `any` if a user's function chooses the type. */
  alsoAnswers?: string[] | 'any';
  /** The JSON Schema of the body, without `type`, `msg_id` and `in_reply_to`. */
  body: object;
  /** If several operations share this reply, `body` accepts that of any. This has the schema that each of them requires. */
  byOperation?: Record<string, { request: string; body: object }>;
}

/** Which events advance a node's Lamport clock, and how the clock must behave. */
export interface LamportClockSpec {
  /** The local events that advance the clock, in addition to sends and receives. */
  ticks: string[];
  /** Whether a restarted node must continue above its earlier clock values, or may start again at 0 (`fresh`). */
  restart?: 'continues' | 'fresh';
  /** Whether the messages of one broadcast may share a clock value (the default) or each must have its own. */
  broadcast?: 'shared-tick' | 'own-ticks';
  /** The local events that report a receive. Their clock should be max(the node's clock, the message's clock) + 1. */
  receives?: string[];
}

/** A ledger that is a hash chain of blocks. */
export interface HashChainSpec {
  /** The local event for an appended block: `{height, prev, hash, from, to, amount, tx}`. */
  append: string;
  /**
   * The name of the hash profile, which defines how a block is serialized for hashing. The configuration key
   * `hashProfile` overrides it, and an option of the check overrides both.
   */
  profile: string;
}

/**
 * Money that moves in messages: it leaves the sender's account, is in flight, and then reaches the receiver's account.
 * Each node holds the account that has its name.
 */
export interface TransitSpec {
  /** The message that carries the money: `{amount, tx}`. */
  message: string;
  /** The sender's local event: `{tx, account, amount, previous, version, balance}`, with the state after the change. */
  debit?: string;
  /** The receiver's local event, with the same fields. Members need report neither. */
  credit?: string;
}

/**
 * The local events by which a node reports changes to its replica of an account. In a transfer between clusters, the
 * money is in flight from the `post` in one cluster until the `post` in the other.
 */
export interface PostingSpec {
  /** A committed change: `{tx, account, change, version, balance}`, with the resulting version and balance. */
  post: string;
  /** A pending change: `{tx, account, change}`. Its transaction may still abort, so it is not part of any balance. */
  hold?: string;
  /** A pending change is discarded: `{tx, account}`. */
  release?: string;
  /** The account moves to the cluster `to`: `{tx, account, to, version?, balance?}`. */
  move?: string;
}

/**
 * Migration of accounts between clusters. The source freezes the accounts, the target stages copies of them, and then
 * both report `postings.move` with the account's `version` and `balance`, or both roll back.
 */
export interface MigrationSpec {
  /** The client operation: `{tx, accounts, from, to}`. */
  operation: string;
  /** Local event: the source stops changing an account until the outcome: `{tx, account, version, balance}`. */
  freeze?: string;
  /** Local event: the target has a copy of an account, which it does not own yet. The fields are those of `freeze`. */
  stage?: string;
  /** Local event: the source unfreezes the accounts, or the target discards its copies: `{tx}`. */
  rollback?: string;
}

/**
 * Writes that several nodes accept and forward to each other. A write is identified by `(by, seq)`: the node that
 * accepted it and its sequence number there, without gaps. A set of writes has two fields.
 * `seen: {<node>: <highest seq>, ...}` includes all writes up to each number, and the optional
 * `also: [[<node>, <seq>], ...]` lists those after a gap.
 *
 * A write returns `{result: 'applied', tx, account, write: [by, seq], balance, seen,
 * also?}`, which is the state right after the write. Other operations return `{result: 'read' | 'refused', account,
 * balance, seen, also?}`. An entry in the final read may have `seen` and `also` in addition to `version`, which is the
 * number of writes that it reflects.
 */
export interface WriteSetSpec {
  /** Local event: the node applied a write, its own or another node's: `{by, seq, tx, account, change, balance}`. */
  apply: string;
}

/**
 * A bank whose reads return all balances at once, and where only their total is known in advance. The configuration may
 * set `totalAmount` (the default is the sum of the first read) and `negativeBalances: true`.
 */
export interface TotalsSpec {
  /** The operation that returns `{balances: {<account>: <amount or null>, ...}}`. */
  read: string;
  /** The transfer operation, with the arguments `{from, to, amount}`. */
  transfer: string;
}

/** The order in which messages of certain types must reach the application. */
export interface DeliverySpec {
  order: 'fifo' | 'causal' | 'total';
  /** The message types that the order applies to. */
  messages: string[];
  /** Those of `messages` that are NATS subjects. Their sends and receipts come from the traffic of simulated members. */
  subjects?: string[];
  /** Local event: a message reached the application. If absent, that happens when the node consumes the message. */
  deliver?: string;
  /**
   * The fields that identify a message across retransmissions. Both the message body and the `deliver` event have them.
   * If absent, every send is a separate message.
   */
  id?: string[];
}
