import { type EventSourceName, NODE_KINDS } from '../../event.js';

/**
 * Selects the handler for an event. `addScannedEvent` relies on the order: client events first, and publications last.
 */
export const EventClass = {
  Invoke: 0,
  Complete: 1,
  Other: 2,
  HoldOrDrop: 3,
  Fault: 4,
  Deliver: 5,
  Send: 6,
  Malformed: 7,
  Local: 8,
  Recv: 9,
} as const;
export type EventClass = (typeof EventClass)[keyof typeof EventClass];

export function classifyEvent(v: EventSourceName, k: string): EventClass {
  switch (v) {
    case 'client':
      if (k === 'invoke') return EventClass.Invoke;
      return k === 'ok' || k === 'fail' || k === 'info' ? EventClass.Complete : EventClass.Other;
    case 'relay':
      if (k === 'send') return EventClass.Send;
      if (k === 'deliver') return EventClass.Deliver;
      if (k === 'garbled') return EventClass.Malformed;
      return k === 'hold' || k === 'drop' ? EventClass.HoldOrDrop : EventClass.Other;
    case 'node':
      return k === NODE_KINDS.recv ? EventClass.Recv : EventClass.Local;
    case 'fault':
      return k === 'begin' || k === 'end' || k === 'strike' || k === 'missed' ? EventClass.Fault : EventClass.Other;
    default:
      return EventClass.Other;
  }
}
