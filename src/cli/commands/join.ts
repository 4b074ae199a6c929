import { createInterface } from 'node:readline';
import { EXIT } from '../../app/exit-code.js';
import { ensureDirectoryWritable } from '../../app/reports/output-paths.js';
import { joinRun } from '../../app/run/join-run.js';
import { ensureNodeCommandRunnable } from '../../app/run/node-programs.js';
import { splitCommand } from '../../app/split-command.js';
import { resolveSystemFlag } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { JoinRefusedError } from '../../hosts/process/join/ticket.js';
import { escapeTerminal } from '../../report/escape.js';
import type { AddCommand } from '../command.js';
import type { CliConsole } from '../console.js';

interface JoinFlags {
  node?: string;
  system?: string;
  nats?: string;
  out: string;
}

/** `touchstone join`. */
export const addJoinCommand: AddCommand = (program, console, finish) => {
  program
    .command('join')
    .description('run one node of a run that was started with --external, here or on another machine')
    .argument('[ticket]', 'the ticket that the run printed, or - for standard input (default: TOUCHSTONE_TICKET)')
    .option('--node <command>', 'run this command as the node, instead of the built-in program')
    .option('--system <file>', 'for a run of your own system: run the node of this system file')
    .option('--nats <url>', "reach the run's broker at this URL, instead of the one in the ticket")
    .option('--out <dir>', 'the directory in which the node gets a subdirectory for its logs and data', 'runs')
    .addHelpText('after', HELP)
    .action(async (ticket: string | undefined, flags: JoinFlags) => finish(await runJoin(ticket, flags, console)));
};

const HELP = `
Examples:
  touchstone join TICKET
  touchstone join TICKET --node "python3 my_node.py"
  touchstone join - --nats nats://127.0.0.1:4222

Get a ticket from run, bench or shell with --external. It serves one node of one run, once. Other users of this machine
can see it in the process list, unless you pass it on standard input or in TOUCHSTONE_TICKET.
If the run uses your own broker and that needs a login, set TOUCHSTONE_NATS_URL to its URL with user:password@ or token@.

Exit codes: 0 the run ended (whatever its verdict), 2 bad usage or a refused ticket, 4 the run was lost, 130 interrupted.
`;

async function runJoin(argument: string | undefined, flags: JoinFlags, console: CliConsole): Promise<number> {
  // A ticket works once, so everything that can be checked here is checked before it is presented.
  const system = resolveSystemFlag(flags.system);
  const command = flags.node === undefined ? system?.node?.command : splitCommand(flags.node);
  if (command === undefined && system !== undefined && system.program === undefined)
    throw new UsageError(`${flags.system} names no node to run. Pass --node COMMAND.`);
  if (flags.node === undefined && system?.node?.transport === 'stdio')
    throw new UsageError(
      `the node of ${flags.system} uses stdio, but a node that joins must use NATS. Pass --node COMMAND.`,
    );
  if (command !== undefined) ensureNodeCommandRunnable(command);
  ensureDirectoryWritable(flags.out);
  const ticket = argument === '-' ? await readTicketLine(console) : (argument ?? console.env.TOUCHSTONE_TICKET ?? '');
  if (ticket === '')
    throw new UsageError(
      'join needs the ticket that a run with --external printed. Pass it as an argument, on standard input with -, or in TOUCHSTONE_TICKET.',
    );
  const log = (line: string) => console.err(`${escapeTerminal(line)}\n`);
  try {
    const outcome = await console.interruptible((signal) =>
      joinRun({ ticket, command, system, nats: flags.nats, env: console.env, out: flags.out, log, signal }),
    );
    if (outcome.kind === 'interrupted') return EXIT.interrupted;
    log(outcome.kind === 'lost' ? `Lost the run: ${outcome.why}.` : 'The run has ended.');
    return outcome.kind === 'lost' ? EXIT.broken : EXIT.asExpected;
  } catch (error) {
    throw error instanceof JoinRefusedError ? new UsageError(`cannot join: ${error.message}`) : error;
  }
}

/** Reads one line rather than the whole input, so that a ticket can be pasted at a terminal. */
async function readTicketLine(console: CliConsole): Promise<string> {
  if (process.stdin.isTTY) console.err('Ticket: ');
  const lines = createInterface({ input: process.stdin });
  try {
    for await (const line of lines) return line;
    return '';
  } finally {
    lines.close();
  }
}
