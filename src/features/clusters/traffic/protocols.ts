/** The registry of protocols, for decoding, faults, steps, reports and packet captures alike. */

import type { TrafficExchange } from '../../../history/exchange.js';
import { HTTP_PROTOCOL } from './http/protocol.js';
import { matchesCommand, type NamedExchange } from './message-pattern.js';
import { MYSQL_PROTOCOL } from './mysql/protocol.js';
import { NATS_PROTOCOL } from './nats/protocol.js';
import { POSTGRESQL_PROTOCOL } from './postgresql/protocol.js';
import type { WireProtocol } from './protocol.js';
import { REDIS_PROTOCOL } from './redis/protocol.js';

/** This many bytes are enough to recognize any protocol. */
export const RECOGNIZED_BYTES = 24;
export const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

/** The first that recognizes a connection applies. */
export const WIRE_PROTOCOLS: readonly WireProtocol[] = [
  { name: 'tls', port: 443, recognizes: (start) => start.startsWith('\x16\x03') },
  { name: 'http2', port: 80, recognizes: recognizeHttp2 },
  {
    name: 'amqp',
    login: 'AMQP\\0|\\x01.{6}\\0[\\x0a\\x14]\\0',
    recognizes: (start, isClient) => isClient && start.startsWith('AMQP\0'),
  },
  MYSQL_PROTOCOL,
  HTTP_PROTOCOL,
  POSTGRESQL_PROTOCOL,
  NATS_PROTOCOL,
  REDIS_PROTOCOL,
];

const UNKNOWN: WireProtocol = { name: 'tcp', recognizes: () => true };
const BY_NAME = new Map(WIRE_PROTOCOLS.map((protocol) => [protocol.name, protocol]));

/** A server may send its SETTINGS, of six bytes each, before it has read the client's preface. */
function recognizeHttp2(start: string, isClient: boolean): boolean {
  if (isClient) return start.startsWith(HTTP2_PREFACE);
  return start.startsWith('\0\0') && start.charCodeAt(2) % 6 === 0 && start.startsWith('\x04\0\0\0\0\0', 3);
}

export function recognizeProtocol(start: string, isClient: boolean): WireProtocol {
  return WIRE_PROTOCOLS.find(({ recognizes }) => recognizes(start, isClient)) ?? UNKNOWN;
}

export function protocolNamed(name: TrafficExchange['protocol']): WireProtocol {
  return BY_NAME.get(name) ?? UNKNOWN;
}

export function serverKindOf(name: TrafficExchange['protocol']): WireProtocol['server'] {
  return protocolNamed(name).server;
}

export function isStoreProtocol(name: TrafficExchange['protocol']): boolean {
  return ['database', 'key-value'].includes(serverKindOf(name) ?? '');
}

/** Whether a request waits at its server until there is something to do. */
export function isBlockingRead({ protocol, request }: TrafficExchange): boolean {
  return protocolNamed(protocol).blockingRead?.test(request) === true;
}

/** `text` is the value of a `message:`. */
export function matchesExchange(text: string, exchange: NamedExchange): boolean {
  const { protocol, message, label } = exchange;
  if (message === undefined) return false;
  return text === message || text === label || (protocolNamed(protocol).matches ?? matchesCommand)(text, exchange);
}
