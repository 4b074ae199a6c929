import { SYSTEMS } from '../../../banks/registry.js';
import { createPilotScenario, deriveScenario } from '../../search/generate/setups.js';
import { findRefusedKey } from './scenario-data.js';

test('a worker accepts the keys of a scenario that a search has saved', () => {
  const pilot = createPilotScenario(SYSTEMS.bank!, { nodes: 3 }, { skew: true });
  const { source } = deriveScenario(pilot, 3, { scenario: 'saved', seed: 1, workload: { operations: 1 } });
  expect(findRefusedKey(source as object)).toBeUndefined();
});
