import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../../src/support/collections.js';
import { didYouMean } from '../../src/support/did-you-mean.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../analysis/operations.js';
import { clientRepliesOf } from '../analysis/replies.js';
import { isBetweenGroups } from '../analysis/transfer-groups.js';

/** Counts client operations by outcome. Operations of the harness are excluded. */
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

/** Returns the most frequent reason given for unsuccessful operations, how often it was given, and the first such operation. */
export function mostFrequentFailureReason(
  history: History,
): [reason: string, times: number, first: number] | undefined {
  const operations = clientOperationsOf(history);
  const reasons = new Map<string, [string, number, number]>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i) || operations.ending[i] === ENDED_OK || operations.end[i] < 0) continue;
    const reason = history.why(operations.end[i]);
    if (reason !== '') getOrCreate(reasons, reason, (): [string, number, number] => [reason, 0, i])[1]++;
  }
  return [...reasons.values()].sort((a, b) => b[1] - a[1])[0];
}

/** Returns the kinds of operation that never succeeded, each with its number of attempts. */
export function findNeverSucceeded(history: History): Map<string, number> {
  const { count, ending, isHarness } = clientOperationsOf(history);
  const kindOf = (i: number) => formatOperationKind(history, i);
  const times = new Map<string, number>();
  for (let i = 0; i < count; i++)
    if (ending[i] !== ENDED_OK && !isHarness(i)) times.set(kindOf(i), (times.get(kindOf(i)) ?? 0) + 1);
  for (let i = 0; i < count && times.size > 0; i++) if (ending[i] === ENDED_OK) times.delete(kindOf(i));
  return times;
}

function formatOperationKind(history: History, operation: number): string {
  const args = clientOperationsOf(history).args(operation);
  return `"${args.do}"${isBetweenGroups(history, args) ? ' between clusters' : ''}`;
}

/** Returns true if a node sent a result for an operation of this kind, whether or not the client still waited for it. */
export function wasResultSent(history: History, kind: string): boolean {
  return clientRepliesOf(history).some(
    ({ row, operation }) =>
      history.types[history.type[row]] !== 'error' && formatOperationKind(history, operation) === kind,
  );
}

/**
 * Returns true if `kind` is the operation that collects a snapshot and nodes rejected every attempt. The client may
 * simply have asked too early each time; snapshot-consistency checks whether the rejections were right.
 */
export function isAlwaysCollectedEarly(history: History, kind: string): boolean {
  const { end, ending, args } = clientOperationsOf(history);
  const collect = history.header.spec.snapshots?.collect;
  const isRejected = (row: number, i: number) =>
    ending[i] === ENDED_FAIL && history.body(row).code !== ERROR_CODES.notSupported.code;
  return kind === `"${collect}"` && end.every((row, i) => args(i).do !== collect || isRejected(row, i));
}

/** A warning about a run as a whole. It does not affect the verdict. */
export interface RunWarning {
  text: string;
  /** What a summary of many runs counts, by a key that omits what varies between seeds. The default is the text itself. */
  groups?: Record<string, string>;
}

export function runWarningsOf(history: History): RunWarning[] {
  const { operations, ok } = countOperationOutcomes(history);
  const { never, idle } = findIneffectiveFaults(history);
  const few = `only ${ok} of ${operations} operations succeeded`;
  const isUnsettled = runMilestonesOf(history).unsettled >= 0 && operations > 0;
  return [
    ...(ok > 0 && ok * 2 < operations
      ? [{ text: few, groups: { 'fewer than half of the operations succeeded': few } }]
      : []),
    ...warnAboutFaults(never, 'never fired'),
    ...(never.length > 0 ? warnMisspelledTriggers(history) : []).map((text) => ({ text })),
    ...warnAboutFaults(idle, 'did not affect any message'),
    ...warnProxyMisses(history).map((text) => ({ text })),
    ...(isUnsettled ? [{ text: 'the system never settled, so its final state could not be fully checked' }] : []),
  ];
}

/** Names all the faults in one warning, and gives each its own group. */
function warnAboutFaults(faults: readonly string[], outcome: string): RunWarning[] {
  if (faults.length === 0) return [];
  const groups = Object.fromEntries(faults.map((fault) => [`${fault} ${outcome}`, `${fault} ${outcome}`]));
  return [{ text: `${faults.join(', ')} of the scenario ${outcome}`, groups }];
}

