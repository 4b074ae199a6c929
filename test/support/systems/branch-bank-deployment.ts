import { type BranchConfig, resolveBranchConfig } from '../../../src/banks/branch-bank/config.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { createTestContext, type TestNetwork } from '../node-api/test-context.js';

/** A small in-memory deployment of branches. The test delivers every message explicitly. */
export interface BranchTestDeployment {
  /** Delivers a customer's request to a branch immediately. */
  request(node: string, body: Body): void;
  /** Delivers the oldest message on a channel. With `keep`, the message stays queued and will be delivered again. */
  deliver(from: string, to: string, keep?: 'keep'): void;
  /** Delivers messages until all channels are empty. Does not fire timers. */
  run(): void;
  /** Fires all timers that are currently set. */
  fireTimers(): void;
  /** Returns the messages on a channel, oldest first. */
  channel(from: string, to: string): readonly Body[];
  readonly replies: Body[];
  readonly events: { node: string; kind: string; fields: Record<string, unknown> }[];
}

export function createBranchDeployment(
  program: NodeProgram<BranchConfig>,
  nodes = ['n1', 'n2', 'n3'],
): BranchTestDeployment {
  const channels = new Map<string, Message[]>();
  const replies: Body[] = [];
  const events: BranchTestDeployment['events'] = [];
  const harness: TestNetwork = {
    nodes,
    sends(src, dest, body, msg_id) {
      if (dest === 'c1') replies.push(body);
      else queueOf(src, dest).push({ src, dest, body: { ...body, msg_id } });
    },
    records: (node, kind, fields) => void events.push({ node, kind, fields }),
    timers: [],
  };
  const config = resolveBranchConfig({ initialBalance: 100 });
  const handlers = new Map(nodes.map((id) => [id, program(createTestContext(id, harness), config)]));
  let requestCount = 0;

  function queueOf(from: string, to: string): Message[] {
    const channel = `${from}>${to}`;
    if (!channels.has(channel)) channels.set(channel, []);
    return channels.get(channel)!;
  }

  function deliver(from: string, to: string, keep?: 'keep'): void {
    const queue = queueOf(from, to);
    const message = keep === 'keep' ? queue[0]! : queue.shift()!;
    handlers.get(to)![message.body.type]!(message);
  }

  return {
    replies,
    events,
    deliver,
    request: (node, body) =>
      handlers.get(node)![body.type]!({ src: 'c1', dest: node, body: { ...body, msg_id: ++requestCount } }),
    run() {
      for (;;) {
        const [channel] = [...channels].find(([, queue]) => queue.length > 0) ?? [];
        if (channel === undefined) return;
        const [from, to] = channel.split('>');
        deliver(from!, to!);
      }
    },
    fireTimers() {
      for (const action of harness.timers.splice(0)) action();
    },
    channel: (from, to) => queueOf(from, to).map(({ body }) => body),
  };
}
