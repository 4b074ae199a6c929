import {
  type AssignmentCommand,
  type AssignmentInput,
  AssignmentInputError,
  type ClusterSetup,
} from '../../system-api/assignment.js';
import type { PromptAction } from '../../system-api/prompt.js';
import { parseMinorUnits } from '../decimal.js';
import { numberedNodes } from '../numbered-nodes.js';
import { parseDollars } from './dollars.js';
import { LEDGER_PRINT_TARGETS } from './printer.js';

/** Scripts use dollars, and the minor unit is a cent. */
const DECIMALS = 2;
const MAX_CLIENTS = 100;

/** Three clients with $10 each. */
export const DEFAULT_LEDGER_CLUSTER: ClusterSetup = {
  nodes: numberedNodes(3),
  config: { initialBalance: 1000, decimals: DECIMALS },
};

const GRAMMAR = [
  'transfer FROM TO AMOUNT',
  'balance CLIENT',
  ...LEDGER_PRINT_TARGETS.map((target) => `print ${target} [CLIENT]`),
  'wait SECONDS',
  'clients COUNT',
  'initial balance AMOUNT',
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
 */
export function readLedgerInput(text: string, file: string): AssignmentInput {
  let cluster = DEFAULT_LEDGER_CLUSTER;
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
  return { ...cluster, commands };
}

/** Parses one line, which has at least one word. `clients` and `initial balance` return a changed cluster. */
export function parseLedgerLine(line: LedgerScriptLine, { nodes, config }: ClusterSetup): PromptAction {
  const [command, ...rest] = line.words;
  const decimals = Number(config.decimals ?? 0);
  switch (command) {
    case 'exit':
    case 'quit':
      // "2: exit" closes only that client's terminal, so the script continues.
      return { commands: [], isEnd: rest.length === 0 };
    case 'clients':
      return { commands: [], restart: { nodes: numberedNodes(parseClientCount(line, rest)), config } };
    case 'initial': {
      const initialBalance = parseInitialBalance(line, rest, decimals);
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

function parseInitialBalance(line: LedgerScriptLine, args: string[], decimals: number): number {
  const [word, amount] = requireArgs(line, args, 2, 'initial balance AMOUNT');
  if (word !== 'balance') throw inputError(line, `expected "initial balance AMOUNT", found "initial ${word}"`);
  const units = parseAmount(line, amount!, decimals);
  if (units >= 0) return units;
  throw inputError(line, 'the initial balance cannot be negative');
}

function inputError(line: LedgerScriptLine, reason: string): AssignmentInputError {
  return new AssignmentInputError(line.file, line.number, reason);
}
