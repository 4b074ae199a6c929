// A minimal bank. The first node is the primary and keeps the ledger; the others forward requests to it.
import { type BankProtocol, type BodyOf, type Handlers, type Message, type ReplyOf, serve } from 'touchstone/node';

type Request = Message<BodyOf<BankProtocol, 'transfer' | 'balance' | 'read'>>;
type Reply = ReplyOf<BankProtocol, Request['body']['type']>;
type Transfer = BankProtocol['messages']['transfer'];
type Protocol = BankProtocol & { messages: { forward: { request: Request } } };

const MALFORMED_REQUEST = 12;
const NO_SUCH_ACCOUNT = 20;

serve<Protocol>((node, { balances, negativeBalances = false }): Handlers<Protocol> => {
  const [primary] = [node.id, ...node.peers].sort();
  /** By tx, so that a repeated request is not applied twice. */
  const results = new Map<string, 'applied' | 'refused'>();

  /** Replays the log, which has one transfer on each line. */
  function recover(): void {
    // A crash can cut off the last line, or leave zeros in place of unsynced data.
    const [saved] = Buffer.from(node.disk.contents()).toString().split('\0');
    const intact = saved.slice(0, saved.lastIndexOf('\n') + 1);
    node.disk.truncate(Buffer.byteLength(intact));
    for (const line of intact.split('\n').slice(0, -1)) apply(JSON.parse(line));
  }

  function apply({ tx, from, to, amount }: Transfer): void {
    const isCovered = negativeBalances || balances[from] >= amount;
    if (isCovered) {
      balances[from] -= amount;
      balances[to] += amount;
    }
    results.set(tx, isCovered ? 'applied' : 'refused');
    // This is an invariant of our own, which Touchstone checks.
    node.record('assert', { name: 'no overdraft', ok: negativeBalances || balances[from] >= 0, account: from });
  }

  function transfer({ tx, from, to, amount }: Transfer): Reply {
    if (!Object.hasOwn(balances, from) || !Object.hasOwn(balances, to)) {
      return { type: 'error', code: NO_SUCH_ACCOUNT, text: 'no such account' };
    }
    if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0) {
      return { type: 'error', code: MALFORMED_REQUEST, text: 'expected a tx and a positive amount' };
    }
    if (!results.has(tx)) {
      node.disk.append(Buffer.from(`${JSON.stringify({ tx, from, to, amount })}\n`));
      apply({ tx, from, to, amount });
    }
    return { type: 'transfer_ok', result: results.get(tx)! };
  }

  function execute(body: Request['body']): Reply {
    if (body.type === 'transfer') return transfer(body);
    if (body.type === 'read') return { type: 'read_ok', balances: { ...balances } };
    if (!Object.hasOwn(balances, body.account))
      return { type: 'error', code: NO_SUCH_ACCOUNT, text: 'no such account' };
    return { type: 'balance_ok', balance: balances[body.account] };
  }

  function handle(request: Request): void {
    if (node.id !== primary) {
      node.send(primary, { type: 'forward', request });
      return;
    }
    const reply = execute(request.body);
    // Even a read must wait, because it may reflect a transfer that is not durable yet.
    node.disk.sync((error) => {
      if (error !== undefined) throw new Error(`cannot sync the log: ${error}`);
      node.reply(request, reply);
    });
  }

  recover();

  node.state(() => ({ balances, results }));

  return {
    transfer: handle,
    balance: handle,
    read: handle,
    forward: ({ body }) => handle(body.request),
  };
});
