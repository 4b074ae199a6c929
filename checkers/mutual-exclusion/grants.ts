/**
 * Finds the message that granted a token. A message may name the token as it likes, and a heartbeat's round or a request's number
 * may equal it by chance. So the run as a whole decides which field holds tokens: the one whose latest value the holders most often
 * enter with.
 */

import { harnessOf } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { isExactNumber } from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';

/** An event at which a process uses a token. The token is new to it since the event `since`. */
export interface TokenNeed {
  row: number;
  token: number | bigint;
  since: number;
}

export interface Grant {
  send: number;
  /** True if holders usually enter with another value than that field had, so that it may hold no tokens at all. */
  isGuessed: boolean;
}

/** A number in a message. `field` is the message's type, followed by the path within its body. */
interface CarriedNumber {
  field: string;
  value: string;
}

function listNumbers(value: unknown, field: string): CarriedNumber[] {
  if (isExactNumber(value) || (typeof value === 'string' && /^\d+$/.test(value))) return [{ field, value: `${value}` }];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, one]) =>
    listNumbers(one, Array.isArray(value) ? field : `${field}.${key}`),
  );
}

/** For each process: the deliveries of other nodes' messages, by each field and each value of the numbers in them. */
const inboxesOf = oncePerHistory((history) => {
  const { process, processes, ref, types, type } = history;
  const inboxes = processes.map(() => ({
    byField: new Map<string, number[]>(),
    byValue: new Map<string, Map<string, number[]>>(),
  }));
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const send = ref[row];
    const isOfClient = [send, row].some((one) => processes[process[one]].role === 'client');
    if (isOfClient || nodeAt(history, send) === harnessOf(history.header)) continue;
    const { msg_id, in_reply_to, ...fields } = history.body(send);
    const { byField, byValue } = inboxes[process[row]];
    for (const { field, value } of listNumbers(fields, types[type[send]] ?? '')) {
      byField.getOrInsertComputed(field, () => []).push(row);
      const carriers = byValue.getOrInsertComputed(value, () => new Map<string, number[]>());
      carriers.getOrInsertComputed(field, () => []).push(row);
    }
  }
  return inboxes;
});

const selectBetween = (rows: readonly number[], { since, row }: TokenNeed) =>
  rows.slice(firstAbove(rows, since), firstAbove(rows, row));

/** Returns each field that brought the token in time, with those deliveries. */
export function listCarriers(history: History, need: TokenNeed): { field: string; deliveries: number[] }[] {
  const carriers = inboxesOf(history)[history.process[need.row]].byValue.get(`${need.token}`) ?? [];
  return [...carriers]
    .map(([field, rows]) => ({ field, deliveries: selectBetween(rows, need) }))
    .filter(({ deliveries }) => deliveries.length > 0);
}

/** Counts the entries before which a field arrived, and those of them that have its latest value. */
function rateField(history: History, field: string, entries: readonly TokenNeed[]) {
  const rating = { arrivals: 0, matches: 0 };
  for (const { row, token, since } of entries) {
    const { byField, byValue } = inboxesOf(history)[history.process[row]];
    const rows = byField.get(field) ?? [];
    const latest = rows[firstAbove(rows, row) - 1] ?? -1;
    if (latest <= since) continue;
    rating.arrivals++;
    if (byValue.get(`${token}`)?.get(field)?.includes(latest)) rating.matches++;
  }
  return rating;
}

/** Returns a function that finds the grant of a token. `entries` are all entries with a new token. */
export function createGrantFinder(history: History, entries: readonly TokenNeed[]) {
  const { ref, to, type, process } = history;
  const ratings = new Map<string, ReturnType<typeof rateField>>();
  const ratingOf = (field: string) => ratings.getOrInsertComputed(field, () => rateField(history, field, entries));
  const lostSends = Map.groupBy(
    Array.from(rowsOfKind(history, 'relay', 'drop'), (row) => ref[row]).filter((send) => send >= 0),
    (send) => `${process[send]} ${to[send]} ${type[send]}`,
  );
  return (need: TokenNeed): Grant | undefined => {
    const [best] = listCarriers(history, need).sort(
      (a, b) => ratingOf(b.field).matches - ratingOf(a.field).matches || b.deliveries[0] - a.deliveries[0],
    );
    if (best === undefined) return undefined;
    // A grant that is sent again, even after a lost copy, is as old as its first copy.
    const arrived = ref[best.deliveries[0]];
    const isCopy = (send: number) =>
      send > need.since &&
      send < arrived &&
      listNumbers(history.body(send), history.types[type[send]] ?? '').some(
        ({ field, value }) => field === best.field && value === `${need.token}`,
      );
    const send = lostSends.get(`${process[arrived]} ${to[arrived]} ${type[arrived]}`)?.find(isCopy) ?? arrived;
    const { arrivals, matches } = ratingOf(best.field);
    return { send, isGuessed: 2 * matches < arrivals };
  };
}
