import type { CheckRequest } from '../../../../history/header.js';
import type { History } from '../../../../history/history.js';
import { addImportWarning, setSkippedWrite } from '../../../../history/import-notes.js';
import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { ImportOptions, JepsenOptions } from '../../../../history/logs/options.js';
import { type LogSource, lineNumberAt } from '../../../../history/logs/source.js';
import {
  createObjectDraft,
  type ObjectEntry,
  withErrorsAsResults,
  withoutOperations,
} from '../../../../history/object-draft.js';
import {
  OBJECT_KINDS,
  OBJECT_OP,
  type ObjectKind,
  type ObjectLog,
  setObjectLog,
} from '../../../../history/object-log.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { TX_OUTCOME } from '../../../../history/transactions/model.js';
import {
  createTokenTable,
  type TokenTable,
  tokenText,
  type ValueToken,
} from '../../../../history/transactions/tokens.js';
import { createEdnLexer, type EdnLexer, enterList, lexerText } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { readEdnValue } from '../edn/values.js';
import { assembleImportedHistory, type ImportedEvents } from '../imported-events.js';
import { quoteStartValue, readStartToken } from '../start-value.js';
import { type JepsenClient, type OnOperationEnd, readClientOperations, validateSameKey } from './clients.js';
import { type Argument, hasIndependentKeys, isKeyOnlyAt } from './independent-keys.js';
import { interpretLog } from './interpret.js';
import { interpretLockValues } from './lock-values.js';
import { displayedFields, functionNameOf, NO_TOKEN, type OperationMap } from './operation-map.js';
import { countSkippedOperation, reportSkippedOperations, type SkippedOperations } from './skipped-operations.js';
import { namedWorkloadError } from './unsupported.js';
import { watchUnusedArguments } from './unused-arguments.js';
import { isCollectionAt, isNilAt, readElementsAt, splitPairAt } from './value-shapes.js';

/** Returns the kind of object that has this `:f`. Returns undefined for names that several workloads have. */
export function objectKindOf(tokens: TokenTable, f: ValueToken): ObjectKind | undefined {
  const name = functionNameOf(tokens, f);
  if (name === 'read' || name === 'delete') return undefined;
  return (Object.keys(OBJECT_KINDS) as ObjectKind[]).find((kind) => Object.hasOwn(OBJECT_KINDS[kind], name));
}

/** The operations that are invoked with an argument. */
const ARGUMENTS = new Map<number, Argument>([
  [OBJECT_OP.write, 'value'],
  [OBJECT_OP.append, 'value'],
  [OBJECT_OP.enqueue, 'value'],
  [OBJECT_OP.cas, 'pair'],
]);

const CONDITIONAL_UPDATES: readonly number[] = [OBJECT_OP.cas, OBJECT_OP.acquire, OBJECT_OP.release, OBJECT_OP.enqueue];

/**
 * Reads a log of registers, string maps, locks or queues. Its operations look like `:write 5`, `:cas [5 6]`,
 * `:acquire`, `:enqueue 5`, `:drain`, or `:put` with a `:key`. With `jepsen.independent`, each value is a [key value] pair.
 * Throws LogFormatError.
 */
