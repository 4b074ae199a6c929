import type { TrafficProtocol } from '../../../history/exchange.js';
import type { ProtocolDecoder, RequestFields } from './decoder.js';
import type { NamedExchange } from './message-pattern.js';

/** All that Touchstone knows about a protocol. Other code asks for these facts, and never for the name of a decoded protocol. */
export interface WireProtocol {
  name: TrafficProtocol;
  /** `start` holds the first bytes of the side that speaks first, as Latin-1. */
  recognizes(start: string, isClient: boolean): boolean;
  /** The port on which Wireshark expects it. */
  port?: number;
  /** The source of a pattern for the start of a write that belongs to a login. */
  login?: string;
  /** Without one, only sizes are shown. */
  decode?: ProtocolDecoder;
  /**
   * A `service` handles a request by sending further ones, and a `broker` passes it on at once. A `database` runs SQL, one
   * statement at a time on each connection. A `key-value` store queues the commands of a transaction, and runs them at its end.
   */
  server?: 'service' | 'broker' | 'database' | 'key-value';
  /** Whether the text of a `message:` names the request. By default, it must be the request's start. */
  matches?(text: string, exchange: NamedExchange): boolean;
  /** The requests after which the server sends work unasked. */
  subscription?: RegExp;
  /** The requests that wait at the server until there is something to do. */
  blockingRead?: RegExp;
  /** Version 1 of the traffic file has only the text of a request. */
  recoverFields?(request: string): RequestFields;
}
