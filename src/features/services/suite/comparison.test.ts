import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { chooseComparisonUse } from './comparison.js';

const folder = mkdtempSync(join(tmpdir(), 'comparison-use-'));
cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/compare/wallet'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

function openWallet(name: string, lines = ''): Scenario {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, readFileSync(join(folder, 'system.yaml'), 'utf8') + lines);
  const definition = openSystemFile(file);
  return { definition, plans: definition.plans } as Scenario;
}

test('the comparison does not replace the suite of a caller that adds checkers', () => {
  const pilot = openWallet('plain');
  expect([chooseComparisonUse(pilot), chooseComparisonUse(pilot, true)]).toEqual(['alone', 'possible']);
});
