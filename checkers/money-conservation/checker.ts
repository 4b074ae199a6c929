import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import { type Checker, checkByMethods, type Findings, type Method, safetyRules } from '../base/checker.js';
import { unsupportedFindings } from '../base/findings.js';
import type { MissedHazard } from '../base/hazards.js';
import { isOpenBank } from '../evidence/calls/open-bank.js';
import { DECLINED, operationEffectsOf } from '../evidence/calls/operation-effects.js';
import { checkBalanceOnlyBank } from './balance-only.js';
import { createMoneyContext, type MoneyContext } from './context.js';
import { checkOpenBankMoney } from './open-bank.js';
import { checkReadTotals } from './read-total.js';
import { checkUnsettledBalances } from './unsettled.js';
import { checkVersionedBank } from './versions.js';
import { checkWriteSetBank } from './write-sets.js';

const METHODS: readonly Method[] = [
  {
    evidence: "balances in a ledger's replies",
    applies: ({ header }) => isOpenBank(header),
    check: checkOpenBankMoney,
  },
  {
    evidence: "reads of all accounts, as in Jepsen's bank test",
    applies: ({ header: { spec } }) => spec.totals !== undefined,
    check: withCounters(['transfers', 'balances', 'accounts'], (bank) => checkReadTotals(bank)),
  },
  {
    evidence: 'balances alone in the replies of replicas',
    applies: ({ header: { spec } }) => spec.observation === 'balance-only',
    check: withCounters(['transfers', 'balances', 'refusals'], checkBalanceOnlyBank),
  },
  {
    evidence: 'balances with the writes that they reflect',
    applies: ({ header: { spec } }) => spec.observation === 'set' && spec.writeSets !== undefined,
    check: withCounters(['transfers', 'balances', 'refusals', 'totals', 'overdrawn'], checkWriteSetBank),
  },
  {
    evidence: 'balances with versions, and the debits and credits of each node',
    applies: ({ header: { spec } }) =>
      spec.observation !== 'set' && (spec.transit !== undefined || spec.postings !== undefined),
    check: withCounters(['transfers', 'balances', 'debits', 'credits'], checkVersionedBank),
  },
  {
    evidence: 'balances with versions',
    applies: ({ header: { spec } }) => spec.observation !== 'set',
    check: withCounters(['transfers', 'balances', 'refusals', 'totals'], checkVersionedBank),
  },
];

/** Checks that no money is created or lost. The method depends on how the system stores and reports its balances. */
export const moneyConservation: Checker = {
  name: 'money-conservation',
  says: 'no money is created or lost: every balance follows from the initial balances and the transfers',
  rules: safetyRules({
    'read-total': 'every read of all accounts returns the same total, apart from deposits and withdrawals',
    'negative-balance': 'no read returns a negative balance, unless the configuration allows it',
    'unknown-account': 'a read lists only existing accounts, and has a balance for each one that it lists',
    'impossible-transfer':
      'an applied transfer moves a positive integer amount between existing accounts, and the legs of a post add up to zero',
    overdraft: 'no transfer takes more than its source account holds',
    balance: 'every returned or reported balance follows from the known transfers',
    refusal: 'a transfer is refused only if its source account holds less than the amount',
    total: "each node's final balances add up to the initial total",
    debit:
      'every applied transfer is debited from its source account exactly once, and every debit is sent exactly once',
    credit:
      'every transfer that arrives is credited to its destination account exactly once, and nothing else is credited',
    'changed-amount': 'a transfer keeps the same amount from its request to its credit',
    'grand-total': 'the final balances of all nodes plus the money in flight add up to the initial total',
    'overdrawn-replica':
      'with `strict`: no replica goes below zero, even if each withdrawal had enough funds at the node that accepted it',
  }),
  needs: { transfers: 'a transfer', balances: 'a returned or reported balance' },
  evidence: 'every node reports its local events and replies to dump with all its accounts',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      strict: {
        description:
          'report a violation instead of a warning when withdrawals at different nodes together overdraw a replica',
        type: 'boolean',
      },
    },
  },
  methods: METHODS,
  check: checkByMethods(METHODS, explainMissingBalances),
};

/** Adds what the methods for a prescribed protocol share: the counters to report, and the check of a run that did not settle. */
function withCounters(counters: string[], checkBank: (bank: MoneyContext, isStrict: boolean) => void): Method['check'] {
  return (history, { strict }) => {
    const bank = createMoneyContext(history, counters);
    checkBank(bank, strict === true);
    checkUnsettledBalances(bank);
    bank.miss(findMissedShortage(history));
    return bank.done(bank.counts);
  };
}

function explainMissingBalances({ header }: History): Findings {
  const why = `the spec of ${header.spec.name} does not describe how it records balances`;
  return unsupportedFindings(moneyConservation, why);
}

/**
 * A bank that ignores the funds, or takes the money of a refused transfer, shows only if an account runs short. That is left to
 * chance only in a workload, and only a bank with a prescribed protocol must refuse in a way that the history shows.
 */
function findMissedShortage(history: History): MissedHazard | undefined {
  const { spec, scenario, accounts } = history.header;
  const isLeftToChance = traitsOf(spec).prescribesProtocol && 'workload' in Object(scenario);
  if (!isLeftToChance || operationEffectsOf(history).includes(DECLINED)) return undefined;
  const richest = Object.values(accounts).reduce((max, balance) => Math.max(max, balance), 1);
  return {
    why: 'the balances add up, but no request exceeded the funds of its account',
    settings: { workload: { amount: [1, 2 * richest] } },
  };
}
