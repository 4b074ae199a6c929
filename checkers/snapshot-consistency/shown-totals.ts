/**
 * A snapshot is shown in replies, events or printed lines: a state for each node, and the money in the channels. It is whole if it
 * has as many states as there are nodes, and right if it also adds up to the initial total.
 *
 * A wrong total is not yet a violation, because the snapshot may have been read incompletely. Suppose that two members began with
 * 10 each, and show the states 7 and 10 but no channel. The missing 3 is a violation only if none of these explains it:
 *
 * - A fault interrupted the snapshot, or the system does not tolerate a fault that occurred.
 * - The run ended while a channel was still being recorded.
 * - The channel's line was missed by its pattern, or counted for another snapshot (`findDoubt`).
 */

import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import {
  addExact,
  type ExactNumber,
  isBelow,
  isNegative,
  isPositive,
  negateExact,
  subtractExact,
  sumExact,
} from '../../src/support/exact-numbers.js';
import { firstAbove, sum } from '../../src/support/numbers.js';
import { truncateText } from '../../src/support/text/format-text.js';
import type { Findings } from '../base/checker.js';
import { createFindings, type FindingsBuilder, step } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { findUntoleratedFault, NOT_SETTLED } from '../evidence/faults/preconditions.js';
import { warnStillActive } from '../evidence/members/member-order.js';
import { findNearMiss } from '../evidence/members/member-output.js';
import { describeOverdueSnapshot } from './completion.js';
import { checkShownCut } from './cut.js';
import { isSnapshotRequest } from './names.js';
import { mayBeInterrupted } from './self-started.js';
import { formatSnapshot, type ShownPart, type ShownSnapshot } from './shown-snapshots.js';
import { wasMoneyMoving } from './timelines.js';

const totalOf = (parts: readonly ShownPart[]) => sumExact(parts.map(({ amount }) => amount));
const rowsOf = (parts: readonly ShownPart[]) => parts.map(({ row }) => row);
const countChannels = ({ channels }: ShownSnapshot) => new Set(channels.map(({ place }) => place)).size;
const latestBeginningOf = (snapshots: readonly ShownSnapshot[]) =>
  snapshots.reduce((latest, one) => Math.max(latest, spanOf(one).first), -1);

/** A line may show one message of a channel, or all of them so far. */
const CHANNEL_STYLES: ((channels: ShownPart[]) => ShownPart[])[] = [
  (channels) => channels,
  (channels) => [...new Map(channels.map((part) => [part.place, part])).values()],
];

/**
 * Checks that each snapshot contains all the money, which needs neither the messages nor the order of the lines. If the history
 * shows the transfers, it also checks the cut of each snapshot that does.
 */
export function checkShownTotals(history: History, snapshots: readonly ShownSnapshot[]): Findings {
  const { nodes, accounts } = history.header;
  const findings = createFindings(history);
  const initial = sumExact(nodes.map((node) => accounts[node]));
  const untolerated = findUntoleratedFault(history);
  const whole = snapshots.filter(({ states }) => states.length === nodes.length);
  // The program's style is unknown, so take the one that leaves the fewest snapshots wrong.
  const [{ select, wrong }] = CHANNEL_STYLES.map((select) => ({
    select,
    wrong: whole.filter(({ states, channels }) => totalOf([...states, ...select(channels)]) !== initial),
  })).sort((a, b) => a.wrong.length - b.wrong.length);
  const inFlight = (channels: ShownPart[]) => totalOf(select(channels));
  const right = [...new Set(whole).difference(new Set(wrong))];
  const latestWhole = latestBeginningOf(whole);
  // The messages of members may be in flight unseen, so only a line for every channel shows that their snapshot has completed.
  const { recordsPeerMessages } = traitsOf(history.header.spec);
  const latestComplete = latestBeginningOf(
    right.filter((one) => recordsPeerMessages || countChannels(one) === nodes.length * (nodes.length - 1)),
  );
  let checked = right.length;

  for (const snapshot of [...wrong, ...snapshots.filter(({ states }) => states.length !== nodes.length)]) {
    const { states, channels, isReturned } = snapshot;
    const { last } = spanOf(snapshot);
    const title = formatSnapshot(snapshot);
    const total = addExact(totalOf(states), inFlight(channels));
    const isWhole = states.length === nodes.length;
    const lacksParts = isWhole ? isBelow(total, initial) : states.length < nodes.length;
    if (lacksParts && mayBeInterrupted(history, last, latestComplete > last)) continue;
    const mayGrow = !isReturned && lacksParts && (!isWhole || mayStillRecord(history, snapshot));
    const unfinished = mayGrow ? whyMayBeUnfinished(history) : undefined;
    const overdue = unfinished && describeOverdueSnapshot(history, title, last);
    const doubt = findDoubt(history, snapshot, snapshots, subtractExact(total, initial));
    if (untolerated !== undefined && (untolerated.row < last || isBelow(total, initial)))
      findings.unjudged('total', 'precondition', untolerated.why);
    else if (unfinished !== undefined && overdue === undefined && !isWhole && latestWhole <= last)
      findings.qualify(unfinished);
    else if (overdue !== undefined) findings.unjudged('total', 'incomplete-history', overdue, 'unfinished');
    else if (doubt !== undefined) findings.unjudged('total', 'ambiguous', `${title} ${doubt}`);
    else if (unfinished !== undefined) findings.unjudged('total', 'ambiguous', unfinished);
    else {
      checked++;
      const assumption = isReturned || isBelow(initial, total) ? '' : formatEmptyChannels(history, channels);
      findings.violation(
        'total',
        `the states and channels of ${title} add up to ${total}. Expected the initial total, ${initial}.${assumption}`,
        step(`the states are ${states.map(({ amount }) => amount).join(' + ')}`, ...rowsOf(states)),
        step(`the channels hold ${inFlight(channels)}`, ...rowsOf(channels)),
      );
    }
  }
  if (showsOnlyInitialState(history, whole))
    findings.unjudged(
      'state',
      'ambiguous',
      'every snapshot shows the initial balances, although money had moved before',
    );
  const crossed = whole.flatMap(({ channels }) => channels).filter(({ amount }) => isPositive(amount)).length;
  if (checked > 0 && crossed === 0 && !hasDrainedChannels(history, whole)) noteEmptyChannels(findings);
  for (const snapshot of right)
    if (!checkShownCut(findings, { ...snapshot, channels: select(snapshot.channels) }))
      findings.qualify(
        'the snapshots were checked by their totals, so a wrong cut with the right total goes unnoticed',
      );
  return findings.done({ snapshots: checked, records: sum(snapshots.map(({ states }) => states.length)), crossed });
}

