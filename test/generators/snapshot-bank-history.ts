import type { Header, SystemSpec } from '../../src/history/header.js';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import type { Recorder } from '../../src/history/recorder.js';
import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';
import { recordHistoryBytes } from './record-history.js';

const NODES = 16;
const INITIAL = 1_000_000;
/** Cumulative thresholds out of 1,000 for a step to be a transfer or a delivery. All other steps are local events. */
const SEND = 300;
const DELIVER = 950;
/** With this many messages in flight, a transfer step becomes a delivery. */
const MAX_IN_FLIGHT = 200;
/** The number of steps between the starts of two snapshots. It is short enough for snapshots to overlap. */
const SNAPSHOT_INTERVAL = 900;

interface Message {
  from: number;
  seq: number;
  vector: number[];
  /** A transfer has `tx` and `amount`. A marker has `snapshot`. */
  tx?: string;
  amount: number;
  snapshot?: string;
}

interface Recording {
  open: Set<number>;
  content: { amount: number; transfers: string[] }[];
}

interface Node {
  name: string;
  seq: number;
  msgId: number;
  deliveries: number;
  vector: number[];
  balance: number;
  version: number;
  inbox: Message[];
  recordings: Map<string, Recording>;
}

/**
 * Generates a correct, sealed snapshot-bank history of exactly `events` events. 16 nodes send each other random transfers,
 * put a vector clock on every message and event, and take overlapping snapshots. Each node receives its messages in global
 * send order, which is also a causal order. Do not change the output, or benchmark results will no longer be comparable.
 */
export function generateSnapshotBankHistory(events: number): Uint8Array {
  return recordHistoryBytes(events, header(), (recorder) => recordRun(recorder, events), false);
}

