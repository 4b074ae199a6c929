import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SYSTEMS } from '../../src/banks/registry.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { applyMutantDiff } from '../../src/system/mutant-diff.js';

const DIFFS = Object.entries(SYSTEMS).flatMap(([system, { mutants }]) =>
  Object.entries(mutants).flatMap(([name, { diff }]) => (diff === undefined ? [] : [{ system, name, diff }])),
);

const changed = ({ diff }: { diff: string }) =>
  applyMutantDiff(diff, (file) => readFileSync(join(PACKAGE_ROOT, file), 'utf8'));

test.each(DIFFS)('the diff of $system mutant $name applies to the reference implementation', (mutant) => {
  expect(changed(mutant).size).toBeGreaterThan(0);
});

/** Each mutant's changed files are written below this folder. Their imports resolve to the real sources. */
const trees = join(PACKAGE_ROOT, 'dist', 'mutant-types');
afterAll(() => rmSync(trees, { recursive: true, force: true }));

test('every mutant type-checks', () => {
  const roots = [PACKAGE_ROOT];
  for (const mutant of DIFFS) {
    const root = join(trees, mutant.system, mutant.name);
    roots.push(root);
    for (const [file, text] of changed(mutant)) {
      const path = join(root, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
  }
  // A planted bug may leave a variable unused.
  const unused = { noUnusedLocals: false, noUnusedParameters: false };
  const compilerOptions = { noEmit: true, rootDir: PACKAGE_ROOT, rootDirs: roots, ...unused };
  const config = { extends: join(PACKAGE_ROOT, 'tsconfig.json'), compilerOptions, include: ['**/*.ts'], exclude: [] };
  writeFileSync(join(trees, 'tsconfig.json'), JSON.stringify(config));
  const compiler = join(PACKAGE_ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const { status, stdout } = spawnSync(process.execPath, [compiler, '-p', trees], { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
}, 60_000);
