import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const readSchema = (name: string) =>
  JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs', `${name}.schema.json`), 'utf8'));
const validate = new Ajv({ strict: false, schemas: [readSchema('verdict')] }).compile(readSchema('report'));

const out = mkdtempSync(join(tmpdir(), 'report-schema-'));
afterAll(() => rmSync(out, { recursive: true }));

test.each([
  ['a passing run', ['run', 'mutex-ledger/reference-contention', '--sim', '--out', out]],
  ['a failing run', ['run', 'mutex-ledger/mutant-funds-checked-early', '--sim', '--out', out]],
  ['a run whose nodes do not start', ['run', 'mutex-ledger/reference-contention', '--node', 'false', '--out', out]],
  ['a conformance test', ['conform', 'mutex-ledger', '--first', '1', '--out', out]],
  ['an imported log', ['check', join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn')]],
])('the --json output of %s matches specs/report.schema.json', async (_, args) => {
  const document = JSON.parse((await runCli([...args, '--json'])).out);
  expect(document.runs).toHaveLength(1);
  validate(document);
  expect(validate.errors).toBeNull();
});
