import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TARBALL_NAME } from '../../src/cli/starters/pack-package.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { parseCodeBlocks } from '../../test/support/docs/code-blocks.js';
import { useInstalledPackage } from '../../test/support/installed-package.js';

/**
 * These tests install the release tarball into an empty project and run the examples from this page there. Jest and the
 * compiler come from this checkout.
 */
const PAGE = 'docs/library.md';
const page = parseCodeBlocks(readFileSync(join(PACKAGE_ROOT, PAGE), 'utf8'));
const TOOLS = join(PACKAGE_ROOT, 'node_modules');
const { home, shell } = useInstalledPackage();
const installed = join(home, 'node_modules', 'touchstone');

beforeAll(() => {
  // A longer search would only repeat other tests.
  for (const { info, text } of page)
    if (info.startsWith('js '))
      writeFileSync(join(home, info.slice(3)), text.replace(/seeds: \d+/, 'seeds: 1, firstSeed: 1, jobs: 1'));
});

test('the tarball is under 5 MB', () => {
  expect(readFileSync(join(home, TARBALL_NAME)).length).toBeLessThan(5e6);
});

test('the package contains no tests, benchmarks or build products of tests, and has no install scripts', () => {
  const files = readdirSync(installed, { recursive: true, encoding: 'utf8' }).filter(
    (file) => !file.startsWith('examples/templates/'),
  );
  expect(files.filter((file) => /\.(test|spec|fixture)\.|^(dist\/)?bench(\/|$)|go\/mutex-ledger$/.test(file))).toEqual(
    [],
  );
  expect(files).toEqual(
    expect.arrayContaining(['README.md', 'LICENSE', 'specs/logs.md', 'examples/mutex-ledger/python/node.py']),
  );
  expect(JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')).scripts).toBeUndefined();
});

test('init writes a node, and conform finds the shipped scenarios', async () => {
  expect(await shell('npx touchstone init --language javascript')).toMatchObject({ code: 0, err: '' });
  const { code, out } = await shell('npx touchstone conform shard-bank --node false --first 1');
  expect([code, out]).toEqual([1, expect.stringContaining('Fix next: ')]);
});

test('an installed package gives a new project a copy with the same files', async () => {
  expect(await shell('npx touchstone init ../typed --language typescript')).toMatchObject({ code: 0 });
  const list = async (folder: string) => (await shell(`tar -tzf ${folder}/${TARBALL_NAME}`)).out.split('\n').sort();
  const copied = await list('../typed/vendor');
  expect(copied).toContain('package/dist/bundle.cjs');
  expect(copied).toEqual(await list('.'));
});

test('the shell checks a running cluster on a broker', async () => {
  const result = await shell('echo check | npx touchstone shell mutex-ledger --nodes 1');
  expect(result).toMatchObject({ out: expect.stringContaining('no violation so far'), err: '' });
});

test('the commands in docs/library.md work', async () => {
  const commands = page
    .filter(({ info }) => info === 'sh in your project')
    .flatMap(({ text }) => text.trim().split('\n'));
  expect(commands.length).toBeGreaterThan(0);
  for (const line of commands) {
    const [command, code = '0'] = line.split(' # exit ');
    expect(await shell(command!)).toMatchObject({ code: Number(code), err: '' });
  }
});

test('the Jest examples work in a plain project, and the failing one prints the documented explanation', async () => {
  // Record two runs as test data for the page's custom checker.
  mkdirSync(join(home, 'histories'));
  const names = Object.entries({ 'pass-small': 5, 'fail-too-large': 6 }).map(([name, amount]) => {
    const step = `{client: c1, at: n1, do: {transfer: {to: n2, amount: ${amount}}}}`;
    writeFileSync(join(home, `${name}.yaml`), `{scenario: ${name}, system: mutex-ledger, steps: [${step}]}`);
    return name;
  });
  await shell(`npx touchstone run ${names.map((name) => `${name}.yaml`).join(' ')} --sim --jobs 1 --out recorded`);
  for (const name of names)
    renameSync(join(home, 'recorded', `${name}-seed-1`, 'history.jsonl'), join(home, 'histories', `${name}.jsonl`));
  const { code, err } = await shell(`node ${TOOLS}/jest/bin/jest.js --rootDir . --runInBand`);
  expect([code, err]).toEqual([1, expect.stringContaining('Tests:       1 failed, 4 passed, 5 total')]);
  expect(err.replace(/^ {4}/gm, '')).toContain(page.find(({ info }) => info === 'text')!.text);
});

test('without globals, Jest tests use the matcher, fake timers, conform and bench', async () => {
  writeFileSync(join(home, 'plain.check.js'), WITHOUT_GLOBALS);
  const flags = "--rootDir . --runInBand --injectGlobals=false --testMatch '**/plain.check.js'";
  const { code, err } = await shell(`node ${TOOLS}/jest/bin/jest.js ${flags}`);
  expect([code, err]).toEqual([0, expect.stringContaining('Tests:       9 passed, 9 total')]);
});

const WITHOUT_GLOBALS = `
const { afterEach, expect, jest: { useFakeTimers, useRealTimers }, test } = require('@jest/globals');
require('touchstone/jest');
const { bench, conform, run } = require('touchstone');
const name = 'mutex-ledger/reference-original-example';
afterEach(() => void useRealTimers());
test('simulation', async () => {
  useFakeTimers();
  expect(await run(name, { sim: true })).toSatisfy();
}, 200_000);
test('simulation of a program', async () => {
  useFakeTimers();
  const node = 'node node_modules/touchstone/examples/mutex-ledger/javascript/node.mjs';
  expect(await run(name, { sim: true, node })).toSatisfy();
}, 200_000);
test.each([{}, { legacyFakeTimers: true }, { doNotFake: ['setTimeout'] }])('broker with %j', async (options) => {
  useFakeTimers(options);
  await expect(run(name)).rejects.toThrow('needs real timers');
}, 200_000);
test('conform', async () => {
  const { asExpected, runs } = await conform('mutex-ledger', { node: 'node node.mjs', sim: true, first: 2, seeds: 1, jobs: 1 });
  expect([asExpected, runs.length]).toEqual([true, 2]);
}, 200_000);
test('bench', async () => {
  const { verdict, figures } = await bench('mutex-ledger', { sim: true, transactions: 20, warmup: 0 });
  expect([verdict, figures.transactions]).toEqual(['pass', 20]);
}, 200_000);
test('a system in TypeScript', async () => {
  const text = "enum Name { Mine = 'mine' }; export default { name: Name.Mine, extends: 'mutex-ledger' };";
  require('node:fs').writeFileSync('mine.ts', text);
  expect((await run(name, { system: 'mine.ts', sim: true, node: 'node node.mjs' })).verdict).toBe('pass');
}, 200_000);
test('a missing example', () =>
  expect(run(name, { node: 'node examples/mutex-ledger/javascript/node.mjs' })).rejects.toThrow('node_modules/touchstone/examples/'));
`;

test.each([
  [
    'run mutex-ledger/reference-contention --node "python3 examples/mutex-ledger/python/node.py"',
    'examples/mutex-ledger/python/node.py',
  ],
  ['check ./examples/maelstrom', 'examples/maelstrom'],
])('%s points to the installed example', async (args, path) => {
  const { code, err } = await shell(`npx touchstone ${args}`);
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(new RegExp(`^Hint: .*/node_modules/touchstone/${path}$`, 'm')),
  ]);
});

