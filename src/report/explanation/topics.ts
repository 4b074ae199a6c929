import type { History } from '../../history/history.js';
import type { Focus } from './event-label.js';
import { findCarrier } from './messages.js';

/** A topic is what an event is about, such as a transaction or a slot. Events that share one are probably related. */

/** The fields that say what an event is about, with how strongly a shared value relates two events. */
const TOPIC_WEIGHTS = new Map(
  Object.entries({ tx: 6, snapshot: 6, slot: 5, number: 5, height: 4, key: 4, account: 2, ballot: 1, term: 1 }),
);
const MAX_DEPTH = 4;
const MAX_ELEMENTS = 16;

/** Returns what an event is about, as strings such as `tx c1-1` with their weights. Nested fields count too. */
export function topicsOf(history: History, row: number): Map<string, number> {
  const topics = new Map<string, number>();
  const visit = (value: unknown, depth: number): void => {
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return;
    for (const [name, field] of Object.entries(Array.isArray(value) ? value.slice(0, MAX_ELEMENTS) : value)) {
      const weight = TOPIC_WEIGHTS.get(name);
      if (weight === undefined) visit(field, depth + 1);
      else topics.set(`${name} ${JSON.stringify(field)}`, weight);
    }
  };
  visit(history.body(row), 0);
  return topics;
}

/** Returns the keys that an event, or the request that it answers, is about. */
export function listKeysOfEvent(history: History, row: number): string[] {
  return [row, requestOrSelf(history, row)]
    .flatMap((one) => [...topicsOf(history, one).keys()])
    .filter((topic) => topic.startsWith('key '));
}

/** Returns the request that an event answers, or the event itself. */
export function requestOrSelf(history: History, row: number): number {
  return history.ref[row]! < 0 ? row : history.ref[row]!;
}

/** Returns the topics of the witness, and the slots that carried its transactions. */
export function collectTopics(
  history: History,
  witness: readonly number[],
  rows: readonly number[],
  focus: Focus,
): Map<string, number> {
  const carriers = witness.map((row) => findCarrier(history, row));
  const sources = [...witness, ...carriers, ...carriers.map((row) => requestOrSelf(history, row))];
  const topics = new Map(sources.flatMap((row) => [...topicsOf(history, row)]));
  for (const value of focus.values) topics.set(`tx ${JSON.stringify(value)}`, 6);
  for (const row of rows) {
    const own = [...topicsOf(history, row).keys()];
    const slots = own.filter((topic) => /^(slot|number) /.test(topic));
    if (slots.length === 1 && !topics.has(slots[0]!) && own.some((one) => one.startsWith('tx ') && topics.has(one)))
      topics.set(slots[0]!, 4);
  }
  return topics;
}
