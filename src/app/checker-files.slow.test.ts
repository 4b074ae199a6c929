import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../support/package-root.js';
import { loadCheckers } from './checker-files.js';

/** These tests start the built CLI as a process, so that Node.js itself imports the checker files. */
const folder = mkdtempSync(join(tmpdir(), 'checker-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

const RULES = "rules: { last: { says: 'the last event is ok', kind: 'safety' } }, needs: { events: 'an event' }";
const findings = (event: string) =>
  `{ violations: [{ rule: 'last', summary: 'the last event is not ok', events: [${event}] }], counts: { events: 1 } }`;
const FILES = {
  'valid.mjs': `export default { name: 'last-ok', says: 'an example', ${RULES}, check: (history) => (${findings('history.length - 1')}) };`,
  'valid.cjs': `module.exports = { name: 'last-ok', says: 'an example', ${RULES}, check: (history) => (${findings('0')}) };`,
  'transpiled.cjs': `exports.__esModule = true; exports.default = require('./valid.cjs');`,
  'throws.mjs': `export default { name: 'last-ok', says: 'an example', ${RULES}, check: (history) => history.last.event };`,
  'incomplete.mjs': `export default { name: 'last-ok', says: 'an example', ${RULES} };`,
  'none.mjs': 'export const value = 42;',
  'broken.mjs': 'export default {',
  'duplicate.mjs': `export default { name: 'protocol', says: 'an example', ${RULES}, check: () => ({}) };`,
};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);

function check(...checkers: string[]): Promise<{ code: number; output: string }> {
  const log = join(PACKAGE_ROOT, 'examples', 'transactions', 'write-skew.edn');
  const args = [compiledEntry('src/cli/main.ts'), 'check', log, ...checkers.flatMap((name) => ['--checker', name])];
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: folder }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), output: out + err }),
    );
  });
}

test.each([
  ['./valid.mjs', 1, 'last-ok/last: the last event is not ok'],
  ['./valid.cjs', 1, 'last-ok/last: the last event is not ok'],
  ['./transpiled.cjs', 1, 'last-ok/last: the last event is not ok'],
  ['./throws.mjs', 3, 'the verdict of last-ok is unknown (broken-checker): ./throws.mjs threw TypeError: '],
  ['./incomplete.mjs', 2, './incomplete.mjs has missing or invalid fields:\n  check: '],
  [
    './none.mjs',
    2,
    './none.mjs has no rules under "always" or "eventually", and is not a checker. A checker is an object with these fields:\n  name: ',
  ],
  ['./broken.mjs', 2, '--checker cannot load ./broken.mjs: '],
  ['./missing.mjs', 2, './missing.mjs does not exist'],
  ['./duplicate.mjs', 2, 'the custom checker "protocol" has the same name as a built-in checker'],
  ['valid', 2, 'To load a custom checker, give its path, such as ./valid.js.'],
])(
  '--checker %s exits with %d',
  async (name, code, output) => {
    expect(await check(name)).toEqual({ code, output: expect.stringContaining(output) });
  },
  30_000,
);

test('resolves a built-in checker by name', async () => expect(await loadCheckers(['protocol'])).toEqual(['protocol']));
