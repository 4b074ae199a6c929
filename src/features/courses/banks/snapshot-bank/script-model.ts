import type { SnapshotCommand } from './script.js';

/** The bank state that follows from the script and the output so far, regardless of any order that they leave open. */
export interface SnapshotScriptModel {
  /** The members, in ascending order. */
  members: readonly number[];
  create(node: number, balance: number): void;
  balanceOf(node: number): number;
  hasFunds(node: number, amount: number): boolean;
  send(from: number, to: number, amount: number): void;
  begin(node: number): void;
  receive(node: number, from: number, amount: number | 'token'): void;
  receiveAll(): void;
  /** Whether the snapshot is complete: every node has recorded its state, and no marker is in flight. */
  isComplete(): boolean;
  /** Returns the oldest message that is waiting for the node from `from`. */
  peek(node: number, from: number): number | 'token' | undefined;
  /** Whether no message is waiting for the node from `from`, or from any node if `from` is undefined. */
  isEmpty(node: number, from: number | undefined): boolean;
}

export function createSnapshotScriptModel(): SnapshotScriptModel {
  const members: number[] = [];
  const balances = new Map<number, number>();
  /** The number of messages and the amount of money in flight, by receiver and sender. */
  const inFlight = new Map<string, { count: number; amount: number }>();
  /** The messages that were sent. `inFlight` differs from them if the output reports a message that was never sent. */
  const queues = new Map<string, (number | 'token')[]>();
  const queueOf = (node: number, from: number) => queues.getOrInsertComputed(`${node} ${from}`, () => []);
  const recorded = new Set<number>();
  let tokens = 0;

  const add = (node: number, amount: number) => void balances.set(node, (balances.get(node) ?? 0) + amount);
  const updateChannel = (node: number, from: number, count: number, amount: number) => {
    const before = inFlight.get(`${node} ${from}`) ?? { count: 0, amount: 0 };
    inFlight.set(`${node} ${from}`, { count: before.count + count, amount: before.amount + amount });
  };
  const countOf = (node: number, from: number) => inFlight.get(`${node} ${from}`)?.count ?? 0;
  const record = (node: number) => {
    recorded.add(node);
    for (const other of members) {
      if (other === node) continue;
      updateChannel(other, node, 1, 0);
      queueOf(other, node).push('token');
      tokens++;
    }
  };

  return {
    members,
    create(node, balance) {
      members.push(node);
      members.sort((a, b) => a - b);
      add(node, balance);
    },
    balanceOf: (node) => balances.get(node) ?? 0,
    hasFunds: (node, amount) => (balances.get(node) ?? 0) >= amount,
    send(from, to, amount) {
      add(from, -amount);
      updateChannel(to, from, 1, amount);
      queueOf(to, from).push(amount);
    },
    begin(node) {
      recorded.clear();
      tokens = 0;
      record(node);
    },
    receive(node, from, amount) {
      queueOf(node, from).shift();
      updateChannel(node, from, -1, amount === 'token' ? 0 : -amount);
      if (amount !== 'token') return add(node, amount);
      tokens--;
      if (!recorded.has(node)) record(node);
    },
    receiveAll() {
      for (const [channel, { amount }] of inFlight) add(Number(channel.split(' ')[0]), amount);
      inFlight.clear();
      queues.clear();
      tokens = 0;
      // The markers of a snapshot in progress reach every node.
      if (recorded.size > 0) for (const node of members) recorded.add(node);
    },
    isComplete: () => tokens === 0 && members.every((node) => recorded.has(node)),
    peek: (node, from) => queueOf(node, from)[0],
    isEmpty: (node, from) => (from === undefined ? members : [from]).every((other) => countOf(node, other) <= 0),
  };
}

/**
 * Applies a silent command to the model. Returns true for a send that must be refused. A Receive on an empty channel
 * has no effect.
 */
export function applySilentCommand(command: SnapshotCommand, model: SnapshotScriptModel): boolean {
  if (command.command === 'CreateNode') model.create(command.node, command.balance);
  if (command.command === 'ReceiveAll') model.receiveAll();
  if (command.command !== 'Send') return false;
  const { from, to, amount } = command;
  if (!model.hasFunds(from, amount)) return true;
  model.send(from, to, amount);
  return false;
}
