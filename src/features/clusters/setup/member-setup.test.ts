import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { clusterOf } from '../adapter/api/members.js';
import { listSetupProblems } from '../members/setup-problems.js';

const folder = mkdtempSync(join(tmpdir(), 'member-setup-'));
afterAll(() => rmSync(folder, { recursive: true }));

for (const file of ['server.js', 'api/main.py', 'target/app-1.0.jar', '.venv/bin/serve-loans']) {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), '#!/bin/sh\n', { mode: file.includes('bin') ? 0o755 : 0o644 });
}

let count = 0;

function writeSystem(text: string): string {
  const file = join(folder, `system-${++count}.yaml`);
  writeFileSync(file, `name: loans\n${text}`);
  return file;
}

function listProblems(members: object, isSimulated = true): string {
  const section = JSON.stringify({ ports: { http: 3000 }, command: 'node {folder}/server.js', ...members });
  const cluster = clusterOf(
    openSystemFile(writeSystem(`operations: {lend: {http: POST /loans}}\nmembers: ${section}`)),
  );
  return listSetupProblems(cluster!, isSimulated)
    .map(({ path, message, expected, nearest }) => `${path.slice(1).join('.')}: ${message}; ${nearest ?? expected}`)
    .join('\n');
}

test.each([
  [
    { command: 'serve-loans', path: ['./api/.venv/bin'] },
    /^path.0: .\/api\/.venv\/bin does not exist; "path: \[.\/.venv\/bin/,
  ],
  [{ command: 'A=1 exec no-such-server --fast' }, /^command: "no-such-server" was not found on PATH/],
  [{ command: 'node {folder}/sever.js' }, /^command: .\/sever.js does not exist; server.js$/],
  [{ command: 'node server.js' }, /not in the member's own folder.*\{folder\}\/server.js/],
  [{ command: '{folder}/server.js' }, /is not executable/],
  [{ command: 'sh -jar {folder}/build/*.jar' }, /build\/\*.jar does not exist/],
  [{ command: 'cd {folder}/api && node app.js' }, /.\/api\/app.js does not exist/],
  [{ command: 'cd {folder}/app && node app.js' }, /^command: .\/app does not exist; api$/],
  [{ command: 'node {folder}/server.js --app-dir={folder}/src' }, /.\/src does not exist/],
  [{ migrate: ['true', 'sh {folder}/migrate.sh'] }, /^migrate.1: .\/migrate.sh does not exist/],
  [{ groups: { worker: { command: '{folder}/bin/worker' } } }, /^groups.worker.command: .\/bin\/worker does not exist/],
  [{ command: 'node sever.js > log' }, /not in the member's own folder/],
  [{ command: 'cd {folder} && node --enable-source-maps sever.js' }, /.\/sever.js does not exist/],
  [{ command: 'cd {folder} && . venv/bin/activate && serve' }, /.\/venv\/bin\/activate does not exist/],
  [{ command: 'set -e\nsh {folder}/seed.sh\nnode {folder}/server.js' }, /.\/seed.sh does not exist/],
  [{ env: { PORT: 8000, FRONT_END: 'http://localhost:3000' } }, /^ports: .*8000/],
  [{ ports: ['http'] }, /^ports: the number of the port "http" is not passed to the server/],
  [{ env: { PORT: 8000 } }, /^ports: requests go to port 3000, but .* 8000/],
  [{ command: 'node {folder}/server.js --port 8000' }, /^ports: .*8000/],
  [{ command: 'node {folder}/server.js --host 127.0.0.1' }, /^command: a server on 127.0.0.1 cannot be reached/],
])('finds the mistake in %j', (members, problem) => expect(listProblems(members)).toMatch(problem));

test.each([
  { command: 'serve-loans', path: ['./venv/bin', './.venv/bin'] },
  { command: '. {folder}/server.js && no-such-server' },
  { command: 'export PATH={dir}/bin:$PATH && no-such-server' },
  { command: 'no-such-check || node {folder}/server.js' },
  { command: 'no-such-check "x"||node {folder}/server.js' },
  { command: 'type node && env discovery.type=single A=$((1 * 2)) node {folder}/server.js' },
  { command: 'cd {folder}/api && cd - && node server.js' },
  { command: 'tar -xf {folder}/app.tar && node server.js' },
  { command: 'node server.js', migrate: 'sh {folder}/server.js' },
  { command: 'true --host localhost --port 5432 && node {folder}/server.js', env: { HOST: 'db', PORT: 5432 } },
  { command: 'no-such-check; node {folder}/server.js' },
  { command: 'if [ -f {folder}/seed.sh ]; then sh {folder}/seed.sh; fi' },
  { command: 'cd {folder}/api && sh main.py >{folder}/out.sql 2>&1' },
  { command: 'cd "$APP" && node app.js' },
  { command: 'sh -jar {folder}/target/*.jar --data {folder}/data' },
  { command: 'node server.js', install: 'cp {folder}/server.js .' },
  { command: 'node {folder}/server.js --port 8000 --admin 3000' },
  { ports: ['http'], env: { ADDRESS: '{listen.http}' } },
])('accepts %j', (members) => expect(listProblems(members)).toBe(''));

test('in real time, an earlier command may build what a later one needs', () => {
  const members = { install: 'cd {folder} && sh -c "npm run build"', command: 'node {folder}/dist/server.js' };
  expect(listProblems(members, false)).toBe('');
  expect(listProblems(members, true)).toContain('does not exist');
});

test('the templates and examples of services have no such mistake', () => {
  const files = globSync('examples/{bookings,http-service,templates/*}/system.yaml', {
    cwd: PACKAGE_ROOT,
    absolute: true,
  });
  const clusters = files.flatMap((file) => clusterOf(openSystemFile(file)) ?? []);
  expect(clusters.length).toBeGreaterThan(2);
  expect(clusters.flatMap((cluster) => listSetupProblems(cluster, false))).toEqual([]);
});

test('a missing folder is reported with its line before anything starts', async () => {
  const members = 'members:\n  command: lend\n  ports: {http: 1}\n  path: [./api/.venv/bin]';
  const file = writeSystem(`operations: {lend: {http: POST /loans}}\n${members}`);
  expect(await runCli(['conform', file, '--out', join(folder, 'runs')])).toMatchObject({
    code: 2,
    err: expect.stringContaining('.yaml:6:10: ./api/.venv/bin does not exist'),
  });
});

test('all mistakes of a file are reported together', async () => {
  const file = writeSystem(`operations:
  create: {http: post /notes}
  rename: {http: "PUT /notes/{{id}}", args: {id: 1}}
  tag: {http: POST /tags, body: '{"name": "red"}'}
members:
  command: node {folder}/sever.js
  ports: [http]
  envFile: ./missing.env
  groups: {db: {use: postgres, schema: ./schema.sql}}`);
  const { code, err } = await runCli(['conform', file]);
  expect([code, ...Array.from(err.matchAll(/\.yaml:(\d+):/g), ([, line]) => Number(line))]).toEqual([
    2, 3, 4, 5, 7, 8, 9, 10,
  ]);
});
