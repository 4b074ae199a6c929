/** A service that writes to its own files gets no crash between those writes, and the report must say so. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { trialResultsOf } from '../../../../src/features/services/compare/trial-results.js';
import { readHistoryFile } from '../../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { useServices } from '../../../support/examples/compared-services.js';
import { probeProgram } from '../../../support/external-programs.js';

const pathOf = (name: string) => join(PACKAGE_ROOT, 'test/features/services/own-files/testdata', `${name}.yaml`);
const { out, testWith, touchstone, conform } = useServices(
  'real time',
  probeProgram('Python', '.', 'python3', '-c', 'import sqlite3; print(1)'),
);
const UNSEEN = /a crash between the writes with which deposit changes the data in "wallets", because no traffic shows/;

testWith(pathOf('with-redis'))('a visible write does not hide the unseen ones', async () => {
  const file = join(out, 'scenario.yaml');
  const trials = { breaks: [{ client: 'c1', at: 'n1', do: 'deposit' }], crashes: 'one', wait: '100ms' };
  writeFileSync(file, JSON.stringify({ system: pathOf('with-redis'), trials }));
  const [code, text] = await touchstone('run', file);
  const { omissions } = trialResultsOf(readHistoryFile(/\S+history\.jsonl/.exec(text)![0]));
  expect([code, omissions.join()]).toEqual([0, expect.stringMatching(UNSEEN)]);
});

testWith(pathOf('with-rules'))('a suite with rules names the operation too', async () => {
  const [, text] = await conform(pathOf('with-rules'), '--only', 'deposit alone');
  expect(text).toMatch(/Not tested:.* A crash between the writes of deposit: no traffic shows/);
});
