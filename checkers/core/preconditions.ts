import { holdersOf } from '../../src/history/groups.js';
import type { Conditions, Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { isAlive, runMilestonesOf } from '../analysis/incarnations.js';

/** Faults that a system does not promise to withstand: beyond them it owes safety, and nothing that depends on delivery. */
const FAULT_DESCRIPTIONS: Record<keyof Conditions, string> = {
  loss: 'lose messages',
  duplication: 'repeat messages',
  reordering: 'let messages overtake',
  crashes: 'crash nodes',
};

/**
 * What the scenario's faults do that the system does not promise to withstand, as a reason why a rule is not judged;
 * undefined where nothing.
 */
export function whyFaultsNotTolerated({ spec, conditions, system }: Header): string | undefined {
  const untolerated = (Object.keys(FAULT_DESCRIPTIONS) as (keyof Conditions)[]).filter(
    (what) => conditions[what] && !spec.tolerates[what],
  );
  if (untolerated.length === 0) return undefined;
  return `the scenario's faults ${untolerated.map((what) => FAULT_DESCRIPTIONS[what]).join(' and ')}, which ${system} does not promise to withstand`;
}

/** Why what follows from a fault of the network or of a machine is not held against the nodes. */
export function formatBrokenAssumption({ system }: Header, what: string, row: number): string {
  return `${what} (event ${row}), and ${system} takes for granted that this does not happen`;
}

export const NOT_SETTLED = 'the history does not say that the system came to rest';

/** Why nothing can be said about the state at rest, if so. */
export function whyNoFinalState(history: History): ['precondition' | 'incomplete-history', string] | undefined {
  const untolerated = whyFaultsNotTolerated(history.header);
  if (untolerated !== undefined) return ['precondition', untolerated];
  return runMilestonesOf(history).settled === -1 ? ['incomplete-history', NOT_SETTLED] : undefined;
}

/**
 * Row of the first event at which a node's life ended before the run was done, or -1. From there on, what a node does or
 * leaves undone may follow from what another one has forgotten. -1 as well where the system promises to withstand that.
 */
export function firstUntoleratedCrash(history: History): number {
  if (history.header.spec.tolerates.crashes) return -1;
  const { ended, done } = runMilestonesOf(history);
  const rows = history.processes.flatMap(({ role, life }, p) =>
    role === 'node' ? [ended[p], life > 1 ? history.process.indexOf(p) : -1] : [],
  );
  return rows.filter((row) => row >= 0 && (done < 0 || row < done)).sort((a, b) => a - b)[0] ?? -1;
}

/** Row at which a node began again that the system does not promise to bring back with all that it knew, or -1. */
export function firstUntoleratedRestart({ header, processes, process }: History, node: string): number {
  const restarted = processes.findIndex(({ participant, life }) => participant === node && life > 1);
  return header.spec.tolerates.crashes || restarted < 0 ? -1 : process.indexOf(restarted);
}

/** The reason to give for what comes after it. */
export function formatUntoleratedCrash(history: History, row: number): string {
  const { participant } = history.processes[history.process[row]];
  return `a life of ${participant} ended or began again (event ${row}), which ${history.header.system} does not promise to withstand`;
}

/**
 * Where a node may first have forgotten what it was to remember, through no mistake of its own, and why; undefined:
 * nowhere. No system promises to withstand bits that turn over on a disk.
 */
export function firstStateLoss(history: History): { row: number; why: string } | undefined {
  const end = firstUntoleratedCrash(history);
  const flipped = history.kind.indexOf(history.kindOf('disk', 'flipped'));
  if (flipped >= 0 && (end < 0 || flipped < end)) {
    const { participant } = history.processes[history.process[flipped]];
    return { row: flipped, why: `a bit turned over on the disk of ${participant} (event ${flipped})` };
  }
  return end < 0 ? undefined : { row: end, why: formatUntoleratedCrash(history, end) };
}

/** Why transactions may be in doubt for ever: a group without a majority of living nodes decides nothing any more. */
export function whyNoQuorum(history: History): ['precondition', string] | undefined {
  const { names, nodes } = holdersOf(history.header);
  const milestones = runMilestonesOf(history);
  const end = Math.max(milestones.settled, milestones.unsettled);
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
