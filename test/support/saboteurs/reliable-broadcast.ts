import type { Disk } from '../../../src/hosts/node-api/disk.js';
import type { Handlers, NodeContext } from '../../../src/hosts/node-api/program.js';

const TICK_MS = 300;
/** The number of unacknowledged entries that may be on their way to one peer. */
const WINDOW = 8;

interface BroadcastOptions<Value> {
  /** Whether a new value waits for the next tick before it is sent. */
  isLazy: boolean;
  /** Called for each value once it is durable here, in the order of its origin. A restart delivers all of them again. */
  deliver(origin: string, value: Value): void;
}

/** FIFO broadcast that survives crashes and message loss. Each tick sends again what has not been acknowledged. */
export function createReliableBroadcast<Value>(node: NodeContext, { isLazy, deliver }: BroadcastOptions<Value>) {
  const published: Value[] = [];
  const peers = new Map(
    node.peers.map((id) => [id, { sent: 0, acknowledged: 0, logged: 0, durable: 0, early: new Map<number, Value>() }]),
  );
  const log = openLog<[string, Value]>(node.disk, ([origin, value]) => {
    if (origin === node.id) published.push(value);
    else peers.get(origin)!.durable++;
    deliver(origin, value);
  });
  for (const [origin] of log.recovered) if (origin !== node.id) peers.get(origin)!.logged++;

  function fillWindow(id: string): void {
    const peer = peers.get(id)!;
    const end = Math.min(published.length, peer.acknowledged + WINDOW);
    for (peer.sent = Math.max(peer.sent, peer.acknowledged); peer.sent < end; peer.sent++)
      node.send(id, { type: 'entry', index: peer.sent, value: published[peer.sent] });
  }

  function tick(): void {
    for (const [id, peer] of peers) {
      peer.sent = 0;
      fillWindow(id);
    }
    node.after(TICK_MS, tick);
  }
  node.after(TICK_MS, tick);

  const handlers: Handlers = {
    entry({ src, body }) {
      const peer = peers.get(src)!;
      const acknowledge = () => node.send(src, { type: 'ack', count: peer.durable });
      if (Number(body.index) < peer.logged) return void acknowledge();
      peer.early.set(Number(body.index), body.value as Value);
      while (peer.early.has(peer.logged)) log.append([src, peer.early.get(peer.logged++)!], acknowledge);
    },
    ack({ src, body }) {
      const peer = peers.get(src)!;
      peer.acknowledged = Math.max(peer.acknowledged, Number(body.count));
      fillWindow(src);
    },
  };

  function publish(value: Value): void {
    log.append([node.id, value], () => {
      if (!isLazy) node.peers.forEach(fillWindow);
    });
  }
  return { handlers, publish, recovered: log.recovered };
}

/** A log with one JSON entry per line. `onDurable` gets every entry in order, beginning with the recovered ones. */
function openLog<Entry>(disk: Disk, onDurable: (entry: Entry) => void) {
  const recovered: Entry[] = [];
  const lines: string[] = [];
  const [intact] = Buffer.from(disk.contents()).toString().split('\0');
  for (const line of intact!.split('\n').slice(0, -1)) {
    recovered.push(JSON.parse(line));
    lines.push(`${line}\n`);
  }
  const waiting: { entry: Entry; done?: () => void }[] = recovered.map((entry) => ({ entry }));
  let isSyncing = false;

  /** Removes a torn entry, and repeats the writes of a sync that failed. */
  function rewrite(): void {
    disk.replace(Buffer.from(lines.join('')));
    sync();
  }

  function sync(): void {
    const count = waiting.length;
    isSyncing = true;
    disk.sync((error) => {
      if (error !== undefined) return rewrite();
      for (const { entry, done } of waiting.splice(0, count)) {
        onDurable(entry);
        done?.();
      }
      isSyncing = false;
      if (waiting.length > 0) sync();
    });
  }

  function append(entry: Entry, done: () => void): void {
    lines.push(`${JSON.stringify(entry)}\n`);
    disk.append(Buffer.from(lines.at(-1)!));
    waiting.push({ entry, done });
    if (!isSyncing) sync();
  }
  rewrite();
  return { recovered, append };
}
