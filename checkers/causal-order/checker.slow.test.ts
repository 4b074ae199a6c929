import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { loadCheckerFixtures } from '../../src/api/test-checker.js';
import type { EventLine } from '../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runChecker } from '../verdict/run-checker.js';
import { causalDelivery, causalOrder } from './checker.js';

const NODES = ['n1', 'n2', 'n3'];

/** A tiny run of broadcasts and unicasts that are delivered to the applications in arbitrary order. */
interface Run {
  lines: EventLine[];
  /** Each message's sender, its position among the sender's events, and its recipients. */
  messages: { from: number; position: number; to: number[] }[];
  /** Each node's sends and deliveries, in order. */
  events: { kind: 'send' | 'deliver'; message: number }[][];
}

type Choice = [node: number, action: number, choice: number];

function buildRun(script: readonly Choice[]): Run {
  const run: Run = { lines: [], messages: [], events: [[], [], []] };
  const waiting: number[][] = [[], [], []];
  for (const [node, action, choice] of script) {
    if (action < 35) {
      const message = run.messages.length;
      const to = choice < 8 ? [0, 1, 2].filter((other) => other !== node) : [(node + 1 + (choice % 2)) % 3];
      run.messages.push({ from: node, position: run.events[node]!.length, to });
      run.events[node]!.push({ kind: 'send', message });
      const body = `{"id":${message}}`;
      for (const other of to) {
        run.lines.push({ v: 'relay', k: 'send', node: NODES[node]!, to: NODES[other]!, type: 'M', body });
        waiting[other]!.push(message);
      }
    } else {
      const [message] = waiting[node]!.splice((choice < 3 ? 0 : choice) % Math.max(waiting[node]!.length, 1), 1);
      if (message === undefined) continue;
      run.events[node]!.push({ kind: 'deliver', message });
      run.lines.push({ v: 'node', k: 'delivered', node: NODES[node]!, body: `{"id":${message}}` });
    }
  }
  return run;
}

/** Whether `second` causally depends on `first`, computed from the definition by following every path. */
function causes(run: Run, first: number, second: number): boolean {
  const { from, position } = run.messages[second]!;
  return run.events[from]!.slice(0, position).some(({ message }) => message === first || causes(run, first, message));
}

/** Returns `node:message` for each message to a node that the node had not delivered when it delivered one that must follow. */
function overtakenMessages(run: Run, onlyFifo: boolean): string[] {
  const mustPrecede = (first: number, second: number) =>
    onlyFifo ? run.messages[first]!.from === run.messages[second]!.from && first < second : causes(run, first, second);
  return listDelivered(run).flatMap((delivered, node) =>
    [...run.messages.keys()]
      .filter((message) => run.messages[message]!.to.includes(node))
      .filter((message) => {
        const earlier = delivered.includes(message) ? delivered.slice(0, delivered.indexOf(message)) : delivered;
        return earlier.some((other) => mustPrecede(message, other));
      })
      .map((message) => `${NODES[node]}:${message}`),
  );
}

function listDelivered({ events }: Run): number[][] {
  return events.map((own) => own.filter(({ kind }) => kind === 'deliver').map(({ message }) => message));
}

/** Whether a node lacks a message to it, which another node delivered before one that both have. */
function hasGap(run: Run): boolean {
  const lists = listDelivered(run);
  const isSkipped = (node: number, message: number, later: number[]) =>
    run.messages[message]!.to.includes(node) &&
    !lists[node]!.includes(message) &&
    later.some((other) => lists[node]!.includes(other));
  return lists.some((_, node) => lists.some((list) => list.some((one, k) => isSkipped(node, one, list.slice(k + 1)))));
}

function permutations(messages: readonly number[]): number[][] {
  if (messages.length === 0) return [[]];
  return messages.flatMap((message) =>
    permutations(messages.filter((other) => other !== message)).map((rest) => [message, ...rest]),
  );
}

/** Whether some permutation of all messages is consistent with every node's delivery order. */
function hasTotalOrder(run: Run): boolean {
  const delivered = listDelivered(run);
  const all = [...new Set(delivered.flat())];
  return permutations(all).some((order) =>
    delivered.every((list) => list.every((m, k) => k === 0 || order.indexOf(list[k - 1]!) < order.indexOf(m))),
  );
}

