import { SYSTEMS } from '../banks/registry.js';
import { parseHistory } from '../history/io/read.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { Host, HostListener } from '../hosts/host.js';
import { createEventQueue } from '../hosts/sim/event-queue.js';
import { createSimulator } from '../hosts/sim/simulator.js';
import { parseScenario } from '../scenario/parse.js';
import { checkRun } from './check-run.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { createFailureDetector } from './failure-detector.js';
import { createRunHeader } from './header.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { sinkRecorderFactory } from './recording.js';
import { superviseNodes } from './runner/participants.js';
import { createRunner } from './runner/runner.js';
import { builtInProgram } from './user-programs.js';

const S = 1e9;
/** A time at which all nodes are up and the clients have started. */
const EARLY = 30e6;

/**
 * Simulates a run on a host that claims to be NATS, which enables the failure detector. `deliveryTime` maps the time of a
 * delivery to n2 to the time at which n2 receives it, or to undefined if it never does. The nodes in `dying` exit early.
 */
function run(deliveryTime: (at: number) => number | undefined, faults = '', dying: readonly string[] = []) {
  const text = `scenario: n2 is slow or silent
system: snapshot-bank
workload: {clients: 3, operations: 300, mix: {send: 1, balance: 2}}
faults: [${faults}]
`;
  const scenario = parseScenario(text, 'odd.yaml', SCENARIO_CONTEXT);
  const system = SYSTEMS['snapshot-bank']!;
  const programs = Object.fromEntries(scenario.nodes.map(({ id, run }) => [id, builtInProgram(system, id, run)]));
  const header = createRunHeader(scenario, system, { run: 'odd', host: 'nats', identities: 'enforced' });
  const sink = memorySink();
  const runner = createRunner({
    scenario,
    system,
    header,
    driver: createScenarioDriver(scenario),
    recorder: sinkRecorderFactory(sink, header),
  });
  const listener: HostListener = {
    ...runner.listener,
    exited: (node, incarnation, status) =>
      runner.listener.exited(
        node,
        incarnation,
        dying.includes(node) ? { code: 1, signal: null, planned: false } : status,
      ),
  };
  const simulator = createSimulator({ seed: 1, programs, inbox: scenario.network.inbox }, listener);
  const host: Host = {
    ...simulator,
    kind: 'nats',
    deliver(node, incarnation, delivery, payload) {
      if (node !== 'n2') return simulator.deliver(node, incarnation, delivery, payload);
      const time = deliveryTime(simulator.now());
      if (time !== undefined) simulator.schedule(time, () => simulator.deliver(node, incarnation, delivery, payload));
    },
  };
  runner.start(host, superviseNodes);
  simulator.schedule(EARLY, () => {
    for (const node of dying) simulator.end(node, 1, 'kill');
  });
  simulator.run(runner.finished);
  const history = parseHistory(sink.bytes(), 'odd');
  const { verdict, checks } = checkRun(scenario, history, runner.silent());
  const rules = checks.flatMap(({ violations }) => violations.map(({ rule }) => rule));
  const invoke = history.kindOf('client', 'invoke');
  const silent = history.kindOf('run', 'silent');
  const invocations = history.kind.subarray(0, history.length).filter((kind) => kind === invoke).length;
  return {
    why: runner.silent(),
    verdict: verdict.verdict,
    rules: [...new Set(rules)],
    isRecorded: silent >= 0 && history.kind.includes(silent),
    duration: history.time[history.length - 1]!,
    invocations,
    isSettled: runner.broken() === undefined,
  };
}

test('names a node that stops receiving, ends the run early, and still reads the other nodes', () => {
  const { why, rules, isRecorded, duration } = run((at) => (at < EARLY ? at : undefined));
  expect(why).toMatch(/^n2 has not responded since t=0\.0[23]\d s$/);
  // Money conservation cannot be decided without n2, so it is not violated.
  expect(rules).toEqual(['unanswered', 'silent']);
  expect(isRecorded).toBe(true);
  expect(duration).toBeLessThan(25 * S);
});

test('ends the run without any timeout once every node has died', () => {
  const { verdict, rules, duration } = run((at) => at, '', ['n1', 'n2', 'n3']);
  expect([verdict, rules]).toEqual(['fail', expect.arrayContaining(['died'])]);
  expect(duration).toBeLessThan(S);
});

test.each([
  ['is alive', ''],
  ['is due to restart', '{at: 0ms, for: 2s, crash: n3}'],
])('goes on after the death of two nodes while the third %s', (_, faults) => {
  expect(run((at) => at, faults, ['n1', 'n2']).duration).toBeGreaterThan(10 * S);
});

test('does not declare a node silent that is merely slower than the operation timeout', () => {
  const { why, invocations, duration } = run((at) => at + 8 * S);
  expect(why).toBeUndefined();
  expect(invocations).toBeGreaterThanOrEqual(300);
  expect(duration).toBeGreaterThan(400 * S);
});

test.each([
  ['is paused', '{at: 20ms, for: 60s, pause: n2}'],
  ['is partitioned and waiting for its peers', '{at: 20ms, for: 60s, partition: {isolate: n2}}'],
  ['is waiting for a delayed message', '{when: {message: Transfer, nth: 1}, delay: 60s}'],
])('does not declare a node silent that %s', (_, fault) => {
  const { why, invocations } = run((at) => (at < EARLY || at > 60 * S ? at : 60 * S), fault);
  expect(why).toBeUndefined();
  expect(invocations).toBeGreaterThanOrEqual(300);
});

test('describes the first silent node and lists only a few of the others', () => {
  const queue = createEventQueue();
  const found: string[] = [];
  const detector = createFailureDetector({
    ...queue,
    timeout: S,
    gracePeriod: 2 * S,
    ping() {},
    isUndisturbed: () => true,
    isAlive: () => true,
    hasNodeLeft: () => true,
    latestDue: () => 0,
    onSilent: (node) => found.push(node),
  });
  expect(detector.describe()).toBeUndefined();
  queue.schedule(1.25 * S, () => {
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8']) detector.heardFrom(node);
  });
  queue.step();
  queue.schedule(2 * S, () => {
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8']) detector.requestDelivered(node);
    detector.heardFrom('n3');
  });
  while (queue.step());
  expect(found).toEqual(['n1', 'n2', 'n4', 'n5', 'n6', 'n7', 'n8']);
  expect(detector.describe()).toBe('n1 has not responded since t=1.250 s; also silent: n2, n4, n5, n6 and 2 more');
});

test('skips the grace period for a node whose process has exited', () => {
  const queue = createEventQueue();
  const found: [string, number][] = [];
  const detector = createFailureDetector({
    ...queue,
    timeout: S,
    gracePeriod: 20 * S,
    ping() {},
    isUndisturbed: () => true,
    isAlive: (node) => node === 'n1',
    hasNodeLeft: () => true,
    latestDue: () => 0,
    onSilent: (node) => found.push([node, queue.now()]),
  });
  for (const node of ['n1', 'n2']) detector.requestDelivered(node);
  while (queue.step());
  expect(found).toEqual([
    ['n2', 2 * S],
    ['n1', 21 * S],
  ]);
});
