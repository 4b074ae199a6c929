import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fillCacheFolder } from './files/user-cache.js';
import { compiledEntry, PACKAGE_ROOT } from './package-root.js';

let home: string;
const cache = () => join(home, 'touchstone');
const listFolders = () => readdirSync(cache()).map((name) => join(cache(), name));
const bytecodeFile = () => join(listFolders()[0]!, 'bytecode');

function runNode(args: string[], variables = {}): string {
  const env = { XDG_CACHE_HOME: home, TMPDIR: home, TOUCHSTONE_PROGRESS: 'off', ...variables };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: home, env, encoding: 'utf8' });
  return `${status} ${stdout}${stderr}`.trim();
}

function writeBundle(word: string): void {
  writeFileSync(join(home, 'bundle.cjs'), `module.exports = { main() { console.log('${word}'); } };`);
}

function start(variables = {}, ...flags: string[]): string {
  const script = "require(process.argv[1]).startCommand(require.resolve('./bundle.cjs'), 'main')";
  return runNode([...flags, '-e', script, join(PACKAGE_ROOT, 'dist/start-bundle.cjs')], variables);
}

const readAlteredBytecode = () =>
  Buffer.from(readFileSync(bytecodeFile(), 'latin1').replace('apple', 'melon'), 'latin1');

/** Replaces the stored bytecode, with a correct checksum. */
function replaceBytecode(data: Buffer): void {
  const [folder] = listFolders();
  rmSync(folder!, { recursive: true });
  fillCacheFolder(folder!, (partial) => writeFileSync(join(partial, 'bytecode'), data));
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'bytecode-'));
  writeBundle('apple');
  expect(start()).toBe('0 apple');
});
afterEach(() => rmSync(home, { recursive: true }));

test('stored bytecode runs, unless the cache is disabled, is for other flags, or is open to other users', () => {
  replaceBytecode(readAlteredBytecode());
  expect(start()).toBe('0 melon');
  expect(start({ NODE_DISABLE_COMPILE_CACHE: '1' })).toBe('0 apple');
  expect(start({}, '--no-opt')).toBe('0 apple');
  chmodSync(cache(), 0o777);
  expect(start()).toBe('0 apple');
});

test.each([
  ['is damaged', () => writeFileSync(bytecodeFile(), readAlteredBytecode())],
  ['V8 rejects', () => replaceBytecode(Buffer.alloc(100))],
])('bytecode that %s is replaced', (_, damage) => {
  damage();
  expect(start()).toBe('0 apple');
  expect(readFileSync(bytecodeFile(), 'latin1')).toContain('apple');
});

test('another build of the same length gets its own bytecode, and old folders are removed', () => {
  for (let index = 0; index < 40; index++) mkdirSync(join(cache(), `bytecode-${index}`));
  writeBundle('lemon');
  expect(start()).toBe('0 lemon');
  expect(listFolders()).toHaveLength(32);
});

test('a command works where no cache can be written', () => {
  const file = join(home, 'bundle.cjs');
  expect(start({ XDG_CACHE_HOME: file, TMPDIR: file })).toBe('0 apple');
});

test("a cached command loads a user's ES module, and stack traces are readable", () => {
  const checker = `import { historyOf } from ${JSON.stringify(compiledEntry('src/api/exports.ts'))};
    await 0;
    export default { name: 'mine', says: 'x', rules: { one: { says: 'x', kind: 'safety' } }, needs: { things: 'x' },
      check() { console.log(typeof historyOf, new Error().stack); return { violations: [], counts: { things: 1 } }; } };`;
  writeFileSync(join(home, 'mine.mjs'), checker);
  const log = join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn');
  const args = [compiledEntry('src/cli/main.ts'), 'check', log, '--checker', './mine.mjs'];
  rmSync(cache(), { recursive: true });
  runNode(args);
  const { mtimeMs } = statSync(bytecodeFile());
  expect(runNode(args)).toMatch(/^\d function Error.*at callUserCode /s);
  expect(statSync(bytecodeFile()).mtimeMs).toBe(mtimeMs);
  expect(runNode(args, { TOUCHSTONE_DEBUG: '1' })).toMatch(/src\/support\/user-code\/user-code-guards\.ts:\d+/);
});
