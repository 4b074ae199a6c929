import { isDeepStrictEqual } from 'node:util';
import { lockOperationsReadBy, operationsReadBy } from '../../../checkers/evidence/calls/operation-fields.js';
import type { SystemSpec } from '../../history/header.js';
import { isMoneyOperation, SESSION_CHECKS, vocabularyEntryOf } from '../../history/meaning.js';
import type { Meanings, OperationMeaning, Rename } from '../../history/meaning-spec.js';
import { renameSchemaFields } from '../../history/rename.js';
import { isJsonContainer } from '../../support/exact-numbers.js';
import type { System } from '../../system/system.js';
import type { MessageDefinition, OperationDefinition, SystemDocument } from './definition.js';
import { mergeFieldSchemas } from './field-schemas.js';
import { hasMoneyChecks } from './ledger.js';
import { keepsExchange } from './operations.js';
import type { SystemFileSource } from './source.js';
import { findDefinitionMeaning, validateTransactions, withImpliedMeanings, withTxnArgument } from './transactions.js';

/**
 * Completes the operations of a system file from their meanings, and writes those meanings down for the header.
 *
 * Without `means`, an operation means its own name only if a check could read it that way: `post` moves no money in a
 * forum that has no accounts, or whose accounts only its own rules check.
 */

type Fields = Record<string, unknown>;
type Definitions = Record<string, OperationDefinition>;

const KEY = { int: [0, 2] };
const SMALL_VALUE = { int: [0, 4] };

/** The generator of each argument of the vocabulary, unless `chooseGenerator` knows better. */
const GENERATORS: Readonly<Fields> = {
  ...{ tx: 'tx', from: 'account', to: 'otherAccount', account: 'account', amount: 'amount', legs: 'legs' },
  ...{ value: 'unique', element: 'unique', message: 'unique', delta: { int: [1, 5] } },
  snapshot: { text: ['s', 'unique'] },
};

/** The fields without which a reply is useless, in the checks' names. */
function replySchemaOf(means: string, { written }: MeaningScope): object | undefined {
  if (means === 'balances') return { required: ['balances'], properties: { balances: { type: ['object', 'array'] } } };
  if (means !== 'balance') return undefined;
  // The types of a starter follow this schema, so a ledger of integers says so.
  const type = Object.values(written).some(({ args }) => mayGiveFraction(args)) ? 'number' : 'integer';
  return { required: ['balance'], properties: { balance: { type } } };
}

function mayGiveFraction(generator: unknown): boolean {
  if (typeof generator === 'number') return !Number.isInteger(generator);
  return (
    typeof generator === 'function' || (isJsonContainer(generator) && Object.values(generator).some(mayGiveFraction))
  );
}

/** A forum may have a `post` too, and a chat a `send`. Without this argument, such an operation moves no money. */
const DEFINING_ARGUMENTS: Readonly<Record<string, string>> = {
  post: 'legs',
  send: 'amount',
  deposit: 'amount',
  withdraw: 'amount',
};

interface MeaningScope {
  document: SystemDocument;
  base: System | undefined;
  /** The options of each check that the file lists by name. */
  checks: Map<string, Fields>;
  written: Definitions;
}

/** Returns the operations with the keys that their meanings supply, and the meanings of those that need a translation. */
export function applyMeanings(source: SystemFileSource, document: SystemDocument, base: System | undefined) {
  const listed = Object.fromEntries(Object.entries(document.operations ?? {}).map(([name, one]) => [name, one ?? {}]));
  const checks = new Map(
    (document.checks ?? []).flatMap((check): [string, Fields][] =>
      typeof check === 'string' ? [[check, {}]] : Object.entries(check).map(([name, one]) => [name, Object(one)]),
    ),
  );
  const written = withImpliedMeanings(document, listed, checks);
  validateTransactions(source, document, written, checks);
  const scope = { document, base, checks, written };
  const definitions: Definitions = {};
  const operations: Record<string, OperationMeaning> = {};
  for (const [name, definition] of Object.entries(written)) {
    const means = findMeaning(scope, name, definition);
    const isMoney = isMoneyOperation(means);
    if (isMoney && !hasAccounts(scope))
      source.report({
        path: ['operations', name, 'means'],
        message: `${name} means ${means}, but the system has no accounts`,
        expected: 'an "accounts" section, as in {alice: 20, bob: 20}',
      });
    // Such an operation keeps its name in the checks' view, where it would be mistaken for the one of the vocabulary.
    const isOfSnapshots = name === document.snapshots?.begin || name === document.snapshots?.collect;
    if (isOfSnapshots && isMoneyOperation(name) && name !== (means ?? name))
      source.report({
        path: ['operations', name],
        key: true,
        message: `an operation that "snapshots" names cannot be called ${name}`,
        expected: 'another name, here and in "snapshots"',
      });
    const isUsable = means !== undefined && (!isMoney || hasAccounts(scope));
    definitions[name] = withTxnArgument(
      written,
      isUsable ? completeDefinition(scope, name, definition, means) : definition,
    );
    const parent = base?.operations[name];
    const meaning = parent && keepsExchange(definition, parent) ? undefined : describeMeaning(name, definition, means);
    const isNamesake = means === undefined && isMoneyOperation(name) && hasMoneyChecks(document);
    if (isNamesake) operations[name] = { ...meaning, means: `own ${name}` };
    else if (meaning !== undefined) operations[name] = meaning;
  }
  const parts = { operations, messages: collectRenames(document.messages), events: collectRenames(document.events) };
  const filled = Object.entries(parts).filter(([, part]) => Object.keys(part).length > 0);
  return { definitions, meanings: filled.length === 0 ? undefined : (Object.fromEntries(filled) as Meanings) };
}

