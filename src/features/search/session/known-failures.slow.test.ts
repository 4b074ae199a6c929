import { cpSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';

useSharedWorkers();
const parent = realpathSync(mkdtempSync(join(tmpdir(), 'touchstone-known-')));
const original = join(parent, 'original');
const TESTDATA = join(PACKAGE_ROOT, 'src/features/search/session/testdata/two-crashes');
/** Seed 1 passes, seed 2 splits a small page, and seed 3 merges and splits one of size 40. */
const SEEDS = ['--first-seed', '1', '--seeds', '3'];

let root: string;
let failures: string;
let node: string;

/** Makes a new copy the current project. Workers keep the programs that they have loaded, so each version needs its own path. */
function copyProject(from: string): void {
  root = mkdtempSync(join(parent, 'project-'));
  [failures, node] = [join(root, 'failures'), join(root, 'node.mjs')];
  cpSync(from, root, { recursive: true });
}

const invoke = (...args: string[]) => runCli([...args, '--jobs', '1', '--out', join(root, 'runs')]);
const search = (target: string, ...flags: string[]) => invoke('explore', join(root, target), ...SEEDS, ...flags);
const explore = (...flags: string[]) => search('load.yaml', ...flags);
const run = () => invoke('run', failures);
const edit = (file: string, from: string | RegExp, to: string) =>
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
const addSecondBug = () => edit(node, 'HAS_SECOND_BUG = false', 'HAS_SECOND_BUG = true');
const keptFile = () => join(failures, readdirSync(failures)[0]);

beforeAll(async () => {
  copyProject(TESTDATA);
  expect((await explore('--save-failures', failures)).code).toBe(1);
  edit(keptFile(), /nearby: \d+/, 'nearby: 3');
  rmSync(join(root, 'runs'), { recursive: true });
  cpSync(root, original, { recursive: true });
});
beforeEach(() => copyProject(original));
afterAll(() => {
  discardPooledProcesses();
  rmSync(parent, { recursive: true });
});

test('a second crash is the headline and gets a file', async () => {
  addSecondBug();
  expect(await explore('--save-failures', failures, '--known', failures)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^FAIL .*sibling page is missing/),
  });
  expect(readdirSync(failures)).toHaveLength(2);
  const { code, out } = await explore('--known', failures, '--json');
  const { passed, known } = JSON.parse(out);
  expect([code, passed + known[0].runs + known[1].runs]).toEqual([0, 3]);
});

test('a file that passes is listed, and hides nothing', async () => {
  edit(node, 'size <= 3', 'size === 40');
  expect(await explore('--known', failures)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^resolved .*protocol-died/m),
  });
});

test('a file that now fails in another way hides nothing', async () => {
  edit(node, 'size <= 3', 'size === 40');
  edit(node, '  split({ size }) {', "$&\n    if (size <= 3) throw new TypeError('page is locked');");
  const { violated, known } = JSON.parse((await explore('--known', failures, '--json')).out);
  expect(known).toMatchObject([{ state: 'unknown', because: expect.stringContaining('page is locked') }]);
  expect(violated).toContainEqual(expect.objectContaining({ name: expect.stringContaining('too small to split') }));
});

test('a known crash does not excuse an unmet expectation of its run', async () => {
  const steps = '[{client: c1, do: {merge: {size: 9}}, expect: fail}, {client: c1, do: {split: {size: 1}}}]';
  edit(join(root, 'load.yaml'), /^workload:.*/m, `steps: ${steps}`);
  expect(await explore('--known', failures, '--seeds', '2')).toMatchObject({ code: 1 });
});

test('a fixed crash passes, although its steps give the safety check nothing to examine', async () => {
  edit(node, /^.*(kind: 'assert'|size <= 3).*\n/gm, '');
  edit(join(root, 'system.yaml'), 'checks: [invariants]', '  generate: {}\nchecks: [unique-ids]');
  expect(await run()).toMatchObject({ code: 0, out: expect.stringMatching(/ (\d+) of \1 nearby schedules passed/) });
  edit(keptFile(), /^kept:.*/ms, '');
  expect(await run()).toMatchObject({ code: 3 });
});

test('a fixed crash whose fault starves its steps passes only if they succeed without it', async () => {
  edit(keptFile(), /^kept:.*/ms, 'faults: [{at: 0ms, for: 60s, pause: n1}]\nkept: {rule: protocol/died, nearby: 3}\n');
  expect(await run()).toMatchObject({ code: 1 });
  copyProject(root);
  edit(node, 'size <= 3', 'false');
  expect(await run()).toMatchObject({ code: 0, out: expect.stringContaining('without its faults') });
  copyProject(root);
  edit(node, 'in_reply_to:', "...(body.size && { type: 'error', code: 11 }), $&");
  expect(await run()).toMatchObject({ code: 3 });
});

test('a known crash in the pilot and in every seed leaves the search undecided', async () => {
  edit(node, 'size <= 3', 'true');
  const result = await search('system.yaml', '--known', failures);
  expect(result).toMatchObject({ code: 3, out: expect.stringContaining('had a known failure') });
});

test('a signature that is only a rule comes with a caveat, also from shards', async () => {
  edit(node, /throw new RangeError.*/, 'process.exit(3);');
  edit(keptFile(), /^kept:.*/ms, 'kept: {rule: protocol/died, nearby: 3}\n');
  expect(await explore('--known', failures, '--shard', '1/1')).toMatchObject({ code: 0 });
  const merge = (...flags: string[]) =>
    runCli(['explore', join(root, 'load.yaml'), '--merge', join(root, 'runs'), '--out', join(root, 'runs'), ...flags]);
  expect((await merge('--known', failures)).out.replace(/\s+/g, ' ')).toMatch(
    /none a new one.*other bugs may hide behind it/,
  );
  expect(await merge()).toMatchObject({ code: 2, err: expect.stringContaining('--known') });
});

test('refuses a folder that does not exist', async () => {
  expect(await explore('--known', join(root, 'typo'))).toMatchObject({
    code: 2,
    err: expect.stringContaining('is not a folder'),
  });
});

test("the history of a generated scenario does not hold the project's folder", async () => {
  const { out } = await search('system.yaml', '--no-shrink');
  const history = readFileSync(/^history +(.*)/m.exec(out)![1], 'utf8');
  expect(history).toContain('(./node.mjs:9:');
  expect(history).not.toContain(root);
});
