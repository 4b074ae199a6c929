import type { LoadedModel } from '../../checkers/base/user-model.js';
import type { CustomChecker } from '../../checkers/verdict/custom-checker.js';
import type { Group, Header, SystemSpec } from '../history/header.js';
import type { Requirement } from '../history/requirement.js';
import type { NodeProgram } from '../hosts/node-api/program.js';
import { UserError } from '../support/user-error.js';
import type { ClientOperation } from './clients/operation.js';
import type { Resharder, ResharderPorts } from './resharding.js';

/** A system under test, built in or the user's. `defineSystem` creates one from the fields that have no default. */
export interface System<Config = Record<string, unknown>> {
  name: string;
  /** A one-line description. */
  says: string;
  /** specs/<system>/spec.json. */
  spec: SystemSpec;
  /** JSON Schema of `config` in a scenario. */
  configSchema: object;
  /** Fills in defaults. Throws ConfigError if the values are inconsistent. */
  configure(config: Record<string, unknown>, nodes: readonly string[]): Config;
  /** Returns the initial balance of every account. */
  accounts(config: Config, nodes: readonly string[]): Record<string, number>;
  /** Returns the nodes and accounts of each cluster, by cluster name. Absent if the system is not sharded. */
  groups?(config: Config, nodes: readonly string[]): Record<string, Group>;
  /**
   * Returns how long all nodes can be idle, in ms, before one acts on a timer. Absent if that time is too short to
   * matter.
   */
  maxIdleMs?(config: Config): number;
  /** The default `limits` of the system's scenarios, as durations such as `30s`. */
  limits?: Partial<
    Record<'quiet' | 'settle' | 'recovery' | 'patience' | 'timeout' | 'start' | 'timerSlack', string> & {
      traffic: number;
    }
  >;
  /** The reference implementation. It runs in the simulator and as a process. */
  program?: NodeProgram<Config>;
  /** The command for nodes that have no `run`. It takes precedence over `program`, which `run: reference` selects. */
  node?: { command: string[]; transport?: 'nats' | 'stdio'; inheritEnv?: string[] };
  /** The system's own checkers. Scenarios name them like built-in ones. */
  checkers?: readonly CustomChecker[];
  /** @internal What the `model` of its file names. */
  model?: LoadedModel;
  /** @internal The absolute paths of the files that define `checkers` and `model`. */
  checkerFiles?: readonly string[];
  /** The absolute path of the file that defines the system. Other processes load the system from it. */
  file?: string;
  /** The commands and proxies that every scenario of the system gets. By default, the commands run in the folder of `file`. */
  outside?: OutsideSection & { folder?: string };
  /** @internal What the keys of its file that features own compile to, by key. Only those features read it. */
  plans?: Readonly<Record<string, unknown>>;
  /** @internal The caller's variables that the system's programs get, if `node` is not what runs them. */
  inheritEnv?: readonly string[];
  /** The folder with the scenarios that `conform` runs. The default is `scenarios`, beside `file`. */
  scenarios?: string;
  /** The built-in system whose reference scenarios `conform` runs too. */
  inheritsScenariosOf?: string | undefined;
  /** The folders in specs/ whose pages have a bank's named requirements. Its own comes last. */
  specifications?: readonly string[];
  /** @internal The requirements in the `specification` of its file. `requirementsOf` adds those that it inherits. */
  ownRequirements?: readonly Requirement[];
  mutants: Record<string, Mutant<Config>>;
  /** Variants of the reference implementation that a scenario can run beside the node under test. */
  peers?: Readonly<Record<string, NodeProgram<Config>>> | undefined;
  operations: Record<string, ClientOperation>;
  /**
   * Returns the requests that each incarnation of a node gets after `init` and before any other message. They must be
   * single-request operations. They are not recorded as operations, so checkers do not see their effects.
   */
  setup?(node: string, config: Config, nodes: readonly string[]): SetupRequest[];
  /** The key `given` of derived and generated scenarios. */
  given?: GivenList;
  /** Replaces `dump` and `outcome` at the end of a run. Without it, a system with an open spec has no final reads. */
  finalRead?: FinalRead;
  /** The relative weights of the operations in a workload without `mix`. If absent, all are equally likely. */
  defaultMix?: Record<string, number>;
  /** The number of clients of a workload that does not say. The default is one per node. */
  defaultClients?: number | ((nodeCount: number) => number);
  /** Whether the clients of a workload move between nodes by default, because the system's properties need that. */
  movesClients?: boolean;
  /** What generated scenarios choose from. The default is three or five nodes, with the default configuration and mix. */
  searchSetups?: readonly SearchSetup[];
  /** The cluster of the edge scenarios, and then those of other sizes. The default is three nodes, and then four and eleven. */
  edgeSetups?: readonly EdgeSetup[];
  /** The only numbers of nodes with which the system must work, if its file lists them. */
  nodeCounts?: readonly number[];
  /** The values from which each generated scenario draws one for a key of the configuration, unless its setup has that key. */
  searchSettings?: Readonly<Record<string, readonly unknown[]>>;
  /** Returns default options of checkers that depend on the configuration. They override `spec.checkOptions`. */
  checkOptionsFor?(config: Config): SystemSpec['checkOptions'];
  /** Returns whether a check in `spec.checks` applies to this configuration. By default all of them do. */
  isDefaultCheck?(name: string, config: Config): boolean;
  /** For a workload with `reads`: the operation that reads a balance, and the relative weights of the rest. */
  standardMix?: { read: string; others: Record<string, number> };
  /** Executes a scenario's `move` and `reshard`. Without it, a scenario that has them is invalid. */
  createResharder?(ports: ResharderPorts): Resharder;
}

