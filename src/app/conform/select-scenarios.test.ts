import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { openScenario } from '../../engine/run/open-scenario.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { selectScenarios } from './select-scenarios.js';

const folder = mkdtempSync(join(tmpdir(), 'select-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeScenario(name: string, operations: number, more = {}): Scenario {
  const file = join(folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ scenario: name, system: 'mutex-ledger', workload: { operations }, ...more }));
  return openScenario(file);
}

test('orders the reference scenarios by effort and says why each of the others is skipped', () => {
  const files = [
    writeScenario('reference-hard.yaml', 9),
    writeScenario('reference-easy.yaml', 2),
    writeScenario('reference-simulated.yaml', 1, { host: 'sim' }),
  ];
  expect(selectScenarios('mutex-ledger', files, { first: 1 }, {}).scenarios).toEqual([
    { name: 'reference-simulated', skipped: 'simulation-only' },
    { name: 'reference-easy', number: 1 },
    { name: 'reference-hard', skipped: 'first' },
  ]);
});

test('with --sim, selects the scenarios that need the simulator and skips those that need a broker', () => {
  const files = [
    writeScenario('reference-simulated.yaml', 1, { host: 'sim' }),
    writeScenario('reference-live.yaml', 2, { host: 'nats' }),
  ];
  expect(selectScenarios('mutex-ledger', files, { sim: true }, {}).scenarios).toEqual([
    { name: 'reference-simulated', number: 1 },
    { name: 'reference-live', skipped: 'broker-only' },
  ]);
});

test('throws if the only scenario needs the simulator', () => {
  expect(() =>
    selectScenarios('mutex-ledger', [writeScenario('reference-only.yaml', 1, { host: 'sim' })], {}, {}),
  ).toThrow('found no reference scenario of mutex-ledger');
});
