import type { SystemSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { unsupportedFindings } from '../core/findings.js';
import { checkBalanceOnlyBank } from './balance-only.js';
import { createMoneyContext, type MoneyContext } from './context.js';
import { checkReadTotals } from './read-total.js';
import { checkVersionedBank } from './versions.js';
import { checkWriteSetBank } from './write-sets.js';

/** No money appears or vanishes, in whichever way the system keeps it. */
export const moneyConservation: Checker = {
  name: 'money-conservation',
  says: 'every balance is what the transfers make of the money at the start',
  rules: safetyRules({
    'read-total': 'every read of all accounts adds up to the same money',
    'negative-balance': 'no account is read to be below zero, unless that is allowed',
    'unknown-account': 'a read tells a balance of every account that it names, and names no others',
    'impossible-transfer': 'a transfer moves a positive whole amount between accounts that exist',
    overdraft: 'no transfer takes more than its account holds',
    balance: 'a balance that is told is what the known transfers make of the account',
    refusal: 'a transfer is refused only if its account does not hold the amount',
    total: 'all balances of a node together are the money that there was at the start',
    debit: 'a transfer that leaves is taken from its account once, and what is taken leaves once',
    credit: 'a transfer that arrives is added to its account once, and nothing else is added',
    'changed-amount': 'a transfer has one amount, from the request to the credit',
    'grand-total': 'all balances and all money in flight are together the money that there was at the start',
    'overdrawn-replica':
      'with `strict`: no replica is below zero, though each withdrawal was covered where it was accepted',
  }),
  needs: { transfers: 'a transfer', balances: 'a balance that somebody is told' },
  evidence: 'every node reports its local events, and answers dump with all its accounts',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      strict: {
        description: 'whether a replica that withdrawals elsewhere take below zero is a violation, and not a remark',
        type: 'boolean',
      },
    },
  },
  check,
};

/** What is counted, who judges, and which banks: the first that fits. */
const STRATEGIES: readonly [
  counters: string[],
  judge: (bank: MoneyContext, isStrict: boolean) => void,
  isMeant: (spec: SystemSpec) => boolean,
][] = [
  [['transfers', 'balances', 'accounts'], checkReadTotals, ({ totals }) => totals !== undefined],
  [['transfers', 'balances', 'refusals'], checkBalanceOnlyBank, ({ observation }) => observation === 'balance-only'],
  [
    ['transfers', 'balances', 'refusals', 'totals', 'overdrawn'],
    checkWriteSetBank,
    ({ observation }) => observation === 'set',
  ],
  [
    ['transfers', 'balances', 'debits', 'credits'],
    checkVersionedBank,
    ({ transit, postings }) => transit !== undefined || postings !== undefined,
  ],
  [['transfers', 'balances', 'refusals', 'totals'], checkVersionedBank, () => true],
];

function check(history: History, { strict }: Record<string, unknown>): Findings {
  const { spec } = history.header;
  if (spec.observation === 'set' && spec.writeSets === undefined && spec.totals === undefined)
    return unsupportedFindings(moneyConservation, `the spec of ${spec.name} says nothing of how it keeps its money`);
  const [counters, checkBank] = STRATEGIES.find(([, , appliesTo]) => appliesTo(spec))!;
  const bank = createMoneyContext(history, counters);
  checkBank(bank, strict === true);
  return bank.done(bank.counts);
}
