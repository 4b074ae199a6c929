import type { Header, SystemSpec } from '../../src/history/header.js';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import type { Recorder } from '../../src/history/recorder.js';
import { recordHistoryBytes } from './record-history.js';

const NODES = ['n1', 'n2', 'n3'];
const CLIENTS = 500;
/** The maximum number of writes by which a branch may lag. */
const LAG = 12;

/** A customer or branch: its counters and its Lamport clock. Only branches use `seen` and `balance`. */
interface Participant {
  name: string;
  seq: number;
  msgId: number;
  deliveries: number;
  clock: number;
  seen: number[];
  balance: number;
}

interface Write {
  by: number;
  seq: number;
  tx: string;
  change: number;
}

/**
 * Generates a correct branch-bank history. Customers move between branches, which replicate deposits and withdrawals to
 * each other in acceptance order, with some lag. A branch catches up with what a customer has observed before replying.
 * Do not change the output, or benchmark results will no longer be comparable.
 */
export function generateBranchBankHistory(events: number): Uint8Array {
  const clients = Array.from({ length: CLIENTS }, (_, k) => `c${k + 1}`);
  return recordHistoryBytes(events, header(clients), (recorder) => {
    const recordOperation = createOperationRecorder(recorder, clients);
    while (recorder.count + 60 <= events) recordOperation();
  });
}

function header(clients: string[]): Header {
  const base = minimalHeader();
  const clocked = (from: 'client' | 'node') => ({
    says: 'a message with a clock',
    from,
    to: 'node' as const,
    body: { type: 'object', required: ['clock'], properties: { clock: { type: 'integer' } } },
  });
  const spec: SystemSpec = {
    ...base.spec,
    observation: 'set',
    messages: { query: clocked('client'), deposit: clocked('client'), write: clocked('node') },
    lamportClock: { ticks: ['receive'], broadcast: 'own-ticks', receives: ['receive'] },
    writeSets: { apply: 'apply' },
    changes: { deposit: 1, withdraw: -1 },
  };
  return { ...base, spec, accounts: { bank: 1_000 }, nodes: NODES, clients };
}

/** Returns a function that records the events of one random operation. */
function createOperationRecorder(recorder: Recorder, clients: readonly string[]): () => void {
  const createParticipant = (name: string): Participant => ({
    name,
    seq: 0,
    msgId: 0,
    deliveries: 0,
    clock: 0,
    seen: NODES.map(() => 0),
    balance: 1_000,
  });
  const branches = NODES.map(createParticipant);
  const customers = clients.map(createParticipant);
  const operations = clients.map(() => 0);
  const writes: Write[] = [];
  /** For each branch: the length of the prefix of `writes` that it has applied. */
  const applied = NODES.map(() => 0);
  /** For each customer: the length of the prefix of `writes` that it has observed. */
  const known = clients.map(() => 0);
  let state = 1;

  /** The only source of randomness: xorshift (Marsaglia 2003). */
  function randomBelow(n: number): number {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % n;
  }

  function send(
    from: Participant,
    to: Participant,
    type: string,
    fields: object,
    clock?: number,
    inReplyTo?: number,
  ): number | undefined {
    const seq = ++from.seq;
    const isClient = from.name[0] === 'c';
    // Messages between branches get no reply, so they need no msg_id.
    const msgId = isClient || to.name[0] === 'c' ? ++from.msgId : undefined;
    const body = JSON.stringify({ type, ...fields, clock, msg_id: msgId, in_reply_to: inReplyTo });
    const order = isClient ? {} : { seen: from.deliveries };
    const about = { v: 'relay' as const, k: 'send', node: from.name, life: 1, seq, to: to.name, type };
    recorder.record({ ...about, msgId, inReplyTo, clock, ...order, body });
    const delivery = ++to.deliveries;
    const where = { node: to.name, life: 1, delivery, from: from.name, fromLife: 1, fromSeq: seq };
    recorder.record({ v: 'relay', k: 'deliver', ...where });
    return msgId;
  }

  function local(branch: Participant, k: string, body: object | undefined, fields: object): void {
    const about = { v: 'node' as const, k, node: branch.name, life: 1, seq: ++branch.seq, seen: branch.deliveries };
    recorder.record({ ...about, ...fields, body: body && JSON.stringify(body) });
  }

  function receive(branch: Participant, clock: number): void {
    branch.clock = Math.max(branch.clock, clock) + 1;
    local(branch, 'receive', undefined, { clock: branch.clock });
  }

  function apply(branch: Participant, { by, seq, tx, change }: Write): void {
    branch.seen[by] = seq;
    branch.balance += change;
    local(branch, 'apply', { by: NODES[by], seq, change, balance: branch.balance }, { tx });
  }

  /** Applies the first `count` writes on a branch. Each missing write is sent by the branch that accepted it. */
  function catchUp(b: number, count: number): void {
    for (; applied[b]! < count; applied[b]!++) {
      const write = writes[applied[b]!]!;
      if (write.by === b) continue;
      const origin = branches[write.by]!;
      const branch = branches[b]!;
      const { seq, change } = write;
      send(origin, branch, 'write', { seq, change }, ++origin.clock);
      receive(branch, origin.clock);
      apply(branch, write);
      send(branch, origin, 'got', { seq });
      // These timers model the origin's retransmission checks.
      for (let n = 0; n < 6; n++) local(origin, 'timer', undefined, {});
    }
  }

  return () => {
    const c = randomBelow(clients.length);
    const b = randomBelow(NODES.length);
    const customer = customers[c]!;
    const branch = branches[b]!;
    const op = ++operations[c]!;
    const amount = 1 + randomBelow(9);
    const kind = ['query', 'deposit', 'withdraw', 'query'][randomBelow(4)]!;
    const tx = kind === 'query' ? undefined : `${customer.name}-${op}`;
    const invocation = kind === 'query' ? { do: kind, at: branch.name } : { do: kind, at: branch.name, amount, tx };
    const client = { v: 'client' as const, node: customer.name, life: 1, op };
    recorder.record({ ...client, k: 'invoke', tx, body: JSON.stringify(invocation) });
    const request = send(customer, branch, kind, { amount: tx && amount, tx }, ++customer.clock);
    receive(branch, customer.clock);
    catchUp(b, Math.max(known[c]!, writes.length - randomBelow(LAG)));
    let write: Write | undefined;
    if (tx !== undefined) {
      // A branch catches up completely before it accepts a write, so all writes are totally ordered.
      catchUp(b, writes.length);
      write = { by: b, seq: branch.seen[b]! + 1, tx, change: kind === 'deposit' ? amount : -amount };
      writes.push(write);
      applied[b]!++;
      apply(branch, write);
    }
    known[c] = applied[b]!;
    const seen = Object.fromEntries(NODES.map((node, by) => [node, branch.seen[by]]));
    const about = write === undefined ? { result: 'read' } : { result: 'applied', tx, write: [NODES[b], write.seq] };
    const reply = { ...about, balance: branch.balance, seen };
    send(branch, customer, 'told', reply, undefined, request);
    recorder.record({ ...client, k: 'ok', body: JSON.stringify(reply) });
  };
}
