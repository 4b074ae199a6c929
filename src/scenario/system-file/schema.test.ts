import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { CHECKERS } from '../../../checkers/registry.js';
import { UPDATE_GOLDEN } from '../../../test/support/golden.js';
import { SYSTEMS } from '../../banks/registry.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { systemEditorSchema } from './schema.js';

const FILE = join(PACKAGE_ROOT, 'specs/system.schema.json');
const schema = JSON.parse(JSON.stringify(systemEditorSchema({ checkers: CHECKERS, systems: SYSTEMS })));

test('specs/system.schema.json is up to date (UPDATE_GOLDEN=1 rewrites it)', () => {
  if (UPDATE_GOLDEN) writeFileSync(FILE, `${JSON.stringify(schema, null, 2)}\n`);
  expect(JSON.parse(readFileSync(FILE, 'utf8'))).toEqual(schema);
});

test('the editor schema validates nested generators', () => {
  const validate = new Ajv({ strict: true, strictRequired: false, allowUnionTypes: true }).compile(schema);
  const withElements = (of: unknown) =>
    validate({ name: 'a', operations: { put: { args: { all: { list: { of } } } } } });
  expect([{ tuple: ['unique', 1] }, { tuple: ['uniqe'] }, { int: [1] }].map(withElements)).toEqual([
    true,
    false,
    false,
  ]);
});
