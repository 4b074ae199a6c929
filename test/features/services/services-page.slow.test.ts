import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { runCommands } from '../../support/docs/page-runner.js';
import { copyExample } from '../../support/examples/copy-example.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const folder = mkdtempSync(join(tmpdir(), 'services-page-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

cpSync(join(PACKAGE_ROOT, 'examples/bookings'), folder, { recursive: true });
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
for (const { info, text } of parseCodeBlocks(readRepositoryFile('docs/services.md'))) {
  const [, kind, file] = info.split(' ');
  if (kind === 'service') writeFileSync(join(folder, file!), text);
}

const read = (file: string) => readFileSync(join(folder, file), 'utf8');
const SYSTEM = read('system.yaml');
const [ADDED_OPERATIONS, ADDED_KEYS] = read('additions.yaml').split(/^(?=finalRead)/m);
const SYSTEM_WITH_RULES = SYSTEM.replace('operations:\n', ADDED_OPERATIONS) + ADDED_KEYS;
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(folder, 'system.yaml')))!),
);

async function conform(name: string, text: string, only: string) {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, text);
  const { code, out } = await runCli([
    'conform',
    file,
    '--verbose',
    '--sim',
    '--jobs',
    '1',
    '--only',
    only,
    '--out',
    join(folder, name),
  ]);
  return `${code} ${out.replace(/\s+/g, ' ')}`;
}

async function run(name: string, fields: object) {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ host: 'sim', given: ['login'], limits: { patience: '1s' }, ...fields }));
  const { out, err } = await runCli(['run', file, '--out', join(folder, name)]);
  const traffic = read(join(name, readdirSync(join(folder, name))[0]!, 'traffic.jsonl'));
  return { file, out: out + err, traffic: traffic.trimEnd().split('\n') };
}

test('the example has the same file', () => {
  expect(readRepositoryFile('examples/bookings/system.yaml')).toContain(SYSTEM);
});

testService(
  'the file sends every request, the rules show a race, and psql sees the rows before and after it',
  async () => {
    writeFileSync(join(folder, 'with-rules.yaml'), SYSTEM_WITH_RULES);
    const race = { together: ['c1', 'c2'].map((client) => ({ client, do: { book: 1 } })) };
    // The first pair fills the pool of connections.
    const steps = [
      { together: ['c1', 'c2'].map((client) => ({ client, do: 'list' })) },
      race,
      { book: 2 },
      'pay',
      'cancel',
    ];
    const { file, out, traffic } = await run('race', { system: './with-rules.yaml', steps });
    expect(out).toMatch(/^FAIL +rules\/no-seat-is-booked-twice.*SELECT id.*(INSERT INTO bookings.*){2}/s);
    expect(traffic.join()).toMatch(/SET paid = true WHERE id = '?3.*DELETE FROM bookings WHERE id = '?3/);

    const [first, second] = traffic
      .filter((line) => line.includes('INSERT INTO bookings'))
      .map((line) => JSON.parse(line));
    const psql = 'psql -Atc "SELECT count(*) FROM bookings"';
    const countAt = (time: number) =>
      runCli(['replay', file, '--at', `${time / 1e6}ms`, '--on', 'postgres1', '--exec', psql]);
    const printing = (out: string) => expect.objectContaining({ out });
    expect(await countAt(first.start)).toEqual(printing('0\n'));
    expect(await countAt(Math.max(first.end, second.end))).toEqual(printing('2\n'));
  },
);

const [INIT, ...COMMANDS] = externalCommandsOf('docs/services.md');
const FIRST_WITH_RULES = COMMANDS.findIndex(({ line }) => line.includes(' explore '));

test('the first command writes a system file from a Compose file', async () => {
  const project = mkdtempSync(join(folder, 'compose-'));
  writeFileSync(
    join(project, 'compose.yaml'),
    'services: {api: {build: ., command: node server.js}, db: {image: postgres}}',
  );
  await runCommands([INIT], project);
  expect(readFileSync(join(project, 'system.yaml'), 'utf8')).toContain('use: postgres');
});

testService('the commands without rules find the race, and keep it', async () => {
  await runCommands(COMMANDS.slice(0, FIRST_WITH_RULES), copyExample(folder, 'bookings'));
});

testService('the commands with rules find it too, and open its database', async () => {
  const project = copyExample(folder, 'bookings');
  writeFileSync(join(project, 'system.yaml'), SYSTEM_WITH_RULES);
  writeFileSync(join(project, 'rules.mjs'), read('rules.mjs'));
  await runCommands(COMMANDS.slice(FIRST_WITH_RULES), project);
});

const SUITES: [name: string, text: string, only: string, report: RegExp][] = [
  ['no-token', SYSTEM.replace(/^requests.*/m, ''), 'book + book', /^3 .*log in first/],
  ['wrong-path', SYSTEM.replace('POST /bookings', 'POST /boking'), 'book + book', /^3 .*no such route/],
];

for (const [name, text, only, report] of SUITES)
  testService(`conform needs no rules: ${name}`, async () => expect(await conform(name, text, only)).toMatch(report));
