/**
 * A request is lost if its node never replies, not even late. An election or a stall of the machine loses the requests of one
 * moment, however many they are. A node that hangs on some requests loses one, serves others, and loses one again. So losses
 * are counted by occasions, which no limit of a scenario can reduce without making the waits long.
 */

import { TIMED_OUT } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from '../calls/operations.js';
import { clientRepliesOf } from '../calls/replies.js';
import { rowsOfKind } from '../events/event-index.js';
import { runMilestonesOf } from '../events/incarnations.js';
import { faultInstancesOf } from '../faults/fault-impact.js';
import { faultLookupOf, hasFaultOrLoss } from '../faults/fault-lookup.js';
import type { FaultInstance } from '../faults/fault-touch.js';
import { requestsByNodeOf } from './node-answers.js';
import { BRIEF_RECOVERY, LONG_SILENCE, MIN_LOSS_OCCASIONS } from './thresholds.js';

/** Returns the requests that one node kept losing while it served others, if no fault explains that. */
export function findRecurringLosses(history: History, isExpected: (operation: number) => boolean): number[] {
  const { invoke, end, ending, isHarness } = clientOperationsOf(history);
  const isLost = createLossTest(history);
  const faultBegins = rowsOfKind(history, 'fault', 'begin');
  const waitOf = (i: number) => history.time[end[i]] - history.time[invoke[i]];
  for (const [node, sent] of requestsByNodeOf(history)) {
    const lost = sent.filter((i) => !isHarness(i) && isLost(i) && !isExpected(i) && !isExplained(history, node, i));
    const served = sent.filter((i) => ending[i] === ENDED_OK && !isHarness(i));
    // Each fault may cause an election of its own.
    for (const losses of Map.groupBy(lost, (i) => firstAbove(faultBegins, invoke[i])).values()) {
      // An occasion has the losses between two requests that the node served.
      const occasions = [...Map.groupBy(losses, (i) => firstAbove(served, i))];
      // Before its first result, a node may still be starting.
      const firsts = occasions.flatMap(([servedBefore, [first]]) => (servedBefore > 0 ? first : []));
      const separate = listConsecutive(history, firsts);
      const isLong = separate.some((i) => waitOf(i) >= LONG_SILENCE && !hasFaultOrLoss(history, -1, end[i]));
      const isFrequent =
        separate.length >= MIN_LOSS_OCCASIONS && !separate.every((i) => mayBeAftermath(history, node, i));
      if (isFrequent || isLong) return losses;
    }
  }
  return [];
}

/**
 * Returns the requests that a member left unanswered although it had served another, and that no fault can have affected. It may
 * only be slow. A fault may have lasting effects, except for a pause or a delay where no member has a peer to hold an election with.
 */
export function listIgnoredByMembers(history: History): number[] {
  if (!traitsOf(history.header.spec).hasAdapterErrors) return [];
  const { invoke, end, ending, isHarness, isGiven } = clientOperationsOf(history);
  const isLost = createLossTest(history);
  const { nodes, spec } = history.header;
  const faults = faultInstancesOf(history);
  const hasNoPeers = nodes.length === 1 && (spec.members?.others.length ?? 0) <= 1;
  const areFaultsPassing = hasNoPeers && faults.length > 0 && faults.every(onlyDelays);
  return [...requestsByNodeOf(history)].flatMap(([node, sent]) => {
    const served = sent.filter((i) => ending[i] === ENDED_OK);
    function isUndisturbed(i: number): boolean {
      let place = firstAbove(served, i) - 1;
      while (place >= 0 && end[served[place]] >= invoke[i]) place--;
      const last = served[place];
      if (last === undefined || isExplained(history, node, i)) return false;
      return !faultLookupOf(history)(areFaultsPassing ? invoke[last] : -1, end[i]) && !mayBeAftermath(history, node, i);
    }
    return sent.filter((i) => !isHarness(i) && !isGiven(i) && isLost(i) && isUndisturbed(i));
  });
}

/** An adapter gives up on its member, so a late reply of a member is never seen. */
function createLossTest(history: History): (operation: number) => boolean {
  if (traitsOf(history.header.spec).hasAdapterErrors) {
    const classes = operationClassesOf(history);
    return (i) => classes[i].reply?.[TIMED_OUT] === true && !classes[i].isDeclared;
  }
  const { ending } = clientOperationsOf(history);
  const replied = new Set(clientRepliesOf(history).map(({ operation }) => operation));
  return (i) => ending[i] === ENDED_INFO && !replied.has(i);
}

function isExplained(history: History, node: string, operation: number): boolean {
  const { invoke, end } = clientOperationsOf(history);
  const { spec, scenario } = history.header;
  const from = invoke[operation];
  const to = end[operation];
  if (!traitsOf(spec).hasAdapterErrors) return hasFaultOrLoss(history, from, to) && !isOnlyDelayed(history, node, to);
  // The history does not show the packets that a lossy network drops.
  return Object(Object(scenario).network).loss > 0 || hasFaultOrLoss(history, from, to);
}

/**
 * Shortly after a fault, a member may lose a request on each connection that has silently died. A pause or a delay kills none, and
 * the member's own crash takes its connections with it.
 */
function mayBeAftermath(history: History, node: string, operation: number): boolean {
  if (!traitsOf(history.header.spec).hasAdapterErrors) return false;
  const { invoke, end } = clientOperationsOf(history);
  const faults = faultInstancesOf(history);
  const leavesNone = (fault: FaultInstance) =>
    onlyDelays(fault) || (fault.kind === 'crash' && [fault.options.nodes].flat().every((one) => one === node));
  if (faults.length > 0 && faults.every(leavesNone)) return false;
  const since = firstAbove(history.time, history.time[invoke[operation]] - BRIEF_RECOVERY) - 1;
  return hasFaultOrLoss(history, since, end[operation]);
}

function onlyDelays({ kind }: FaultInstance): boolean {
  return kind === 'pause' || kind === 'delay';
}

/** A pause of another node loses nothing. It delays a reply, which is due once the pause has ended and the run has settled. */
function isOnlyDelayed(history: History, node: string, until: number): boolean {
  if (runMilestonesOf(history).settled < 0 || rowsOfKind(history, 'relay', 'drop').length > 0) return false;
  const firstPauses = firstPausesOf(history);
  return firstPauses !== undefined && (firstPauses.get(node) ?? Infinity) >= until;
}

/** The event at which each node was first paused. Undefined if the run has other faults too. */
const firstPausesOf = oncePerHistory((history) => {
  const faults = faultInstancesOf(history);
  if (faults.some(({ kind }) => kind !== 'pause')) return undefined;
  return new Map(
    faults.toReversed().flatMap(({ begin, options }) => [options.nodes].flat().map((node) => [node, begin])),
  );
});

/** Leaves out each operation that began before the previous one had ended. */
function listConsecutive(history: History, operations: readonly number[]): number[] {
  const { invoke, end } = clientOperationsOf(history);
  const kept: number[] = [];
  for (const i of operations) if (kept.length === 0 || invoke[i] > end[kept.at(-1)!]) kept.push(i);
  return kept;
}
