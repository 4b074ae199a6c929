import { stringifyExactJson } from '../support/exact-numbers.js';
import { foldTransactions } from './fold-transactions.js';
import type { SystemSpec } from './header.js';
import type { History, Kind } from './history.js';
import { createTextFieldReader } from './json/text-field.js';
import {
  declaresMeaning,
  inOwnWords,
  meaningOf,
  operationMeaningOf,
  ownNameAt,
  type TranslatedHistory,
  vocabularyEntryOf,
} from './meaning.js';
import {
  hasBothNames,
  invocationRenameOf,
  type TranslatedResult,
  translateResult,
  withCheckNames,
} from './meaning-results.js';
import type { OperationMeaning, Rename } from './meaning-spec.js';
import { readFieldPath, renameSchemaFields, toCheckFields } from './rename.js';

/**
 * The one place where the meanings in a header are applied to the events. There are three views, for three kinds of reader:
 *
 * | View | Operations | Fields | Read by |
 * |---|---|---|---|
 * | `inCheckWords` | the vocabulary's | the checks' | the checkers of consistency |
 * | `withCheckFields` | the user's | the checks' | obligations and the shrinker, which deal in steps |
 * | `withOwnFields` | the user's | the user's | the user's checkers, and those that validate what was sent |
 *
 * Every event keeps its index, and in all views the `tx` and `clock` columns follow `rename`. Message types and kinds of
 * events need no translation, because the sections of a spec name them. Bodies are translated when they are read. Without
 * meanings, each view is the history itself.
 *
 * In a store with transactions, `inCheckWords` also shows each of them as one `txn` operation, so it numbers the operations differently.
 * A checker that knows nothing of transactions gets `inCheckWordsByStep` instead.
 */

type Fields = Record<string, unknown>;
type BodyTranslator = (row: number, body: Fields) => Fields;

export function inCheckWords(history: History): History {
  if ((history as Partial<TranslatedHistory>).translation?.hasMeanings) return history;
  const view = inCheckWordsByStep(history);
  return foldsTransactions(history.header.spec) ? foldTransactions(view) : view;
}

export const inCheckWordsByStep = (history: History): History => viewOf(history, createMeaningView);

export function foldsTransactions(spec: SystemSpec): boolean {
  const hasTxn = () => declaresMeaning(spec, 'txn') || spec.definedAt?.['operations.txn'] !== undefined;
  return declaresMeaning(spec, 'begin') || (declaresMeaning(spec, 'scan') && hasTxn());
}

export const withCheckFields = (history: History): History => viewOf(history, createFieldView);

export const withOwnFields = (history: History): History => viewOf(history, createOwnView);

function viewOf(history: History, create: (index: MeaningIndex) => History): History {
  const recorded = inOwnWords(history);
  if (recorded.header.spec.meanings === undefined) return history;
  return recorded.readings.getOrInsertComputed(create, () => create(meaningIndexOf(recorded))) as History;
}

/** An operation whose `result` has a value that `results` does not explain. */
export interface UnknownResultWord {
  /** The completion event. */
  row: number;
  operation: string;
  word: string;
}

export function listUnknownResultWords(history: History): readonly UnknownResultWord[] {
  const recorded = inOwnWords(history);
  return recorded.header.spec.meanings === undefined ? [] : meaningIndexOf(recorded).unknownWords;
}

/** What applies to the events of one operation, message type or kind of local event. */
interface Subject {
  role: 'invoke' | 'result' | 'reply' | 'fields' | 'member-event';
  rename: Rename | undefined;
  operation?: string;
  meaning?: OperationMeaning;
}

interface MeaningIndex {
  recorded: History;
  /** By event. It is undefined if the event needs no translation. */
  subjectAt(row: number): Subject | undefined;
  columns: Pick<History, 'tx' | 'clock' | 'txName'>;
  /** The `ok` completions whose result says that the operation had no effect, or may still have one. */
  effects: Map<number, TranslatedResult['effect']>;
  unknownWords: UnknownResultWord[];
}

