// The kafka workload. Each log and each committed offset is one value in the lin-kv service.
import { type KafkaProtocol, serve } from 'touchstone/node';

const MAX_MESSAGES_PER_POLL = 5;
const NOT_COMMITTED = -1;

serve<KafkaProtocol>((node) => {
  /** A read fails only if the key does not exist. If no reply comes, the client's request times out. */
  function read<Value>(key: string, initial: Value): Promise<Value> {
    return new Promise((resolve) => {
      node.send('lin-kv', { type: 'read', key }, ({ body }) => {
        resolve(body.type === 'read_ok' ? (body.value as Value) : initial);
      });
    });
  }

  function compareAndSet(key: string, from: unknown, to: unknown): Promise<boolean> {
    return new Promise((resolve) => {
      node.send('lin-kv', { type: 'cas', key, from, to, create_if_not_exists: true }, ({ body }) => {
        resolve(body.type === 'cas_ok');
      });
    });
  }

  /** Replaces a value atomically, and returns the new one. */
  async function update<Value>(key: string, initial: Value, change: (value: Value) => Value): Promise<Value> {
    while (true) {
      const before = await read(key, initial);
      const after = change(before);
      if (await compareAndSet(key, before, after)) return after;
    }
  }

  return {
    async send(request) {
      const { key, msg } = request.body;
      const log = await update<unknown[]>(`log ${key}`, [], (before) => [...before, msg]);
      node.reply(request, { type: 'send_ok', offset: log.length - 1 });
    },
    async poll(request) {
      const msgs: Record<string, [number, unknown][]> = {};
      for (const [key, start] of Object.entries(request.body.offsets)) {
        const log = await read<unknown[]>(`log ${key}`, []);
        const page = log.slice(start, start + MAX_MESSAGES_PER_POLL);
        msgs[key] = page.map((msg, index) => [start + index, msg]);
      }
      node.reply(request, { type: 'poll_ok', msgs });
    },
    async commit_offsets(request) {
      for (const [key, offset] of Object.entries(request.body.offsets)) {
        await update(`committed ${key}`, NOT_COMMITTED, (before) => Math.max(before, offset));
      }
      node.reply(request, { type: 'commit_offsets_ok' });
    },
    async list_committed_offsets(request) {
      const offsets: Record<string, number> = {};
      for (const key of request.body.keys) {
        const offset = await read(`committed ${key}`, NOT_COMMITTED);
        if (offset !== NOT_COMMITTED) offsets[key] = offset;
      }
      node.reply(request, { type: 'list_committed_offsets_ok', offsets });
    },
  };
});