function checkRun(run: Run, order: 'fifo' | 'causal' | 'total') {
  const delivery = { order, messages: ['M'], deliver: 'delivered', id: ['id'] };
  const history = historyFromEvents(
    { spec: { ...minimalHeader().spec, delivery }, nodes: NODES, clients: [] },
    run.lines,
  );
  const { violations } = causalDelivery.check(history, {});
  const late = violations.map(({ steps }) => {
    const receiver = history.processes[history.process[steps.at(-1)!.events[0]!]!]!.participant;
    return `${receiver}:${history.body(steps[0]!.events[0]!).id}`;
  });
  return { violations, late };
}

const script = (minLength: number, maxLength: number) =>
  fc.array(fc.tuple(fc.nat(2), fc.nat(99), fc.nat(9)), { minLength, maxLength });

test('reports exactly the messages that are late or skipped under FIFO or causal order by definition', async () => {
  const seen = { causal: 0, fifo: 0 };
  await fc.assert(
    fc.property(script(12, 20), (choices) => {
      const run = buildRun(choices);
      for (const order of ['causal', 'fifo'] as const) {
        const expected = overtakenMessages(run, order === 'fifo');
        seen[order] += Number(expected.length > 0);
        expect(checkRun(run, order).late.sort()).toEqual(expected.sort());
      }
    }),
    { seed: 1, numRuns: 400 },
  );
  expect([seen.causal > seen.fifo, seen.fifo > 50, seen.causal < 350]).toEqual([true, true, true]);
});

test('reports a total order violation exactly when a node has a gap, or no permutation suits every node', async () => {
  let violated = 0;
  await fc.assert(
    fc.property(script(12, 18), (choices) => {
      const run = buildRun(choices);
      fc.pre(new Set(run.events.flat().map(({ message }) => message)).size < 6);
      const expected = hasTotalOrder(run) && !hasGap(run);
      violated += Number(!expected);
      expect(checkRun(run, 'total').violations.length === 0).toBe(expected);
    }),
    { seed: 2, numRuns: 400 },
  );
  expect(violated > 20 && violated < 380).toBe(true);
});

test('a delivery that no send explains is a violation, wherever it is added', async () => {
  await fc.assert(
    fc.property(script(12, 20), fc.nat(), fc.constantFrom(...NODES), (choices, position, node) => {
      const run = buildRun(choices);
      fc.pre(listDelivered(run).flat().length > 0);
      const lines = run.lines.toSpliced(position % run.lines.length, 0, {
        v: 'node',
        k: 'delivered',
        node,
        body: '{"id":99}',
      });
      for (const order of ['fifo', 'causal', 'total'] as const) {
        const countUnsent = (one: Run) =>
          checkRun(one, order).violations.filter(({ rule }) => rule === 'unsent').length;
        expect([countUnsent(run), countUnsent({ ...run, lines })]).toEqual([0, 1]);
      }
    }),
    { seed: 3, numRuns: 50 },
  );
});

test('causal-order decides only for a system that declares causal order', () => {
  const fixtures = loadCheckerFixtures(join(PACKAGE_ROOT, 'checkers/causal-order/testdata'));
  const verdicts = ['pass-causal-held-back', 'fail-causal', 'pass-total'].map(
    (wanted) => runChecker(causalOrder, fixtures.find(({ name }) => name === `${wanted}.jsonl`)!.history).verdict,
  );
  expect(verdicts).toEqual(['pass', 'fail', 'unknown']);
});

test('a delivery without its ID leaves the order undecided, because it may be the late one', () => {
  const text = readFileSync(join(PACKAGE_ROOT, 'checkers/causal-order/testdata/fail-unsent.jsonl'), 'utf8');
  const history = parseHistory(Buffer.from(text.replace('"kind":"given","tx":"t9"', '"kind":"given"')), 'no-id');
  expect(runChecker(causalDelivery, history)).toMatchObject({ verdict: 'unknown', reason: 'bad-evidence' });
});
