import { findNemesisFaults } from './nemesis-faults.js';

/** Returns each fault as its label and the indexes of its first and last entry. */
function faultsOf(names: string, values: Record<number, unknown> = {}): string[] {
  const entries = names.split(' ').map((f, row) => ({ f, row, time: row, value: values[row] }));
  return findNemesisFaults(entries).map(({ label, begin, end }) => `${label} ${begin.row}-${end?.row ?? ''}`);
}

test.each([
  ['start start stop stop start start', ['nemesis 0-3', 'nemesis 4-']],
  ['start compact stop', ['nemesis 0-2', 'compact 1-1']],
  ['start-partition kill stop-partition pause start resume', ['partition 0-2', 'kill 1-4', 'pause 3-5']],
  ['start start kill kill', ['kill 2-']],
  ['kill isolate heal', ['kill 0-', 'isolate 1-2']],
  ['bump-clock bump-clock compact compact reset-clock', ['bump clock 0-4', 'compact 2-3']],
  ['stop-partition resume', []],
])('pairs %s', (names, faults) => expect(faultsOf(names)).toEqual(faults));

test('names the sides of a partition and the killed nodes', () => {
  const grudge = { n1: '#{"n2" "n3"}', n3: ['n1'], n2: '#{"n1"}' };
  expect(faultsOf('start start', { 1: ['isolated', grudge] })).toEqual(['partition n1 | n2, n3 0-']);
  expect(faultsOf('kill kill', { 0: 'one', 1: { n2: 'killed' } })).toEqual(['kill of n2 0-']);
});

test.each([
  [{ node: 'n2', name: 'before-save' }, 'triggered', 'failpoint: node=n2 name=before-save, triggered'],
  [null, { node: 'n2' }, 'failpoint: node=n2'],
  [['n1', 'n2'], ['n1', 'n2'], 'failpoint: n1 n2'],
  [250, null, 'failpoint: 250'],
])('takes the details from both entries: %j, %j', (request, result, label) => {
  expect(faultsOf('failpoint failpoint', { 0: request, 1: result })).toEqual([`${label} 0-1`]);
});

test('a bare start that partitions is not the restart of killed nodes', () => {
  const entries = [
    { f: 'kill', value: { n2: '' }, row: 0, time: 0 },
    { f: 'start', value: ['isolated', { n1: ['n2'], n2: ['n1'] }], row: 1, time: 1 },
  ];
  expect(findNemesisFaults(entries).map(({ label, end }) => [label, end])).toEqual([
    ['kill of n2', undefined],
    ['partition n1 | n2', undefined],
  ]);
});
