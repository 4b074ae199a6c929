/** The release c3860b9d kept this finding of the comparison. Later releases perform other trials, but must reach its verdict. */

import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { replaceHistoryHeader } from '../../../src/history/io/replace-header.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

const testService = testUnlessMissing(probeNativeLink(), probeProgram('Redis', '.', 'redis-server', '--version'));

skipConfirmations();
const folder = mkdtempSync(join(tmpdir(), 'kept-finding-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

testService('an old finding fails until it is fixed, and replay compares its verdict', async () => {
  cpSync(join(PACKAGE_ROOT, 'test/product/releases/testdata/c3860b9d'), folder, { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  const out = ['--out', join(folder, 'runs')];
  const run = await runCli(['run', join(folder, 'kept-finding/failures'), '--json', ...out]);
  expect(run).toMatchObject({ code: 1, out: expect.stringContaining('no-serial-order') });

  // The digests of the service in a stored history would depend on the machine that recorded it.
  const { history } = JSON.parse(run.out).runs[0];
  replaceHistoryHeader(history, { ...readHistoryFile(history).header, workloadRevision: 6 });

  const system = ['--system', join(folder, 'http-service/system.yaml'), '--config', 'booking=racy'];
  async function replay() {
    const { code, out: text, err } = await runCli(['replay', history, ...system, ...out]);
    return { code, text: `${text}${err}`.replace(/\s+/g, ' ') };
  }
  const anew = 'The scenario was run again, and the verdicts were compared instead of the events.';
  const failing = await replay();
  expect(failing).toEqual({ code: 1, text: expect.stringContaining(`${anew} The violation is still there: compare/`) });
  expect(failing.text).not.toContain('lines matched');

  const inspection = await runCli(['replay', history, ...system, '--at', '1', '--exec', 'true']);
  expect(inspection).toMatchObject({ code: 2, err: expect.stringContaining('another release recorded this history') });

  const server = join(folder, 'http-service/server.cjs');
  writeFileSync(server, readFileSync(server, 'utf8').replace("process.env.BOOKING === 'atomic'", 'true'));
  expect(await replay()).toEqual({ code: 0, text: expect.stringContaining(`${anew} The violation is gone`) });
});
