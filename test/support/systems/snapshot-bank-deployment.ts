import { resolveSnapshotConfig } from '../../../src/banks/snapshot-bank/config.js';
import { program } from '../../../src/banks/snapshot-bank/node.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { NodeContext } from '../../../src/hosts/node-api/program.js';
import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { createTestContext, type TestNetwork } from '../node-api/test-context.js';

/** A small in-memory deployment. Messages wait on their channels until the test delivers them. */
export interface SnapshotTestDeployment {
  /** Delivers a client's request to a node and returns the immediate reply, if there is one. */
  request(node: string, body: Body): Record<string, unknown> | undefined;
  /** Delivers the oldest message on a channel. */
  deliver(from: string, to: string): void;
  /** Queues a message on its channel again. */
  duplicate(message: Message): void;
  /** Delivers messages and fires timers until none are left. */
  settle(): void;
  /**
   * All messages between nodes and all local events in order, without clocks, such as `n1>n2 Transfer` or `n1 debit`.
   */
  readonly trace: string[];
  readonly events: { node: string; kind: string; fields: Record<string, unknown> }[];
  readonly sent: Message[];
  /** Replies to clients that were not sent immediately. */
  readonly deferredReplies: Body[];
}

export function createSnapshotDeployment(
  config: Record<string, unknown> = {},
  nodes = ['n1', 'n2', 'n3'],
  seed = 1,
): SnapshotTestDeployment {
  const channels = new Map<string, Message[]>();
  const trace: string[] = [];
  const events: SnapshotTestDeployment['events'] = [];
  const sent: Message[] = [];
  const deferredReplies: Body[] = [];
  let requestCount = 0;
  let isInRequest = false;
  let immediateReply: Body | undefined;
  const harness: TestNetwork = {
    nodes,
    sends(src, dest, body, msg_id) {
      const message = { src, dest, body: structuredClone({ ...body, msg_id }) };
      trace.push(`${src}>${dest} ${body.type}`);
      sent.push(message);
      enqueue(message);
    },
    records(node, kind, fields) {
      trace.push(`${node} ${kind}`);
      events.push({ node, kind, fields: structuredClone(fields) });
    },
    timers: [],
  };
  const configured = resolveSnapshotConfig(config, nodes);
  const handlers = new Map(nodes.map((id) => [id, program(contextOf(id), configured)]));

  function contextOf(id: string): NodeContext {
    const context = createTestContext(id, harness);
    return {
      ...context,
      reply(request, body) {
        if (nodes.includes(request.src)) context.reply(request, body);
        else if (isInRequest) immediateReply = body;
        else deferredReplies.push(body);
      },
      random: randomSequence(keyedRandom(seed, 'node', id)),
      keep: () => (message) => void trace.push(`${id} consumes ${message.body.type} from ${message.src}`),
    };
  }

  function enqueue(message: Message): void {
    const channel = `${message.src}>${message.dest}`;
    channels.set(channel, [...(channels.get(channel) ?? []), message]);
  }

  function deliver(from: string, to: string): void {
    const message = channels.get(`${from}>${to}`)!.shift()!;
    handlers.get(to)![message.body.type]!(message);
  }

  return {
    trace,
    events,
    sent,
    deferredReplies,
    deliver,
    duplicate: enqueue,
    request(node, body) {
      immediateReply = undefined;
      isInRequest = true;
      handlers.get(node)![body.type]!({ src: 'c1', dest: node, body: { ...body, msg_id: ++requestCount } });
      isInRequest = false;
      return immediateReply;
    },
    settle() {
      for (;;) {
        const channel = [...channels.keys()].find((each) => channels.get(each)!.length > 0);
        if (channel !== undefined) deliver(...(channel.split('>') as [string, string]));
        else if (harness.timers.length > 0) harness.timers.shift()!();
        else return;
      }
    },
  };
}
