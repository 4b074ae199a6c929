import { Option } from 'commander';
import { EXTERNAL_OPTIONS, PROGRAM_OPTIONS } from '../../app/options/option-table.js';
import type { AddCommand } from '../../cli/command.js';
import { addOptions, addRequirementFlags, declareOption } from '../../cli/flags/option-flags.js';
import { addReportFlags, HTML_OPTION } from '../../cli/output/report-files.js';
import type { ShellFlags } from './prompt/deployment-plan.js';
import { runShell } from './prompt/run-shell.js';

/** `touchstone shell`. */
export const addShellCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('shell')
    .description('start a cluster, run commands and faults on it line by line, and check the history at the end')
    .argument('<system>', 'the system to start, such as paxos-bank, or the path of a system file');
  addOptions(command, [
    'nats',
    declareOption('sim', 'run in the deterministic simulator, where time passes only during commands'),
    'seed',
    declareOption('nodes', "the number of nodes (default: as in the system's assignment, or 3)"),
    'config',
    new Option('--input <file>', 'load this assignment input at the start, as the command "load" does'),
    ...PROGRAM_OPTIONS,
    'mutant',
    'out',
    new Option(...HTML_OPTION),
    ...EXTERNAL_OPTIONS,
  ]);
  addReportFlags(addRequirementFlags(command))
    .addHelpText('after', HELP)
    .action(async (system: string, flags: ShellFlags) => finish(await runShell(system, flags, console)));
};

const HELP = `
Examples:
  touchstone shell paxos-bank
  touchstone shell paxos-bank --sim --nodes 6 --config clusters=2
  touchstone shell mutex-ledger --node "python3 my_node.py"
  touchstone shell ./lock.yaml --sim
  printf 'send 1 2 4\\ncrash leader\\nbalance 1\\n' | touchstone shell paxos-bank --sim

Type "help" at the prompt to list the commands. "quit", Ctrl-D and Ctrl-C stop the cluster and print the verdict.

Exit codes: 0 pass, 1 fail, 2 bad usage, 3 undecided, 4 the run could not complete, 130 interrupted.
`;
