import type { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer, lexerText } from '../edn/lexer.js';
import { bankOperationOf } from './bank.js';
import { isNonClientOperation } from './clients.js';
import { isKeyOnlyAt } from './independent-keys.js';
import { detectJepsenModel, looksLikeTransaction } from './micro-operations.js';
import { objectKindOf } from './objects.js';
import { createOperationMap, functionNameOf, readNextOperation } from './operation-map.js';
import { unsupportedOperationError, unsupportedWorkloadError } from './unsupported.js';

/** The workloads that one `:f` identifies, whatever its value. */
const WORKLOAD_BY_FUNCTION = new Map([
  ['transfer', 'bank'],
  ['echo', 'echo'],
]);

/** The start of a list of Kafka's micro-operations. A queue may also have a `:poll`, but not this value. */
const KAFKA_VALUE = /^[[(]\s*\[\s*"?:?(send|poll)\b/;
const KAFKA_PREFIX_BYTES = 32;

/** The workloads whose logs may consist of nothing but `:read`. */
const READABLE_WORKLOADS = ['register', 'set', 'counter', 'bank'];

/**
 * Returns the key in `JEPSEN_WORKLOADS` of the importer for a log. The operations decide, so that a log means the same
 * with and without a model. `expected`, the workload of the selected model, only settles what they leave open. Any other
 * log is read as what it is, and the verdict says why the model does not apply. Throws LogFormatError.
 */
export function chooseWorkload(source: LogSource, isJson: boolean, expected?: string): string {
  if (expected === 'custom') return expected;
  const detected = detectWorkload(
    source,
    isJson,
    READABLE_WORKLOADS.find((one) => one === expected),
  );
  return detected === 'rw-register' && expected === 'multi-register' ? expected : detected;
}

/** Looks for the first operations that identify a workload. Only the reads tell a set from a counter, so both are `set`. */
function detectWorkload(source: LogSource, isJson: boolean, ifOnlyReads: string | undefined): string {
  const tokens = createTokenTable();
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const valueLexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const op = createOperationMap();
  let hasTransactions = false;
  let hasBalances = false;
  let hasValues = false;
  let hasNilReads = false;
  let hasIdRequests = false;
  let hasDrains = false;
  let hasKeyedReads = false;
  let hasOnlyReads = true;
  /** The error for the first unrecognized operation. */
  let problem: LogFormatError | undefined;
  /** Operations without a value are often auxiliary, so they name the workload only if nothing else does. */
  let problemWithoutValue: LogFormatError | undefined;
  while (readNextOperation(lexer, op)) {
    if (isNonClientOperation(op, undefined, tokens)) continue;
    const named = WORKLOAD_BY_FUNCTION.get(functionNameOf(tokens, op.f));
    if (named !== undefined) return named;
    const f = bankOperationOf(tokens, op.f);
    const object = objectKindOf(tokens, op.f);
    hasIdRequests ||= functionNameOf(tokens, op.f) === 'generate';
    hasDrains ||= functionNameOf(tokens, op.f) === 'drain';
    hasOnlyReads &&= f === 'read';
    const hasNoValue = op.value < 0;
    if (hasNoValue && (object === 'mutex' || object === 'queue')) return object;
    if (hasNoValue) {
      if (f === 'read') hasNilReads = true;
      else if (object === undefined) problemWithoutValue ??= unsupportedWorkloadError(op.start, op.f, tokens);
      continue;
    }
    if (KAFKA_VALUE.test(lexerText(valueLexer, op.value, Math.min(op.end, op.value + KAFKA_PREFIX_BYTES))))
      return 'kafka';
    hasKeyedReads ||= f === 'read' && isKeyOnlyAt(valueLexer, op.value);
    valueLexer.at = op.value;
    const isAdd = ['add', 'broadcast'].includes(functionNameOf(tokens, op.f));
    if (isAdd && !looksLikeTransaction(valueLexer)) return 'set';
    if (!looksLikeTransaction(valueLexer) && object !== undefined) return object;
    if (looksLikeTransaction(valueLexer)) {
      hasTransactions = true;
      const model = detectJepsenModel(valueLexer);
      if (model !== undefined) return model === 'append' ? 'list-append' : 'rw-register';
    } else if (f === 'read' && source.bytes[op.value] === 123) hasBalances = true;
    else if (f === 'read' && source.bytes[op.value] !== 91) hasValues = true;
    else if (functionNameOf(tokens, op.f) !== 'delete') problem ??= unsupportedOperationError(op.value, op.f, tokens);
  }
  if (hasTransactions) return 'rw-register';
  if (hasOnlyReads && ifOnlyReads !== undefined) return ifOnlyReads;
  if (hasBalances) return 'bank';
  if (hasIdRequests) return 'unique-ids';
  if (hasDrains) return 'queue';
  if (hasOnlyReads && hasKeyedReads) return 'register';
  if (problem !== undefined) throw problem;
  if (hasValues || hasNilReads) return 'register';
  if (problemWithoutValue !== undefined) throw problemWithoutValue;
  return 'rw-register';
}
