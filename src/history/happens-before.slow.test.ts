import * as fc from 'fast-check';
import { randomHistories } from '../../test/support/history/random-histories.js';
import { findUnreportedReceives } from './consumption.js';
import { createHappensBefore } from './happens-before.js';
import type { History } from './history.js';
import { type HandWrittenEvent, historyFromEvents } from './io/hand-written.js';

type Bound = 'must' | 'may';

/** Returns the vector clock of every own event, keyed by `process/position`. */
function vectors(history: History, bound: Bound): Record<string, number[]> {
  const order = createHappensBefore(history, bound);
  const all: Record<string, number[]> = {};
  for (let row = 0; row < history.length; row++) {
    order.step(row);
    const p = history.process[row]!;
    if (history.position[row]! >= 0) all[`${p}/${history.position[row]}`] = [...order.vector(p)];
  }
  return all;
}

describe('three nodes, where only n1 reports seen', () => {
  const events: HandWrittenEvent[] = [
    { v: 'relay', k: 'send', node: 'n2', to: 'n1', type: 'REQUEST', msgId: 1 },
    { v: 'relay', k: 'deliver', node: 'n1', from: 'n2', fromSeq: 1 },
    { v: 'relay', k: 'send', node: 'n1', to: 'n3', type: 'A', msgId: 1, seen: 0 },
    { v: 'relay', k: 'send', node: 'n1', to: 'n3', type: 'B', msgId: 2, seen: 1 },
    { v: 'relay', k: 'deliver', node: 'n3', from: 'n1', fromSeq: 1 },
    { v: 'relay', k: 'deliver', node: 'n3', from: 'n1', fromSeq: 2 },
    { v: 'relay', k: 'send', node: 'n3', to: 'n1', type: 'C', inReplyTo: 1 },
    { v: 'node', k: 'enter', node: 'n3' },
  ];
  const history = historyFromEvents({ nodes: ['n1', 'n2', 'n3'] }, events);

  test('numbers processes in order of first appearance', () => {
    expect(history.processes.map((p) => p.participant)).toEqual(['n2', 'n1', 'n3']);
  });

  test('under must, n3 depends only on the request that it replied to', () => {
    expect(vectors(history, 'must')).toEqual({
      '0/0': [1, 0, 0],
      '1/0': [0, 1, 0],
      '1/1': [1, 2, 0],
      '2/0': [0, 1, 1],
      '2/1': [0, 1, 2],
    });
  });

  test('under may, n3 depends on every message delivered to it', () => {
    expect(vectors(history, 'may')).toEqual({
      '0/0': [1, 0, 0],
      '1/0': [0, 1, 0],
      '1/1': [1, 2, 0],
      '2/0': [1, 2, 1],
      '2/1': [1, 2, 2],
    });
  });

  test('knows is true for an event itself and for its causal past', () => {
    const order = createHappensBefore(history, 'must');
    expect(order.knows(1, 1, 0)).toBe(false);
    expect([...order.vector(1)]).toEqual([0, 0, 0]);
    order.step(2);
    expect([order.knows(1, 1, 0), order.knows(1, 0, 0), order.knows(1, 1, 1)]).toEqual([true, false, false]);
    order.step(7);
    expect([order.knows(1, 0, 0), order.knows(2, 1, 0), order.knows(2, 1, 1)]).toEqual([true, true, false]);
  });
});

test('consumes each delivery at its recv event, in any order', () => {
  const history = historyFromEvents({ nodes: ['n1', 'n2'] }, [
    { v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'A' },
    { v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'B' },
    { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 2 },
    { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 1 },
    { v: 'node', k: 'enter', node: 'n2' },
    { v: 'node', k: 'recv', node: 'n2', delivery: 2 },
    { v: 'node', k: 'recv', node: 'n2', delivery: 1 },
  ]);
  const expected = { '0/0': [1, 0], '0/1': [2, 0], '1/0': [0, 1], '1/1': [1, 2], '1/2': [2, 3] };
  expect(vectors(history, 'must')).toEqual(expected);
  expect(vectors(history, 'may')).toEqual(expected);
});