function recordRun(recorder: Recorder, events: number): void {
  const random = randomSequence(keyedRandom(1, 'bench', 'snapshots'));
  const nodes = Array.from({ length: NODES }, (_, n): Node => newNode(n));
  let inFlight = 0;
  let transfers = 0;
  let snapshots = 0;

  function clockOf(n: number): string {
    const { vector } = nodes[n]!;
    vector[n]!++;
    const parts: string[] = [];
    for (let k = 0; k < NODES; k++) if (vector[k]! > 0) parts.push(`"n${k + 1}":${vector[k]}`);
    return `"vclock":{${parts.join(',')}}`;
  }

  function local(n: number, k: string, fields: string, tx?: string): void {
    const node = nodes[n]!;
    const body = `{${fields},${clockOf(n)},"kind":"${k}"}`;
    recorder.record({ v: 'node', k, node: node.name, life: 1, seq: ++node.seq, tx, seen: node.deliveries, body });
  }

  function send(
    n: number,
    to: number,
    type: string,
    fields: string,
    message: Omit<Message, 'from' | 'seq' | 'vector'>,
  ): void {
    const node = nodes[n]!;
    const clock = clockOf(n);
    const msgId = ++node.msgId;
    const { tx } = message;
    const body = `{"type":"${type}",${fields},${clock},"msg_id":${msgId}}`;
    const at = { node: node.name, life: 1, seq: ++node.seq, to: nodes[to]!.name };
    recorder.record({ v: 'relay', k: 'send', ...at, type, msgId, tx, seen: node.deliveries, body });
    nodes[to]!.inbox.push({ ...message, from: n, seq: node.seq, vector: [...node.vector] });
    inFlight++;
  }

  function sendTransfer(n: number): void {
    const node = nodes[n]!;
    const to = (n + integerIn(random(), 1, NODES - 1)) % NODES;
    const amount = integerIn(random(), 1, Math.min(100, node.balance));
    const tx = `c1-${++transfers}`;
    node.balance -= amount;
    local(n, 'debit', account(node, tx, amount), tx);
    send(n, to, 'Transfer', `"amount":${amount},"tx":"${tx}"`, { tx, amount });
  }

  function account(node: Node, tx: string, amount: number): string {
    const previous = node.version++;
    return `"tx":"${tx}","account":"${node.name}","amount":${amount},"previous":${previous},"version":${node.version},"balance":${node.balance}`;
  }

  function record(n: number, snapshot: string): Recording {
    const node = nodes[n]!;
    local(n, 'record', `"snapshot":"${snapshot}","balance":${node.balance}`);
    const others = nodes.keys();
    const recording: Recording = { open: new Set(others), content: nodes.map(() => ({ amount: 0, transfers: [] })) };
    recording.open.delete(n);
    node.recordings.set(snapshot, recording);
    for (let to = 0; to < NODES; to++) {
      if (to !== n) send(n, to, 'Marker', `"snapshot":"${snapshot}"`, { snapshot, amount: 0 });
    }
    return recording;
  }

  function begin(n: number): void {
    const node = nodes[n]!;
    const snapshot = `s${++snapshots}`;
    const body = `{"type":"snapshot","snapshot":"${snapshot}"}`;
    recorder.record({
      v: 'relay',
      k: 'send',
      node: 'c1',
      life: 1,
      seq: snapshots,
      to: node.name,
      type: 'snapshot',
      body,
    });
    node.deliveries++;
    const from = { from: 'c1', fromLife: 1, fromSeq: snapshots };
    recorder.record({ v: 'relay', k: 'deliver', node: node.name, life: 1, delivery: node.deliveries, ...from });
    record(n, snapshot);
  }

  function deliver(n: number): void {
    const node = nodes[n]!;
    const message = node.inbox.shift();
    if (message === undefined) return;
    inFlight--;
    const from = { from: nodes[message.from]!.name, fromLife: 1, fromSeq: message.seq };
    recorder.record({ v: 'relay', k: 'deliver', node: node.name, life: 1, delivery: ++node.deliveries, ...from });
    for (let k = 0; k < NODES; k++) node.vector[k] = Math.max(node.vector[k]!, message.vector[k]!);
    if (message.snapshot === undefined) receiveTransfer(n, message);
    else closeChannel(n, message.from, message.snapshot);
  }

  function receiveTransfer(n: number, { from, tx, amount }: Message): void {
    const node = nodes[n]!;
    node.balance += amount;
    local(n, 'credit', account(node, tx!, amount), tx);
    for (const { open, content } of node.recordings.values()) {
      if (!open.has(from)) continue;
      content[from]!.amount += amount;
      content[from]!.transfers.push(tx!);
    }
  }

  function closeChannel(n: number, from: number, snapshot: string): void {
    const node = nodes[n]!;
    const recording = node.recordings.get(snapshot) ?? record(n, snapshot);
    const { amount, transfers: names } = recording.content[from]!;
    const list = names.map((name) => `"${name}"`).join(',');
    local(
      n,
      'channel',
      `"snapshot":"${snapshot}","from":"${nodes[from]!.name}","amount":${amount},"transfers":[${list}]`,
    );
    recording.open.delete(from);
    if (recording.open.size === 0) node.recordings.delete(snapshot);
  }

  // The largest step handles a first marker: its delivery, a record, a marker to each other node, and a channel event.
  const MAX_EVENTS_PER_STEP = NODES + 4;
  for (let step = 1; recorder.count + MAX_EVENTS_PER_STEP < events; step++) {
    const n = integerIn(random(), 0, NODES - 1);
    const choice = integerIn(random(), 0, 999);
    if (step % SNAPSHOT_INTERVAL === 0) begin(n);
    else if (choice < SEND && inFlight < MAX_IN_FLIGHT) sendTransfer(n);
    else if (choice < DELIVER) deliver(n);
    else local(n, 'idle', '"for":"a while"');
  }
}

function newNode(n: number): Node {
  return {
    name: `n${n + 1}`,
    seq: 0,
    msgId: 0,
    deliveries: 0,
    vector: new Array<number>(NODES).fill(0),
    balance: INITIAL,
    version: 0,
    inbox: [],
    recordings: new Map(),
  };
}

function header(): Header {
  const names = Array.from({ length: NODES }, (_, n) => `n${n + 1}`);
  const spec: SystemSpec = {
    ...minimalHeader().spec,
    transit: { message: 'Transfer', debit: 'debit', credit: 'credit' },
    snapshots: { begin: 'snapshot', marker: 'Marker', record: 'record', channel: 'channel', collect: 'collect' },
    delivery: { order: 'causal', messages: ['Transfer', 'Marker'] },
  };
  const accounts = Object.fromEntries(names.map((name) => [name, INITIAL]));
  return { ...minimalHeader(), spec, accounts, nodes: names, clients: ['c1'] };
}
