import type { Conditions } from '../../../src/history/fault-classes.js';
import { holdersOf } from '../../../src/history/groups.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { readPendingWork } from '../../../src/history/pending-work.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import type { UncheckedCode } from '../../base/verdict.js';
import { findGivenFailure } from '../calls/operations.js';
import { isAlive, runMilestonesOf } from '../events/incarnations.js';
import { findFirstOccurrence, hasOccurred } from './observed-conditions.js';

/**
 * Under a fault that it does not tolerate, a system must stay safe, but nothing that depends on delivery is required.
 */
const FAULT_DESCRIPTIONS: Record<keyof Conditions, string> = {
  loss: 'message loss',
  duplication: 'message duplication',
  reordering: 'message reordering',
  crashes: 'node crashes',
};

/** Returns those of the `conditions` that the system does not tolerate. */
export function listUntolerated({ spec, conditions }: Pick<Header, 'spec' | 'conditions'>): (keyof Conditions)[] {
  return (Object.keys(FAULT_DESCRIPTIONS) as (keyof Conditions)[]).filter(
    (what) => conditions[what] && !spec.tolerates[what],
  );
}

/** Describes the faults that occurred and that the system does not tolerate, with the first event that shows one. */
export function findUntoleratedFault(history: History): { row: number; why: string } | undefined {
  const untolerated = listUntolerated(history.header).filter((what) => hasOccurred(history, what));
  if (untolerated.length === 0) return undefined;
  const faults = untolerated.map((what) => FAULT_DESCRIPTIONS[what]);
  return {
    row: Math.min(...untolerated.map((what) => findFirstOccurrence(history, what))),
    why: `the scenario injects ${joinWithAnd(faults)}, which ${history.header.system} does not tolerate`,
  };
}

/** Formats the reason for not checking a rule after a fault that the system assumes never happens. */
export function formatBrokenAssumption({ system }: Header, what: string, row: number): string {
  return `${what} (event ${row}), and ${system} assumes that this never happens`;
}

export const NOT_SETTLED = 'the history does not show that the system settled';

/** Returns the reason why the final state cannot be checked, or undefined if it can. */
export function whyNoFinalState(
  history: History,
): [reason: 'precondition' | 'incomplete-history', why: string, code?: UncheckedCode] | undefined {
  const untolerated = findUntoleratedFault(history)?.why;
  if (untolerated !== undefined) return ['precondition', untolerated];
  if (findGivenFailure(history) !== undefined) return ['incomplete-history', 'a request of "given" failed'];
  if (readPendingWork(history)?.isPremature) return ['incomplete-history', 'the run ended before a redelivery was due'];
  return runMilestonesOf(history).settled === -1 ? ['incomplete-history', NOT_SETTLED, 'not-settled'] : undefined;
}

/**
 * Returns the first event before the end of the run at which a node stopped or restarted. From then on, any node's
 * behavior may be a consequence of the lost state. Returns -1 if there is none, or if the system tolerates crashes.
 */
export function firstUntoleratedCrash(history: History): number {
  if (history.header.spec.tolerates.crashes) return -1;
  const { ended, done } = runMilestonesOf(history);
  const rows = history.processes.flatMap(({ role, life }, p) =>
    role === 'node' ? [ended[p], life > 1 ? history.process.indexOf(p) : -1] : [],
  );
  return rows.filter((row) => row >= 0 && (done < 0 || row < done)).sort((a, b) => a - b)[0] ?? -1;
}

/** Returns the event at which the node first restarted, or -1 if it never did or the system tolerates crashes. */
export function firstUntoleratedRestart({ header, processes, process }: History, node: string): number {
  const restarted = processes.findIndex(({ participant, life }) => participant === node && life > 1);
  return header.spec.tolerates.crashes || restarted < 0 ? -1 : process.indexOf(restarted);
}

/** Formats the reason for not checking what follows the event returned by `firstUntoleratedCrash`. */
export function formatUntoleratedCrash(history: History, row: number): string {
  const { participant } = history.processes[history.process[row]];
  return `${participant} stopped or restarted (event ${row}), and ${history.header.system} does not tolerate crashes`;
}

/**
 * Returns the first event at which a correct node may have lost state, with a description: a crash that the system does
 * not tolerate, or disk corruption, which no system tolerates. Returns undefined if there is none.
 */
export function firstStateLoss(history: History): { row: number; why: string } | undefined {
  const end = firstUntoleratedCrash(history);
  const flipped = history.kind.indexOf(history.kindOf('disk', 'flipped'));
  if (flipped >= 0 && (end < 0 || flipped < end)) {
    const { participant } = history.processes[history.process[flipped]];
    const why = `a bit flipped on ${participant}'s disk (event ${flipped}), so even a correct node may have lost state`;
    return { row: flipped, why };
  }
  return end < 0 ? undefined : { row: end, why: formatUntoleratedCrash(history, end) };
}

/** Returns a reason if some cluster has no live majority at the end. Transactions may then stay undecided forever. */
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
    `${names[group] || 'the system'} has no live majority at the end of the run, so it cannot make progress`,
  ];
}
