import { computeConsumption } from '../../history/consumption.js';
import { createHappensBefore } from '../../history/happens-before.js';
import type { History } from '../../history/history.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { CAUSAL_FUTURE, CAUSAL_PAST, computeCausalCone } from './causal-cone.js';

const scenario = JSON.stringify({
  scenario: 'x',
  system: 'mutex-ledger',
  workload: { clients: 2, operations: 4, mix: { transfer: 1 } },
});

test('the causal past and future of every event agree with vector clocks', () => {
  const history = runInSimulation(parseScenario(scenario, 'x.yaml', RECORDED_SCENARIO_CONTEXT)).log!;
  const { length, process, position, ref } = history;
  const orderedRows = Array.from({ length }, (_, row) => row).filter((row) => position[row]! >= 0);
  const vectors = vectorsOf(history, orderedRows);
  const knows = (row: number, other: number) => vectors.get(row)![process[other]!]! > position[other]!;
  const deliver = history.kindOf('relay', 'deliver');
  const graph = {
    length,
    participant: process,
    consumedAt: findConsumingEvents(history),
    ref,
    isDelivery: (row: number) => history.kind[row] === deliver,
  };
  expect(orderedRows.length).toBeGreaterThan(50);
  for (const row of orderedRows) {
    const cone = computeCausalCone(graph, row);
    const expected = orderedRows.map((other) =>
      other === row ? 0 : knows(row, other) ? CAUSAL_PAST : knows(other, row) ? CAUSAL_FUTURE : 0,
    );
    expect([row, orderedRows.map((other) => cone[other])]).toEqual([row, expected]);
  }
});

function vectorsOf(history: History, orderedRows: readonly number[]): Map<number, number[]> {
  const happensBefore = createHappensBefore(history, 'may');
  return new Map(
    orderedRows.map((row) => {
      happensBefore.step(row);
      return [row, [...happensBefore.vector(history.process[row]!)]];
    }),
  );
}

function findConsumingEvents(history: History): Int32Array {
  const consumedAt = new Int32Array(history.length).fill(-1);
  const { count, at, delivery } = computeConsumption(history, 'may');
  for (let i = 0; i < count; i++) consumedAt[delivery[i]!] = at[i]!;
  return consumedAt;
}
