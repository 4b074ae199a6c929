import { join } from 'node:path';
import { openScenario } from '../../../run/open-scenario.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { countEventsToRepeat } from './snapshot-runs.js';

test('only a long native run is repeated in part', () => {
  const portable = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));
  const native: Scenario = { ...portable, simulator: 'native', nodes: [{ id: 'n1', run: { command: ['./node'] } }] };
  expect([400, 1000, 8000].map((events) => countEventsToRepeat(native, events))).toEqual([undefined, 500, 2000]);
  expect(countEventsToRepeat(portable, 8000)).toBeUndefined();
});
