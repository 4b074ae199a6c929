import type { SystemSpec } from './header.js';
import type { History } from './history.js';
import type { OperationMeaning } from './meaning-spec.js';

/**
 * What the operations, messages and events of a user's system mean to the checks.
 *
 * A history records everything in the user's own words, and its header says how they map to the checks' vocabulary.
 * meaning-view.ts applies that mapping, so no checker reads it. A report goes the other way, with `ownNameAt` and
 * `ownFieldAt`.
 */

/** The state that an operation acts on. A `store` is a register, map, set, counter, queue or mutex. */
export type StateKind = 'money' | 'store' | 'none';

export interface VocabularyEntry {
  state: StateKind;
  /** The arguments that it may have. */
  args: readonly string[];
  /** The fields of its result that checks read. */
  returns: readonly string[];
  /** For `txn`, the arguments decide. */
  readOnly?: boolean;
  /** Whether an operation with this name has the meaning only if the header says so. Other systems use the name too. */
  mustBeDeclared?: true;
}

const MONEY_EVIDENCE = ['position', 'versions', 'version'];

const moneyUpdate = (...args: string[]): VocabularyEntry => ({
  state: 'money',
  args: ['tx', ...args],
  returns: ['result', ...MONEY_EVIDENCE],
  readOnly: false,
});
const storeUpdate = (...args: string[]): VocabularyEntry => ({
  state: 'store',
  args: ['key', ...args],
  returns: ['result', 'ok'],
  readOnly: false,
});
const STORE_READ: VocabularyEntry = { state: 'store', args: ['key'], returns: ['value', 'ok'], readOnly: true };
const TRANSACTION_BOUNDARY: VocabularyEntry = {
  state: 'store',
  args: [],
  returns: ['txn', 'result', 'ok'],
  readOnly: false,
  mustBeDeclared: true,
};

/** The operations that built-in checks know. */
export const VOCABULARY: Readonly<Record<string, VocabularyEntry>> = {
  transfer: moneyUpdate('from', 'to', 'amount'),
  post: moneyUpdate('legs'),
  send: moneyUpdate('to', 'amount'),
  deposit: moneyUpdate('account', 'amount'),
  withdraw: moneyUpdate('account', 'amount'),
  balance: { state: 'money', args: ['account'], returns: ['balance', ...MONEY_EVIDENCE], readOnly: true },
  balances: { state: 'money', args: [], returns: ['balances', ...MONEY_EVIDENCE], readOnly: true },
  snapshot: { state: 'money', args: ['snapshot'], returns: ['balances', 'channels'], readOnly: true },
  read: STORE_READ,
  get: STORE_READ,
  write: storeUpdate('value'),
  put: storeUpdate('value'),
  append: storeUpdate('value'),
  cas: storeUpdate('from', 'to'),
  delete: storeUpdate(),
  add: storeUpdate('element', 'delta'),
  broadcast: storeUpdate('message'),
  enqueue: storeUpdate('value'),
  dequeue: { ...storeUpdate(), returns: ['value', 'result', 'ok'] },
  acquire: storeUpdate(),
  release: storeUpdate(),
  txn: { state: 'store', args: ['ops'], returns: ['ops', 'result'] },
  begin: TRANSACTION_BOUNDARY,
  commit: TRANSACTION_BOUNDARY,
  abort: TRANSACTION_BOUNDARY,
  scan: { state: 'store', args: [], returns: ['values', 'ok'], readOnly: true, mustBeDeclared: true },
  generate: { state: 'none', args: [], returns: ['id'], readOnly: false },
};

export function vocabularyEntryOf(name: string): VocabularyEntry | undefined {
  return Object.hasOwn(VOCABULARY, name) ? VOCABULARY[name] : undefined;
}

export function isMoneyOperation(name: string | undefined): boolean {
  return name !== undefined && vocabularyEntryOf(name)?.state === 'money';
}

/** The checks of what each client saw. They read the operations of a store or of a ledger. */
export const SESSION_CHECKS: readonly string[] = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'causal-order',
];