/** A naive reference: builds the graph of direct predecessors and takes its transitive closure. */
function naiveVectors(history: History, bound: Bound): Record<string, number[]> {
  const { process, position, processes, ref, seen, seq, kind, length } = history;
  const rows = Array.from({ length }, (_, row) => row);
  const deliver = history.kindOf('relay', 'deliver');
  const recv = history.kindOf('node', 'recv');
  const own = rows.filter((row) => position[row]! >= 0);

  function consumedAt(row: number): number[] {
    const p = process[row]!;
    const before = rows.filter((d) => d < row && kind[d] === deliver && process[d] === p);
    if (processes[p]!.role === 'client') return before.map((d) => ref[d]!);
    const omitsRecv = findUnreportedReceives(history).some((entry) => entry.process === p);
    const reportsRecv = !omitsRecv && own.some((r) => process[r] === p && kind[r] === recv);
    const sends = kind[row] === recv && ref[row]! >= 0 ? [ref[ref[row]!]!] : [];
    if (seen[row]! >= 0) sends.push(...before.filter((d) => seq[d]! <= seen[row]!).map((d) => ref[d]!));
    else if (!reportsRecv && bound === 'may') sends.push(...before.map((d) => ref[d]!));
    else if (!reportsRecv && kind[row] !== recv && ref[row]! >= 0) sends.push(ref[row]!);
    return sends;
  }

  function directlyBefore(row: number): number[] {
    const p = process[row]!;
    const { participant, life } = processes[p]!;
    const isEarlier = (q: number) => q >= 0 && processes[q]!.participant === participant && processes[q]!.life < life;
    const found = [...own.filter((r) => r < row && process[r] === p), ...consumedAt(row)];
    if (bound === 'must') return found;
    const inherited = rows.filter((r) => r < row && isEarlier(process[r]!));
    return [...found, ...inherited.flatMap((r) => (kind[r] === deliver ? [ref[r]!] : position[r]! >= 0 ? [r] : []))];
  }

  const past = new Map<number, Set<number>>();
  const all: Record<string, number[]> = {};
  for (const row of own) {
    const ancestors = new Set([row]);
    for (const direct of directlyBefore(row)) for (const r of past.get(direct)!) ancestors.add(r);
    past.set(row, ancestors);
    const vector = processes.map(() => 0);
    for (const r of ancestors) vector[process[r]!] = Math.max(vector[process[r]!]!, position[r]! + 1);
    all[`${process[row]}/${position[row]}`] = vector;
  }
  return all;
}

test.each(['must', 'may'] as const)('the %s bound matches the transitive closure of the graph', async (bound) => {
  await fc.assert(
    fc.property(randomHistories, (history) => expect(vectors(history, bound)).toEqual(naiveVectors(history, bound))),
    { seed: 1, numRuns: 250 },
  );
});

test('the must order is contained in the may order', async () => {
  await fc.assert(
    fc.property(randomHistories, (history) => {
      const may = vectors(history, 'may');
      for (const [event, known] of Object.entries(vectors(history, 'must'))) {
        expect(known.map((n, p) => Math.max(n, may[event]![p]!))).toEqual(may[event]);
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each(['must', 'may'] as const)('under %s, not tracking clients loses no order between nodes', async (bound) => {
  await fc.assert(
    fc.property(randomHistories, (history) => {
      const order = createHappensBefore(history, bound, undefined, ({ role }) => role === 'node');
      const all = vectors(history, bound);
      for (const [row, position] of history.position.entries()) {
        order.step(row);
        const p = history.process[row]!;
        const counts = position < 0 ? [] : [...all[`${p}/${position}`]!.entries()];
        for (const [other, count] of counts.filter(([q]) => history.processes[q]!.role === 'node'))
          expect([count === 0 || order.knows(p, other, count - 1), order.knows(p, other, count)]).toEqual([
            true,
            false,
          ]);
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});
