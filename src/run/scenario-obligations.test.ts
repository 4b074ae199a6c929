import { historyOfStoreCalls } from '../../test/support/checkers/store-histories.js';
import { historyFromEvents } from '../history/io/hand-written.js';
import type { Scenario } from '../scenario/scenario.js';
import { noteUndrawn } from './scenario-obligations.js';

test.each([
  [{ txn: 1 }, ['"get" was never sent. Raise its weight or the number of operations']],
  [{ ticket: 1 }, []],
])('if begin returns %j, the notes on unsent operations are %j', (result, notes) => {
  const spec = { ...historyFromEvents({}, []).header.spec, meanings: { operations: { open: { means: 'begin' } } } };
  const scenario = { workload: { mix: { open: 1, get: 1 } } };
  const history = historyOfStoreCalls([{ client: 'c1', request: { do: 'open' }, result }], { spec, scenario });
  expect(noteUndrawn({ definition: {} } as Scenario, history).flatMap(({ why }) => why ?? [])).toEqual(notes);
});
