import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { branchBank } from '../../../src/banks/branch-bank/system.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testSystem } from '../../support/systems/system-contract.js';

const open = (file: string) => openScenario(join(PACKAGE_ROOT, 'scenarios/branch-bank', file));

testSystem(branchBank, {
  'mistaken-amounts': [
    'clock-without-max',
    'clock-without-step',
    'sends-not-counted',
    'stamped-before-tick',
    'clock-left-out',
    'withdrawal-credited',
    'sender-mislabelled',
    'funds-unchecked',
    'exact-balance-refused',
    'negative-accepted',
    'refused-passed-on',
    'refused-counted',
    'passed-on-to-nobody',
    'passed-on-to-one',
    'others-writes-untold',
    'own-write-forgotten',
    'amount-rounded',
    'false-failure',
  ],
  'two-withdraw': ['balance-passed-on'],
  'lossy-partition': ['funds-checked-early', 'sent-once', 'duplicates-applied', 'counted-not-compared'],
  'lost-requests': [
    'early-forgotten',
    'numbers-without-branch',
    'deposits-not-held',
    'applied-on-arrival',
    'own-writes-only',
    'number-stands-still',
    'outcome-guessed',
  ],
  'asked-twice': ['retry-applied-again', 'withdrawals-not-held'],
  'read-waits': ['reads-not-held', 'set-marked-not-awaited'],
  'lost-and-repeated': ['others-writes-only'],
});

describe('an overdraft caused by concurrent withdrawals', () => {
  const scenario = open('reference-two-withdraw.yaml');
  const checkMoney = (checks: Scenario['checks']) =>
    runInSimulation({ ...scenario, checks }).checks.find(({ checker }) => checker === 'money-conservation')!;

  test('is reported as a warning', () => {
    const { verdict, coverage } = checkMoney(scenario.checks);
    expect(verdict).toBe('pass');
    expect(coverage.warnings).toHaveLength(3);
    for (const warning of coverage.warnings) {
      expect(warning).toMatch(
        /^n\d's replica of account joint fell to -80 \(event \d+\): withdrawals at different nodes each had enough funds/,
      );
    }
  });

  test('is a violation with the option strict', () => {
    const strict = checkMoney([{ name: 'money-conservation', options: { strict: true }, named: true }]);
    expect(violatedRules([strict])).toEqual(['money-conservation/overdrawn-replica']);
  });
});

test('causal-delivery has no warnings for a correct run', () => {
  const { checks } = runInSimulation(open('reference-customers-move.yaml'));
  const { counts, warnings } = checks.find(({ checker }) => checker === 'causal-delivery')!.coverage;
  expect(warnings).toEqual([]);
  expect(counts.deliveries).toBe(2 * counts.messages!);
});