function meaningIndexOf(recorded: History): MeaningIndex {
  return recorded.readings.getOrInsertComputed(meaningIndexOf, () => {
    const subjectAt = assignSubjects(recorded);
    const columns = translateColumns(recorded, subjectAt);
    const index: MeaningIndex = { recorded, subjectAt, columns, effects: new Map(), unknownWords: [] };
    for (let row = 0; row < recorded.length; row++) {
      const { role, meaning, operation } = subjectAt(row) ?? {};
      if (role !== 'result' || (meaning!.results === undefined && !meaning!.isService)) continue;
      const { effect, unknownWord: word } = readResult(recorded.header.spec, subjectAt(row)!, recorded.body(row));
      if (effect !== 'as-stated') index.effects.set(row, effect);
      if (word !== undefined) index.unknownWords.push({ row, operation: operation!, word });
    }
    return index;
  }) as MeaningIndex;
}

/** A row of `errors` gives its result in the checks' words already. */
function readResult({ errorResults }: SystemSpec, { operation, meaning }: Subject, result: Fields): TranslatedResult {
  const { means = operation! } = meaning!;
  const movesMoney = vocabularyEntryOf(means)?.state === 'money';
  const rows = errorResults && Object.values(Object(readFieldPath(errorResults, [operation!])));
  const isErrorRow = rows?.some((row) => JSON.stringify(row) === JSON.stringify(result));
  const hasCheckWord = result.result === 'applied' || result.result === 'refused';
  if (isErrorRow && (hasCheckWord || !movesMoney)) return { fields: result, effect: 'as-stated' };
  const translated = translateResult(result, meaning!);
  if (movesMoney || meaning!.results === undefined || translated.effect !== 'as-stated') return translated;
  // The checks of a store read `ok`. Only a refused comparison says something about the state.
  const { result: outcome, ...fields } = translated.fields;
  if (outcome === 'applied') return { ...translated, fields };
  return { fields: { ...fields, ok: false }, effect: means === 'cas' ? 'as-stated' : 'none' };
}

/** A request belongs to the pending operation of its client, or else to the one with its type. A reply belongs to its request's. */
function assignSubjects(history: History): MeaningIndex['subjectAt'] {
  const { operations = {}, messages = {}, events = {} } = history.header.spec.meanings!;
  const subjects: (Subject | undefined)[] = [undefined];
  const add = (subject: Subject) => subjects.push(subject) - 1;
  const byName = new Map(
    Object.entries(operations).map(([operation, meaning]) => {
      const common = { operation, meaning, rename: meaning.rename };
      const ids = {
        invoke: add({ ...common, role: 'invoke', rename: invocationRenameOf(meaning) }),
        result: add({ ...common, role: 'result' }),
        request: add({ ...common, role: 'fields' }),
        reply: add({ ...common, role: 'reply' }),
      };
      return [operation, ids];
    }),
  );
  const idsOf = (id: number) => byName.get(subjects[id]?.operation ?? '');
  const addRenamed = (renames: Record<string, Rename>, name: string) =>
    Object.hasOwn(renames, name) ? add({ role: 'fields', rename: renames[name] }) : 0;
  const byType = history.types.map((type) => {
    const name = Object.keys(operations).find((one) => (operations[one]!.request ?? one) === type);
    return addRenamed(messages, type) || (byName.get(name ?? '')?.request ?? 0);
  });
  const byKind = history.kinds.map(({ v, k }) => {
    if (v === 'run' && k === 'member-event') return add({ role: 'member-event', rename: undefined });
    return v === 'node' ? addRenamed(events, k) : 0;
  });
  const invoke = history.kindOf('client', 'invoke');
  const ok = history.kindOf('client', 'ok');
  const send = history.kindOf('relay', 'send');
  const error = history.typeOf('error');
  const nameAt = createNameReader(history);
  const ids = new Uint16Array(history.length);
  const pending = new Uint16Array(history.processes.length);
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row]!;
    const process = history.process[row]!;
    const ref = history.ref[row]!;
    if (kind === invoke) ids[row] = pending[process] = byName.get(nameAt(row))?.invoke ?? 0;
    else if (kind === ok) ids[row] = idsOf(ids[ref]!)?.result ?? 0;
    else if (kind !== send) ids[row] = byKind[kind]!;
    else if (history.processes[process]?.role === 'client') ids[row] = idsOf(pending[process]!)?.request ?? 0;
    else if (history.type[row] !== error) ids[row] = idsOf(ids[ref]!)?.reply ?? byType[history.type[row]!] ?? 0;
  }
  return (row) => subjects[ids[row]!];
}

/** Returns a function that reads the operation's name from an invocation. It parses no body, because there are many. */
function createNameReader(history: History): (row: number) => string {
  if (history.isParsed) return (row) => ownNameAt(history, row);
  const read = createTextFieldReader(history, 'do');
  return (row) => read(row) ?? ownNameAt(history, row);
}

