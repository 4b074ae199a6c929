import type { BankConfig } from '../../../src/banks/bank/config.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../../src/hosts/node-api/program.js';
import {
  type BankEvidence,
  type BankRecord,
  createBankReplica,
  createTransferExecutor,
  recoverBankReplica,
  type TRANSFER_BUGS,
} from './server.js';

export interface PrimaryBankOptions {
  evidence?: BankEvidence;
  /**
   * What the other nodes do with a request. `forward`: pass it to n1. `redirect`: name n1 in an error; n1 then waits for
   * a backup before it replies. `stale`: serve reads from replicas that lag. `session`: the same, but hold the reply to a
   * transfer until their replicas have it.
   */
  backups?: 'forward' | 'redirect' | 'stale' | 'session';
  bug?: (typeof TRANSFER_BUGS)[number] | 'stale-read' | 'split-brain' | 'reads-fail' | 'no-sync' | 'frozen-backup';
}

const PRIMARY = 'n1';
const RESEND_MS = 100;
const MAX_RESENDS = 8;

/** A bank whose primary, n1, orders all transfers and keeps them on its disk. */
export function createPrimaryBank({ evidence = 'none', backups = 'forward', bug }: PrimaryBankOptions = {}) {
  const program: NodeProgram<BankConfig> = (node, config) => {
    const replica = createBankReplica(config, evidence);
    const commit = recoverBankReplica(node, replica);
    const execute = createTransferExecutor(node, replica, commit, bug);
    const hasReplicas = backups !== 'forward' || bug === 'stale-read';
    /** The length of the log that is on the primary's disk, and on each backup's. */
    let durable = 0;
    const copied = new Map(node.peers.map((peer) => [peer, 0]));
    let held: { length: number; send(): void }[] = [];
    const forwarded = new Map<string, Message>();

    function release(length: number): void {
      const due = held.filter((reply) => reply.length <= length);
      held = held.filter((reply) => reply.length > length);
      for (const { send } of due) send();
    }

    function replicate(): void {
      for (const [peer, start] of hasReplicas ? copied : [])
        if (start < durable) node.send(peer, { type: 'copy', start, records: replica.log.slice(start, durable) });
    }

    function whenSafe(send: () => void): void {
      const { length } = replica.log;
      if (bug === 'no-sync') return send();
      node.disk.sync(() => {
        const isNew = length > durable;
        durable = Math.max(durable, length);
        if (isNew && backups !== 'stale') replicate();
        held.push({ length, send });
        release(backups === 'redirect' ? Math.max(...copied.values()) : durable);
      });
    }

    function serve(request: Body, reply: (body: Body) => void): void {
      const replyWhenSafe = (body: Body) => whenSafe(() => reply(body));
      if (request.type === 'transfer') execute(request, replyWhenSafe);
      else replyWhenSafe(bug === 'reads-fail' ? { type: 'error', code: 14, text: 'no reads' } : replica.query(request));
    }

    function onRequest(message: Message): void {
      const { src, body } = message;
      if (node.id === PRIMARY || bug === 'split-brain') return serve(body, (reply) => node.reply(message, reply));
      if (backups === 'redirect') return node.reply(message, { type: 'error', code: 11, leader: PRIMARY });
      if (body.type !== 'transfer' && hasReplicas) return node.reply(message, replica.query(body));
      const key = `${src} ${body.msg_id}`;
      forwarded.set(key, message);
      const forward = (resends: number) => {
        if (!forwarded.has(key) || resends > MAX_RESENDS) return;
        node.send(PRIMARY, { type: 'forward', key, request: body });
        // A transfer is sent only once, so that message loss leaves many of them in doubt.
        if (body.type !== 'transfer' || bug === 'retry-twice') node.after(RESEND_MS, () => forward(resends + 1));
      };
      forward(0);
    }

    function tick(): void {
      if (bug === 'no-sync') node.disk.sync(() => {});
      else whenSafe(() => {});
      replicate();
      node.after(RESEND_MS, tick);
    }
    if (node.id === PRIMARY) tick();

    return {
      ...requestHandlers(onRequest),
      forward: ({ src, body: { key, request } }) =>
        serve(request as Body, (reply) => node.send(src, { type: 'result', key, reply, length: replica.log.length })),
      result({ body: { key, reply, length } }) {
        const request = forwarded.get(String(key));
        if (request === undefined) return;
        forwarded.delete(String(key));
        held.push({
          length: backups === 'session' ? Number(length) : 0,
          send: () => node.reply(request, reply as Body),
        });
        release(replica.log.length);
      },
      copy({ src, body: { start, records } }) {
        const missing =
          Number(start) > replica.log.length ? [] : (records as BankRecord[]).slice(replica.log.length - Number(start));
        for (const record of missing) if (bug !== 'frozen-backup' || replica.log.length < 20) commit(record);
        const { length } = replica.log;
        node.disk.sync(() => node.send(src, { type: 'copied', length }));
        release(length);
      },
      copied({ src, body }) {
        copied.set(src, Math.max(copied.get(src)!, Number(body.length)));
        if (backups === 'redirect') release(Math.max(...copied.values()));
      },
    };
  };
  return Object.assign(program, { features: evidence === 'journal' ? ['journal'] : [] });
}

function requestHandlers(handler: Handlers[string]): Handlers {
  return { transfer: handler, balance: handler, read: handler, journal: handler };
}

/** An eventually consistent bank: every node accepts transfers on its own replica, and gossips its log. */
export const gossipBank: NodeProgram<BankConfig> = (node, config) => {
  const replica = createBankReplica(config, 'none');
  const commit = recoverBankReplica(node, replica);
  const execute = createTransferExecutor(node, replica, commit);
  function gossip(): void {
    const records = [...replica.log];
    node.disk.sync(() => {
      for (const peer of node.peers) node.send(peer, { type: 'gossip', records });
    });
    node.after(2 * RESEND_MS, gossip);
  }
  gossip();
  return {
    ...requestHandlers((message) => {
      const reply = (body: Body) => node.disk.sync(() => node.reply(message, body));
      if (message.body.type === 'transfer') execute(message.body, reply);
      else reply(replica.query(message.body));
    }),
    gossip({ body }) {
      for (const record of body.records as BankRecord[]) if (!replica.stamps.has(record.tx)) commit(record);
    },
  };
};

/** Returns the program with its replies to clients changed. Returning undefined drops a reply. */
export function withReplies(
  program: NodeProgram<BankConfig>,
  change: (reply: Body, client: string) => Body | undefined,
) {
  const changed: NodeProgram<BankConfig> = (node, config) => {
    const reply: typeof node.reply = (request, body) => {
      const sent = change(body, request.src);
      if (sent !== undefined) node.reply(request, sent);
    };
    return program(Object.create(node, { reply: { value: reply } }), config);
  };
  return Object.assign(changed, { features: program.features ?? [] });
}
