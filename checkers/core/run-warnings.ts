import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../analysis/operations.js';
import { isBetweenGroups } from '../analysis/ownership.js';

/** How the operations of clients ended: those of the harness do not count. */
export function countOperationOutcomes(history: History): { operations: number; ok: number; failed: number } {
  const operations = clientOperationsOf(history);
  const counts = { operations: 0, ok: 0, failed: 0 };
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i)) continue;
    counts.operations++;
    if (operations.ending[i] === ENDED_OK) counts.ok++;
    else if (operations.ending[i] === ENDED_FAIL) counts.failed++;
  }
  return counts;
}

/** Why most of the operations that did not succeed ended so, in the words of the nodes or the harness, and how many did. */
export function mostFrequentFailureReason(history: History): [reason: string, times: number] | undefined {
  const operations = clientOperationsOf(history);
  const times = new Map<string, number>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i) || operations.ending[i] === ENDED_OK || operations.end[i] < 0) continue;
    const reason = history.why(operations.end[i]);
    if (reason !== '') times.set(reason, (times.get(reason) ?? 0) + 1);
  }
  return [...times].sort((a, b) => b[1] - a[1])[0];
}

/** Kinds of operations of which none succeeded, each with how often it was asked for. */
export function findNeverSucceeded(history: History): Map<string, number> {
  const { count, ending, args: asked, isHarness } = clientOperationsOf(history);
  const kindOf = (i: number) => `"${asked(i).do}"${isBetweenGroups(history, asked(i)) ? ' between groups' : ''}`;
  const times = new Map<string, number>();
  for (let i = 0; i < count; i++)
    if (ending[i] !== ENDED_OK && !isHarness(i)) times.set(kindOf(i), (times.get(kindOf(i)) ?? 0) + 1);
  for (let i = 0; i < count && times.size > 0; i++) if (ending[i] === ENDED_OK) times.delete(kindOf(i));
  return times;
}

/** Who asks for a snapshot may come too early every time. Whether a node was right to say so, the rules of snapshots judge. */
export function isAlwaysCollectedEarly(history: History, kind: string): boolean {
  const { end, ending, args: asked } = clientOperationsOf(history);
  const collect = history.header.spec.snapshots?.collect;
  const isRejected = (row: number, i: number) =>
    ending[i] === ENDED_FAIL && history.body(row).code !== ERROR_CODES.notSupported.code;
  return kind === `"${collect}"` && end.every((row, i) => asked(i).do !== collect || isRejected(row, i));
}

/** What a reader of a verdict should know of the run, though it changes no verdict. */
export function runWarningsOf(history: History): string[] {
  const { operations, ok } = countOperationOutcomes(history);
  const warnings = ok > 0 && ok * 2 < operations ? [`only ${ok} of ${operations} operations succeeded`] : [];
  const { never, idle } = findIneffectiveFaults(history);
  if (never.length > 0) warnings.push(`${never.join(', ')} of the scenario never struck`);
  if (idle.length > 0) warnings.push(`${idle.join(', ')} of the scenario met no message`);
  const { unsettled } = runMilestonesOf(history);
  if (unsettled >= 0 && operations > 0)
    warnings.push('the system never came to rest, so that nothing was asked of its end');
  return warnings;
}

/** Keys of a fault in a scenario that are not its kind. */
const TIMING_KEYS = ['at', 'for', 'when', 'only', 'random'];

/** The scenario's faults, by number and kind (`fault 2 (delay)`), that never struck, and partitions that met no message. */
function findIneffectiveFaults(history: History): { never: string[]; idle: string[] } {
  const { faults } = (history.header.scenario ?? {}) as { faults?: unknown };
  const found = { never: [] as string[], idle: [] as string[] };
  if (!Array.isArray(faults)) return found;
  const [begins, firings, ends, misses] = ['begin', 'strike', 'end', 'missed'].map((k) => [
    ...rowsOfKind(history, 'fault', k),
  ]);
  const withheld = ['hold', 'drop'].flatMap((k) => [...rowsOfKind(history, 'relay', k)]);
  const partitioned = withheld.filter((row) => history.why(row) === 'partition');
  const deliveries = rowsOfKind(history, 'relay', 'deliver');
  for (const [index, fault] of faults.entries()) {
    const kind = Object.keys(fault ?? {}).find((key) => !TIMING_KEYS.includes(key)) ?? 'random';
    const isOwn = (row: number) => history.seq[row] === index + 1;
    const name = `fault ${index + 1} (${kind}${misses.some(isOwn) ? ', of a role that no node had reported' : ''})`;
    /** What was under way when it began is held without an event of its own: it comes after the end. */
    const affectedMessage = (begin: number) => {
      const end = ends.find((row) => row > begin && isOwn(row)) ?? history.length;
      const isHeld = (row: number) => row > end && history.ref[row] < begin;
      return partitioned.some((row) => row > begin && row < end) || deliveries.some(isHeld);
    };
    const begun = begins.filter(isOwn);
    if (begun.length === 0 && !firings.some(isOwn)) found.never.push(name);
    else if (kind === 'partition' && !begun.some(affectedMessage)) found.idle.push(name);
  }
  return found;
}
