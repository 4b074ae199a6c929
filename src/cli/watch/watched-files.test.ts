import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { addWatchedPaths, createWatchedPaths, isWatchedPath } from './watched-files.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'watched-files-')));
afterAll(() => rmSync(root, { recursive: true }));

const FILES = {
  'app/system.yaml': `specification: ../SPEC.md
node: {command: python3 node.py --state ./state.json}
config: {log: ./missing.log, loop: &loop [*loop]}`,
  'app/node.py': 'import sys\nsys.path.append("../lib")\nimport shared',
  'app/state.json': '{}',
  'lib/shared.py': '',
  'other/one.yaml': 'system: ../app/system.yaml',
};
for (const [name, text] of Object.entries(FILES)) {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
}

const paths = createWatchedPaths();
addWatchedPaths(paths, {
  scenarios: [join(root, 'other/one.yaml')],
  systems: [join(root, 'app')],
  commands: [`${join(root, 'bin/unbuilt')} --data ${join(root, 'app/state.json')}`],
  otherFiles: [],
});
const isWatched = (name: string) => isWatchedPath(paths, [join(root, 'app/scenarios/out')], join(root, name), false);

test.each([
  'other/one.yaml',
  'app/system.yaml',
  'SPEC.md',
  'lib/shared.py',
  'bin/unbuilt',
  'app/plugins/new.py',
  'app/scenarios/new.yaml',
])('%s is watched', (name) => expect(isWatched(name)).toBe(true));

test.each([
  'app/state.json',
  'app/missing.log',
  'app/state.yaml',
  'app/.#node.py',
  'app/node.py~',
  'app/node_modules/a/index.js',
  'app/scenarios/out/shrunk.yaml',
  'other/two.yaml',
  'lib/unrelated.py',
])('%s is not', (name) => expect(isWatched(name)).toBe(false));
