import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Ajv's compiler takes longer than a run, so reporting a mistake must not load it. `npm run bench -- rejecting` measures the time. */

const REPORT_AJV = `process.on('exit', () => {
  console.log('ajv loaded:', Object.keys(require.cache).some((file) => /node_modules.ajv./.test(file)));
});`;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'rejected-'));
  writeFileSync(join(folder, 'report-ajv.cjs'), REPORT_AJV);
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['a scenario', 'run', '{system: mutex-ledger, workload: {}, network: {latency: 5ms}}', 'network: {delay: 5ms}'],
  [
    'a system file',
    'conform',
    '{name: shop, operations: {buy: {http: POST /buy}}, members: {command: ./shop, prots: {http: 3000}}}',
    'did you mean ports?',
  ],
])('a mistake in %s is reported without Ajv', (_name, command, text, hint) => {
  writeFileSync(join(folder, 'file.yaml'), text);
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--require', './report-ajv.cjs', join(PACKAGE_ROOT, 'dist/src/cli/main.js'), command, 'file.yaml', '--sim'],
    { cwd: folder, encoding: 'utf8' },
  );
  expect({ status, stdout, stderr }).toEqual({
    status: 2,
    stdout: 'ajv loaded: false\n',
    stderr: expect.stringContaining(hint),
  });
});
