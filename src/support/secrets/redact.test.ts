import { inspect } from 'node:util';
import {
  addCommandSecrets,
  addSecrets,
  addSecretVariables,
  createMasker,
  listSecrets,
  maskSecrets,
  redactUrls,
  resetSecrets,
} from './redact.js';
import { createStreamRedactor } from './redact-bytes.js';

test('masks the login of a URL, whatever characters it has', () => {
  expect(redactUrls('bad "nats://u:a/b @c@host:1".\nask me@example.org')).toBe(
    'bad "nats://***@host:1".\nask me@example.org',
  );
});

test('masks a secret and its encodings wherever the chunks are cut', () => {
  addSecrets([{ value: 'pä/"s' }]);
  const text = Buffer.from('a pä/"s b p%C3%A4%2F%22s c pä/\\"s d pä/');
  for (let size = 1; size <= text.length; size++) {
    const redact = createStreamRedactor();
    const pieces = [];
    for (let at = 0; at < text.length; at += size) pieces.push(redact(text.subarray(at, at + size)));
    expect(Buffer.concat([...pieces, redact()]).toString()).toBe('a *** b *** c *** d pä/');
  }
});

test.each([
  ['1234', 'pin 1234, 51234 at 0.1234 with --seed 1234', 'pin ***, 51234 at 0.1234 with --seed 1234'],
  ['postgres', 'u:postgres@db in examples/postgres/a.yaml', 'u:***@db in examples/postgres/a.yaml'],
  ['pass', 'pass with u:pass@db and DB_PASS=pass', 'pass with u:***@db and DB_PASS=***'],
  ['a-long-made-up-token', 'got a-long-ma… or ...up-token, not a-l…', 'got ***… or ...***, not a-l…'],
  ['a-long-made-up-token', 'got "a-long-made-u", not a-long-made-down', 'got "***", not a-long-made-down'],
  ['k3y+made/up=token', 'got k3y+made/u, not k3y+mad', 'got ***, not k3y+mad'],
  ['production-key-1', 'in production, got production-k', 'in production, got ***'],
  ['first-line\nsecond-line', '1 first-line\n2 second-line', '1 ***\n2 ***'],
])('masks the secret %j', (value, text, masked) =>
  expect(createMasker([{ value, name: 'DB_PASS', isWithheld: true }]).mask(text)).toBe(masked),
);

test.each([String.raw`Zq7x a\b "w" Vv4y`, String.raw`Zq7x "w" it's a\"b`, 'Zq7x "w" `v` it\'s'])(
  'masks the secret %s in an object that a node logs, and in JSON that quotes that line',
  (value) => {
    const { mask } = createMasker([{ value, name: 'SHOP_TOKEN' }]);
    const line = inspect({ token: value });
    expect(mask(line)).toMatch(/^\{ token: .\*\*\*. \}$/);
    expect(mask(JSON.stringify(line))).toMatch(/^"\{ token: .\*\*\*. \}"$/);
  },
);

test('finds secrets by the names of variables, and within their values', () => {
  addSecretVariables({ SECRET_KEY_BASE: 'one-1', URL: 'db://u:one-12@h', TOKEN_FILE: 'two-2', EMPTY_TOKEN: '' });
  expect(maskSecrets('one-1 one-12 two-2')).toBe('*** *** two-2');
});

test('masks a very long secret', () => {
  const value = Array.from({ length: 25_000 }, (_, i) => i).join('');
  expect(createMasker([{ value }]).mask(`a ${value} b`)).toMatch(/^a \*+ b$/);
});

test.each([
  [['node', '--password', 'blue whale&co'], ['blue whale&co']],
  [['sh', '-c', "node --password 'blue whale'"], ['blue whale']],
  [['node', '--token', '--verbose'], []],
  ['node --token --verbose', []],
  [['node', '--token', 'holder'], []],
  [['node', '--password="hunter22"'], ['hunter22']],
  [['node', "--password='tis a secret"], ["'tis a secret"]],
  [['node', '--token', 'correct horse'], ['correct horse']],
  [['node', '--token', '--password', 'hunter22'], ['hunter22']],
  [['node', '--password=blue whale&co'], ['blue whale&co']],
  [['node', '--token', 'holder42'], ['holder42']],
])('the command %j has the passwords %j', (command, expected) => {
  resetSecrets();
  addCommandSecrets(command);
  expect(listSecrets().flatMap(({ name, value }) => (name === 'a command' ? value : []))).toEqual(expected);
});
