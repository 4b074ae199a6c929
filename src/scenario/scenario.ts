import type { ServiceCondition } from '../history/event.js';
import type { FaultModel } from '../history/fault-classes.js';
import type { CheckRequest } from '../history/header.js';
import type { DurationDistribution } from '../hosts/node-api/duration.js';
import type { Body } from '../hosts/node-api/message.js';
import type { Transport } from '../hosts/node-api/transport.js';
import type { KeyDistribution } from '../system/clients/account-sampler.js';
import type { PlannedFault, TriggerPattern, WaitCondition } from '../system/faults/fault.js';
import type { MoveRequest, ReshardRequest } from '../system/resharding.js';
import type { SetupRequest, System } from '../system/system.js';
import type { SimulatorChoice } from './simulator-choice.js';

/** A validated scenario. Defaults are filled in, and durations are in nanoseconds. */
export interface Scenario {
  /** The title. */
  name: string;
  /** The source file, with the combination of its matrix (see scenario-path.ts). It is never written to a simulated history. */
  file: string;
  /** The lines of the file, by key. Absent if the scenario was not read from a file. */
  lines?: Record<string, number>;
  /** The system's name. */
  system: string;
  /** The system itself. It has functions, so a scenario goes to a worker through `toPortableScenario`. */
  definition: System;
  seed: number;
  host: 'any' | 'sim' | 'nats';
  /** Which simulator runs the stdio nodes. The engine treats `auto`, the default, as `portable`. */
  simulator?: SimulatorChoice;
  nodes: PlannedNode[];
  /** The external program that every client runs. If absent, the built-in clients are used. */
  client?: { command: string[]; inheritEnv?: string[] };
  /** The system's configuration, validated and with defaults filled in. */
  config: Record<string, unknown>;
  /** The requests that precede the workload or the steps, and all faults. */
  given?: SetupRequest[];
  /** At most one of `workload` and `steps` is set. Only a section can replace both. */
  workload?: ScenarioWorkload;
  steps?: ScenarioStep[];
  /** Set if the caller supplies the steps while the run is in progress. They are not known yet, so this lists the clients that they may use. */
  callerDriven?: { clients: string[]; hasAdmin: boolean };
  /** The optional features that the nodes must support, such as `migration`. Absent if there are none. */
  features?: string[];
  /** The named requirements that it tests, including those of its steps. Absent if there are none. */
  requirements?: string[];
  emits?: (ExpectedPublications | ExpectedOrder)[];
  finally?: ExpectedFinalState[];
  /** `inbox` is the maximum time between the delivery of a message and its handling by a simulated node. */
  network: { delay: DurationDistribution; order: 'fifo' | 'any'; loss: number; duplicate: number; inbox: number };
  faults: PlannedFault[];
  /** Overrides the system's fault model. See `faultModelOf`. */
  tolerates?: Partial<FaultModel>;
  /** Set if the scenario was read from a history, which may come from anyone. Its commands are never executed. */
  isRecorded?: true;
  /** Set if `config` has settings from outside `file`, which a command must repeat to get the same run. */
  hasConfigOverride?: true;
  /** The checks to run. `named` is false for those that come from the spec's default list. */
  checks: CheckRequest[];
  expect: ScenarioExpectation;
  targets?: ScenarioTarget[];
  limits: ScenarioLimits;
  /** Set if an earlier release wrote the scenario, whose seed may give another schedule today. See migrate.ts. */
  isMigrated?: true;
  /** What the keys that features own resolve to, by key. Read it with `planOf`. */
  plans?: Readonly<Record<string, unknown>>;
  /** The document as parsed, for the history's header. */
  source: unknown;
}

export function isPeer(run: NodeRun): run is { reference: true; peer: string } {
  return 'peer' in run;
}

export interface PlannedNode {
  id: string;
  run: NodeRun;
}

