/**
 * An unmodified program has no events for its critical sections, so the user's patterns pick printed lines that stand for request,
 * enter and leave. Those lines were not written for that, and a correct lock can then seem broken. This file recognizes three cases:
 *
 *     a step is printed several times                       findRepeatedLines
 *     "enter" is printed before the lock is granted         whyEnterMayBeEarly
 *     "leave" is printed after the lock is released         whyLeaveMayBeLate
 *
 * The last two rest on timing. Suppose that the work takes 10 ms, and "enter" is printed before the wait:
 *
 *     p1   enter at 0 ms, leave at 10 ms
 *     p2   enter at 1 ms, leave at 20 ms
 *
 * The sections overlap. But p2 takes twice as long as p1, and leaves one whole turn after it, so it seems to have waited. Without a
 * lock, it would have left at 11 ms. Such an overlap is not reported as a violation.
 */

import { findFaultKind } from '../../src/history/fault-kinds.js';
import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { readNamedField } from '../../src/history/rename.js';
import { firstAbove } from '../../src/support/numbers.js';
import type { FindingsBuilder } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { requestsByServerOf } from '../evidence/availability/node-answers.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { faultInstancesOf } from '../evidence/faults/fault-impact.js';
import type { MemberEvent } from '../evidence/members/member-events.js';
import { isPrintedEvent, memberEvidenceOf } from '../evidence/members/member-order.js';
import { allowsOverlap, type Crowd } from './capacity.js';
import type { CriticalSection } from './sections.js';

const kindOf = ({ body }: MemberEvent) => String(body!.kind);

export interface SectionOverlap {
  first: CriticalSection;
  second: CriticalSection;
  /** Set if some sections may overlap. The overlaps of one crowd are a violation only together. */
  crowd?: Crowd;
}

/**
 * A program may print a step once for each peer. Returns the lines to skip, so that each section is as short as they allow:
 * from its last enter to its first leave. A run is a series of lines of one kind, so "enter enter leave leave leave" has two runs.
 */
export function findRepeatedLines(
  { history, qualify, unjudged }: FindingsBuilder,
  spec: MutualExclusionSpec,
): Set<number> {
  const { request, enter, leave, key = '' } = spec;
  const lines = [...(memberEvidenceOf(history)?.events.values() ?? [])].filter(
    (event) => event.isPrinted && [request, enter, leave].includes(kindOf(event)),
  );
  const skipped = new Set<number>();
  function skip(repeats: readonly MemberEvent[], kept: 'first' | 'last'): void {
    for (const { row } of repeats) skipped.add(row);
    if (repeats.length > 0)
      qualify(
        `the pattern for "${kindOf(repeats[0])}" matches several lines in a row, so only the ${kept} of them counts`,
      );
  }
  // A user is one incarnation of a member at one lock.
  const userOf = ({ member, life, body }: MemberEvent) => `${member} ${life} ${readNamedField(body, key)}`;
  const linesByUser = [...Map.groupBy(lines, userOf).values()];
  const runsByUser = linesByUser.map((own) => splitIntoRuns(own.filter((line) => kindOf(line) !== request)));
  // The end of the history may cut a member's last run short.
  const wholeRuns = runsByUser.flatMap((runs) => runs.slice(0, -1));
  const isAlwaysRepeated = (kind: string | undefined) =>
    wholeRuns.every((run) => kindOf(run[0]) !== kind || run.length > 1);
  const isEnterAlwaysRepeated = isAlwaysRepeated(enter);
  const isLeaveAlwaysRepeated = isAlwaysRepeated(leave);

  /** Keeps one line of a run. If only some runs repeat, a line of the other kind may have been missed between the repeats. */
  function shortenRun(run: readonly MemberEvent[]): void {
    if (run.length === 1) return;
    const kind = kindOf(run[0]);
    if (kind === leave) skip(run.slice(1), 'first');
    else skip(run.slice(0, -1), 'last');
    if (kind === enter && !isEnterAlwaysRepeated)
      unjudged('physical-overlap', 'ambiguous', describeUnreadLeave(run[0].member, run[0].row));
    if (kind === leave && !isLeaveAlwaysRepeated)
      unjudged('physical-overlap', 'ambiguous', describeUnreadEnter(run[1]));
  }

  for (const [user, own] of linesByUser.entries()) {
    const ofKind = (kind: string | undefined) => own.filter((line) => kindOf(line) === kind);
    // If each enter has its leave, repeated enters are threads of one member that were inside together. They all count.
    const hasLeaveForEachEnter = ofKind(enter).length === ofKind(leave).length;
    if (!hasLeaveForEachEnter || isEnterAlwaysRepeated) for (const run of runsByUser[user]) shortenRun(run);

    // Successive requests may be distinct ones. They count as repeats only if there are at least two for each section.
    const sectionCount = ofKind(enter).filter(({ row }) => !skipped.has(row)).length;
    if (ofKind(request).length < 2 * sectionCount) continue;
    for (const run of splitIntoRuns(own)) if (kindOf(run[0]) === request) skip(run.slice(1), 'first');
  }
  return skipped;
}

