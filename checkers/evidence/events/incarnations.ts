import type { History } from '../../../src/history/history.js';
import { readPendingWork } from '../../../src/history/pending-work.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from './event-index.js';

const INCARNATION_END_KINDS = ['exit', 'crash', 'stop'];
/** These end a process only in the view that member-view.ts creates. */
const MEMBER_END_KINDS = ['member-loss', 'member-exit'];

/** Returns the ids of the event kinds that end an incarnation. */
export function incarnationEndKindsOf(history: History): ReadonlySet<number> {
  return new Set(INCARNATION_END_KINDS.map((k) => history.kindOf('run', k)));
}

/** The events that mark the end of each incarnation and the final phases of the run. */
export const runMilestonesOf = oncePerHistory((history) => {
  /** For each process: the event that ended it, or -1. */
  const ended = new Int32Array(history.processes.length).fill(-1);
  for (const k of [...INCARNATION_END_KINDS, ...MEMBER_END_KINDS])
    for (const row of rowsOfKind(history, 'run', k))
      if (history.process[row] >= 0) ended[history.process[row]] = Math.max(ended[history.process[row]], row);
  const lastOf = (k: string) => rowsOfKind(history, 'run', k).at(-1) ?? -1;
  /** The last event of each kind, or -1. Only the later of `settled` and `unsettled` is set. */
  const last = {
    healed: lastOf('healed'),
    settled: lastOf('settled'),
    unsettled: lastOf('unsettled'),
    done: lastOf('done'),
  };
  // A scenario may wait for the system to settle several times. Only the last wait counts.
  if (last.unsettled > last.settled) last.settled = -1;
  else last.unsettled = -1;
  // The run ended before a delivery was due. That is no fault of the system, so neither is set.
  if (readPendingWork(history)?.isPremature) last.settled = -1;
  return { ended, ...last };
});

/**
 * Returns true if the process had not ended by event `row`, which defaults to the event at which the system settled.
 */
export function isAlive(history: History, process: number, row = runMilestonesOf(history).settled): boolean {
  const end = runMilestonesOf(history).ended[process];
  return end === -1 || end > row;
}

/** Returns the nodes that were alive when the system settled. */
export function liveNodesOf(history: History): string[] {
  const live = history.processes.filter(({ role }, process) => role === 'node' && isAlive(history, process));
  // A member has the same name as its adapter.
  return [...new Set(live.map(({ participant }) => participant))];
}

/** Returns the name of the participant that the event belongs to. */
export function nodeAt({ processes, process }: History, row: number): string {
  return processes[process[row]].participant;
}

/** Formats a process as `n1`, or as `n1 (incarnation 2)` after a restart. */
export function formatIncarnation(history: History, process: number): string {
  const { participant, life } = history.processes[process];
  return formatLife(participant, life);
}

/** The same for a member of a cluster, which is not a process of the history. */
export function formatLife(participant: string, life: number): string {
  return life > 1 ? `${participant} (incarnation ${life})` : participant;
}

/**
 * For each process that may have restored its state, from disk or from a peer's checkpoint: the last event at which it
 * did. Such a process reports changes without executing their slots.
 */
export const lastRestoresOf = oncePerHistory((history): ReadonlyMap<number, number> => {
  const restores = new Map<number, number>();
  for (const [process, { life }] of history.processes.entries())
    if (life > 1) restores.set(process, history.process.indexOf(process));
  const checkpoint = history.typeOf(history.header.spec.consensus?.messages.checkpoint ?? '');
  for (const row of checkpoint < 0 ? [] : rowsOfKind(history, 'relay', 'deliver'))
    if (history.type[history.ref[row]] === checkpoint) restores.set(history.process[row], row);
  return restores;
});
