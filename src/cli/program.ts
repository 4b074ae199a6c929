import { Command } from 'commander';
import { EXIT } from '../app/exit-code.js';
import { describeInstalledExamples } from '../app/installed-examples.js';
import { withCommandCache } from '../support/files/command-cache.js';
import { VERSION } from '../support/package-root.js';
import { maskSecrets, redactUrls } from '../support/secrets/redact.js';
import { COMMANDS, type CommandRow, translateExitCode } from './command-table.js';
import { type CliConsole, showActivity } from './console.js';
import { handleCliError } from './error-handler.js';
import { groupFlags } from './flags/flag-groups.js';
import { guardOutputFlags } from './flags/output-flags.js';

const listCommands = () => Object.values(COMMANDS).sort((a, b) => a.position - b.position);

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
  return createProgram(listCommands(), silent, () => {});
}

/** Runs a command line, given as the arguments after the program name, and returns its exit code. Never throws. */
export async function runCommandLine(args: readonly string[], console: CliConsole): Promise<number> {
  let code: number = EXIT.asExpected;
  let endActivity = (): void => {};
  try {
    const program = await createProgram(commandsToLoad(args), console, (finished) => void (code = finished));
    if (args.length === 0) {
      program.outputHelp({ error: true });
      return EXIT.badInput;
    }
    // This line shows whenever the command has no more specific one, wherever it blocks.
    program.hook('preAction', (_, command) => {
      const mayIdle = COMMANDS[command.name()]?.mayIdle || command.opts().watch || command.opts().inspect;
      if (!mayIdle) endActivity = showActivity(console, { label: command.name(), text: 'working' });
    });
    await withCommandCache(() => program.parseAsync([...args], { from: 'user' }));
  } catch (error) {
    code = handleCliError(error, console);
  }
  endActivity();
  if (code === EXIT.badInput) for (const hint of describeInstalledExamples(args)) console.err(`${hint}\n`);
  return translateExitCode(args, code);
}

async function createProgram(
  commands: readonly CommandRow[],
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
  for (const { summary, load } of commands) {
    (await load())(program, console, finish);
    program.commands.at(-1)!.summary(summary);
  }
  program.commands.forEach(groupFlags);
  return program.helpCommand('help [command]', "show a command's options and examples");
}

/** Returns the commands that a command line needs. Help, completion and an unknown command need all of them. */
function commandsToLoad([first]: readonly string[]): CommandRow[] {
  if (first === '--version' || first === '-V') return [];
  return first !== undefined && first !== 'completion' && Object.hasOwn(COMMANDS, first)
    ? [COMMANDS[first]]
    : listCommands();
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
