import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../src/engine/run/open-system.js';
import { discardPooledProcesses } from '../../../src/runtime/hosts/sim/lockstep/pool.js';
import { findMissingServer } from '../../../src/runtime/members/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const POSTGRESQL = openSystemFile(join(PACKAGE_ROOT, 'examples/databases/postgresql/system.yaml')).cluster!;
const testService = testUnlessMissing(probeNativeLink(), findMissingServer(POSTGRESQL));

const folder = mkdtempSync(join(tmpdir(), 'services-page-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

cpSync(join(PACKAGE_ROOT, 'test/contracts/docs/testdata/tickets'), folder, { recursive: true });
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
for (const { info, text } of parseCodeBlocks(readRepositoryFile('docs/services.md'))) {
  const [, kind, file] = info.split(' ');
  if (kind === 'service') writeFileSync(join(folder, file!), text);
}

const buy = (client: string, at: string, id: number) => ({ client, at, do: { buy: { id, show: 'opera', seats: id } } });

async function run(name: string, fields: object) {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ system: './system.yaml', host: 'sim', limits: { patience: '1s' }, ...fields }));
  const { out, err } = await runCli(['run', file, '--out', join(folder, name)]);
  return { file, out: out + err };
}

testService('the files of the page show a lost update, and psql sees the row before and after it', async () => {
  const { file, out } = await run('race', { steps: [{ together: [buy('c1', 'n1', 1), buy('c2', 'n2', 2)] }] });
  expect(out).toMatch(/^FAIL +rules\/the-counters-match-the-tickets.*(SELECT sold.*){2}(UPDATE shows.*){2}/s);

  const traffic = join(folder, 'race', readdirSync(join(folder, 'race'))[0]!, 'traffic.jsonl');
  const lines = readFileSync(traffic, 'utf8').trimEnd().split('\n');
  const [first, second] = lines.filter((line) => line.includes('UPDATE shows')).map((line) => JSON.parse(line));
  const psql = `psql -Atc "SELECT sold FROM shows WHERE show = 'opera'"`;
  const soldAt = async (time: number) =>
    (await runCli(['replay', file, '--at', `${time}ns`, '--on', 'db1', '--exec', psql])).out;
  expect(await soldAt(first.start)).toBe('0\n');
  const after = await soldAt(Math.max(first.end, second.end));
  expect(after).toMatch(/^[12]\n$/);
  expect(await soldAt(Math.max(first.end, second.end))).toBe(after);
});

testService('they show that a retry after a lost reply buys twice', async () => {
  const faults = [{ at: '0ms', 'lose-reply': 'n1', to: 'clients', nth: 1 }];
  const { out } = await run('retry', { steps: [buy('c1', 'n1', 1)], faults });
  expect(out).toMatch(/^FAIL +rules\/each-sale-has-one-ticket/);
});
