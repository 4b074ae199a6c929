import type { Transactions } from '../../../src/history/transactions/model.js';

export type DataModel = Transactions['model'];

/** A micro-operation as it appears in a log. Keys and values are positive integers. */
export interface GeneratedMicroOp {
  isWrite: boolean;
  key: number;
  /** The value written or read. Null is the initial state, and undefined means unknown. */
  value: number | null | undefined;
  /** For `append`: the list that a read returned, if it is known. */
  list?: readonly number[];
  /** For `versioned`: the version that a write replaced. */
  replaced?: number | null;
}

/** One event of a transaction log. Events are emitted in real-time order. */
export interface GeneratedEvent {
  kind: 'invoke' | 'ok' | 'fail' | 'info';
  /** Clients count from 0. Incarnations and transaction numbers count from 1, and every `info` ends an incarnation. */
  client: number;
  incarnation: number;
  number: number;
  /** The results for an `ok` event, and the requested operations for all other kinds. */
  operations: readonly GeneratedMicroOp[];
}

/** Receives the events in order. The generator does not modify an event after emitting it. */
export type GeneratedEventSink = (event: GeneratedEvent) => void;
