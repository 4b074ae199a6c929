import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { rowsOfKind as eventsOfKind } from '../../../checkers/evidence/events/event-index.js';
import { NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { readMemberLoss } from '../../history/member-losses.js';
import { truncateText } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { describeFaultEvent } from './fault-label.js';
import { kindNameAt } from './messages.js';

const WRITE_KINDS = ['append', 'overwrite', 'truncate', 'replace'];

/** The disk events of each incarnation, and the event at which it became ready. */
const diskEventsByProcess = oncePerHistory((history: History) => {
  const isKept = history.kinds.map(({ v, k }) => v === 'disk' || (v === 'run' && k === 'ready'));
  const rows = history.processes.map((): number[] => []);
  for (let row = 0; row < history.length; row++) if (isKept[history.kind[row]!]) rows[history.process[row]!]?.push(row);
  return rows;
});

/**
 * Describes what a crash or a restart did to the node's disk, as in `had synced 0 of 5 writes, loses 4 writes`.
 * Returns '' for other events, and if the history records nothing about the disk.
 */
export function describeDiskAtCrash(history: History, row: number): string {
  const kind = kindNameAt(history, row);
  if (kind === 'fault begin') return describeMemberLoss(history, row);
  if (!['run crash', 'run exit', 'run start'].includes(kind)) return '';
  const rows = diskEventsByProcess(history)[history.process[row]!] ?? [];
  return kind === 'run start'
    ? describeRecovery(history, rows)
    : describeLoss(history, rows, findUnrepairedTruncation(history, row));
}

/** The state of an incarnation's disk at each of its events that follows a write or finds one unsynced. */
const diskNotesByProcess = oncePerHistory((_: History) => new Map<number, Map<number, string>>());

/**
 * Says what a node had written when it sent a message or reported an event, as in `with 1 unsynced write`. That matters
 * only in an incarnation that crashes, so the others get no note.
 */
export function describeDiskBefore(history: History, row: number): string[] {
  const process = history.process[row]!;
  if (history.position[row]! < 0 || !diskEventsByProcess(history)[process]?.length) return [];
  const note = diskNotesByProcess(history)
    .getOrInsertComputed(process, () => collectDiskNotes(history, process))
    .get(row);
  return note === undefined ? [] : [note];
}

function collectDiskNotes(history: History, process: number): Map<number, string> {
  const notes = new Map<number, string>();
  const crash = eventsOfKind(history, 'run', 'crash').find((row) => history.process[row] === process) ?? -1;
  const unsynced = new Map<unknown, number>();
  let synced = 0;
  let allPending = 0;
  for (let row = diskEventsByProcess(history)[process]![0]!; row < crash; row++) {
    if (history.process[row] !== process) continue;
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v === 'disk') {
      const { inode, file, writes } = history.body(row);
      const pending = unsynced.get(inode ?? file) ?? 0;
      const done = k === 'sync' ? Math.min(pending, Number(writes) || 0) : 0;
      unsynced.set(inode ?? file, pending - done + Number(WRITE_KINDS.includes(k)));
      allPending += unsynced.get(inode ?? file)! - pending;
      synced += done;
    } else if (history.position[row]! >= 0 && !(v === 'node' && Object.hasOwn(NODE_KINDS, k))) {
      if (allPending > 0) notes.set(row, `with ${pluralize(allPending, 'unsynced write')}`);
      else if (synced > 0) notes.set(row, `after syncing ${pluralize(synced, 'write')}`);
      // A local event often has no line, so the message that follows it gets the note too.
      if (v === 'relay') synced = 0;
    }
  }
  return notes;
}

/** Returns the last truncation by the incarnation of `row`, unless it then wrote and synced as much as it had removed. */
export function findUnrepairedTruncation(history: History, row: number): number | undefined {
  const rows = diskEventsByProcess(history)[history.process[row]!] ?? [];
  const truncation = rowsOfKind(history, rows, 'truncate').findLast((one) => Number(history.body(one).bytes) > 0);
  if (truncation === undefined) return undefined;
  const { file, bytes } = history.body(truncation);
  const later = rows.filter((one) => one > truncation && history.body(one).file === file);
  const lastSync = rowsOfKind(history, later, 'sync').at(-1) ?? -1;
  const synced = rowsOfKind(history, later, 'append').filter((one) => one < lastSync);
  return sumField(history, synced, 'bytes') < Number(bytes) ? truncation : undefined;
}

