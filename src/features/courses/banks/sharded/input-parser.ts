import { didYouMean } from '../../../../support/text/did-you-mean.js';
import { AssignmentInputError } from '../../course/assignment.js';
import { transferTupleKey } from '../../reader/transfer-tuple.js';
import { type InputCell, type InputRow, parseInputRows } from './input-rows.js';

/** The most rows that are run or checked: 100,000 transfers, and room for the other commands. */
export const MAX_INPUT_ROWS = 110_000;

/** One set of an assignment input: its commands, and the nodes that are connected when it starts. */
export interface TransferSet {
  name: string;
  line: number;
  /** The numbers of the connected nodes, or undefined for all nodes. */
  live?: readonly number[];
  /** The number of each cluster's contact server. */
  contacts?: readonly number[];
  /** Present if a command names an account by a letter. */
  hasLetters?: true;
  commands: InputCommand[];
}

export type InputCommand = { line: number } & (
  | { kind: 'transfer'; from: string; to: string; amount: number }
  | { kind: 'read'; account: string; mode: InputReadMode }
  /** 'leader' is the current leader of the first cluster. */
  | { kind: 'fail' | 'recover'; node: number | 'leader' }
  | { kind: 'print'; what: string }
  /** `executereshard`: migrates the accounts as `PrintReshard` would propose. */
  | { kind: 'reshard' }
);

const LETTER = /^[a-z]$/i;

const READ_MODES = {
  leader: 'leader',
  linearizable: 'linearizable',
  lin: 'linearizable',
  eventual: 'eventual',
  ryw: 'own-writes',
  'read-your-writes': 'own-writes',
} as const;
export type InputReadMode = (typeof READ_MODES)[keyof typeof READ_MODES];

/** The print commands, each with its number of arguments. */
const PRINT_ARITY = {
  PrintBalance: 1,
  PrintDB: 0,
  PrintDatastore: 0,
  PrintView: 0,
  PrintLog: 0,
  PrintStatus: 1,
  PrintReshard: 0,
  Performance: 0,
} as const;
export type PrintCommandName = keyof typeof PRINT_ARITY;

/** Other common names for print commands. */
const PRINT_ALIASES: Record<string, PrintCommandName> = {
  printlogs: 'PrintLog',
  printperformance: 'Performance',
  getperformance: 'Performance',
};

const EXPECTED_COMMANDS =
  '(FROM, TO, AMOUNT), (ACCOUNT), F(NODE), R(NODE), ' +
  Object.entries(PRINT_ARITY)
    .map(([name, count]) => (count === 0 ? name : `${name}(...)`))
    .join(', ') +
  ', ExecuteReshard';

/**
 * Parses an assignment input. Throws AssignmentInputError if it has more than `maxRows` rows, and at the first invalid
 * row, since skipping it would lose a transfer.
 */
export function parseTransferSets(text: string, file: string, maxRows = Infinity): TransferSet[] {
  const sets: TransferSet[] = [];
  for (const row of parseInputRows(text, file, maxRows)) {
    const [first] = row.cells;
    const name = first?.kind === 'set' ? first.name : undefined;
    if (sets.length === 0 || (name !== undefined && name !== sets.at(-1)!.name))
      sets.push({ name: name ?? '1', line: row.line, commands: [] });
    if (addRowToSet(sets.at(-1)!, row, file) === 'end') break;
  }
  return requireCommands(sets, file);
}

/** Adds a row's node lists and commands to a set. Returns 'end' at `quit` or `exit`. Throws AssignmentInputError. */
export function addRowToSet(set: TransferSet, row: InputRow, file: string): 'end' | undefined {
  const position = { file, line: row.line };
  applyNodeLists(set, row, position);
  for (const cell of row.cells) {
    const command = parseCommand(cell, position);
    if (command === 'end') return command;
    if (command === undefined) continue;
    set.commands.push(command);
    if ('parts' in cell && LETTER.test(cell.parts[0] ?? '')) set.hasLetters = true;
  }
  return undefined;
}

interface InputPosition {
  file: string;
  line: number;
}

function requireCommands(sets: TransferSet[], file: string): TransferSet[] {
  if (sets.some(({ commands }) => commands.length > 0)) return sets;
  throw new AssignmentInputError(
    file,
    1,
    'the input has no transfers: expected rows such as 1,"(101, 102, 4)","[n1, n2, n3]"',
  );
}

/** Applies a row's node lists, which are the live nodes, the contact servers and the Byzantine servers. */
function applyNodeLists(set: TransferSet, { cells }: InputRow, position: InputPosition): void {
  const lists = cells.filter((cell) => cell.kind === 'list');
  const [live, contacts, byzantine, ...more] = lists.map(({ parts }) =>
    parts.map((part) => parseNodeNumber(part, position)),
  );
  if (byzantine !== undefined && byzantine.length > 0)
    throw inputError(
      position,
      'the third list names Byzantine servers, but Paxos and the banks here do not tolerate Byzantine faults',
    );
  if (more.length > 0)
    throw inputError(position, 'too many lists: expected only the live nodes and the contact servers');
  // An empty list of live nodes is ignored.
  if (live !== undefined && live.length > 0) set.live = requireUnchanged(set.live, live, 'live nodes', set, position);
  if (contacts !== undefined) set.contacts = requireUnchanged(set.contacts, contacts, 'contact servers', set, position);
}

/** Some inputs repeat the lists on every row of a set. They must not change once the set has commands. */
function requireUnchanged(
  before: readonly number[] | undefined,
  given: readonly number[],
  what: string,
  { name, commands }: TransferSet,
  position: InputPosition,
): readonly number[] {
  if (commands.length === 0 || String(before) === String(given)) return given;
  throw inputError(
    position,
    `the ${what} change in the middle of set ${name}: use F(NODE) and R(NODE), or start a new set`,
  );
}

