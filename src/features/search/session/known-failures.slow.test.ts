import { cpSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'touchstone-known-')));
const [failures, original, node] = ['failures', 'original', 'node.mjs'].map((name) => join(root, name));
const TESTDATA = join(PACKAGE_ROOT, 'src/features/search/session/testdata/two-crashes');
const KEEP = ['--save-failures', failures];
const KNOWN = ['--known', failures];
/** Enough seeds to meet a size of 40 before a small one. */
const MANY_SEEDS = ['--seeds', '10'];

const search = (target: string, ...flags: string[]) =>
  runCli([
    'explore',
    target,
    '--first-seed',
    '1',
    '--seeds',
    '3',
    '--jobs',
    '1',
    '--out',
    join(root, 'runs'),
    ...flags,
  ]);
const explore = (...flags: string[]) => search(join(root, 'load.yaml'), ...flags);
const edit = (file: string, from: string | RegExp, to: string) =>
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
const addSecondBug = () => edit(node, 'HAS_SECOND_BUG = false', 'HAS_SECOND_BUG = true');
const keptFile = () => join(failures, readdirSync(failures)[0]);

beforeAll(async () => {
  cpSync(TESTDATA, root, { recursive: true });
  expect((await explore('--save-failures', original)).code).toBe(1);
  edit(join(original, readdirSync(original)[0]), /nearby: \d+/, 'nearby: 3');
});
beforeEach(() => {
  // A pooled process has the code from before the edits.
  discardPooledProcesses();
  cpSync(TESTDATA, root, { recursive: true });
  rmSync(failures, { recursive: true, force: true });
  cpSync(original, failures, { recursive: true });
});
afterAll(() => rmSync(root, { recursive: true }));

test('a second crash is the headline and gets a file', async () => {
  addSecondBug();
  expect(await explore(...KEEP, ...KNOWN, ...MANY_SEEDS)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^FAIL .*sibling page is missing/),
  });
  expect(readdirSync(failures)).toHaveLength(2);
  const { code, out } = await explore(...KNOWN, ...MANY_SEEDS, '--json');
  const { passed, known } = JSON.parse(out);
  expect([code, passed + known[0].runs + known[1].runs]).toEqual([0, 10]);
});

test('a file that passes is listed, and hides nothing', async () => {
  edit(node, 'size <= 3', 'size === 40');
  expect(await explore(...KNOWN, ...MANY_SEEDS)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^resolved .*protocol-died/m),
  });
});

test('a file that now fails in another way hides nothing', async () => {
  edit(node, 'size <= 3', 'size === 40');
  edit(node, '  split({ size }) {', "$&\n    if (size <= 3) throw new TypeError('page is locked');");
  const { violated, known } = JSON.parse((await explore(...KNOWN, ...MANY_SEEDS, '--json')).out);
  expect(known).toMatchObject([{ state: 'unknown', because: expect.stringContaining('page is locked') }]);
  expect(violated).toContainEqual(expect.objectContaining({ name: expect.stringContaining('too small to split') }));
});

test('a known crash does not excuse an unmet expectation of its run', async () => {
  const steps = '[{client: c1, do: {merge: {size: 9}}, expect: fail}, {client: c1, do: {split: {size: 1}}}]';
  edit(join(root, 'load.yaml'), /^workload:.*/m, `steps: ${steps}`);
  expect(await explore(...KNOWN, '--seeds', '2')).toMatchObject({ code: 1 });
});

test('a fixed crash passes, although its steps give the safety check nothing to examine', async () => {
  edit(node, /^.*(kind: 'assert'|size <= 3).*\n/gm, '');
  edit(join(root, 'system.yaml'), 'checks: [invariants]', '  generate: {}\nchecks: [unique-ids]');
  const run = () => runCli(['run', failures, '--out', join(root, 'runs')]);
  expect(await run()).toMatchObject({ code: 0, out: expect.stringMatching(/ (\d+) of \1 nearby schedules passed/) });
  edit(keptFile(), /^kept:.*/ms, '');
  expect(await run()).toMatchObject({ code: 3 });
});

test('a fixed crash whose fault starves its steps passes only if they succeed without it', async () => {
  edit(keptFile(), /^kept:.*/ms, 'faults: [{at: 0ms, for: 60s, pause: n1}]\nkept: {rule: protocol/died, nearby: 3}\n');
  const run = () => runCli(['run', failures, '--out', join(root, 'runs')]);
  expect(await run()).toMatchObject({ code: 1 });
  discardPooledProcesses();
  edit(node, 'size <= 3', 'false');
  expect(await run()).toMatchObject({ code: 0, out: expect.stringContaining('without its faults') });
  discardPooledProcesses();
  edit(node, 'in_reply_to:', "...(body.size && { type: 'error', code: 11 }), $&");
  expect(await run()).toMatchObject({ code: 3 });
});

test('a known crash in the pilot and in every seed leaves the search undecided', async () => {
  edit(node, 'size <= 3', 'true');
  const result = await search(join(root, 'system.yaml'), ...KNOWN);
  expect(result).toMatchObject({ code: 3, out: expect.stringContaining('had a known failure') });
});

test('a signature that is only a rule comes with a caveat, also from shards', async () => {
  edit(node, /throw new RangeError.*/, 'process.exit(3);');
  edit(keptFile(), /^kept:.*/ms, 'kept: {rule: protocol/died, nearby: 3}\n');
  expect(await explore(...KNOWN, '--shard', '1/1')).toMatchObject({ code: 0 });
  const merge = (...flags: string[]) =>
    runCli(['explore', join(root, 'load.yaml'), '--merge', join(root, 'runs'), '--out', join(root, 'runs'), ...flags]);
  expect((await merge(...KNOWN)).out.replace(/\s+/g, ' ')).toMatch(/none a new one.*other bugs may hide behind it/);
  expect(await merge()).toMatchObject({ code: 2, err: expect.stringContaining('--known') });
});

test('refuses a folder that does not exist', async () => {
  expect(await explore('--known', join(root, 'typo'))).toMatchObject({
    code: 2,
    err: expect.stringContaining('is not a folder'),
  });
});

test("the history of a generated scenario does not hold the project's folder", async () => {
  const { out } = await search(join(root, 'system.yaml'), '--no-shrink');
  const history = readFileSync(/^history +(.*)/m.exec(out)![1], 'utf8');
  expect(history).toContain('(./node.mjs:9:');
  expect(history).not.toContain(root);
});
