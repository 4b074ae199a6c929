import { Command } from 'commander';
import { VERSION } from '../support/package-root.js';
import type { AddCommand } from './command.js';
import type { CliConsole } from './console.js';
import { handleCliError } from './error-handler.js';
import { EXIT } from './exit-code.js';

/** Each brings all that it works with, so that only what is asked for is read. */
const COMMANDS: Readonly<Record<string, () => Promise<AddCommand>>> = {
  init: async () => (await import('./commands/init.js')).addInitCommand,
  run: async () => (await import('./commands/run.js')).addRunCommand,
  check: async () => (await import('./commands/check.js')).addCheckCommand,
  show: async () => (await import('./commands/show.js')).addShowCommand,
  report: async () => (await import('./commands/report.js')).addReportCommand,
  verify: async () => (await import('./commands/verify.js')).addVerifyCommand,
  conform: async () => (await import('./commands/conform.js')).addConformCommand,
  explore: async () => (await import('./commands/explore.js')).addExploreCommand,
  replay: async () => (await import('./commands/replay.js')).addReplayCommand,
  selftest: async () => (await import('./commands/selftest.js')).addSelftestCommand,
  list: async () => (await import('./commands/list.js')).addListCommand,
  completion: async () => (await import('./commands/completion.js')).addCompletionCommand,
};

/** Runs one command line (the words after the program's name) and returns its exit code. Throws nothing. */
export async function runCommandLine(args: readonly string[], console: CliConsole): Promise<number> {
  let code: number = EXIT.asExpected;
  const program = new Command('touchstone')
    .description('A test oracle for distributed banks: runs a scenario, records every event, and judges the record.')
    .version(VERSION, '-V, --version')
    .showHelpAfterError('(--help shows what there is)')
    .exitOverride()
    .configureOutput({ writeOut: console.out, writeErr: console.err })
    .addHelpText('after', HELP);
  try {
    for (const command of commandsToLoad(args)) {
      const add = await COMMANDS[command]!();
      add(program, console, (finished) => void (code = finished));
    }
    if (args.length === 0) {
      program.outputHelp({ error: true });
      return EXIT.badInput;
    }
    await program.parseAsync([...args], { from: 'user' });
    return code;
  } catch (error) {
    return handleCliError(error, console);
  }
}

/** The commands that a command line may be about: help, messages and completion speak of all. */
function commandsToLoad([first]: readonly string[]): string[] {
  if (first === '--version' || first === '-V') return [];
  return first !== undefined && first !== 'completion' && Object.hasOwn(COMMANDS, first)
    ? [first]
    : Object.keys(COMMANDS);
}

const HELP = `
Examples:
  touchstone run scenarios/mutex-ledger/reference-contention.yaml
  touchstone run my-scenario.yaml --node "python3 my_node.py"
  touchstone conform mutex-ledger --node "python3 my_node.py"
  touchstone check runs/*/history.jsonl
  touchstone show runs/contention-42/history.jsonl --violation 1
  touchstone verify proof.json history.jsonl
  touchstone explore my-scenario.yaml --seeds 1000 --shrink
  touchstone replay runs/contention-42/history.jsonl
  touchstone selftest mutex-ledger
  touchstone list scenarios

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or input, 3 undecided, 4 the harness broke, 130 interrupted.
`;
