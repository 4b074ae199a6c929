import type { History } from '../../../../history/history.js';
import { addImportWarning } from '../../../../history/import-notes.js';
import type { ImportOptions } from '../../../../history/logs/options.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { createTransactionsDraft } from '../../../../history/transactions/draft.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { type TokenTable, tokenText, type ValueToken } from '../../../../history/transactions/tokens.js';
import { setWorkloadLog, type WorkloadKind, type WorkloadOperation } from '../../../../history/workload-log.js';
import { createEdnLexer, type EdnLexer } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { readEdnValue } from '../edn/values.js';
import { assembleImportedHistory } from '../imported-events.js';
import { readClientOperations } from './clients.js';
import { type Argument, hasIndependentKeys } from './independent-keys.js';
import { displayedFields, functionNameOf, NO_TOKEN, type OperationMap } from './operation-map.js';
import { convertSetToTransactions, whySetIsNotTransactions } from './sets.js';
import { countSkippedOperation, reportSkippedOperations, type SkippedOperations } from './skipped-operations.js';
import { watchUnusedArguments } from './unused-arguments.js';
import { isCollectionAt, isNilAt, readElementsAt, splitPairAt } from './value-shapes.js';

const FUNCTIONS: ReadonlyMap<string, WorkloadOperation['f']> = new Map([
  ['add', 'add'],
  ['broadcast', 'add'],
  ['read', 'read'],
  ['final-read', 'read'],
  ['generate', 'generate'],
]);
const OUTCOMES = ['ok', 'fail', 'info'] as const;
const NANOSECONDS_PER_SECOND = 1e9;

/** An operation whose values are not parsed yet: the byte offsets of its two `:value`s, or -1 for nil. */
interface UnparsedOperation {
  operation: WorkloadOperation;
  argument: number;
  result: number;
}

/**
 * Reads a log of `:add` or `:broadcast` with `:read`, or of `:generate`. With `jepsen.independent`, each value is a
 * [key value] pair. Values are parsed last, because only the reads show whether an `:add` adds to
 * a set or to a counter. Throws LogFormatError.
 */
export function readJepsenSetCounterOrIds(source: LogSource, isJson: boolean, options: ImportOptions): History {
  const draft = createTransactionsDraft('register');
  const { tokens } = draft.versions;
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const skipped: SkippedOperations = new Map();
  const names = new Set<string>();
  /** The byte offsets of the invokes that are marked as final. */
  const finalInvokes = new Set<number>();
  let hasClock = true;

  function isIncluded(op: OperationMap): boolean {
    const name = functionNameOf(tokens, op.f);
    if (!FUNCTIONS.has(name)) {
      countSkippedOperation(skipped, op);
      return false;
    }
    names.add(name);
    if (op.isFinal || name === 'final-read') finalInvokes.add(op.start);
    if (Number.isNaN(op.time)) hasClock = false;
    return true;
  }

  const hasPairs = hasIndependentKeys(source, isJson, argumentOf, { readsNoPairs: true });
  const unusedArguments = watchUnusedArguments(lexer);
  const unparsed: UnparsedOperation[] = [];
  const events = readClientOperations(source, isJson, tokens, isIncluded, (client, outcome, end, result) => {
    const operation: WorkloadOperation = {
      f: FUNCTIONS.get(functionNameOf(tokens, client.f))!,
      outcome: OUTCOMES[outcome]!,
      invoke: client.openInvoke,
      end,
      key: client.key === NO_TOKEN ? Number.NaN : client.key,
      value: Number.NaN,
      isMarkedFinal: finalInvokes.has(client.at),
    };
    if (!hasPairs && operation.f !== 'add' && operation.outcome === 'ok') unusedArguments.add(client, result);
    unparsed.push({ operation, argument: client.value, result: operation.outcome === 'ok' ? result : -1 });
  });
  if (hasPairs) for (const one of unparsed) takeKey(lexer, one);
  unusedArguments.compareWithWrites(
    unparsed.filter(({ operation }) => operation.f === 'add').map((one) => one.argument),
  );
  const kind = detectKind(lexer, unparsed, names);
  const operations = unparsed.map((one) => parseValue(lexer, one, kind));

  const obstacle =
    kind === 'set' && !names.has('broadcast')
      ? whySetIsNotTransactions(operations)
      : 'the operations of this workload are not transactions';
  const history = assembleImportedHistory(events, {
    header: {
      run: source.name,
      system: `jepsen ${names.has('broadcast') ? 'broadcast' : kind}`,
      checks: [{ name: kind, options: {}, named: true }],
    },
    bytes: source.bytes,
    body: (_, text) => displayedFields(ednMapToObject(text, isJson)),
  });
  setWorkloadLog(history, {
    kind,
    operations,
    tokens,
    isPreloaded: options.preloaded === true || ![undefined, '0', 'nil', 'null'].includes(options.initial),
    ...(hasClock && { secondsAt: (event: number) => history.time[event]! / NANOSECONDS_PER_SECOND }),
  });
  setTransactions(
    history,
    obstacle === undefined ? () => convertSetToTransactions(history, operations, draft) : { unsupported: obstacle },
  );
  reportSkippedOperations(history, skipped, source, isJson, tokens, `${kind} operations`);
  warnOfUncheckedOperations(history, kind, operations);
  return history;
}

