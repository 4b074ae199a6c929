/**
 * Reads critical sections from the nodes' local events. For each lock, a node must report request, enter and leave in that order:
 *
 *     event 3    n1 request     opens the section
 *     event 8    n1 enter
 *     event 12   n1 leave       {node: n1, request: 1, requested: 3, entered: 8, left: 12}
 *     event 15   n1 leave       a violation, because n1 is not inside
 *
 * If sections may overlap, a node may be inside several. A leave then ends the one with its `request`, or else the oldest.
 *
 * A program need not report every kind of event. If n1 never reports a request, its enter without one is no violation, and the rules
 * about requests are not checked. So `findUnreportedSectionEvents` runs first, and `createSectionReader` takes its result.
 */

import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { readNamedField } from '../../src/history/rename.js';
import { traitsOf } from '../../src/history/traits.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { nodesNeverReporting, nodesOmittingEvent } from '../evidence/events/omitted-events.js';
import { isAdapterEvent, isPrintedEvent } from '../evidence/members/member-order.js';
import { allowsOverlap, createModeReader, type Holder } from './capacity.js';

/**
 * One request for the critical section. `requested`, `entered` and `left` are events, absent if they never happened.
 */
export interface CriticalSection extends Holder {
  node: string;
  /** The JSON text of the lock's name, or empty if the system has one lock. */
  lock: string;
  request: number;
  requested?: number;
  entered?: number;
  left?: number;
  /** The Lamport timestamp that the node reported for the request, or NaN. */
  clock: number;
}

/** Returns the `lock` of the section that an event belongs to. */
export function lockAt(history: History, { key }: MutualExclusionSpec, row: number): string {
  return key === undefined ? '' : JSON.stringify(readNamedField(history.body(row), key) ?? null);
}

export function formatLock({ lock }: Pick<CriticalSection, 'lock'>): string {
  return lock === '' ? '' : ` of lock ${lock}`;
}

/** The rules that cannot be checked without each kind of local event. */
const RULES_NEEDING = {
  enter: [],
  request: ['request-order', 'stale-reply', 'request-enter-leave', 'stuck'],
  leave: ['overlap', 'physical-overlap', 'request-enter-leave', 'outside', 'stuck'],
};

/**
 * Returns for each kind of event the nodes that take that step without ever reporting it, and marks the affected rules as not
 * checked. Nodes that never report entering are excluded from the check.
 */
export function findUnreportedSectionEvents(findings: FindingsBuilder, spec: MutualExclusionSpec) {
  const { history } = findings;

  function findNodesOmitting(event: keyof typeof RULES_NEEDING): Set<string> {
    const kind = spec[event];
    if (kind === undefined) return new Set(history.header.nodes);
    const markUnchecked = (nodes: Set<string>, proof: string) => {
      if (nodes.size > 0) findings.lacksEvent(RULES_NEEDING[event], kind, `${[...nodes].join(', ')} ${proof}`);
      return nodes;
    };
    // A message is the best proof of a step. A release message shows that its sender has both entered and left.
    const message = event === 'request' ? spec.messages?.request : spec.messages?.release;
    if (message !== undefined) {
      const senders = nodesOmittingEvent(history, kind, { sent: [message] });
      return markUnchecked(senders, `sent ${message} but never reported the local event "${kind}"`);
    }
    // Without messages, a leave proves an enter, and an enter proves the other two steps.
    if (event === 'enter') return findNodesLeavingWithoutEnter(history, spec);
    const entering = findNodesEnteringWithout(history, spec, kind);
    return markUnchecked(entering, `reported "${spec.enter}" but never the local event "${kind}"`);
  }

  return {
    enter: findNodesOmitting('enter'),
    request: findNodesOmitting('request'),
    leave: findNodesOmitting('leave'),
  };
}

/** Returns the nodes that report leaving, and whose program never reports entering, at any node. */
function findNodesLeavingWithoutEnter(history: History, spec: MutualExclusionSpec): Set<string> {
  const neverLeaving = nodesOmittingEvent(history, spec.leave);
  return new Set([...nodesNeverReporting(history, spec.enter)].filter((node) => !neverLeaving.has(node)));
}

/** Returns the nodes that report entering, and whose program never reports `kind`, at any node. */
function findNodesEnteringWithout(history: History, spec: MutualExclusionSpec, kind: string): Set<string> {
  const neverEntering = nodesOmittingEvent(history, spec.enter);
  const neverReporting = nodesNeverReporting(history, kind);
  const nodes = history.processes.filter(({ role }) => role === 'node').map(({ participant }) => participant);
  return new Set(nodes.filter((node) => !neverEntering.has(node) && neverReporting.has(node)));
}

/**
 * Builds each incarnation's critical sections from the local events that the spec names, and reports events that are not
 * in the order request, enter, leave (`request-enter-leave`).
 */
