import type { EventLine } from '../history/event.js';
import type { PendingTimer } from '../hosts/host.js';
import { createEventQueue } from '../hosts/sim/event-queue.js';
import type { NodeAction } from '../system/faults/fault.js';
import type { Relay } from './relay/relay.js';
import { createSupervisor } from './supervisor.js';

/** Creates a supervisor with two ready nodes. `calls` collects later host calls, misbehavior and start failures. */
function setup(kind: 'nats' | 'sim' = 'nats', timers: PendingTimer[] = []) {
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
    shortenPaths: (text) => text,
    host: {
      kind,
      now: queue.now,
      schedule: queue.schedule,
      start: (node, incarnation) => calls.push(`start ${node}.${incarnation}`),
      end: (node, incarnation, how) => calls.push(`${how} ${node}.${incarnation}`),
      pause: (node, incarnation, paused) => calls.push(`${paused ? 'pause' : 'resume'} ${node}.${incarnation}`),
      deliver() {},
      ...(kind === 'sim' && { listTimers: () => timers }),
      disconnectAll: () => calls.push('cut'),
    },
    relay: { started() {}, ready() {}, stopped() {}, publish() {} } as unknown as Relay,
    record(event) {
      recorded.push(event);
      if (event.k === 'misbehaved') calls.push(`${event.k} ${event.node}`);
    },
    onAllReady: () => void timesReady++,
    onStartFailure: (node, why) => calls.push(`${node} ${why}`),
    onLaunchFailure: (why) => calls.push(why),
    onAllExited() {},
  });
  const up = (node: string, incarnation: number) => {
    supervisor.started(node, incarnation);
    supervisor.initialized(node);
  };
  supervisor.startAll();
  for (const node of ['n1', 'n2']) up(node, 1);
  calls.length = 0;
  const apply = (...actions: [NodeAction['do'], string?][]) => {
    for (const [what, node = ''] of actions) supervisor.applyFault({ do: what, node } as NodeAction, true);
  };
  const exit = (node: string, incarnation: number, code: number | null = null) =>
    supervisor.exited(node, incarnation, { code, signal: code === null ? 'SIGKILL' : null, planned: code === null });
  const advance = () => {
    for (let n = 0; n < 1000 && queue.step(); n++);
  };
  return { calls, recorded, supervisor, apply, exit, up, advance, timesReady: () => timesReady };
}

test('restarts a node only when the last of two overlapping crashes ends', () => {
  const { calls, apply, exit } = setup();
  apply(['kill', 'n1']);
  exit('n1', 1);
  apply(['kill', 'n1'], ['start', 'n1']);
  expect(calls).toEqual(['kill n1.1']);
  apply(['start', 'n1']);
  expect(calls).toEqual(['kill n1.1', 'start n1.2']);
});

test('delays a restart until the killed process has exited', () => {
  const { calls, apply, exit } = setup();
  apply(['kill', 'n1'], ['start', 'n1']);
  expect(calls).toEqual(['kill n1.1']);
  exit('n1', 1);
  expect(calls).toEqual(['kill n1.1', 'start n1.2']);
});

test('resumes a node only when the last of two overlapping pauses ends', () => {
  const { calls, apply } = setup();
  apply(['pause', 'n1'], ['pause', 'n1'], ['resume', 'n1']);
  expect(calls).not.toContain('resume n1.1');
  apply(['resume', 'n1']);
  expect(calls[calls.length - 1]).toBe('resume n1.1');
});

test('restarts a disconnected node that exits, and kills one that does not', () => {
  const { calls, apply, exit, up, advance } = setup();
  apply(['cut']);
  exit('n1', 1, 1);
  up('n1', 2);
  advance();
  expect(calls).toEqual(['cut', 'start n1.2', 'misbehaved n2', 'kill n2.1']);
});

test('kills a paused node on disconnect, because it cannot notice the lost connection', () => {
  const { calls, apply } = setup();
  apply(['pause', 'n1'], ['cut']);
  expect(calls).toEqual(['pause n1.1', 'kill n1.1', 'cut']);
});

test('records a program that cannot be spawned as stopped, not as dead', () => {
  const { calls, recorded, supervisor, apply } = setup();
  apply(['kill', 'n1']);
  supervisor.exited('n1', 1, { code: null, signal: 'SIGKILL', planned: true });
  apply(['start', 'n1']);
  supervisor.exited('n1', 2, {
    code: null,
    signal: null,
    planned: false,
    neverStarted: true,
    stderrTail: 'cannot run "x"',
  });
  expect(recorded.at(-1)).toMatchObject({ k: 'stop', node: 'n1', life: 2, why: 'failed to start: cannot run "x"' });
  expect(calls.at(-1)).toBe('n1 could not be started: cannot run "x"');
});

test('reports the most informative stderr line of a node that exits before it is ready', () => {
  const { calls, supervisor, apply, exit } = setup();
  apply(['kill', 'n1'], ['start', 'n1']);
  exit('n1', 1);
  supervisor.started('n1', 2);
  const stderrTail = 'Traceback (most recent call last):\n  File "node.py", line 7\nKeyError: "late"';
  supervisor.exited('n1', 2, { code: 1, signal: null, planned: false, stderrTail });
  const why = 'code 1: Traceback (most recent call last): ... KeyError: "late"';
  expect(calls).toContain(`n1 exited before replying to init (${why})`);
});

test('does not wait for a node that died right after becoming ready', () => {
  const { supervisor, apply, exit, up, timesReady } = setup();
  apply(['kill', 'n1'], ['kill', 'n2']);
  for (const node of ['n1', 'n2']) exit(node, 1);
  apply(['start', 'n1'], ['start', 'n2']);
  const before = timesReady();
  up('n1', 2);
  expect(timesReady()).toBe(before);
  supervisor.exited('n1', 2, { code: 1, signal: null, planned: false });
  up('n2', 2);
  expect(timesReady()).toBe(before + 1);
});

test('blames and kills a restarted node that never replies to init', () => {
  const { calls, apply, exit, advance } = setup('sim');
  apply(['kill', 'n1'], ['start', 'n1']);
  exit('n1', 1);
  advance();
  expect(calls.slice(-3)).toEqual(['misbehaved n1', 'n1 did not reply to init within 1 s', 'kill n1.2']);
});

test.each(['nats', 'sim'] as const)('does not blame a node that may only be slow to start (%s)', (kind) => {
  const { calls, apply, exit, advance } = setup(kind, [{ due: 9e9, delay: 9e9 }]);
  apply(['kill', 'n1'], ['start', 'n1']);
  exit('n1', 1);
  advance();
  expect(calls).not.toContain('misbehaved n1');
  expect(calls.at(-1)).toContain('raise limits.start');
});

test('does not blame a starting node while a fault pauses it', () => {
  const { calls, apply, exit, advance } = setup('sim');
  apply(['kill', 'n1'], ['start', 'n1']);
  exit('n1', 1);
  apply(['pause', 'n1']);
  advance();
  expect(calls).not.toContain('misbehaved n1');
  apply(['resume', 'n1']);
  advance();
  expect(calls).toContain('misbehaved n1');
});