/** A cluster and the kind of load that suits it. Few accounts and low thresholds make a short run reach more of a node's code. */
export interface SearchSetup {
  nodes: number;
  /** As in a scenario. */
  config?: Record<string, unknown>;
  mix?: Record<string, number>;
  amount?: [number, number];
  /** The number of clients, if it must not be drawn. */
  clients?: number;
  /** Whether a client may contact another node for each operation. */
  anyNode?: boolean;
  /** The operations that are safe only if each sees the effects of all earlier ones. Other workloads omit them. */
  serialOperations?: readonly string[];
  /** The types of request that a node must recognize if it receives them again. */
  idempotent?: readonly string[];
  /** Whether the nodes must work with wrong clocks. */
  skew?: boolean;
  /** An edge case, which only every tenth seed may choose, and none if the user fixes a size or a setting. */
  isEdge?: boolean;
  /** Its idle nodes do as little as possible. It serves only for long outages, and not if the user fixes a size or a setting. */
  isQuiet?: boolean;
  /** How often it is chosen. The default is 1. */
  weight?: number;
}

export interface EdgeSetup extends Pick<SearchSetup, 'nodes' | 'config' | 'mix' | 'anyNode'> {
  limits?: System['limits'];
}

/** Each request is the name of an operation, or a map from that name to arguments. */
export type RequestList = (string | Record<string, Record<string, unknown>>)[];

/** An entry of `given` may also have the key `user` beside its operation. */
export type GivenList = (string | Record<string, Record<string, unknown> | string | string[] | null>)[];

export interface SetupRequest {
  operation: string;
  arguments: Record<string, unknown>;
}

/** The operations that the harness performs on every node after all faults have ended, until the nodes agree. */
export interface FinalRead {
  /**
   * The operations that read the state. They get no arguments, unless a function below supplies them. One that has a
   * `feature` goes only to the nodes that support it.
   */
  operations: readonly string[];
  /** The operation that reads one `account`. It takes the place of the first of `operations` in a system that lacks that. */
  byAccount?: string;
  /** Returns the arguments with which `byAccount` reads an account. The default is `{account}`. */
  argumentsFor?(account: string): Record<string, unknown>;
  /** Returns the nodes at which `byAccount` reads an account. The default is all that hold it. */
  readersOf?(account: string): readonly string[];
  /** Returns the part of a result on which all nodes must agree. The default is all of it. */
  comparable?(result: Record<string, unknown>): unknown;
  /**
   * Returns false if a result lacks the effect of an operation. The reads are then repeated even if all nodes agree, because
   * they may all be behind.
   */
  isComplete?(result: Record<string, unknown>, ended: readonly EndedOperation[], initial: Header['accounts']): boolean;
  /** Returns true if a result may lack the effect of an operation. Only a run with `limits.patience` then waits. */
  mayLag?(result: Record<string, unknown>, ended: readonly EndedOperation[]): boolean;
  /** For a state that takes many requests to read. Each node gets its own reader, which chooses the arguments. */
  createCatchUpReader?(ended: readonly EndedOperation[]): CatchUpReader;
  /** For a state of independent keys: returns requests that read every key that was used. Nodes need not agree on them. */
  requestsFor?(ended: readonly EndedOperation[]): SetupRequest[];
  /** Returns true if a result of those requests lacks the effect of an operation on its key. They are then repeated. */
  isKeyBehind?(result: Record<string, unknown>, endedOnKey: readonly EndedOperation[]): boolean;
}

/** Reads one node until it has returned everything that the workload's clients know of. */
export interface CatchUpReader {
  /** Returns the requests of the next round, or none if the node has caught up. `isLast` means that time is up. */
  requests(isLast: boolean): { operation: string; arguments: Record<string, unknown> }[];
  /** Takes the result of a request. Returns true if it had anything new. */
  advance(result: Record<string, unknown>): boolean;
}

/** An operation of the workload, and how it ended. */
export interface EndedOperation {
  name: string;
  /** The node that was contacted first. */
  at?: string;
  arguments: Record<string, unknown>;
  kind: 'ok' | 'fail' | 'info';
  result: Record<string, unknown>;
}

/** The reference implementation with a planted bug. It has a `program`, or else `config`, `node` or both. */
export interface Mutant<Config = Record<string, unknown>> {
  program?: NodeProgram<Config>;
  /** The settings that turn the bug on. They override those of a scenario. */
  config?: Record<string, unknown>;
  /** The command that runs in place of the system's `node`. */
  node?: NonNullable<System['node']>;
  /** The name of the requirement that the bug breaks. */
  breaks?: string;
  /** The change to the reference, in the format of `applyMutantDiff`. Absent if the mutant is a separate program. */
  diff?: string;
  /** A one-line description of the bug. */
  bug: string;
  /** Exactly the rules that the mutant's scenario violates, as checker/rule. Empty if it has no scenario of its own. */
  kills: readonly string[];
}

/** An invalid system configuration. `path` locates the offending value within `config`. */
export class ConfigError extends UserError {
  constructor(
    message: string,
    readonly path: readonly (string | number)[] = [],
  ) {
    super(message);
    this.name = 'ConfigError';
  }
}

/** A system that runs outside Touchstone, as written under `outside` in a scenario. See docs/clusters.md#outside-systems. */
export interface OutsideSection {
  setup?: string;
  teardown?: string;
  environment?: Record<string, string | number | boolean>;
  proxies?: Record<string, string>;
  faults?: Record<string, { begin: string; end?: string }>;
  timeout?: string;
  parallel?: boolean;
}
