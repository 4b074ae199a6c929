import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { BUNDLE_ENTRIES } from './entry-points.js';

const read = (file: string) => readFileSync(join(PACKAGE_ROOT, file), 'utf8');

/** The source files that the product passes to `compiledEntry`, directly or as the `entry` of a worker pool. */
const started = globSync('{src,checkers}/**/*.ts', { cwd: PACKAGE_ROOT, ignore: '**/*.test.ts' }).flatMap((file) =>
  [...read(file).matchAll(/(?:compiledEntry\(|\bentry: )\s*'((?:src|checkers)\/[^']+\.ts)'/g)].map(
    (match) => match[1]!,
  ),
);

test('every file that is started as a process or worker thread is bundled', () => {
  expect(started).toEqual(expect.arrayContaining(['src/features/search/explore/worker.ts', 'src/run/child.ts']));
  expect(started.filter((entry) => !BUNDLE_ENTRIES.includes(entry))).toEqual([]);
});

test('every entry point is among the files of the package', () => {
  const packaged = globSync(JSON.parse(read('package.json')).files, { cwd: PACKAGE_ROOT, absolute: true });
  expect([...BUNDLE_ENTRIES, ...started].filter((entry) => !packaged.includes(compiledEntry(entry)))).toEqual([]);
});
