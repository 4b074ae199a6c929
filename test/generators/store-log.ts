import { minimalHeader } from '../../src/history/io/hand-written.js';
import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';

export interface StoreLoad {
  /** `renamed` is Touchstone's format with the user's own names for operations and fields. */
  format: 'touchstone' | 'renamed' | 'jepsen';
  operations: number;
  clients: number;
  keys: number;
  /** The number of later writes after which a write reaches the other replicas. */
  lag: number;
  /** The share of writes that time out. Each starts a new process. */
  timeoutRate?: number;
  /** The share of writes that are deletes. */
  deleteRate?: number;
}

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

const OWN_NAMES = { read: 'fetch', write: 'save', delete: 'drop' };
const MEANINGS = {
  operations: Object.fromEntries(
    Object.entries(OWN_NAMES).map(([means, name]) => [name, { means, rename: { value: 'content' } }]),
  ),
};

interface Request {
  f: 'read' | 'write' | 'delete';
  key: number;
  value: number | null;
}

/**
 * Simulates a causally consistent store. Each client stays with one replica, which applies its own writes at once, and those
 * of the others late, in the order in which they were made. The replicas therefore order concurrent writes differently.
 */
export function generateStoreLog({
  format,
  operations,
  clients,
  keys,
  lag,
  timeoutRate = 0,
  deleteRate = 0,
}: StoreLoad): Buffer {
  const random = randomSequence(keyedRandom(1, 'store', 'log'));
  const replicas = NODES.map(() => new Map<number, number | null>());
  const writes: (Request & { origin: number })[] = [];
  const pending: (Request | undefined)[] = [];
  const lives = Array.from({ length: clients }, () => 1);
  const names = lives.map((_, client) => `c${client + 1}`);
  const header = minimalHeader();
  const isRenamed = format === 'renamed';
  if (isRenamed) header.spec.meanings = MEANINGS;
  const lines = format === 'jepsen' ? [] : [JSON.stringify({ ...header, nodes: NODES, clients: names })];

  function record(client: number, type: string, { f, key, value }: Request): void {
    if (format === 'jepsen') {
      const process = client + clients * (lives[client] - 1);
      lines.push(
        `{:index ${lines.length}, :type :${type}, :process ${process}, :f :${f}, :value [${key} ${value ?? 'nil'}]}`,
      );
      return;
    }
    const data = isRenamed ? { content: value } : { value };
    const name = isRenamed ? OWN_NAMES[f] : f;
    const request = { do: name, at: NODES[client % NODES.length], key: `k${key}`, ...(f === 'write' && data) };
    const body = type === 'invoke' ? request : f === 'read' ? data : {};
    lines.push(JSON.stringify({ v: 'client', k: type, node: names[client], life: lives[client], body }));
  }

  function apply(origin: number, request: Request): void {
    replicas[origin].set(request.key, request.value);
    const arriving = writes[writes.push({ ...request, origin }) - 1 - lag];
    if (arriving === undefined) return;
    for (const [node, replica] of replicas.entries())
      if (node !== arriving.origin) replica.set(arriving.key, arriving.value);
  }

  for (let invoked = 0, completed = 0; completed < operations;) {
    const client = integerIn(random(), 0, clients - 1);
    const request = pending[client];
    if (request === undefined) {
      if (invoked === operations) continue;
      const f = random() < 0.5 ? 'read' : random() < deleteRate ? 'delete' : 'write';
      pending[client] = { f, key: integerIn(random(), 0, keys - 1), value: f === 'write' ? invoked : null };
      record(client, 'invoke', pending[client]);
      invoked++;
      continue;
    }
    const node = client % NODES.length;
    const hasTimedOut = request.f !== 'read' && random() < timeoutRate;
    if (request.f === 'read') request.value = replicas[node].get(request.key) ?? null;
    else if (!hasTimedOut || random() < 0.5) apply(node, request);
    record(client, hasTimedOut ? 'info' : 'ok', request);
    if (hasTimedOut) lives[client]++;
    pending[client] = undefined;
    completed++;
  }
  return Buffer.from(`${lines.join('\n')}\n`);
}
