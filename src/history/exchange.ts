/** What the machines of a simulated run said to each other. It explains a violation, but no checker reads it. */
export interface CapturedTraffic {
  /** In the order of `start`. */
  exchanges: TrafficExchange[];
  /** How many exchanges were left out to bound the size. */
  omitted: number;
}

/** The name of a protocol that has a decoder, or else `tls`, `tcp` or `udp`. */
export type TrafficProtocol = string;

/**
 * A request with its reply, or a message that has none. Its texts are bounded and their secrets are masked, but they come
 * from the wire, so a report must escape them. Times are in ns, on the clock of the history.
 */
export interface TrafficExchange {
  protocol: TrafficProtocol;
  /** Numbers the run's connections from 1. It is 0 for UDP. */
  connection: number;
  /** The machine that sent the request. The clients' machine is `ADAPTER_NAME`. */
  from: string;
  to: string;
  /** When the request was sent. */
  start: number;
  /** When all of the request had arrived. Absent if it never did. */
  arrival?: number;
  /** When the reply was sent. */
  replied?: number;
  /** When all of the reply had arrived. Absent if it never did. */
  end?: number;
  /** One line, such as `POST /orders {"item":1}`, `UPDATE stock SET n = 2 WHERE id = 1` with its parameters in place, or `312 bytes`. */
  request: string;
  /** A text for `message:` that matches this request and others of its kind, such as `POST /orders/*`. A handshake has none. */
  message?: string;
  /** A short name for that kind, such as `UPDATE stock` or `KV update book`. */
  label?: string;
  /** What `message:` is compared with, unless that is `request`: a NATS subject, or a statement with all its columns. */
  topic?: string;
  /** The tables or keys that it reads or writes. */
  resources?: string[];
  /** Set if it leaves a new transaction open, or ends one. */
  transaction?: 'begin' | 'end';
  /** The start of a NATS message, which is the same in its publication and its deliveries. Replies and calls of an API have none. */
  content?: string;
  /** How often JetStream has delivered the message, including this time. */
  deliveries?: number;
  /** One line, such as `201 {"id":7}`, `1 row: n=3` or `ERROR 40001 could not serialize access`. */
  reply?: string;
  /** How many rows a lone INSERT, UPDATE, DELETE or MERGE has changed. */
  changedRows?: number;
  /** Set if it adds to a number and gets the sum as its reply, as Redis' INCR does. A reply of 0 then does not mean that it did nothing. */
  isCounter?: true;
  /**
   * `error` is a reply that reports a failure, `reply-lost` one that was sent but never arrived, and `unanswered` a request
   * whose connection or run ended without a reply. `sent` is a message that expects none.
   */
  outcome: 'ok' | 'error' | 'reply-lost' | 'unanswered' | 'sent';
  /** `transaction` begins or ends one. `housekeeping` is a handshake, a ping or the like. Absent if it is unknown. */
  role?: 'read' | 'write' | 'transaction' | 'housekeeping';
  /** The request and the reply at more length, such as headers and further rows, for the page. */
  details?: string;
}
