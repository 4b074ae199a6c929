/** What a system must have for each built-in check to reach a verdict. docs/own-system.md has the same table for users. */

import { RECORDED_OBJECT_OPERATIONS } from '../../../checkers/evidence/workloads/recorded-objects.js';
import { areReadsSnapshots } from '../../../checkers/snapshot-consistency/bank-reads.js';
import { hasStoreSnapshots } from '../../../checkers/snapshot-consistency/store-reads.js';
import { isModelCheck } from '../../../checkers/verdict/model-checkers.js';
import type { SystemSpec } from '../../history/header.js';
import { declaresMeaning, meaningOf, VOCABULARY, vocabularyEntryOf } from '../../history/meaning.js';
import { traitsOf } from '../../history/traits.js';
import { joinWithOr } from '../../support/text/format-text.js';
import type { System } from '../../system/system.js';

/** One way to support a check. */
interface Way {
  /** Whether a system with this spec, whose operations have these meanings, supports it. */
  holds(spec: SystemSpec, meanings: readonly string[], hasCounter?: boolean): boolean;
  /** What the system file must have. The ways of the built-in banks are not recommended, and have none. */
  advice?: string;
}

/** The system needs an operation with one of the meanings of each list. */
function withMeanings(...lists: readonly string[][]): Way {
  return {
    holds: (_, meanings) => lists.every((list) => list.some((one) => meanings.includes(one))),
    advice: lists.map((list, i) => `${i === 0 ? 'an operation' : 'one'} that means ${joinWithOr(list)}`).join(' and '),
  };
}

function withSection(name: keyof SystemSpec): Way {
  return { holds: (spec) => spec[name] !== undefined, advice: `a section "${name}"` };
}

/** A ledger has `totals`, even if its file does not. */
function tracksMoney(spec: SystemSpec): boolean {
  return (spec.totals ?? spec.transit ?? spec.postings) !== undefined || traitsOf(spec).prescribesProtocol;
}

const MONEY_UPDATES = ['transfer', 'post', 'send', 'deposit', 'withdraw'];

const LEDGER: Way = {
  holds: (spec, meanings) =>
    tracksMoney(spec) && withMeanings(MONEY_UPDATES, ['balance', 'balances']).holds(spec, meanings),
  advice: '"accounts", with operations that mean transfer and balance',
};
const LEDGER_WITH_FULL_READS: Way = {
  holds: (spec, meanings) =>
    areReadsSnapshots({ spec }) && withMeanings(MONEY_UPDATES, ['balances']).holds(spec, meanings),
  advice: '"accounts", with operations that mean transfer and balances',
};
const MARKER_SNAPSHOTS: Way = {
  holds: ({ snapshots, transit }) => snapshots !== undefined && transit !== undefined,
  advice: 'the sections "snapshots" and "transit"',
};
const STORE_UPDATES = ['write', 'put', 'cas', 'append', 'broadcast'];
const STORE: Way = {
  // The value of a counter does not show which adds it includes.
  holds: (spec, meanings, hasCounter) =>
    withMeanings(
      [...STORE_UPDATES, ...(hasCounter ? [] : ['add'])],
      ['read', 'get', ...(declaresMeaning(spec, 'scan') ? ['scan'] : [])],
    ).holds(spec, meanings),
  advice: 'operations that mean write and read',
};
const REGISTERS = withMeanings(['write', 'put', 'cas'], ['read', 'get']);
const TRANSACTIONS: Way = {
  holds: (spec, meanings) => meanings.includes('txn') || declaresMeaning(spec, 'begin'),
  advice: 'an operation that means txn, or operations that mean begin, get, put and commit',
};
const STORE_SNAPSHOTS: Way = {
  holds: (spec, meanings) =>
    hasStoreSnapshots({ spec }) && withMeanings(['write', 'put', 'cas', 'txn']).holds(spec, meanings),
  advice: 'operations that mean put and scan',
};

/** These banks have operations and events that the checks know by other means. */
const BUILT_IN_BANK: Way = { holds: (spec) => traitsOf(spec).prescribesProtocol };
const REPORTED_WRITES: Way = { holds: ({ writeSets, changes }) => (writeSets ?? changes) !== undefined };
const REPORTED_TRANSFERS: Way = { holds: ({ transit, postings }) => (transit ?? postings) !== undefined };
const VERSIONED_BALANCES: Way = { holds: ({ observation }) => observation !== 'balance-only' };

