import { spawnSync } from 'node:child_process';
import { relative, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { readRepositoryFile } from './source-files.js';

/**
 * A ratchet on the length of functions. Biome finds those that exceed the limit in biome.json, and long-functions.txt has one
 * line for each that is still allowed to. The rule is off in biome.json, because Biome could only excuse whole files.
 */

const RULE = 'complexity/noExcessiveLinesPerFunction';
const listed = readRepositoryFile('tools/lint/long-functions.txt').trim().split('\n');

test('exactly the listed files have a function of more than 100 lines', () => {
  const folders = ['bench', 'checkers', 'links', 'src', 'tools'];
  const args = ['lint', `--only=${RULE}`, '--reporter=github', '--max-diagnostics=none', ...folders];
  const { stdout } = spawnSync('node_modules/.bin/biome', args, { cwd: PACKAGE_ROOT, encoding: 'utf8' });
  const found = [...stdout.matchAll(new RegExp(`title=lint/${RULE},file=([^,]*)`, 'g'))]
    .map(([, file]) => relative(PACKAGE_ROOT, resolve(PACKAGE_ROOT, file)))
    .filter((file) => !file.endsWith('.test.ts'));
  expect(found.sort()).toEqual(listed);
});
