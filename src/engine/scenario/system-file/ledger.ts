/** A system file with `accounts` and an operation on money describes a ledger. It gets the checks of `bank` without extending it. */

import { CHECKS_OF_LEVELS, isCheckOfLevel } from '../../../history/bank-consistency.js';
import type { SystemSpec } from '../../../history/header.js';
import { vocabularyEntryOf } from '../../../history/meaning.js';
import type { FinalRead, System } from '../../../systems/api/system.js';
import type { SystemDocument } from './definition.js';

function meaningIn({ operations = {} }: SystemDocument, name: string): string {
  return operations[name]?.means ?? name;
}

function findOperation(document: SystemDocument, meaning: string): string | undefined {
  return Object.keys(document.operations ?? {}).find((name) => meaningIn(document, name) === meaning);
}

/** A file may have accounts only for its generators, and check them with rules of its own. */
function wantsLedgerChecks(document: SystemDocument): boolean {
  const readers = ['default', 'money-conservation', 'snapshot-consistency', ...CHECKS_OF_LEVELS];
  const listsReader = document.checks === undefined || readers.some((name) => listsCheck(document, name));
  return listsReader || findBalancesRead(document) !== undefined;
}

export function describesLedger(document: SystemDocument): boolean {
  const { accounts, operations = {}, transit, finalRead } = document;
  if (accounts === undefined || document.extends !== undefined || !wantsLedgerChecks(document)) return false;
  // Nodes that report their debits and credits are checked by those events, unless they end with a read of balances.
  if (transit !== undefined && finalRead === undefined && transit.debit !== undefined) return false;
  if (transit !== undefined) return findBalancesRead(document) !== undefined;
  const isOnMoney = (name: string) => vocabularyEntryOf(meaningIn(document, name))?.state === 'money';
  return Object.keys(operations).some(isOnMoney);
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

function listsCheck({ checks = [] }: SystemDocument, name: string): boolean {
  return checks.some((entry) => entry === name || (typeof entry === 'object' && Object.hasOwn(entry, name)));
}

/** A check that the file lists runs at every level. */
export function selectChecksByLevel(document: SystemDocument): NonNullable<System['isDefaultCheck']> {
  return (name, config) => listsCheck(document, name) || isCheckOfLevel(name, config);
}

export function compileBalancesRead(document: SystemDocument): FinalRead | undefined {
  const name = findBalancesRead(document);
  if (name === undefined || !describesLedger(document)) return undefined;
  const meaning = meaningIn(document, name);
  const hasAccountPerNode = document.accounts!.perNode !== undefined;
  // A node that has its own account needs no argument to find it.
  const { args } = document.operations![name] ?? {};
  const namesAccount = args === undefined ? !hasAccountPerNode : typeof args === 'function' || 'account' in args;
  return {
    operations: [name],
    ...(meaning === 'balance' && { byAccount: name }),
    ...(hasAccountPerNode && { readersOf: (account) => [account] }),
    ...(!namesAccount && { argumentsFor: () => ({}) }),
    comparable: (result) => result[meaning] ?? result,
  };
}
