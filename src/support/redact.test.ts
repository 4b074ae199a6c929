import { createStreamRedactor, redactUrls } from './redact.js';

test('masks the login of a URL, whatever characters it has', () => {
  expect(redactUrls('bad "nats://u:a/b @c@host:1".\nask me@example.org')).toBe(
    'bad "nats://***@host:1".\nask me@example.org',
  );
});

test('masks a secret and its encodings wherever the chunks are cut', () => {
  const text = Buffer.from('a pä/"s b p%C3%A4%2F%22s c pä/\\"s d pä/');
  for (let size = 1; size <= text.length; size++) {
    const redact = createStreamRedactor('pä/"s');
    const pieces = [];
    for (let at = 0; at < text.length; at += size) pieces.push(redact(text.subarray(at, at + size)));
    expect(Buffer.concat([...pieces, redact()]).toString()).toBe('a *** b *** c *** d pä/');
  }
});