test('the types work in ES modules and CommonJS, without the Node.js types', async () => {
  for (const file of ['use.mts', 'use.cts']) writeFileSync(join(home, file), USE);
  const flags = '--noEmit --strict --module nodenext --target es2022 --lib es2022 --skipLibCheck false';
  const { out } = await shell(
    `node ${TOOLS}/typescript/bin/tsc ${flags} --types jest --typeRoots ${TOOLS}/@types use.mts use.cts`,
  );
  expect(out).toBe('');
});

const USE = `
import { type Checker, check, historyOf, type Operation, type Result, run, testChecker, writeReport } from 'touchstone';
import { type ClientOperation, createReplyParser, defineSystem, type NodeProgram, paxosBank, type System } from 'touchstone';
import { toSatisfy } from 'touchstone/jest';
import { bench, type ConformResult, conform, type ExploreOptions, explore } from 'touchstone';
const search: ExploreOptions = { seeds: 10, shrink: true, onProgress: ({ text }) => text.length };
void explore('scenario.yaml', search).then(({ shrunk }) => shrunk[0]?.path);
const conforming: Promise<ConformResult> = conform('bank', { sim: true, failFast: true });
void bench('bank', { duration: '5s' }).then(({ figures }) => figures?.latencyMs.p99);
// @ts-expect-error explore takes a range of seeds.
explore('scenario.yaml', { seed: 1 });
const ping: ClientOperation = {
  says: 'ping a node',
  arguments: { type: 'object' },
  draw: ({ ordinal }) => ({ ordinal }),
  request: () => ({ type: 'ping' }),
  outcome: createReplyParser('ping', 'read'),
};
const program: NodeProgram<{ size: number }> = (node) => ({ ping: (request) => node.reply(request, { type: 'ping_ok' }) });
const pings: System<{ size: number }> = defineSystem({ name: 'pings', spec: paxosBank.spec, operations: { ping }, program });
void [run('scenario.yaml', { system: pings }), check('history.jsonl', { system: paxosBank })];
// @ts-expect-error A system needs operations.
defineSystem({ name: 'pings', spec: paxosBank.spec });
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
