import { Command } from 'commander';
import { EXIT } from '../app/exit-code.js';
import { describeInstalledExamples } from '../app/installed-examples.js';
import { withCommandCache } from '../support/command-cache.js';
import { VERSION } from '../support/package-root.js';
import { maskSecrets, redactUrls } from '../support/redact.js';
import type { AddCommand } from './command.js';
import type { CliConsole } from './console.js';
import { handleCliError, translateExitCode } from './error-handler.js';
import { groupFlags } from './flags/flag-groups.js';
import { guardOutputFlags } from './flags/output-flags.js';

/** The commands in the order of the help. Each is imported lazily, so that startup loads only the code that the command needs. */
const COMMAND_TABLE: Readonly<Record<string, { summary: string; load(): Promise<AddCommand> }>> = {
  run: {
    summary: 'run scenarios, record every event, and check the history',
    load: async () => (await import('./commands/run.js')).addRunCommand,
  },
  check: {
    summary: 'check histories, logs of other tools or assignment outputs',
    load: async () => (await import('./commands/check.js')).addCheckCommand,
  },
  init: {
    summary: 'create a starter node, or the system file of a service',
    load: async () => (await import('./commands/init.js')).addInitCommand,
  },
  conform: {
    summary: 'run the conformance suite of a node or a service',
    load: async () => (await import('./commands/conform.js')).addConformCommand,
  },
  explore: {
    summary: 'search for bugs with many seeds or generated scenarios',
    load: async () => (await import('../features/search/commands/explore.js')).addExploreCommand,
  },
  show: {
    summary: "print a history's events, violations, traffic or logs",
    load: async () => (await import('./commands/show.js')).addShowCommand,
  },
  report: {
    summary: 'write an HTML report of a history',
    load: async () => (await import('./commands/report.js')).addReportCommand,
  },
  replay: {
    summary: 'repeat a recorded run, and report the first difference',
    load: async () => (await import('../features/search/commands/replay.js')).addReplayCommand,
  },
  list: {
    summary: 'list systems, scenarios, rules, faults, mutants and more',
    load: async () => (await import('./commands/list.js')).addListCommand,
  },
  shell: {
    summary: 'run commands and faults on a cluster, line by line',
    load: async () => (await import('../features/shell/command.js')).addShellCommand,
  },
  maelstrom: {
    summary: 'test a node that was written for Maelstrom',
    load: async () => (await import('../features/maelstrom/command/command.js')).addMaelstromCommand,
  },
  bench: {
    summary: 'measure throughput and latency under load',
    load: async () => (await import('../features/bench/command.js')).addBenchCommand,
  },
  reshard: {
    summary: 'plan which accounts to move between clusters',
    load: async () => (await import('../features/bench/reshard/command.js')).addReshardCommand,
  },
  verify: {
    summary: 'verify a certificate against its history',
    load: async () => (await import('../features/logs/verify-command.js')).addVerifyCommand,
  },
  selftest: {
    summary: 'test the checkers with mutants or mutated histories',
    load: async () => (await import('../features/selftest/command.js')).addSelftestCommand,
  },
  worker: {
    summary: 'simulate seeds for commands that use --workers',
    load: async () => (await import('../features/workers/command.js')).addWorkerCommand,
  },
  join: {
    summary: 'run one node of a run that was started with --external',
    load: async () => (await import('./commands/join.js')).addJoinCommand,
  },
  completion: {
    summary: 'print a tab-completion script for bash, zsh or fish',
    load: async () => (await import('./commands/completion.js')).addCompletionCommand,
  },
};

const COMMANDS = Object.keys(COMMAND_TABLE);

/** Returns the commander program with every command, without running it. The command reference is generated from it. */
export function createFullProgram(): Promise<Command> {
  const silent: CliConsole = {
    out() {},
    err() {},
    columns: () => undefined,
    env: {},
    interruptible: (work) => work(new AbortController().signal),
    program: ['touchstone'],
  };
  return createProgram(COMMANDS, silent, () => {});
}

/** Runs a command line, given as the arguments after the program name, and returns its exit code. Never throws. */
export async function runCommandLine(args: readonly string[], console: CliConsole): Promise<number> {
  let code: number = EXIT.asExpected;
  try {
    const program = await createProgram(commandsToLoad(args), console, (finished) => void (code = finished));
    if (args.length === 0) {
      program.outputHelp({ error: true });
      return EXIT.badInput;
    }
    await withCommandCache(() => program.parseAsync([...args], { from: 'user' }));
  } catch (error) {
    code = handleCliError(error, console);
  }
  if (code === EXIT.badInput) for (const hint of describeInstalledExamples(args)) console.err(`${hint}\n`);
  return translateExitCode(args, code);
}

async function createProgram(
  commands: readonly string[],
  console: CliConsole,
  finish: (code: number) => void,
): Promise<Command> {
  const program = new Command('touchstone')
    .description(INTRODUCTION)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .version(VERSION, '-V, --version')
    .showHelpAfterError('(use --help for usage)')
    .exitOverride()
    .configureOutput({
      writeOut: console.out,
      writeErr: console.err,
      outputError: (text, write) => write(maskSecrets(redactUrls(text))),
    })
    .hook('preAction', (_, command) => guardOutputFlags(command))
    .addHelpText('after', EXIT_CODES);
  for (const name of commands) {
    const { summary, load } = COMMAND_TABLE[name];
    (await load())(program, console, finish);
    program.commands.at(-1)!.summary(summary);
  }
  program.commands.forEach(groupFlags);
  return program.helpCommand('help [command]', "show a command's options and examples");
}

/** Returns the commands that a command line needs. Help, completion and an unknown command need all of them. */
function commandsToLoad([first]: readonly string[]): string[] {
  if (first === '--version' || first === '-V') return [];
  return first !== undefined && first !== 'completion' && COMMANDS.includes(first) ? [first] : COMMANDS;
}

const INTRODUCTION = `Touchstone is a test oracle and conformance checker for distributed systems.
It runs nodes through races and faults, records the history, and checks
causal order, read-your-writes, snapshot consistency, mutual exclusion,
serializability and money conservation.

Run a scenario:
  touchstone run mutex-ledger/reference-contention
Check a history:
  touchstone check runs/*/history.jsonl
Plug in your own node:
  touchstone init --language python
  touchstone run scenario.yaml --node "python3 node.py"
Test its conformance in CI:
  touchstone conform mutex-ledger --node "python3 node.py" --sim
Test a service with a database (docs/services.md):
  touchstone init --compose compose.yaml
  touchstone conform system.yaml --sim`;

const EXIT_CODES = `
Exit codes: 0 as expected, 1 not as expected, 2 bad usage or input, 3 undecided,
4 the run could not complete, 130 interrupted.`;
