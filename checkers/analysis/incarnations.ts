import type { History } from '../../src/history/history.js';
import { rowsOfKind } from './event-index.js';
import { oncePerHistory } from './once-per-history.js';

const INCARNATION_END_KINDS = ['exit', 'crash', 'stop'];

/** The kinds of events that end a life. */
export function incarnationEndKindsOf(history: History): ReadonlySet<number> {
  return new Set(INCARNATION_END_KINDS.map((k) => history.kindOf('run', k)));
}

/** What the run itself tells of the lives of its nodes and of its end. */
export const runMilestonesOf = oncePerHistory((history) => {
  /** By process: the row at which its life ended, or -1. */
  const ended = new Int32Array(history.processes.length).fill(-1);
  for (const k of INCARNATION_END_KINDS)
    for (const row of rowsOfKind(history, 'run', k))
      ended[history.process[row]] = Math.max(ended[history.process[row]], row);
  const lastOf = (k: string) => rowsOfKind(history, 'run', k).at(-1) ?? -1;
  /** Rows of the last `healed`, `done`, and of `settled` or `unsettled`, whichever came last; else -1. */
  const last = {
    healed: lastOf('healed'),
    settled: lastOf('settled'),
    unsettled: lastOf('unsettled'),
    done: lastOf('done'),
  };
  // A scenario may wait for rest in between; what counts is how it ended.
  if (last.unsettled > last.settled) last.settled = -1;
  else last.unsettled = -1;
  return { ended, ...last };
});

/** Whether a process was alive at a row; without one: when the system had come to rest. */
export function isAlive(history: History, process: number, row = runMilestonesOf(history).settled): boolean {
  const end = runMilestonesOf(history).ended[process];
  return end === -1 || end > row;
}

/** The nodes that are alive when the system has come to rest. */
export function liveNodesOf(history: History): string[] {
  const live = history.processes.filter(({ role }, process) => role === 'node' && isAlive(history, process));
  return live.map(({ participant }) => participant);
}

/** The participant whose event a row is. */
export function nodeAt({ processes, process }: History, row: number): string {
  return processes[process[row]].participant;
}

/** A participant's name, with its life where that is not the first. */
export function formatIncarnation(history: History, process: number): string {
  const { participant, life } = history.processes[process];
  return life > 1 ? `${participant} (life ${life})` : participant;
}
