/**
 * A system file describes a ledger if it has `accounts`, a read of balances, and a check that reads them. It then gets the checks
 * of `bank` without extending it. A file may also have accounts only for its generators, and check them with rules of its own.
 */

import { CHECKS_OF_LEVELS, isCheckOfLevel } from '../../history/bank-consistency.js';
import type { SystemSpec } from '../../history/header.js';
import { isMoneyOperation, SESSION_CHECKS } from '../../history/meaning.js';
import type { FinalRead, System } from '../../system/system.js';
import type { SystemDocument } from './definition.js';
import { requiredArgumentsOf } from './harness-requests.js';
import type { SystemFileSource } from './source.js';

const BALANCE_READERS = [
  ...['default', 'money-conservation', 'snapshot-consistency', 'linearizability', 'serializability'],
  ...SESSION_CHECKS,
];
const MONEY_SECTIONS = ['totals', 'changes', 'transit', 'postings', 'snapshots', 'recency'] as const;

function meaningIn({ operations = {} }: SystemDocument, name: string): string {
  return operations[name]?.means ?? name;
}

function findOperation(document: SystemDocument, meaning: string): string | undefined {
  return Object.keys(document.operations ?? {}).find((name) => meaningIn(document, name) === meaning);
}

export function hasMeaningForEveryUpdate({ operations = {} }: SystemDocument): boolean {
  return Object.values(operations).every((one) => one?.means !== undefined || (one?.readOnly ?? one?.template?.isRead));
}

function asksForMoneyChecks(document: SystemDocument): boolean {
  const { checks, operations = {}, delivery } = document;
  // Only its model knows what such a system's other updates do to the balances.
  if (document.model !== undefined && !hasMeaningForEveryUpdate(document))
    return listsCheck(document, 'money-conservation');
  if (checks === undefined || Object.values(operations).some((one) => isMoneyOperation(one?.means))) return true;
  // With `delivery`, causal order is about messages.
  return BALANCE_READERS.some((name) => listsCheck(document, name) && !(name === 'causal-order' && delivery));
}

export function describesLedger(document: SystemDocument): boolean {
  const { accounts, transit, finalRead, totals } = document;
  if (accounts === undefined || document.extends !== undefined || !asksForMoneyChecks(document)) return false;
  // Nodes that report their debits and credits are checked by those events, unless they end with a read of balances.
  if (transit !== undefined && finalRead === undefined && transit.debit !== undefined) return false;
  if (transit !== undefined) return findBalancesRead(document) !== undefined;
  return (totals ?? findOperation(document, 'balances') ?? findOperation(document, 'balance')) !== undefined;
}

/** Whether a built-in check may take an operation such as `transfer` for what its name says. */
export function hasMoneyChecks(document: SystemDocument): boolean {
  if (document.extends !== undefined || describesLedger(document)) return true;
  return document.accounts !== undefined && MONEY_SECTIONS.some((section) => document[section] !== undefined);
}

/** Returns the operation for the final read, unless `finalRead` names some that do not read balances. */
function findBalancesRead(document: SystemDocument): string | undefined {
  const { finalRead, operations = {} } = document;
  if (finalRead === undefined) return findOperation(document, 'balances') ?? findOperation(document, 'balance');
  const [name = '', ...others] = [finalRead].flat();
  const readsBalances = Object.hasOwn(operations, name) && ['balance', 'balances'].includes(meaningIn(document, name));
  return readsBalances && others.length === 0 ? name : undefined;
}

/** Returns the part of the spec that a ledger would otherwise inherit from `bank`. */
export function ledgerDefaultsOf(
  document: SystemDocument,
): Pick<SystemSpec, 'totals' | 'hasNoDefaultLevel' | 'checks' | 'checkOptions'> | undefined {
  if (!describesLedger(document)) return undefined;
  const hasReplicas = document.accounts?.perNode === undefined;
  return {
    totals: document.totals ?? { read: 'balances', transfer: 'transfer' },
    hasNoDefaultLevel: !listsCheck(document, 'linearizability'),
    // A scenario may choose another level, so `isDefaultCheck` selects among the checks of all.
    checks: ['money-conservation', ...CHECKS_OF_LEVELS.filter((name) => hasReplicas || name !== 'replica-agreement')],
    checkOptions: { linearizability: { model: 'bank' } },
  };
}

export function listsCheck({ checks = [] }: SystemDocument, name: string): boolean {
  return checks.some((entry) => entry === name || (typeof entry === 'object' && Object.hasOwn(entry, name)));
}

/** A check that the file lists runs at every level. */
export function selectChecksByLevel(document: SystemDocument): NonNullable<System['isDefaultCheck']> {
  return (name, config) => listsCheck(document, name) || isCheckOfLevel(name, config);
}

/** Returns undefined unless the file describes a ledger, and its read of balances needs no argument but an account. */
export function compileBalancesRead(
  source: SystemFileSource,
  document: SystemDocument,
  operations: System['operations'],
): FinalRead | undefined {
  const name = findBalancesRead(document);
  if (name === undefined || !describesLedger(document)) return undefined;
  const meaning = meaningIn(document, name);
  const { args, means } = document.operations![name] ?? {};
  const unknown = requiredArgumentsOf(operations[name]).find((one) => one !== 'account' || meaning !== 'balance');
  if (unknown !== undefined && means !== undefined && document.finalRead === undefined)
    source.report({
      path: ['operations', name, 'args', unknown],
      message: `${name} is the final read, which has no value for "${unknown}"`,
      expected: '{const: VALUE}, or another operation under "finalRead"',
    });
  if (unknown !== undefined) return undefined;
  const hasAccountPerNode = document.accounts!.perNode !== undefined;
  // A node that has its own account needs no argument to find it.
  const namesAccount = args === undefined ? !hasAccountPerNode : typeof args === 'function' || 'account' in args;
  return {
    operations: [name],
    ...(meaning === 'balance' && { byAccount: name }),
    ...(hasAccountPerNode && { readersOf: (account) => [account] }),
    ...(!namesAccount && { argumentsFor: () => ({}) }),
    comparable: (result) => result[meaning] ?? result,
  };
}
