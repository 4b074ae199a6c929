import {
  type AssignmentCommand,
  type AssignmentInput,
  AssignmentInputError,
  type DeploymentSetup,
  type InputSettings,
} from '../../course/assignment.js';
import type { PromptAction } from '../../course/prompt.js';
import { parseMinorUnits } from '../common/decimal.js';
import { numberedNodes } from '../common/numbered-nodes.js';
import { parseDollars } from './dollars.js';
import { LEDGER_PRINT_TARGETS } from './printer.js';

/** Scripts use dollars, and the minor unit is a cent. */
const DECIMALS = 2;
const MAX_CLIENTS = 100;

const DEFAULT_BALANCE = 1000;

/** Three clients with $10 each. */
export const DEFAULT_LEDGER_DEPLOYMENT: DeploymentSetup = {
  nodes: numberedNodes(3),
  config: { initialBalance: DEFAULT_BALANCE, decimals: DECIMALS },
};

const GRAMMAR = [
  'transfer FROM TO AMOUNT',
  'balance CLIENT',
  ...LEDGER_PRINT_TARGETS.map((target) => `print ${target} [CLIENT]`),
  'wait SECONDS',
  'clients COUNT',
  'initial balance AMOUNT...',
  'exit',
];

/** Abbreviations from the assignment's interactive menu. */
const ABBREVIATIONS: Record<string, string> = {
  t: 'transfer',
  b: 'balance',
  bl: 'print blockchain',
  bt: 'print balance table',
};

export interface LedgerScriptLine {
  file: string;
  number: number;
  words: string[];
}

/**
 * Parses a script with one command per line. Case and spacing are ignored, and `#` or `//` starts a comment. A line may
 * start with its client: `1: transfer 2 4` means `transfer 1 2 4`. Client 1 is node n1. The default is three clients with
 * $10 each; `clients` and `initial balance` change that before the first command. `exit` ends the script.
 * `settings` take precedence over the script.
 */
export function readLedgerInput(text: string, file: string, settings: InputSettings = {}): AssignmentInput {
  if ((settings.decimals ?? DECIMALS) !== DECIMALS)
    throw new AssignmentInputError(file, 1, 'a script has dollars and cents, so "decimals" cannot be changed');
  let cluster = { ...DEFAULT_LEDGER_DEPLOYMENT, nodes: numberedNodes(countLedgerNodes(settings)) };
  const commands: AssignmentCommand[] = [];
  for (const line of splitLines(text, file)) {
    const [command] = line.words;
    if (commands.length > 0 && (command === 'clients' || command === 'initial'))
      throw inputError(line, `"${command}" must come before the first command`);
    const action = parseLedgerLine(line, cluster);
    if (action.isEnd) break;
    cluster = action.restart ?? cluster;
    commands.push(...action.commands);
  }
  if (commands.length === 0)
    throw new AssignmentInputError(file, 1, `the script has no commands: expected lines such as "transfer 1 2 4"`);
  const given = countLedgerNodes(settings);
  const count = cluster.nodes.length;
  if (isPerClient(settings.initialBalance) && given !== count)
    throw new AssignmentInputError(file, 1, `the script has ${count} clients, but initialBalance has ${given} entries`);
  return { nodes: cluster.nodes, config: { ...cluster.config, ...settings }, commands: settleBeforeQueries(commands) };
}

/**
 * A script runs one command at a time, but a node replies to a transfer before its block has reached the others. So a query
 * at one client first waits for the transfers of the other clients to arrive.
 */
function settleBeforeQueries(commands: readonly AssignmentCommand[]): AssignmentCommand[] {
  const result: AssignmentCommand[] = [];
  const unsettledSenders = new Set<string>();
  for (const command of commands) {
    const queried = queriedNodeOf(command);
    if (queried !== undefined && [...unsettledSenders].some((sender) => sender !== queried)) {
      result.push({ settle: true, line: command.line });
      unsettledSenders.clear();
    }
    if ('do' in command && command.do.operation === 'transfer') unsettledSenders.add(command.do.at);
    result.push(command);
  }
  return result;
}

