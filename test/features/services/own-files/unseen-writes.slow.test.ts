/** A service that writes to its own files gets no crash between those writes, and the report must say so. */

import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { useServices } from '../../../support/examples/compared-services.js';
import { probeProgram } from '../../../support/external-programs.js';

const pathOf = (name: string) => join(PACKAGE_ROOT, 'test/features/services/own-files/testdata', `${name}.yaml`);
const { testWith, conform } = useServices(
  'real time',
  probeProgram('Python', '.', 'python3', '-c', 'import sqlite3; print(1)'),
);
const UNSEEN =
  /Not tested:.* a crash between the writes with which deposit changes the data in "wallets", because no traffic shows/;

testWith(pathOf('with-redis'))('a visible write does not hide the unseen ones, and is not listed itself', async () => {
  const [code, text] = await conform(pathOf('with-redis'), '--only', 'fault');
  expect([code, text]).toEqual([0, expect.stringMatching(UNSEEN)]);
  expect(text).toContain('visit + fault');
  expect(text).not.toContain('with which visit');
  expect(text).toContain("The members' own files, and a crash between writes to them");
});

testWith(pathOf('with-rules'))('a suite with rules names the operation too', async () => {
  const [, text] = await conform(pathOf('with-rules'), '--only', 'deposit alone');
  expect(text).toMatch(/Not tested:.* A crash between the writes of deposit: no traffic shows/);
});
