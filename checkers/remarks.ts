import { ERROR_CODES } from '../src/history/error-codes.js';
import type { History } from '../src/history/history.js';
import { isBetweenGroups } from './evidence/holders.js';
import { runCourse } from './evidence/lives.js';
import { FAIL, OK, operationsOf } from './evidence/operations.js';
import { rowsOf } from './evidence/rows.js';

/** How the operations of clients ended: those of the harness do not count. */
export function shareOf(history: History): { operations: number; ok: number; failed: number } {
  const operations = operationsOf(history);
  const share = { operations: 0, ok: 0, failed: 0 };
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i)) continue;
    share.operations++;
    if (operations.ending[i] === OK) share.ok++;
    else if (operations.ending[i] === FAIL) share.failed++;
  }
  return share;
}

/** Why most of the operations that did not succeed ended so, in the words of the nodes or the harness, and how many did. */
export function mostFrequentReason(history: History): [reason: string, times: number] | undefined {
  const operations = operationsOf(history);
  const times = new Map<string, number>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i) || operations.ending[i] === OK || operations.end[i] < 0) continue;
    const reason = history.why(operations.end[i]);
    if (reason !== '') times.set(reason, (times.get(reason) ?? 0) + 1);
  }
  return [...times].sort((a, b) => b[1] - a[1])[0];
}

/** Kinds of operations of which none succeeded, each with how often it was asked for. */
export function neverSucceeded(history: History): Map<string, number> {
  const { count, ending, asked, isHarness } = operationsOf(history);
  const kindOf = (i: number) => `"${asked(i).do}"${isBetweenGroups(history, asked(i)) ? ' between groups' : ''}`;
  const times = new Map<string, number>();
  for (let i = 0; i < count; i++)
    if (ending[i] !== OK && !isHarness(i)) times.set(kindOf(i), (times.get(kindOf(i)) ?? 0) + 1);
  for (let i = 0; i < count && times.size > 0; i++) if (ending[i] === OK) times.delete(kindOf(i));
  return times;
}

/** Who asks for a snapshot may come too early every time. Whether a node was right to say so, the rules of snapshots judge. */
export function isTooEarly(history: History, kind: string): boolean {
  const { end, ending, asked } = operationsOf(history);
  const collect = history.header.spec.snapshots?.collect;
  const isDenied = (row: number, i: number) =>
    ending[i] === FAIL && history.body(row).code !== ERROR_CODES.notSupported.code;
  return kind === `"${collect}"` && end.every((row, i) => asked(i).do !== collect || isDenied(row, i));
}

/** What a reader of a verdict should know of the run, though it changes no verdict. */
export function remarksOn(history: History): string[] {
  const { operations, ok } = shareOf(history);
  const remarks = ok > 0 && ok * 2 < operations ? [`only ${ok} of ${operations} operations succeeded`] : [];
  const { never, idle } = faultsWithoutEffect(history);
  if (never.length > 0) remarks.push(`${never.join(', ')} of the scenario never struck`);
  if (idle.length > 0) remarks.push(`${idle.join(', ')} of the scenario met no message`);
  const { unsettled } = runCourse(history);
  if (unsettled >= 0 && operations > 0)
    remarks.push('the system never came to rest, so that nothing was asked of its end');
  return remarks;
}

/** Keys of a fault in a scenario that are not its kind. */
const WHEN = ['at', 'for', 'when', 'only', 'random'];

/** The scenario's faults, by number and kind (`fault 2 (delay)`), that never struck, and partitions that met no message. */
function faultsWithoutEffect(history: History): { never: string[]; idle: string[] } {
  const { faults } = (history.header.scenario ?? {}) as { faults?: unknown };
  const found = { never: [] as string[], idle: [] as string[] };
  if (!Array.isArray(faults)) return found;
  const [begins, strikes, ends, misses] = ['begin', 'strike', 'end', 'missed'].map((k) => [
    ...rowsOf(history, 'fault', k),
  ]);
  const kept = ['hold', 'drop'].flatMap((k) => [...rowsOf(history, 'relay', k)]);
  const cut = kept.filter((row) => history.why(row) === 'partition');
  const deliveries = rowsOf(history, 'relay', 'deliver');
  for (const [place, fault] of faults.entries()) {
    const kind = Object.keys(fault ?? {}).find((key) => !WHEN.includes(key)) ?? 'random';
    const isOwn = (row: number) => history.seq[row] === place + 1;
    const name = `fault ${place + 1} (${kind}${misses.some(isOwn) ? ', of a role that no node had reported' : ''})`;
    /** What was under way when it began is held without an event of its own: it comes after the end. */
    const hasMet = (begin: number) => {
      const end = ends.find((row) => row > begin && isOwn(row)) ?? history.length;
      const isHeld = (row: number) => row > end && history.ref[row] < begin;
      return cut.some((row) => row > begin && row < end) || deliveries.some(isHeld);
    };
    const begun = begins.filter(isOwn);
    if (begun.length === 0 && !strikes.some(isOwn)) found.never.push(name);
    else if (kind === 'partition' && !begun.some(hasMet)) found.idle.push(name);
  }
  return found;
}
