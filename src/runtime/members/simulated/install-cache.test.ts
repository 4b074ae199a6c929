import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { testUnlessMissing } from '../../../../test/support/external-programs.js';
import { probeNativeLink } from '../../../../test/support/native-link.js';
import { LATEST_SETTINGS } from '../../../history/revisions.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { whyNativeLinkUnavailable } from '../../hosts/sim/native/build.js';
import type { MemberGroupSection } from '../api/members.js';
import { keepInstallation } from './install-cache.js';
import type { MemberSetup } from './programs.js';

const testNatively = testUnlessMissing(probeNativeLink());
const readGroup = (name: string) =>
  load(readFileSync(join(PACKAGE_ROOT, `groups/${name}.yaml`), 'utf8')) as MemberGroupSection;
const { install } = readGroup('postgres');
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
  // The files of a test must not count as just changed.
  jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
});
afterEach(() => {
  process.env = env;
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

/** Returns whether the installation had to run. It opens `path` and returns `result`. */
function installs(keys: Partial<MemberGroupSection> = {}, path = '/run/home/input', result: unknown = [1]): boolean {
  const group = { command: 'true', install, ...keys };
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
    machine: { revision: LATEST_SETTINGS },
  };
  let hasRun = false;
  const returned = keepInstallation(setup as unknown as MemberSetup, 1, ({ onLookup }) => {
    hasRun = true;
    onLookup?.(path, true);
    return result;
  });
  expect(returned).toEqual(result);
  return hasRun;
}

for (const [event, path, changed] of [
  ['a file changes', '/run/home/input', 'input'],
  ['a missing file appears', '/run/home/new', 'new'],
  ['an opened folder gets an entry', '/run/home', 'new'],
] as const)
  testNatively(`installs again after ${event}`, async () => {
    expect([installs({}, path), installs({}, path)]).toEqual([true, false]);
    writeFileSync(join(folder, 'home', changed), 'other');
    expect([installs({}, path), installs({}, path)]).toEqual([true, false]);
  });

testNatively('installs again for other files, copies or variables', async () => {
  const copies = { 'a.sql': join(folder, 'a.sql') };
  writeFileSync(copies['a.sql'], 'one');
  const groups = [{}, { files: { schema: 'x' } }, { env: { PGTZ: 'x' } }, { copies }];
  expect([...groups, { copies }].map((keys) => installs(keys))).toEqual([true, true, true, true, false]);
  writeFileSync(copies['a.sql'], 'two');
  expect(installs({ copies })).toBe(true);
});

testNatively("never keeps a user's script, a failure, or the result of a file that has just changed", async () => {
  installs({ install: `${install}\ntrue` });
  installs({ copies: { 'a.sh': join(folder, 'home/input') } });
  installs({}, '/run/home/input', 'failed');
  jest.spyOn(Date, 'now').mockReturnValue(statSync(join(folder, 'home/input')).ctimeMs);
  installs();
  expect(readdirSync(root)).toEqual([]);
});

testNatively("keeps MySQL's installation too", async () => {
  const mysql = { install: readGroup('mysql').install! };
  expect([installs(mysql), installs(mysql)]).toEqual([true, false]);
});

testNatively('replaces a damaged entry', async () => {
  installs();
  writeFileSync(join(root, readdirSync(root)[0]!, 'install'), 'damaged');
  expect([installs(), installs()]).toEqual([true, false]);
});

testNatively('keeps eight entries, which no other user can read', async () => {
  for (let i = 0; i < 10; i++) installs({ files: { schema: `${i}` } });
  expect(readdirSync(root)).toHaveLength(8);
  expect(statSync(root).mode & 0o077).toBe(0);
});
