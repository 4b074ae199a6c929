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

/** With `transit`, the messages between nodes show where the money is, and other rules apply. */
export function describesLedger(document: SystemDocument): boolean {
  const { accounts, operations = {}, transit } = document;
  const isOnMoney = (name: string) => vocabularyEntryOf(meaningIn(document, name))?.state === 'money';
  return (
    accounts !== undefined &&
    document.extends === undefined &&
    transit === undefined &&
    Object.keys(operations).some(isOnMoney)
  );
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

/** Returns the final read of a system with accounts, unless `finalRead` names operations that do not read balances. */
export function compileBalancesRead(document: SystemDocument): FinalRead | undefined {
  const { accounts, finalRead } = document;
  if (accounts === undefined || document.extends !== undefined) return undefined;
  const byDefault = describesLedger(document)
    ? (findOperation(document, 'balances') ?? findOperation(document, 'balance'))
    : undefined;
  const [name, ...others] = [finalRead ?? byDefault ?? []].flat();
  if (name === undefined || others.length > 0 || !Object.hasOwn(document.operations ?? {}, name)) return undefined;
  const meaning = meaningIn(document, name);
  if (meaning !== 'balance' && meaning !== 'balances') return undefined;
  // A node that has its own account needs no argument to find it.
  const { args } = document.operations![name] ?? {};
  const namesAccount =
    args === undefined ? accounts.perNode === undefined : typeof args === 'function' || 'account' in args;
  return {
    operations: [name],
    ...(meaning === 'balance' && { byAccount: name }),
    ...(accounts.perNode !== undefined && { readersOf: (account) => [account] }),
    ...(!namesAccount && { argumentsFor: () => ({}) }),
    comparable: (result) => result[meaning] ?? result,
  };
}
