import type { MutualExclusionSpec } from '../../src/history/header.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { nodesOmittingEvent } from '../analysis/omitted-events.js';
import { type FindingsBuilder, step } from '../core/findings.js';

/**
 * One request for the critical section. `requested`, `entered` and `left` are events, absent if they never happened.
 */
export interface CriticalSection {
  process: number;
  node: string;
  request: number;
  requested?: number;
  entered?: number;
  left?: number;
  /** The Lamport timestamp that the node reported for the request, or NaN. */
  clock: number;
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
  const nodesOmitting = (event: 'request' | 'enter' | 'leave') => {
    const sent = event === 'request' ? spec.messages.request : spec.messages.release;
    const nodes = nodesOmittingEvent(findings.history, spec[event], { sent: [sent] });
    const why = `${[...nodes].join(', ')} sent ${sent} but never reported the local event "${spec[event]}"`;
    if (nodes.size > 0) findings.unjudged(RULES_NEEDING[event], 'unsupported', why);
    return nodes;
  };
  return { enter: nodesOmitting('enter'), request: nodesOmitting('request'), leave: nodesOmitting('leave') };
}

/**
 * Builds each incarnation's critical sections from the local events that the spec names, and reports events that are not
 * in the order request, enter, leave (`request-enter-leave`).
 */
export function createSectionReader(
  { history, lazyViolation }: FindingsBuilder,
  spec: MutualExclusionSpec,
  unreported: ReturnType<typeof findUnreportedSectionEvents>,
) {
  const [request, enter, leave] = [spec.request, spec.enter, spec.leave].map((k) => history.kindOf('node', k));
  const sections: CriticalSection[] = [];
  /** For each process: its sections by request number, and the section that it is currently inside. */
  const byNumber = history.processes.map(() => new Map<number, CriticalSection>());
  const inside: (CriticalSection | undefined)[] = [];

  function reportMisstep(row: number, problem: string, before?: number): void {
    const node = formatIncarnation(history, history.process[row]);
    const stepAt = (at: number) =>
      step(`${node} reports "${history.kinds[history.kind[at]].k}" for request ${history.body(at).request}`, at);
    lazyViolation('request-enter-leave', () => [
      `${node} ${problem}.`,
      ...(before === undefined ? [] : [stepAt(before)]),
      stepAt(row),
    ]);
  }

  function open(process: number, number: number): CriticalSection {
    const node = history.processes[process].participant;
    const section: CriticalSection = { process, node, request: number, clock: Number.NaN };
    sections.push(section);
    byNumber[process].set(number, section);
    return section;
  }

  function onEnter(process: number, number: number, row: number): CriticalSection {
    const { participant } = history.processes[process];
    const requested = byNumber[process].get(number);
    if (inside[process] !== undefined && !unreported.leave.has(participant))
      reportMisstep(row, 'entered the critical section while already inside', inside[process].entered);
    else if (requested?.entered !== undefined)
      reportMisstep(row, `entered the critical section twice for request ${number}`, requested.entered);
    else if (requested === undefined && !unreported.request.has(participant))
      reportMisstep(row, `entered the critical section for request ${number}, which it never made`);
    const section = requested === undefined || requested.entered !== undefined ? open(process, number) : requested;
    section.entered = row;
    inside[process] = section;
    return section;
  }

  function onLeave(process: number, number: number, row: number): void {
    const current = inside[process];
    inside[process] = undefined;
    if (current === undefined) return reportMisstep(row, 'left the critical section without being inside');
    current.left = row;
    if (current.request !== number)
      reportMisstep(
        row,
        `left the critical section for request ${number}, but had entered for request ${current.request}`,
        current.entered,
      );
  }

  return {
    sections,
    inside,
    /** Processes the next event. Returns the section that it requests or enters, if any. */
    step(row: number): CriticalSection | undefined {
      const kind = history.kind[row];
      if (kind !== request && kind !== enter && kind !== leave) return undefined;
      const process = history.process[row];
      if (unreported.enter.has(history.processes[process].participant)) return undefined;
      const number = Number(history.body(row).request);
      if (kind === enter) return onEnter(process, number, row);
      if (kind === leave) return void onLeave(process, number, row);
      const known = byNumber[process].get(number);
      if (known !== undefined) reportMisstep(row, `made request ${number} a second time`, known.requested);
      return Object.assign(open(process, number), { requested: row, clock: history.clock[row] });
    },
  };
}
