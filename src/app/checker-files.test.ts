import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../support/package-root.js';
import { loadCheckers } from './checker-files.js';

/** Files are imported by Node.js itself, so that the program is tried as a process. `npm test` builds it first. */
const folder = mkdtempSync(join(tmpdir(), 'checker-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

const RULES = "rules: { last: { says: 'the last word is ok', kind: 'safety' } }, needs: { words: 'a word' }";
const findings = (event: string) =>
  `{ violations: [{ rule: 'last', summary: 'the last word was another one', events: [${event}] }], counts: { words: 1 } }`;
const FILES = {
  'whole.mjs': `export default { name: 'last-word', says: 'who has it', ${RULES}, check: (history) => (${findings('history.length - 1')}) };`,
  'whole.cjs': `module.exports = { name: 'last-word', says: 'who has it', ${RULES}, check: (history) => (${findings('0')}) };`,
  'transpiled.cjs': `exports.__esModule = true; exports.default = require('./whole.cjs');`,
  'throws.mjs': `export default { name: 'last-word', says: 'who has it', ${RULES}, check: (history) => history.last.word };`,
  'half.mjs': `export default { name: 'last-word', says: 'who has it', ${RULES} };`,
  'none.mjs': 'export const answer = 42;',
  'broken.mjs': 'export default {',
  'ours.mjs': `export default { name: 'protocol', says: 'who has it', ${RULES}, check: () => ({}) };`,
};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);

function check(...checkers: string[]): Promise<{ code: number; said: string }> {
  const log = join(PACKAGE_ROOT, 'examples', 'transactions', 'write-skew.edn');
  const args = [compiledEntry('src/cli/main.ts'), 'check', log, ...checkers.flatMap((name) => ['--checker', name])];
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: folder }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), said: out + err }),
    );
  });
}

test.each([
  ['./whole.mjs', 1, 'last-word/last: the last word was another one'],
  ['./whole.cjs', 1, 'last-word/last: the last word was another one'],
  ['./transpiled.cjs', 1, 'last-word/last: the last word was another one'],
  ['./throws.mjs', 3, 'last-word is undecided (broken-checker): ./throws.mjs threw TypeError: '],
  ['./half.mjs', 2, './half.mjs is no whole checker. It lacks\n  check: '],
  ['./none.mjs', 2, './none.mjs is no checker. It takes an object with\n  name: '],
  ['./broken.mjs', 2, '--checker cannot load ./broken.mjs: '],
  ['./missing.mjs', 2, 'there is no file ./missing.mjs'],
  ['./ours.mjs', 2, 'a checker of yours has the name "protocol", and one of Touchstone is called so'],
  ['whole', 2, 'One of your own is named by its file, ./whole.js.'],
])(
  '--checker %s: exit code %d',
  async (name, code, output) => {
    expect(await check(name)).toEqual({ code, said: expect.stringContaining(output) });
  },
  30_000,
);

test('ours by their names', async () => expect(await loadCheckers(['protocol'])).toEqual(['protocol']));
