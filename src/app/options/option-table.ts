import { DEFAULT_MAX_PAIRS, DEFAULT_MAX_STEPS } from '../../features/services/plan/choose-steps.js';
import { type OptionValue, OPTION_VALUES as VALUES } from './option-values.js';

export interface OptionSpec {
  /** The flag and its placeholder, in commander's syntax. */
  flag: string;
  /** A command may replace this text. */
  help: string;
  value: OptionValue<unknown>;
  default?: string;
  /**
   * How the option affects a result. Each such option is part of the command that repeats a run, and is offered by every
   * command and library function that takes its group.
   *
   * - `programs`: `createScenarioOverride` applies it to the scenario, which a job's digest covers.
   * - `verdict`: it is passed to the checks as a field of `CheckOverrides`, and is part of a job and its digest.
   * - `benchmark`: it describes the cluster, the load or the gates of `bench`.
   *
   * The host, the seed and the checkers have no group, because a command repeats them as they were resolved.
   */
  affects?: 'programs' | 'verdict' | 'benchmark';
  /** True if the option means nothing for a shrunk scenario, which has only a few operations. */
  needsWholeWorkload?: boolean;
}

/** A run of a cluster's members takes seconds, and one of nodes milliseconds. */
export const DEFAULT_SHRINK_TIMEOUTS = { nodes: '60s', members: '5m' };