function formatEmptyChannels({ header }: History, channels: readonly ShownPart[]): string {
  const { channel } = header.spec.snapshots!;
  const shown = new Set(channels.map(({ place }) => place));
  const showsAll = header.nodes.every((from) => header.nodes.every((to) => from === to || shown.has(`${from} ${to}`)));
  if (showsAll) return '';
  return channel === undefined
    ? ' The system file has no snapshots.channel, so the channels must be empty when the nodes record their states.'
    : ` This assumes that a channel without a "${channel}" event was recorded as empty.`;
}

/**
 * An algorithm that stops the world never has money in its channels. It is at risk if a transfer is in flight when a snapshot begins,
 * which is at the last request before it, or else at some time since the previous one.
 */
function hasDrainedChannels(history: History, snapshots: readonly ShownSnapshot[]): boolean {
  const { marker, channel } = history.header.spec.snapshots!;
  if ((marker ?? channel) !== undefined) return false;
  const requests = clientOperationsOf(history).invoke.filter((_, i) => isSnapshotRequest(history, i));
  return snapshots.some((snapshot, i) => {
    const { first, last } = spanOf(snapshot);
    const previous = i === 0 ? -1 : spanOf(snapshots[i - 1]).last;
    return wasMoneyMoving(history, snapshot.requested ?? requests[firstAbove(requests, first) - 1] ?? previous, last);
  });
}

function whyMayBeUnfinished(history: History): string | undefined {
  const incomplete = 'a snapshot was incomplete';
  if (!traitsOf(history.header.spec).recordsPeerMessages)
    return warnStillActive(history, history.length - 1, incomplete);
  return runMilestonesOf(history).settled < 0 ? `${incomplete}, and ${NOT_SETTLED}` : undefined;
}

/** The keys of a scenario that keep transfers in flight. */
export const BUSY_CHANNELS = { nodes: 2, workload: { clients: 3, think: '0ms' }, network: { delay: '100ms' } };

/** A snapshot of a system at rest is consistent however it is taken. */
export function noteEmptyChannels({ warn, miss }: FindingsBuilder): void {
  const why = 'no transfer was in flight across any cut, so channel recording was not exercised';
  warn(why);
  miss({ why, settings: BUSY_CHANNELS });
}

function spanOf({ states, channels }: ShownSnapshot) {
  const rows = rowsOf([...states, ...channels]);
  return { first: Math.min(...rows), last: Math.max(...rows) };
}

/** Members that print their own parts close the channels about one round of markers after the last state. */
function mayStillRecord({ time, length, header }: History, snapshot: ShownSnapshot): boolean {
  if (header.spec.snapshots!.channel === undefined) return false;
  const { states } = snapshot;
  if (states.every(({ member }) => member === states[0].member)) return false;
  if (countChannels(snapshot) === states.length * (states.length - 1)) return false;
  const { first, last } = spanOf(snapshot);
  return time[length - 1] - time[last] < 2 * (time[last] - time[first]);
}

