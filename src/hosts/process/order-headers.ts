import { type EncodedHeaders, encodeHeaders, headerText, type NatsMessage } from '../../nats/client.js';
import type { OrderClaims } from '../../network/publication.js';

/** The headers of order evidence: `Ts-Delivery` to a node, `Ts-Seq` and `Ts-Seen` from it. */

const DELIVERY = '\r\nTs-Delivery:';
const SEQ = '\r\nTs-Seq:';
const SEEN = '\r\nTs-Seen:';

export function deliveryHeader(delivery: number): EncodedHeaders {
  return encodeHeaders(`${DELIVERY} ${delivery}`);
}

export function orderHeaders(seq: number, seen: number | undefined): EncodedHeaders {
  return encodeHeaders(seen === undefined ? `${SEQ} ${seq}` : `${SEQ} ${seq}${SEEN} ${seen}`);
}

/** What a publication claims. A header that is no number in range is NaN; an absent one is absent. */
export function readOrderHeaders(message: NatsMessage): OrderClaims {
  const order: OrderClaims = {};
  const text = headerText(message);
  const seq = parseNumberHeader(SEQ, text);
  if (seq !== undefined) order.seq = seq;
  const seen = parseNumberHeader(SEEN, text);
  if (seen !== undefined) order.seen = seen;
  return order;
}

/** The number of a delivery; NaN when it has none. */
export function readDeliveryHeader(message: NatsMessage): number {
  return parseNumberHeader(DELIVERY, headerText(message)) ?? Number.NaN;
}

const SPACE = 32;
const CR = 13;

/** A number from 0 to 2^31 - 1 in decimal digits, with blanks around it; NaN: it is none; undefined: no such header. */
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
