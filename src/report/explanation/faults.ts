import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { findFaultKind, isFaultGenerator } from '../../history/fault-kinds.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { findUnrepairedTruncation } from './crash-label.js';
import { describeFaultEvent } from './fault-label.js';
import { participantAt } from './messages.js';

/** A stretch of a history during which a node was down or a fault was active. */
export interface FaultSpan {
  begin: number;
  /** Infinity if it lasted to the end of the run. */
  end: number;
  /** The fault's name, or `down`. */
  name: string;
  /** The affected nodes. Empty for a fault of the network. */
  nodes: string[];
}

/** Returns all spans in the order in which they began. */
export const faultSpansOf = oncePerHistory((history: History): FaultSpan[] => {
  const begin = history.kindOf('fault', 'begin');
  const end = history.kindOf('fault', 'end');
  const [crash, exit, start] = ['crash', 'exit', 'start'].map((k) => history.kindOf('run', k));
  const { recordsTestedProcesses } = traitsOf(history.header.spec);
  const spans: FaultSpan[] = [];
  const open = new Map<string | number | undefined, FaultSpan>();
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];
    if (kind !== begin && kind !== end && kind !== crash && kind !== exit && kind !== start) continue;
    const node = participantAt(history, row);
    const key = kind === begin || kind === end ? history.seq[row] : node;
    const ended = open.get(key);
    if (ended !== undefined) ended.end = row;
    open.delete(key);
    if (kind === end || kind === start) continue;
    const { name, nodes } = kind === begin ? describeFaultEvent(history, row) : { name: 'down', nodes: [node ?? '?'] };
    // A node's own crash and restart say exactly when it was down, but a member has neither.
    if ((findFaultKind(name)?.stops === 'kill' && recordsTestedProcesses) || isFaultGenerator(name)) continue;
    const span = { begin: row, end: Number.POSITIVE_INFINITY, name, nodes };
    spans.push(span);
    open.set(key, span);
  }
  return spans;
});

/** Returns the events that show a span: its two ends, and for a crash the truncation that it made permanent. */
export function listFaultEvents(history: History, { name, begin, end }: FaultSpan): number[] {
  const truncation = name === 'down' ? findUnrepairedTruncation(history, begin) : undefined;
  return truncation === undefined ? [begin, end] : [truncation, begin, end];
}
