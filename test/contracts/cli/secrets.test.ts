/** Plants secrets in a stored history, and searches all that the commands make of it. Each secret contains `made-up`. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { serializeTraffic, TRAFFIC_FILE } from '../../../src/features/clusters/traffic/traffic-file.js';
import { addSecretVariables, resetSecrets } from '../../../src/support/secrets/redact.js';
import { runCli } from '../../support/cli/run-cli.js';
import { checkModelTrial } from '../../support/history/trial-histories.js';
import { unpackPage } from '../../support/report/unpack-page.js';

const parent = mkdtempSync(join(tmpdir(), 'secrets-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const PASSWORD = `<made-up> "ä" & 'password' \\ made-up`;
const TOKEN = `made-up-token-${'made-up'.repeat(20)}`;
const ARGUMENTS = {
  users: [{ name: 'ann', password: PASSWORD }],
  json: JSON.stringify({ nested: { apiKey: 'made-up-key' } }),
  form: 'user=ann&client_secret=made-up%2Fform',
  headers: { Authorization: 'Basic made-up-basic', Cookie: 'lang=en; sid=made-up-cookie' },
};
const REPLY = {
  token: TOKEN,
  tokens: ['made-up-item'],
  'set-cookie': ['id2=made-up-new-cookie; Path=/'],
  lock: { token: '1' },
};
const LATER = { path: `/a/${TOKEN}/made-up-cookie?q=${encodeURIComponent(PASSWORD)}`, page: '1' };
const ROWS = {
  auth_tokens: { key: 'made-up-row' },
  audit: { note: 'made-up-row', by: TOKEN, tried: PASSWORD },
};

/** Saves a run whose trial has extra rows, followed by a login and a request that uses its secrets. */
function saveRun(name: string, later: object): string {
  const changes = Object.entries(ROWS).map(([name, row]) => ({
    name,
    kind: 'table' as const,
    added: [row],
    removed: [],
  }));
  const { history } = checkModelTrial(() => ({ changes: [] }), { order: ['pay', 'earn'], changes, replies: [REPLY] });
  const client = { v: 'client', node: 'c1' };
  const events = [
    ...Array.from(history.kind, (kind, row) => ({
      node: history.processes[history.process[row]]?.participant,
      ...history.kinds[kind],
      body: history.body(row),
    })),
    { ...client, k: 'invoke', body: { do: 'login', ...ARGUMENTS } },
    { ...client, k: 'ok', body: REPLY },
    { ...client, k: 'invoke', body: { do: 'list', ...later } },
    { ...client, k: 'fail', why: `made-up-key, made-up/form and ${PASSWORD} are wrong` },
  ];
  // Only a run with members has traffic.
  const spec = { ...history.header.spec, members: { count: 2, others: [] } };
  const header = { ...history.header, spec, checks: [{ name: 'compare', options: {}, named: true }] };
  const exchange = { protocol: 'http', connection: 1, from: 'n1', to: 'n2', start: 0, outcome: 'ok' as const };
  const files = {
    'history.jsonl': [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join(''),
    [TRAFFIC_FILE]: serializeTraffic({ exchanges: [{ ...exchange, request: `GET ${LATER.path}` }], omitted: 0 }),
    'c1.1.log': `refused ${TOKEN} and made-up-basic\nconfig {'password': 'made-up-logged'}\n`,
  };
  mkdirSync(join(parent, name));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(parent, name, file), text);
  return join(parent, name, 'history.jsonl');
}

const PATHS: Record<string, string> = { A: saveRun('a', LATER), B: saveRun('b', { ...LATER, page: '2' }) };
const FILES = '--html OUT/a.html --junit OUT/a.xml --csv OUT/a.csv --markdown OUT/a.md';

test.each([
  [`check A --verbose ${FILES}`, 1, 'audit has an extra row (note ***, by ***'],
  [`check A B ${FILES}`, 1, 'audit has an extra row (note ***'],
  ['check A --json', 1, '"observed": "key ***"'],
  ['report A -o OUT/a.html', 0, '"lock":{"token":"1"}'],
  ['report A --violation 1 -o OUT/a.html', 0, 'note ***'],
  ['report A B -o OUT/a.html', 0, 'page=2'],
  ['show A', 0, 'key ***'],
  ['show A --violation 1 --verbose', 0, 'note ***'],
  ['show A --node c1', 0, 'list path="/a/***/***?q=***" page=1'],
  ['show A --traffic --verbose', 0, 'GET /a/***/***?q=***'],
  ['show A --logs', 0, 'refused *** and ***'],
])('%s shows no secret', async (command, code, masked) => {
  // A new process knows none.
  resetSecrets();
  const folder = mkdtempSync(join(parent, 'out-'));
  const args = command.split(' ').map((arg) => PATHS[arg] ?? arg.replace('OUT', folder));
  const result = await runCli(args, { env: { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary') } });
  const files = globSync('**', { cwd: folder }).map((file) => unpackPage(readFileSync(join(folder, file), 'utf8')));
  const text = [result.out, result.err, ...files].join('\n');
  expect([result.code, text.match(/.{0,60}made-up.{0,20}/g)]).toEqual([code, null]);
  expect(text).toContain(masked);
});

test("a secret in a scenario's title is not in the name of its run's folder", async () => {
  const scenario = join(parent, 'titled.yaml');
  const out = join(parent, 'titled');
  writeFileSync(scenario, 'scenario: login with Made-Up-9000\nsystem: mutex-ledger\nworkload: {operations: 9}\n');
  addSecretVariables({ API_TOKEN: 'Made-Up-9000' });
  await runCli(['run', scenario, '--sim', '--out', out]);
  resetSecrets();
  expect(readdirSync(out)).toEqual(['login-with-seed-1']);
});
