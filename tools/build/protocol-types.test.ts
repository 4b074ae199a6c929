import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SYSTEMS } from '../../src/banks/registry.js';
import { protocolNameOf } from '../../src/cli/starters/system/typescript.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { expectGolden } from '../../test/support/golden.js';
import { generateProtocolFiles } from './protocol-types.js';

test.each(Object.entries(generateProtocolFiles()))('src/api/protocols/%s is up to date', (file, text) => {
  expectGolden(join(PACKAGE_ROOT, 'src/api/protocols', file), text);
});

test('touchstone/node exports the protocol of every built-in system', () => {
  const exported = readFileSync(join(PACKAGE_ROOT, 'src/api/node.ts'), 'utf8').match(/\w+Protocol\b/g);
  expect(exported).toEqual(expect.arrayContaining(Object.keys(SYSTEMS).map(protocolNameOf)));
});
