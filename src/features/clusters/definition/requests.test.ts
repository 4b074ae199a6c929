import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { maskSecrets, resetSecrets } from '../../../support/secrets/redact.js';
import { clusterOf } from '../adapter/api/members.js';

const parent = mkdtempSync(join(tmpdir(), 'requests-'));
afterAll(() => rmSync(parent, { recursive: true }));
afterAll(resetSecrets);

function load(operation: string, rest = '') {
  const file = join(mkdtempSync(join(parent, 'system-')), 'system.yaml');
  const members = '{command: app, ports: [web], groups: {billing: {command: app, ports: [a, b]}}}';
  writeFileSync(
    file,
    `name: a\noperations:\n  login: {http: POST /}\n  op: {${operation}}\nmembers: ${members}\n${rest}`,
  );
  return openSystemFile(file);
}

test.each([
  ['http: /a', /:4:.*not a method and a path/],
  ['http: "GET /:id", args: {id: 1}', /:id is not a placeholder/],
  ['http: post notes', /did you mean POST \/notes/],
  ['http: POST http://localhost:3000/notes', /did you mean POST \/notes/],
  ['http: "GET /<int:id>", args: {id: 1}', /<int:id> is not a placeholder/],
  ['http: "GET /{{id}}", args: {id: 1}', /\{\{id\}\} is not how a placeholder is written.*expected \{id\}/s],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the user's mistake.
  ['http: POST /, body: {note: {id: "${id}"}}, args: {id: 1}', /is not how a placeholder is written/],
  [`http: POST /, body: '{"id": {id}}', args: {id: 1}`, /JSON in quotes/],
  ['http: POST /, body: {items: [{item: {id}}]}, args: {id: 1}', /without quotes, \{id\} is a map/],
  ['http: "GET /{saet}", args: {seat: 1}', /unknown placeholder.*did you mean seat/s],
  ['http: "GET /{login.body.id}"', /login in "given"/],
  ['http: GET /, nats: a', /"nats" cannot be combined with "http"/],
  ['http: GET /, group: biling', /did you mean billing/],
  ['http: GET /, group: billing', /one of a, b/],
  ['http: GET /, headers: {a b: c}', /not the name of a header/],
  ['http: GET /, timeout: 0s', /cannot be zero/],
  ['http: POST /, body: [1], args: {a: 1}', /"a" is never sent/],
  ['http: "GET {/a"', /not a method and a path/],
  ['http: POST /, body: {"tag-{saet}": 1}, args: {seat: 1}', /unknown placeholder.*did you mean seat/s],
  ['http: "GET /notes/{url}", args: {url: {from: login.headers.location}}', /as in "GET \{url\}"/],
  ['http: GET /, args: {a: {from: login.headers.Set-Cookie}}', /is a secret.*\{cookie.NAME\}/s],
  ['http: GET /, args: {a: {from: login.headers.authorization}}', /is a secret.*\{login.headers.authorization\}/s],
  ['nats: a.*', /wildcards/],
  ['nats: a', /no NATS server/],
  ['args: {a: 1}', /nothing says how to send op/],
])('rejects %s', (operation, message) => expect(() => load(operation)).toThrow(message));

test.each([
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the dollar sign is text.
  'http: POST /, body: {note: "costs ${n}"}, args: {n: 1}',
  'http: POST /, body: {template: "Hello {{ name }}"}',
  `http: POST /, body: '{"id": 1}', headers: {Content-Type: application/x-ndjson}`,
  `http: POST /, body: '{"id": 1}', headers: {Content-Type: text/plain}`,
  'http: POST /, body: {query: "mutation {pay(id: {id}) {a {b c}}}"}, args: {id: 1}',
])('accepts %s', (operation) => expect(clusterOf(load(operation))!.requests!.op).toBeDefined());

test('a row of "errors" may be a negative code of JSON-RPC', () => {
  const { spec } = load('http: POST /', 'errors: {-32001: refused}');
  expect(spec.errorClasses).toEqual({ '*': { '-32001': 'refused' } });
});

test('the spec, which a history records, has the fields of "errorsIn"', () => {
  const { spec } = load('http: POST /, errorsIn: [userErrors]', 'errorsIn: [errorCode]');
  expect(spec.errorFields).toEqual({ '*': ['errorCode'], op: ['userErrors'] });
  expect(() => load('http: POST /', 'errorsIn: [data.errorCode]')).toThrow(/field name/);
});

test('other braces in a key are text', () => {
  const cluster = clusterOf(load('http: POST /, args: {seat: 1}, body: {"/users/{name}": [{"{seat}": 1}]}'));
  expect(cluster!.requests!.op.keyPlaceholders).toEqual(['seat']);
});

test('an operation overrides the defaults, and clients wait for all its attempts', () => {
  const operation = 'http: GET /, retries: 1, headers: {a: null, b: 3}';
  const system = load(operation, 'requests: {timeout: 4s, headers: {A: 1, B: 2}}');
  const { limits, spec } = system;
  const cluster = clusterOf(system);
  expect(cluster!.requests!.op).toMatchObject({ port: 'web', timeoutMs: 4000 });
  expect([cluster!.requests!.op.headers, limits, spec.readOnly]).toEqual([
    { b: '3' },
    { timeout: '10063ms' },
    { op: true },
  ]);
  expect(() => load(operation, 'requests: {timeout: 4s}\nlimits: {timeout: 5s}')).toThrow('would give up');
});

test('a call that may be repeated needs its group, and strict is true or false', () => {
  const loadCompare = (text: string) => load('http: GET /', `compare: {${text}}`).spec.compare;
  expect(loadCompare('strict: true, repeatable: ["billing POST /send", "billing *"]')).toEqual({
    strict: true,
    repeatable: ['billing POST /send', 'billing *'],
  });
  expect(() => loadCompare('repeatable: ["POST /send"]')).toThrow(/not the name of a call/);
  expect(() => loadCompare('strict: errors')).toThrow(/true or false/);
});

test('the value of a secret header is masked', () => {
  load('http: GET /, headers: {Authorization: Token abc123def456}');
  expect(maskSecrets('unknown: abc123def456')).toBe('unknown: ***');
});