const SESSION_WAYS = [LEDGER, STORE, TRANSACTIONS, BUILT_IN_BANK, REPORTED_WRITES];

const WAYS_BY_CHECK: Readonly<Record<string, readonly Way[]>> = {
  'causal-order': [LEDGER, STORE, TRANSACTIONS, withSection('delivery')],
  'read-your-writes': SESSION_WAYS,
  'monotonic-reads': SESSION_WAYS,
  'monotonic-writes': SESSION_WAYS,
  'writes-follow-reads': SESSION_WAYS,
  'snapshot-consistency': [LEDGER_WITH_FULL_READS, STORE_SNAPSHOTS, MARKER_SNAPSHOTS],
  'mutual-exclusion': [withSection('mutualExclusion')],
  serializability: [LEDGER, TRANSACTIONS, VERSIONED_BALANCES],
  'money-conservation': [LEDGER, BUILT_IN_BANK, REPORTED_WRITES, REPORTED_TRANSFERS],
  'lamport-clock': [withSection('lamportClock')],
  'causal-delivery': [withSection('delivery')],
  'exactly-once': [withSection('postings'), withSection('hashChain'), withSection('writeSets')],
  'hash-chain': [withSection('hashChain')],
  recency: [withSection('recency')],
  set: [withMeanings(['add', 'broadcast'], ['read'])],
  counter: [withMeanings(['add'], ['read'])],
  'unique-ids': [withMeanings(['generate'])],
};

function listWaysOfModel(model: unknown): readonly Way[] | undefined {
  if (model === 'multi-register') return [TRANSACTIONS];
  if (model === 'bank') return [LEDGER, BUILT_IN_BANK];
  const operations = (RECORDED_OBJECT_OPERATIONS as Record<string, object | undefined>)[String(model)];
  return operations && [withMeanings(Object.keys(operations))];
}

/** Returns what a system file must add for a built-in checker to work, or undefined if nothing is known to be missing. */
export function findUnmetRequirement(
  checker: string,
  { model, level }: Record<string, unknown>,
  { spec, operations }: Pick<System, 'spec' | 'operations'>,
): string | undefined {
  if (isModelCheck(spec, { name: checker, options: { model } })) return undefined;
  if (checker === 'linearizability' && model === undefined)
    return 'a model, as in {linearizability: {model: register}}, or your own under "model"';
  if (checker === 'linearizability' && (model === 'register' || model === 'map') && declaresMeaning(spec, 'begin'))
    return 'the model multi-register, because the store has transactions';
  const listed = checker === 'linearizability' ? listWaysOfModel(model) : WAYS_BY_CHECK[checker];
  const ways = checker === 'serializability' && level === 'causal' ? [...listed!, REGISTERS] : listed;
  const names = Object.keys(operations);
  const meanings = names.map((name) => meaningWithTotals(spec, name));
  const hasCounter = names.some((name, i) => meanings[i] === 'add' && 'delta' in listArguments(operations[name]!));
  if (ways === undefined || ways.some(({ holds }) => holds(spec, meanings, hasCounter))) return undefined;
  const needed = ways.flatMap(({ advice }) => advice ?? []).join(', or ');
  const unknown = names.filter((_, i) => vocabularyEntryOf(meanings[i]!) === undefined);
  const asLedger = { ...spec, totals: { read: 'balances', transfer: 'transfer' } };
  const isHelpedByMeanings = unknown.length > 0 && ways.some(({ holds }) => holds(asLedger, Object.keys(VOCABULARY)));
  const hint = isHelpedByMeanings ? `. Add "means" to ${joinWithOr(unknown)}` : '';
  return `${needed}${hint}; see docs/own-system.md`;
}

function listArguments(operation: { arguments: { properties?: object } }): object {
  return operation.arguments.properties ?? {};
}

/** The section `totals` also names the operations of a ledger. */
function meaningWithTotals(spec: SystemSpec, operation: string): string {
  const meaning = meaningOf(spec, operation);
  if (meaning === spec.totals?.read) return 'balances';
  return meaning === spec.totals?.transfer ? 'transfer' : meaning;
}
