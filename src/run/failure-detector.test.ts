import { parseHistory } from '../history/io/read.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { Host } from '../hosts/host.js';
import { createEventQueue } from '../hosts/sim/event-queue.js';
import { createSimulator } from '../hosts/sim/simulator.js';
import { parseScenario } from '../scenario/parse.js';
import { SYSTEMS } from '../systems/registry.js';
import { checkRun } from './check-run.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { createFailureDetector } from './failure-detector.js';
import { createRunHeader } from './header.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { sinkRecorderFactory } from './recording.js';
import { createRunner } from './runner/runner.js';
import { builtInProgram } from './simulate.js';

const S = 1e9;
/** By then all nodes are up, and clients at work. */
const EARLY = 30e6;

/**
 * Runs nodes as if they were processes, but in virtual time. `hears` says when n2 gets to hear what is delivered to it at
 * some time; undefined: never.
 */
function run(deliveryTime: (at: number) => number | undefined, faults = '') {
  const text = `scenario: n2 is odd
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
  const simulator = createSimulator({ seed: 1, programs, inbox: scenario.network.inbox }, runner.listener);
  const host: Host = {
    ...simulator,
    kind: 'nats',
    deliver(node, incarnation, delivery, payload) {
      if (node !== 'n2') return simulator.deliver(node, incarnation, delivery, payload);
      const time = deliveryTime(simulator.now());
      if (time !== undefined) simulator.schedule(time, () => simulator.deliver(node, incarnation, delivery, payload));
    },
  };
  runner.start(host);
  simulator.run(runner.finished);
  const history = parseHistory(sink.bytes(), 'odd');
  const { verdict, checks } = checkRun(scenario, history, runner.silent());
  const rules = checks.flatMap(({ violations }) => violations.map(({ rule }) => rule));
  const [invoke, silent] = [history.kindOf('client', 'invoke'), history.kindOf('run', 'silent')];
  const asked = history.kind.subarray(0, history.length).filter((kind) => kind === invoke).length;
  return {
    why: runner.silent(),
    verdict: verdict.verdict,
    rules: [...new Set(rules)],
    isTold: silent >= 0 && history.kind.includes(silent),
    lasted: history.time[history.length - 1]!,
    asked,
    isSettled: runner.broken() === undefined,
  };
}

test('a node that hears nothing any more ends the run soon, is named, and the others are still read', () => {
  const { why, rules, isTold, lasted } = run((at) => (at < EARLY ? at : undefined));
  expect(why).toMatch(/^n2 has not answered since 0\.0[23]\d s$/);
  // Whether the money is all there, nobody can say.
  expect(rules).toEqual(['unanswered', 'silent']);
  expect(isTold).toBe(true);
  expect(lasted).toBeLessThan(25 * S);
});

test('one that takes longer than an operation may is slow, and not given up', () => {
  const { why, asked, lasted } = run((at) => at + 8 * S);
  expect(why).toBeUndefined();
  expect(asked).toBeGreaterThanOrEqual(300);
  expect(lasted).toBeGreaterThan(400 * S);
});

test.each([
  ['is paused', '{at: 20ms, for: 60s, pause: n2}'],
  ['is cut off, and does nothing but wait for others', '{at: 20ms, for: 60s, partition: {isolate: n2}}'],
  ['waits for a message that takes long', '{when: {message: Transfer, nth: 1}, delay: 60s}'],
])('one that %s is not given up', (_, fault) => {
  const { why, asked } = run((at) => (at < EARLY || at > 60 * S ? at : 60 * S), fault);
  expect(why).toBeUndefined();
  expect(asked).toBeGreaterThanOrEqual(300);
});

test('of many silent nodes the first is told, and some of the others', () => {
  const queue = createEventQueue();
  const found: string[] = [];
  const detector = createFailureDetector({
    ...queue,
    timeout: S,
    gracePeriod: 2 * S,
    ping() {},
    isUndisturbed: () => true,
    isAlive: () => true,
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
  expect(detector.describe()).toBe('n1 has not answered since 1.250 s; nor have n2, n4, n5, n6 and 2 more');
});

test('whose process is gone is not waited for', () => {
  const queue = createEventQueue();
  const found: [string, number][] = [];
  const detector = createFailureDetector({
    ...queue,
    timeout: S,
    gracePeriod: 20 * S,
    ping() {},
    isUndisturbed: () => true,
    isAlive: (node) => node === 'n1',
    onSilent: (node) => found.push([node, queue.now()]),
  });
  for (const node of ['n1', 'n2']) detector.requestDelivered(node);
  while (queue.step());
  expect(found).toEqual([
    ['n2', 2 * S],
    ['n1', 21 * S],
  ]);
});
