import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'conform-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a node that ends at once: each scenario says so, and what to mend first is named', async () => {
  const baseline = join(folder, 'gaps.txt');
  const args = ['conform', 'shard-bank', '--node', 'false', '--first', '5', '--out', folder, '--baseline', baseline];
  const first = await runCli(args);
  expect([first.code, first.out]).toEqual([0, expect.stringContaining('Mend next: ')]);
  const gaps = readFileSync(baseline, 'utf8').trim().split('\n');
  expect(gaps).toHaveLength(5);
  writeFileSync(baseline, `${gaps.slice(1).join('\n')}\n`);
  const second = await runCli(args);
  expect([second.code, second.out]).toEqual([1, expect.stringContaining(`not in the baseline: ${gaps[0]}`)]);
});

test.each([
  [['conform', 'shardbank'], 'Did you mean shard-bank?'],
  [['conform', 'shard-bank', '--mix'], '--mix puts a node of yours among ours'],
  [['conform', 'shard-bank', '--node', './no-such-program'], 'no-such-program'],
])('%j is refused', async (args, why) => {
  expect(await runCli(args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
