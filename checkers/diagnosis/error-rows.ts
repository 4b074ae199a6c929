import { isDataErrorCode } from '../../src/history/error-codes.js';
import { listMatchedTexts } from '../../src/history/error-table.js';
import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { maskQuotedData } from '../../src/history/output-masking.js';
import { operationClassesOf } from '../analysis/operation-classes.js';
import { clientOperationsOf, ENDED_OK } from '../analysis/operations.js';
import { truncateMessage } from '../core/findings.js';

/** Describes how an operation that was not acknowledged has ended. */
export function quoteReply(history: History, operation: number): string {
  const { end, ending, result } = clientOperationsOf(history);
  if (ending[operation] !== ENDED_OK) return `"${truncateMessage(history.why(end[operation]))}"`;
  const { code } = operationClassesOf(history)[operation];
  return `${truncateMessage(canonicalJson(maskQuotedData(result(operation))))}${code === undefined ? '' : ` (status ${code})`}`;
}

/** Returns the line of a system file that declares an operation's reply. */
export function formatErrorRow(history: History, operation: number, meaning: string): string {
  const { code, cause, reply = {} } = operationClassesOf(history)[operation];
  // Every exception has the same code, so a row for that code would excuse them all.
  const isSpecific = isDataErrorCode(code) || (Number(code) >= 100 && cause !== 'exception');
  // Words with digits tend to vary between replies. Masking comes first, because it would miss a part of a secret.
  const phrases = listMatchedTexts(maskQuotedData(reply)).flatMap((text) =>
    truncateMessage(text).split(/(?<!\S)\S*\d\S*|\n|[.*]{3}/),
  );
  const [phrase] = phrases.map((one) => one.trim()).sort((a, b) => b.length - a.length);
  return `"errors: {${isSpecific || !phrase ? (code ?? 'CODE') : `'${phrase.replaceAll("'", "''")}'`}: ${meaning}}"`;
}
