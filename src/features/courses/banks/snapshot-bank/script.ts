import { AssignmentInputError } from '../../course/assignment.js';
import { splitScriptWords } from '../../course/prompt-line.js';

/** One command of an assignment script, with the script's node numbers. */
export type SnapshotCommand = { line: number } & (
  | { command: 'StartMaster' | 'ReceiveAll' | 'CollectState' | 'PrintSnapshot' | 'KillAll' }
  | { command: 'CreateNode'; node: number; balance: number }
  | { command: 'Send'; from: number; to: number; amount: number }
  /** Without `from`, receives from a random nonempty channel. */
  | { command: 'Receive'; at: number; from?: number }
  | { command: 'BeginSnapshot'; at: number }
);

export const SNAPSHOT_USAGE: Record<SnapshotCommand['command'], string> = {
  StartMaster: 'StartMaster',
  CreateNode: 'CreateNode NODE BALANCE',
  Send: 'Send SENDER RECEIVER AMOUNT',
  Receive: 'Receive RECEIVER [SENDER]',
  ReceiveAll: 'ReceiveAll',
  BeginSnapshot: 'BeginSnapshot NODE',
  CollectState: 'CollectState',
  PrintSnapshot: 'PrintSnapshot',
  KillAll: 'KillAll',
};

const MAX_NODES = 100;

/**
 * Parses an assignment script with one command per line. `#` or `//` starts a comment, and `KillAll` ends the script. Throws
 * AssignmentInputError if a line is not a command or is not valid at that point.
 */
export function parseSnapshotScript(
  text: string,
  file: string,
  state = createSnapshotScriptState(),
): SnapshotCommand[] {
  const commands: SnapshotCommand[] = [];
  for (const [index, raw] of text.split(/\r?\n/).entries()) {
    const words = splitScriptWords(raw);
    if (words.length === 0) continue;
    const command = parseSnapshotLine(words, state, file, index + 1);
    commands.push(command);
    if (command.command === 'KillAll') break;
  }
  if (state.nodes.size === 0)
    throw new AssignmentInputError(
      file,
      1,
      'the script creates no node: expected lines such as "StartMaster" and "CreateNode 1 1000"',
    );
  return commands;
}

/** Parses the words of one line and applies the command to `state`, which may also change if the line is invalid. */
export function parseSnapshotLine(
  words: string[],
  state: SnapshotScriptState,
  file: string,
  line: number,
): SnapshotCommand {
  const fail: Fail = (reason) => {
    throw new AssignmentInputError(file, line, reason);
  };
  const command = { ...parseCommand(words, fail), line };
  validateAndApply(command, state, fail);
  return command;
}

export function createSnapshotScriptState(): SnapshotScriptState {
  return { isStarted: false, nodes: new Set(), total: 0, snapshot: 'none' };
}

type Fail = (reason: string) => never;

function parseCommand([word, ...args]: string[], fail: Fail): WithoutLine {
  if (!Object.hasOwn(SNAPSHOT_USAGE, word!)) {
    return fail(`unknown command "${word}": expected one of ${Object.keys(SNAPSHOT_USAGE).join(', ')}`);
  }
  const command = word as SnapshotCommand['command'];
  const usage = SNAPSHOT_USAGE[command];
  const maxArgs = usage.split(' ').length - 1;
  const minArgs = usage.includes('[') ? maxArgs - 1 : maxArgs;
  if (args.length < minArgs || args.length > maxArgs) {
    return fail(
      `expected "${usage}", found ${args.length === 0 ? 'nothing' : `"${args.join(' ')}"`} after the command name`,
    );
  }
  const [a, b, c] = args.map((text) => parseInteger(text, fail)) as [number, number, number];
  for (const id of command === 'CreateNode' ? [a] : command === 'Send' ? [a, b] : [a, b].slice(0, args.length)) {
    if (id < 0) fail(`invalid node ${id}: node numbers must be 0 or greater`);
  }
  switch (command) {
    case 'CreateNode':
      return { command, node: a, balance: requireAtLeast(0, 'a balance', b, fail) };
    case 'Send':
      return { command, from: a, to: b, amount: requireAtLeast(1, 'an amount', c, fail) };
    case 'Receive':
      return { command, at: a, ...(args.length > 1 && { from: b }) };
    case 'BeginSnapshot':
      return { command, at: a };
    default:
      return { command };
  }
}

// The conditional type distributes Omit over the members of the union.
type WithoutLine = SnapshotCommand extends infer One
  ? One extends SnapshotCommand
    ? Omit<One, 'line'>
    : never
  : never;

/** The state after the preceding lines. */
export interface SnapshotScriptState {
  isStarted: boolean;
  nodes: Set<number>;
  /** The sum of all balances. */
  total: number;
  snapshot: 'none' | 'begun' | 'collected';
}

/** Checks that a command is valid in the current state, and updates the state. */
function validateAndApply(command: WithoutLine, state: SnapshotScriptState, fail: Fail): void {
  const isSnapshotRunning = state.snapshot === 'begun';
  if (command.command === 'StartMaster') {
    if (state.isStarted) fail('the master is already started');
    state.isStarted = true;
    return;
  }
  // StartMaster is optional, because some scripts omit it.
  state.isStarted = true;
  switch (command.command) {
    case 'CreateNode': {
      const { node, balance } = command;
      if (state.nodes.has(node)) fail(`node ${node} already exists`);
      if (isSnapshotRunning)
        fail('CreateNode during a snapshot: create nodes before BeginSnapshot or after CollectState');
      if (state.nodes.size === MAX_NODES) fail(`too many nodes: the limit is ${MAX_NODES}`);
      state.total += balance;
      if (!Number.isSafeInteger(state.total))
        fail('the total of all balances is too large to represent exactly: keep it below 2^53');
      state.nodes.add(node);
      return;
    }
    case 'Send':
      requireNode(command.from, state, fail);
      requireNode(command.to, state, fail);
      if (command.from === command.to) fail('a node has no channel to itself');
      return;
    case 'Receive':
      requireNode(command.at, state, fail);
      if (command.from !== undefined) requireNode(command.from, state, fail);
      if (command.from === command.at) fail('a node has no channel to itself');
      return;
    case 'BeginSnapshot':
      requireNode(command.at, state, fail);
      if (isSnapshotRunning) fail('BeginSnapshot during a snapshot: the previous one has not been collected');
      state.snapshot = 'begun';
      return;
    case 'CollectState':
      if (!isSnapshotRunning) fail('CollectState without a snapshot: expected BeginSnapshot before it');
      state.snapshot = 'collected';
      return;
    case 'PrintSnapshot':
      if (state.snapshot !== 'collected')
        fail('PrintSnapshot without a collected snapshot: expected CollectState before it');
      return;
    default:
  }
}

function requireNode(node: number, { nodes }: SnapshotScriptState, fail: Fail): void {
  if (nodes.has(node)) return;
  fail(
    `there is no node ${node}: ${nodes.size === 0 ? 'no node has been created yet' : `the nodes are ${[...nodes].join(', ')}`}`,
  );
}

function parseInteger(text: string, fail: Fail): number {
  const value = Number(text);
  if (/^-?\d+$/.test(text) && Number.isSafeInteger(value)) return value;
  return fail(`"${text}" is not a valid integer`);
}

function requireAtLeast(min: number, label: string, value: number, fail: Fail): number {
  return value < min ? fail(`${label} must be at least ${min}, found ${value}`) : value;
}
