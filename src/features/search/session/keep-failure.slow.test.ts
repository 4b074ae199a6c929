import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { run } from '../../../api/run.js';
import { compiledEntry, PACKAGE_ROOT } from '../../../support/package-root.js';
import { exploreSeeds } from '../api.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'touchstone-kept-')));
const project = join(root, 'moved');
const out = join(root, 'runs');
const failures = join(project, 'failures');
const script = join(project, 'jobs.cjs');
const TESTDATA = join(PACKAGE_ROOT, 'src/features/search/session/testdata/leased-jobs');
let kept: string;

const touchstone = (cwd: string, ...args: string[]) =>
  spawnSync(process.execPath, [compiledEntry('src/cli/main.ts'), ...args, '--out', out], { cwd, encoding: 'utf8' });
const editNode = (from: string, to: string) => writeFileSync(script, readFileSync(script, 'utf8').replaceAll(from, to));

/** Runs a copy of the kept failure, with another rule or fewer nearby schedules. */
function runCopy(rule: string, nearby: number) {
  const file = join(mkdtempSync(join(project, 'edited-')), 'kept.yaml');
  writeFileSync(file, readFileSync(kept, 'utf8').replace(/^kept: .*/m, `kept: {rule: ${rule}, nearby: ${nearby}}`));
  return run(file, { out });
}

beforeAll(() => {
  const first = join(root, 'first');
  cpSync(TESTDATA, first, { recursive: true });
  const flags = [
    '--node',
    'node jobs.cjs',
    '--seeds',
    '1',
    '--first-seed',
    '1',
    '--jobs',
    '1',
    '--save-failures',
    'failures',
  ];
  const { stdout } = touchstone(first, 'explore', 'late-lease.yaml', ...flags);
  renameSync(first, project);
  const [name] = readdirSync(failures);
  expect(stdout).toContain(`run failures/${name}`);
  kept = join(failures, name);
});
beforeEach(() => cpSync(join(TESTDATA, 'jobs.cjs'), script));
afterAll(() => rmSync(root, { recursive: true }));

test('a kept failure fails from its own folder after the project has moved', () => {
  expect(touchstone(failures, 'run', '.').status).toBe(1);
});

test('a nearby schedule shows a bug that another timer hides, and outranks earlier ones that are undecided', async () => {
  // A rule that is no longer checked leaves every schedule without a violation undecided.
  const withNearby = (count: number) => runCopy('unique-ids/duplicate', count);
  editNode('LEASE_MS = 250', 'LEASE_MS = 550');
  expect((await withNearby(1)).verdict).toBe('unknown');
  expect((await withNearby(60)).verdict).toBe('fail');
});

test('it passes once the bug is fixed', async () => {
  editNode('IS_FENCED = false', 'IS_FENCED = true');
  expect((await runCopy('invariants/agree', 3)).verdict).toBe('pass');
});

test('it is undecided if its fault hits nothing', async () => {
  editNode('lease', 'grant');
  const result = await runCopy('invariants/agree', 3);
  expect(result.verdict).toBe('unknown');
  expect(result.explain()).toContain('fault 1 (delay) hit nothing');
});

test('the same failure is kept once, and that of another program beside it', async () => {
  const saveFailures = join(project, 'copy');
  cpSync(failures, saveFailures, { recursive: true });
  const search = (node: string) =>
    exploreSeeds(join(project, 'late-lease.yaml'), {
      node,
      out,
      saveFailures,
      firstSeed: 7,
      seeds: 1,
      shrink: false,
      jobs: 1,
    });
  await search(`node ${script}`);
  expect(readdirSync(saveFailures)).toHaveLength(1);
  await search(`node ${script} --other`);
  expect(readdirSync(saveFailures)).toHaveLength(2);
});

test.each([
  [[script], 'cannot write to --save-failures'],
  [[failures, '--nats'], 'Remove --save-failures'],
])('refuses bad usage before the search (%#)', async (flags, message) => {
  const result = await runCli(['explore', 'mutex-ledger/reference-contention', '--save-failures', ...flags]);
  expect(result).toMatchObject({ code: 2, err: expect.stringContaining(message) });
});