export function createSectionReader(
  findings: FindingsBuilder,
  spec: MutualExclusionSpec,
  unreported: ReturnType<typeof findUnreportedSectionEvents>,
  skipped: ReadonlySet<number>,
) {
  const { history, lazyViolation } = findings;
  const isSharedAt = createModeReader(findings, spec, rowsOfKind(history, 'node', spec.enter));
  const [request, enter, leave] = [spec.request, spec.enter, spec.leave].map((k = '') => history.kindOf('node', k));
  const sections: CriticalSection[] = [];
  /** For each process, its use of each lock. */
  const users = history.processes.map(() => new Map<string, LockUser>());
  /** For each process, the number of sections that it is inside. */
  const held = history.processes.map(() => 0);

  function reportMisstep(row: number, problem: string, before?: number): void {
    const node = formatIncarnation(history, history.process[row]);
    // Without an earlier event that contradicts this one, a line may only have been missed.
    if (before === undefined && isPrintedEvent(history, row))
      return findings.unjudged(
        'request-enter-leave',
        'ambiguous',
        `by its printed lines, ${node} ${problem} (event ${row}). A pattern may miss a line, or match too many`,
      );
    const stepAt = (at: number) => {
      const { request } = history.body(at);
      const number = request === undefined ? '' : ` for request ${request}`;
      return step(`${node} reports "${history.kinds[history.kind[at]].k}"${number}`, at);
    };
    lazyViolation('request-enter-leave', () => [
      `${node} ${problem}.`,
      ...(before === undefined ? [] : [stepAt(before)]),
      stepAt(row),
    ]);
  }

  function open({ process, lock, byNumber }: LockUser, number: number): CriticalSection {
    const node = history.processes[process].participant;
    const section: CriticalSection = { process, node, lock, request: number, clock: Number.NaN };
    sections.push(section);
    byNumber.set(number, section);
    return section;
  }

  function onRequest(user: LockUser, number: number, row: number): CriticalSection {
    const known = user.byNumber.get(number);
    if (known !== undefined) reportMisstep(row, `made request ${number} a second time`, known.requested);
    return Object.assign(open(user, number), { requested: row, clock: history.clock[row] });
  }

  function onEnter(user: LockUser, number: number, row: number): CriticalSection {
    const { process } = user;
    // An exclusive lock has one section, which a second enter replaces.
    const inside = allowsOverlap(spec) ? undefined : user.inside.pop();
    const { participant } = history.processes[process];
    const requested = user.byNumber.get(number);
    if (inside !== undefined && !unreported.leave.has(participant))
      reportMisstep(row, 'entered the critical section while already inside', inside.entered);
    else if (requested?.entered !== undefined)
      reportMisstep(row, `entered the critical section twice for request ${number}`, requested.entered);
    else if (requested === undefined && !unreported.request.has(participant))
      reportMisstep(row, `entered the critical section for request ${number}, which it never made`);
    const isFirstEnterOfRequest = requested !== undefined && requested.entered === undefined;
    const section = isFirstEnterOfRequest ? requested : open(user, number);
    section.entered = row;
    section.isShared = isSharedAt(row);
    if (inside === undefined) held[process]++;
    user.inside.push(section);
    return section;
  }

  function onLeave(user: LockUser, number: number | undefined, row: number): void {
    const index = user.inside.findIndex((section) => section.request === number);
    const [current] = user.inside.splice(Math.max(index, 0), 1);
    if (current === undefined) return reportMisstep(row, 'left the critical section without being inside');
    held[user.process]--;
    current.left = row;
    if (number !== undefined && current.request !== number)
      reportMisstep(
        row,
        `left the critical section for request ${number}, but had entered for request ${current.request}`,
        current.entered,
      );
  }

  return {
    sections,
    isInside: (process: number) => held[process] > 0,
    /** Processes the next event. Returns the section that it requests or enters, if any. */
    step(row: number): CriticalSection | undefined {
      const kind = history.kind[row];
      if (kind !== request && kind !== enter && kind !== leave) return undefined;
      const process = history.process[row];
      if (
        skipped.has(row) ||
        isAdapterEvent(history, row) ||
        unreported.enter.has(history.processes[process].participant)
      )
        return undefined;
      const body = history.body(row);
      const lock = lockAt(history, spec, row);
      const user = users[process].getOrInsertComputed(lock, () => ({
        process,
        lock,
        byNumber: new Map(),
        inside: [],
        requests: 0,
        enters: 0,
      }));
      const number = body.request === undefined ? undefined : Number(body.request);
      if (kind === enter) return onEnter(user, number ?? ++user.enters, row);
      if (kind === leave) return void onLeave(user, number, row);
      return onRequest(user, number ?? ++user.requests, row);
    },
  };
}

/** One incarnation's use of one lock. */
interface LockUser {
  process: number;
  lock: string;
  byNumber: Map<number, CriticalSection>;
  /** The sections that it is currently inside, oldest first. */
  inside: CriticalSection[];
  /** These number the events that have no `request` field. */
  requests: number;
  enters: number;
}

/** Warns if no lock was taken twice. The spec's `key` may then name the request instead of the lock, which leaves nothing to compare. */
export function noteUnrepeatedLocks(
  { history, miss, warn }: FindingsBuilder,
  { key }: MutualExclusionSpec,
  sections: readonly CriticalSection[],
): void {
  // A prescribed protocol fixes the key, so only a user's own spec can have this mistake.
  if (!traitsOf(history.header.spec).allowsUndeclaredNames) return;
  const locks = sections.map(({ lock }) => lock);
  const isSomeLockRepeated = new Set(locks).size < locks.length;
  if (key === undefined || locks.length <= 1 || isSomeLockRepeated) return;
  const why = `no lock was taken twice, so no critical sections were compared. The field "${key}" must name the lock`;
  warn(why);
  miss({ why, settings: { workload: {} } });
}