function describeLoss(history: History, rows: readonly number[], truncation: number | undefined): string {
  const count = (kind: string) => rowsOfKind(history, rows, kind).length;
  const sum = (kind: string, field: string) => sumField(history, rowsOfKind(history, rows, kind), field);
  const writes = WRITE_KINDS.reduce((total, kind) => total + count(kind), 0);
  const synced = sum('sync', 'writes');
  const lost = sum('lost', 'writes');
  const undone = sum('undone', 'changes');
  return [
    writes > 0 && `had synced ${Math.min(synced, writes)} of ${pluralize(writes, 'write')}`,
    lost > 0 && `loses ${pluralize(lost, 'write')} (${pluralize(sum('lost', 'bytes'), 'byte')})`,
    sum('torn', 'bytes') > 0 && `keeps ${pluralize(sum('torn', 'bytes'), 'byte')} of a torn write`,
    sum('torn', 'zeros') > 0 && `has zeros in place of ${pluralize(sum('torn', 'zeros'), 'appended byte')}`,
    undone > 0 && `loses ${pluralize(undone, 'directory change')} (such as a new file with its writes)`,
    count('flipped') > 0 && `has ${pluralize(count('flipped'), 'flipped bit')}`,
    count('cached') > 0 && 'leaves its unsynced writes in the cache',
    writes > 0 &&
      lost + undone + count('torn') + count('flipped') + count('cached') === 0 &&
      (truncation === undefined
        ? 'loses no write'
        : `keeps the truncation${formatFileSuffix([history.body(truncation)])}`),
  ]
    .filter(Boolean)
    .join(', ');
}

/** Sums up what a power loss dropped on simulated members. The files that lost most come first. */
function describeMemberLoss(history: History, begin: number): string {
  const { name, nodes } = describeFaultEvent(history, begin);
  if (name !== 'power-loss') return '';
  const losses = [...eventsOfKind(history, 'run', 'member-loss')]
    .filter((row) => history.time[row] === history.time[begin])
    .map((row) => readMemberLoss(history, row))
    .flatMap(({ member, dropped }) => (nodes.includes(member) ? dropped : []))
    .sort((a, b) => b.bytes - a.bytes);
  const total = losses.reduce((sum, { bytes }) => sum + bytes, 0);
  return total > 0 ? `loses ${pluralize(total, 'unsynced byte')}${formatFileSuffix(losses)}` : '';
}

function describeRecovery(history: History, rows: readonly number[]): string {
  const ready = rows.findIndex((row) => kindNameAt(history, row) === 'run ready');
  const truncations = rowsOfKind(history, rows.slice(0, Math.max(ready, 0)), 'truncate');
  const removed = sumField(history, truncations, 'bytes');
  return removed === 0
    ? ''
    : `truncates ${pluralize(removed, 'byte')}${formatFileSuffix(truncations.map((row) => history.body(row)))} during recovery`;
}

const MAX_NAMES_LENGTH = 60;

/** Returns ` of log`, or nothing for the disk of a built-in node, which has no names. */
function formatFileSuffix(changes: readonly { file?: unknown }[]): string {
  const names = new Set(changes.map(({ file }) => file).filter((file) => typeof file === 'string'));
  return names.size === 0 ? '' : ` of ${truncateText(escapeTerminal([...names].join(', ')), MAX_NAMES_LENGTH)}`;
}

function rowsOfKind(history: History, rows: readonly number[], name: string): number[] {
  const kind = history.kindOf('disk', name);
  return rows.filter((row) => history.kind[row] === kind);
}

function sumField(history: History, rows: readonly number[], field: string): number {
  return rows.reduce((total, row) => total + (Number(history.body(row)[field]) || 0), 0);
}