/** Returns the node whose copy of the ledger a command shows. A print that names no client shows the longest chain. */
function queriedNodeOf(command: AssignmentCommand): string | undefined {
  if ('print' in command) return command.print === 'message log' ? undefined : command.node;
  return 'do' in command && command.do.operation === 'balance' ? command.do.at : undefined;
}

/** Returns the number of clients that `settings` imply. They may be invalid. */
export function countLedgerNodes({ initialBalance }: InputSettings): number {
  return isPerClient(initialBalance)
    ? Math.max(1, Object.keys(initialBalance).length)
    : DEFAULT_LEDGER_DEPLOYMENT.nodes.length;
}

function isPerClient(initialBalance: unknown): initialBalance is Record<string, number> {
  return typeof initialBalance === 'object' && initialBalance !== null;
}

/** Returns the initial balance of each of `nodes`. A node that `initialBalance` does not list gets the default. */
function balancesOf(nodes: readonly string[], initialBalance: unknown): Record<string, unknown> {
  const balanceOf = (node: string) => (isPerClient(initialBalance) ? initialBalance[node] : initialBalance);
  return Object.fromEntries(nodes.map((node) => [node, balanceOf(node) ?? DEFAULT_BALANCE]));
}

/** Parses one line, which has at least one word. `clients` and `initial balance` return a changed cluster. */
export function parseLedgerLine(line: LedgerScriptLine, { nodes, config }: DeploymentSetup): PromptAction {
  const [command, ...rest] = line.words;
  const decimals = Number(config.decimals ?? 0);
  switch (command) {
    case 'exit':
    case 'quit':
      // "2: exit" closes only that client's terminal, so the script continues.
      return { commands: [], isEnd: rest.length === 0 };
    case 'clients': {
      const resized = numberedNodes(parseClientCount(line, rest));
      const balances = isPerClient(config.initialBalance) && {
        initialBalance: balancesOf(resized, config.initialBalance),
      };
      return { commands: [], restart: { nodes: resized, config: { ...config, ...balances } } };
    }
    case 'initial': {
      const initialBalance = parseInitialBalance(line, rest, { nodes, config }, decimals);
      return { commands: [], restart: { nodes, config: { ...config, initialBalance } } };
    }
    default:
      return { commands: [parseCommand(line, nodes.length, decimals)] };
  }
}

function splitLines(text: string, file: string): LedgerScriptLine[] {
  return text
    .split(/\r?\n/)
    .map((raw, index) => ({ file, number: index + 1, words: splitLedgerWords(raw) }))
    .filter((line) => line.words.length > 0);
}

