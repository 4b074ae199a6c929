// A node for snapshot-bank, which specs/snapshot-bank/README.md specifies.
// For a Chandy-Lamport snapshot, it records its balance first, and then the transfers in flight on each incoming channel.
import {
  type BodyOf,
  type Handlers,
  type Message,
  type SnapshotBankProtocol as Protocol,
  type ReplyOf,
  serve,
} from 'touchstone/node';
import { type ChannelMessage, createChannels } from './channels.mts';

type PeerBody = BodyOf<Protocol, 'Transfer' | 'SnapshotToken' | 'Hello' | 'Hello_ok'>;

interface Transfer {
  tx: string;
  amount: number;
}

interface Snapshot {
  balance: number;
  isInitiator: boolean;
  /** The transfers that were in flight, by sender. */
  inFlight: Map<string, Transfer[]>;
  /** The senders whose marker has not been consumed yet. */
  open: Set<string>;
}

const NODE_NOT_FOUND = 1;
const NOT_SUPPORTED = 10;
const TEMPORARILY_UNAVAILABLE = 11;
const MALFORMED_REQUEST = 12;
const ALREADY_EXISTS = 21;
const PRECONDITION_FAILED = 22;

const error = (code: number, text: string) => ({ type: 'error', code, text }) as const;
const sumOf = (transfers: Transfer[]) => transfers.reduce((sum, { amount }) => sum + amount, 0);