export function readJepsenObjects(
  source: LogSource,
  isJson: boolean,
  kind: ObjectKind,
  options: JepsenOptions,
): History {
  const tokens = createTokenTable();
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const skipped: SkippedOperations = new Map();
  const functions = new Map<string, number>(Object.entries(OBJECT_KINDS[kind]));
  if (kind === 'queue') functions.set('drain', OBJECT_OP.dequeue);
  const names = new Map<ValueToken, string>();
  const nameOf = (f: ValueToken): string => names.get(f) ?? names.set(f, functionNameOf(tokens, f)).get(f)!;
  const draft = createObjectDraft(kind, tokens);
  // A `:delete` without a key occurs in logs with keys too, so it shows nothing.
  const hasPairs = hasIndependentKeys(
    source,
    isJson,
    (name) => (functions.has(name) && name !== 'delete' ? (ARGUMENTS.get(functions.get(name)!) ?? 'none') : undefined),
    { readsNoPairs: kind === 'map' },
  );
  /** The first operation that may have changed an object but names no key, and the first drain that timed out. */
  let keyless: string | undefined;
  let crashedDrain: string | undefined;
  const failedReads: ObjectEntry[] = [];
  const lastDrains = new Map<ValueToken, number>();
  const unusedArguments = watchUnusedArguments(lexer);
  /** The byte offsets of the arguments of updates, in a log without pairs. */
  const written: number[] = [];
  const locate = ({ f, at }: JepsenClient, detail: string) =>
    `:${nameOf(f)} ${detail} on line ${lineNumberAt(source, at)}`;

  function isIncluded(op: OperationMap): boolean {
    const name = nameOf(op.f);
    // Any other argument of a delete could be a key, a range or a condition, so its effect is not known.
    if (functions.has(name) && (name !== 'delete' || op.value < 0 || (hasPairs && isKeyOnlyAt(lexer, op.value))))
      return true;
    countSkippedOperation(skipped, op);
    return false;
  }

  /** Returns the key of an operation, and the byte offset of the value in the `:value` at `at`, or -1 for nil. */
  function splitKey(client: JepsenClient, at: number): { key: ValueToken; at: number } {
    if (!hasPairs || at < 0) return { key: client.key === NO_TOKEN ? Number.NaN : client.key, at };
    lexer.at = at;
    enterList(lexer, 'a [key value] pair');
    return { key: readEdnValue(lexer, 'a key'), at: lexer.at };
  }

  function addResult(client: JepsenClient, operation: number, resultOffset: number, end: number): ValueToken {
    // A result of plain nil does not repeat the key.
    const { key, at } =
      resultOffset >= 0 ? splitKey(client, resultOffset) : { ...splitKey(client, client.value), at: -1 };
    if (hasPairs && resultOffset >= 0) validateSameKey(tokens, splitKey(client, client.value).key, key, resultOffset);
    if (!hasPairs && end >= 0) unusedArguments.add(client, resultOffset);
    if (nameOf(client.f) !== 'drain')
      draft.add(key, operation, readValueAt(lexer, at), Number.NaN, client.openInvoke, end);
    else if (end < 0) crashedDrain ??= locate(client, 'with an unknown outcome');
    else {
      lastDrains.set(key, end);
      for (const [element, position] of readDrain(lexer, at))
        draft.add(key, operation, element, position, client.openInvoke, end);
    }
    return key;
  }

  function addUpdate(client: JepsenClient, operation: number, end: number): ValueToken {
    const { key, at } = splitKey(client, client.value);
    const isCas = at >= 0 && (operation === OBJECT_OP.cas || operation === OBJECT_OP['failed-cas']);
    if (isCas && isCollectionAt(lexer, at) && splitPairAt(lexer, at) === undefined)
      throw new LogFormatError(at, 'the argument of :cas is not a pair', 'expected [old new], or [key [old new]]');
    if (!hasPairs) written.push(at);
    lexer.at = at;
    if (isCas) enterList(lexer, 'an [old new] pair for :cas');
    const value = readValueAt(lexer, lexer.at);
    draft.add(key, operation, value, isCas ? readEdnValue(lexer, 'a value') : Number.NaN, client.openInvoke, end);
    return key;
  }

  /** Only the type of a completion says whether an update took effect, so its value must not say the opposite. */
  function rejectRefusal(client: JepsenClient, resultOffset: number): void {
    const isFalseAt = (at: number) => at >= 0 && lexerText(lexer, at, Math.min(at + 5, lexer.end)) === 'false';
    if (resultOffset < 0 || source.bytes[resultOffset] !== 102) return;
    if (!isFalseAt(resultOffset) || isFalseAt(client.value)) return;
    const problem = `:${nameOf(client.f)} completes as :ok with the value false`;
    throw new LogFormatError(
      resultOffset,
      problem,
      'if it had no effect, log it as :fail; otherwise repeat its argument',
    );
  }

  const onEnd: OnOperationEnd = (client, outcome, completion, resultOffset) => {
    const operation = functions.get(nameOf(client.f))!;
    const hasResult = operation === OBJECT_OP.read || operation === OBJECT_OP.dequeue;
    if (hasResult && outcome === TX_OUTCOME.fail) {
      const { key } = splitKey(client, client.value);
      failedReads.push([key, operation, Number.NaN, Number.NaN, client.openInvoke, completion]);
    }
    // An unsuccessful read has no effect, but a dequeue with an unknown outcome may have removed an element.
    if (operation === OBJECT_OP.read && outcome !== TX_OUTCOME.ok) return;
    if (outcome === TX_OUTCOME.fail && !(operation === OBJECT_OP.cas && options.isConsoleOutput)) return;
    if (outcome === TX_OUTCOME.ok && CONDITIONAL_UPDATES.includes(operation)) rejectRefusal(client, resultOffset);
    const end = outcome === TX_OUTCOME.info ? -1 : completion;
    const key = hasResult
      ? addResult(client, operation, end < 0 ? -1 : resultOffset, end)
      : addUpdate(client, outcome === TX_OUTCOME.fail ? OBJECT_OP['failed-cas'] : operation, end);
    if (operation !== OBJECT_OP.read && Number.isNaN(key)) keyless ??= locate(client, 'without a key');
  };
  const events = readClientOperations(source, isJson, tokens, isIncluded, onEnd);
  unusedArguments.compareWithWrites(written);
  const checks: CheckRequest[] = [{ name: 'linearizability', options: { model: kind }, named: true }];
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: `jepsen ${kind}`, checks },
    bytes: source.bytes,
    body: (_, text) => displayedFields(ednMapToObject(text, isJson)),
  });
  setTransactions(history, { unsupported: `operations on a ${kind} are not transactions` });
  const recorded = draft.done();
  if (kind === 'register') rejectCollectionReads(recorded, events);
  // A lock's operations have no results, so nothing tells [key owner] from an owner that is a pair.
  if (kind === 'mutex' && hasPairs && recorded.keys.length > 1 && !recorded.value.some(Number.isNaN))
    addImportWarning(
      history,
      'each value is a pair, and its first element is taken as the key of a lock. If there is only one lock, log nil instead',
    );
  // A later drain shows a lost element by itself.
  const emptyReads = failedReads.filter(
    ([key, , , , , end]) => (lastDrains.get(key) ?? -1) < end && saysEmpty(history.body(end)),
  );
  const log =
    kind === 'mutex'
      ? interpretLockValues(recorded, (text) => addImportWarning(history, text))
      : kind === 'queue'
        ? recorded
        : interpretObjectLog(history, recorded, options);
  const uncheckedResult = reportSkippedOperations(history, skipped, source, isJson, tokens, `${kind} operations`);
  setObjectLog(
    history,
    uncheckedResult === undefined
      ? withErrorsAsResults(log, emptyReads, WRONGLY_EMPTY)
      : { ...log, inconclusive: uncheckedResult },
  );
  const unknownEffect = crashedDrain ?? (log.keys.length > 1 ? keyless : undefined);
  if (unknownEffect !== undefined) setSkippedWrite(history, unknownEffect);
  return history;
}

