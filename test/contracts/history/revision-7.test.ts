/** The release a497b90c wrote these histories. They must keep their verdicts, also in a replay. Never regenerate or edit them. */

import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const pathOf = (name: string) => join(PACKAGE_ROOT, 'src/history/testdata/revision-7', `${name}.jsonl.gz`);

describe.each([
  ['partition', 0],
  // It names a check that it does not exercise.
  ['staying-customers', 3],
])('the stored history %s', (name, code) => {
  test.each(['check', 'replay'])(`exits with ${code} under %s`, async (command) => {
    expect(await runCli([command, pathOf(name)])).toMatchObject({ code });
  });
});

test('a named check that a stored run could not have broken is listed as not exercised', async () => {
  const { out } = await runCli(['check', pathOf('staying-customers'), '--json']);
  expect(out).toMatch(/"notExercised": ?\[[^\]]*"read-your-writes"/);
});
