import { isDataErrorCode } from '../../src/history/error-codes.js';
import { findReportedError, listMatchedTexts, listReportedCodes } from '../../src/history/error-table.js';
import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { maskQuotedData } from '../../src/history/output-masking.js';
import { traitsOf } from '../../src/history/traits.js';
import { endSentence, truncateMessage } from '../base/findings.js';
import type { Violation } from '../base/verdict.js';
import { operationClassesOf } from '../evidence/calls/operation-classes.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';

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
  const phrase = findLastingPhrase(reply);
  return `"errors: {${isSpecific || !phrase ? (code ?? 'CODE') : quoteYaml(phrase)}: ${meaning}}"`;
}

const quoteYaml = (text: string) => `'${text.replaceAll("'", "''")}'`;

function findLastingPhrase(reply: Record<string, unknown>): string | undefined {
  // Words with digits tend to vary between replies. Masking comes first, because it would miss a part of a secret.
  const phrases = listMatchedTexts(maskQuotedData(reply)).flatMap((text) =>
    truncateMessage(text).split(/(?<!\S)\S*\d\S*|\n|[.*]{3}/),
  );
  return phrases.map((one) => one.trim()).sort((a, b) => b.length - a.length)[0];
}

/** Returns the line that declares the error which a result reports under a status such as 200, if there is one. */
export function formatReportedErrorRow(result: unknown, meaning: 'refused' | 'unknown'): string | undefined {
  const [error] = [findReportedError(result)].flat();
  const [code] = listReportedCodes(maskQuotedData(error));
  // An error may also carry a stack trace, which is longer than its message.
  const key = code ?? findLastingPhrase({ error: Object(error).message ?? error });
  if (key === undefined || key === '') return undefined;
  return `errors: {${typeof key === 'number' ? key : quoteYaml(key)}: ${meaning}}`;
}

/** Checks take a reply with an undeclared error for a success, so each later violation may rest on that. */
export function adviseOnReportedErrors(history: History, violations: Violation[]): Violation[] {
  if (violations.length === 0 || !traitsOf(history.header.spec).hasAdapterErrors) return violations;
  const { end, args, result } = clientOperationsOf(history);
  const doubtful = operationClassesOf(history).flatMap((found, i) => {
    const row = found.class === 'acknowledged' && formatReportedErrorRow(result(i), 'refused');
    return row ? { name: args(i).do, event: end[i], row } : [];
  });
  return violations.map((violation) => {
    const { events, summary } = violation;
    const one =
      doubtful.find(({ event }) => events.includes(event)) ?? doubtful.find(({ event }) => event < events.at(-1)!);
    if (one === undefined) return violation;
    const advice = `"${one.name}" counts as acknowledged, but its reply reports an error (event ${one.event}). If that means that it had no effect, add "${one.row}".`;
    return { ...violation, summary: `${endSentence(summary)} ${advice}` };
  });
}