serve<Protocol>((node, config): Handlers<Protocol> => {
  /** The nodes that have joined. */
  const members = new Set([node.id, ...node.peers].filter((id) => !config.late.includes(id)));
  /** The nodes that have not acknowledged our Hello yet, and the requests that wait for them. */
  const awaitedPeers = new Set<string>();
  const createRequests: Message<BodyOf<Protocol, 'create'>>[] = [];
  /** Every transfer that a client has requested here, by tx. */
  const transfers = new Map<string, { to: string; amount: number; reply: ReplyOf<Protocol, 'send'> }>();
  const snapshots = new Map<string, Snapshot>();
  /** The names of the snapshots that are complete here, in the order of completion. */
  const completed: string[] = [];
  /** "NODE MSG_ID" of every consumed message. */
  const consumedIds = new Set<string>();
  const vclock: Record<string, number> = { [node.id]: 0 };
  const account = { account: node.id, version: 0, balance: config.balances[node.id] };
  const channels = config.manual ? createChannels(node, consume) : undefined;

  /** Advances the vector clock, as every local event and every message to another node must. */
  function tick(): Record<string, number> {
    vclock[node.id] += 1;
    return { ...vclock };
  }

  /** Merges the clock of a message from another node. Returns false if the message is a duplicate. */
  function accept({ src, body }: Message<PeerBody>): boolean {
    for (const [id, count] of Object.entries(body.vclock ?? {})) vclock[id] = Math.max(vclock[id] ?? 0, count);
    const key = `${src} ${body.msg_id}`;
    if (consumedIds.has(key)) return false;
    consumedIds.add(key);
    return true;
  }

  /** Returns the previous version. */
  function changeBalance(kind: 'debit' | 'credit', { tx, amount }: Transfer): number {
    const previous = account.version;
    account.version += 1;
    account.balance += kind === 'credit' ? amount : -amount;
    node.record(kind, { tx, amount, previous, ...account, vclock: tick() });
    return previous;
  }

  function recordState(name: string, isInitiator: boolean): void {
    const { balance } = account;
    node.record('record', { snapshot: name, balance, vclock: tick() });
    const others = node.peers.filter((peer) => members.has(peer));
    const inFlight = new Map(others.map((peer): [string, Transfer[]] => [peer, []]));
    snapshots.set(name, { balance, isInitiator, inFlight, open: new Set(others) });
    for (const peer of others) node.send(peer, { type: 'SnapshotToken', snapshot: name, vclock: tick() });
    if (others.length === 0) completed.push(name);
  }

  function closeChannel(name: string, from: string): void {
    const { inFlight, open } = snapshots.get(name)!;
    open.delete(from);
    if (open.size === 0) completed.push(name);
    const recorded = inFlight.get(from)!;
    const txs = recorded.map(({ tx }) => tx);
    node.record('channel', { snapshot: name, from, amount: sumOf(recorded), transfers: txs, vclock: tick() });
  }

  /** Processes a transfer or a marker. Returns false if it is a duplicate. */
  function consume(message: ChannelMessage): boolean {
    if (!accept(message)) return false;
    const { src, body } = message;
    if (body.type === 'Transfer') {
      changeBalance('credit', body);
      for (const { inFlight, open } of snapshots.values()) {
        if (open.has(src)) inFlight.get(src)!.push(body);
      }
    } else {
      if (!snapshots.has(body.snapshot)) recordState(body.snapshot, false);
      closeChannel(body.snapshot, src);
    }
    return true;
  }

  function send({ tx, to, amount }: BodyOf<Protocol, 'send'>): ReplyOf<Protocol, 'send'> {
    if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0) {
      return error(MALFORMED_REQUEST, 'expected a tx and a positive amount');
    }
    if (to === node.id || !members.has(to)) return error(NODE_NOT_FOUND, `${to} is not another node that has joined`);
    const transfer = transfers.get(tx) ?? { to, amount, reply: sendMoney(to, { tx, amount }) };
    transfers.set(tx, transfer);
    const isSame = transfer.to === to && transfer.amount === amount;
    return isSame ? transfer.reply : error(MALFORMED_REQUEST, `another transfer has used tx ${tx}`);
  }

  function sendMoney(to: string, { tx, amount }: Transfer): ReplyOf<Protocol, 'send'> {
    if (account.balance < amount) return { type: 'send_ok', result: 'refused', tx, ...account };
    const previous = changeBalance('debit', { tx, amount });
    node.send(to, { type: 'Transfer', tx, amount, vclock: tick() });
    return { type: 'send_ok', result: 'applied', tx, previous, ...account };
  }

  function startSnapshot({ snapshot: name }: BodyOf<Protocol, 'snapshot'>): ReplyOf<Protocol, 'snapshot'> {
    if (typeof name !== 'string' || name === '') return error(MALFORMED_REQUEST, 'expected the name of a snapshot');
    if (!snapshots.has(name)) recordState(name, true);
    if (!snapshots.get(name)!.isInitiator) return error(ALREADY_EXISTS, `another node has started ${name}`);
    return { type: 'snapshot_ok', result: 'begun', snapshot: name };
  }

  function collect(request: BodyOf<Protocol, 'collect'>): ReplyOf<Protocol, 'collect'> {
    const name = request.snapshot ?? completed.at(-1) ?? '';
    if (!completed.includes(name)) return error(TEMPORARILY_UNAVAILABLE, 'the snapshot is not complete here');
    const { balance, inFlight } = snapshots.get(name)!;
    const amounts = [...inFlight].map(([from, recorded]) => ({ from, amount: sumOf(recorded) }));
    return { type: 'collect_ok', result: 'collected', snapshot: name, account: node.id, balance, channels: amounts };
  }

  function receive({ from }: BodyOf<Protocol, 'receive'>): ReplyOf<Protocol, 'receive'> {
    if (channels === undefined) return notManual;
    const message = channels.receive(from);
    if (message === undefined) return error(PRECONDITION_FAILED, 'no message is waiting');
    const { src, body } = message;
    const content = body.type === 'Transfer' ? { tx: body.tx, amount: body.amount } : { snapshot: body.snapshot };
    return { type: 'receive_ok', result: 'received', message: body.type, from: src, ...content, ...account };
  }

  function drain(request: Message<BodyOf<Protocol, 'receiveAll' | 'keep'>>): void {
    if (!hasJoined()) node.reply(request, notJoined);
    else if (channels === undefined) node.reply(request, notManual);
    else channels.drain(request);
  }

  function replyToCreates(): void {
    if (awaitedPeers.size > 0) return;
    for (const request of createRequests.splice(0)) node.reply(request, { type: 'create_ok', result: 'created' });
  }

  const hasJoined = () => members.has(node.id);
  const notJoined = error(TEMPORARILY_UNAVAILABLE, 'this node has not joined yet');
  const notManual = error(NOT_SUPPORTED, 'this node consumes messages as they arrive');

  if (hasJoined()) node.record('join', { ...account, vclock: tick() });

  node.state(() => ({ balance: account.balance, vclock, snapshots }));

  return {
    // Messages from other nodes.
    Transfer: channels?.enqueue ?? consume,
    SnapshotToken: channels?.enqueue ?? consume,
    Hello(message) {
      if (!accept(message)) return;
      members.add(message.src);
      node.reply(message, { type: 'Hello_ok', vclock: tick() });
    },
    Hello_ok(message) {
      if (!accept(message)) return;
      awaitedPeers.delete(message.src);
      replyToCreates();
    },

    // Requests from clients.
    create(request) {
      createRequests.push(request);
      if (!hasJoined()) {
        members.add(node.id);
        node.record('join', { ...account, vclock: tick() });
        for (const peer of node.peers) {
          awaitedPeers.add(peer);
          node.send(peer, { type: 'Hello', vclock: tick() });
        }
      }
      replyToCreates();
    },
    balance: (request) => node.reply(request, { type: 'balance_ok', result: 'read', ...account }),
    send: (request) => node.reply(request, hasJoined() ? send(request.body) : notJoined),
    snapshot: (request) => node.reply(request, hasJoined() ? startSnapshot(request.body) : notJoined),
    collect: (request) => node.reply(request, hasJoined() ? collect(request.body) : notJoined),
    receive: (request) => node.reply(request, hasJoined() ? receive(request.body) : notJoined),
    receiveAll: drain,
    keep: drain,

    // The harness sends these at the end of a run.
    dump(request) {
      const accounts = request.body.after === undefined ? [{ ...account }] : [];
      node.reply(request, { type: 'dump_ok', accounts, more: false });
    },
    outcome(request) {
      const { tx } = request.body;
      const reply = transfers.get(tx)?.reply;
      const outcome = reply?.type !== 'send_ok' ? 'unknown' : reply.result === 'applied' ? 'applied' : 'never';
      node.reply(request, { type: 'outcome_ok', tx, outcome });
    },
  };
});
