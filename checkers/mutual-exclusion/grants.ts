import { harnessOf } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { firstAbove } from '../../src/support/numbers.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { nodeAt } from '../analysis/incarnations.js';

/** A message may name the token as it likes, so every field counts but those of the envelope. */
function carries(history: History, send: number, token: number | bigint): boolean {
  const has = (value: unknown): boolean =>
    typeof value === 'object' ? Object.values(value ?? {}).some(has) : String(value) === String(token);
  if (!history.bodyText(send).includes(String(token))) return false;
  const { msg_id, in_reply_to, ...fields } = history.body(send);
  return has(fields);
}

/** Returns a function that finds the send of the last message that brought a token to the process of `row`, after `since`. */
export function createGrantFinder(history: History) {
  const { process, processes, ref } = history;
  const inboxes = Map.groupBy(rowsOfKind(history, 'relay', 'deliver'), (row) => process[row]);
  const isFromClient = (send: number) =>
    processes[process[send]].role === 'client' || nodeAt(history, send) === harnessOf(history.header);
  return (row: number, token: number | bigint, since = -1): number | undefined => {
    const inbox = inboxes.get(process[row]) ?? [];
    for (let i = firstAbove(inbox, row) - 1; i >= 0 && inbox[i] > since; i--)
      if (!isFromClient(ref[inbox[i]]) && carries(history, ref[inbox[i]], token)) return ref[inbox[i]];
    return undefined;
  };
}
