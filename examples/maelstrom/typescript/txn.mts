// The txn-list-append and txn-rw-register workloads, which have the same messages. They are strictly serializable here.
// The whole database is one value in the lin-kv service, and a transaction replaces it with one cas.
import { serve, type TxnListAppendProtocol } from 'touchstone/node';

type Value = number | number[] | null;
type Step = [action: 'r' | 'w' | 'append', key: number, value: Value];
type Database = Record<number, Value>;

const KEY_DOES_NOT_EXIST = 20;
const TRANSACTION_CONFLICT = 30;

/** Applies a step to the database, and returns it with the value that it read. */
function execute([action, key, value]: Step, database: Database): Step {
  if (action === 'r') return [action, key, database[key] ?? null];
  const list = (database[key] ?? []) as number[];
  database[key] = action === 'w' ? value : [...list, value as number];
  return [action, key, value];
}

serve<TxnListAppendProtocol>((node) => ({
  txn(request) {
    const steps = request.body.txn as Step[];
    node.send('lin-kv', { type: 'read', key: 'root' }, ({ body }) => {
      if (body.type === 'error' && body.code !== KEY_DOES_NOT_EXIST) return node.reply(request, body);
      const before = body.type === 'error' ? {} : (body.value as Database);
      const after = { ...before };
      const results = steps.map((step) => execute(step, after));
      const isReadOnly = steps.every(([action]) => action === 'r');
      if (isReadOnly) return node.reply(request, { type: 'txn_ok', txn: results });

      node.send(
        'lin-kv',
        { type: 'cas', key: 'root', from: before, to: after, create_if_not_exists: true },
        (reply) => {
          if (reply.body.type === 'cas_ok') node.reply(request, { type: 'txn_ok', txn: results });
          else
            node.reply(request, { type: 'error', code: TRANSACTION_CONFLICT, text: 'another transaction committed' });
        },
      );
    });
  },
}));
