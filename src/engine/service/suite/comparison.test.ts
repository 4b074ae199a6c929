import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { openSystemFile } from '../../run/open-system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { chooseComparisonUse } from './comparison.js';

const folder = mkdtempSync(join(tmpdir(), 'comparison-use-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/native-simulator/testdata/compare/wallet'), folder, { recursive: true });
writeFileSync(
  join(folder, 'compare.cjs'),
  "module.exports = { name: 'compare', says: 'it holds', rules: { holds: { says: 'it holds', kind: 'safety' } }, needs: { reads: 'a read' }, check() {} };",
);
afterAll(() => rmSync(folder, { recursive: true }));

function openWallet(name: string, lines = ''): Scenario {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, readFileSync(join(folder, 'system.yaml'), 'utf8') + lines);
  const definition = openSystemFile(file);
  return { definition, members: definition.cluster } as Scenario;
}

test('the comparison does not replace the suite of a caller that adds checkers', () => {
  const pilot = openWallet('plain');
  expect([chooseComparisonUse(pilot), chooseComparisonUse(pilot, true)]).toEqual(['alone', 'possible']);
});

test("a user's checker may be named compare, unless the comparison is on", () => {
  const checks = 'checks: [./compare.cjs]\n';
  expect(chooseComparisonUse(openWallet('own', checks))).toBe('possible');
  expect(() => openWallet('both', `${checks}compare: true\n`)).toThrow(/replaces the built-in one/);
});