/**
 * What a node runs. `peer` selects a variant of the reference, which `--node` and `--mutant` do not replace. `where` is the
 * `line:column` of the command, if it comes from the scenario file.
 */
export type NodeRun =
  | { reference: true; peer?: string }
  | { mutant: string }
  | { command: string[]; transport?: Transport; inheritEnv?: string[]; where?: string };

export interface ScenarioWorkload {
  clients: number;
  /** The total over all clients, after the warm-up. Exactly one of `operations`, `duration` and `episodes` is set. */
  operations?: number;
  /** How long operations start after the warm-up. */
  duration?: number;
  /** The times in the schedule at which episodes end, ascending. See drivers/episodes.ts. */
  episodes?: number[];
  warmup?: number;
  /** Operations per second over all clients. If absent, the workload is a closed loop. */
  rate?: number;
  /** With `rate`: whether the gaps between operations are drawn from the seed, which is the default, or equal. */
  pace?: 'random' | 'even';
  /** The share of all operations that are transfers between clusters. If it is set, so is `keys`. */
  crossShard?: number;
  keys?: KeyDistribution;
  /** The share of a store's keys that only one client overwrites. */
  singleWriterKeys?: number;
  /** The relative weight of each operation, by name. */
  mix: Record<string, number>;
  /** The minimum and maximum amount of a generated operation. */
  amount: [number, number];
  /** How long a client pauses between operations. */
  think: DurationDistribution;
  periods?: WorkloadPeriod[];
  /** Whether the workload and its faults begin only once the system serves requests. */
  awaitService?: boolean;
  /** Whether it ends by reading its latest writes at every node. */
  readBack?: boolean;
  /** The kinds of operation with which clients go on after the faults. If it is set, so is `limits.patience`. */
  calm?: 'all' | 'reads';
  /**
   * `own`: client i always uses node i. `any`: each operation goes to a random node. `sticky`: all clients use one node
   * of each cluster until it stops replying.
   */
  route: 'own' | 'any' | 'sticky';
  /** Whether a client whose node is unavailable tries the others at once. */
  redirect?: boolean;
  /** Whether the generators of operations learn from the results of earlier ones. */
  adaptive?: boolean;
  /** After this many updates with an unknown outcome, clients only read. They send fewer updates on the way there. */
  maxInDoubt?: number;
  /** Reshards while the clients keep running: `after` ns from the end of the warm-up, or after that many operations. */
  reshard?: ReshardRequest & { at: { after: number } | { operations: number } };
}

/** A time in which a closed loop has another load. `from` and `to` count from the start of the workload. */
export interface WorkloadPeriod {
  from: number;
  to: number;
  think: DurationDistribution;
  /** Whether most operations get the same keys and values. */
  contend: boolean;
  /** How many clients, from the first on, send requests. By default, all do. */
  senders?: number;
  /** How many clients, from the first on, only read, if the mix has reads. */
  readers: number;
}

export type ScenarioStep =
  | OperationStep
  | { together: OperationStep[] }
  | { until: 'settled' | ServiceCondition }
  | UntilStep
  | ReshardingStep
  | { wait: number }
  | ProbeStep
  /** Starts or ends the fault with this `PlannedFault.number`. */
  | { disturb: 'begin' | 'end'; fault: number };

/** Sends `init` again to a node on NATS, as the harness may at any time. */
export interface ProbeStep {
  probe: string;
  requirement?: string;
  /** line:column of the step, for messages. */
  where: string;
}

/** A step that the client `admin` performs. If it `mustSucceed`, an account that did not move is an unmet expectation. */
export type ReshardingStep = ({ move: MoveRequest } | { reshard: ReshardRequest }) & {
  background?: boolean;
  mustSucceed?: boolean;
  /** line:column of the step, for messages. */
  where: string;
};

/** Waits for a condition. If that is a role, the step may define aliases for its holder and for the other candidates. */
export interface UntilStep {
  until: WaitCondition;
  as?: string;
  others?: string[];
}

