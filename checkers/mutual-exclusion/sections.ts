import type { MutualExclusionSpec } from '../../src/history/header.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { nodesOmittingEvent } from '../analysis/omitted-events.js';
import { type FindingsBuilder, step } from '../core/findings.js';

/** One request for the critical section and what became of it. Rows are missing where it did not come to that. */
export interface CriticalSection {
  process: number;
  node: string;
  request: number;
  requested?: number;
  entered?: number;
  left?: number;
  /** The request's Lamport timestamp as claimed; NaN where there is none. */
  clock: number;
}

/** Rules that need to know when a node asks, and when it leaves. */
const RULES_NEEDING = {
  enter: [],
  request: ['request-order', 'stale-reply', 'request-enter-leave', 'stuck'],
  leave: ['overlap', 'physical-overlap', 'request-enter-leave', 'outside', 'stuck'],
};

/**
 * Nodes that never report one of the events, although their messages show that they did what it tells of. What cannot be
 * judged of them is noted. Those that do not tell when they enter take no part.
 */
export function findUnreportedSectionEvents(findings: FindingsBuilder, spec: MutualExclusionSpec) {
  const nodesOmitting = (event: 'request' | 'enter' | 'leave') => {
    const sent = event === 'request' ? spec.messages.request : spec.messages.release;
    const nodes = nodesOmittingEvent(findings.history, spec[event], { sent: [sent] });
    const why = `${[...nodes].join(', ')} sent ${sent} and never reported the local event "${spec[event]}"`;
    if (nodes.size > 0) findings.unjudged(RULES_NEEDING[event], 'unsupported', why);
    return nodes;
  };
  return { enter: nodesOmitting('enter'), request: nodesOmitting('request'), leave: nodesOmitting('leave') };
}

/**
 * Reads critical sections off the local events that the spec names, per life of a node that tells when it enters; and tells
 * of what is not in the order request, enter, leave (`request-enter-leave`).
 */
export function createSectionReader(
  { history, tell }: FindingsBuilder,
  spec: MutualExclusionSpec,
  unreported: ReturnType<typeof findUnreportedSectionEvents>,
) {
  const [request, enter, leave] = [spec.request, spec.enter, spec.leave].map((k) => history.kindOf('node', k));
  const sections: CriticalSection[] = [];
  /** By process: its sections by number, and the one it is in. */
  const byNumber = history.processes.map(() => new Map<number, CriticalSection>());
  const inside: (CriticalSection | undefined)[] = [];

  function reportMisstep(row: number, what: string, before?: number): void {
    const node = formatIncarnation(history, history.process[row]);
    const steps = [step('the event before', before), step(what, row)];
    tell('request-enter-leave', () => [`${node} ${what}`, ...steps]);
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
      reportMisstep(row, 'entered although it was inside', inside[process].entered);
    else if (requested?.entered !== undefined)
      reportMisstep(row, `entered a second time for its request ${number}`, requested.entered);
    else if (requested === undefined && !unreported.request.has(participant))
      reportMisstep(row, `entered for a request ${number} that it had not made`);
    const section = requested === undefined || requested.entered !== undefined ? open(process, number) : requested;
    section.entered = row;
    inside[process] = section;
    return section;
  }

  function onLeave(process: number, number: number, row: number): void {
    const current = inside[process];
    inside[process] = undefined;
    if (current === undefined) return reportMisstep(row, 'left although it was not inside');
    current.left = row;
    if (current.request !== number)
      reportMisstep(row, `left for request ${number}, having entered for ${current.request}`, current.entered);
  }

  return {
    sections,
    inside,
    /** Takes in the next row. Answers the section that is requested or entered there, if one is. */
    step(row: number): CriticalSection | undefined {
      const kind = history.kind[row];
      if (kind !== request && kind !== enter && kind !== leave) return undefined;
      const process = history.process[row];
      if (unreported.enter.has(history.processes[process].participant)) return undefined;
      const number = Number(history.body(row).request);
      if (kind === enter) return onEnter(process, number, row);
      if (kind === leave) return void onLeave(process, number, row);
      const known = byNumber[process].get(number);
      if (known !== undefined) reportMisstep(row, `made its request ${number} a second time`, known.requested);
      return Object.assign(open(process, number), { requested: row, clock: history.clock[row] });
    },
  };
}