/** Without `channel`, either the channels are empty or the reply to `begin` has them. Only a reply shows which. */
const whyReplyMayHaveChannelsOf = oncePerHistory((history): string | undefined => {
  const { begin, channel } = history.header.spec.snapshots!;
  if (begin === undefined || channel !== undefined) return undefined;
  const { ending, result } = clientOperationsOf(history);
  const replies = [...ending.keys()].filter((i) => ending[i] === ENDED_OK && isSnapshotRequest(history, i)).map(result);
  if (replies.length === 0) return `but no reply to "${begin}" came, which might have shown money in flight`;
  const mayBeMoney = ([name, value]: [string, unknown]) =>
    name !== 'snapshot' && name !== 'balances' && typeof value !== 'string' && typeof value !== 'boolean';
  const [field] = replies.flatMap(Object.entries).find(mayBeMoney) ?? [];
  return (
    field &&
    `but the field "${field}" of the reply to "${begin}" may show money in flight. Return both "balances" and "channels", even if those are empty, or map them with "rename"`
  );
});

/** Explains why a wrong total may be due to how the snapshot was read. The text follows the snapshot's name. */
function findDoubt(history: History, snapshot: ShownSnapshot, all: readonly ShownSnapshot[], excess: ExactNumber) {
  const { nodes, spec } = history.header;
  const { states, isGuessed, isReturned } = snapshot;
  const isOfNodes = traitsOf(spec).recordsPeerMessages;
  if (states.length !== nodes.length && isOfNodes)
    return `shows the states of ${states.length} of ${nodes.length} nodes`;
  if (states.length !== nodes.length)
    return `shows the states of ${states.length} of ${nodes.length} members. If one member prints them all, add the group "account" to the pattern`;
  const unread = [...states, ...snapshot.channels].find(({ amount }) => Number.isNaN(amount));
  if (unread !== undefined)
    return `cannot be added up: ${unread.member} showed ${truncateText(JSON.stringify(unread.value) ?? 'no value', 80)} (event ${unread.row}). Each 'balance' must be a number, and each 'amount' a number, a list of numbers or a map of such lists`;
  const unreadChannels = isNegative(excess) && !isReturned ? whyReplyMayHaveChannelsOf(history) : undefined;
  if (unreadChannels !== undefined) return `lacks ${negateExact(excess)}, ${unreadChannels}`;
  const { first, last } = spanOf(snapshot);
  const { invoke } = clientOperationsOf(history);
  const requested = invoke.filter((row, i) => row < last && isSnapshotRequest(history, i)).length;
  const others = all.filter((other) => other !== snapshot).map(spanOf);
  const isAlone =
    others.every((other) => other.last < first || other.first > last) &&
    requested <= others.filter((other) => other.last < first).length + 1;
  // Money that is missing from one snapshot may have been counted for another.
  const initial = sumExact(nodes.map((node) => history.header.accounts[node]));
  const cancelsOut =
    sumExact(all.map((one) => subtractExact(totalOf([...one.states, ...one.channels]), initial))) === 0;
  if (isGuessed && (cancelsOut || (!isAlone && all.some((one) => one.states.length !== nodes.length))))
    return isOfNodes
      ? 'has a wrong total, but its events may belong to another snapshot. Give each a field "snapshot" that distinguishes them'
      : 'has a wrong total, but its lines may belong to another snapshot. Give each pattern a group "snapshot" that distinguishes them, or let the adapter take one snapshot at a time';
  const showsEmptyChannels = all.some(({ channels }) => channels.some(({ amount }) => amount === 0));
  if (
    !isOfNodes &&
    isNegative(excess) &&
    showsEmptyChannels &&
    all.some((other) => countChannels(other) === nodes.length * (nodes.length - 1)) &&
    countChannels(snapshot) < nodes.length * (nodes.length - 1)
  )
    return `lacks ${negateExact(excess)}, but unlike others it has no line for some channels. They were never closed, or the pattern misses their lines`;
  const { channel } = spec.snapshots!;
  const missed =
    isNegative(excess) && !isReturned && !isOfNodes && channel ? findNearMiss(history, channel) : undefined;
  return (
    missed &&
    `lacks ${negateExact(excess)}, but the pattern for its channels never matched. Let it match "${missed}", if that line shows one`
  );
}

/** The initial balances always have the right total. */
function showsOnlyInitialState(history: History, snapshots: readonly ShownSnapshot[]): boolean {
  const { nodes, accounts } = history.header;
  const isInitial = ({ place, amount }: ShownPart, i: number) => amount === (accounts[place] ?? accounts[nodes[i]]);
  if (snapshots.length === 0 || !snapshots.every(({ states }) => states.every(isInitial))) return false;
  const { invoke, end, args, result } = clientOperationsOf(history);
  const request = invoke.filter((_, i) => isSnapshotRequest(history, i))[snapshots.length - 1];
  const earlier = [...invoke.keys()]
    .filter((i) => end[i] < request && end[i] >= 0 && result(i).result === 'applied')
    .map((i) => args(i));
  // Some node had gained money from the transfers that completed before the last snapshot was requested.
  return nodes.some(
    (node) =>
      Number(
        sumExact(earlier.map(({ at, to, amount }) => Number(amount) * (Number(to === node) - Number(at === node)))),
      ) > 0,
  );
}
