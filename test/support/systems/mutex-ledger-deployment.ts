import { type LedgerConfig, resolveLedgerConfig } from '../../../src/banks/mutex-ledger/config.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { createTestContext, type TestNetwork } from '../node-api/test-context.js';

/** A small in-memory deployment with FIFO channels. The seed determines which channel delivers next. */
export interface LedgerTestDeployment {
  /** Delivers a client's request to a node immediately. */
  request(node: string, body: Body): void;
  /** Delivers messages and fires timers until none are left. */
  run(): void;
  /** Delivers the oldest message on a channel. */
  deliver(from: string, to: string): void;
  /** All sends and local events in order, such as `n1>n2 REQUEST` or `n1 enter`. */
  readonly trace: string[];
  readonly replies: Body[];
  readonly events: { node: string; kind: string; fields: Record<string, unknown> }[];
}

export function createLedgerDeployment(
  program: NodeProgram<LedgerConfig>,
  config: Record<string, unknown> = {},
  { nodes = ['n1', 'n2', 'n3'], seed = 1, copies = 1 } = {},
): LedgerTestDeployment {
  const channels = new Map<string, Message[]>();
  const trace: string[] = [];
  const replies: Body[] = [];
  const events: LedgerTestDeployment['events'] = [];
  const random = randomSequence(keyedRandom(seed, 'link', 'test'));
  const harness: TestNetwork = {
    nodes,
    sends(src, dest, body, msg_id) {
      trace.push(`${src}>${dest} ${body.type}`);
      if (dest === 'c1') return void replies.push(body);
      const queue = channels.get(`${src}>${dest}`) ?? [];
      channels.set(`${src}>${dest}`, queue);
      for (let i = 0; i < copies; i++) queue.push({ src, dest, body: { ...body, msg_id } });
    },
    records(node, kind, fields) {
      trace.push(`${node} ${kind}`);
      events.push({ node, kind, fields });
    },
    timers: [],
  };
  const configured = resolveLedgerConfig(config, nodes);
  const handlers = new Map(nodes.map((id) => [id, program(createTestContext(id, harness), configured)]));
  let requestCount = 0;

  function deliver(from: string, to: string): void {
    const message = channels.get(`${from}>${to}`)!.shift()!;
    handlers.get(to)![message.body.type]!(message);
  }

  return {
    trace,
    replies,
    events,
    deliver,
    request: (node, body) =>
      handlers.get(node)![body.type]!({ src: 'c1', dest: node, body: { ...body, msg_id: ++requestCount } }),
    run() {
      for (;;) {
        const ready = [...channels].filter(([, queue]) => queue.length > 0).map(([channel]) => channel);
        if (ready.length === 0 && harness.timers.length === 0) return;
        if (ready.length === 0) harness.timers.shift()!();
        else {
          const [from, to] = ready[integerIn(random(), 0, ready.length - 1)]!.split('>');
          deliver(from!, to!);
        }
      }
    },
  };
}
