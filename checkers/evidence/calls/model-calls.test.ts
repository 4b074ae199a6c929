import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { readModelCalls } from './model-calls.js';

const spec = {
  ...minimalHeader().spec,
  messages: { order_ok: { says: '', from: 'node', to: 'any', answers: 'order', body: {} } as const },
  errorClasses: { '*': { busy: 'refused' as const } },
  errorResults: { order: { 22: { ordered: false } } },
};

/** c1's request times out. `reply` is what n1 has sent by then, if anything. */
function readTimedOutCall(isDelivered: boolean, reply?: { type: string; [field: string]: unknown }, plain = ['order']) {
  const events = [
    { v: 'client', k: 'invoke', node: 'c1', op: 1, body: '{"do":"order","at":"n1","item":"pen"}' },
    {
      v: 'relay',
      k: 'send',
      node: 'c1',
      to: 'n1',
      seq: 1,
      msgId: 1,
      type: 'order',
      body: '{"type":"order","msg_id":1}',
    },
    isDelivered && { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromSeq: 1, delivery: 1 },
    reply && {
      v: 'relay',
      k: 'send',
      node: 'n1',
      to: 'c1',
      seq: 1,
      inReplyTo: 1,
      type: reply.type,
      body: JSON.stringify({ ...reply, in_reply_to: 1 }),
    },
    { v: 'client', k: 'info', node: 'c1', op: 1, body: '{}' },
  ];
  return readModelCalls(historyFromEvents({ spec }, events.filter(Boolean) as HandWrittenEvent[]), plain)[0];
}

test.each<[string, Parameters<typeof readTimedOutCall>, object]>([
  ['a request that was never delivered had no effect', [false], { outcome: 'fail' }],
  ['one without a reply may have had one', [true], { outcome: 'info', end: -1, input: { item: 'pen' } }],
  [
    'a lost reply is a result',
    [true, { type: 'order_ok', id: 7 }],
    { outcome: 'ok', output: { id: 7 }, end: 3, isReplyLost: true },
  ],
  [
    'so is a lost error that stands for one',
    [true, { type: 'error', code: 22 }],
    { outcome: 'ok', output: { ordered: false } },
  ],
  ['a lost definite error had no effect', [true, { type: 'error', code: 11 }], { outcome: 'fail' }],
  [
    'nor had a result that a row calls refused',
    [true, { type: 'order_ok', ok: false, error: 'busy' }],
    { outcome: 'fail' },
  ],
  ['any other error leaves the outcome open', [true, { type: 'error', code: 13 }], { outcome: 'info' }],
  [
    'so does a reply that a function would have converted',
    [true, { type: 'order_ok', id: 7 }, []],
    { outcome: 'info' },
  ],
])('%s', (_, history, call) => expect(readTimedOutCall(...history)).toMatchObject(call));