/** Splits a line into words, expands abbreviations, and moves a leading client number to its argument position. */
export function splitLedgerWords(raw: string): string[] {
  const bare = raw
    .replace(/(#|\/\/).*$/, '')
    .trim()
    .toLowerCase();
  if (bare === '') return [];
  const prefix = /^(?:client\s*)?(\d+)\s*:\s*(.*)$/.exec(bare);
  const words = (prefix?.[2] ?? bare).split(/[\s,]+/).filter((word) => word !== '');
  const [first = '', ...rest] = words;
  const expanded = [...(Object.hasOwn(ABBREVIATIONS, first) ? ABBREVIATIONS[first]! : first).split(' '), ...rest];
  if (prefix === null) return expanded;
  const [command = '', ...others] = expanded;
  return command === 'print' ? [...expanded, prefix[1]!] : [command, prefix[1]!, ...others];
}

function parseCommand(line: LedgerScriptLine, count: number, decimals: number): AssignmentCommand {
  const [command, ...args] = line.words;
  const lineNumber = line.number;
  switch (command) {
    case 'transfer': {
      const [from, to, amount] = requireArgs(line, args, 3, 'transfer FROM TO AMOUNT');
      const operation = { to: parseReceiver(line, to!), amount: parseAmount(line, amount!, decimals) };
      return {
        do: { at: parseClient(line, from!, count), operation: 'transfer', arguments: operation },
        line: lineNumber,
      };
    }
    case 'balance': {
      const [client] = requireArgs(line, args, 1, 'balance CLIENT');
      return { do: { at: parseClient(line, client!, count), operation: 'balance', arguments: {} }, line: lineNumber };
    }
    case 'print': {
      const last = args.at(-1) ?? '';
      const node = /^\d+$/.test(last) ? parseClient(line, last, count) : undefined;
      const target = (node === undefined ? args : args.slice(0, -1)).join(' ');
      if (!(LEDGER_PRINT_TARGETS as readonly string[]).includes(target)) {
        throw inputError(line, `cannot print "${target}": expected one of ${LEDGER_PRINT_TARGETS.join(', ')}`);
      }
      return { print: target, ...(node === undefined ? {} : { node }), line: lineNumber };
    }
    case 'wait': {
      const [seconds] = requireArgs(line, args, 1, 'wait SECONDS');
      const ms = parseMinorUnits(seconds!.replace(/s$/, ''), 3);
      if (ms === undefined || ms < 0) throw inputError(line, `"${seconds}" is not a valid number of seconds`);
      return { wait: ms * 1_000_000, line: lineNumber };
    }
    default:
      throw inputError(
        line,
        `unknown command "${command}": expected one of ${GRAMMAR.map((form) => `"${form}"`).join(', ')}`,
      );
  }
}

/** Checks the number of arguments. A script for a single terminal may omit the client, which then defaults to 1. */
function requireArgs(line: LedgerScriptLine, args: string[], count: number, form: string): string[] {
  if (args.length === count) return args;
  if (args.length === count - 1 && /^(transfer|balance) /.test(form)) return ['1', ...args];
  throw inputError(
    line,
    `expected "${form}", found ${args.length === 0 ? 'nothing' : `"${args.join(' ')}"`} after the command name`,
  );
}

function parseClient(line: LedgerScriptLine, text: string, count: number): string {
  const number = Number(text);
  if (/^\d+$/.test(text) && number >= 1 && number <= count) return `n${number}`;
  throw inputError(line, `there is no client ${text}: expected a number from 1 to ${count}`);
}

/** The recipient does not have to exist: rejecting such a transfer is the node's job. */
function parseReceiver(line: LedgerScriptLine, text: string): string {
  if (/^\d+$/.test(text)) return `n${Number(text)}`;
  throw inputError(line, `invalid client "${text}": expected a number`);
}

function parseAmount(line: LedgerScriptLine, text: string, decimals: number): number {
  const amount = parseDollars(text, decimals);
  if (amount !== undefined) return amount;
  const places = decimals === DECIMALS ? 'two' : decimals;
  throw inputError(line, `invalid amount "${text}": expected dollars with at most ${places} decimal places`);
}

function parseClientCount(line: LedgerScriptLine, args: string[]): number {
  const count = Number(requireArgs(line, args, 1, 'clients COUNT')[0]);
  if (Number.isInteger(count) && count >= 1 && count <= MAX_CLIENTS) return count;
  throw inputError(line, `invalid number of clients "${args[0]}": expected 1 to ${MAX_CLIENTS}`);
}

/** Parses one amount for all clients, one for each, or one for the client that starts the line. */
function parseInitialBalance(
  line: LedgerScriptLine,
  args: string[],
  { nodes, config }: DeploymentSetup,
  decimals: number,
) {
  const client = /^\d+$/.test(args[0] ?? '') && args.length > 1 ? parseClient(line, args[0], nodes.length) : undefined;
  const [word, ...texts] = client === undefined ? args : args.slice(1);
  if (word !== 'balance')
    throw inputError(line, `expected "initial balance AMOUNT", found "${['initial', word].join(' ').trim()}"`);
  const amounts = texts.map((text) => parseAmount(line, text, decimals));
  if (amounts.some((amount) => amount < 0)) throw inputError(line, 'the initial balance cannot be negative');
  if (amounts.length === 1)
    return client === undefined ? amounts[0] : { ...balancesOf(nodes, config.initialBalance), [client]: amounts[0] };
  if (client === undefined && amounts.length === nodes.length)
    return Object.fromEntries(nodes.map((node, i) => [node, amounts[i]]));
  throw inputError(
    line,
    `expected one amount, or one for each of the ${nodes.length} clients, found ${amounts.length}. For one client, write "1: initial balance 20"`,
  );
}

function inputError(line: LedgerScriptLine, reason: string): AssignmentInputError {
  return new AssignmentInputError(line.file, line.number, reason);
}
