import { ERROR_CODES } from '../history/error-codes.js';
import { HARNESS, MAELSTROM_HARNESS, NODE_KINDS } from '../history/event.js';
import { createLazyJson, type LazyJson } from '../history/json/lazy-json.js';
import type { Disk } from './node-api/disk.js';
import type { Body, EventFields, Message } from './node-api/message.js';
import type { Handlers, InitFields, NodeContext, NodeProgram, Timer } from './node-api/program.js';
import { keyedRandom, randomSequence } from './node-api/random.js';

/**
 * What the runtime needs from its host. `seq` numbers messages and local events together, from 1. `seen` is the number
 * of the last delivery, or undefined if the program consumes messages out of order (see NodeContext.keep).
 */
export interface NodeRuntimePorts {
  publish(to: string, body: LazyJson, seq: number, seen: number | undefined): void;
  report(event: LazyJson, seq: number, seen: number | undefined): void;
  /** Captures a body or an event before the program can modify it. The default is `createLazyJson`. */
  capture?(fields: Record<string, unknown>): LazyJson;
  setTimer(ms: number, action: () => void): Timer;
  now(): number;
  /** The seed if `init` has none, as in Maelstrom's systems. The default is 0. */
  fallbackSeed?: number;
  disk: Disk;
  offerState?(describe: () => unknown): void;
}

export interface NodeRuntime {
  /**
   * Passes a message to the program, which may retain it. Call in delivery order, without gaps. Rethrows its errors.
   */
  consume(delivery: number, message: Message): void;
}

/**
 * Runs one incarnation of a node program, identically on every host. The runtime assigns message IDs, handles
 * `init`, and supplies the order evidence.
 */
export function createNodeRuntime(id: string, program: NodeProgram<never>, ports: NodeRuntimePorts): NodeRuntime {
  const capture = ports.capture ?? createLazyJson;
  let seq = 0;
  let lastDelivery = 0;
  /** Message types that the program consumes explicitly. Undefined if it consumes every message on delivery. */
  let deferredTypes: ReadonlySet<string> | undefined;
  const deliveryNumbers = new WeakMap<Message, number>();
  let lastMsgId = 0;
  let timers = 0;
  let handlers: Handlers | undefined;
  const replyCallbacks = createReplyCallbacks();

  function publish(dest: string, body: Body, inReplyTo?: number, msgId = body.msg_id ?? ++lastMsgId): number {
    // Object.assign is ten times faster in V8 than a spread followed by more properties.
    const fullBody: Record<string, unknown> = Object.assign({}, body);
    if (inReplyTo !== undefined) fullBody.in_reply_to = inReplyTo;
    fullBody.msg_id = msgId;
    ports.publish(dest, capture(fullBody), ++seq, seen());
    return msgId;
  }

  // A program may pass on a request and its reply as they arrived. Their msg_ids are then another sender's, and not unique here.
  function send(dest: string, body: Body, onReply?: Handlers[string]): number {
    if (onReply === undefined) return publish(dest, body);
    const msgId = publish(dest, body, undefined, ++lastMsgId);
    replyCallbacks.add(dest, msgId, onReply);
    return msgId;
  }

  function reply(request: Message, body: Body): void {
    const isPassedOn = body.in_reply_to !== undefined;
    publish(request.src, body, request.body.msg_id, isPassedOn ? ++lastMsgId : undefined);
  }

  const seen = () => (deferredTypes === undefined ? lastDelivery : undefined);
  const report = (kind: string, fields?: EventFields) =>
    ports.report(capture(Object.assign({}, fields, { kind })), ++seq, seen());

  /** Reports an input to the program. If Ts-Seen is not sent, `handed` gives the number of deliveries so far. */
  const reportInput = (kind: string, fields: EventFields) =>
    report(kind, deferredTypes === undefined ? fields : { ...fields, handed: lastDelivery });
  const reportConsumed = (delivery: number) => reportInput(NODE_KINDS.recv, { delivery });

  const initReply = (): Body => ({ type: 'init_ok', ...(program.features && { features: program.features }) });

  function initialize(message: Message): void {
    const init = message.body as Body & Pick<InitFields, 'node_ids'> & Partial<InitFields>;
    const random = randomSequence(keyedRandom(init.seed ?? ports.fallbackSeed ?? 0, 'node', id));
    const context: NodeContext = {
      id,
      peers: init.node_ids.filter((other) => other !== id),
      send,
      reply,
      after(ms, action) {
        const timer = ++timers;
        return ports.setTimer(ms, () => {
          reportInput(NODE_KINDS.timer, { timer });
          action();
        });
      },
      now() {
        const ns = ports.now();
        reportInput(NODE_KINDS.now, { ns });
        return ns;
      },
      random,
      record: report,
      state: (describe) => ports.offerState?.(describe),
      keep(types) {
        deferredTypes = new Set(types);
        reportConsumed(lastDelivery);
        return (message) => {
          const delivery = deliveryNumbers.get(message);
          if (delivery === undefined)
            throw new Error(
              `${id} consumed a message (type ${message.body.type}) that it had not deferred with keep()`,
            );
          deliveryNumbers.delete(message);
          reportConsumed(delivery);
        };
      },
      disk: withSyncReports(ports.disk, (fields) => reportInput(NODE_KINDS.synced, fields)),
    };
    handlers = program(context, (init.config ?? {}) as never);
    context.reply(message, initReply());
  }

  return {
    consume(delivery, message) {
      lastDelivery = delivery;
      const { type, msg_id: msgId } = message.body;
      if (deferredTypes?.has(type)) deliveryNumbers.set(message, delivery);
      else if (deferredTypes !== undefined) reportConsumed(delivery);
      // Maelstrom itself sends init from any of its clients.
      if (type === 'init' && (handlers === undefined || message.src === HARNESS || message.src === MAELSTROM_HARNESS)) {
        // The harness resends init until it gets a reply. Initialize only once, but reply every time.
        if (handlers === undefined) initialize(message);
        else publish(message.src, initReply(), msgId);
        return;
      }
      if (handlers === undefined) throw new Error(`${id} received a message (type ${type}) before init`);
      const handler = replyCallbacks.take(message) ?? (Object.hasOwn(handlers, type) ? handlers[type] : undefined);
      if (handler !== undefined) handler(message);
      else if (msgId !== undefined && message.body.in_reply_to === undefined) {
        const text = `${id} has no handler for messages of type ${type}`;
        publish(message.src, { type: 'error', code: ERROR_CODES.notSupported.code, text }, msgId);
      }
    },
  };
}

/** Holds the `onReply` of each unanswered request. */
function createReplyCallbacks() {
  const callbacks = new Map<string, Handlers[string]>();
  return {
    add: (dest: string, msgId: number, onReply: Handlers[string]) => void callbacks.set(`${dest} ${msgId}`, onReply),
    take({ src, body }: Message): Handlers[string] | undefined {
      if (callbacks.size === 0) return undefined;
      const key = `${src} ${body.in_reply_to}`;
      const callback = callbacks.get(key);
      callbacks.delete(key);
      return callback;
    },
  };
}

function withSyncReports(disk: Disk, report: (fields: EventFields) => void): Disk {
  let syncs = 0;
  return {
    ...disk,
    sync(done) {
      const sync = ++syncs;
      disk.sync((error) => {
        report({ sync, error });
        done(error);
      });
    },
  };
}
