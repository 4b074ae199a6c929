import { SYSTEMS } from '../../../banks/registry.js';
import { runInSimulation } from '../../../run/simulate-in-memory.js';
import { extractOperations } from '../shrink/freeze.js';
import { createPilotScenario, deriveScenario } from './setups.js';
import { arrangeInWaves } from './waves.js';

test('all nodes get a request at once after a rest, also while a link is slow', () => {
  const pilot = createPilotScenario(SYSTEMS['mutex-ledger'], { nodes: 3 });
  const fields = arrangeInWaves({ mix: { transfer: 1 } }, pilot, 1000, ['n1', 'n2']);
  const operations = extractOperations(
    runInSimulation(deriveScenario(pilot, 3, { scenario: 'waves', ...fields })).log!,
  );
  const askedBetween = (fromMs: number, toMs: number) =>
    new Set(operations.flatMap(({ at, after }) => (after! >= fromMs * 1e6 && after! < toMs * 1e6 ? at : []))).size;
  expect([askedBetween(10, 4000), askedBetween(4000, 4003), askedBetween(20_000, 20_003)]).toEqual([0, 3, 3]);
  expect(fields.faults).toMatchObject([{ at: '20001ms', only: { to: 'n2' } }, { only: { to: 'n1' } }]);
});
