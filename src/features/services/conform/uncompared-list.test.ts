import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import type { PreviewedPath } from '../perform/rounds/preview.js';
import { formatUncompared } from './uncompared-list.js';

test('paths are grouped by their reason, and a long group is cut', () => {
  const ids = Array.from({ length: 200 }, (_, i): PreviewedPath => ({ path: `t${i}.id`, reason: 'id' }));
  const paths: PreviewedPath[] = [
    { path: 'totals.sum', reason: 'untested' },
    { path: 'log', reason: 'read', operations: ['list', 'show'] },
    { path: 'users.credits', reason: 'read', operations: ['show'], isSometimesCompared: true },
    ...ids,
  ];
  expect(formatUncompared({ paths }, PLAIN_LAYOUT).join('\n').replaceAll('\n    ', ' ').split('\n')).toEqual([
    'The comparison will not compare these values:',
    '  changed by the reads list and show: log, users.credits (in some scenarios)',
    expect.stringMatching(/^ {2}IDs .*: t0\.id, .*, t10\.id, 189 more$/),
    'The comparison needs more runs or a change for these values:',
    expect.stringMatching(/will be tested with two fresh starts: totals\.sum$/),
    '',
  ]);
});

test('a failure of the serial runs takes one line', () => {
  expect(formatUncompared({ paths: [], incomplete: 'a member has exited.\nIts log:' }, PLAIN_LAYOUT)).toEqual([
    'The ignored data is not listed: a member has exited.',
    '',
  ]);
});
