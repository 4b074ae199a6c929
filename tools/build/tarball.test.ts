import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { parseCodeBlocks } from '../../test/support/docs/code-blocks.js';

/**
 * What users have: the package as it is released, in a folder of their own, with the examples of the page about it. Jest and the
 * compiler are those of this checkout.
 */
const PAGE = 'docs/library.md';
const page = parseCodeBlocks(readFileSync(join(PACKAGE_ROOT, PAGE), 'utf8'));
const TOOLS = join(PACKAGE_ROOT, 'node_modules');
const home = mkdtempSync(join(tmpdir(), 'package-'));
const installed = join(home, 'node_modules', 'touchstone');

beforeAll(async () => {
  writeFileSync(join(home, 'package.json'), '{}');
  await shell(`node ${compiledEntry('tools/build/tarball.ts')} .`);
  const { code, out, err } = await shell('npm install --prefer-offline --no-audit --no-fund ./touchstone-*.tgz');
  if (code !== 0) throw new Error(`the package cannot be installed:\n${out}${err}`);
  for (const { info, text } of page) if (info.startsWith('js ')) writeFileSync(join(home, info.slice(3)), text);
});
afterAll(() => rmSync(home, { recursive: true }));

function shell(command: string): Promise<{ code: number; out: string; err: string }> {
  // Of the run that this test is part of, nothing is meant for that folder.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cache)$)|TOUCHSTONE|JEST|NODE_ENV|GITHUB)/.test(name),
    ),
  );
  // What npx finds there, without the time that npm takes to start.
  const direct = command.replaceAll('npx touchstone', 'node_modules/.bin/touchstone');
  return new Promise((resolve) => {
    execFile('bash', ['-c', direct], { cwd: home, env }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}

test('it holds neither tests nor benches nor what tests build, and asks for no script to be run', () => {
  const files = readdirSync(installed, { recursive: true, encoding: 'utf8' });
  expect(files.filter((file) => /\.(test|spec|fixture)\.|(^|\/)bench(\/|$)|go\/mutex-ledger$/.test(file))).toEqual([]);
  expect(files).toEqual(
    expect.arrayContaining(['README.md', 'LICENSE', 'specs/logs.md', 'examples/mutex-ledger/python/node.py']),
  );
  expect(JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')).scripts).toBeUndefined();
});

test('init writes a node, and conform tries one in scenarios that come along', async () => {
  expect(await shell('npx touchstone init --language javascript')).toMatchObject({ code: 0, err: '' });
  const { code, out } = await shell('npx touchstone conform shard-bank --node false --first 1');
  expect([code, out]).toEqual([1, expect.stringContaining('Mend next: ')]);
});

test('commands of the page', async () => {
  const commands = page
    .filter(({ info }) => info === 'sh in your project')
    .flatMap(({ text }) => text.trim().split('\n'));
  expect(commands.length).toBeGreaterThan(0);
  for (const line of commands) {
    const [command, code = '0'] = line.split(' # exit ');
    expect(await shell(command!)).toMatchObject({ code: Number(code), err: '' });
  }
});

test('a plain Jest project: what holds passes, and what does not is explained', async () => {
  // The histories of the page's checker are recorded runs.
  mkdirSync(join(home, 'histories'));
  const names = Object.entries({ 'pass-small': 5, 'fail-too-much': 6 }).map(([name, amount]) => {
    const step = `{client: c1, at: n1, do: {transfer: {to: n2, amount: ${amount}}}}`;
    writeFileSync(join(home, `${name}.yaml`), `{scenario: ${name}, system: mutex-ledger, steps: [${step}]}`);
    return name;
  });
  await shell(`npx touchstone run ${names.map((name) => `${name}.yaml`).join(' ')} --sim --jobs 2 --out recorded`);
  for (const name of names)
    renameSync(join(home, 'recorded', `${name}-seed-1`, 'history.jsonl'), join(home, 'histories', `${name}.jsonl`));
  const { code, err } = await shell(`node ${TOOLS}/jest/bin/jest.js --rootDir . --runInBand`);
  expect([code, err]).toEqual([1, expect.stringContaining('Tests:       1 failed, 2 passed, 3 total')]);
  expect(err.replace(/^ {4}/gm, '')).toContain(page.find(({ info }) => info === 'text')!.text);
});

test('its types are checked in an ES module and in a CommonJS one, without those of Node.js', async () => {
  for (const file of ['use.mts', 'use.cts']) writeFileSync(join(home, file), USE);
  const flags = '--noEmit --strict --module nodenext --target es2022 --lib es2022 --skipLibCheck false';
  const { out } = await shell(
    `node ${TOOLS}/typescript/bin/tsc ${flags} --types jest --typeRoots ${TOOLS}/@types use.mts use.cts`,
  );
  expect(out).toBe('');
});

const USE = `
import { type Checker, check, historyOf, type Operation, type Result, run, testChecker, writeReport } from 'touchstone';
import { toSatisfy } from 'touchstone/jest';
const operations: Operation[] = [{ process: 0, type: 'invoke', f: 'read', value: null }];
const mine: Checker = {
  name: 'mine',
  says: 'something',
  rules: { one: { says: 'a thing', kind: 'safety' } },
  needs: { things: 'a thing' },
  check: (history) => ({ violations: [{ rule: 'one', summary: 'it is not so', events: [0] }], counts: { things: history.length } }),
};
const result: Result = check(historyOf(operations), { level: 'serializable', checkers: ['protocol', mine] });
const later: Promise<Result> = run('mutex-ledger/reference-contention', { sim: true });
writeReport(result, 'page.html');
testChecker(mine, 'histories');
expect.extend({ toSatisfy });
expect(later).not.toSatisfy('serializable');
// @ts-expect-error There is no such level.
check(operations, { level: 'serialisable' });
`;