function translateColumns(history: History, subjectAt: MeaningIndex['subjectAt']): MeaningIndex['columns'] {
  const { operations = {}, messages, events } = history.header.spec.meanings!;
  const renames = [
    ...Object.values(operations).map(({ rename }) => rename),
    ...Object.values(messages ?? {}),
    ...Object.values(events ?? {}),
  ];
  if (!renames.some((rename) => rename?.tx ?? rename?.clock))
    return { tx: history.tx, clock: history.clock, txName: history.txName };
  const tx = history.tx.slice();
  const clock = history.clock.slice();
  const recordedKeys = [...new Set(tx)].filter((key) => key >= 0);
  const keys = new Map(recordedKeys.map((key) => [history.txName(key), key]));
  const firstAdded = recordedKeys.reduce((max, key) => Math.max(max, key), 0) + 1;
  const added: string[] = [];
  for (let row = 0; row < history.length; row++) {
    const { role, rename = {} } = subjectAt(row) ?? {};
    if (role === 'result' || (rename.tx === undefined && rename.clock === undefined)) continue;
    const body = history.body(row);
    const [id, time] = [rename.tx, rename.clock].map((path) => path && readFieldPath(body, path));
    if (typeof id === 'string') tx[row] = keys.getOrInsertComputed(id, () => firstAdded + added.push(id) - 1);
    if (Number.isSafeInteger(time)) clock[row] = time as number;
  }
  return { tx, clock, txName: (key) => added[key - firstAdded] ?? history.txName(key) };
}

/** `translateOk` is for the result of an operation, and for the reply that carries it. */
function createTranslator({ recorded, subjectAt }: MeaningIndex, translateOk: (body: Fields, of: Subject) => Fields) {
  const { messages, events } = recorded.header.spec.meanings!;
  return (row: number, body: Fields): Fields => {
    const subject = subjectAt(row)!;
    const { role, rename } = subject;
    if (role === 'result') return translateOk(body, subject);
    if (role === 'reply') {
      const { type, msg_id, in_reply_to, ...result } = body;
      return { ...translateOk(result, subject), type, msg_id, in_reply_to };
    }
    if (role !== 'member-event') return toCheckFields(body, rename);
    const event = Object(body.event);
    const isMessage = event.kind === 'send' || event.kind === 'recv';
    const own = isMessage ? readFieldPath(messages, [event.type]) : readFieldPath(events, [event.kind]);
    return own === undefined ? body : { ...body, event: toCheckFields(event, own as Rename) };
  };
}

function createFieldView(index: MeaningIndex): History {
  const translate = createTranslator(index, (body, { meaning }) => withCheckNames(body, meaning));
  return assembleView(index, translate, false, translateSchemas(index.recorded.header.spec));
}

function createOwnView(index: MeaningIndex): History {
  const translate: BodyTranslator = (row, body) => {
    const { role, rename, meaning } = index.subjectAt(row)!;
    const hasBoth = (role === 'invoke' || role === 'result') && hasBothNames(meaning);
    return hasBoth ? { ...toCheckFields(body, rename), ...body } : body;
  };
  return assembleView(index, translate, false, index.recorded.header.spec);
}

function createMeaningView(index: MeaningIndex): History {
  const { recorded, subjectAt, effects } = index;
  const { spec } = recorded.header;
  const translateFields = createTranslator(index, (body, subject) => readResult(spec, subject, body).fields);
  const translate: BodyTranslator = (row, body) => {
    if (effects.has(row)) return {};
    const { role, operation } = subjectAt(row)!;
    const fields = translateFields(row, body);
    if (role !== 'invoke') return fields;
    const name = nameInView(spec, operation!);
    return 'do' in body ? { ...fields, do: name } : { ...fields, f: name };
  };
  const view = assembleView(index, translate, true, translateOperationNames(translateSchemas(spec)));
  if (effects.size === 0) return view;
  const missing = ['fail', 'info'].filter((k) => recorded.kindOf('client', k) < 0);
  const kinds: Kind[] = [...recorded.kinds, ...missing.map((k) => ({ v: 'client' as const, k }))];
  const kindOf: History['kindOf'] = (v, k) => kinds.findIndex((one) => one.v === v && one.k === k);
  const kind = recorded.kind.slice();
  for (const [row, effect] of effects) kind[row] = kindOf('client', effect === 'none' ? 'fail' : 'info');
  return { ...view, kinds, kind, kindOf };
}

