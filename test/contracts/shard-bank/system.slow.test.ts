import { shardBank } from '../../../src/banks/shard-bank/system.js';
import { explainUnknown } from '../../../src/report/terminal/check-table.js';
import { openScenario, SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withSeed } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(shardBank, {
  'one-node': ['window-never-moves'],
  'two-nodes': ['credited-when-asked', 'exact-balance-refused', 'aborted-lock-kept', 'vote-before-agreed'],
  'back-from-absence': ['copy-told-as-latest'],
  'replaced-contacts': ['commit-unknown-to-old-leader'],
  'voter-has-older-value': ['lowest-ballot-wins'],
  'no-majority': ['proposed-after-abort'],
  'half-way': ['held-item-read'],
  'same-item': ['held-by-two', 'abort-on-leader-only'],
  'in-doubt': [
    'elected-by-half',
    'chosen-by-half',
    'commit-on-leader-only',
    'twice-on-backups',
    'acknowledged-before-agreed',
    'release-of-nothing',
    'written-over',
    'vote-before-sync',
    'given-up-in-doubt',
    'doubt-taken-for-abort',
  ],
  'large-clusters': ['majority-of-three', 'last-record-dropped', 'log-discarded', 'never-caught-up'],
  'few-payments-in-one-cluster': [
    'new-view-of-no-ops',
    'acceptances-concealed',
    'promise-forgotten',
    'reads-wait-for-a-payment',
    'freed-twice-fatal',
    'checkpoint-on-top',
  ],
  'few-payments-between-clusters': ['prepared-as-plain'],
  'leaders-fall': ['gaps-passed-over'],
  'votes-lost': ['decision-under-a-new-number'],
  'must-disk-faults': ['sync-asked-again'],
  'long-absence': ['checkpoint-without-balances'],
  'must-far-behind': ['checkpoint-without-slots'],
  'old-ballot': ['old-leader-obeyed'],
  'must-missed-decision': ['held-by-client'],
});

/** c2 makes a transfer within the first cluster. Then c1 makes two transfers from the first cluster to the second. */
function crossClusterScenario(extraArguments: object, faults: object[] = []) {
  const crossClusterStep = { client: 'c1', do: { transfer: { from: 1, to: 11, amount: 4, ...extraArguments } } };
  const steps = [{ client: 'c2', do: { transfer: { from: 2, to: 3, amount: 1 } } }, crossClusterStep, crossClusterStep];
  const scenario = { scenario: 'x', system: 'shard-bank', nodes: { count: 6 }, config: { items: 20 }, steps, faults };
  return parseScenario(JSON.stringify(scenario), 'x.yaml', SCENARIO_CONTEXT);
}

test("requires `via` to be a node of the receiver's cluster", () => {
  expect(() => crossClusterScenario({ via: 'n2' })).toThrow(
    /n2 does not hold account 11.*expected n4, n5 or n6, or no "via"/s,
  );
  expect(checkInSimulation(crossClusterScenario({ via: 'n5' })).verdict.verdict).toBe('pass');
});

test('does not treat a transfer as acknowledged if its client crashes after asking only one cluster to prepare', () => {
  const { verdict } = checkInSimulation(
    crossClusterScenario({}, [{ when: { message: '2PC-PREPARE', nth: 1 }, for: '2ms', crash: 'c1' }]),
  );
  expect(verdict).toMatchObject({ verdict: 'pass' });
});

test('reports the in-doubt transfer and the unstarted operations of a client that stays down', () => {
  const { verdict, checks } = checkInSimulation(
    crossClusterScenario({}, [{ when: { message: '2PC-PREPARED', nth: 2 }, crash: 'c1' }]),
  );
  expect(verdict.remarks).toContain('1 of 3 operations never started because their clients were down');
  expect(explainUnknown(checks.find(({ checker }) => checker === 'atomic-commit')!)).toContain('c1-1 is in doubt');
});

test('a follower that votes again as a later leader still counts for the earlier quorum', () => {
  const scenario = withSeed(openScenario('scenarios/shard-bank/reference-all-weather.yaml'), 329607232);
  const { verdict } = checkInSimulation(scenario);
  expect(verdict).toMatchObject({ verdict: 'pass' });
});
