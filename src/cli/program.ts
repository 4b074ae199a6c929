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

/** The commands by task, in the order of the help. Each is imported lazily, so that startup loads only the code that the command needs. */
const COMMAND_GROUPS: Readonly<Record<string, Record<string, () => Promise<AddCommand>>>> = {
  Start: {
    init: async () => (await import('./commands/init.js')).addInitCommand,
    run: async () => (await import('./commands/run.js')).addRunCommand,
    shell: async () => (await import('./commands/shell.js')).addShellCommand,
    list: async () => (await import('./commands/list.js')).addListCommand,
  },
  'Find bugs': {
    conform: async () => (await import('./commands/conform.js')).addConformCommand,
    explore: async () => (await import('./commands/explore.js')).addExploreCommand,
    replay: async () => (await import('./commands/replay.js')).addReplayCommand,
    maelstrom: async () => (await import('./commands/maelstrom.js')).addMaelstromCommand,
  },
  'Check logs': {
    check: async () => (await import('./commands/check.js')).addCheckCommand,
    show: async () => (await import('./commands/show.js')).addShowCommand,
    report: async () => (await import('./commands/report.js')).addReportCommand,
    verify: async () => (await import('./commands/verify.js')).addVerifyCommand,
  },
  Automate: {
    worker: async () => (await import('./commands/worker.js')).addWorkerCommand,
    join: async () => (await import('./commands/join.js')).addJoinCommand,
    selftest: async () => (await import('./commands/selftest.js')).addSelftestCommand,
    completion: async () => (await import('./commands/completion.js')).addCompletionCommand,
  },
  Measure: {
    bench: async () => (await import('./commands/bench.js')).addBenchCommand,
    reshard: async () => (await import('./commands/reshard.js')).addReshardCommand,
  },
};

const COMMANDS = Object.values(COMMAND_GROUPS).flatMap(Object.keys);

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
    .description(
      'Touchstone tests services and distributed systems for consistency bugs. It runs them through races and faults, records every event and checks the history.',
    )
    .version(VERSION, '-V, --version')
    .showHelpAfterError('(use --help for usage)')
    .exitOverride()
    .configureOutput({
      writeOut: console.out,
      writeErr: console.err,
      outputError: (text, write) => write(maskSecrets(redactUrls(text))),
    })
    .addHelpText('after', HELP);
  for (const [task, group] of Object.entries(COMMAND_GROUPS)) {
    program.commandsGroup(`${task}:`);
    for (const [name, load] of Object.entries(group))
      if (commands.includes(name)) (await load())(program, console, finish);
  }
  program.commands.forEach(groupFlags);
  return program.commandsGroup('Help:').helpCommand(true);
}

/** Returns the commands that a command line needs. Help, completion and an unknown command need all of them. */
function commandsToLoad([first]: readonly string[]): string[] {
  if (first === '--version' || first === '-V') return [];
  return first !== undefined && first !== 'completion' && COMMANDS.includes(first) ? [first] : COMMANDS;
}

const HELP = `
Examples for a service with a database (docs/services.md):
  touchstone init --compose compose.yaml
  touchstone conform system.yaml --sim --dry-run
  touchstone conform system.yaml --sim --save-failures failures
  touchstone run failures

Examples for nodes and logs:
  touchstone run mutex-ledger/reference-contention
  touchstone run my-scenario.yaml --node "python3 my_node.py"
  touchstone shell paxos-bank --sim
  touchstone conform mutex-ledger --node "python3 my_node.py"
  touchstone maelstrom test -w broadcast --bin ./node.py --node-count 5
  touchstone check runs/*/history.jsonl
  touchstone show runs/contention-42/history.jsonl --violation 1
  touchstone verify proof.json history.jsonl
  touchstone explore my-scenario.yaml --seeds 1000 --shrink
  touchstone worker nats://10.0.0.5:4222
  touchstone bench paxos-bank --preset high-throughput
  touchstone reshard input.csv --max-moves 100
  touchstone replay runs/contention-42/history.jsonl
  touchstone selftest mutex-ledger
  touchstone list scenarios

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or input, 3 undecided, 4 the run could not complete,
130 interrupted.
`;
