// A node for mutex-ledger, which specs/mutex-ledger/README.md specifies.
// It appends each transfer to the ledger inside a critical section, which it acquires with Lamport's algorithm.
import {
  type BodyOf,
  type Handlers,
  type Message,
  type MutexLedgerProtocol,
  type ReplyOf,
  serve,
} from 'touchstone/node';
import { createLedger } from './ledger.mts';

type PeerBody = BodyOf<MutexLedgerProtocol, 'REQUEST' | 'REPLY' | 'BLOCK' | 'RELEASE'>;
type TransferReply = ReplyOf<MutexLedgerProtocol, 'transfer'>;

interface Transfer {
  tx: string;
  to: string;
  amount: number;
  /** The requests to answer. There are several if the client retries. */
  requests: Message<BodyOf<MutexLedgerProtocol, 'transfer'>>[];
  reply?: TransferReply;
}

const MALFORMED_REQUEST = 12;
const TRANSACTION_CONFLICT = 30;

serve<MutexLedgerProtocol>((node, config): Handlers<MutexLedgerProtocol> => {
  const ledger = createLedger(node, config);
  /** Every transfer that a client has requested here, by tx. */
  const transfers = new Map<string, Transfer>();
  /** The unfinished transfers. The node requests the lock for the first. */
  const backlog: Transfer[] = [];
  /** The stamp of each node's request for the lock. */
  const queue = new Map<string, number>();
  /** The msg_ids of our REQUESTs that have no reply yet. */
  const awaitedReplies = new Set<number | undefined>();
  const lastMsgIds = new Map<string, number>();
  let state: 'idle' | 'waiting' | 'inside' = 'idle';
  let requestNumber = 0;
  let clock = 0;

  /** Advances the Lamport clock. */
  function tick(received = 0): number {
    clock = Math.max(clock, received) + 1;
    return clock;
  }

  /** Returns the msg_ids. */
  function broadcast(body: PeerBody): number[] {
    return node.peers.map((peer) => node.send(peer, { ...body, clock: tick() }));
  }

  function requestLock(transfer: Transfer): void {
    state = 'waiting';
    requestNumber += 1;
    const stamp = tick();
    queue.set(node.id, stamp);
    node.record('request', { request: requestNumber, clock: stamp, tx: transfer.tx });
    const msgIds = broadcast({ type: 'REQUEST', request: requestNumber, stamp });
    for (const msgId of msgIds) awaitedReplies.add(msgId);
    enterIfAllowed();
  }

  function isFirstInQueue(): boolean {
    const ownStamp = queue.get(node.id)!;
    return [...queue].every(([id, stamp]) => ownStamp < stamp || (ownStamp === stamp && node.id <= id));
  }

  function enterIfAllowed(): void {
    if (state !== 'waiting') return;
    if (awaitedReplies.size > 0) return;
    if (!isFirstInQueue()) return;
    state = 'inside';
    node.record('enter', { request: requestNumber, clock: tick() });
    node.after(config.holdMs, decideAndLeave);
  }

  function decide({ tx, to, amount }: Transfer): TransferReply {
    if (ledger.appliedTransfers.has(tx)) {
      return { type: 'error', code: TRANSACTION_CONFLICT, text: `another account has already used tx ${tx}` };
    }
    const own = ledger.accounts.get(node.id)!;
    if (own.balance < amount) {
      node.record('refuse', { request: requestNumber, tx, ...own });
      return { type: 'transfer_ok', result: 'refused', tx, ...own };
    }
    const block = ledger.createBlock(tx, to, amount);
    const legs = ledger.append(block);
    broadcast({ type: 'BLOCK', ...block });
    return { type: 'transfer_ok', result: 'applied', tx, account: node.id, legs };
  }

  function decideAndLeave(): void {
    const transfer = backlog.shift()!;
    transfer.reply = decide(transfer);
    state = 'idle';
    queue.delete(node.id);
    node.record('leave', { request: requestNumber, clock: tick() });
    broadcast({ type: 'RELEASE', request: requestNumber });
    for (const request of transfer.requests) node.reply(request, transfer.reply);
    if (backlog.length > 0) requestLock(backlog[0]);
  }

  /** Advances the clock for a message from another node. Returns false if the message is a duplicate. */
  function accept({ src, body }: Message<PeerBody>): boolean {
    tick(body.clock ?? (body.type === 'REQUEST' ? body.stamp : 0));
    const msgId = body.msg_id ?? 0;
    if (msgId <= (lastMsgIds.get(src) ?? 0)) return false;
    lastMsgIds.set(src, msgId);
    return true;
  }

  node.state(() => ({ state, clock, queue, awaitedReplies, backlog: backlog.length }));

  return {
    // Messages from other nodes.
    REQUEST(message) {
      if (!accept(message)) return;
      queue.set(message.src, message.body.stamp);
      node.reply(message, { type: 'REPLY', clock: tick() });
    },
    REPLY(message) {
      if (!accept(message)) return;
      awaitedReplies.delete(message.body.in_reply_to);
      enterIfAllowed();
    },
    BLOCK(message) {
      if (!accept(message)) return;
      const { height, prev, hash, from, to, amount, tx } = message.body;
      ledger.receive({ height, prev, hash, from, to, amount, tx });
    },
    RELEASE(message) {
      if (!accept(message)) return;
      queue.delete(message.src);
      enterIfAllowed();
    },

    // Requests from clients.
    transfer(request) {
      const { tx, to, amount } = request.body;
      const hasTx = typeof tx === 'string' && tx !== '';
      const hasAmount = Number.isInteger(amount) && amount > 0;
      if (!hasTx || !hasAmount || !node.peers.includes(to)) {
        node.reply(request, { type: 'error', code: MALFORMED_REQUEST, text: 'invalid transfer' });
        return;
      }
      const earlier = transfers.get(tx);
      if (earlier === undefined) {
        const transfer = { tx, to, amount, requests: [request] };
        transfers.set(tx, transfer);
        backlog.push(transfer);
        if (state === 'idle') requestLock(transfer);
      } else if (earlier.to !== to || earlier.amount !== amount) {
        node.reply(request, { type: 'error', code: MALFORMED_REQUEST, text: `another transfer has used tx ${tx}` });
      } else if (earlier.reply === undefined) {
        earlier.requests.push(request);
      } else {
        node.reply(request, earlier.reply);
      }
    },
    balance(request) {
      node.reply(request, { type: 'balance_ok', result: 'read', ...ledger.accounts.get(node.id)! });
    },

    // The harness sends these at the end of a run.
    dump(request) {
      const { after = '' } = request.body;
      const accounts = [...ledger.accounts.values()].filter(({ account }) => account > after);
      node.reply(request, { type: 'dump_ok', accounts, more: false });
    },
    outcome(request) {
      const { tx } = request.body;
      const isApplied = ledger.appliedTransfers.has(tx);
      const isDecided = transfers.get(tx)?.reply !== undefined;
      const outcome = isApplied ? 'applied' : isDecided ? 'never' : 'unknown';
      node.reply(request, { type: 'outcome_ok', tx, outcome });
    },
  };
});
