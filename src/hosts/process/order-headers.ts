import { type EncodedHeaders, encodeHeaders, headerText, type NatsMessage } from '../../nats/client.js';
import type { OrderClaims } from '../publication.js';

/** The NATS headers that carry order evidence. A node receives `Ts-Delivery` and sends `Ts-Seq` and `Ts-Seen`. */

const DELIVERY = '\r\nTs-Delivery:';
const SEQ = '\r\nTs-Seq:';
const SEEN = '\r\nTs-Seen:';

export function deliveryHeader(delivery: number): EncodedHeaders {
  return encodeHeaders(`${DELIVERY} ${delivery}`);
}

export function orderHeaders(seq: number, seen: number | undefined): EncodedHeaders {
  return encodeHeaders(seen === undefined ? `${SEQ} ${seq}` : `${SEQ} ${seq}${SEEN} ${seen}`);
}

/** Parses `Ts-Seq` and `Ts-Seen`. An invalid header yields NaN, and a missing one is omitted. */
export function readOrderHeaders(message: NatsMessage): OrderClaims {
  return parseOrderHeaders(headerText(message));
}

export function parseOrderHeaders(text: string): OrderClaims {
  const order: OrderClaims = {};
  const seq = parseNumberHeader(SEQ, text);
  if (seq !== undefined) order.seq = seq;
  const seen = parseNumberHeader(SEEN, text);
  if (seen !== undefined) order.seen = seen;
  return order;
}

/** Parses `Ts-Delivery`. Returns NaN if it is missing or invalid. */
export function readDeliveryHeader(message: NatsMessage): number {
  return parseNumberHeader(DELIVERY, headerText(message)) ?? Number.NaN;
}

const SPACE = 32;
const CR = 13;

/** Parses a decimal from 0 to 2^31 - 1, ignoring surrounding spaces. Returns NaN if invalid, undefined if missing. */
function parseNumberHeader(start: string, text: string): number | undefined {
  const line = text.indexOf(start);
  if (line < 0) return undefined;
  let at = line + start.length;
  while (text.charCodeAt(at) === SPACE) at++;
  const first = at;
  let value = 0;
  for (; at < first + 10; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (!(digit >= 0 && digit <= 9)) break;
    value = value * 10 + digit;
  }
  const digits = at - first;
  while (text.charCodeAt(at) === SPACE) at++;
  return digits > 0 && value < 2 ** 31 && text.charCodeAt(at) === CR ? value : Number.NaN;
}
