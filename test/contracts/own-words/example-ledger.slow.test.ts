/** The guide's ledger passes all six checks, and each bug in the guide's table fails the check beside it first. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'example-ledger-'));
afterAll(() => rmSync(folder, { recursive: true }));

const table = readRepositoryFile('docs/own-system.md').match(/^\| `bug` \|.*?\n\n/ms)![0];
const bugs = [...table.matchAll(/^\| `([a-z-]+)` \|.*\| `([a-z-]+)` \|$/gm)].map(([, bug, check]) => [bug, check]);

function run(bug: string) {
  const scenario = join(PACKAGE_ROOT, 'examples/ledger/scenarios/busy.yaml');
  return runCli(['run', scenario, '--sim', '--config', `bug=${bug}`, '--out', folder]);
}

test('passes six checks without a bug', async () => {
  const { code, out } = await run('none');
  expect(new Set(bugs.map(([, check]) => check)).size).toBe(6);
  for (const [, check] of bugs) expect(out).toMatch(new RegExp(`pass +${check} `));
  expect(code).toBe(0);
});

test.each(bugs)('%s fails %s', async (bug, check) => {
  const { code, out } = await run(bug);
  expect(out).toMatch(new RegExp(`^FAIL +${check}/`));
  expect(code).toBe(1);
});
