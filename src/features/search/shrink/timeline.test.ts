import type { Violation } from '../../../../checkers/base/verdict.js';
import { SYSTEMS } from '../../../banks/registry.js';
import type { EventSourceName } from '../../../history/event.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { candidateToScenario, type ShrinkCandidate } from './candidate.js';
import { pinFaults } from './pinned-faults.js';
import { type FailureTimeline, readFailureTimeline, removeInterval, timelineToCandidate } from './timeline.js';

const candidate: ShrinkCandidate = {
  seed: 1,
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, run: { reference: true } })),
  operations: [0, 100, 200, 300].map((ms) => ({
    client: 'c1',
    at: 'n1',
    operation: 'transfer',
    arguments: { to: 'n2', amount: 1 },
    after: ms * 1e6,
  })),
  inSequence: false,
  network: {},
  faults: [
    { at: '0ms', for: '250ms', delay: '1ms' },
    { at: '120ms', for: '5ms', pause: 'n3' },
    { when: { message: 'transfer', from: 'c1', nth: 3 }, delay: '1ms' },
    { when: { message: 'transfer', from: 'c1', nth: 9 }, delay: '1ms' },
    { at: '280ms', for: '5ms', pause: 'n3' },
  ],
  config: {},
  limits: {},
};
const log = checkInSimulation(candidateToScenario({ name: 'four', system: SYSTEMS['mutex-ledger']! }, candidate)).log!;

/** Returns the timeline of a violation that cites only the nth event of a kind, counted from 1. */
function timelineCiting(source: EventSourceName, kind: string, nth: number): FailureTimeline {
  const rows = [...log.kind.keys()].filter((row) => log.kind[row] === log.kindOf(source, kind));
  return readFailureTimeline(candidate, { log, violation: { events: [rows[nth - 1]!] } as Violation });
}

test('drops what began after the violation or never, and marks the operation that it cites', () => {
  const timeline = timelineCiting('client', 'ok', 3);
  expect(timeline.operations.map(({ isWitness }) => isWitness)).toEqual([false, false, true]);
  expect(timelineToCandidate(timeline)).toMatchObject({ faults: candidate.faults.slice(0, 3), tailNs: 0 });
});

test('keeps the faults active until an event that follows the last operation', () => {
  const { operations, tailNs } = timelineToCandidate(timelineCiting('fault', 'begin', 3));
  expect(operations).toHaveLength(3);
  expect(tailNs).toBeGreaterThanOrEqual(80e6);
});

test('removing an interval moves later operations and triggers forward, and shortens the faults that span it', () => {
  const { operations, faults } = timelineToCandidate(removeInterval(timelineCiting('client', 'ok', 3), 50e6, 150e6));
  expect(operations.map(({ after }) => after)).toEqual([0, 100e6]);
  expect(faults).toEqual([
    { at: '0ms', for: '150ms', delay: '1ms' },
    { when: { message: 'transfer', from: 'c1', nth: 2 }, delay: '1ms' },
  ]);
});

test('each activation of a power loss is pinned with its own stream', () => {
  const faults = [{ when: { message: 'transfer', from: 'c1' }, for: '1ms', 'power-loss': 'n3', stream: 7 }];
  const scenario = candidateToScenario({ name: 'four', system: SYSTEMS['mutex-ledger']! }, { ...candidate, faults });
  const pinned = pinFaults(faults, checkInSimulation(scenario).log!);
  expect(pinned.slice(0, 2).map(({ entry }) => entry.stream)).toEqual([7, 1007]);
});
