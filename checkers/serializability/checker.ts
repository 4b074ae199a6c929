import type { History } from '../../src/history/history.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import type { Transactions, UnsupportedTransactions } from '../../src/history/transactions/model.js';
import { type Checker, checkByMethods, type Findings, type Method, type TimeBudget } from '../base/checker.js';
import { uncheckedFindings, unsupportedFindings } from '../base/findings.js';
import { createModelMethod } from '../engines/models/check.js';
import { type SerialOrderRequest, serializeWithModel } from '../engines/models/serial-order.js';
import { ANOMALY_DESCRIPTIONS } from '../engines/transactions/anomalies.js';
import {
  ISOLATION_LEVELS,
  LEVEL_ALIASES,
  READ_UNCOMMITTED,
  SELECTABLE_LEVELS,
  type SelectableLevel,
} from '../engines/transactions/levels.js';
import { isOpenBank } from '../evidence/calls/open-bank.js';
import { describeMismatchedReply } from '../evidence/calls/transaction-replies.js';
import { checkOpenBankIsolation } from './open-bank.js';
import { checkRegisters, mayHaveRegisters } from './registers.js';
import { checkTransactions } from './transactions.js';

const METHODS: readonly Method[] = [
  {
    evidence: "balances alone in a ledger's replies",
    applies: (history) => !hasTransactions(history) && isOpenBank(history.header),
    check: (history, options, timeLimit) =>
      checkOpenBankIsolation(
        history,
        requestedLevelOf(options),
        options.sufficient as SelectableLevel | undefined,
        timeLimit,
      ),
  },
  {
    evidence: 'reads and writes of a store without transactions, at the level `causal`',
    applies: (history, options) => requestedLevelOf(options) === 'causal' && mayHaveRegisters(history),
    check: (history, options, timeLimit) =>
      checkRegisters(history, serializability, (all) => checkTransactions(history, all, 'causal', options, timeLimit)),
  },
  {
    evidence: 'transactions on lists, registers or versioned accounts',
    applies: hasTransactions,
    check: (history, options, timeLimit) =>
      checkTransactions(
        history,
        transactionsOf(history) as Transactions,
        requestedLevelOf(options),
        options,
        timeLimit,
      ),
  },
];

/**
 * Checks transactions at any isolation level from read uncommitted to strict serializability (see
 * engines/transactions/levels.ts). It uses only the clients' requests and results.
 */
export const serializability: Checker = {
  name: 'serializability',
  says: 'the transactions have an order that explains their reads at the requested isolation level',
  rules: Object.fromEntries(
    Object.entries(ANOMALY_DESCRIPTIONS).map(([rule, says]) => [rule, { says, kind: 'safety' }]),
  ),
  needsCompleteResults: true,
  needs: { observations: "a transaction that reads another transaction's write" },
  evidence: 'the log recorded transactions with their reads, writes and times',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      level: {
        description: 'The isolation level that must hold. The values from `strict` on are aliases.',
        enum: Object.keys(LEVEL_ALIASES),
        default: 'serializable',
      },
      sufficient: {
        description:
          'A stronger level that must hold for a pass. If only `level` holds, the verdict is unknown. The two enclose a model that has no check of its own.',
        enum: SELECTABLE_LEVELS,
      },
      likeElle: {
        description:
          "Whether to use Elle's definitions of the weakest levels. At read-uncommitted, a write follows the version that its transaction read. At read-committed, a transaction need not read its own writes.",
        type: 'boolean',
      },
    },
  },
  methods: METHODS,
  modelMethod: createModelMethod(
    () => serializability,
    (problem, options) => serializeWithModel(problem, requestSerialOrder(options)),
  ),
  check,
};

function check(history: History, options: Record<string, unknown>, timeLimit?: TimeBudget): Findings {
  const mismatch = describeMismatchedReply(history);
  if (mismatch !== undefined) return uncheckedFindings(serializability, 'bad-evidence', mismatch);
  return checkByMethods(METHODS, explainMissingTransactions)(history, options, timeLimit);
}

function requestedLevelOf({ level }: Record<string, unknown>): SelectableLevel {
  return LEVEL_ALIASES[String(level ?? 'serializable')] ?? 'serializable';
}

function requestSerialOrder(options: Record<string, unknown>): SerialOrderRequest {
  const level = requestedLevelOf(options);
  const { family, order } = level === READ_UNCOMMITTED ? ISOLATION_LEVELS['read-committed'] : ISOLATION_LEVELS[level];
  return { keeps: order, weakerLevel: family === 'serializable' ? undefined : level };
}

function hasTransactions(history: History): boolean {
  return !('unsupported' in transactionsOf(history));
}

function explainMissingTransactions(history: History): Findings {
  return unsupportedFindings(serializability, (transactionsOf(history) as UnsupportedTransactions).unsupported);
}
