import { ERROR_CODES } from '../../../src/history/error-codes.js';
import { traitsOf } from '../../../src/history/traits.js';
import { createMemoryDisk } from '../../../src/hosts/node-api/memory-disk.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { Handlers, NodeContext, NodeProgram } from '../../../src/hosts/node-api/program.js';
import type { System } from '../../../src/system/system.js';

/** A request from a client or from the harness, which a saboteur has intercepted. */
interface InterceptedRequest {
  body: Body;
  /** Counts the clients' requests at all nodes, from 1. It is 0 for a request of the harness. */
  ordinal: number;
  isRead: boolean;
  /** Equal for reads of the same data at the same node. In a system without reads, it is equal for equal requests. */
  readKey: string | undefined;
  /** Passes the request to the correct node. `onReply` gets the reply, and by default sends it to the client. */
  execute(onReply?: (reply: Body) => void): void;
  /** Passes a copy of the request to the correct node, and discards the reply. */
  executeAgain(): void;
  reply(body: Body): void;
  /** Replaces every node with one that has just started on an empty disk. */
  wipeCluster(): void;
}

/** Creates the handler of all requests of one run. `operations` is the length of the workload. */
export type Saboteur = (operations: number) => (request: InterceptedRequest) => void;

/** Most saboteurs behave correctly for this many requests, so that they cannot be caught merely for never working. */
const GRACE = 20;
const REPEAT_DELAY = 10;

/** Ways to break any system. They know only which requests are reads. */
export const SABOTEURS = {
  'loses all state': (operations) => (request) => {
    if (request.ordinal === Math.floor(operations / 2)) request.wipeCluster();
    request.execute();
  },

  'loses all state after the last operation': (operations) => (request) =>
    request.execute((reply) => {
      request.reply(reply);
      if (request.ordinal === operations) request.wipeCluster();
    }),

  'answers only with errors': () => (request) =>
    request.ordinal === 0 ? request.execute() : request.reply(UNAVAILABLE),

  'answers writes only with errors': () => (request) =>
    request.ordinal === 0 || request.isRead ? request.execute() : request.reply(UNAVAILABLE),

  'acknowledges without effect'() {
    const acknowledgments = new Map<string, Body>();
    return (request) => {
      const { body, ordinal, isRead } = request;
      const earlier = acknowledgments.get(body.type);
      if (ordinal > GRACE && !isRead && earlier !== undefined) {
        const echoed = Object.entries(body).filter(([field]) => field !== 'type' && field in earlier);
        return request.reply({ ...earlier, ...Object.fromEntries(echoed) });
      }
      request.execute((reply) => {
        if (reply.type !== 'error' && reply.result !== 'refused') acknowledgments.set(body.type, reply);
        request.reply(reply);
      });
    };
  },

  'truncates replies'() {
    let isActive = false;
    return (request) => {
      isActive ||= request.ordinal > GRACE;
      request.execute((reply) => request.reply(isActive && reply.type !== 'error' ? truncate(reply) : reply));
    };
  },

  'serves old replies'() {
    const replies = new Map<string, Body>();
    return (request) => {
      const { readKey, ordinal } = request;
      if (readKey === undefined) return request.execute();
      if (replies.has(readKey)) return request.reply(replies.get(readKey)!);
      request.execute((reply) => {
        if (ordinal > GRACE && reply.type !== 'error') replies.set(readKey, reply);
        request.reply(reply);
      });
    };
  },

  'repeats a write late'() {
    const writes: InterceptedRequest[] = [];
    return (request) => {
      while (writes.length > 0 && writes[0]!.ordinal + REPEAT_DELAY <= request.ordinal) writes.shift()!.executeAgain();
      request.execute((reply) => {
        if (request.ordinal > 0 && !request.isRead && reply.type !== 'error') writes.push(request);
        request.reply(reply);
      });
    };
  },
} satisfies Record<string, Saboteur>;

/** Forgets each request as soon as it has replied. Only a check that allows reads of any age can miss this. */
export const storesNothing: Saboteur = () => (request) =>
  request.execute((reply) => {
    request.reply(reply);
    request.wipeCluster();
  });

/** Acknowledges every request of one type, whose reply must have no fields, and executes none of them. */
export const discardsRequests =
  (type: string): Saboteur =>
  () =>
  (request) =>
    request.body.type === type ? request.reply({ type: `${type}_ok` }) : request.execute();

