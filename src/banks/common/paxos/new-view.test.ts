import type { AcceptedProposal, SlotPhase } from './accept-log.js';
import type { PaxosBallot } from './ballot.js';
import { computeNewView } from './new-view.js';

const accepted = (number: number, ballot: PaxosBallot, tx: string, phase: SlotPhase = 'entry'): AcceptedProposal => ({
  number,
  phase,
  ballot,
  value: { tx },
});

/** Formats entries as "7 t1", decisions as "7! t1" and no-ops as "7 -". */
const formatView = (executed: number, ...logs: AcceptedProposal[][]) =>
  computeNewView(executed, logs).map(
    ({ number, phase, value }) => `${number}${phase === 'entry' ? '' : '!'} ${value?.tx ?? '-'}`,
  );

test('picks the value with the highest ballot, comparing by number and then by node', () => {
  const logs = [[accepted(1, [2, 'n1'], 'old')], [accepted(1, [2, 'n2'], 'new')], [accepted(1, [1, 'n3'], 'oldest')]];
  expect(formatView(0, ...logs)).toEqual(['1 new']);
});

test('fills gaps with no-ops and omits executed slots', () => {
  expect(formatView(4, [accepted(4, [1, 'n1'], 't4'), accepted(7, [1, 'n1'], 't7')], [])).toEqual([
    '5 -',
    '6 -',
    '7 t7',
  ]);
  expect(formatView(4, [], [])).toEqual([]);
});

test('re-proposes accepted decisions and never invents one', () => {
  const logs = [
    [accepted(2, [1, 'n1'], 't2'), accepted(2, [3, 'n1'], 't2', 'decision')],
    [accepted(3, [1, 'n1'], 't3')],
  ];
  expect(formatView(1, ...logs)).toEqual(['2 t2', '3 t3', '2! t2']);
});
