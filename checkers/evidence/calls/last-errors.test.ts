import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';
import { lastErrorsOf } from './last-errors.js';

const request = (id: number): HandWrittenEvent[] => [
  { v: 'client', k: 'invoke', node: 'c1', op: id, body: '{"do":"order","at":"n1"}' },
  { v: 'relay', k: 'send', node: 'c1', to: 'n1', msgId: id, type: 'order', body: '{"type":"order"}' },
  { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromLife: id, fromSeq: 1 },
];
const giveUp = (op: number): HandWrittenEvent => ({ v: 'client', k: 'info', node: 'c1', op, body: '{}' });
const errorFor = (id: number): HandWrittenEvent => ({
  ...{ v: 'relay', k: 'send', node: 'n1', to: 'c1', type: 'error', inReplyTo: id },
  body: JSON.stringify({ type: 'error', text: `for request ${id}` }),
});

// Request 1 has timed out. During request 2, the node sends errors for the listed requests.
test.each([
  ['a late error does not belong to the next operation', [1], undefined],
  ['a late error does not hide the error of the next operation', [2, 1], 'for request 2'],
])('%s', (_, answered, text) => {
  const events = [...request(1), giveUp(1), ...request(2), ...answered.map(errorFor), giveUp(2)];
  const errors = lastErrorsOf(historyFromEvents({}, events));
  expect([errors.get(0), errors.get(1)?.text]).toEqual([undefined, text]);
});
