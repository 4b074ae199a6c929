/**
 * An update of a ledger whose reply has no `result` counts as applied. But the reply may say `status: declined`, and the system file
 * may fail to map that field. The file is at fault if the balances are wrong only as long as those updates count as applied.
 */

import type { History } from '../../../src/history/history.js';
import { inOwnWords, operationMeaningOf, ownNameAt } from '../../../src/history/meaning.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { moneyConservation } from '../../money-conservation/checker.js';
import { MAX_STATUS_VALUES, reinterpret } from './unread-fields.js';

/** Returns what the system file must add, or undefined if no unread field explains the balances. */
export const findUnreadRefusal = oncePerHistory((history): string | undefined => {
  const suspects = listSuspects(history);
  if (suspects.length === 0 || !isViolated(history)) return undefined;
  const found = suspects.find(
    ({ ends }) => !isViolated(reinterpret(history, [{ bodies: ends.map((end) => [end, REFUSED]), failures: [] }])),
  );
  if (found === undefined) return undefined;
  const { operation, field, value } = found;
  const place = history.header.spec.definedAt![`operations.${operation}`];
  const advice = `Write "rename: {result: ${field}}", and say under "results" which of its values mean applied and refused`;
  return `${place}: no check reads the result "${field}" of "${operation}". The balances are right if ${field}: ${value} means a refusal. ${advice}`;
});

const REFUSED = { result: 'refused' };
const APPLIED = { result: 'applied' };

const isViolated = (view: History) => moneyConservation.check(view, {}).violations.length > 0;

/** Returns a hint if the balances are right only with the two outcomes under an operation's `results` exchanged. */
export const findExchangedResults = oncePerHistory((history): string | undefined => {
  const { meanings, definedAt } = history.header.spec;
  const mapped = Object.entries(meanings?.operations ?? {}).filter(([, { results = {} }]) =>
    ['applied', 'refused'].every((outcome) => Object.values<string>(results).includes(outcome)),
  );
  if (mapped.length === 0 || !isViolated(history)) return undefined;
  const { end, result } = clientOperationsOf(history);
  for (const [name] of mapped) {
    const bodies = [...end].flatMap((row, i): [number, typeof APPLIED][] => {
      const { result: outcome } = result(i);
      if (outcome === undefined || ownNameAt(history, row) !== name) return [];
      return [[row, outcome === 'applied' ? REFUSED : APPLIED]];
    });
    const { violations, unjudged = [] } = moneyConservation.check(reinterpret(history, [{ bodies, failures: [] }]), {});
    if (violations.length === 0 && unjudged.length === 0)
      return `${definedAt![`operations.${name}`]}: the balances are right if "applied" and "refused" are exchanged in operations.${name}.results`;
  }
  return undefined;
});

/** Returns each value of a field that may be a status, with the completion events that have it. */
function listSuspects(history: History) {
  const { count, end, ending } = clientOperationsOf(history);
  const ends = Array.from({ length: count }, (_, i) => i).flatMap((i) => (ending[i] === ENDED_OK ? end[i] : []));
  return [...Map.groupBy(ends, (row) => ownNameAt(history, row))].flatMap(([operation, rows]) => {
    const { results, rename } = operationMeaningOf(history.header.spec, operation) ?? {};
    if (results === undefined || Object.keys(results).length > 0 || rename?.result !== undefined) return [];
    if (rows.some((row) => 'result' in inOwnWords(history).body(row))) return [];
    return [...groupByWord(history, rows)]
      .filter(([, byValue]) => byValue.size <= MAX_STATUS_VALUES)
      .flatMap(([field, byValue]) => [...byValue].map(([value, ends]) => ({ operation, field, value, ends })));
  });
}

/** Groups results by each field that has a text or a Boolean, and then by its value as JSON. */
function groupByWord(history: History, rows: readonly number[]): Map<string, Map<string, number[]>> {
  const fields = new Map<string, Map<string, number[]>>();
  for (const row of rows)
    for (const [field, value] of Object.entries(history.body(row))) {
      if (field === 'result' || (typeof value !== 'string' && typeof value !== 'boolean')) continue;
      const byValue = fields.getOrInsertComputed(field, () => new Map<string, number[]>());
      byValue.getOrInsertComputed(JSON.stringify(value), () => []).push(row);
    }
  return fields;
}
