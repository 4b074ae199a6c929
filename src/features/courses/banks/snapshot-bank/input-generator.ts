import { integerIn, keyedRandom, randomSequence } from '../../../../hosts/node-api/random.js';
import type { InputGenerator } from '../../course/assignment.js';
import { createSnapshotScriptModel } from './script-model.js';

/**
 * Scripts for programs that follow the assignment and no more. A Receive always finds a message, a snapshot is complete
 * before it is collected, and whether a Send is refused never depends on a random choice of the program.
 */
export const SNAPSHOT_INPUT_GENERATOR: InputGenerator = { generate: generateScript, repair: repairScript };

const MAX_GENERATED_NODES = 4;

function generateScript(seed: number): string {
  const random = randomSequence(keyedRandom(seed, 'script', 'input'));
  const between = (low: number, high: number) => integerIn(random(), low, high);
  const pick = <Item>(items: readonly Item[]) => items[between(0, items.length - 1)]!;
  const { model, add, listSenders, finish } = createScriptBuilder();
  const { members } = model;
  const createNode = () => add(`CreateNode ${members.length + 1} ${100 * between(1, 10)}`);

  function send(): void {
    const from = pick(members);
    const balance = model.balanceOf(from);
    const amount = random() < 0.2 ? balance + between(0, 1) : between(1, Math.ceil(balance / 3));
    add(`Send ${from} ${pick(members.filter((node) => node !== from))} ${Math.max(1, amount)}`);
  }

  function receive(): void {
    const waiting = members.filter((node) => listSenders(node).length > 0);
    if (waiting.length === 0) return send();
    const node = pick(waiting);
    const senders = listSenders(node);
    add(senders.length === 1 && random() < 0.3 ? `Receive ${node}` : `Receive ${node} ${pick(senders)}`);
  }

  function act(count: number): void {
    for (let i = 0; i < count; i++) pick([send, receive])();
  }

  function completeSnapshot(): void {
    // Single receipts fix the order that ReceiveAll leaves open, so the snapshot has only one right result.
    if (random() < 0.3) while (!model.isComplete()) receive();
    else add(`Receive ${pick(members)}`, 'ReceiveAll');
  }

  for (let count = between(2, MAX_GENERATED_NODES); count > 0; count--) createNode();
  for (let snapshots = pick([1, 1, 2]); snapshots > 0; snapshots--) {
    act(between(2, 6));
    if (members.length < MAX_GENERATED_NODES && random() < 0.2) createNode();
    add(`BeginSnapshot ${pick(members)}`);
    act(between(2, 12));
    completeSnapshot();
    act(between(0, 3));
    add('CollectState', 'PrintSnapshot');
  }
  return finish();
}

function repairScript(lines: readonly string[]): string | undefined {
  const { model, add, finish } = createScriptBuilder();
  add(...lines);
  return model.members.length < 2 ? undefined : finish();
}

/** Builds a script from the lines whose result is prescribed at their place, and ignores the others. */
function createScriptBuilder() {
  const model = createSnapshotScriptModel();
  const lines = ['StartMaster'];
  let snapshot: 'none' | 'begun' | 'collected' = 'none';
  const exist = (...nodes: number[]) => model.members.length > 1 && nodes.every((node) => model.members.includes(node));
  const listSenders = (node: number) => model.members.filter((from) => !model.isEmpty(node, from));

  function applyReceive(node: number, from: number | undefined, next: string | undefined): boolean {
    const senders = listSenders(node).filter((sender) => sender === (from ?? sender));
    // The program chooses among several channels, and only a ReceiveAll makes the state certain again.
    if (senders.length !== 1) return senders.length > 1 && next === 'ReceiveAll';
    model.receive(node, senders[0]!, model.peek(node, senders[0]!)!);
    return true;
  }

  /** Applies a line to the model. Returns false if it has no prescribed result. */
  function apply(line: string, next: string | undefined): boolean {
    const [command, ...words] = line.split(' ');
    const [node, second, amount] = words.map(Number) as [number, number, number];
    switch (command) {
      case 'CreateNode':
        if (snapshot !== 'none') return false;
        model.create(node, second);
        return true;
      case 'Send':
        if (!exist(node, second)) return false;
        if (model.hasFunds(node, amount)) model.send(node, second, amount);
        return true;
      case 'Receive':
        return applyReceive(node, second, next);
      case 'ReceiveAll':
        model.receiveAll();
        return exist();
      case 'BeginSnapshot':
        if (snapshot !== 'none' || !exist(node)) return false;
        model.begin(node);
        snapshot = 'begun';
        return true;
      case 'CollectState':
        if (snapshot !== 'begun' || !model.isComplete()) return false;
        snapshot = 'collected';
        return true;
      case 'PrintSnapshot':
        if (snapshot !== 'collected') return false;
        snapshot = 'none';
        return true;
      default:
        return false;
    }
  }

  return {
    model,
    listSenders,
    add(...added: string[]): void {
      for (const [index, line] of added.entries()) if (apply(line, added[index + 1])) lines.push(line);
    },
    finish: () => `${[...lines, 'KillAll'].join('\n')}\n`,
  };
}
