import { createMemoryDisk } from '../../../src/hosts/node-api/memory-disk.js';
import type { Body, EventFields } from '../../../src/hosts/node-api/message.js';
import type { NodeContext } from '../../../src/hosts/node-api/program.js';

/** Captures the effects of a test's nodes, so that the test can apply them. `now` and `random` always return 0. */
export interface TestNetwork {
  nodes: readonly string[];
  /** Called when a node sends a message, with the msg_id that it was assigned. */
  sends(from: string, dest: string, body: Body, msgId: number): void;
  /** Called when a node reports a local event. */
  records(node: string, kind: string, fields: EventFields): void;
  /** The pending timers, oldest first. */
  timers: (() => void)[];
}

export function createTestContext(id: string, { nodes, sends, records, timers }: TestNetwork): NodeContext {
  let lastMsgId = 0;
  function send(dest: string, body: Body): number {
    sends(id, dest, body, ++lastMsgId);
    return lastMsgId;
  }
  return {
    id,
    peers: nodes.filter((other) => other !== id),
    send,
    state() {},
    reply: (request, body) => void send(request.src, { ...body, in_reply_to: request.body.msg_id! }),
    after(_ms, action) {
      timers.push(action);
      return {
        cancel() {
          const index = timers.indexOf(action);
          if (index >= 0) timers.splice(index, 1);
        },
      };
    },
    now: () => 0,
    random: () => 0,
    record: (kind, fields = {}) => records(id, kind, fields),
    keep: () => () => {},
    disk: createMemoryDisk((done) => done()),
  };
}