function warnOfUncheckedOperations(
  history: History,
  kind: WorkloadKind,
  operations: readonly WorkloadOperation[],
): void {
  const foreign = operations.filter(({ f }) => (f === 'generate') !== (kind === 'unique-ids'));
  if (foreign.length > 0)
    addImportWarning(
      history,
      `skipped operations that are not ${kind} operations: ${foreign.length} :${foreign[0]!.f}`,
    );
  if (kind !== 'counter') return;
  const [adds, reads] = ['add', 'read'].map((name) =>
    operations.filter(({ f, outcome }) => f === name && outcome === 'ok'),
  );
  const lastReads = new Map(reads.map(({ key, end }) => [key, end]));
  const unread = adds.filter(({ key, invoke }) => invoke > (lastReads.get(key) ?? -1)).length;
  // A log without final reads usually ends with a few adds.
  if (2 * unread > adds.length)
    addImportWarning(history, `no successful read follows ${unread} of the ${adds.length} acknowledged adds`);
}

function argumentOf(name: string): Argument | undefined {
  if (!FUNCTIONS.has(name)) return undefined;
  return FUNCTIONS.get(name) === 'add' ? 'value' : 'none';
}

/** Sets the operation's key, and moves its offsets from the pairs to the values in them. */
function takeKey(lexer: EdnLexer, one: UnparsedOperation): void {
  for (const field of ['argument', 'result'] as const) {
    // Some clients return a bare result, whose key is that of the request.
    const pair = splitPairAt(lexer, one[field]);
    if (pair === undefined) continue;
    lexer.at = pair.first;
    const key = readEdnValue(lexer, 'a key');
    if (!Number.isNaN(one.operation.key) && key !== one.operation.key) continue;
    one.operation.key = key;
    one[field] = isNilAt(lexer, pair.second) ? -1 : pair.second;
  }
}

function detectKind(lexer: EdnLexer, unparsed: readonly UnparsedOperation[], names: ReadonlySet<string>): WorkloadKind {
  if (names.has('broadcast')) return 'set';
  if (!names.has('add') && names.has('generate')) return 'unique-ids';
  const read = unparsed.find(({ operation, result }) => operation.f === 'read' && result >= 0);
  return read === undefined || isCollectionAt(lexer, read.result) ? 'set' : 'counter';
}

function parseValue(lexer: EdnLexer, { operation, argument, result }: UnparsedOperation, kind: WorkloadKind) {
  const at = operation.f === 'add' ? argument : result;
  if (at < 0) return operation;
  if (kind === 'set' && operation.f === 'read') return { ...operation, elements: readElementsAt(lexer, at) };
  lexer.at = at;
  const value = readEdnValue(lexer, 'a value');
  operation.value = kind === 'counter' ? toInteger(lexer.tokens, value) : value;
  return operation;
}

/** Some databases return a counter as a decimal, such as 5M or 5.0. Other values are left unchanged. */
function toInteger(tokens: TokenTable, value: ValueToken): ValueToken {
  if (Number.isNaN(value) || Number.isInteger(value)) return value;
  const digits = /^(-?\d{1,15})(\.0*)?M?$/.exec(tokenText(tokens, value))?.[1];
  return digits === undefined ? value : Number(digits);
}
