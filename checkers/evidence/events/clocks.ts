import type { History } from '../../../src/history/history.js';
import { formatIncarnation } from './incarnations.js';

/**
 * Returns a predicate that is true for messages and local events that, according to the system's spec, carry a clock in
 * `field`. Events of the kinds in `tickKinds` carry one regardless of their schema.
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
 * Returns a function to call with each clocked event, in history order. It returns true if the event continues a
 * broadcast, whose messages may share one tick: it is a send with the same clock and type as the node's previous send,
 * and to a new recipient.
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

/** Shared, and never modified. */
const NO_RECIPIENTS: number[] = [];

/** Formats a message or local event as a noun phrase: `n1's Transfer to n2`, `n1's "record" event`. */
export function formatNodeEvent(history: History, row: number): string {
  const actor = formatIncarnation(history, history.process[row]);
  const { v, k } = history.kinds[history.kind[row]];
  if (v !== 'relay') return `${actor}'s "${k}" event`;
  if (k === 'deliver') return `${actor}'s receipt of ${formatNodeEvent(history, history.ref[row])}`;
  return `${actor}'s ${history.types[history.type[row]] ?? 'message'} to ${history.participants[history.to[row]] ?? 'all'}`;
}