/** Whether a check is one of these in this system. With a section `delivery`, `causal-order` checks messages instead. */
export function isSessionCheck({ delivery }: Pick<SystemSpec, 'delivery'>, check: string): boolean {
  return SESSION_CHECKS.includes(check) && (check !== 'causal-order' || delivery === undefined);
}

/** These follow each client's operations, and a system may give their guarantees only to a client that stays with one node. */
export const CHECKS_OF_ONE_CLIENT: readonly string[] = [...SESSION_CHECKS, 'serializability', 'message-log'];

type WithMeanings = Pick<SystemSpec, 'meanings'>;

export function operationMeaningOf({ meanings }: WithMeanings, operation: string): OperationMeaning | undefined {
  const { operations = {} } = meanings ?? {};
  return Object.hasOwn(operations, operation) ? operations[operation] : undefined;
}

/** Returns the name under which checkers see an operation. It need not be in the vocabulary. */
export function meaningOf(spec: WithMeanings, operation: string): string {
  return operationMeaningOf(spec, operation)?.means ?? operation;
}

/** Returns an operation's meaning, or else its name. The result is empty for a name that means nothing by itself, such as `commit`. */
export function meaningOrKnownName(name: string, meaning: OperationMeaning | undefined): string {
  return meaning?.means ?? (vocabularyEntryOf(name)?.mustBeDeclared ? '' : name);
}

/** Whether the header gives some operation this meaning, and not just that name. */
export function declaresMeaning({ meanings }: WithMeanings, meaning: string): boolean {
  return Object.values(meanings?.operations ?? {}).some(({ means }) => means === meaning);
}

/** Returns an invocation under the name of its meaning. */
export function withMeaning(spec: WithMeanings, invocation: Record<string, unknown>): Record<string, unknown> {
  return spec.meanings === undefined ? invocation : { ...invocation, do: meaningOf(spec, String(invocation.do)) };
}

/**
 * Returns the names of a system's operations that have one of these meanings.
 *
 * @example
 * listOperationsMeaning(system, 'transfer', 'post'); // ['pay', 'split']
 */
export function listOperationsMeaning(
  { spec, operations }: { spec: WithMeanings; operations: object },
  ...meanings: readonly string[]
): string[] {
  return Object.keys(operations).filter((name) => meanings.includes(meaningOf(spec, name)));
}

/** Returns the user's name of the first operation with this meaning, for a sentence about no particular invocation. */
export function ownNameFor({ meanings }: WithMeanings, meaning: string): string {
  return Object.entries(meanings?.operations ?? {}).find(([, { means }]) => means === meaning)?.[0] ?? meaning;
}

/** A history in the checks' words. */
export interface TranslatedHistory extends History {
  readonly translation: {
    /** The same events in the user's words. */
    recorded: History;
    /** Whether invocations have the vocabulary's names too. Otherwise only fields are translated. */
    hasMeanings: boolean;
  };
}

/** Returns the history in the user's words, given that history or any view of it. */
export function inOwnWords(history: History): History {
  return (history as Partial<TranslatedHistory>).translation?.recorded ?? history;
}

/** Returns the user's name of the operation that begins or ends at this event, such as `pay`. */
export function ownNameAt(history: History, row: number): string {
  const recorded = inOwnWords(history);
  const invoke = recorded.ref[row]! >= 0 ? recorded.ref[row]! : row;
  const { do: name, f } = recorded.body(invoke);
  return String(name ?? f);
}

/** Returns the user's name of a field of the operation, message or local event at this event, such as `money.cents`. */
export function ownFieldAt(history: History, row: number, field: string): string {
  const { spec } = inOwnWords(history).header;
  if (spec.meanings === undefined) return field;
  const { v, k } = history.kinds[history.kind[row]!]!;
  const { messages, events } = spec.meanings;
  const rename =
    v === 'client'
      ? operationMeaningOf(spec, ownNameAt(history, row))?.rename
      : v === 'node'
        ? events?.[k]
        : messages?.[history.types[history.type[row]!]!];
  return rename?.[field] ?? field;
}
