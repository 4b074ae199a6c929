import type { History } from '../../history/history.js';
import type { BodyFields, EditableEvent } from './editable-event.js';
import { type EventPlacement, writeEditedHistory } from './write-events.js';

/** Edits a copy of a history. Sequence numbers, delivery numbers and references are updated automatically. */
export interface HistoryEditor {
  /** Returns an event with the edits made so far. */
  at(id: number): EditableEvent;
  /** Changes an event's top-level fields. */
  set(id: number, change: Partial<EditableEvent>): void;
  /**
   * Changes body fields, along with the top-level fields that the relay copies from them. `undefined` removes a field.
   */
  setBody(id: number, fields: BodyFields): void;
  /** Removes an event. Removing a message also removes its deliveries. */
  drop(id: number): void;
  /** Moves an event behind the original event `after` and anything already inserted there. -1 moves it to the start. */
  move(id: number, after: number): void;
  /** Inserts a changed copy of `like` behind the original event `after`, and returns the new id. */
  add(like: EditableEvent, change: Partial<EditableEvent>, after: number): number;
  /** Serializes the edited history and seals it again. */
  bytes(): Uint8Array;
}

/** Returns the fields that the relay copies from the body of a publication to the event itself. */
function claimsIn(
  { v, k }: EditableEvent,
  { type, msg_id, in_reply_to, clock, tx }: BodyFields,
): Partial<EditableEvent> {
  if (v !== 'relay' && v !== 'node') return {};
  const number = (value: unknown) => (Number.isSafeInteger(value) ? (value as number) : undefined);
  const text = (value: unknown) => (typeof value === 'string' ? value : undefined);
  const claims = { clock: number(clock), tx: text(tx) };
  return k === 'send' ? { ...claims, type: text(type), msgId: number(msg_id), inReplyTo: number(in_reply_to) } : claims;
}

/** With `recomputeClocks`, logical clocks are adjusted to be valid for the edited order of events. */
export function createHistoryEditor(
  history: History,
  events: readonly EditableEvent[],
  recomputeClocks: boolean,
): HistoryEditor {
  const changed = new Map<number, EditableEvent>();
  /** Events that were dropped or moved away from their original position. */
  const removed = new Set<number>();
  const inserted = new Map<number, number[]>();
  // New ids count down from -2, because -1 means "no event".
  let added = 1;
  const at = (id: number) => changed.get(id) ?? events[id];
  const set = (id: number, change: Partial<EditableEvent>) => void changed.set(id, { ...at(id), ...change });
  const insert = (id: number, after: number) => void inserted.set(after, [...(inserted.get(after) ?? []), id]);

  return {
    at,
    set,
    setBody(id, fields) {
      const event = at(id);
      const body = Object.fromEntries(Object.entries({ ...event.body, ...fields }).filter(([, v]) => v !== undefined));
      set(id, { body, text: undefined, ...claimsIn(event, body) });
    },
    drop: (id) => void removed.add(id),
    move(id, after) {
      removed.add(id);
      insert(id, after);
    },
    add(like, change, after) {
      const id = -++added;
      const event = { ...like, text: undefined, ...change, id };
      changed.set(id, { ...event, ...claimsIn(event, event.body) });
      insert(id, after);
      return id;
    },
    bytes() {
      const insertedAfter = (row: number): EventPlacement[] =>
        (inserted.get(row) ?? []).map((id) => ({ event: at(id), status: 'inserted' }));
      const placements = insertedAfter(-1);
      for (let row = 0; row < events.length; row++) {
        placements.push({ event: at(row), status: removed.has(row) ? 'removed' : 'original' });
        if (inserted.has(row)) placements.push(...insertedAfter(row));
      }
      return writeEditedHistory(history, placements, recomputeClocks);
    },
  };
}
