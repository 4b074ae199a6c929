import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { wereSentInTurn } from './conflicts.js';

const POST = { protocol: 'http', connection: 1, from: ADAPTER_NAME, to: 'n1', request: 'POST /pay', outcome: 'ok' };
const post = (start: number, end: number | undefined, fields: object = {}) =>
  ({ ...POST, message: 'POST /pay', start, end, ...fields }) as TrafficExchange;

test.each<[string, TrafficExchange[], boolean]>([
  ['one after the other', [post(0, 5), post(5, 9)], true],
  ['one after the other, beside a ping', [post(0, 5), post(1, 9, { role: 'housekeeping' }), post(6, 9)], true],
  ["one after the other, beside a member's work", [post(0, 5), post(1, 9, { from: 'n1' }), post(6, 9)], true],
  ['together', [post(0, 5), post(4, 9)], false],
  ['together only at first', [post(0, 5), post(1, 6), post(7, 9)], false],
  ['without a reply', [post(0, undefined), post(6, 9)], false],
  ['as one request', [post(0, 5)], false],
  ['in a protocol that is not decoded', [post(0, 5, { protocol: 'tls', message: undefined }), post(6, 9)], false],
  ['as statements to a database', [post(0, 5), post(6, 9)].map((one) => ({ ...one, protocol: 'postgresql' })), false],
])('whether requests that were sent %s took turns', (_name, exchanges, expected) => {
  expect(wereSentInTurn(exchanges)).toBe(expected);
});