const WRONGLY_EMPTY =
  'a read or dequeue failed with "empty" or "not found" although there must have been a value, which may be lost. To check that, log it as :ok with the value nil';

function saysEmpty({ error, value }: Record<string, unknown>): boolean {
  return [error, value]
    .flat()
    .some((word) => /^\W*((queue|key).?)?(empty(?!.(reply|response))|exhausted|not.?found)\b/i.test(String(word)));
}

/**
 * Jepsen's comments and sequential workloads also use `:write` and `:read`, but they write single values and read
 * collections of them. Checking them as registers would report a violation. Throws LogFormatError for such a log.
 */
function rejectCollectionReads({ count, operation, value, end, tokens }: ObjectLog, events: ImportedEvents): void {
  let firstRead: number | undefined;
  let hasWrites = false;
  for (let index = 0; index < count; index++) {
    if (Number.isNaN(value[index])) continue;
    const isRead = operation[index] === OBJECT_OP.read;
    if (isRead !== /^(\[|\(|#\{)/.test(tokenText(tokens, value[index]!))) return;
    if (isRead) firstRead ??= end[index];
    else hasWrites = true;
  }
  if (hasWrites && firstRead !== undefined)
    throw namedWorkloadError(events.start[firstRead]!, 'reads that return collections (comments or sequential)');
}

/** Applies the start value and the meaning of nil to a log of registers or maps. */
function interpretObjectLog(history: History, log: ObjectLog, options: JepsenOptions): ObjectLog {
  const { kind, operation, value, end, tokens } = log;
  const isNilRead = (index: number) => operation[index] === OBJECT_OP.read && Number.isNaN(value[index]);
  let nilReads = 0;
  let hasOtherResults = false;
  for (let index = 0; index < log.count; index++) {
    if (isNilRead(index)) nilReads++;
    else if (end[index]! >= 0 && operation[index] !== OBJECT_OP.write && operation[index] !== OBJECT_OP.append)
      hasOtherResults = true;
  }
  // A map starts empty by definition, and only Knossos' registers use nil for an unknown result.
  const defaults: ImportOptions = {
    ...(kind === 'map' && { preloaded: false }),
    ...((kind === 'map' || options.isConsoleOutput) && { nilReads: 'absent' }),
  };
  return interpretLog<ObjectLog, ValueToken>(
    history,
    { ...defaults, ...options },
    {
      nilReads,
      hasOtherResults,
      parseValue: (text) => readStartToken(kind === 'map' ? quoteStartValue(text) : text, tokens),
      build: (start, keepsNilReads) => ({
        ...(keepsNilReads || nilReads === 0 ? log : withoutOperations(log, isNilRead)),
        start,
      }),
    },
  );
}

function readValueAt(lexer: EdnLexer, at: number): ValueToken {
  if (at < 0) return Number.NaN;
  lexer.at = at;
  return readEdnValue(lexer, 'a value');
}

/**
 * Returns the dequeues that a `:drain` stands for, as in Jepsen's `expand-queue-drain-ops`: one for each element, with its
 * position unless the result is a set. A last one finds the queue empty, because Jepsen's `total-queue` takes an element
 * that is left for lost.
 */
function readDrain(lexer: EdnLexer, at: number): [element: ValueToken, position: number][] {
  const isNil = at < 0 || isNilAt(lexer, at);
  const isOrdered = !isNil && isCollectionAt(lexer, at) && lexer.bytes[lexer.at] !== 35;
  const elements = isNil ? [] : readElementsAt(lexer, at, 'the drained queue');
  const dequeues = elements.map((element, i): [ValueToken, number] => [element, isOrdered ? i : Number.NaN]);
  return [...dequeues, [Number.NaN, elements.length]];
}
