import { mkdtempSync, rmSync } from 'node:fs';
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

const PROGRAM = `python3 -S ${MASTER} {input}`;
const explore = (...flags: string[]) =>
  runCli([
    ...['explore', 'snapshot-bank', '--program', PROGRAM],
    ...['--first-seed', '1', '--seeds', '1', '--jobs', '1', '--out', folder, ...flags],
  ]);

testNatively('a correct program passes on a generated input, also when its shard is merged', async () => {
  const passed = { code: 0, out: expect.stringContaining('pass on 1 of 1 seed') };
  expect(await explore('--shard', '1/1')).toMatchObject(passed);
  const merge = ['--merge', join(folder, 'shard-1-of-1.json'), '--out', folder];
  expect(await runCli(['explore', 'snapshot-bank', '--program', PROGRAM, ...merge])).toMatchObject(passed);
});

test('an assignment without a generator requires an input', async () => {
  const { code, err } = await runCli(['explore', 'branch-bank', '--program', 'true']);
  expect([code, err]).toEqual([2, expect.stringContaining('requires --input')]);
});
