/** The release e4cd312a, of revision 9, wrote these files. Never regenerate or edit them. */

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { runCli } from '../../support/cli/run-cli.js';

const pathOf = (name: string) => join(PACKAGE_ROOT, 'test/product/releases/testdata/e4cd312a/failure', name);

test.each([
  ['check', 'history.jsonl.gz', 1],
  ['replay', 'history.jsonl.gz', 1],
  ['run', 'kept.yaml', 1],
  ['run', 'shrunk.yaml', 0],
])('%s %s still shows the violation', (command, name, code) =>
  inTempDir(async (out) => {
    const result = await runCli([command, pathOf(name), ...(command === 'check' ? [] : ['--out', out])]);
    expect([result.code, result.out + result.err]).toEqual([code, expect.stringContaining('stale-read')]);
  }),
);

test('the large integers of a history are unwrapped', async () => {
  const history = readHistoryFile(pathOf('large-ids.jsonl.gz'));
  expect(typeof history.body(history.kind.indexOf(history.kindOf('client', 'ok'))).id).toBe('bigint');
  expect(await runCli(['check', pathOf('large-ids.jsonl.gz')])).toMatchObject({ code: 0 });
});

test('a Markdown report is still replaced', () =>
  inTempDir(async (out) => {
    const report = join(out, 'report.md');
    copyFileSync(pathOf('report.md'), report);
    expect(await runCli(['check', pathOf('history.jsonl.gz'), '--markdown', report])).toMatchObject({ code: 1 });
  }));