/** The section `snapshots` uses one name for an operation and for its request, so those operations keep theirs. */
function nameInView(spec: SystemSpec, operation: string): string {
  const { begin, collect } = spec.snapshots ?? {};
  return operation === begin || operation === collect ? operation : meaningOf(spec, operation);
}

function translateSchemas(spec: SystemSpec): SystemSpec {
  const messages = { ...spec.messages };
  const events = { ...spec.events };
  for (const [type, rename] of Object.entries(spec.meanings!.messages ?? {}))
    if (Object.hasOwn(messages, type))
      messages[type] = { ...messages[type]!, body: renameSchemaFields(messages[type]!.body, rename, 'check') };
  for (const [kind, rename] of Object.entries(spec.meanings!.events ?? {}))
    if (Object.hasOwn(events, kind))
      events[kind] = { ...events[kind]!, fields: renameSchemaFields(events[kind]!.fields, rename, 'check') };
  return { ...spec, messages, events };
}

function translateOperationNames(spec: SystemSpec): SystemSpec {
  const { totals, changes, recency, readOnly, setup, snapshots } = spec;
  const rename = (name: string) => nameInView(spec, name);
  const renameKeys = <Value>(map: Record<string, Value>) =>
    Object.fromEntries(Object.entries(map).map(([name, value]) => [rename(name), value]));
  const renameValues = <Section extends object>(section: Section) =>
    Object.fromEntries(Object.entries(section).map(([key, name]) => [key, rename(name)])) as Section;
  // A ledger has `totals` by default, but its operation named `transfer` may well mean `post`.
  const keepRole = (name: string, role: string) => (rename(name) === role ? role : name);
  const own = Object.keys(spec.meanings!.operations ?? {});
  // A guarantee holds for a meaning only if every operation with that meaning gives it.
  const renameList = (names: readonly string[]) =>
    names
      .filter((name) => own.every((other) => names.includes(other) || rename(other) !== rename(name)))
      .map((name) => (operationMeaningOf(spec, name) ? rename(name) : name));
  return {
    ...spec,
    ...(totals && {
      totals: { read: keepRole(totals.read, 'balances'), transfer: keepRole(totals.transfer, 'transfer') },
    }),
    ...(changes && { changes: renameKeys(changes) }),
    ...(readOnly && { readOnly: renameKeys(readOnly) }),
    ...(recency && {
      recency: Object.fromEntries(Object.entries(recency).map(([key, all]) => [key, renameList(all)])),
    }),
    ...(setup && { setup: setup.map((request) => ({ ...request, operation: rename(request.operation) })) }),
    ...(snapshots?.script && { snapshots: { ...snapshots, script: renameValues(snapshots.script) } }),
  };
}

function assembleView(
  { recorded, subjectAt, columns }: MeaningIndex,
  translate: BodyTranslator,
  hasMeanings: boolean,
  spec: SystemSpec,
): TranslatedHistory {
  function isTranslated(row: number): boolean {
    const subject = subjectAt(row);
    if (subject === undefined) return false;
    const { role, rename, meaning } = subject;
    return (
      rename !== undefined || (role === 'invoke' ? hasMeanings && meaning!.means !== undefined : role !== 'fields')
    );
  }
  const body = (row: number) => (isTranslated(row) ? translate(row, recorded.body(row)) : recorded.body(row));
  const bodyText = (row: number) => (isTranslated(row) ? stringifyExactJson(body(row)) : recorded.bodyText(row));
  // A scanner asks for the bytes, the start and the length of one event in a row.
  let last = { row: -1, bytes: Buffer.alloc(0) };
  const bytesOf = (row: number) => {
    if (last.row !== row) last = { row, bytes: Buffer.from(bodyText(row)) };
    return last.bytes;
  };
  return {
    ...recorded,
    ...columns,
    header: { ...recorded.header, spec },
    readings: new Map(),
    translation: { recorded, hasMeanings },
    body,
    bodyText,
    bodyBytes: (row) => (isTranslated(row) ? bytesOf(row) : recorded.bodyBytes(row)),
    bodyStart: (row) => (isTranslated(row) ? 0 : recorded.bodyStart(row)),
    bodyLength: (row) => (isTranslated(row) ? bytesOf(row).length : recorded.bodyLength(row)),
  };
}
