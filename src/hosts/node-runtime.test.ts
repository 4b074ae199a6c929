import { lazyJsonText } from '../history/json/lazy-json.js';
import { createMemoryDisk } from './node-api/memory-disk.js';
import type { Body, Message } from './node-api/message.js';
import type { NodeProgram } from './node-api/program.js';
import { createNodeRuntime } from './node-runtime.js';
import { createEventQueue } from './sim/event-queue.js';

const echo: NodeProgram<{ greeting: string }> = (node, config) => ({
  hello(message) {
    node.record('greeted', { kind: 'forged', by: message.src });
    node.reply(message, { type: 'hello_ok', text: config.greeting });
    node.after(5, () => node.send(node.peers[0]!, { type: 'late', at: node.now() }));
  },
  random: () => node.record('random', { value: node.random() }),
});

/** Defers each `push` message, and consumes the most recent one on `pop`. */
const stack: NodeProgram<unknown> = (node) => {
  const consume = node.keep(['push']);
  const buffered: Message[] = [];
  return {
    push(message) {
      buffered.push(message);
      node.after(5, () => {});
    },
    pop(request) {
      const message = buffered.pop()!;
      consume(message);
      node.reply(request, { type: 'pop_ok', word: message.body.word });
    },
    invalid: consume,
  };
};

function setup(seed = 1, program = echo as NodeProgram<never>) {
  const queue = createEventQueue();
  const out: string[] = [];
  const runtime = createNodeRuntime('n1', program, {
    publish: (to, body, seq, seen) => out.push(`${seq}/${seen} -> ${to} ${lazyJsonText(body)}`),
    report: (event, seq, seen) => out.push(`${seq}/${seen} ${lazyJsonText(event)}`),
    setTimer: (ms, action) => queue.schedule(queue.now() + ms * 1e6, action),
    now: queue.now,
    disk: createMemoryDisk((done) => done()),
  });
  let delivery = 0;
  const deliver = (src: string, body: Body) => runtime.consume(++delivery, { src, dest: 'n1', body });
  const init = () =>
    deliver('harness', {
      type: 'init',
      msg_id: 0,
      node_id: 'n1',
      node_ids: ['n1', 'n2'],
      config: { greeting: 'hi' },
      seed,
    });
  const run = () => {
    while (queue.step());
  };
  return { out, deliver, init, run };
}

describe('the node runtime', () => {
  test('numbers messages and events together, attaches the last delivery, and records timers and clock reads', () => {
    const { out, deliver, init, run } = setup();
    init();
    deliver('c1', { type: 'hello', msg_id: 9 });
    run();
    expect(out).toEqual([
      '1/1 -> harness {"type":"init_ok","in_reply_to":0,"msg_id":1}',
      '2/2 {"kind":"greeted","by":"c1"}',
      '3/2 -> c1 {"type":"hello_ok","text":"hi","in_reply_to":9,"msg_id":2}',
      '4/2 {"timer":1,"kind":"timer"}',
      '5/2 {"ns":5000000,"kind":"now"}',
      '6/2 -> n2 {"type":"late","at":5000000,"msg_id":3}',
    ]);
  });

  test('replies to every init from the harness but initializes only once', () => {
    const { out, init, deliver } = setup();
    init();
    init();
    deliver('n2', { type: 'init', msg_id: 4 });
    expect(out).toEqual([
      '1/1 -> harness {"type":"init_ok","in_reply_to":0,"msg_id":1}',
      '2/2 -> harness {"type":"init_ok","in_reply_to":0,"msg_id":2}',
      '3/3 -> n2 {"type":"error","code":10,"text":"n1 has no handler for messages of type init","in_reply_to":4,"msg_id":3}',
    ]);
  });

  test("rejects a request without a handler, ignores other such messages, and does not use Object's methods", () => {
    const { out, init, deliver } = setup();
    init();
    out.length = 0;
    deliver('n2', { type: 'constructor', msg_id: 1 });
    deliver('n2', { type: 'what_ok', in_reply_to: 3 });
    deliver('n2', { type: 'notice' });
    expect(out.map((line) => line.split('"text":')[1])).toEqual([
      '"n1 has no handler for messages of type constructor","in_reply_to":1,"msg_id":2}',
    ]);
  });

  test('reports each consumed message and the delivery count when messages are consumed out of order', () => {
    const { out, init, deliver, run } = setup(1, stack as NodeProgram<never>);
    init();
    deliver('n2', { type: 'push', word: 'first' });
    deliver('n2', { type: 'push', word: 'second' });
    deliver('c1', { type: 'pop', msg_id: 7 });
    run();
    expect(out).toEqual([
      '1/undefined {"delivery":1,"handed":1,"kind":"recv"}',
      '2/undefined -> harness {"type":"init_ok","in_reply_to":0,"msg_id":1}',
      '3/undefined {"delivery":4,"handed":4,"kind":"recv"}',
      '4/undefined {"delivery":3,"handed":4,"kind":"recv"}',
      '5/undefined -> c1 {"type":"pop_ok","word":"second","in_reply_to":7,"msg_id":2}',
      '6/undefined {"timer":1,"handed":4,"kind":"timer"}',
      '7/undefined {"timer":2,"handed":4,"kind":"timer"}',
    ]);
    expect(() => deliver('n2', { type: 'invalid' })).toThrow(
      'n1 consumed a message (type invalid) that it had not deferred with keep()',
    );
  });

  test('derives random numbers from the seed', () => {
    const sample = (seed: number) => {
      const { out, init, deliver } = setup(seed);
      init();
      deliver('n2', { type: 'random' });
      return out.at(-1);
    };
    expect(sample(1)).toBe(sample(1));
    expect(sample(1)).not.toBe(sample(2));
  });

  test('throws if a message arrives before init', () => {
    const { deliver } = setup();
    expect(() => deliver('n2', { type: 'hello' })).toThrow('n1 received a message (type hello) before init');
  });
});
