// A node for branch-bank, which specs/branch-bank/README.md specifies.
// A client's request or another branch's write waits until this branch has applied all the writes that it depends on.
import {
  type BodyOf,
  type Handlers,
  type Message,
  type BranchBankProtocol as Protocol,
  type ReplyOf,
  serve,
} from 'touchstone/node';

type Kind = 'deposit' | 'withdraw';
/** The branch that accepted a write, and the write's sequence number there. */
type WriteId = [by: string, seq: number];
type WriteRequest = BodyOf<Protocol, Kind>;
type RemoteWrite = BodyOf<Protocol, `propagate_${Kind}`>;
type Incoming = Message<BodyOf<Protocol, 'query'> | WriteRequest | RemoteWrite>;

interface Transaction {
  kind: Kind;
  amount: number;
  /** A refused withdrawal has none. */
  write?: WriteId;
  /** A repeated request gets the same reply. */
  reply?: ReplyOf<Protocol, Kind>;
}

const ACCOUNT = 'joint';
const MALFORMED_REQUEST = 12;
/** To one branch at a time. */
const MAX_RETRANSMITTED_WRITES = 4;

serve<Protocol>((node, config): Handlers<Protocol> => {
  /** The version vector: for each branch, how many of its writes are applied here. */
  const writes: Record<string, number> = {};
  /** By tx. */
  const transactions = new Map<string, Transaction>();
  const waiting: Incoming[] = [];
  let unacknowledged: { branch: string; write: RemoteWrite; sentAt: number }[] = [];
  let balance = config.initialBalance;
  let clock = 0;

  /** Advances the Lamport clock. */
  function tick(received = 0): number {
    clock = Math.max(clock, received) + 1;
    return clock;
  }

  const readAccount = () => ({ account: ACCOUNT, balance, seen: { ...writes } });
  const hasApplied = ([by, seq]: WriteId) => seq <= (writes[by] ?? 0);

  function isReady({ body }: Incoming): boolean {
    const dependencies = [...Object.entries(body.seen ?? {}), ...((body.also ?? []) as WriteId[])];
    return dependencies.every(hasApplied);
  }

  function apply([by, seq]: WriteId, kind: Kind, tx: string, amount: number): void {
    const change = kind === 'deposit' ? amount : -amount;
    balance += change;
    writes[by] = seq;
    transactions.set(tx, { kind, amount, write: [by, seq] });
    node.record('apply', { by, seq, tx, account: ACCOUNT, change, balance });
  }

  /** Applies a client's write, and sends it to every other branch. */
  function accept({ type: kind, tx, amount, request }: WriteRequest): void {
    const seen = { ...writes };
    const seq = (writes[node.id] ?? 0) + 1;
    apply([node.id, seq], kind, tx, amount);
    const write: RemoteWrite = { type: `propagate_${kind}`, by: node.id, seq, tx, amount, balance, seen, request };
    for (const branch of node.peers) {
      unacknowledged.push({ branch, write, sentAt: node.now() });
      node.send(branch, { ...write, clock: tick() });
    }
  }

  function retransmit(): void {
    for (const peer of node.peers) {
      const oldest = unacknowledged.filter(({ branch }) => branch === peer).slice(0, MAX_RETRANSMITTED_WRITES);
      for (const { write, sentAt } of oldest) {
        const waitedMs = (node.now() - sentAt) / 1e6;
        if (waitedMs >= config.retransmitMs) node.send(peer, { ...write, clock: tick() });
      }
    }
    node.after(config.retransmitMs, retransmit);
  }

  function onAcknowledgment({ src, body }: Message<{ seq: number }>): void {
    unacknowledged = unacknowledged.filter(({ branch, write }) => branch !== src || write.seq !== body.seq);
  }

  function serveWrite(request: WriteRequest): ReplyOf<Protocol, Kind> {
    const { type: kind, tx, amount } = request;
    if (!transactions.has(tx)) {
      if (kind === 'deposit' || amount <= balance) accept(request);
      else transactions.set(tx, { kind, amount });
    }
    const transaction = transactions.get(tx)!;
    if (transaction.kind !== kind || transaction.amount !== amount) {
      return { type: 'error', code: MALFORMED_REQUEST, text: `another transaction has used tx ${tx}` };
    }
    transaction.reply ??= createReply(tx, transaction);
    return transaction.reply;
  }

  function createReply(tx: string, { kind, write }: Transaction): ReplyOf<Protocol, Kind> {
    if (write === undefined) return { type: 'withdraw_ok', result: 'refused', tx, ...readAccount() };
    return { type: `${kind}_ok`, result: 'applied', tx, write, ...readAccount() };
  }

  function serveRemoteWrite({ type, by, seq, tx, amount }: RemoteWrite): ReplyOf<Protocol, RemoteWrite['type']> {
    const kind = type === 'propagate_deposit' ? 'deposit' : 'withdraw';
    if (!hasApplied([by, seq])) apply([by, seq], kind, tx, amount);
    return { type: `${type}_ok`, by, seq };
  }

  /** Serves the waiting messages that are ready, in the order of arrival. */
  function serveReady(): void {
    while (waiting.some(isReady)) {
      const [message] = waiting.splice(waiting.findIndex(isReady), 1);
      const { body } = message;
      if (body.type === 'query') node.reply(message, { type: 'query_ok', result: 'read', ...readAccount() });
      else if (body.type === 'deposit' || body.type === 'withdraw') node.reply(message, serveWrite(body));
      else node.reply(message, serveRemoteWrite(body));
    }
  }

  function onRequest(message: Message<BodyOf<Protocol, 'query' | Kind>>): void {
    const { src: from, body } = message;
    node.record('receive', { clock: tick(body.clock), interface: body.type, from, request: body.request });
    if (body.type !== 'query' && !isWellFormed(body)) {
      node.reply(message, { type: 'error', code: MALFORMED_REQUEST, text: 'expected a tx and a positive amount' });
      return;
    }
    waiting.push(message);
    serveReady();
    if (waiting.includes(message)) node.record('hold', { interface: body.type, from });
  }

  function onRemoteWrite(message: Message<RemoteWrite>): void {
    const { type, by, seq, request } = message.body;
    node.record('receive', { clock: tick(message.body.clock), interface: type, from: message.src, by, seq, request });
    waiting.push(message);
    serveReady();
  }

  retransmit();

  node.state(() => ({ balance, writes, waiting: waiting.length, unacknowledged: unacknowledged.length }));

  return {
    // Requests from clients.
    query: onRequest,
    deposit: onRequest,
    withdraw: onRequest,

    // Messages from other branches.
    propagate_deposit: onRemoteWrite,
    propagate_withdraw: onRemoteWrite,
    propagate_deposit_ok: onAcknowledgment,
    propagate_withdraw_ok: onAcknowledgment,

    // The harness sends these at the end of a run.
    dump(request) {
      const version = Object.values(writes).reduce((sum, seq) => sum + seq, 0);
      const accounts = request.body.after === undefined ? [{ version, ...readAccount() }] : [];
      node.reply(request, { type: 'dump_ok', accounts, more: false });
    },
    outcome(request) {
      const { tx } = request.body;
      const isApplied = transactions.get(tx)?.write !== undefined;
      const outcome = isApplied ? 'applied' : transactions.has(tx) ? 'never' : 'unknown';
      node.reply(request, { type: 'outcome_ok', tx, outcome });
    },
  };
});

function isWellFormed({ tx, amount }: WriteRequest): boolean {
  return typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
}