/** Groups consecutive events of one kind. */
function splitIntoRuns(events: readonly MemberEvent[]): MemberEvent[][] {
  const runs: MemberEvent[][] = [];
  for (const event of events)
    if (runs.length > 0 && kindOf(runs.at(-1)![0]) === kindOf(event)) runs.at(-1)!.push(event);
    else runs.push([event]);
  return runs;
}

function describeUnreadEnter({ member, row }: MemberEvent): string {
  return `no printed line shows that ${member} entered the critical section that it left at event ${row}. Unless it skipped the lock, match its other way to enter, or let the pattern for leaving match one line of each section`;
}

export function describeUnreadLeave(member: string, row: number): string {
  return `no printed line shows that ${member} finished the critical section of event ${row}. If it can end in another way, such as a refusal, match that line too`;
}

/** A missing line shows that a member is stuck only if some client was kept waiting too. */
export function mayHaveFinishedUnread(history: History, row: number): boolean {
  const { ending, end } = clientOperationsOf(history);
  const hasNoWaitingClient = () => ending.every((one, i) => one === ENDED_OK || (end[i] >= 0 && end[i] < row));
  return isPrintedEvent(history, row) && hasNoWaitingClient();
}

/** Whether the holder had worked alone, and had begun to release the lock, by the time that the next member entered. */
export function isPrintedHandover(history: History, { first, second }: SectionOverlap): boolean {
  const leave = memberEvidenceOf(history)?.events.get(first.left!);
  if (history.header.host !== 'sim' || !leave?.isPrinted) return false;
  const { time } = history;
  // `notBefore` is the earliest time at which the action behind the line may have happened.
  const hasWorked = leave.notBefore - time[first.entered!] > MIN_WORK;
  const mayHaveReleased = leave.notBefore <= time[second.entered!];
  return hasWorked && mayHaveReleased;
}

export function noteInstantSections(
  { history, miss, warn }: FindingsBuilder,
  sections: readonly CriticalSection[],
): void {
  const closed = sections.filter(({ left }) => isPrintedEvent(history, left!));
  if (closed.length === 0 || closed.some(({ entered, left }) => history.time[left!] !== history.time[entered!])) return;
  const why =
    'each critical section was printed in one instant, so an overlap could hardly show. Match lines that enclose its work';
  warn(why);
  miss({ why, settings: { workload: {} } });
}

/** In ns. A shorter time may pass between any two statements. */
const MIN_WORK = 5e6;
/**
 * The least part of the shortest section that counts as one member's turn. A member that has waited needs only the release and its
 * work, which is about half as long as asking and working, or more.
 */
const MIN_TURN_SHARE = 0.3;
/** A time must exceed the usual one by this factor to show a wait. */
const MIN_STRETCH = 1.1;

/** The injected pauses, in the order in which they began. */
const pausesOf = oncePerHistory((history) =>
  faultInstancesOf(history).filter(({ kind }) => findFaultKind(kind)?.stops === 'pause'),
);

/**
 * Returns the ns between two events during which none of these members was paused. An injected pause is neither work nor a wait for the
 * lock, so it explains no overlap.
 */
function measureUnpaused(history: History, members: readonly string[], from: number, to: number): number {
  const { time } = history;
  let unpaused = time[to] - time[from];
  let countedUntil = from;
  for (const { options, begin, end } of pausesOf(history)) {
    const start = Math.max(begin, countedUntil);
    const stop = Math.min(end, to);
    if (start >= stop || !members.some((member) => [options.nodes].flat().includes(member))) continue;
    unpaused -= time[stop] - time[start];
    countedUntil = stop;
  }
  return unpaused;
}

function measureSection(history: History, { node, entered, left }: CriticalSection): number {
  return measureUnpaused(history, [node], entered!, left!);
}

/**
 * If the line for entering is printed before the wait for the lock, sections overlap although the members take turns. They then
 * leave well apart, and those that had to wait last longer than all others. Without a lock, neither is so.
 */
