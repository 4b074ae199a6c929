import type { NodeAction } from '../faults/fault.js';
import type { EventLine } from '../history/event.js';
import { createEventQueue } from '../hosts/sim/event-queue.js';
import type { Relay } from '../network/relay.js';
import { createSupervisor } from './supervisor.js';

/** Two nodes that are up; `done` is what was asked of their host, and what was recorded since. */
function setup() {
  const queue = createEventQueue();
  const calls: string[] = [];
  const recorded: EventLine[] = [];
  let timesReady = 0;
  const supervisor = createSupervisor({
    nodes: ['n1', 'n2'],
    clients: new Map(),
    config: {},
    seed: 1,
    startTimeout: 1e9,
    host: {
      kind: 'nats',
      now: queue.now,
      schedule: queue.schedule,
      start: (node, incarnation) => calls.push(`start ${node}.${incarnation}`),
      end: (node, incarnation, how) => calls.push(`${how} ${node}.${incarnation}`),
      pause: (node, incarnation, paused) => calls.push(`${paused ? 'pause' : 'resume'} ${node}.${incarnation}`),
      deliver() {},
      disconnectAll: () => calls.push('cut'),
    },
    relay: { started() {}, ready() {}, stopped() {}, publish() {} } as unknown as Relay,
    record(event) {
      recorded.push(event);
      if (event.k === 'misbehaved') calls.push(`${event.k} ${event.node}`);
    },
    onAllReady: () => void timesReady++,
    onStartFailure: (why) => calls.push(why),
    onAllExited() {},
  });
  const up = (node: string, incarnation: number) => {
    supervisor.started(node, incarnation);
    supervisor.initialized(node);
  };
  supervisor.startAll();
  for (const node of ['n1', 'n2']) up(node, 1);
  calls.length = 0;
  const act = (...actions: [NodeAction['do'], string?][]) => {
    for (const [what, node = ''] of actions) supervisor.applyFault({ do: what, node } as NodeAction, true);
  };
  const exit = (node: string, incarnation: number, code: number | null = null) =>
    supervisor.exited(node, incarnation, { code, signal: code === null ? 'SIGKILL' : null, planned: code === null });
  const advance = () => {
    for (let n = 0; n < 1000 && queue.step(); n++);
  };
  return { done: calls, recorded, lives: supervisor, act, dies: exit, up, pass: advance, timesReady: () => timesReady };
}

test('of two faults that keep a node down, the later to end starts it again', () => {
  const { done: calls, act, dies: exit } = setup();
  act(['kill', 'n1']);
  exit('n1', 1);
  act(['kill', 'n1'], ['start', 'n1']);
  expect(calls).toEqual(['kill n1.1']);
  act(['start', 'n1']);
  expect(calls).toEqual(['kill n1.1', 'start n1.2']);
});

test('a node that is not dead yet is started when it is', () => {
  const { done: calls, act, dies: exit } = setup();
  act(['kill', 'n1'], ['start', 'n1']);
  expect(calls).toEqual(['kill n1.1']);
  exit('n1', 1);
  expect(calls).toEqual(['kill n1.1', 'start n1.2']);
});

test('of two faults that keep a node still, the later to end lets it go on', () => {
  const { done: calls, act } = setup();
  act(['pause', 'n1'], ['pause', 'n1'], ['resume', 'n1']);
  expect(calls).not.toContain('resume n1.1');
  act(['resume', 'n1']);
  expect(calls[calls.length - 1]).toBe('resume n1.1');
});

test('who loses its connection has two seconds to go, and is started again', () => {
  const { done: calls, act, dies: exit, up, pass: advance } = setup();
  act(['cut']);
  exit('n1', 1, 1);
  up('n1', 2);
  advance();
  expect(calls).toEqual(['cut', 'start n1.2', 'misbehaved n2', 'kill n2.1']);
});

test('who stands still does not notice that its connection is lost', () => {
  const { done: calls, act } = setup();
  act(['pause', 'n1'], ['cut']);
  expect(calls).toEqual(['pause n1.1', 'kill n1.1', 'cut']);
});

test('a program that cannot be run has not died', () => {
  const { done: calls, recorded, lives: supervisor, act } = setup();
  act(['kill', 'n1']);
  supervisor.exited('n1', 1, { code: null, signal: 'SIGKILL', planned: true });
  act(['start', 'n1']);
  supervisor.exited('n1', 2, {
    code: null,
    signal: null,
    planned: false,
    neverStarted: true,
    stderrTail: 'cannot run "x"',
  });
  expect(recorded.at(-1)).toMatchObject({ k: 'stop', node: 'n1', life: 2, why: 'it never began: cannot run "x"' });
  expect(calls.at(-1)).toBe('n1 could not be started: cannot run "x"');
});

test('of the last words of who dies before it is ready, the line that says most is told', () => {
  const { done: calls, lives: supervisor, act, dies: exit } = setup();
  act(['kill', 'n1'], ['start', 'n1']);
  exit('n1', 1);
  supervisor.started('n1', 2);
  const stderrTail = 'Traceback (most recent call last):\n  File "node.py", line 7\nKeyError: "late"';
  supervisor.exited('n1', 2, { code: 1, signal: null, planned: false, stderrTail });
  const why = 'code 1: Traceback (most recent call last): ... KeyError: "late"';
  expect(calls).toContain(`n1 exited before it answered init (${why})`);
});

test('a node that dies as soon as it is ready does not keep the others from beginning', () => {
  const { lives: supervisor, act, dies: exit, up, timesReady } = setup();
  act(['kill', 'n1'], ['kill', 'n2']);
  for (const node of ['n1', 'n2']) exit(node, 1);
  act(['start', 'n1'], ['start', 'n2']);
  const before = timesReady();
  up('n1', 2);
  expect(timesReady()).toBe(before);
  supervisor.exited('n1', 2, { code: 1, signal: null, planned: false });
  up('n2', 2);
  expect(timesReady()).toBe(before + 1);
});
