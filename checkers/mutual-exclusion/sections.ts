import type { MutualExclusionSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { readNamedField } from '../../src/history/rename.js';
import { traitsOf } from '../../src/history/traits.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { nodesNeverReporting, nodesOmittingEvent } from '../evidence/events/omitted-events.js';
import { isAdapterEvent, isPrintedEvent } from '../evidence/members/member-order.js';

/**
 * One request for the critical section. `requested`, `entered` and `left` are events, absent if they never happened.
 */
export interface CriticalSection {
  process: number;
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
 * Finds nodes that never report request, enter or leave events although their messages show that those steps happened,
 * and marks the affected rules as not checked. Nodes that never report entering are excluded from the check.
 */
export function findUnreportedSectionEvents(findings: FindingsBuilder, spec: MutualExclusionSpec) {
  const { history } = findings;
  const { messages } = spec;
  const nodesOmitting = (event: 'request' | 'enter' | 'leave'): Set<string> => {
    if (spec[event] === undefined) return new Set(history.header.nodes);
    const sent = event === 'request' ? messages?.request : messages?.release;
    if (sent === undefined) return event === 'enter' ? nodesLeavingWithoutEnter() : nodesEnteringWithout(event);
    const nodes = nodesOmittingEvent(history, spec[event], { sent: [sent] });
    const why = `${[...nodes].join(', ')} sent ${sent} but never reported the local event "${spec[event]}"`;
    if (nodes.size > 0) findings.lacksEvent(RULES_NEEDING[event], spec[event], why);
    return nodes;
  };
  const nodesLeavingWithoutEnter = () => {
    const neverLeaving = nodesOmittingEvent(history, spec.leave);
    return new Set([...nodesNeverReporting(history, spec.enter)].filter((node) => !neverLeaving.has(node)));
  };
  const nodesEnteringWithout = (event: 'request' | 'leave') => {
    const neverEntering = nodesOmittingEvent(history, spec.enter);
    const entering = history.processes.filter(
      ({ role, participant }) => role === 'node' && !neverEntering.has(participant),
    );
    const neverReporting = nodesNeverReporting(history, spec[event]);
    const nodes = new Set(entering.map(({ participant }) => participant).filter((node) => neverReporting.has(node)));
    const why = `${[...nodes].join(', ')} reported "${spec.enter}" but never the local event "${spec[event]}"`;
    if (nodes.size > 0) findings.lacksEvent(RULES_NEEDING[event], spec[event], why);
    return nodes;
  };
  return { enter: nodesOmitting('enter'), request: nodesOmitting('request'), leave: nodesOmitting('leave') };
}

/**
 * Builds each incarnation's critical sections from the local events that the spec names, and reports events that are not
 * in the order request, enter, leave (`request-enter-leave`).
 */
export function createSectionReader(
  { history, lazyViolation, unjudged }: FindingsBuilder,
  spec: MutualExclusionSpec,
  unreported: ReturnType<typeof findUnreportedSectionEvents>,
  skipped: ReadonlySet<number>,
) {
  const [request, enter, leave] = [spec.request, spec.enter, spec.leave].map((k = '') => history.kindOf('node', k));
  const sections: CriticalSection[] = [];
  /** For each process, its use of each lock. */
  const users = history.processes.map(() => new Map<string, LockUser>());
  /** For each process, the number of locks that it holds. */
  const held = history.processes.map(() => 0);

  function reportMisstep(row: number, problem: string, before?: number): void {
    const node = formatIncarnation(history, history.process[row]);
    // Without an earlier event that contradicts this one, a line may only have been missed.
    if (before === undefined && isPrintedEvent(history, row))
      return unjudged(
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
    const { process, inside } = user;
    const { participant } = history.processes[process];
    const requested = user.byNumber.get(number);
    if (inside !== undefined && !unreported.leave.has(participant))
      reportMisstep(row, 'entered the critical section while already inside', inside.entered);
    else if (requested?.entered !== undefined)
      reportMisstep(row, `entered the critical section twice for request ${number}`, requested.entered);
    else if (requested === undefined && !unreported.request.has(participant))
      reportMisstep(row, `entered the critical section for request ${number}, which it never made`);
    const section = requested === undefined || requested.entered !== undefined ? open(user, number) : requested;
    section.entered = row;
    if (inside === undefined) held[process]++;
    user.inside = section;
    return section;
  }

  function onLeave(user: LockUser, number: number | undefined, row: number): void {
    const current = user.inside;
    user.inside = undefined;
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
  /** The section that it is currently inside. */
  inside?: CriticalSection | undefined;
  /** These number the events that have no `request` field. */
  requests: number;
  enters: number;
}

/** A key that names the request instead of the lock leaves no sections to compare. */
export function noteUnrepeatedLocks(
  { history, miss, warn }: FindingsBuilder,
  { key }: MutualExclusionSpec,
  sections: readonly CriticalSection[],
): void {
  if (!traitsOf(history.header.spec).allowsUndeclaredNames) return;
  const locks = sections.map(({ lock }) => lock);
  if (key === undefined || locks.length <= 1 || new Set(locks).size < locks.length) return;
  const why = `no lock was taken twice, so no critical sections were compared. The field "${key}" must name the lock`;
  warn(why);
  miss({ why, settings: { workload: {} } });
}
