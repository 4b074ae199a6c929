import { join } from 'node:path';
import { LinkLimitError } from '../hosts/sim/not-simulable-error.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { builtInLauncher, launcherOf, tryLaunchers } from './launcher.js';
import { openScenario } from './open-scenario.js';

const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));

test('built-in nodes need no launcher', () => {
  expect(launcherOf({ ...scenario, simulator: 'native' })).toBe(builtInLauncher);
});

test("without a launcher, a user's program is refused with a plain message", () => {
  const run = { command: ['python3', 'node.py'] };
  const message = /^python3 cannot be simulated, because .* only built-in nodes\. Run it without --sim\.$/;
  expect(() => builtInLauncher.prepare(scenario, run, () => {})).toThrow(message);
  expect(() => builtInLauncher.launch(scenario, [{ id: 'n1', run }])).toThrow(message);
});

test('a launcher that the user has chosen is not replaced', async () => {
  const refusal = new LinkLimitError('the node starts a thread', 'it starts a thread');
  const attempts: unknown[] = [];
  async function attempt(next?: string): Promise<never> {
    attempts.push(next);
    throw refusal;
  }
  await expect(tryLaunchers({ simulator: 'portable' }, attempt)).rejects.toBe(refusal);
  expect(attempts).toEqual([undefined]);
});
