import { holdersOf } from '../../src/history/groups.js';
import type { Conditions, Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { isAlive, runCourse } from '../evidence/lives.js';

/** Faults that a system does not promise to withstand: beyond them it owes safety, and nothing that depends on delivery. */
const WORDS: Record<keyof Conditions, string> = {
  loss: 'lose messages',
  duplication: 'repeat messages',
  reordering: 'let messages overtake',
  crashes: 'crash nodes',
};

/**
 * What the scenario's faults do that the system does not promise to withstand, as a reason why a rule is not judged;
 * undefined where nothing.
 */
export function tolerancePrecondition({ spec, conditions, system }: Header): string | undefined {
  const beyond = (Object.keys(WORDS) as (keyof Conditions)[]).filter(
    (what) => conditions[what] && !spec.tolerates[what],
  );
  if (beyond.length === 0) return undefined;
  return `the scenario's faults ${beyond.map((what) => WORDS[what]).join(' and ')}, which ${system} does not promise to withstand`;
}

/** Why what follows from a fault of the network or of a machine is not held against the nodes. */
export function takenForGranted({ system }: Header, what: string, row: number): string {
  return `${what} (event ${row}), and ${system} takes for granted that this does not happen`;
}

export const NO_REST = 'the history does not say that the system came to rest';

/** Why nothing can be said about the state at rest, if so. */
export function whyNotFinal(history: History): ['precondition' | 'incomplete-history', string] | undefined {
  const beyond = tolerancePrecondition(history.header);
  if (beyond !== undefined) return ['precondition', beyond];
  return runCourse(history).settled === -1 ? ['incomplete-history', NO_REST] : undefined;
}

/**
 * Row of the first event at which a node's life ended before the run was done, or -1. From there on, what a node does or
 * leaves undone may follow from what another one has forgotten. -1 as well where the system promises to withstand that.
 */
export function firstLifeEnd(history: History): number {
  if (history.header.spec.tolerates.crashes) return -1;
  const { ended, done } = runCourse(history);
  const rows = history.processes.flatMap(({ role, life }, p) =>
    role === 'node' ? [ended[p], life > 1 ? history.process.indexOf(p) : -1] : [],
  );
  return rows.filter((row) => row >= 0 && (done < 0 || row < done)).sort((a, b) => a - b)[0] ?? -1;
}

/** Row at which a node began again that the system does not promise to bring back with all that it knew, or -1. */
export function firstReturnOf({ header, processes, process }: History, node: string): number {
  const again = processes.findIndex(({ participant, life }) => participant === node && life > 1);
  return header.spec.tolerates.crashes || again < 0 ? -1 : process.indexOf(again);
}

/** The reason to give for what comes after it. */
export function whyLifeEnd(history: History, row: number): string {
  const { participant } = history.processes[history.process[row]];
  return `a life of ${participant} ended or began again (event ${row}), which ${history.header.system} does not promise to withstand`;
}

/**
 * Where a node may first have forgotten what it was to remember, through no mistake of its own, and why; undefined:
 * nowhere. No system promises to withstand bits that turn over on a disk.
 */
export function firstForgetting(history: History): { row: number; why: string } | undefined {
  const end = firstLifeEnd(history);
  const flipped = history.kind.indexOf(history.kindOf('disk', 'flipped'));
  if (flipped >= 0 && (end < 0 || flipped < end)) {
    const { participant } = history.processes[history.process[flipped]];
    return { row: flipped, why: `a bit turned over on the disk of ${participant} (event ${flipped})` };
  }
  return end < 0 ? undefined : { row: end, why: whyLifeEnd(history, end) };
}

/** Why transactions may be in doubt for ever: a group without a majority of living nodes decides nothing any more. */
export function whyBlocked(history: History): ['precondition', string] | undefined {
  const { names, nodes } = holdersOf(history.header);
  const course = runCourse(history);
  const end = Math.max(course.settled, course.unsettled);
  const isDown = new Map<string, boolean>();
  for (const [process, { participant }] of history.processes.entries())
    isDown.set(participant, !isAlive(history, process, end));
  const group = nodes.findIndex((members) => members.filter((node) => isDown.get(node)).length * 2 >= members.length);
  if (group < 0) return undefined;
  return [
    'precondition',
    `at the end ${names[group] || 'the system'} has no majority of living nodes, and decides nothing`,
  ];
}
