/**
 * Replicas that store nothing agree. So their agreement counts only if an update has changed what the final read returns. Nobody
 * reads the initial state, so a change shows in one of three ways: two results differ, a result holds a value that an update
 * supplied, or a result is not blank and no read came early enough to show that it never was.
 */

import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_OK } from '../calls/operations.js';
import { finalReadsOf } from './final-reads.js';

/** If nothing shows a change: the clients' own reads of that state which followed an acknowledged update. */
export const unchangedStateOf = oncePerHistory((history: History): { reads: number } | undefined => {
  const { invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const { spec } = history.header;
  const names = new Set(finalReadsOf(history).operations.map((i) => args(i).do));
  const answered = [...invoke.keys()].filter((i) => ending[i] === ENDED_OK);
  const reads = answered.filter((i) => names.has(args(i).do));
  if (reads.length === 0) return undefined;
  const stateOf = (i: number) => ({ ...result(i), ...(spec.sessionField && { [spec.sessionField]: null }) });
  const firstResults = new Map<string, string>();
  for (const i of reads) {
    const text = canonicalJson(stateOf(i));
    if (firstResults.getOrInsertComputed(canonicalJson({ ...args(i), at: null }), () => text) !== text)
      return undefined;
  }
  const isUpdate = (i: number) => !isHarness(i) && !names.has(args(i).do) && isUpdateIn(spec, args(i));
  const updates = answered.filter(isUpdate);
  const argumentsOf = (i: number) => listLeaves({ ...args(i), do: null, at: null }).map(String);
  const supplied = new Set([...invoke.keys()].filter(isUpdate).flatMap(argumentsOf));
  const hasEarlyRead = end[reads[0]] < end[updates.at(-1) ?? -1];
  for (const i of reads) {
    const asked = argumentsOf(i);
    const leaves = listLeaves(stateOf(i)).filter((leaf) => !asked.includes(String(leaf)));
    if (leaves.some((leaf) => supplied.has(String(leaf)))) return undefined;
    if (!hasEarlyRead && leaves.length > 0 && !isBlank(stateOf(i), asked)) return undefined;
  }
  return { reads: reads.filter((i) => !isHarness(i) && invoke[i] > end[updates[0]]).length };
});

/** Lists the values in a result, and the keys of its nested maps, apart from those that stand for nothing. */
function listLeaves(value: unknown, isNested = false): unknown[] {
  if (typeof value !== 'object' || value === null) return value ? [value] : [];
  const keys = isNested && !Array.isArray(value) ? Object.keys(value) : [];
  return [...keys, ...Object.values(value).flatMap((part) => listLeaves(part, true))];
}

/** A text beside an empty collection or a zero is taken for a label, as in `{status: "ok", orders: []}`. */
function isBlank(state: Record<string, unknown>, asked: readonly string[]): boolean {
  const fields = Object.values(state).filter((value) => !asked.includes(String(value)));
  const data = fields.filter((value) => typeof value !== 'string');
  return data.length > 0 && data.every((value) => listLeaves(value, true).length === 0);
}
