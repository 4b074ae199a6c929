import * as fc from 'fast-check';
import { randomHistories } from '../../test/support/history/random-histories.js';
import { computeConsumption, findUnreportedReceives } from './consumption.js';
import type { History } from './history.js';
import { type HandWrittenEvent, historyFromEvents } from './io/hand-written.js';

type Bound = 'must' | 'may';

/** A naive reference: for each own event, recomputes all deliveries that its process had consumed by then. */
function naiveConsumed(history: History, bound: Bound): Map<number, number[]> {
  const { process, position, processes, ref, seen, seq, kind, length } = history;
  const deliver = history.kindOf('relay', 'deliver');
  const recv = history.kindOf('node', 'recv');
  const rows = Array.from({ length }, (_, row) => row);
  const before = new Map<number, number[]>();
  for (const row of rows.filter((entry) => position[entry]! >= 0)) {
    const p = process[row]!;
    const upToHere = rows.filter((other) => other <= row && process[other] === p);
    const deliveries = upToHere.filter((other) => kind[other] === deliver);
    const omitsRecv = findUnreportedReceives(history).some((entry) => entry.process === p);
    const reportsRecv = !omitsRecv && rows.some((other) => process[other] === p && kind[other] === recv);
    const known = new Set<number>();
    for (const own of upToHere.filter((other) => position[other]! >= 0)) {
      const deliveredEarlier = deliveries.filter((delivery) => delivery < own);
      if (kind[own] === recv && ref[own]! >= 0) known.add(ref[own]!);
      if (processes[p]!.role === 'client') for (const delivery of deliveredEarlier) known.add(delivery);
      else if (seen[own]! >= 0)
        for (const entry of deliveredEarlier.filter((d) => seq[d]! <= seen[own]!)) known.add(entry);
      else if (!reportsRecv && bound === 'may') for (const delivery of deliveredEarlier) known.add(delivery);
      else if (!reportsRecv && kind[own] !== recv && ref[own]! >= 0) {
        const [requestDelivery] = deliveredEarlier.filter((delivery) => ref[delivery] === ref[own]);
        if (requestDelivery !== undefined) known.add(requestDelivery);
      }
    }
    before.set(
      row,
      [...known].sort((a, b) => a - b),
    );
  }
  return before;
}

/** Returns the same map as `naiveConsumed`, from the result of `computeConsumption`. */
function actualConsumed(history: History, bound: Bound): Map<number, number[]> {
  const { at, delivery, count } = computeConsumption(history, bound);
  const before = new Map<number, number[]>();
  for (let row = 0; row < history.length; row++) {
    if (history.position[row]! < 0) continue;
    const isHere = (_: number, i: number) => at[i]! <= row && history.process[delivery[i]!] === history.process[row];
    before.set(
      row,
      [...delivery.subarray(0, count)].filter(isHere).sort((a, b) => a - b),
    );
  }
  return before;
}

test.each(['must', 'may'] as const)('the %s bound matches a naive computation for each event', async (bound) => {
  await fc.assert(
    fc.property(randomHistories, (history) =>
      expect(actualConsumed(history, bound)).toEqual(naiveConsumed(history, bound)),
    ),
    { seed: 1, numRuns: 300 },
  );
});

test('marks a process as exact if and only if both bounds agree', async () => {
  const counts = [0, 0];
  await fc.assert(
    fc.property(randomHistories, (history) => {
      const must = naiveConsumed(history, 'must');
      const may = naiveConsumed(history, 'may');
      const isExact = history.processes.map((_, p) =>
        [...must].every(([row, known]) => history.process[row] !== p || known.length === may.get(row)!.length),
      );
      expect([...computeConsumption(history, 'must').exact]).toEqual(isExact.map(Number));
      expect([...computeConsumption(history, 'may').exact]).toEqual(isExact.map(Number));
      for (const entry of isExact) counts[Number(entry)]!++;
    }),
    { seed: 1, numRuns: 300 },
  );
  expect(counts.every((n) => n > 50)).toBe(true);
});

test('a node is not exact if an event without seen leaves a delivery undetermined', () => {
  const history = (events: HandWrittenEvent[]) =>
    computeConsumption(
      historyFromEvents({ nodes: ['n1', 'n2'] }, [
        { v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'A', seen: 0 },
        { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 1 },
        ...events,
      ]),
      'must',
    );
  const enter: HandWrittenEvent = { v: 'node', k: 'enter', node: 'n2' };
  const withSeen: HandWrittenEvent = { v: 'relay', k: 'send', node: 'n2', to: 'n1', type: 'B', seen: 1 };
  expect([...history([enter, withSeen]).exact]).toEqual([1, 0]);
  expect([...history([withSeen, enter]).exact]).toEqual([1, 1]);
});

test('an external client is treated like a node: a delivery counts as consumed only if it reports seen', () => {
  const consumptionOf = (request: HandWrittenEvent, ...started: HandWrittenEvent[]) =>
    computeConsumption(
      historyFromEvents({ nodes: ['n1'], clients: ['c1'] }, [
        ...started,
        { v: 'relay', k: 'send', node: 'n1', to: 'c1', type: 'A', seen: 0 },
        { v: 'relay', k: 'deliver', node: 'c1', from: 'n1', fromSeq: 1 },
        request,
      ]),
      'must',
    );
  const request: HandWrittenEvent = { v: 'relay', k: 'send', node: 'c1', to: 'n1', type: 'B' };
  const start: HandWrittenEvent = { v: 'run', k: 'start', node: 'c1' };
  expect(
    [consumptionOf(request), consumptionOf(request, start), consumptionOf({ ...request, seen: 1 }, start)].map(
      ({ count }) => count,
    ),
  ).toEqual([1, 0, 1]);
});
