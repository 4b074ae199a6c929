import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { listSetUps, REFUSING_SET_UPS, testSetUps } from './set-ups.js';

/** Its node has a bug that later scenarios show too, and a baseline excuses only what it lists. */
const INCOMPLETE_BASELINE = 'a497b90c/baseline';

testSetUps(listSetUps().filter((name) => ![...REFUSING_SET_UPS, INCOMPLETE_BASELINE].includes(name)));

test(`${INCOMPLETE_BASELINE} still excuses the scenarios that it lists`, async () => {
  const [node, baseline] = ['node.mjs', 'known.txt'].map((name) =>
    join(PACKAGE_ROOT, 'test/product/releases/testdata', INCOMPLETE_BASELINE, name),
  );
  // All lines have the same form.
  const names = readFileSync(baseline, 'utf8').match(/^[^:\n]+/gm)!;
  const listed = names.slice(0, 2);
  const out = mkdtempSync(join(tmpdir(), 'releases-'));
  const flags = [
    '--node',
    `node ${node}`,
    '--sim',
    '--seeds',
    '1',
    '--jobs',
    '1',
    '--no-shrink',
    '--baseline',
    baseline,
    '--out',
    out,
  ];
  const result = await runCli(['conform', 'mutex-ledger', ...flags, ...listed.flatMap((name) => ['--only', name])]);
  rmSync(out, { recursive: true });
  expect(result).toMatchObject({ code: 0, out: expect.stringContaining(`excuses ${listed.length} known failures`) });
});
