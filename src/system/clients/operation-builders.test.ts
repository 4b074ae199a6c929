import { createReplyParser } from './operation-builders.js';

test.each([
  [
    'accepts a reply with an allowed result',
    { type: 'send_ok', result: 'applied' },
    { result: { result: 'applied', tx: 'c1-1' } },
  ],
  ['rejects another result', { type: 'send_ok', result: 'read' }, undefined],
  ['rejects a reply to another operation', { type: 'balance_ok', result: 'applied' }, undefined],
])('the reply parser %s', (_case, reply, outcome) => {
  const body = { ...reply, msg_id: 7, in_reply_to: 2, tx: 'c1-1' };
  expect(createReplyParser('send', 'applied', 'refused')(body, {})).toEqual(outcome);
});