/** A system with its own messages accepts any type in a trigger, so a typo shows only after the run. */
function warnMisspelledTriggers(history: History): string[] {
  const { faults } = history.header.scenario as { faults: ({ when?: { message?: unknown } } | null)[] };
  const sent = [
    ...new Set(Array.from(rowsOfKind(history, 'relay', 'send'), (row) => history.types[history.type[row]])),
  ];
  return [...new Set(faults.map((fault) => fault?.when?.message))].flatMap((type) => {
    if (typeof type !== 'string' || sent.includes(type) || history.header.spec.messages?.[type] !== undefined)
      return [];
    const similar = didYouMean(
      type,
      sent.filter((one) => one !== undefined),
    );
    return similar === undefined
      ? []
      : [`no "${type}" message was sent, but "${similar}" was. Check the fault's spelling`];
  });
}

const PROXY_FAULTS = ['cut', 'stall', 'lose-reply'];

/** Covers the faults of steps and of `random` too. Instances with the same options are counted together. */
function warnProxyMisses(history: History): string[] {
  const labelsOf = (kind: string) =>
    [...rowsOfKind(history, 'fault', kind)].flatMap((row) => {
      const { name, options } = history.body(row) as { name?: string; options?: { name?: unknown; after?: unknown } };
      const after = options?.after === undefined ? '' : `, after: ${options.after}`;
      return PROXY_FAULTS.includes(name!) ? [`${name}: ${options?.name}${after}`] : [];
    });
  const missed = labelsOf('missed');
  if (missed.length === 0) return [];
  const begun = labelsOf('begin');
  return [...new Set(missed)].map((label) => {
    const [misses, begins] = [missed, begun].map((labels) => labels.filter((one) => one === label).length);
    return `the fault "${label}" did not affect any connection${misses < begins ? ` ${misses} of ${begins} times` : ''}`;
  });
}

const MESSAGE_FAULTS = ['delay', 'duplicate', 'loss', 'reorder'];

/** The adapters of an outside system usually send each other nothing, which leaves such faults without a target. */
function hasNoMessageBetweenAdapters(history: History): boolean {
  if ((history.header.scenario as { outside?: unknown }).outside === undefined) return false;
  const isNode = (row: number) => history.processes[history.process[row]]?.role === 'node';
  return !rowsOfKind(history, 'relay', 'deliver').some((row) => isNode(row) && isNode(history.ref[row]));
}

/** Keys that say when a fault fires. The remaining key of a fault is its kind. */
const TIMING_KEYS = ['at', 'for', 'when', 'only', 'random', 'after', 'every', 'interval'];

/** Distinguishes a fault from others of its kind, which may have fired. */
function formatTrigger({ when }: { when?: { message?: unknown; event?: unknown; from?: unknown } }): string {
  const trigger = when?.message ?? when?.event;
  if (typeof trigger !== 'string') return '';
  return ` on ${trigger}${typeof when?.from === 'string' ? ` from ${when.from}` : ''}`;
}

/** Returns the faults that never fired and the partitions that affected no message, each as `fault 2 (delay)`. */
export function findIneffectiveFaults(history: History): { never: string[]; idle: string[] } {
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
    const lacksRole = misses.some(isOwn) && !PROXY_FAULTS.includes(kind);
    const hasTwin = faults.some((other) => other !== fault && Object.hasOwn(other ?? {}, kind));
    const name = `fault ${index + 1} (${kind}${hasTwin ? formatTrigger(fault) : ''}${lacksRole ? ' aimed at a role that no node reported' : ''})`;
    // A message in flight when the partition begins is held without a `hold` event, and is delivered after the end.
    const affectedMessage = (begin: number) => {
      const end = ends.find((row) => row > begin && isOwn(row)) ?? history.length;
      const isHeld = (row: number) => row > end && history.ref[row] < begin;
      return partitioned.some((row) => row > begin && row < end) || deliveries.some(isHeld);
    };
    const begun = begins.filter(isOwn);
    if (begun.length === 0 && !firings.some(isOwn)) found.never.push(name);
    else if (kind === 'partition' && !begun.some(affectedMessage)) found.idle.push(name);
    else if (MESSAGE_FAULTS.includes(kind) && begun.length > 0 && !fault.only && hasNoMessageBetweenAdapters(history))
      found.idle.push(name);
  }
  return found;
}
