import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'conform-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('writes a baseline, suggests a fix, and then fails only for a failure that is not in the baseline', async () => {
  const baseline = join(folder, 'gaps.txt');
  const args = ['conform', 'shard-bank', '--node', 'false', '--first', '5', '--out', folder, '--baseline', baseline];
  const first = await runCli(args);
  expect([first.code, first.out]).toEqual([0, expect.stringContaining('Fix next: ')]);
  const gaps = readFileSync(baseline, 'utf8').trim().split('\n');
  expect(gaps).toHaveLength(5);
  for (const gap of gaps) expect(gap).toMatch(/^reference-[\w-]+: [\w/-]+$/);
  writeFileSync(baseline, `${gaps.slice(1).join('\n')}\n`);
  const second = await runCli(args);
  expect([second.code, second.out]).toEqual([1, expect.stringContaining(`not in the baseline: ${gaps[0]}`)]);
});

test('accepts a baseline that commit ad43b4b wrote, which names scenarios by their old titles', async () => {
  // Written by that version with: conform shard-bank --node false --first 5 --baseline FILE
  const baseline = join(PACKAGE_ROOT, 'src/cli/baseline/testdata/shard-bank-ad43b4b.txt');
  const args = ['conform', 'shard-bank', '--node', 'false', '--first', '5', '--out', folder, '--baseline', baseline];
  const { code, out } = await runCli(args);
  expect(out).toContain('Fix next: ');
  expect([code, out.match(/^not in the baseline: .*/gm)]).toEqual([0, null]);
});

test.each([
  [['conform', 'shardbank'], 'Did you mean shard-bank?'],
  [['conform', 'shard-bank', '--mix'], '--mix requires --node'],
  [['conform', 'shard-bank', '--node', './no-such-program'], 'no-such-program'],
])('rejects %j', async (args, why) => {
  expect(await runCli(args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
});