/** The options of the commands that run scenarios, by their names in the library. */
export const RUN_OPTIONS = {
  sim: {
    flag: '--sim',
    help: 'run in the deterministic simulator, where the same seed always gives the same history',
    value: VALUES.switch,
  },
  nats: {
    flag: '--nats <broker>',
    help: 'the NATS broker: embedded (the default), server (starts a local nats-server) or a URL',
    value: VALUES.text,
  },
  external: {
    flag: '--external <nodes>',
    help: 'do not start these nodes, such as n2,n3, but print a join command for each and wait',
    value: VALUES.text,
  },
  listen: {
    flag: '--listen <address>',
    help: 'with --external: the ADDRESS[:PORT] on which the broker listens (default: a free loopback port)',
    value: VALUES.text,
  },
  joinTimeout: {
    flag: '--join-timeout <time>',
    help: 'with --external: how long to wait for the nodes to join (default: 10m)',
    value: VALUES.text,
  },
  system: {
    flag: '--system <system>',
    help: "a system file that replaces the scenarios' system, or the built-in system that --input is for",
    value: VALUES.text,
  },
  seed: { flag: '--seed <N>', help: 'the seed for all random choices (default: 1)', value: VALUES.natural },
  jobs: { flag: '--jobs <N>', help: 'the number of worker processes (default: one per core)', value: VALUES.jobs },
  out: {
    flag: '--out <dir>',
    help: 'the directory in which each run gets a subdirectory for its history, verdict and node logs',
    value: VALUES.text,
    default: 'runs',
  },
  pcap: {
    flag: '--pcap <file>',
    help: "write a simulated run's packets for Wireshark; only known secrets in them are masked",
    value: VALUES.text,
  },

  node: {
    flag: '--node <command>',
    help: "run this command as every node, instead of the scenario's nodes",
    value: VALUES.command,
    affects: 'programs',
  },
  transport: {
    flag: '--transport <name>',
    help: 'how the --node command exchanges messages: nats, or stdio for JSON lines on stdin and stdout',
    value: VALUES.transport,
    affects: 'programs',
  },
  simulator: {
    flag: '--simulator <name>',
    help: 'what simulates your nodes: portable (Python, Node.js, Go), native (most Linux programs) or auto (the default)',
    value: VALUES.simulator,
    affects: 'programs',
  },
  mix: {
    flag: '--mix',
    help: "run the --node command as the first node only, and keep the scenario's other nodes",
    value: VALUES.switch,
    affects: 'programs',
  },
  client: {
    flag: '--client <command>',
    help: 'run this command as every client, instead of the built-in client (see specs/clients.md)',
    value: VALUES.command,
    affects: 'programs',
  },

  program: {
    flag: '--program <command>',
    help: 'run this whole program on --input, and check what it prints; {input} is the file, which otherwise arrives on stdin',
    value: VALUES.command,
  },
  input: {
    flag: '--input <file>',
    help: 'the assignment input for --program (default for snapshot-bank: each seed generates one)',
    value: VALUES.text,
  },
  sets: { flag: '--sets <list>', help: 'use only these sets of --input, such as 1-9 or 1,3,5-7', value: VALUES.text },
  programOutput: {
    flag: '--program-output <file>',
    help: 'check this file, which --program writes, instead of what it prints',
    value: VALUES.text,
  },
  patterns: {
    flag: '--patterns <file>',
    help: 'describes the lines that --program prints in no usual format',
    value: VALUES.text,
  },
  programTimeout: {
    flag: '--program-timeout <duration>',
    help: 'how long --program may run, in virtual time if it is simulated (default: 2m)',
    value: VALUES.timeout,
  },

  blackBox: {
    flag: '--black-box',
    help: "do not return unknown for guarantees that cannot be checked without the nodes' local events",
    value: VALUES.switch,
    affects: 'verdict',
  },
  minOk: {
    flag: '--min-ok <share>',
    help: 'the minimum fraction of operations that must succeed, such as 0.9 or 90%',
    value: VALUES.fraction,
    affects: 'verdict',
    needsWholeWorkload: true,
  },
  checkers: {
    flag: '--checker <name>',
    help: "run this checker in addition to the scenario's checks: a built-in name or the path of a custom checker (repeatable)",
    value: VALUES.list,
  },

  seeds: { flag: '--seeds <N>', help: 'the number of seeds to run', value: VALUES.positive },
  firstSeed: {
    flag: '--first-seed <N>',
    help: 'the first of the consecutive seeds (default: random, or 1 with --shard)',
    value: VALUES.natural,
  },
  for: {
    flag: '--for <duration>',
    help: 'start seeds until this time has passed, such as 10m or 2h; --seeds is then an upper limit',
    value: VALUES.timeLimit,
  },
  generate: {
    flag: '--generate',
    help: 'take the argument as a system, even if it also names a scenario, as echo does',
    value: VALUES.switch,
  },
  withFaults: {
    flag: '--with-faults <kinds>',
    help: 'with a system: also generate these kinds of fault, such as skew,duplicate, and require it to tolerate them',
    value: VALUES.list,
  },
  withoutFaults: {
    flag: '--without-faults <kinds>',
    help: 'with a system: never generate these kinds of fault, such as power-loss,reorder, or all',
    value: VALUES.list,
  },
  shrink: {
    flag: '--shrink',
    help: 'shrink the first failure, and write a minimal scenario that fails in the same way',
    value: VALUES.switch,
  },
  rules: {
    flag: '--rule <rule...>',
    help: 'with --shrink, shrink the first failure of each of these rules, given as checker/rule',
    value: VALUES.list,
  },
  shrinkTimeout: {
    flag: '--shrink-timeout <duration>',
    help: `stop shrinking a failure after this long, and write the smallest scenario so far (default: ${DEFAULT_SHRINK_TIMEOUTS.nodes}, or ${DEFAULT_SHRINK_TIMEOUTS.members} for a cluster)`,
    value: VALUES.timeout,
  },
  saveFailures: {
    flag: '--save-failures <dir>',
    help: 'shrink the failure and keep it in this directory, as a regression test for "run"',
    value: VALUES.text,
  },
  known: {
    flag: '--known <dir>',
    help: 'search past the failures that are kept in this directory, and fail only on new ones',
    value: VALUES.text,
  },
  first: {
    flag: '--first <n>',
    help: 'run only the first n scenarios, which are the easiest or the likeliest to fail',
    value: VALUES.positive,
  },
  only: {
    flag: '--only <text>',
    help: 'run only the scenarios whose title contains this text, in any case, or that have this name or test the requirement of this name (repeatable)',
    value: VALUES.titleParts,
  },
  failFast: {
    flag: '--fail-fast',
    help: 'start no more runs after the first one that fails or cannot complete',
    value: VALUES.switch,
  },
  maxSteps: {
    flag: '--max-steps <n>',
    help: `inject faults at no more than this many steps in the derived scenarios (default: ${DEFAULT_MAX_STEPS}, and not in every iteration of a loop)`,
    value: VALUES.positive,
  },
  maxPairs: {
    flag: '--max-pairs <n>',
    help: `run at most this many pairs of operations that share data in the derived scenarios (default: ${DEFAULT_MAX_PAIRS})`,
    value: VALUES.positive,
  },
  baseline: {
    flag: '--baseline <file>',
    help: 'excuse the known failures that this file lists, and no others',
    value: VALUES.text,
  },
  updateBaseline: {
    flag: '--update-baseline',
    help: 'write the current failures to the file of --baseline, and keep its lines for scenarios that did not run',
    value: VALUES.switch,
  },

  preset: {
    flag: '--preset <name>',
    help: 'default, high-throughput (ht), cross-shard (cs) or stress; other flags override it',
    value: VALUES.text,
    affects: 'benchmark',
  },
  transactions: {
    flag: '--transactions <N>',
    help: 'the number of operations to measure',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  duration: {
    flag: '--duration <time>',
    help: 'measure for this long, such as 30s, instead of a number of operations (default unit: s)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  clients: {
    flag: '--clients <N>',
    help: 'the number of clients, each with one operation at a time',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  tps: {
    flag: '--tps <N>',
    help: 'the target number of operations per second over all clients, or 0 for no limit',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  crossShard: {
    flag: '--cross-shard <percent>',
    help: 'the percentage of all operations that are transfers between clusters, such as 20%',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  readOnly: {
    flag: '--read-only <percent>',
    help: 'the percentage of all operations that are reads, such as 10%',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  distribution: {
    flag: '--distribution <name>',
    help: 'how accounts are chosen: uniform (the default), zipf, hotspot or clustered',
    value: VALUES.text,
    affects: 'benchmark',
  },
  zipfExponent: {
    flag: '--zipf-exponent <S>',
    help: 'the skew of the Zipf distribution (default: 1); implies --distribution zipf',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  warmup: {
    flag: '--warmup <time>',
    help: 'apply load for this long before measuring, such as 5s or 0 (default unit: s)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  imbalance: {
    flag: '--imbalance <share>',
    help: 'with --reshard: how far a cluster may exceed the average size (default: 0.05)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  maxMoves: {
    flag: '--max-moves <N>',
    help: 'with --reshard: move at most this many accounts',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  minGain: {
    flag: '--min-gain <N>',
    help: 'with --reshard: the number of cross-shard transfers that a move must save (default: 0)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  nodes: {
    flag: '--nodes <N>',
    help: 'the number of nodes (default: 9 for a sharded system, otherwise 3)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  mutant: {
    flag: '--mutant <name>',
    help: 'run this mutant instead of the reference implementation',
    value: VALUES.text,
    affects: 'benchmark',
  },
  minTps: {
    flag: '--min-tps <N>',
    help: 'exit with 1 if fewer operations per second succeed',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  maxP99: {
    flag: '--max-p99 <time>',
    help: 'exit with 1 if the 99th percentile of latency is higher, such as 50ms (default unit: ms)',
    value: VALUES.quantity,
    affects: 'benchmark',
  },
  config: {
    flag: '--config <key=value>',
    help: "set a key of the system's configuration, such as items=1000 (repeatable)",
    value: VALUES.settings,
    affects: 'benchmark',
  },
  faults: {
    flag: '--fault <fault>',
    help: 'inject a fault, in scenario syntax; its "at" includes the warm-up (repeatable)',
    value: VALUES.list,
    affects: 'benchmark',
  },
  reshard: {
    flag: '--reshard',
    help: 'move accounts halfway through, and compare before and after (defaults: --distribution clustered --tps 0)',
    value: VALUES.switch,
    affects: 'benchmark',
  },
} as const satisfies Record<string, OptionSpec>;

export type OptionName = keyof typeof RUN_OPTIONS;

/** The names of the options in a group. */
export type OptionsAffecting<Group extends OptionSpec['affects']> = {
  [Name in OptionName]: (typeof RUN_OPTIONS)[Name] extends { affects: Group } ? Name : never;
}[OptionName];

export const OPTION_NAMES = Object.keys(RUN_OPTIONS) as OptionName[];
export const PROGRAM_OPTIONS = optionsAffecting('programs');
export const VERDICT_OPTIONS = optionsAffecting('verdict');
export const BENCHMARK_OPTIONS = optionsAffecting('benchmark');
/** The options that choose the clusters and faults of generated scenarios. */
export const SETUP_OPTIONS = ['nodes', 'config', 'mutant', 'withFaults', 'withoutFaults'] as const;
/** The options that describe a whole program and its input. */
export const WHOLE_PROGRAM_OPTIONS = [
  'program',
  'input',
  'sets',
  'programOutput',
  'patterns',
  'programTimeout',
] as const;
/** The options for nodes that the user starts with `touchstone join`. */
export const EXTERNAL_OPTIONS = ['external', 'listen', 'joinTimeout'] as const;

function optionsAffecting<Group extends OptionSpec['affects']>(group: Group): OptionsAffecting<Group>[] {
  return OPTION_NAMES.filter((name) => optionSpecOf(name).affects === group) as OptionsAffecting<Group>[];
}

export function optionSpecOf(name: OptionName): OptionSpec {
  return RUN_OPTIONS[name];
}

/** Returns an option's flag without its placeholder, such as `--min-ok`. */
export function flagOfOption(name: OptionName): string {
  return RUN_OPTIONS[name].flag.split(' ')[0]!;
}
