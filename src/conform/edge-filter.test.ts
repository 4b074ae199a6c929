import type { Obligation } from '../../checkers/base/obligation.js';
import { obligate } from '../../checkers/base/obligation.js';
import { EXIT } from '../app/exit-code.js';
import type { Report } from '../report/report.js';
import { createEdgeFilter } from './edge-filter.js';

const EFFECT = obligate('effect', '"cas" takes effect', 'workload');
const SERVING = obligate('serving', 'n1 answers', 'nodes');

function createRun(name: string, ...obligations: Obligation[]) {
  const code = obligations.some(({ state }) => state === 'open') ? EXIT.undecided : EXIT.asExpected;
  return { name, code, report: { obligations } as unknown as Report };
}

type Run = ReturnType<typeof createRun>;

/** Returns the names of the dropped runs. A run whose name begins with "own" is the user's. */
function listDropped(...runs: Run[]): string[] {
  const kept: Run[] = [];
  const dropped: Run[] = [];
  const filter = createEdgeFilter<Run>(({ name }) => !name.startsWith('own'), {
    keep: (run) => kept.push(run),
    drop: (run) => dropped.push(run),
  });
  for (const run of runs) filter.add(run);
  filter.flush();
  expect(kept.length + dropped.length).toBe(runs.length);
  return dropped.map(({ name }) => name);
}

const unlucky = createRun('unlucky', EFFECT.open('no value matched', { cause: 'starvation' }));
const lucky = createRun('lucky', EFFECT.met(), SERVING.met());

test('an edge scenario is dropped if an earlier or a later run shows what it lacks', () => {
  expect(listDropped(lucky, unlucky)).toEqual(['unlucky']);
  expect(listDropped(unlucky, lucky)).toEqual(['unlucky']);
});

test('what no kept run shows leaves the suite undecided', () => {
  const other = createRun(
    'other',
    EFFECT.met(),
    obligate('check', 'set passes', 'checks').open('', { cause: 'chance' }),
  );
  const third = createRun('third', ...unlucky.report.obligations!, obligate('check', 'set passes', 'checks').met());
  expect(listDropped(unlucky, { ...unlucky })).toEqual([]);
  expect(listDropped(other, third)).toEqual([]);
});

test.each([
  ['the user wrote it', { ...unlucky, name: 'own' }],
  ['a node has stopped serving', createRun('wedged', SERVING.open('it failed', { cause: 'starvation' }))],
  ['the system is at fault', createRun('defective', EFFECT.open('it threw', { cause: 'defect' }))],
])('a run is kept if %s', (_, run) => {
  expect(listDropped(lucky, run)).toEqual([]);
});
