/**
 * The first verdict of `conform --sim` on generated systems. A whole suite takes many seconds, so this is a small sample.
 * `npm run campaign -- saboteurs --only generated` tries any number.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openScenario } from '../../src/run/open-scenario.js';
import { runInSimulation } from '../../src/run/simulate-in-memory.js';
import type { Blueprint } from '../support/saboteurs/systems/blueprint.js';
import { chooseBlueprint, chooseModelledBlueprint } from '../support/saboteurs/systems/choose-blueprint.js';
import { sabotageBlueprint } from '../support/saboteurs/systems/sabotages.js';
import {
  summarizeBlueprint,
  type TrialScope,
  trySystem,
  writeSystem,
} from '../support/saboteurs/systems/try-system.js';
import { useSharedWorkers } from '../support/shared-workers.js';

/** A register with `cas` and a slow start. */
const CORRECT_SEED = 85;
/** One for each of thirteen sabotages. A suite ends at its first failure, so these are cheap. */
const SABOTAGED_SEEDS = [7, 9, 10, 11, 13, 38, 47, 57, 133, 136, 138, 158, 174];

useSharedWorkers();

function testVerdict(system: Blueprint, scope?: TrialScope): void {
  test(`${summarizeBlueprint(system)} ${system.sabotage === undefined ? 'passes' : 'fails'}`, async () => {
    const { wrongVerdict } = await trySystem(system, scope);
    expect(wrongVerdict).toBeUndefined();
  });
}

testVerdict(chooseBlueprint(CORRECT_SEED), { seeds: 1 });
for (const seed of SABOTAGED_SEEDS) testVerdict(sabotageBlueprint(chooseBlueprint(seed), seed));

test.each([
  ['a store with lagging replicas and no check of their agreement passes', 4093, 'long-run', undefined],
  ['a ledger whose followers refuse to read an account passes', 3023, 'long-run', undefined],
  ['a ledger with decimal amounts passes', 3028, 'large-amounts', undefined],
  ['a ledger that recognizes a retry of each operation passes', 3038, 'late-retries', undefined],
  ['a ledger of deposits alone fails if it books a retry again', 3038, 'late-retries', 'books a retry again'],
  ['a store with interactive transactions fails if it allows write skew', 266, 'contention', 'allows write skew'],
  ['a ledger fails if it loses the batch that a crash interrupts', 6, 'recovery', 'replies before it writes its batch'],
  ['a semaphore passes', 144, 'crowded-lock', undefined],
  [
    'a shared lock that clients hold fails if a reader joins a writer',
    237,
    'crowded-lock',
    'lets a reader join a writer',
  ],
  ['snapshots that stop the world pass', 50, 'long-run', undefined],
  ['collected snapshots fail if a transfer is in the wrong channel', 147, 'long-run', 'misfiles a transfer in flight'],
] as const)('%s', async (_, seed, scenario, sabotage) => {
  const system = { ...chooseBlueprint(seed), host: 'inside' as const, sabotage };
  const { wrongVerdict } = await trySystem(system, { only: [`reference-edge-${scenario}`] });
  expect(wrongVerdict).toBeUndefined();
});

test.each([
  ['an auction whose model has step passes', 36, 'unreliable-links', undefined],
  ['it fails if it accepts a tie', 36, 'long-run', 'accepts a tie'],
  ['orders on replicas that lag pass', 10, 'slow-links', undefined],
  ['they fail if a replica ignores the session', 10, 'slow-links', 'ignores the session'],
  ['orders fail if they reuse an ID', 65, 'long-run', 'reuses an ID'],
  ['holds with a deadline pass', 7, 'long-run', undefined],
  ['they fail if they never expire', 7, 'one-client-waits', 'never expires a hold'],
] as const)('against a model: %s', async (_, seed, scenario, sabotage) => {
  const system = { ...chooseModelledBlueprint(seed), sabotage };
  const { wrongVerdict } = await trySystem(system, { only: [`reference-edge-${scenario}`] });
  expect(wrongVerdict).toBeUndefined();
});

test('the final reads wait for a replica that warms up after its restart', () => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-system-'));
  try {
    const system = writeSystem({ ...chooseBlueprint(4020), host: 'inside' }, folder);
    const workload = { clients: 3, duration: '2s', think: '50ms', awaitService: true };
    const scenario = { system, workload, faults: [{ at: '1s', for: '10ms', crash: 'n2' }] };
    writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify(scenario));
    expect(runInSimulation(openScenario(join(folder, 'scenario.yaml'))).verdict).toMatchObject({ verdict: 'pass' });
  } finally {
    rmSync(folder, { recursive: true });
  }
});
