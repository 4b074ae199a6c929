import type { CustomChecker } from '../../checkers/verdict/custom-checker.js';
import type { AnyRules } from '../../checkers/verdict/rules/types.js';
import type { OptionsAffecting } from '../app/options/option-table.js';
import type { SystemOption } from './system-option.js';

/** Keys of a system's configuration: an object, as in a scenario, or strings such as `'items=1000'`, as for `--config`. */
type ConfigOption = { readonly [key: string]: unknown } | readonly string[];

/** The global `AbortSignal`. Naming it directly would require the types of Node.js or of the DOM. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Instance } } ? Instance : never;

/** The options that replace built-in nodes and clients with your programs. */
export interface UserProgramOptions {
  /** The command that starts each node, such as `python3 my_node.py`. */
  node?: string;
  /** How `node` exchanges messages. With `stdio`, it reads and writes JSON lines and needs no NATS client. */
  transport?: 'nats' | 'stdio';
  /** What simulates your nodes. The default, `auto`, uses their language's link if it can run them, and else `native`. */
  simulator?: 'auto' | 'portable' | 'native';
  /** Run `node` as the first node only, and keep the scenario's other nodes. */
  mix?: boolean;
  /** The command that starts each client, instead of the built-in client. */
  client?: string;
}

/** The options that say what a history must show in order to pass. */
export interface VerdictOptions extends Partial<Record<OptionsAffecting<'verdict'>, boolean | number | string>> {
  /** Do not return unknown for guarantees that cannot be checked without the nodes' local events. */
  blackBox?: boolean;
  /** The minimum fraction of operations that must succeed, from 0 to 1. */
  minOk?: number;
}

/** The state of a long task, as the command line shows it in its progress line. */
export interface Progress {
  /** The name of a scenario, or `scenarios` or `shrinking`. */
  task: string;
  /** A description for people, such as `40 of 100 seeds`. Its wording may change. */
  text: string;
}

/** The options of every function that runs scenarios. */
export interface CommonOptions extends UserProgramOptions, VerdictOptions {
  /** `embedded`, `server`, or the URL of a broker. */
  nats?: string;
  /** The directory for histories, verdicts, node logs and shrunk scenarios. The default is `runs`. */
  out?: string;
  /** Stops the work cleanly. The function then returns what it has found so far, with `asExpected` false. */
  signal?: Signal;
  /** Receives status updates. */
  onProgress?(progress: Progress): void;
}

/** The options for a whole program, which reads an assignment input and prints. The first argument then names its bank. */
export interface WholeProgramOptions {
  /** The command. `{input}` is the input file, which otherwise arrives on stdin. */
  program?: string;
  /** The path of the assignment input. Without it, each seed of an exploration of snapshot-bank generates one. */
  input?: string;
  /** Check only these sets of the input, such as `1-9`. */
  sets?: string;
  /** Check this file, which the program writes, instead of what it prints. */
  programOutput?: string;
  /** The path of a file that describes the lines which the program prints in no usual format. */
  patterns?: string;
  /** How long the program may run, in virtual time if it is simulated. The default is `2m`. */
  programTimeout?: string;
}

/** The options of `run`. They correspond to the flags of `touchstone run`. */
export interface RunOptions extends CommonOptions, WholeProgramOptions {
  /** Replaces keys of the scenario's `config`, such as `{items: 1000}`. With `program`, describes the bank of the input. */
  config?: ConfigOption;
  /** Replaces the scenario's system. A system object's `program` and `mutants` run only in the simulator. */
  system?: SystemOption;
  /** Overrides the scenario's seed. */
  seed?: number;
  /** Run this mutant on every node, to see whether the scenario can fail. */
  mutant?: string;
  /** Run in the deterministic simulator, where the same seed always gives the same history. Works with `node`. */
  sim?: boolean;
  /** With `sim`: the file for the run's packets, which Wireshark reads. Only known secrets in them are masked. */
  pcap?: string;
  /** Checkers to run in addition to the scenario's checks. */
  checkers?: readonly (string | CustomChecker | AnyRules)[];
}

