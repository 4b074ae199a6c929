import { HTML_OPTION } from '../../app/reports/html-file.js';
import { NATS_OPTION } from '../../app/run/run-one.js';
import type { AddCommand } from '../command.js';
import { addExternalFlags } from '../flags/external-flags.js';
import { CLIENT_OPTION, MIX_OPTION, NODE_OPTION, TRANSPORT_OPTION } from '../flags/program-flags.js';
import { collectFlagValues } from '../flags/repeatable.js';
import { addExtraCheckerFlag, addRequirementFlags } from '../flags/requirement-flags.js';
import { addReportFlags } from '../output/report-files.js';
import type { ShellFlags } from '../shell/cluster-plan.js';
import { runShell } from '../shell/run-shell.js';

/** `touchstone shell`. */
export const addShellCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('shell')
    .description('start a cluster, run commands and faults on it line by line, and check the history at the end')
    .argument('<system>', 'the system to start, such as paxos-bank, or the path of a system file')
    .option(...NATS_OPTION)
    .option('--sim', 'run in the deterministic simulator, where time passes only during commands')
    .option('--seed <N>', 'the seed for all random choices (default: 1)')
    .option('--nodes <N>', "the number of nodes (default: as in the system's assignment, or 3)")
    .option(
      '--config <key=value>',
      "set a key of the system's configuration, such as items=1000 (repeatable)",
      collectFlagValues,
    )
    .option('--input <file>', 'load this assignment input at the start, as the command "load" does')
    .option(...NODE_OPTION)
    .option(...TRANSPORT_OPTION)
    .option(...MIX_OPTION)
    .option(...CLIENT_OPTION)
    .option('--mutant <name>', 'run this mutant instead of the reference implementation')
    .option(
      '--out <dir>',
      'the directory in which each run gets a subdirectory for its history, verdict and node logs',
      'runs',
    )
    .option(...HTML_OPTION);
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(addExternalFlags(command))))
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
