import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const MASTER = join(PACKAGE_ROOT, 'examples/programs/chandy-lamport/master.py');
const folder = mkdtempSync(join(tmpdir(), 'generated-inputs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const commandOf = (master: string) => `python3 -S ${master} {input}`;
const explore = (master: string, ...flags: string[]) =>
  runCli([
    ...['explore', 'snapshot-bank', '--program', commandOf(master)],
    ...['--first-seed', '1', '--seeds', '3', '--jobs', '1', '--out', folder, ...flags],
  ]);

testNatively('a correct program passes on generated inputs, also when its shard is merged', async () => {
  const passed = { code: 0, out: expect.stringContaining('pass on 3 of 3 seeds') };
  expect(await explore(MASTER, '--shard', '1/1')).toMatchObject(passed);
  const merge = ['--merge', join(folder, 'shard-1-of-1.json'), '--out', folder];
  expect(await runCli(['explore', 'snapshot-bank', '--program', commandOf(MASTER), ...merge])).toMatchObject(passed);
});

testNatively('a failure on a generated input is shrunk, and repeats from its files', async () => {
  const master = join(folder, 'master.py');
  writeFileSync(master, readFileSync(MASTER, 'utf8').replace('self.recording.discard(sender)', 'pass'));
  const { violated, shrunk } = JSON.parse((await explore(master, '--json')).out);
  const files: string[] = [violated[0].scenarios[0], shrunk[0].path];
  const [whole, small] = files.map((file) => readFileSync(file, 'utf8').split('\\n').length);
  expect(small).toBeLessThan(whole!);
  for (const file of files) {
    const { code, out } = await runCli(['run', file, '--sim', '--out', folder]);
    expect([code, out]).toEqual([1, expect.stringContaining('snapshot-consistency/script-channel')]);
  }
});

test('an assignment without a generator requires an input', async () => {
  const { code, err } = await runCli(['explore', 'branch-bank', '--program', 'true']);
  expect([code, err]).toEqual([2, expect.stringContaining('requires --input')]);
});
