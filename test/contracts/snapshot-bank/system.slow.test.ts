import { join } from 'node:path';
import { isBlocking } from '../../../checkers/base/obligation.js';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { snapshotBank } from '../../../src/banks/snapshot-bank/system.js';
import { replayNodes } from '../../../src/features/search/replay/replay-nodes.js';
import { openScenario, SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation, runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { builtInProgram } from '../../../src/run/user-programs.js';
import { withSeed } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testSystem } from '../../support/systems/system-contract.js';

testSystem(snapshotBank, {
  'indirect-marker': ['first-channel-never-closed'],
  'no-income': [
    'last-snapshot-kept',
    'channels-summed',
    'recorded-after-next-message',
    'recording-stopped-early',
    'first-snapshot-for-ever',
    'old-snapshot-told',
    'never-ready-to-tell',
    'merge-overwrites',
    'only-sender-merged',
  ],
  'mistaken-sends': [
    'recorded-late',
    'early-money-counted',
    'snapshot-unasked',
    'constant-state',
    'last-node-forgotten',
    'own-token-records-again',
    'every-token-records-again',
    'merge-omitted',
    'own-component-stays',
    'clock-left-out',
    'clock-as-list',
    'wrong-component',
    'credited-twice',
    'debit-without-send',
    'fee-kept-back',
    'refusal-takes',
    'exact-balance-refused',
    'funds-unchecked',
    'negative-accepted',
  ],
  duplicates: [
    'token-late',
    'recording-not-stopped',
    'first-channel-left-open',
    'snapshots-mixed',
    'repetition-credited',
  ],
  'original-example': [
    'channels-not-recorded',
    'empty-channels-omitted',
    'live-state-told',
    'master-among-senders',
    'token-jumps-queue',
    'latest-first',
  ],
  'late-nodes': ['late-nodes-forgotten', 'drained-once', 'node-zero-unknown'],
  'retried-sends': ['retry-sent-again'],
});

test('a run in which nodes consume out of arrival order replays exactly', () => {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/snapshot-bank/reference-random-receives.yaml'));
  const { log } = runInSimulation(scenario);
  const program = builtInProgram(SYSTEMS['snapshot-bank']!, 'n1', { reference: true });
  const programs = Object.fromEntries(scenario.nodes.map(({ id }) => [id, program]));
  const { outputs, difference } = replayNodes(log!, programs);
  expect(difference).toBeUndefined();
  expect(outputs).toBeGreaterThan(500);
});

test('a run passes with a warning if every collect comes too early', () => {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/snapshot-bank/reference-snapshots.yaml'));
  expect(checkInSimulation(withSeed(scenario, 785216233)).verdict).toMatchObject({
    verdict: 'pass',
    remarks: ['"collect" was requested 10 times and never succeeded'],
  });
});

test('collected balances, which have no version, do not leave money-conservation undecided', () => {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/snapshot-bank/reference-no-income.yaml'));
  const { checks } = checkInSimulation(scenario);
  expect(checks.find(({ checker }) => checker === 'money-conservation')!.verdict).toBe('pass');
});

test('an initiator that consumes no marker is not taken to omit its channel events', () => {
  const text = `
scenario: initiator leaves a marker unconsumed
system: snapshot-bank
nodes: {count: 2}
config: {manual: true}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {client: c1, at: n1, do: snapshot}
  - {wait: 50ms}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: collect}`;
  const { verdict } = checkInSimulation(parseScenario(text, 'x.yaml', SCENARIO_CONTEXT));
  expect(new Set(verdict.obligations.filter(isBlocking).map(({ cause }) => cause))).toEqual(new Set(['starvation']));
});
