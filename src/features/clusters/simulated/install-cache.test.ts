import fs, { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { testUnlessMissing } from '../../../../test/support/external-programs.js';
import { probeNativeLink } from '../../../../test/support/native-link.js';
import { whyNativeLinkUnavailable } from '../../simulators/native/build.js';
import type { FileUse } from '../../simulators/native/program.js';
import type { MemberGroupSection } from '../adapter/api/members.js';
import { keepResult } from './install-cache.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

const testNatively = testUnlessMissing(probeNativeLink());
const { env } = process;
let folder: string;
let root: string;

// The process remembers where it has built the link, which must not be in a cache that a test removes.
beforeAll(() => void whyNativeLinkUnavailable(), 120_000);
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'install-cache-'));
  root = join(folder, 'touchstone', 'installations');
  mkdirSync(join(folder, 'home'));
  writeFileSync(join(folder, 'home/input'), 'one');
  process.env = { PATH: '/usr/bin', HOME: join(folder, 'home'), XDG_CACHE_HOME: folder };
});
afterEach(() => {
  process.env = env;
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

/** Returns whether the installation had to run. It uses `path` and returns `result`. */
function installs(
  keys: Partial<MemberGroupSection> = {},
  path = '/run/home/input',
  use: FileUse = 'find',
  result: object | string = { disk: 1 },
): boolean {
  const group = { command: 'true', install: 'true', ...keys };
  const member = {
    name: 'db1',
    index: 0,
    host: '10.0.0.1',
    dir: '/run/data',
    user: 'app',
    database: 'app',
    ports: { sql: 1 },
  };
  const scope = {
    member,
    cluster: { members: [member], groups: { db: [member] }, config: {}, password: 'secret' },
    folder,
  };
  const setup = {
    plan: { folder, nodes: ['db1'], members: group },
    group,
    scope,
  } as unknown as MemberSetup;
  let hasRun = false;
  const returned = keepResult(
    () => ({ programs: [[setup, createCommandProgram(group.install, setup, {})]], details: 1 }),
    ({ onLookup }) => {
      hasRun = true;
      onLookup?.(path, use);
      return result;
    },
  );
  expect(returned).toEqual(typeof result === 'string' ? result : expect.objectContaining(result));
  return hasRun;
}

for (const [event, path, use, changed] of [
  ['a file changes', '/run/home/input', 'find', 'input'],
  ['a missing file appears', '/run/home/new', 'find', 'new'],
  ['a listed folder gets an entry', '/run/home', 'list', 'new'],
] as const)
  testNatively(`installs again after ${event}`, async () => {
    // The files must not count as just changed.
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
    expect([installs({}, path, use), installs({}, path, use)]).toEqual([true, false]);
    writeFileSync(join(folder, 'home', changed), 'other');
    expect([installs({}, path, use), installs({}, path, use)]).toEqual([true, false]);
  });

testNatively('notices a change that the times of a file do not show', async () => {
  const input = join(folder, 'home/input');
  const stats = statSync(input);
  const { lstatSync } = fs;
  jest.spyOn(Date, 'now').mockReturnValue(stats.ctimeMs);
  jest
    .spyOn(fs, 'lstatSync')
    .mockImplementation((path, options) => (path === input ? stats : lstatSync(path, options)));
  expect([installs({}, input), installs({}, input)]).toEqual([true, false]);
  writeFileSync(input, 'two');
  expect(installs({}, input)).toBe(true);
});

testNatively('installs again for other files, copies or variables', async () => {
  const copies = { 'a.sql': join(folder, 'a.sql') };
  writeFileSync(copies['a.sql'], 'one');
  const groups = [{}, { files: { schema: 'x' } }, { env: { PGTZ: 'x' } }, { copies }];
  expect([...groups, { copies }].map((keys) => installs(keys))).toEqual([true, true, true, true, false]);
  writeFileSync(copies['a.sql'], 'two');
  expect(installs({ copies })).toBe(true);
});

testNatively('never keeps a failure, or a result whose input may change unnoticed', async () => {
  installs({}, '/run/home/input', 'find', 'failed');
  installs({}, '/not-utf8-\ufffd');
  jest.spyOn(Date, 'now').mockReturnValue(statSync(join(folder, 'home')).ctimeMs);
  installs({}, '/run/home', 'attributes');
  expect(readdirSync(root)).toEqual([]);
});

testNatively('TOUCHSTONE_DISABLE_INSTALL_CACHE ignores a kept result', async () => {
  installs();
  process.env.TOUCHSTONE_DISABLE_INSTALL_CACHE = '1';
  expect(installs()).toBe(true);
});

testNatively('replaces a damaged entry', async () => {
  installs();
  writeFileSync(join(root, readdirSync(root)[0]!, 'install'), 'damaged');
  expect([installs(), installs()]).toEqual([true, false]);
});

testNatively('keeps 64 entries, which no other user can read', async () => {
  for (let i = 0; i < 66; i++) installs({ files: { schema: `${i}` } });
  expect(readdirSync(root)).toHaveLength(64);
  expect(statSync(root).mode & 0o077).toBe(0);
});

testNatively('removes the oldest entries beyond 1 GiB', async () => {
  installs();
  const [first] = readdirSync(root);
  truncateSync(join(root, first!, 'install'), 2 ** 30);
  installs({ files: { schema: 'x' } });
  expect(readdirSync(root)).toEqual([expect.not.stringContaining(first!)]);
});