/** The options of `explore`. They correspond to the flags of `touchstone explore`. Without `nats`, it simulates. */
export interface ExploreScenarioOptions extends CommonOptions, WholeProgramOptions {
  /** Simulates the servers of a system with `members`, which otherwise run in real time. */
  sim?: boolean;
  /** The number of seeds. The default is 1000, or 50 with `nats`. */
  seeds?: number;
  /** The first of the consecutive seeds. The default is random. */
  firstSeed?: number;
  /** Start seeds until this time has passed, such as `10m`. `seeds` is then an upper limit. */
  for?: string;
  /** The number of worker processes. The default is one per core, or one for a short search. */
  jobs?: number;
  /** Stop at the lowest seed that fails. The default is true for a system, and false for a scenario. */
  failFast?: boolean;
  /** Take the argument as a system, even if it also names a scenario, as `echo` does. */
  generate?: boolean;
  /** With a system: the number of nodes. By default each seed chooses. */
  nodes?: number;
  /** With a system: fixed keys of its configuration, such as `{items: 1000}`. */
  config?: ConfigOption;
  /** Run this mutant instead of the reference implementation. */
  mutant?: string;
  /** With a system: also generate these kinds of fault, such as `['skew']`, and require it to tolerate them. */
  withFaults?: readonly string[];
  /** With a system: never generate these kinds of fault, such as `['power-loss']` or `['all']`. */
  withoutFaults?: readonly string[];
  /** Shrink the first failure to a minimal scenario. The default is true for a system, and false for a scenario. */
  shrink?: boolean;
  /** With `shrink`: shrink the first failure of each of these rules, given as `checker/rule`. */
  rules?: readonly string[];
  /** With `shrink`: how long to shrink one failure. The default is `60s`, or `5m` for a cluster. */
  shrinkTimeout?: string;
  /** A folder in which to keep the shrunk failure, as a regression test for `run`. */
  saveFailures?: string;
  /** A folder of kept failures. The findings of those that still fail do not fail the search. */
  known?: string;
}

/** The options of `conform`. They correspond to the flags of `touchstone conform`. */
export interface ConformOptions extends CommonOptions, Pick<RunOptions, 'sim' | 'checkers' | 'mutant'> {
  /** For a system with members and no scenario files: keys of its configuration, such as `{items: 1000}`. */
  config?: ConfigOption;
  /** Run only this many of the easiest scenarios. */
  first?: number;
  /** Run only the scenarios whose title contains one of these texts, in any case. No generated search follows. */
  only?: readonly string[];
  /** Start no further scenario after this time, such as `10m`. No generated search follows. */
  for?: string;
  /** The number of seeds for each scenario. The default is 1, or 5 with `sim` unless the scenario is derived. */
  seeds?: number;
  /** The most steps that the derived scenarios break. The default is 150, without the middle turns of loops. */
  maxSteps?: number;
  /** The most pairs of operations with shared data that the derived scenarios run. The default is 500. */
  maxPairs?: number;
  /** Start no more runs after the first one that fails or cannot complete. */
  failFast?: boolean;
  /** The number of parallel runs. The default is 1, or up to one per core with `sim`. It is 1 with a custom checker. */
  jobs?: number;
  /** With `sim`, the first failure is shrunk unless this is false. */
  shrink?: boolean;
  /** How long to shrink it. The default is `60s`, or `5m` for a cluster. */
  shrinkTimeout?: string;
  /** With `sim`: a folder in which to keep each finding of the comparison, and the shrunk failure, as tests for `run`. */
  saveFailures?: string;
  /** A file of known failures, which excuses those that it lists. It must exist, unless `updateBaseline` is set. */
  baseline?: string;
  /** Write the current failures to `baseline`. Its lines for scenarios that did not run stay. */
  updateBaseline?: boolean;
}

/** The options of `bench`. They correspond to the flags of `touchstone bench`, and override those of the preset. */
export interface BenchOptions extends CommonOptions, Pick<RunOptions, 'sim' | 'seed' | 'checkers'> {
  preset?: 'default' | 'high-throughput' | 'cross-shard' | 'stress';
  /** The number of operations to measure. */
  transactions?: number;
  /** Measure for this long instead, such as `30s`. A number means seconds. */
  duration?: number | string;
  /** Apply load for this long before measuring. A number means seconds. */
  warmup?: number | string;
  /** The number of clients, each with one operation at a time. */
  clients?: number;
  /** The target number of operations per second over all clients, or 0 for no limit. */
  tps?: number;
  /** The percentage of all operations that are transfers between clusters, from 0 to 100. */
  crossShard?: number;
  /** The percentage of all operations that are reads, from 0 to 100. */
  readOnly?: number;
  /** How accounts are chosen. */
  distribution?: 'uniform' | 'zipf' | 'hotspot' | 'clustered';
  /** The skew of the Zipf distribution. */
  zipfExponent?: number;
  /** Move accounts halfway through, and compare before and after. */
  reshard?: boolean;
  /** With `reshard`: the fraction by which a cluster may exceed the average size. */
  imbalance?: number;
  /** With `reshard`: move at most this many accounts. */
  maxMoves?: number;
  /** With `reshard`: the number of cross-shard transfers that a move must save. */
  minGain?: number;
  /** The number of nodes. */
  nodes?: number;
  /** Run this mutant instead of the reference implementation. */
  mutant?: string;
  /** Keys of the system's configuration, such as `{items: 1000}`. */
  config?: ConfigOption;
  /** Faults in scenario syntax, such as `['at: 8s, for: 2s, crash: n1']`. */
  faults?: readonly string[];
  /** Fail if fewer operations per second succeed. */
  minTps?: number;
  /** Fail if the 99th percentile of latency is higher, such as `50ms`. A number means milliseconds. */
  maxP99?: number | string;
}