const hasAccounts = ({ document, base }: MeaningScope) => document.accounts !== undefined || base !== undefined;

function findMeaning(scope: MeaningScope, name: string, { means, args }: OperationDefinition): string | undefined {
  if (means !== undefined) return means;
  const { base, checks, document } = scope;
  if (name === (document.totals ?? base?.spec.totals)?.read) return 'balances';
  const { state, mustBeDeclared } = vocabularyEntryOf(name) ?? {};
  if (state === undefined || mustBeDeclared) return undefined;
  if (state === 'money') {
    const needed = Object.hasOwn(base?.operations ?? {}, name) ? undefined : DEFINING_ARGUMENTS[name];
    const lacksArgument = needed !== undefined && typeof args === 'object' && !(needed in args);
    return hasMoneyChecks(document) && !lacksArgument ? name : undefined;
  }
  const isRead = [...checks].some(
    ([check, options]) => SESSION_CHECKS.includes(check) || operationsReadBy({ name: check, options }).has(name),
  );
  const isOfLock = lockOperationsReadBy('mutual-exclusion', document)?.has(name);
  return (isRead || isOfLock) && !hasAccounts(scope) ? name : undefined;
}

function describeMeaning(name: string, definition: OperationDefinition, means: string | undefined) {
  const { request, rename } = definition;
  const entry = vocabularyEntryOf(means ?? '');
  const movesMoney = entry?.state === 'money' && !entry.readOnly;
  const results = definition.results ?? (movesMoney ? {} : undefined);
  const isService = definition.template !== undefined && (means ?? rename ?? results) !== undefined;
  const meaning: OperationMeaning = {
    ...(definition.means !== undefined && { means: definition.means }),
    ...(rename && { rename }),
    ...(results && { results }),
    ...(isService && { isService }),
  };
  if (Object.keys(meaning).length === 0) return undefined;
  return typeof request === 'string' && request !== name ? { ...meaning, request } : meaning;
}

function completeDefinition(
  scope: MeaningScope,
  name: string,
  definition: OperationDefinition,
  means: string,
): OperationDefinition {
  const { args = {}, reply, rename, result, program } = definition;
  const isDeclared = definition.means !== undefined;
  const { readOnly = vocabularyEntryOf(means)!.readOnly } = definition;
  // `isUpdate` recognizes the other reads by their names.
  const statesReadOnly = readOnly !== undefined && (isDeclared || means === 'balances');
  const completed = { ...definition, ...(statesReadOnly && { readOnly }) };
  const replySchema = replySchemaOf(means, scope);
  if (isDeclared && replySchema && !definition.template && !result && !program)
    completed.reply = mergeFieldSchemas(renameSchemaFields(replySchema, rename, 'own'), reply);
  if (typeof args === 'function') return completed;
  const isInherited = Object.hasOwn(scope.base?.operations ?? {}, name);
  if (isInherited && keepsExchange(definition, scope.base!.operations[name]!)) return definition;
  const supplied = listSuppliedArguments(scope, name, definition, means);
  // A file that gives an operation its arguments, and no meaning, has listed them all.
  const isPartial = isInherited && isProperPart(Object.keys(args), supplied);
  if (!isDeclared && definition.args !== undefined && !isPartial) return completed;
  const defaults = supplied.map((argument) => [argument, chooseGenerator(scope, means, argument)]);
  const merged = Object.entries({ ...Object.fromEntries(defaults), ...args });
  // `tx: null` leaves out an argument that the meaning would supply.
  const kept = merged.filter(([argument, generator]) => generator !== null || !supplied.includes(argument));
  return { ...completed, args: Object.fromEntries(kept) };
}

function isProperPart(given: readonly string[], all: readonly string[]): boolean {
  return given.every((name) => all.includes(name)) && all.some((name) => name !== 'tx' && !given.includes(name));
}

