import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findCacheRoot } from '../../../../src/support/files/user-cache.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const parent = mkdtempSync(join(tmpdir(), 'environment-'));
// Another HOME would otherwise start with an empty cache.
const original: NodeJS.ProcessEnv = { ...process.env, XDG_CACHE_HOME: join(findCacheRoot()!, '..') };
beforeEach(() => {
  for (const name of Object.keys(process.env)) if (!(name in original)) delete process.env[name];
  Object.assign(process.env, original);
});
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const SERVE = 'python3 -S {folder}/server.py {name} {host} {port.client} {others:{host}}';
/** Any difference in the environment then shows in the history, whatever the schedule is. */
const CRASH = `
def crash(*_):
    raise RuntimeError(__import__("zlib").crc32(repr(os.environ).encode()))
if "LUCKY" not in os.environ: Voter.on_timeout = crash
`;

function writeProject(members: object = {}, addedCode = ''): string {
  const folder = mkdtempSync(join(parent, 'project-'));
  cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/election'), folder, { recursive: true });
  writeFileSync(join(folder, 'voting.py'), addedCode, { flag: 'a' });
  const system = {
    name: 'elect',
    adapter: './adapter.mjs',
    operations: { status: { readOnly: true } },
    members: { count: 2, ports: ['client'], command: SERVE, ...members },
    checks: ['invariants'],
  };
  writeFileSync(join(folder, 'system.yaml'), JSON.stringify(system));
  writeFileSync(
    join(folder, 'load.yaml'),
    'system: ./system.yaml\nworkload: {clients: 1, think: 200ms, duration: 3s}\n',
  );
  return folder;
}

async function touchstone(...args: string[]) {
  const runs = mkdtempSync(join(parent, 'runs-'));
  const { code, out, err } = await runCli([...args, '--out', runs]);
  return {
    text: `${code} ${out}${err}`.replace(/\s+/g, ' '),
    history: join(runs, readdirSync(runs).find((name) => name[0] !== '.') ?? '', 'history.jsonl'),
  };
}

const simulate = (folder: string) => touchstone('run', join(folder, 'load.yaml'), '--sim', '--seed', '12');
const replay = async (history: string, folder: string) =>
  (await touchstone('replay', history, '--system', join(folder, 'system.yaml'))).text;

testNatively('a failure repeats for another user in another folder', async () => {
  const { history } = await simulate(writeProject({}, CRASH));
  expect(readFileSync(history, 'utf8')).not.toContain(parent);
  const HOME = mkdtempSync(join(parent, 'home-'));
  const variables = { USER: 'ada', LOGNAME: 'ada', HOME, LANG: 'de_DE.UTF-8', UNRELATED: '1' };
  Object.assign(process.env, variables, { PATH: `${HOME}:${original.PATH}` });
  expect(await replay(history, writeProject({}, CRASH))).toMatch(/^1 .*The violation is reproduced/);
});

testNatively('a violation is gone after a fix in an imported module, but not after a change of variables', async () => {
  const members = { inheritEnv: ['DOOR', 'LUCKY'] };
  const folder = writeProject(members, CRASH);
  process.env.DOOR = 'first-value';
  const { history } = await simulate(folder);
  expect(readFileSync(history, 'utf8')).toMatch(/"DOOR \w\w"/);
  Object.assign(process.env, { DOOR: 'second-value', LUCKY: '1' });
  const text = await replay(history, writeProject(members, CRASH));
  expect(text).toMatch(/^3 .*recorded run: DOOR, LUCKY\. .*It is unknown whether the violation is gone/);
  expect(text).not.toContain('-value');
  delete process.env.LUCKY;
  cpSync(join(writeProject(), 'voting.py'), join(folder, 'voting.py'));
  expect(await replay(history, folder)).toMatch(/^0 .*The program differs.*The violation is gone/);
});

testNatively("a script finds the programs in the user's PATH, and the files in the user's home", async () => {
  const folder = writeProject({ command: `sh -e {folder}/start && ${SERVE}` });
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(folder, 'start'), 'succeed; uname; test "$(uname)" = beside; test -f ~/start');
  writeFileSync(join(bin, 'uname'), '#!/bin/sh\n. "$0.inc"', { mode: 0o755 });
  writeFileSync(join(bin, 'uname.inc'), 'echo beside');
  symlinkSync('/bin/true', join(bin, 'succeed'));
  Object.assign(process.env, { HOME: folder, PATH: `${bin}:${original.PATH}` });
  expect((await simulate(folder)).text).toMatch(/^0 PASS/);
});

for (const flags of [['--sim'], []])
  testNatively(`only the variables in inheritEnv arrive: run ${flags.join(' ')}`, async () => {
    const folder = writeProject({ inheritEnv: ['CI_LISTED'], command: 'echo "got $CI_LISTED,$UNLISTED." >&2; exit 1' });
    Object.assign(process.env, { CI_LISTED: 'a', UNLISTED: 'b' });
    expect((await touchstone('run', join(folder, 'load.yaml'), ...flags)).text).toContain('got a,.');
  });