function parseCommand(cell: InputCell, position: InputPosition): InputCommand | 'end' | undefined {
  if (cell.kind === 'tuple') return parseTuple(cell.parts, position);
  if (cell.kind !== 'command') return undefined;
  const { line } = position;
  const { name, parts } = cell;
  switch (name) {
    case 'f':
    case 'fail':
    case 'r':
    case 'recover':
      if (parts.length !== 1) throw inputError(position, `expected one node, such as ${name.toUpperCase()}(n2)`);
      return { kind: name.startsWith('f') ? 'fail' : 'recover', node: parseNodeNumber(parts[0]!, position), line };
    case 'lf':
      return { kind: 'fail', node: 'leader', line };
    case 'send':
    case 'balance':
      return parseTuple(parts, position);
    case 'executereshard':
      if (parts.length > 0) throw inputError(position, 'ExecuteReshard takes no arguments');
      return { kind: 'reshard', line };
    case 'next':
      return undefined;
    case 'quit':
    case 'exit':
      return 'end';
    default:
      return { kind: 'print', what: parsePrint(name, parts, position), line };
  }
}

function parsePrint(name: string, parts: readonly string[], position: InputPosition): string {
  const print =
    PRINT_ALIASES[name] ??
    (Object.keys(PRINT_ARITY) as PrintCommandName[]).find((candidate) => candidate.toLowerCase() === name);
  if (print === undefined) {
    const suggestion = didYouMean(name, [
      'send',
      'balance',
      'executereshard',
      ...Object.keys(PRINT_ARITY).map((candidate) => candidate.toLowerCase()),
    ]);
    const hint = suggestion === undefined ? '' : `; did you mean ${suggestion}?`;
    throw inputError(position, `unknown command "${name}": expected ${EXPECTED_COMMANDS}${hint}`);
  }
  if (PRINT_ARITY[print] === 0) return print;
  if (print === 'PrintBalance' && parts.length === 1 && LETTER.test(parts[0]!))
    return `${print}(${parseAccount(parts[0]!, position)})`;
  if (parts.length !== 1 || !/^\d+$/.test(parts[0]!))
    throw inputError(position, `${print} takes one number, such as ${print}(${print === 'PrintStatus' ? 1 : 101})`);
  return `${print}(${Number(parts[0])})`;
}

function parseTuple(parts: readonly string[], position: InputPosition): InputCommand {
  const { line } = position;
  const [first, second, third, fourth] = parts;
  if (first === undefined || parts.length > 4) {
    const why =
      parts.length === 5 ? 'a transfer to two receivers, which is not supported' : 'neither a transfer nor a read';
    throw inputError(position, `(${parts.join(', ')}) is ${why}: expected (FROM, TO, AMOUNT) or (ACCOUNT)`);
  }
  if (/^\d/.test(fourth ?? ''))
    throw inputError(position, `(${parts.join(', ')}) has four numbers: amounts must be integers`);
  const mode = parts.length === 4 ? fourth! : parts.length === 2 ? second! : 'leader';
  const readMode = READ_MODES[mode.toLowerCase() as keyof typeof READ_MODES];
  if (readMode === undefined) {
    const why = parts.length === 2 && /^\d/.test(mode) ? 'the amount is missing' : `unknown read mode "${mode}"`;
    throw inputError(
      position,
      `(${parts.join(', ')}): ${why}; expected (FROM, TO, AMOUNT), (ACCOUNT) or (ACCOUNT, eventual)`,
    );
  }
  if (parts.length < 3) return { kind: 'read', account: parseAccount(first, position), mode: readMode, line };
  const [, amount] = /^(-?\d{1,15})(?:[.,]0+)?$/.exec(third!) ?? [];
  if (amount === undefined) {
    const why = /^-?\d{16}/.test(third!) ? 'too large; expected at most 15 digits' : 'expected an integer';
    throw inputError(position, `invalid amount "${third}": ${why}`);
  }
  return {
    kind: 'transfer',
    from: parseAccount(first, position),
    to: parseAccount(second!, position),
    amount: Number(amount),
    line,
  };
}

/** An account is a number or a letter. A is account 1. */
function parseAccount(text: string, position: InputPosition): string {
  if (/^\d{1,9}$/.test(text)) return String(Number(text));
  if (LETTER.test(text)) return String(text.toLowerCase().charCodeAt(0) - 96);
  throw inputError(position, `invalid account "${text}": expected a number or a letter`);
}

function parseNodeNumber(text: string, position: InputPosition): number {
  const match = /^[a-z]*(\d{1,3})$/i.exec(text);
  if (match !== null && Number(match[1]) > 0) return Number(match[1]);
  throw inputError(position, `invalid node "${text}": expected n1, n2 and so on`);
}

function inputError({ file, line }: InputPosition, reason: string): AssignmentInputError {
  return new AssignmentInputError(file, line, reason);
}

/** Whether a command is PrintReshard or ExecuteReshard. */
export function isReshardCommand(command: InputCommand): boolean {
  return command.kind === 'reshard' || (command.kind === 'print' && command.what === 'PrintReshard');
}

export function isBalancePrintCommand(command: InputCommand): boolean {
  return command.kind === 'print' && /^Print(?:Balance|DB)/.test(command.what);
}

/** Returns how often each transfer is requested, by its key. */
export function countRequestedTransfers(commands: readonly InputCommand[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const key of commands.filter((command) => command.kind === 'transfer').map(transferTupleKey))
    counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
