import { groupFindingsByCause, type Symptom } from './causes.js';

const found = (subject: string, ...paths: string[]): Symptom => ({ name: subject, subject, paths });
const group = (...findings: Symptom[]) =>
  groupFindingsByCause(findings).map((cause) => cause.map(({ subject }) => subject));

test('pairs that differ in the same data, or in a part of it, have one cause', () => {
  expect(
    group(
      found('add + add', 'carts.total', 'lines.count'),
      found('drop + drop', 'carts.total'),
      found('add + ship', 'carts.state', 'carts.total'),
    ),
  ).toEqual([['add + add', 'drop + drop', 'add + ship']]);
});

test('wrong replies belong to the cause for which the same pair leaves wrong data', () => {
  const replies = { ...found('add + add'), name: 'both-succeeded' };
  expect(group(found('add + add', 'carts.total'), replies, found('add + drop', 'carts.total'))).toHaveLength(1);
});

const twoSuccesses = (subject: string) => ({ ...found(subject), name: `compare/both-succeeded "${subject}"` });

test('an operation that succeeds beside itself explains its success beside another', () => {
  expect(group(...['use + use', 'renew + use', 'drop + renew'].map(twoSuccesses))).toEqual([
    ['use + use', 'renew + use'],
    ['drop + renew'],
  ]);
});

test.each<[string, Symptom[]]>([
  ['two successes in pairs of different operations', ['book + join', 'book + hold'].map(twoSuccesses)],
  ['another column of the table', [found('add + add', 'carts.total'), found('add + name', 'carts.name')]],
  ['a fault and a race', [found('add + add', 'carts.total'), found('add + fault', 'carts.total')]],
  [
    'a stray row in a table that has another row twice',
    [{ ...found('watch + watch', 'watchers'), duplicated: ['watchers'] }, found('remove + watch', 'watchers')],
  ],
  ['replies', [found('book + book'), found('join + join')]],
  [
    'other operations that share only a version number',
    [found('pay + pay', 'users.total', 'users.version'), found('earn + earn', 'users.points', 'users.version')],
  ],
  [
    'faults in other operations that share only a log',
    [found('pay + fault', 'log', 'payments'), found('ship + fault', 'log', 'parcels')],
  ],
])('%s gives another cause', (_name, findings) => {
  expect(group(...findings)).toHaveLength(2);
});

test('a finding that shows two bugs does not merge them, in any order', () => {
  const all = [
    found('pay + pay', 'users.total'),
    found('earn + earn', 'users.points'),
    found('earn + pay', 'users.points', 'users.total'),
  ];
  for (const first of all.keys())
    for (const order of [all, all.toReversed()]) {
      const causes = group(...order.slice(first), ...order.slice(0, first));
      expect(causes.filter((cause) => cause.includes('pay + pay') && cause.includes('earn + earn'))).toEqual([]);
    }
});
