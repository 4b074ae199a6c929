/** The law of exact money: a ledger's verdicts depend neither on its unit, nor on money that no request can reach. */

import { nodeAt } from '../../../checkers/evidence/events/incarnations.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { History } from '../../../src/history/history.js';
import { addExact, type ExactNumber, findCommonUnit, parseExactNumber } from '../../../src/support/exact-numbers.js';
import { toLedgerHistory } from '../../support/open-bank/ledger-updates.js';
import { createTinyBankRun } from '../../support/open-bank/tiny-bank-runs.js';
import { createWeakLedgerRun } from '../../support/open-bank/weak-ledger-runs.js';

const SEEDS = 20;
const CHECKS = [
  'money-conservation',
  'serializability',
  'linearizability',
  'snapshot-consistency',
  'read-your-writes',
  'monotonic-reads',
  'causal-order',
];

/** Gives every account the same initial balance, and counts all amounts and differences in `unit`. */
function convert(history: History, unit: ExactNumber, initial: number): History {
  const { times } = findCommonUnit([unit]);
  const { accounts, ...header } = history.header;
  const toBalance = (account: string, balance: number) => addExact(initial, times(balance - accounts[account]));
  const events = Array.from({ length: history.length }, (_, row) => {
    const { amount, legs, balance, balances } = Object(history.body(row));
    const body = {
      ...history.body(row),
      amount: amount && times(amount),
      legs: legs?.map((leg: { change: number }) => ({ ...leg, change: times(leg.change) })),
      balance: balance === undefined ? undefined : toBalance(String(history.body(history.ref[row]).account), balance),
      balances:
        balances &&
        Object.fromEntries(Object.entries<number>(balances).map(([name, one]) => [name, toBalance(name, one)])),
    };
    return {
      ...history.kinds[history.kind[row]],
      node: history.process[row] < 0 ? undefined : nodeAt(history, row),
      body,
    };
  });
  return toLedgerHistory(events, { ...header, accounts: { a: initial, b: initial, c: initial } });
}

function listVerdicts(history: History): string[] {
  return CHECKS.map((name) => {
    const { verdict, violations } = runChecker(CHECKERS[name], history);
    return [name, verdict, ...violations.map(({ rule }) => rule)].join(' ');
  });
}

const RUNS = [
  (seed: number) => createWeakLedgerRun(seed, 'serializable'),
  (seed: number) => createWeakLedgerRun(seed, 'sequential'),
  (seed: number) => createTinyBankRun(seed, seed % 2 === 0 ? 'none' : 'position'),
];

test.each([
  // The unit, the initial balance, and the same in a ledger of small integers.
  ['0.1', 1, 10],
  ['3000000000000001', 9000000000000003, 3],
  ['1', 2 ** 53 - 1, 1000],
  ['0.01', 2 ** 52 + 1, 1000],
  ['0.000000000000000007', 20, 1000],
])('a ledger in units of %s, with initial balances of %d, gets the usual verdicts', (unit, initial, usual) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++)
    for (const { history } of RUNS.map((create) => create(seed))) {
      const verdicts = listVerdicts(convert(history, 1, usual));
      expect([seed, listVerdicts(convert(history, parseExactNumber(unit), initial))]).toEqual([seed, verdicts]);
      for (const verdict of verdicts) seen.add(verdict);
    }
  expect([...seen]).toEqual(expect.arrayContaining(['serializability pass', 'serializability fail no-order']));
});
