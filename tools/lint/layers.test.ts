import { posix } from 'node:path';
import { forbiddenImports, LAYERS } from './layers.js';

/** Shows that the lint objects to forbidden imports. conventions.test.ts applies it to the repository. */

function lintImport(path: string, target: string): string[] {
  const module = `./${posix.relative(posix.dirname(path), target)}`.replace(/\.ts$/, '.js');
  return forbiddenImports(path, `import type { A } from '${module}';`);
}

const fileIn = (layer: string) => (layer.endsWith('.ts') ? layer : `${layer}/a/b.ts`);

test('no layer can import a later one, not even a type', () => {
  const pairs = LAYERS.flatMap((layer, rank) => LAYERS.slice(rank + 1).map((later) => [layer, later].map(fileIn)));
  expect(pairs.filter(([path, target]) => lintImport(path, target).length === 0)).toEqual([]);
});

test.each([
  ['checkers/evidence/calls/a.ts', 'checkers/engines/bank/b.ts', 'engines/bank comes after checkers/evidence/calls'],
  ['src/scenario/a.ts', 'src/run/b.ts', 'src/run comes after src/scenario'],
  ['src/api/exports.ts', 'src/cli/b.ts', 'src/cli comes after src/api'],
  ['checkers/serializability/a.ts', 'checkers/causal-order/b.ts', 'no property imports another'],
  ['checkers/more/set/a.ts', 'checkers/more/counter/b.ts', 'no property imports another'],
  ['checkers/engines/new/a.ts', 'checkers/base/b.ts', 'belongs to no row of LAYERS'],
  ['src/run/a.ts', 'test/support/b.ts', 'belongs to no row of LAYERS'],
  ['src/report/a.ts', 'src/run/b.ts', 'see src/report in RESTRICTED_FOLDERS'],
  ['src/features/logs/verify/a.ts', 'checkers/base/b.ts', 'see src/features/logs/verify in RESTRICTED_FOLDERS'],
  ['src/scenario/a.ts', 'src/banks/paxos-bank/system.ts', 'import src/banks/registry.ts instead'],
  ['src/conform/a.ts', 'src/banks/reshard/plan.ts', 'import src/banks/registry.ts instead'],
  ['src/features/logs/a.ts', 'src/features/maelstrom/b.ts', 'FEATURE_ORDER'],
  ['src/features/logs/a.ts', 'src/features/index.ts', 'only entry points'],
  ['src/features/services/model/a.ts', 'src/features/services/plan/b.ts', 'SERVICE_ORDER'],
  ['src/features/services/perform/controls/a.ts', 'src/features/services/perform/rounds/b.ts', 'SERVICE_ORDER'],
])('%s cannot import %s', (path, target, reason) => {
  expect(lintImport(path, target)).toEqual([expect.stringContaining(reason)]);
});

test.each([
  ['checkers/more/set/a.ts', 'checkers/engines/bank/b.ts'],
  ['checkers/more/set/a.ts', 'checkers/more/set/parts/b.ts'],
  ['checkers/registry.ts', 'checkers/more/set/checker.ts'],
  ['src/run/a.ts', 'src/banks/registry.ts'],
  ['src/run/child.ts', 'src/features/index.ts'],
])('%s can import %s', (path, target) => {
  expect(lintImport(path, target)).toEqual([]);
});
