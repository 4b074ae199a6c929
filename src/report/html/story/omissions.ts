import { oncePerHistory } from '../../../../checkers/base/once-per-history.js';
import { NODE_KINDS } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import type { DiagramRow } from '../../explanation/diagram-rows.js';
import { faultSpansOf } from '../../explanation/faults.js';

/** What a diagram leaves out between a line and the previous one. */
export interface Omission {
  /** Messages, local events, faults and operations. Bookkeeping such as timers and disk writes does not count. */
  events: number;
  crashes: number;
  restarts: number;
}

/** For each index, how many earlier events could have a line. */
const countsBefore = oncePerHistory((history: History) => {
  const hasMessages = history.kindOf('relay', 'send') >= 0;
  const isCounted = history.kinds.map(({ v, k }) => {
    if (v === 'node') return !Object.hasOwn(NODE_KINDS, k);
    if (v === 'client') return !hasMessages;
    return v === 'relay' && k === 'send';
  });
  const faultEdges = new Set(
    faultSpansOf(history).flatMap(({ name, begin, end }) => (name === 'down' ? [] : [begin, end])),
  );
  const counts = new Int32Array(history.length + 1);
  for (let row = 0; row < history.length; row++)
    counts[row + 1] = counts[row]! + (isCounted[history.kind[row]!] || faultEdges.has(row) ? 1 : 0);
  return counts;
});

/** Says what the number at a gap counts. */
export function describeOmissionCount(history: History): string {
  if (history.kindOf('relay', 'send') >= 0) return '+N counts omitted messages, faults and application events.';
  return history.header.nodes.length === 0
    ? '+N counts omitted invocations and completions.'
    : '+N counts omitted invocations, completions, faults and application events.';
}

/** Returns what is omitted before each line. For the first line, that is everything since the start of the run. */
export function findOmissions(history: History, lines: readonly DiagramRow[]): Omission[] {
  const counts = countsBefore(history);
  const shown = [...new Set(lines.flatMap(({ events }) => events))];
  const downs = faultSpansOf(history).filter(({ name }) => name === 'down');
  return lines.map(({ at }, i) => {
    const start = Math.floor(lines[i - 1]?.at ?? -1) + 1;
    const end = Math.ceil(at);
    if (end <= start) return { events: 0, crashes: 0, restarts: 0 };
    const isInGap = (row: number) => row >= start && row < end;
    const drawn = shown.filter((row) => isInGap(row) && counts[row + 1]! > counts[row]!);
    return {
      events: counts[end]! - counts[start]! - drawn.length,
      crashes: downs.filter(({ begin }) => isInGap(begin)).length,
      restarts: downs.filter((span) => isInGap(span.end)).length,
    };
  });
}
