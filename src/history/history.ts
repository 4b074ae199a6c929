import type { EventSourceName } from './event.js';
import type { Header } from './header.js';

/** A kind of event. Kinds are interned, so that checkers compare small integers instead of strings. */
export interface Kind {
  /** The source of the event, such as `client` or `relay`. */
  v: EventSourceName;
  /** The name of the kind, such as `invoke` or `send`. */
  k: string;
}

/** One incarnation of a node or client. Program order is defined within a process. */
export interface Process {
  /** The name of the node or client. */
  participant: string;
  /** The incarnation number, counting from 1. */
  life: number;
  role: 'node' | 'client' | 'service';
}

/**
 * A history in memory, stored as one typed array (a column) per field. Every column is indexed by event index, which is
 * called `row` here and `i` in the file. Index order is consistent with happens-before.
 *
 * A missing value is NaN in `clock`, `msgId` and `inReplyTo`, and -1 in the other columns. Bodies are kept as bytes and
 * parsed on demand.
 *
 * @example
 * const ok = history.kindOf('client', 'ok');
 * for (let row = 0; row < history.length; row++) {
 *   if (history.kind[row] === ok) console.log(history.body(history.ref[row]), '->', history.body(row));
 * }
 */
export interface History {
  readonly header: Header;
  /** The number of events. */
  readonly length: number;
  /**
   * `sealed`: the history is complete and its checksums match. `unsealed`: it is hand-written or imported and has no
   * checksums. `torn`: it was truncated before its seal.
   */
  readonly ending: 'sealed' | 'unsealed' | 'torn';
  /** The kinds that the `kind` column refers to. */
  readonly kinds: readonly Kind[];
  /** The incarnations that the `process` column refers to. */
  readonly processes: readonly Process[];
  /** The message type names that the `type` column refers to. */
  readonly types: readonly string[];

  /** Nanoseconds since the start of the run. */
  readonly time: Float64Array;
  /** An index into `kinds`. */
  readonly kind: Uint16Array;
  /** An index into `processes`. For `deliver`, `hold` and `drop` it is the receiver. It is -1 for run-wide events. */
  readonly process: Int32Array;
  /**
   * The event's position in the program order of its process, counting from 0. Only a process's *own events* have one:
   * `invoke`, `ok`, `fail`, `info`, `send`, `garbled` and local events. Happens-before is defined on (process,
   * position).
   */
  readonly position: Int32Array;
  /**
   * The event's counter: `seq` for `send`, `garbled` and local events, `delivery` for `deliver`, `op` for client
   * events, and `fault` for fault events.
   */
  readonly seq: Int32Array;
  /** The `Ts-Seen` header of a send or local event: the node had consumed all deliveries up to this number. */
  readonly seen: Int32Array;
  /** The number of the delivery that a simulated program was handling, or 0 for a timer. No verdict depends on it. */
  readonly handling: Int32Array;
  /** The `Ts-Seq` header, if it differs from `seq`. */
  readonly claimedSeq: Int32Array;
  /**
   * The index of the event that this one refers to:
   *
   * - for `deliver`, `hold` and `drop`, the `send`;
   * - for `ok`, `fail` and `info`, the `invoke`;
   * - for a `send` with `inReplyTo`, the `send` of the request, if the replying process received it;
   * - for `recv`, the `deliver`.
   */
  readonly ref: Int32Array;
  /** For `send`: an index into `types`. */
  readonly type: Int32Array;
  /** For `send` and `garbled`: the destination, as an index into `participants`. */
  readonly to: Int32Array;
  /** The `msg_id` of a send. */
  readonly msgId: Float64Array;
  /** The `in_reply_to` of a send. */
  readonly inReplyTo: Float64Array;
  /** The Lamport clock that a send or local event reports. */
  readonly clock: Float64Array;
  /** A numeric key for the transaction ID. Two keys are equal exactly if the IDs are. `txName` returns the ID. */
  readonly tx: Float64Array;
  /** The names of all nodes and clients. */
  readonly participants: readonly string[];

  /** A cache of analyses of this history, keyed by the function that computed each one. */
  readonly readings: Map<unknown, unknown>;

  /** Returns the index of a kind in `kinds`, or -1 if no event has that kind. */
  kindOf(v: EventSourceName, k: string): number;
  /** Returns the index of a message type in `types`, or -1. */
  typeOf(name: string): number;
  /** Returns the index of a name in `participants`, or -1. */
  participantOf(name: string): number;
  /** Returns the transaction ID for a key from the `tx` column, or '' for -1. */
  txName(key: number): string;
  /**
   * True if bodies are already objects, as after a simulation. `body` is then cheap, and `bodyBytes` must serialize.
   */
  readonly isParsed?: boolean;
  /**
   * Returns a buffer that contains the event's body in UTF-8, possibly among other data. Use it with `bodyStart` and
   * `bodyLength` to scan millions of bodies without parsing them. Do not modify it.
   */
  bodyBytes(row: number): Uint8Array;
  /** Returns the offset of the body in `bodyBytes(row)`. */
  bodyStart(row: number): number;
  /** Returns the length of the body in bytes, or 0 if the event has none. */
  bodyLength(row: number): number;
  /** Returns the body as JSON text, or '' if the event has none. For an imported log, it is the original text. */
  bodyText(row: number): string;
  /** Returns the parsed body, or `{}` if the event has none. Do not modify it. */
  body(row: number): Record<string, unknown>;
  /** Returns the event's `why` field (the reason for it), or ''. */
  why(row: number): string;
}
