import type { SnapshotCommand } from '../../../src/features/courses/banks/snapshot-bank/script.js';

/** A global state. It is small enough to use its JSON as a key. */
interface State {
  balances: Record<number, number>;
  /** The channel queues, keyed by `receiver sender`. -1 is a snapshot marker. */
  queues: Record<string, number[]>;
  recorded: Record<number, number>;
  contents: Record<string, number>;
  open: Record<string, boolean>;
  printed: string[];
  /** The nodes that take part in the snapshot. */
  members: number[];
}

/**
 * A brute-force model of snapshot-bank, independent of the checker. Tries every delivery order and returns every output
 * that the script can produce. Throws a RangeError if there are more than `maxStates` states at once.
 */
export function allSnapshotOutputs(commands: readonly SnapshotCommand[], maxStates = 200_000): Set<string> {
  const start: State = { balances: {}, queues: {}, recorded: {}, contents: {}, open: {}, printed: [], members: [] };
  let states = [start];
  for (const command of commands) {
    const next = new Map<string, State>();
    for (const state of states)
      for (const after of successors(state, command, maxStates)) next.set(JSON.stringify(after), after);
    states = [...next.values()];
    if (states.length > maxStates) throw new RangeError(`more than ${maxStates} states`);
  }
  return new Set(states.map(({ printed }) => printed.join('\n')));
}

function successors(before: State, command: SnapshotCommand, maxStates: number): State[] {
  const state = structuredClone(before);
  const nodes = Object.keys(state.balances)
    .map(Number)
    .sort((a, b) => a - b);
  switch (command.command) {
    case 'CreateNode':
      state.balances[command.node] = command.balance;
      for (const other of nodes) {
        state.queues[`${command.node} ${other}`] = [];
        state.queues[`${other} ${command.node}`] = [];
      }
      return [state];
    case 'Send': {
      const { from, to, amount } = command;
      if (amount > state.balances[from]!) state.printed.push('ERR_SEND');
      else {
        state.balances[from]! -= amount;
        state.queues[`${to} ${from}`]!.push(amount);
      }
      return [state];
    }
    case 'Receive': {
      const sources = nodes.filter((node) => node !== command.at && (command.from ?? node) === node);
      return sources
        .filter((source) => state.queues[`${command.at} ${source}`]!.length > 0)
        .map((source) => {
          const after = structuredClone(state);
          const message = receive(after, nodes, command.at, source);
          after.printed.push(message < 0 ? `${source} SnapshotToken -1` : `${source} Transfer ${message}`);
          return after;
        });
    }
    case 'ReceiveAll':
      return drain(state, nodes, maxStates);
    case 'BeginSnapshot':
      Object.assign(state, { recorded: {}, contents: {}, open: {}, members: nodes });
      record(state, nodes, command.at);
      state.printed.push(`Started by Node ${command.at}`);
      return [state];
    case 'PrintSnapshot': {
      const { members } = state;
      const channels = members.flatMap((from) => members.filter((to) => to !== from).map((to) => [from, to]));
      state.printed.push(
        '---Node states',
        ...members.map((node) => `node ${node} = ${state.recorded[node]}`),
        '---Channel states',
        ...channels.map(([from, to]) => `channel (${from} -> ${to}) = ${state.contents[`${to} ${from}`] ?? 0}`),
      );
      return [state];
    }
    default:
      return [state];
  }
}

function receive(state: State, nodes: readonly number[], at: number, from: number): number {
  const message = state.queues[`${at} ${from}`]!.shift()!;
  const hasRecorded = state.recorded[at] !== undefined;
  if (message < 0 && !hasRecorded) record(state, nodes, at, from);
  else if (message < 0) state.open[`${at} ${from}`] = false;
  else {
    state.balances[at]! += message;
    if (hasRecorded && state.open[`${at} ${from}`]) {
      state.contents[`${at} ${from}`] = (state.contents[`${at} ${from}`] ?? 0) + message;
    }
  }
  return message;
}

function record(state: State, nodes: readonly number[], node: number, first?: number): void {
  state.recorded[node] = state.balances[node]!;
  for (const other of nodes.filter((one) => one !== node)) {
    state.open[`${node} ${other}`] = other !== first;
    state.queues[`${other} ${node}`]!.push(-1);
  }
}

/** Returns every state that results from delivering all messages in flight. */
function drain(start: State, nodes: readonly number[], maxStates: number): State[] {
  const ends = new Map<string, State>();
  const seen = new Set<string>();
  const todo = [start];
  for (let state = todo.pop(); state !== undefined; state = todo.pop()) {
    const key = JSON.stringify(state);
    if (seen.has(key)) continue;
    seen.add(key);
    if (seen.size > maxStates) throw new RangeError(`more than ${maxStates} states`);
    const busy = Object.entries(state.queues).filter(([, queue]) => queue.length > 0);
    if (busy.length === 0) ends.set(key, state);
    for (const [name] of busy) {
      const [at, from] = name.split(' ').map(Number) as [number, number];
      const after = structuredClone(state);
      receive(after, nodes, at, from);
      todo.push(after);
    }
  }
  return [...ends.values()];
}
