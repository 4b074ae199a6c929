import { parseBrokerAddress } from './address.js';

test.each([
  ['nats://u:ab/cd@h:1', ['nats://h:1'], { user: 'u', password: 'ab/cd' }],
  ['nats://u:12,34@h:1', ['nats://h:1'], { user: 'u', password: '12,34' }],
  ['nats://u:a@b c#?@h:1', ['nats://h:1'], { user: 'u', password: 'a@b c#?' }],
  ['nats://me:it%27s%20me@[::1]:1/', ['nats://[::1]:1'], { user: 'me', password: "it's me" }],
  ['tls://to,ken@a, b:2', ['tls://a', 'tls://b:2'], { user: 'to,ken' }],
  ['nats://u:p@a,u:p@b', ['nats://a', 'nats://b'], { user: 'u', password: 'p' }],
  ['nats://a,tls://u:p@b', ['nats://a', 'tls://b'], { user: 'u', password: 'p' }],
])('separates the login from the servers in %s', (text, servers, credentials) =>
  expect(parseBrokerAddress(text)).toEqual({ servers, credentials }),
);
