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
   *
   * The host, the seed and the checkers have no group, because a command repeats them as they were resolved.
   */
  affects?: 'programs' | 'verdict';
  /** True if the option means nothing for a shrunk scenario, which has only a few operations. */
  needsWholeWorkload?: boolean;
  /** The command of the core, and its library function, to which a feature adds the option. */
  command?: 'conform';
}

/** A run of a cluster's members takes seconds, and one of nodes milliseconds. */
export const DEFAULT_SHRINK_TIMEOUTS = { nodes: '60s', members: '5m' };

const CORE_OPTIONS = {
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
  jobs: {
    flag: '--jobs <N>',
    help: 'the number of worker processes (default: up to one per core)',
    value: VALUES.jobs,
  },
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
  for: {
    flag: '--for <duration>',
    help: 'start seeds until this time has passed, such as 10m or 2h; --seeds is then an upper limit',
    value: VALUES.timeLimit,
  },
  shrink: {
    flag: '--shrink',
    help: 'shrink the first failure, and write a minimal scenario that fails in the same way',
    value: VALUES.switch,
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

  nodes: {
    flag: '--nodes <N>',
    help: 'the number of nodes (default: 9 for a sharded system, otherwise 3)',
    value: VALUES.quantity,
  },
  mutant: {
    flag: '--mutant <name>',
    help: 'run this mutant instead of the reference implementation',
    value: VALUES.text,
  },
  config: {
    flag: '--config <key=value>',
    help: "set a key of the system's configuration, such as items=1000 (repeatable)",
    value: VALUES.settings,
  },
} as const satisfies Record<string, OptionSpec>;

/** The types of a request follow from this table. A feature declares its further options in src/features/NAME/options.ts. */
export interface OptionTable extends Readonly<typeof CORE_OPTIONS> {}

export type OptionName = keyof OptionTable;

export interface OptionRow extends OptionSpec {
  name: string;
}

export function listOptionRows(options: Readonly<Record<string, OptionSpec>>): OptionRow[] {
  return Object.entries(options).map(([name, spec]) => ({ ...spec, name }));
}

/** The options of the commands that run scenarios, by their names in the library. */
export const RUN_OPTIONS: Readonly<Record<string, OptionRow>> = Object.fromEntries(
  listOptionRows(CORE_OPTIONS).map((row) => [row.name, row]),
);

/** The names of the options in a group. */
export type OptionsAffecting<Group extends OptionSpec['affects']> = {
  [Name in OptionName]: OptionTable[Name] extends { affects: Group } ? Name : never;
}[OptionName];

export const listOptionNames = () => Object.keys(RUN_OPTIONS) as OptionName[];

// Only the core's options have a group.
export const PROGRAM_OPTIONS = optionsAffecting('programs');
export const VERDICT_OPTIONS = optionsAffecting('verdict');
/** The options for nodes that the user starts with `touchstone join`. */
export const EXTERNAL_OPTIONS = ['external', 'listen', 'joinTimeout'] as const;

function optionsAffecting<Group extends OptionSpec['affects']>(group: Group): OptionsAffecting<Group>[] {
  return listOptionNames().filter((name) => optionSpecOf(name).affects === group) as OptionsAffecting<Group>[];
}

export function optionSpecOf(name: OptionName): OptionSpec {
  return RUN_OPTIONS[name];
}

/** Returns an option's flag without its placeholder, such as `--min-ok`. */
export function flagOfOption(name: OptionName): string {
  return RUN_OPTIONS[name].flag.split(' ')[0]!;
}

export function listOptionsAddedTo(command: NonNullable<OptionSpec['command']>): OptionName[] {
  return listOptionNames().filter((name) => optionSpecOf(name).command === command);
}
