// A migration's result is kept between commands. One project is changed step by step, and each step must cost one migration or none.
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { observeActivities } from '../../../../src/support/activity.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const parent = mkdtempSync(join(tmpdir(), 'kept-migrations-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterEach(() => observeActivities(undefined));

const PROJECT = join(parent, 'project');
const at = (path: string) => join(PROJECT, path);
/** A process loads a system file only once, so each version is opened through another link to the project. */
let alias: string;

function write(path: string, text = '', mode = 0o644): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text, { mode });
}

function link(path: string, target: string): void {
  rmSync(at(path), { force: true });
  symlinkSync(target, at(path));
}

/** No two lines look at the same file. */
const MIGRATE = `
  echo ${PROJECT}/* "$MODE" "$FROM_FILE" {config.size}
  cat ${PROJECT}/migrations/* ${PROJECT}/current/library installed
  test -x ${PROJECT}/flag
  readlink ${PROJECT}/pointer
  ${PROJECT}/bin/optional
  ${PROJECT}/bin/script
  (cd ${PROJECT}/folders/optional)
  ln -s ${PROJECT}/outside /tmp/own-link && cat /tmp/own-link/file
  echo migrated >result`;

function writeSystem({
  members = {},
  db = {},
  ...keys
}: {
  members?: object;
  db?: object;
  [key: string]: unknown;
} = {}) {
  const server = { command: 'echo up; exec sleep 1000', ready: 'up', url: 'db', ...db };
  const system = {
    name: 'service',
    adapter: './adapter.mjs',
    operations: { ask: { readOnly: true } },
    config: { size: 1 },
    members: {
      count: 1,
      install: `cat ${PROJECT}/seed >installed`,
      migrate: MIGRATE,
      command: 'cat result; exec sleep 1000',
      ready: 'migrated',
      envFile: './variables',
      env: { MODE: 'one' },
      groups: { db: { install: `cat ${PROJECT}/schema >table`, ...server } },
      ...members,
    },
    ...keys,
  };
  write('system.yaml', JSON.stringify(system));
  alias = join(mkdtempSync(join(parent, 'alias-')), 'project');
  symlinkSync(PROJECT, alias);
}

beforeAll(() => {
  writeSystem();
  write('scenario.yaml', JSON.stringify({ system: './system.yaml', steps: ['ask'] }));
  write('adapter.mjs', 'export default { open() {}, invoke: async () => ({}) };');
  write('variables', 'FROM_FILE=one');
  for (const path of [
    'migrations/1',
    'v1/library',
    'v2/library',
    'outside/file',
    'seed',
    'schema',
    'flag',
    'folders/other',
  ])
    write(path, `text of ${path}\n`);
  write('bin/script', `#!${at('bin/interpreter')}\n`, 0o755);
  link('bin/interpreter', '/bin/true');
  link('current', 'v1');
  link('pointer', 'one');
});

async function runCommand(...args: string[]) {
  let migrations = 0;
  observeActivities(({ label }) => {
    if (label === 'migrating') migrations++;
    return () => {};
  });
  const folder = mkdtempSync(join(parent, 'out-'));
  const { out, err } = await runCli([...args, '--sim', '--jobs', '1', '--out', folder]);
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(jsonl|log)$/.test(name),
  );
  return {
    migrations,
    report: out + err,
    files: names.sort().map((name) => readFileSync(join(folder, name), 'latin1')),
  };
}

async function run() {
  const result = await runCommand('run', join(alias, 'scenario.yaml'), '--seed', '1');
  expect(result.report).toMatch(/pass +progress/);
  return result;
}

testNatively('a kept migration gives the same history and the same log as a new one', async () => {
  const [first, second] = [await run(), await run()];
  expect([first.migrations, second.migrations]).toEqual([1, 0]);
  expect(second.files.join()).toContain('text of migrations/1');
  expect(second.files).toEqual(first.files);
});

testNatively('a second dry run migrates nothing, even after a request has been corrected', async () => {
  const dryRun = () => runCommand('conform', join(alias, 'system.yaml'), '--dry-run');
  writeSystem({ members: { env: { MODE: 'dry' } } });
  expect(await dryRun()).toMatchObject({ migrations: 1, report: expect.stringContaining('reply') });
  writeSystem({ members: { env: { MODE: 'dry' } }, operations: { ask: { readOnly: true, args: { id: 1 } } } });
  expect(await dryRun()).toMatchObject({ migrations: 0, report: expect.stringContaining('ask') });
  writeSystem();
});

const CHANGES: Record<string, () => void> = {
  'a migration is added': () => write('migrations/2', 'one'),
  'a migration is edited': () => write('migrations/2', 'two'),
  'a link on the way to a file changes': () => link('current', 'v2'),
  'a link that is only read changes': () => link('pointer', 'two'),
  'a file that is only tested becomes executable': () => chmodSync(at('flag'), 0o755),
  'a missing program appears': () => link('bin/optional', '/bin/true'),
  "a script's interpreter changes": () => link('bin/interpreter', '/bin/false'),
  'a missing folder appears': () => write('folders/optional/file'),
  "a file behind the migration's own link changes": () => write('outside/file', 'two'),
  "an input of the member's installation changes": () => write('seed', 'two'),
  "an input of the server's installation changes": () => write('schema', 'two'),
  'the envFile changes': () => {
    write('variables', 'FROM_FILE=two');
    writeSystem();
  },
  'a variable changes': () => writeSystem({ members: { env: { MODE: 'two' } } }),
  'the config changes': () => writeSystem({ config: { size: 2 } }),
  "the server's files change": () => writeSystem({ db: { files: { settings: 'two' } } }),
  'the server stops in another way': () => writeSystem({ db: { stopSignal: 'SIGINT' } }),
};

for (const [name, change] of Object.entries(CHANGES))
  testNatively(`it migrates again after ${name}`, async () => {
    change();
    expect((await run()).migrations).toBe(1);
  });

testNatively('the result is still kept after all these changes', async () => {
  expect((await run()).migrations).toBe(0);
});
