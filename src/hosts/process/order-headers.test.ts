import type { NatsMessage } from '../../nats/client.js';
import { deliveryHeader, orderHeaders, readDeliveryHeader, readOrderHeaders } from './order-headers.js';

/** Builds a message as the NATS client delivers it, with these bytes as its headers. */
function withHeaders(bytes: Uint8Array): NatsMessage {
  return { _rdata: bytes, _msg: { hdr: bytes.length === 0 ? -1 : bytes.length } } as unknown as NatsMessage;
}
const claimsOf = (text: string) => readOrderHeaders(withHeaders(Buffer.from(text)));

test('parses the headers that it encodes', () => {
  expect(readOrderHeaders(withHeaders(orderHeaders(12, 0).encode()))).toEqual({ seq: 12, seen: 0 });
  expect(readOrderHeaders(withHeaders(orderHeaders(12, undefined).encode()))).toEqual({ seq: 12 });
  expect(readDeliveryHeader(withHeaders(deliveryHeader(7).encode()))).toBe(7);
});

test('omits missing headers', () => {
  expect(claimsOf('')).toEqual({});
  expect(claimsOf('NATS/1.0\r\n\r\n')).toEqual({});
  expect(claimsOf('NATS/1.0\r\nTs-Seq: 5\r\nOther: 1\r\n\r\n')).toEqual({ seq: 5 });
  expect(readDeliveryHeader(withHeaders(new Uint8Array(0)))).toBeNaN();
});

test('ignores spaces, and uses the first of two equal headers', () => {
  expect(claimsOf('NATS/1.0\r\nTs-Seen:3 \r\nTs-Seq:  5\r\nTs-Seq: 6\r\n\r\n')).toEqual({ seq: 5, seen: 3 });
});

test.each(['', '-1', '1.5', 'many', '0x10', '2147483648', '99999999999', '1 2'])(
  'parses the invalid value %p as NaN',
  (value) => {
    expect(claimsOf(`NATS/1.0\r\nTs-Seq: ${value}\r\n\r\n`)).toEqual({ seq: Number.NaN });
  },
);

test("does not match a header's name inside another header", () => {
  expect(claimsOf('NATS/1.0\r\nOther: Ts-Seq: 5\r\nX-Ts-Seq: 6\r\n\r\n')).toEqual({});
});
