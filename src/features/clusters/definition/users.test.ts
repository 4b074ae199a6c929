import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { listGivenRequests } from '../../../scenario/resolve/references.js';

const parent = mkdtempSync(join(tmpdir(), 'users-'));
afterAll(() => rmSync(parent, { recursive: true }));

function load(operations: string, given: string) {
  const file = join(mkdtempSync(join(parent, 'system-')), 'system.yaml');
  writeFileSync(file, `name: a\nmembers: {command: app, ports: [http]}\noperations: {${operations}}\ngiven: ${given}`);
  return openSystemFile(file);
}

const LOGIN = 'login: {http: POST /login, args: {user: {const: x}}}';

test.each([
  [LOGIN, '[{login: {user: ann}}]', [{ user: 'ann' }]],
  [LOGIN, '[{user: bob, login: {user: robert}}]', [{ user: 'robert', $user: 'bob' }]],
  [
    LOGIN,
    '[{login: {user: "{user}@example.com"}, user: [ann, bob]}]',
    ['ann', 'bob'].map(($user) => ({ user: `${$user}@example.com`, $user })),
  ],
  ['login: {http: POST /login, user: [ann, bob]}', '[login]', [{ $user: 'ann' }, { $user: 'bob' }]],
  ['login: {http: POST /login}', '[{login: null, user: bob}]', [{ $user: 'bob' }]],
  ['user: {http: POST /users, args: {age: 1}}', '[{user: {age: 2}}]', [{ age: 2 }]],
])('%s with the given %s', (operations, given, expected) => {
  const system = load(operations, given);
  expect(listGivenRequests(system.given!, system.operations).map((one) => one.arguments)).toEqual(expected);
});

test.each([
  ['user: [ann, bbo]', '[{login: {}, user: [ann, bob]}]', /no entry of "given" has the user "bbo".*did you mean bob/s],
  ['user: [ann, ann]', '[login]', /user/],
  ['user: ann', '[{user: ann}]', /needs one operation/],
  ['user: ann', '[{login: {}, book: {}}]', /needs one operation/],
  ['user: ann', '[{login: {}, usr: ann}]', /usr/],
  ['body: {name: "{user}"}', '[login]', /unknown placeholder \{user\}/],
])('rejects %s with the given %s', (keys, given, message) => {
  expect(() => load(`${LOGIN}, book: {http: POST /book, ${keys}}`, given)).toThrow(message);
});

test('a user needs no entry of "given" if the request names the user', () => {
  const book = 'book: {http: POST /book, user: bob, headers: {X-User: "{user}"}}';
  expect(load(`${LOGIN}, ${book}`, '[{login: {}, user: admin}]').operations.book.users).toEqual(['bob']);
});
