// Maelstrom's protocol: one JSON message per line on stdin and stdout. The nodes in this folder share this file.
import { createInterface } from 'node:readline';

export const ERRORS = { timeout: 0, notSupported: 10, crash: 13, keyMissing: 20, precondition: 22, conflict: 30 };
const RPC_TIMEOUT_MS = 1000;

/** The node's ID and those of all nodes. They are set before the first handler runs. */
export const node = { id: '', ids: [] };

/** Returns the bug that `--bug NAME` plants, if any. Exits if it is not one of `names`. */
export function plantedBug(...names) {
  const at = process.argv.indexOf('--bug');
  if (at < 0) return undefined;
  if (names.includes(process.argv[at + 1])) return process.argv[at + 1];
  console.error(`--bug takes one of: ${names.join(', ')}`);
  process.exit(2);
}

export class RpcError extends Error {
  code;

  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

const pending = new Map();
let lastMsgId = 0;

export function send(dest, body) {
  console.log(JSON.stringify({ src: node.id, dest, body }));
}

/** Sends a request and returns the body of the reply. Rejects with an RpcError on an error reply or a timeout. */
export function rpc(dest, body) {
  const id = ++lastMsgId;
  send(dest, { ...body, msg_id: id });
  return new Promise((resolve, reject) => {
    const settle = (reply) => {
      clearTimeout(timer);
      pending.delete(id);
      if (reply.type === 'error') reject(new RpcError(reply.code, reply.text));
      else resolve(reply);
    };
    const timer = setTimeout(settle, RPC_TIMEOUT_MS, { type: 'error', code: ERRORS.timeout, text: 'timeout' });
    pending.set(id, settle);
  });
}

/** Reads a key from a key-value service. */
export async function readOr(service, key, initial) {
  try {
    return (await rpc(service, { type: 'read', key })).value;
  } catch (error) {
    if (error.code === ERRORS.keyMissing) return initial;
    throw error;
  }
}

/**
 * Serves requests. A handler gets the body and the sender, and returns the fields of the reply or throws an RpcError.
 * The report of a simulated failure shows what `state` returns.
 */
export function serve(handlers, { state } = {}) {
  if (state) process.on('touchstone:state', state);

  async function handle({ type, ...body }, src) {
    if (type === 'init') Object.assign(node, { id: body.node_id, ids: body.node_ids });
    else if (!Object.hasOwn(handlers, type)) throw new RpcError(ERRORS.notSupported, `unknown request ${type}`);
    return { ...(await handlers[type]?.(body, src)), type: `${type}_ok` };
  }

  createInterface({ input: process.stdin })
    .on('close', () => process.exit(0))
    .on('line', async (line) => {
      const { src, body } = JSON.parse(line);
      if (body.in_reply_to !== undefined) return pending.get(body.in_reply_to)?.(body);
      const toError = ({ code = ERRORS.crash, message }) => ({ type: 'error', code, text: message });
      const reply = await handle(body, src).catch(toError);
      if (body.msg_id !== undefined) send(src, { ...reply, in_reply_to: body.msg_id });
    });
}

export const peers = () => node.ids.filter((id) => id !== node.id);

/** Returns a function that queues an item for a peer. Items go out in batches, again and again until acknowledged. */
export function createOutbox(type, { batchMs = 80, retries = true } = {}) {
  const queues = new Map();

  function flush(peer) {
    const items = queues.get(peer);
    queues.delete(peer);
    rpc(peer, { type, items }).catch(() => {
      if (retries) for (const item of items) enqueue(peer, item);
    });
  }

  function enqueue(peer, item) {
    if (!queues.has(peer)) {
      queues.set(peer, []);
      setTimeout(flush, batchMs, peer);
    }
    queues.get(peer).push(item);
  }

  return enqueue;
}
