import { ERROR_CODES } from '../../history/error-codes.js';
import type { History } from '../../history/history.js';
import { type ComparedEvents, findFirstDifference } from '../first-difference.js';
import { type Focus, labelEvent } from './event-label.js';
import { fieldUsageOf } from './field-usage.js';
import { isRejection, kindNameAt, participantAt } from './messages.js';
import { deservesLine } from './relevance.js';

const NOT_READY = ERROR_CODES.temporarilyUnavailable.code;

/** The first thing that a node does differently in a failing run and in one without a violation. */
export interface Departure {
  node: string;
  /** The node's next new action in each run. It is absent if the node does nothing new any more. */
  failing?: DepartingEvent;
  passing?: DepartingEvent;
}

export interface DepartingEvent {
  event: number;
  /** In ns. */
  time: number;
  text: string;
}

/**
 * Compares what the nodes send and report. Deliveries, faults and retransmissions do not count: they differ as soon as
 * a fault is removed, and show only that it was.
 */
export function findDeparture(failing: History, passing: History, focus: Focus): Departure | undefined {
  const { counters, noise } = fieldUsageOf(failing);
  const ignored = new Set([...counters, ...noise, 'msg_id', 'in_reply_to', 'handed']);
  const difference = findFirstDifference(failing, passing, (history) => selectNewActions(history, ignored));
  if (difference === undefined) return undefined;
  const describe = (history: History, row: number): DepartingEvent => {
    const to = history.participants[history.to[row]!];
    const text = `${to === undefined ? '' : `→ ${to} `}${labelEvent(history, row, focus)}`;
    return { event: row, time: history.time[row]!, text };
  };
  const [inFailing, inPassing] = difference.rows;
  return {
    node: difference.participant,
    ...(inFailing !== undefined && { failing: describe(failing, inFailing) }),
    ...(inPassing !== undefined && { passing: describe(passing, inPassing) }),
  };
}

/** Selects the first occurrence of each message and local event of each node. */
function selectNewActions(history: History, ignored: ReadonlySet<string>): ComparedEvents {
  const signatureOf = (row: number) => {
    const route = [participantAt(history, row), kindNameAt(history, row), history.participants[history.to[row]!]];
    return JSON.stringify([route, history.body(row)], (name, value) => (ignored.has(name) ? undefined : value));
  };
  const firsts = new Map<string, number>();
  for (let row = 0; row < history.length; row++) {
    const isAction = history.position[row]! >= 0 && history.processes[history.process[row]!]!.role === 'node';
    // A node that is not ready turns requests away at times that any change shifts.
    if (!isAction || (isRejection(history, row) && history.body(row).code === NOT_READY)) continue;
    // Replies to the final reads count, although they have no line in an explanation.
    if (history.type[row]! < 0 && !deservesLine(history, row)) continue;
    const signature = signatureOf(row);
    if (!firsts.has(signature)) firsts.set(signature, row);
  }
  return { rows: firsts.values(), signatureOf };
}
