import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../hosts/node-api/program.js';
import { createInboundChannels } from './channels.js';
import type { SnapshotBankConfig } from './config.js';
import { createSnapshotRecorder } from './snapshots.js';
import { createNodeVectorClock } from './vector-clock.js';

/** The message types that travel through channels. In manual mode they wait there until a client requests a receive. */
const CHANNEL_MESSAGE_TYPES = ['Transfer', 'SnapshotToken'];

/** The reference implementation of a bank node. See specs/snapshot-bank/README.md. */
export const program: NodeProgram<SnapshotBankConfig> = (node, config) => {
  let balance = config.balances[node.id]!;
  let version = 0;
  const clock = createNodeVectorClock(node);
  const markConsumed = config.manual ? node.keep(CHANNEL_MESSAGE_TYPES) : () => {};
  const seenMsgIds = new Map<string, Set<number>>(node.peers.map((peer) => [peer, new Set()]));
  /** Replies to `send`, by transaction ID. */
  const replies = new Map<string, { to: unknown; amount: unknown; reply: Body }>();
  const lateNodes = new Set(config.late);
  let isMember = false;
  let members = node.peers.filter((peer) => !lateNodes.has(peer));
  /** Unanswered `create` requests, and the peers that have not yet acknowledged this node's `Hello`. */
  let pendingCreates: Message[] = [];
  const pendingHellos = new Set(node.peers);

  const snapshots = createSnapshotRecorder({
    balance: () => balance,
    members: () => members,
    record,
    sendMarkers(to, snapshot) {
      for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
    },
  });
  const channels = createInboundChannels(node, consume);

  /** Advances the vector clock and adds it to an outgoing message. */
  function stamped(body: Body): Body {
    return { ...body, vclock: clock.tick() };
  }

  function record(kind: string, fields: Record<string, unknown>): void {
    node.record(kind, { ...fields, vclock: clock.tick() });
  }

  function join(): void {
    isMember = true;
    record('join', { account: node.id, version, balance });
  }

  /** Changes the balance, increments the version, and reports the event. */
  function changeBalance(kind: string, tx: string, amount: number, delta: number): void {
    const previous = version;
    version += 1;
    balance += delta;
    record(kind, { tx, account: node.id, amount, previous, version, balance });
  }

  /** Processes a message from another node. Returns false for a duplicate. */
  function consume(message: Message): boolean {
    markConsumed(message);
    if (!isNew(message)) return false;
    clock.merge(message);
    if (message.body.type === 'Transfer') onTransfer(message);
    else snapshots.onMarker(message.body.snapshot as string, message.src);
    return true;
  }

  function isNew({ src, body }: Message): boolean {
    const ids = seenMsgIds.get(src)!;
    if (ids.has(body.msg_id!)) return false;
    ids.add(body.msg_id!);
    return true;
  }

  function onTransfer({ src, body }: Message): void {
    const { amount, tx } = body as Body & { amount: number; tx: string };
    changeBalance('credit', tx, amount, amount);
    snapshots.onTransfer(src, amount, tx);
  }

  function onArrival(message: Message): void {
    if (config.manual) channels.put(message);
    else consume(message);
  }

  function transfer(to: string, amount: number, tx: string): Body {
    if (amount > balance) {
      return { type: 'send_ok', result: 'refused', tx, account: node.id, version, balance };
    }
    changeBalance('debit', tx, amount, -amount);
    node.send(to, stamped({ type: 'Transfer', amount, tx }));
    return { type: 'send_ok', result: 'applied', tx, account: node.id, previous: version - 1, version, balance };
  }

  /** Wraps a handler so that it rejects requests until this node has joined. */
  function whenMember(handler: (message: Message) => void): (message: Message) => void {
    return (message) => {
      if (isMember) handler(message);
      else node.reply(message, errorBody('temporarilyUnavailable', `${node.id} has not been created yet`));
    };
  }

  function whenManual(handler: (message: Message) => void): (message: Message) => void {
    return whenMember((message) => {
      if (config.manual) handler(message);
      else node.reply(message, errorBody('notSupported', 'this request requires manual: true in the configuration'));
    });
  }

  const state = () => ({ account: node.id, version, balance });

  if (!lateNodes.has(node.id)) join();
  return {
    create(message) {
      if (isMember && pendingCreates.length === 0) return node.reply(message, { type: 'create_ok', result: 'created' });
      pendingCreates.push(message);
      if (isMember) return;
      join();
      for (const peer of node.peers) node.send(peer, stamped({ type: 'Hello' }));
      if (node.peers.length === 0) finishCreate();
    },
    Hello(message) {
      if (!isNew(message)) return;
      clock.merge(message);
      if (!members.includes(message.src))
        members = node.peers.filter((peer) => peer === message.src || members.includes(peer));
      node.reply(message, stamped({ type: 'Hello_ok' }));
    },
    Hello_ok(message) {
      clock.merge(message);
      if (pendingHellos.delete(message.src) && pendingHellos.size === 0) finishCreate();
    },
    Transfer: onArrival,
    SnapshotToken: onArrival,
    send: whenMember((message) => {
      const { to, amount, tx } = message.body as Body & { to: string; amount: number; tx: string };
      if (typeof tx !== 'string' || tx === '') {
        return node.reply(message, errorBody('malformedRequest', 'a transfer needs a tx'));
      }
      if (!Number.isSafeInteger(amount) || amount <= 0) {
        return node.reply(message, errorBody('malformedRequest', 'the amount must be a positive integer'));
      }
      if (!members.includes(to)) {
        return node.reply(message, errorBody('nodeNotFound', `${node.id} has no channel to ${to}`));
      }
      const entry = replies.get(tx) ?? { to, amount, reply: transfer(to, amount, tx) };
      if (entry.to !== to || entry.amount !== amount) {
        return node.reply(
          message,
          errorBody('malformedRequest', `transaction ID ${tx} is already used by a different transfer`),
        );
      }
      replies.set(tx, entry);
      node.reply(message, entry.reply);
    }),
    balance: (message) => node.reply(message, { type: 'balance_ok', result: 'read', ...state() }),
    receive: whenManual((message) => {
      const from = message.body.from as string | undefined;
      if (from !== undefined && !members.includes(from)) {
        return node.reply(message, errorBody('nodeNotFound', `there is no channel from ${from} to ${node.id}`));
      }
      const taken = channels.take(from);
      if (taken === undefined) {
        const text = from === undefined ? 'no message is waiting' : `no message from ${from} is waiting`;
        return node.reply(message, errorBody('preconditionFailed', text));
      }
      const { type, vclock: _vclock, msg_id: _msgId, ...content } = taken.body;
      node.reply(message, {
        ...content,
        type: 'receive_ok',
        result: 'received',
        from: taken.src,
        message: type,
        ...state(),
      });
    }),
    receiveAll: whenManual((message) => {
      channels.drain(() => node.reply(message, { type: 'receiveAll_ok', result: 'received' }));
    }),
    keep: whenManual((message) => {
      channels.stopDraining(() => node.reply(message, { type: 'keep_ok', result: 'kept' }));
    }),
    snapshot: whenMember((message) => {
      const { snapshot } = message.body;
      if (typeof snapshot !== 'string' || snapshot === '') {
        return node.reply(message, errorBody('malformedRequest', 'a snapshot needs a name'));
      }
      if (snapshots.begin(snapshot)) node.reply(message, { type: 'snapshot_ok', result: 'begun', snapshot });
      else node.reply(message, errorBody('keyAlreadyExists', `snapshot ${snapshot} already exists`));
    }),
    collect: whenMember((message) => {
      const part = snapshots.localSnapshot(message.body.snapshot as string | undefined);
      if (part === undefined)
        node.reply(message, errorBody('temporarilyUnavailable', 'the snapshot is not complete at this node'));
      else node.reply(message, { type: 'collect_ok', result: 'collected', account: node.id, ...part });
    }),
    dump(message) {
      const isPast = ((message.body.after ?? '') as string) >= node.id;
      node.reply(message, { type: 'dump_ok', accounts: isPast ? [] : [state()], more: false });
    },
    outcome(message) {
      const tx = message.body.tx as string;
      const result = replies.get(tx)?.reply.result;
      const outcome = result === undefined ? 'unknown' : result === 'applied' ? 'applied' : 'never';
      node.reply(message, { type: 'outcome_ok', tx, outcome });
    },
  } satisfies Handlers;

  function finishCreate(): void {
    for (const request of pendingCreates) node.reply(request, { type: 'create_ok', result: 'created' });
    pendingCreates = [];
  }
};