export interface OperationStep {
  client: string;
  at: string;
  /** If true, `at` is contacted only if it is in the right cluster according to the client's placement map. */
  isRouted?: true;
  operation: string;
  arguments: Record<string, unknown>;
  /** The body of a `raw` step. It is sent in place of the operation's requests. */
  raw?: Body;
  /** Fields that are added to the operation's requests. */
  extra?: Record<string, unknown>;
  /** What is sent if the step misses `expect` with an error: the operation without `extra`, or this body. The same error excuses it. */
  control?: true | Body;
  /** The references among the arguments, if there are any. */
  references?: string[];
  /** The delay from the start of a `together` group. If the client is still busy then, the operation waits for it. */
  after?: number;
  /** If true, the next step starts without waiting for the operation. */
  background?: boolean;
  /** Set for the second request of a race if it is sent after the reply to the first, and races only with its background work. */
  follows?: true;
  /** The step's name in messages and references. */
  as?: string;
  expect?: AllowedOutcome[];
  /** For how long the operation is repeated until it meets `expect`. */
  retry?: number;
  /** The requirement that a node breaks if it misses `expect`. */
  requirement?: string;
  /** line:column of the step, for messages. */
  where: string;
}

/** An allowed outcome of a step: `ok`, `refused`, `fail` or `info`, or constraints on the fields of the result. */
export type AllowedOutcome = { outcome: string } | { values: Record<string, ValueRule> };

export type ValueRule =
  | { equals: string | number | boolean | null }
  | { between: [number, number] }
  | { oneOf: ValueRule[] }
  | { noneOf: ValueRule[] }
  /** A map with at least these fields. Without any, an empty map. */
  | { fields: Record<string, ValueRule> }
  /** A list with exactly these items. */
  | { items: ValueRule[] };

/** Expected final balances by account. Accounts that are not listed may have any balance. */
export interface ExpectedFinalState {
  balances: Record<string, ValueRule>;
  where: string;
}

export type ScenarioExpectation = { verdict: 'pass' | 'unknown' } | { fail: string[] };

/** Selects messages or local events. */
export interface PublicationFilter {
  pattern: TriggerPattern;
  having: Record<string, ValueRule>;
}

/** An entry of `emits`: each of `inOrder` must occur, and none before the one that precedes it. */
export interface ExpectedOrder {
  inOrder: PublicationFilter[];
  /** `node` or a field. The order must hold for each of its values. */
  per?: string;
  requirement?: string;
  where: string;
}

/** An entry of `emits`: each selected message or local event must match `expect`. */
export interface ExpectedPublications extends PublicationFilter {
  expect: Record<string, ValueRule>;
  /** The default is at least one. */
  count?: ValueRule;
  requirement?: string;
  where: string;
}

/** A figure that the run must reach. Availability must be at least `limit`, and the others must be below it. */
export interface ScenarioTarget {
  name: 'availability' | 'messagesPerOperation' | 'medianStableLatency' | 'maxStableLatency';
  /** Latencies are in ms. */
  limit: number;
  where: string;
}

/** Enough for two timeouts of a minute in a row, in ns. */
export const DEFAULT_PATIENCE = 150e9;

export interface ScenarioLimits {
  /** The system counts as settled after this long without activity. */
  quiet: number;
  /** The maximum time that a run may take to settle, and that an `until` step waits. */
  settle: number;
  /** An operation without a reply after this long completes as `info`. */
  timeout: number;
  /** The maximum time that a node may take to reply to `init`. */
  start: number;
  /** How long the nodes keep running after all faults have healed, before the run may settle. */
  recovery?: number;
  /** How long the system may take to reply, to recover or to converge while no fault is active. */
  patience?: number;
  /** How late a simulated member's timer may expire. By default it is drawn from the seed. */
  timerSlack?: number;
  /** Multiplies the harness's limits on messages, packets and events. */
  traffic?: number;
}