function listSuppliedArguments(scope: MeaningScope, name: string, definition: OperationDefinition, means: string) {
  const { checks, written, base, document } = scope;
  const isCounter = checks.has('counter') || mentions(definition, 'delta');
  const hasKeys =
    checks.get('linearizability')?.model === 'map' ||
    Object.values(written).some(mentionsKey) ||
    readsSeveralKeys(written);
  const inherited = (base?.operations[name]?.arguments as { properties?: object } | undefined)?.properties;
  return vocabularyEntryOf(means)!.args.filter((argument) => {
    if (argument === 'key') return mentionsKey(definition) || (hasKeys && definition.means !== undefined);
    if (argument === 'element' || argument === 'delta') return isCounter === (argument === 'delta');
    // A node that has its own account needs no argument to find it.
    if (argument === 'account' && document.accounts?.perNode !== undefined) return mentions(definition, argument);
    // A request with a template has only the fields that its service knows.
    if (argument === 'tx') return !definition.template?.hasBody || mentions(definition, 'tx');
    return inherited === undefined || definition.means !== undefined || argument in inherited;
  });
}

function mentions({ args = {}, rename = {}, template }: OperationDefinition, argument: string) {
  return argument in args || argument in rename || template?.placeholders.includes(argument) === true;
}

const readsSeveralKeys = (written: Definitions) => findDefinitionMeaning(written, 'begin', 'scan') !== undefined;

const mentionsKey = (definition: OperationDefinition) => mentions(definition, 'key');

/**
 * Returns the generator for the operations of a store that name no keys of their own: the keys of those that do, or else a read
 * would never meet a write. A generator that never repeats a value cannot be shared.
 */
function chooseKeys(scope: MeaningScope): unknown {
  const generators = Object.entries(scope.written).flatMap(([name, definition]) => {
    const { key } = Object(definition.args);
    const isOfStore = vocabularyEntryOf(findMeaning(scope, name, definition) ?? '')?.args.includes('key');
    return isOfStore && key !== undefined && key !== null && !neverRepeats(key) ? [key] : [];
  });
  const distinct = generators.filter((one, i) => i === generators.findIndex((other) => isDeepStrictEqual(one, other)));
  return distinct.length > 1 ? { anyOf: distinct } : (distinct[0] ?? KEY);
}

function neverRepeats(generator: unknown): boolean {
  const { text } = Object(generator);
  return generator === 'unique' || generator === 'tx' || (Array.isArray(text) && text.some(neverRepeats));
}

function chooseGenerator(scope: MeaningScope, means: string, argument: string): unknown {
  const { written, checks, document } = scope;
  if (argument === 'key') return chooseKeys(scope);
  if (argument === 'ops') {
    const access = (kind: string, value: unknown) => ({ tuple: [{ const: kind }, chooseKeys(scope), value] });
    return { list: { of: { anyOf: [access('r', null), access('w', 'unique')] } } };
  }
  // A step need not name the only account.
  const [first, ...others] = Object.keys(document.accounts ?? {});
  if (argument === 'account' && first !== undefined && first !== 'perNode' && others.length === 0)
    return { const: first };
  if (means === 'send' && argument === 'to') return 'otherNode';
  const hasTextValues = means === 'append' || checks.get('linearizability')?.model === 'map';
  if (hasTextValues && argument === 'value') return { text: ['unique', ','] };
  // A comparison rarely succeeds unless values repeat.
  const hasCas = Object.entries(written).some(([name, one]) => (one.means ?? name) === 'cas');
  const needsUnique = SESSION_CHECKS.some((check) => checks.has(check)) || readsSeveralKeys(written);
  if (means === 'cas' && argument === 'from') {
    // No fixed range has the unique values, so a client expects what some read has returned.
    const read = Object.keys(written).find((name) => ['read', 'get'].includes(written[name]!.means ?? name));
    return needsUnique && read !== undefined ? { from: `${read}.value` } : SMALL_VALUE;
  }
  if (hasCas && (argument === 'value' || argument === 'to')) return needsUnique ? 'unique' : SMALL_VALUE;
  return GENERATORS[argument];
}

export function listDefinitions(section: SystemDocument['messages' | 'events']): [string, MessageDefinition][] {
  if (typeof section !== 'object' || Array.isArray(section)) return [];
  return Object.entries(section).map(([name, one]) => [name, one ?? {}]);
}

function collectRenames(section: SystemDocument['messages' | 'events']): Record<string, Rename> {
  return Object.fromEntries(listDefinitions(section).flatMap(([name, { rename }]) => (rename ? [[name, rename]] : [])));
}

/**
 * The sections have added the fields that their checks need, in the checks' names. This gives those fields the user's names,
 * and adds the user's own `fields`.
 */
export function renameRequiredFields(document: SystemDocument, spec: SystemSpec): void {
  const merge = (needed: object, { rename, fields }: MessageDefinition) =>
    mergeFieldSchemas(renameSchemaFields(needed, rename, 'own'), fields);
  for (const [type, one] of listDefinitions(document.messages).filter(([, { rename }]) => rename))
    spec.messages[type] = { ...spec.messages[type]!, body: merge(spec.messages[type]!.body, one) };
  for (const [kind, one] of listDefinitions(document.events).filter(([, { rename }]) => rename))
    spec.events[kind] = { ...spec.events[kind]!, fields: merge(spec.events[kind]!.fields, one) };
}
