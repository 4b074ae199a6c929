import { ASKED_MEMBER } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import { nodeAt } from './incarnations.js';
import { oncePerHistory } from './once-per-history.js';

/** In a cluster: the member that served each operation, by its invoke event and by the sends of its request and reply. An adapter may ask another one than its own. */
export const askedMembersOf = oncePerHistory((history): ReadonlyMap<number, string> => {
  const asked = new Map<number, string>();
  if (!traitsOf(history.header.spec).redirectsRequests) return asked;
  const { kind, process, ref } = history;
  const invoke = history.kindOf('client', 'invoke');
  const send = history.kindOf('relay', 'send');
  const invokeOfClient = new Map<number, number>();
  const invokeOfRequest = new Map<number, number>();
  for (let row = 0; row < history.length; row++) {
    if (kind[row] === invoke) invokeOfClient.set(process[row], row);
    if (kind[row] !== send) continue;
    const requesting = invokeOfClient.get(process[row]);
    const answered = invokeOfRequest.get(ref[row]);
    if (requesting !== undefined) invokeOfRequest.set(row, requesting);
    else if (answered !== undefined)
      for (const event of [answered, ref[row], row])
        asked.set(event, String(history.body(row)[ASKED_MEMBER] ?? nodeAt(history, row)));
  }
  return asked;
});

/** Returns the node that a report names for the operation of an invoke event, if the history has one. */
export function askedNodeOf(history: History, invoke: number): unknown {
  return askedMembersOf(history).get(invoke) ?? history.body(invoke).at;
}