export const UNAVAILABLE = { type: 'error', code: ERROR_CODES.temporarilyUnavailable.code };

/** Removes the last entry of each list or map in a reply. A reply without any loses its last field. */
function truncate({ type, ...fields }: Body): Body {
  const isCollection = (value: unknown): value is object => typeof value === 'object' && value !== null;
  const shorten = (value: object) =>
    Array.isArray(value) ? value.slice(0, -1) : Object.fromEntries(Object.entries(value).slice(0, -1));
  if (!Object.values(fields).some(isCollection)) return { type, ...shorten(fields) };
  const entries = Object.entries(fields).map(([name, value]) => [name, isCollection(value) ? shorten(value) : value]);
  return { type, ...Object.fromEntries(entries) };
}

/** The IDs of repeated requests start here, above those of any client. */
const FIRST_REPEATED_MSG_ID = 1e6;

/** Returns a program for all nodes of one run, in which `intercept` stands between the clients and `correct`. */
export function sabotageProgram(
  system: System,
  correct: NodeProgram<never>,
  intercept: ReturnType<Saboteur>,
): NodeProgram<never> {
  const { harness } = traitsOf(system.spec);
  const writes = system.spec.promises!.flatMap(({ by }) => by);
  const finalReads = (system.finalRead?.operations ?? []).filter((name) => !writes.includes(name));
  const reads = [system.standardMix?.read ?? [], finalReads].flat();
  /** What to do with the reply to each request, by its sender and msg_id. Any node may send that reply. */
  const awaited = new Map<string, (reply: Body) => void>();
  const wipes = new Map<string, () => void>();
  let requests = 0;
  let repeatedMsgId = FIRST_REPEATED_MSG_ID;

  function readKeyOf(node: string, { msg_id: _msgId, ...request }: Body): string | undefined {
    if (reads.length === 0) return JSON.stringify(request);
    if (!reads.includes(request.type)) return undefined;
    // The other fields belong to the client's session, such as its clock.
    const { properties = {} } = system.operations[request.type]!.arguments as { properties?: object };
    return JSON.stringify([node, request.type, ...Object.keys(properties).map((name) => request[name])]);
  }

  const program: NodeProgram<never> = (node, config) => {
    let handlers: Handlers;
    let generation = 0;

    function send(dest: string, body: Body): number {
      const { in_reply_to: inReplyTo, ...reply } = body;
      const onReply = awaited.get(`${dest} ${inReplyTo}`);
      if (onReply === undefined) return node.send(dest, body);
      onReply(reply as Body);
      return 0;
    }

    function start(disk: NodeContext['disk']): void {
      const own = ++generation;
      const whileCurrent = (action: () => void) => () => own === generation && action();
      const context: NodeContext = {
        ...node,
        send,
        reply: ({ src, body }, reply) => void send(src, { ...reply, in_reply_to: body.msg_id! }),
        after: (ms, action) => node.after(ms, whileCurrent(action)),
        disk: { ...disk, sync: (done) => disk.sync((error) => whileCurrent(() => done(error))()) },
      };
      handlers = correct(context, config);
    }

    function execute(message: Message, onReply: (reply: Body) => void): void {
      awaited.set(`${message.src} ${message.body.msg_id}`, onReply);
      handlers[message.body.type]!(message);
    }

    function receive(message: Message): void {
      const { src, body } = message;
      if (src === node.id || node.peers.includes(src)) return handlers[body.type]!(message);
      const reply = (fields: Body) => node.reply(message, fields);
      intercept({
        body,
        ordinal: src === harness ? 0 : ++requests,
        isRead: reads.includes(body.type),
        readKey: readKeyOf(node.id, body),
        execute: (onReply = reply) => execute(message, onReply),
        executeAgain: () => execute({ ...message, body: { ...body, msg_id: repeatedMsgId++ } }, () => {}),
        reply,
        wipeCluster() {
          for (const wipe of wipes.values()) wipe();
        },
      });
    }

    start(node.disk);
    wipes.set(node.id, () => start(createMemoryDisk((done) => void node.after(0, done))));
    return Object.fromEntries(Object.keys(handlers!).map((type) => [type, receive]));
  };
  return Object.assign(program, correct.features && { features: correct.features });
}
