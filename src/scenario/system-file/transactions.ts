/** The meanings `begin`, `commit`, `abort` and `scan` in a system file. src/history/transaction-steps.ts explains transactions. */

import { listModelChecks } from '../../../checkers/verdict/model-checkers.js';
import { FOLDED_MEANINGS, READ_MEANINGS, WRITE_MEANINGS } from '../../history/fold-transactions.js';
import { SESSION_CHECKS, vocabularyEntryOf } from '../../history/meaning.js';
import { readReference } from '../../history/references.js';
import { listGivenRequests, listSetupRequests } from '../resolve/references.js';
import type { OperationDefinition, SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

type Definitions = Record<string, OperationDefinition>;
/** The options of each check that the file lists by name. */
type ListedChecks = ReadonlyMap<string, Record<string, unknown>>;

const BOUNDARIES = ['begin', 'commit', 'abort'];

export const findDefinitionMeaning = (definitions: Definitions, ...meanings: readonly string[]): string | undefined =>
  Object.keys(definitions).find((name) => meanings.includes(definitions[name].means ?? ''));

/** Returns a listed check that reads the operations as transactions. */
function findReader(checks: ListedChecks, hasBegin: boolean): string | undefined {
  const readers = ['snapshot-consistency', ...(hasBegin ? ['serializability', ...SESSION_CHECKS] : [])];
  const isMultiRegister = hasBegin && checks.get('linearizability')?.model === 'multi-register';
  return isMultiRegister ? 'linearizability' : readers.find((name) => checks.has(name));
}

/**
 * Writes down the meanings that names imply. These names are common in other systems too, as where a `program` sends `begin`
 * itself. So the history must say that they were meant.
 */
export function withImpliedMeanings(document: SystemDocument, written: Definitions, checks: ListedChecks): Definitions {
  if ((document.accounts ?? document.extends ?? document.model) !== undefined) return written;
  const find = (meaning: string) => Object.entries(written).find(([name, { means = name }]) => means === meaning)?.[1];
  const hasWrites = [...WRITE_MEANINGS, 'cas', 'txn'].some(find);
  const isNamed = hasWrites && find('begin') && find('begin')!.weight !== 0 && find('commit') && !find('txn');
  const hasBegin = find('begin')?.means !== undefined || Boolean(isNamed && findReader(checks, true));
  const hasScan =
    find('scan')?.means !== undefined ||
    Boolean(hasWrites && find('scan') && !find('scan')!.args && findReader(checks, hasBegin));
  if (!hasBegin && !(hasScan && checks.has('snapshot-consistency'))) return written;
  const implied = [...(hasBegin ? BOUNDARIES : []), ...(hasScan ? ['scan'] : [])];
  const isImplied = (name: string) => implied.includes(name) || vocabularyEntryOf(name)?.args.includes('key');
  return Object.fromEntries(
    Object.entries(written).map(([name, one]) => [name, isImplied(name) ? { means: name, ...one } : one]),
  );
}

/** Whether an operation of a system with `begin` carries `txn`. A `scan` does only if the file gives it that field. */
function joinsTransaction(written: Definitions, { means = '', args, rename, template }: OperationDefinition): boolean {
  const { txn } = Object(args);
  if (txn === null || findDefinitionMeaning(written, 'begin') === undefined) return false;
  if (means === 'scan') return (txn ?? rename?.txn) !== undefined || template?.placeholders.includes('txn') === true;
  return means === 'commit' || means === 'abort' || vocabularyEntryOf(means)?.args.includes('key') === true;
}

/** Gives an operation that carries `txn` that argument, which is null until a transaction has begun. `txn: null` leaves it out. */
export function withTxnArgument(written: Definitions, definition: OperationDefinition): OperationDefinition {
  if (findDefinitionMeaning(written, 'begin') === undefined) return definition;
  if (typeof definition.args === 'function')
    return { ...definition, joinsTransaction: joinsTransaction(written, definition) };
  const { txn, ...args } = definition.args ?? {};
  if (joinsTransaction(written, definition))
    return { ...definition, args: { ...args, txn: { const: null } }, joinsTransaction: true };
  return txn === null ? { ...definition, args } : definition;
}

/** Whether workloads send an update of a key, such as `delete`, that the checks of transactions and scans cannot read. */
export function isUnfoldableUpdate({ means = '', weight }: OperationDefinition): boolean {
  return weight !== 0 && vocabularyEntryOf(means)?.args.includes('key') === true && !FOLDED_MEANINGS.includes(means);
}

export function validateTransactions(
  source: SystemFileSource,
  document: SystemDocument,
  written: Definitions,
  checks: ListedChecks,
): void {
  const [begin, commit] = BOUNDARIES.map((meaning) => findDefinitionMeaning(written, meaning));
  const scan = findDefinitionMeaning(written, 'scan');
  const report = (name: string, message: string, expected: string) =>
    source.report({ path: ['operations', name], key: true, message: `${name} ${message}`, expected });
  const closing = findDefinitionMeaning(written, 'commit', 'abort');
  if (begin === undefined && closing !== undefined)
    report(
      closing,
      `means ${written[closing].means}, but nothing begins a transaction`,
      'an operation with "means: begin"',
    );
  if (begin !== undefined && commit === undefined)
    report(begin, 'begins a transaction, but nothing commits it', 'an operation with "means: commit"');
  const first = begin ?? scan;
  if (first === undefined) return;
  if (document.accounts !== undefined)
    report(
      first,
      `means ${written[first].means}, which is for keys, but the system has accounts`,
      'no "accounts" section, or the meanings of a ledger, such as transfer and balances',
    );

  const modelChecks = document.model === undefined ? [] : listModelChecks();
  const withoutModel = [...checks].filter(([name, { model }]) => !modelChecks.includes(name) || model !== undefined);
  const reader = findReader(new Map(withoutModel), begin !== undefined);
  for (const [name, definition] of Object.entries(written)) {
    const { means = '', args } = definition;
    if (reader !== undefined && isUnfoldableUpdate(definition))
      report(
        name,
        `means ${means}, but ${reader} needs each update of this store to write a unique value`,
        '"weight: 0", which leaves it out of workloads',
      );
    const { txn } = Object(args);
    if (begin === undefined || txn === undefined || !vocabularyEntryOf(means)) continue;
    if (txn === null ? means === 'commit' || means === 'abort' : readReference(txn) === undefined)
      source.report({
        path: ['operations', name, 'args', 'txn'],
        message: `"txn" is the ID that ${begin} returns, and Touchstone fills it in`,
        expected: 'no "txn" in "args". If your field has another name, add "rename: {txn: FIELD}"',
      });
  }
  if (begin === undefined) return;
  const joining = Object.values(written).filter((one) => joinsTransaction(written, one));
  if (!joining.some(({ means = '' }) => [...READ_MEANINGS, ...WRITE_MEANINGS].includes(means)))
    report(
      begin,
      'begins a transaction, but no read or write carries its "txn"',
      'operations with "means: get" and "means: put"',
    );
  validatePreparations(source, document, written);
}

/** `given` sends each read or write in a transaction of its own. `setup` has only single requests. */
function validatePreparations(
  source: SystemFileSource,
  { setup, given = [] }: SystemDocument,
  written: Definitions,
): void {
  const isBoundary = (name: string) => BOUNDARIES.includes(written[name]?.means ?? '');
  for (const [i, { operation }] of listSetupRequests(Array.isArray(setup) ? setup : []).entries())
    if (isBoundary(operation) || joinsTransaction(written, written[operation] ?? {}))
      source.report({
        path: ['setup', i],
        message: `${operation} is a step of a transaction`,
        expected: '"given" in place of "setup", which sends each write in a transaction of its own',
      });
  for (const { operation, index } of listGivenRequests(given).filter((one) => isBoundary(one.operation)))
    source.report({
      path: ['given', index],
      message: `"given" sends each read and write in a transaction of its own, so it needs no ${operation}`,
      expected: 'only the reads and writes',
    });
}