export function whyEnterMayBeEarly(
  history: History,
  sections: readonly CriticalSection[],
  overlaps: readonly SectionOverlap[],
): string | undefined {
  const { time } = history;
  const lengthOf = (section: CriticalSection) => measureSection(history, section);

  // 1. Measure the sections that cannot have waited, because nobody else left during them.
  const closed = sections.filter(({ entered, left }) => left !== undefined && isPrintedEvent(history, entered!));
  const leaves = closed.map(({ left }) => left!).sort((a, b) => a - b);
  const isNextToLeave = ({ entered, left }: CriticalSection) => leaves[firstAbove(leaves, entered!)] === left;
  const usualLengths = closed
    .filter(isNextToLeave)
    .map(lengthOf)
    .sort((a, b) => a - b);
  const shortest = usualLengths[0];
  const longest = usualLengths.at(-1)!;

  // 2. The members of each overlap must leave at least a turn apart.
  const pairs = overlaps
    .filter(({ first, second }) => first.left !== undefined && second.left !== undefined)
    .map(({ first, second }) => [first, second].sort((a, b) => a.left! - b.left!));
  const takeTurns = pairs.every(([a, b]) => time[b.left!] - time[a.left!] >= MIN_TURN_SHARE * shortest);
  if (!takeTurns) return undefined;

  // 3. In most overlaps, the section that ends later must be unusually long.
  const stretched = pairs.filter(([, later]) => lengthOf(later) > MIN_STRETCH * longest);
  if (2 * stretched.length <= pairs.length) return undefined;
  const [[earlier, later]] = stretched;
  return `the sections of ${earlier.node} and ${later.node} overlap, but ${later.node} seems to have waited for its turn after event ${later.entered}. The pattern for "${history.header.spec.mutualExclusion!.enter}" may be too early: match a line that is printed after the lock is granted`;
}

/**
 * If the line for leaving follows the release and a sleep, only the end of a section overlaps the next, whose member was kept
 * waiting until then. A broken lock lets a rival in at any point, and without a wait.
 */
export function whyLeaveMayBeLate(
  history: History,
  sections: readonly CriticalSection[],
  overlaps: readonly SectionOverlap[],
): string | undefined {
  const waitStarts = findWaitStarts(history, sections);

  // 1. Each holder must have been alone for a turn before its rival entered.
  const closed = sections.filter(({ left }) => isPrintedEvent(history, left!));
  const shortest = closed.reduce((min, section) => Math.min(min, measureSection(history, section)), Infinity);
  const turn = Math.max(MIN_WORK, MIN_TURN_SHARE * shortest);
  const timeAloneOf = ({ first, second }: SectionOverlap) =>
    measureUnpaused(history, [first.node], first.entered!, second.entered!);
  if (overlaps.some((overlap) => timeAloneOf(overlap) < turn)) return undefined;

  // 2. A section without a line for leaving is not among `overlaps`, so test the same on successive lines for entering. Those are
  // rivals only if there is a single exclusive lock, and a section has one such line.
  const { time, process } = history;
  const enters = rowsOfKind(history, 'node', history.header.spec.mutualExclusion!.enter);
  const hasOneEnterEach = enters.length < 2 * waitStarts.size;
  const hasOneLock = sections.every(({ lock }) => lock === '') && !allowsOverlap(history.header.spec.mutualExclusion!);
  const followsRivalTooSoon = (row: number, i: number) =>
    i > 0 && process[row] !== process[enters[i - 1]] && time[row] - time[enters[i - 1]] < turn;
  if (hasOneEnterEach && hasOneLock && enters.some(followsRivalTooSoon)) return undefined;

  // 3. At least half of the rivals must have waited clearly longer than the shortest wait.
  const waitOf = (section: CriticalSection, holder = section.node) =>
    measureUnpaused(history, [section.node, holder], waitStarts.get(section)!, section.entered!);
  const shortestWait = [...waitStarts.keys()].reduce((min, section) => Math.min(min, waitOf(section)), Infinity);
  // A paused holder releases nothing, so a member that got in during its pause has not waited for a release in that time.
  const delayed = overlaps.filter(
    ({ first, second }) => waitOf(second, first.node) > MIN_STRETCH * shortestWait + MIN_WORK,
  );
  if (2 * delayed.length < overlaps.length) return undefined;
  const [{ first, second }] = delayed;
  return `${second.node} waited for the lock, and entered shortly before ${first.node} printed that it left (event ${second.entered}). Either the lock is released too early, or the pattern for "${history.header.spec.mutualExclusion!.leave}" is too late: match a line that is printed before the release`;
}

/** Without a line for the request, a wait begins with the client's request or the member's previous section. */
function findWaitStarts(history: History, sections: readonly CriticalSection[]): Map<CriticalSection, number> {
  const { invoke } = clientOperationsOf(history);
  const starts = new Map<CriticalSection, number>();
  for (const [node, own] of Map.groupBy(sections, ({ node }) => node)) {
    const requests = (requestsByServerOf(history).get(node) ?? []).map((i) => invoke[i]);
    for (const [i, section] of own.entries()) {
      const { entered, requested } = section;
      if (entered === undefined) continue;
      const lastClientRequest = requests[firstAbove(requests, entered) - 1] ?? 0;
      const previousLeave = own[i - 1]?.left ?? 0;
      starts.set(section, requested ?? Math.max(lastClientRequest, previousLeave));
    }
  }
  return starts;
}
