import type { History } from '../../src/history/history.js';
import { formatIncarnation } from './incarnations.js';

/**
 * Whether the system's spec says that the message or local event of a row carries a clock, in the field of that name.
 * `ticks`: kinds of events that carry one, whatever their schema says.
 */
export function createClockFilter(
  history: History,
  field: string,
  tickKinds: readonly string[] = [],
): (row: number) => boolean {
  const { messages, events } = history.header.spec;
  const send = history.kindOf('relay', 'send');
  const hasField = (schema: object | undefined) =>
    Object.hasOwn((schema as { properties?: object } | undefined)?.properties ?? {}, field);
  const types = history.types.map((type) => Object.hasOwn(messages, type) && hasField(messages[type].body));
  const kinds = history.kinds.map(
    ({ v, k }) => v === 'node' && (tickKinds.includes(k) || (Object.hasOwn(events, k) && hasField(events[k].fields))),
  );
  return (row) => (history.kind[row] === send ? types[history.type[row]] === true : kinds[history.kind[row]]);
}

/**
 * Follows broadcasts through all claims. Answers whether a claim is that of one more message of a broadcast, which may share
 * its tick: with the same clock as the send right before it, of the same type, and to somebody new.
 */
export function createBroadcastTracker(history: History) {
  const { process, processes, kind, type, to } = history;
  const send = history.kindOf('relay', 'send');
  const previous = processes.map(() => ({ row: -1, clock: Number.NaN, recipients: NO_RECIPIENTS }));
  return (row: number, clock: number): boolean => {
    const last = previous[process[row]];
    const isSend = kind[row] === send;
    const isSameBroadcast =
      isSend &&
      clock === last.clock &&
      last.recipients.length > 0 &&
      type[row] === type[last.row] &&
      !last.recipients.includes(to[row]);
    if (isSameBroadcast) last.recipients.push(to[row]);
    else last.recipients = isSend ? [to[row]] : NO_RECIPIENTS;
    last.row = row;
    last.clock = clock;
    return isSameBroadcast;
  };
}

/** Never added to. */
const NO_RECIPIENTS: number[] = [];

/** `the Transfer of n1 to n2`, `the event "record" of n1`. */
export function formatNodeEvent(history: History, row: number): string {
  const actor = formatIncarnation(history, history.process[row]);
  const { v, k } = history.kinds[history.kind[row]];
  if (v !== 'relay') return `the event "${k}" of ${actor}`;
  return `the ${history.types[history.type[row]] ?? 'message'} of ${actor} to ${history.participants[history.to[row]]}`;
}
