import { sampleHistory } from '../../test/support/report/sample-history.js';
import { addSecrets, resetSecrets } from '../support/secrets/redact.js';
import { addSeenSecret, forgetSeenSecrets, takeSeenSecrets } from '../support/secrets/seen-secrets.js';
import {
  maskData,
  maskDataText,
  maskDocument,
  maskQuotedData,
  maskReportText,
  rememberHistorySecrets,
} from './output-masking.js';
import { clipWireText } from './secret-fields.js';

afterEach(resetSecrets);

function remember(args: object, result: object = {}): void {
  const client = { v: 'client', node: 'c1', life: 1, op: 1 } as const;
  rememberHistorySecrets(
    sampleHistory([
      { ...client, k: 'invoke', body: JSON.stringify(args) },
      { ...client, k: 'ok', body: JSON.stringify(result) },
    ]),
  );
}

test.each([
  ['{"users":[{"password":"a","pwd":1234}]}', '{"users":[{"password":"***","pwd":"***"}]}'],
  ['{"credentials":{"user":"ann","pin":"a"}}', '{"credentials":{"user":"ann","pin":"***"}}'],
  ['{"token":{"value":"a","holder":"n1"}}', '{"token":{"value":"***","holder":"n1"}}'],
  ['{"text":"{\\"apiKey\\":\\"a\\"}"}', '{"text":"{\\"apiKey\\":\\"***\\"}"}'],
  ['{"form":"user=ann&password=a"}', '{"form":"user=ann&password=***"}'],
  ['{"text":"Authorization: Basic YQ=="}', '{"text":"Authorization: ***"}'],
  ['{"h":[["Cookie","a"],{"name":"Cookie","value":"a"}]}', '{"h":[["Cookie","***"],{"name":"Cookie","value":"***"}]}'],
  ['{"id":9007199254740993,"secret":"a"}', '{"id":9007199254740993,"secret":"***"}'],
])('masks the data %s', (text, masked) => expect(maskDataText(text)).toBe(masked));

test.each([
  '{"token": "1", "fencing_token": "a7f3", "lock": {"token": 1234567}, "author": "ann", "price": 1.50}',
  '{"token": {"from": "login.body.token"}, "password": null}',
])('leaves the data %s as it is', (text) => expect(maskDataText(text)).toBe(text));

test.each([
  [{ token: 'hunter2' }, 'GET /a/hunter2?b%3Dhunter2, not hunter22', 'GET /a/***?b%3D***, not hunter22'],
  [{ token: 'a7f3' }, "a7f3 in { token: 'a7f3' }", "a7f3 in { token: '***' }"],
  [{ token: 'a-long-made-up-token' }, 'got a-long-ma…, not a-long-way…', 'got ***…, not a-long-way…'],
  [{ token: `k<"'&> 1` }, `k%3C%22%27%26%3E+1 k<\\"'&> 1 k&lt;"'&amp;&gt; 1`, '*** *** ***'],
  [{ authorization: 'Basic YW5uOmE=' }, 'sent YW5uOmE=', 'sent ***'],
  [{ cookie: 'sid=s%3Aabc123; Domain=shop.example' }, 's:abc123 at shop.example', '*** at shop.example'],
  [{ url: 'db://ann-smith:hunter2@h' }, 'ann-smith has hunter2', 'ann-smith has ***'],
  [{ password: 'bookings' }, 'wrong: bookings, in a/bookings/b.yaml', 'wrong: ***, in a/bookings/b.yaml'],
  [{ password: 'correct horse' }, 'not correct horse', 'not ***'],
])('after %j, masks the text %s', (args, text, masked) => {
  remember(args);
  expect(maskReportText(text)).toBe(masked);
});

test('does not take ordinary data for a secret', () => {
  const result = { auth: 'required', errors: { password: ['is too short'] }, password_set_at: '2020-01-01T00:00:00Z' };
  remember({ token: '1', password: 'password' }, result);
  const text = '1 password is required, and the name is too short at 2020-01-01T00:00:00Z, with token: 1';
  expect(maskReportText(text)).toBe(text);
});

test('what runs and checkers record does not depend on earlier histories', () => {
  remember({ token: 'hunter2' });
  const path = '/hunter2';
  expect([maskData(path), maskQuotedData(path), clipWireText(path, 80)]).toEqual(['/***', path, path]);
});

test('a worker hands over each secret once', () => {
  remember({ token: 'hunter2' });
  const taken = takeSeenSecrets();
  expect(takeSeenSecrets()).toEqual([]);
  forgetSeenSecrets();
  taken.forEach(addSeenSecret);
  expect(maskReportText('hunter2')).toBe('***');
});

test('masks only the free text of a document', () => {
  addSecrets([{ value: 'zephyr' }]);
  const fixed = { zephyr: 1, reason: 'zephyr', rule: 'zephyr', signature: 'a', certificate: { order: ['zephyr'] } };
  expect(maskDocument([{ ...fixed, summary: 'zephyr. Cause', cause: { offset: 8 } }])).toEqual([
    { ...fixed, summary: '***. Cause', cause: { offset: 5 } },
  ]);
});
