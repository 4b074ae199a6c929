import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import type { GenerationContext, SingleRequestOperation } from '../../system/clients/operation.js';
import type { System } from '../../system/system.js';
import { loadSystemFile } from './load.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'meanings-')));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function load(text: string): System {
  const file = join(folder, `system-${++files}.yaml`);
  writeFileSync(file, `name: mine\n${text}`);
  return loadSystemFile(file, { checkers: CHECKERS });
}

function draw({ operations }: System, name: string, seed = 1): Record<string, unknown> {
  let state = seed * 7919;
  const next = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const context = {
    at: 'n1',
    client: 'c1',
    ordinal: 0,
    nodes: ['n1', 'n2'],
    accounts: [...'abcde'],
    amount: [1, 9],
    draw: next,
  };
  return operations[name]!.draw(context as unknown as GenerationContext);
}

const LEDGER = 'accounts: {a: 1, b: 1}\noperations:\n  all: {means: balances}\n  ';

test.each([
  [`${LEDGER}pay: {means: transfr}`, /did you mean transfer/],
  ['operations: {pay: {means: transfer}}', /the system has no accounts/],
  [`${LEDGER}pay: {means: transfer, rename: {amout: cents}}`, /"amout" is no argument.*did you mean amount/s],
  [`${LEDGER}pay: {means: transfer, rename: {payer: from}}`, /on the left/],
  [`${LEDGER}pay: {means: post, rename: {legs.acount: id}}`, /did you mean legs.account/],
  [`${LEDGER}pay: {means: transfer, rename: {from: who, to: who}}`, /"from" and "to" would both be sent as "who"/],
  [`${LEDGER}pay: {means: transfer, rename: {from: to}}`, /"from" and "to" would both be sent as "to"/],
  [`${LEDGER}pay: {means: transfer, rename: {tx: msg_id}}`, /Touchstone sets the field "msg_id"/],
  [`${LEDGER}pay: {means: transfer, results: {booked: aplied}}`, /did you mean applied/],
  ['operations: {work: }\nevents: {got: {rename: {clokc: at}}}', /no check reads a field "clokc".*did you mean clock/s],
  ['operations: {work: }\nmessages: {ask: {rename: {lamport: clock}}}', /on the left/],
  [
    `${LEDGER}balance: {means: snapshot}\nsnapshots: {begin: balance, marker: m, record: r, channel: c}`,
    /cannot be called balance/,
  ],
  [
    'accounts: {a: 1}\noperations: {all: {means: balances, args: {page: {int: [1, 2]}}}}',
    /final read, which has no value for "page"/,
  ],
  ['operations: {work: }\nsnapshots: {marker: m}', /nothing shows the snapshots/],
  ['operations: {transfer: , balance: }\nchecks: [money-conservation]', /expected "accounts"/],
  ['operations: {work: }\nevents: [got it]', /cannot report an event of the kind "got it"/],
])('refuses %j', (text, error) => {
  expect(() => load(text)).toThrow(error);
});

test('nodes may begin snapshots by themselves', () => {
  const sections = 'events: [r, c]\ntransit: {message: cash}\nsnapshots: {marker: m, record: r, channel: c}';
  const { spec } = load(`accounts: {perNode: 1}\noperations: {pay: {means: send}}\n${sections}`);
  expect(spec.checks).toContain('snapshot-consistency');
});

test('the legs of a post are on different accounts, and add up to zero', () => {
  const system = load(`${LEDGER}split: {means: post}`);
  const posts = Array.from(
    { length: 50 },
    (_, i) => draw(system, 'split', i + 1).legs as { account: string; change: number }[],
  );
  for (const legs of posts) {
    expect(legs.reduce((sum, { change }) => sum + change, 0)).toBe(0);
    expect(new Set(legs.map(({ account }) => account)).size).toBe(legs.length);
  }
  expect(new Set(posts.map(({ length }) => length))).toEqual(new Set([2, 3, 4]));
});

test('args replace, add to and leave out what a meaning supplies', () => {
  const system = load(`${LEDGER}pay: {means: deposit, args: {amount: 7, note: {const: hi}, tx: null}}`);
  const { request } = system.operations.pay as SingleRequestOperation;
  expect(request(draw(system, 'pay'), 'c1-1', {})).toEqual({
    type: 'pay',
    account: expect.any(String),
    amount: 7,
    note: 'hi',
  });
});

test('without accounts, an operation named post moves no money', () => {
  const system = load('operations: {post: , send: }');
  expect([draw(system, 'post'), system.spec.meanings]).toEqual([{}, undefined]);
});

test.each([
  ['has no read of balances', '', 'default'],
  ['lists no check that reads them', ', balance: {args: {id: account}}', 'progress'],
])('a file with accounts that %s is no ledger', (_title, read, check) => {
  const system = load(`accounts: {a: 1, b: 1}\noperations: {transfer: , send: ${read}}\nchecks: [${check}]`);
  expect(system.spec.checks).not.toContain('money-conservation');
  expect([draw(system, 'send'), system.spec.meanings, system.finalRead]).toEqual([{}, undefined, undefined]);
});

test('an inherited operation keeps the keys that the file does not set', () => {
  const system = load(
    'extends: bank\noperations: {read: {weight: 0}, balance: {weight: 0}, transfer: {args: {amount: 3}}}',
  );
  expect(draw(system, 'balance')).toEqual({ account: expect.any(String) });
  expect(draw(system, 'transfer')).toEqual({ from: expect.any(String), to: expect.any(String), amount: 3 });
  expect(system.defaultMix).toEqual({ transfer: 1 });
  expect(new Set(system.searchSetups!.flatMap(({ mix }) => Object.keys(mix!)))).toEqual(new Set(['transfer']));
  const renamed = load('extends: bank\noperations: {balance: {rename: {account: id}}}');
  const { request } = renamed.operations.balance as SingleRequestOperation;
  expect(request(draw(renamed, 'balance'), 'c1-1', {})).toEqual({ type: 'balance', id: expect.any(String) });
});

test.each(['{oneOf: [x, y, z]}', '{int: [10, 12]}', '{text: [user-, {int: [0, 1]}]}', '{const: only}'])(
  'the operations of a store share the keys %s, whichever of them names those',
  (keys) => {
    const names = ['write', 'read', 'delete', 'cas'];
    for (const owner of names) {
      const define = (name: string) =>
        `  my-${name}: {means: ${name}${name === owner ? `, args: {key: ${keys}}` : ''}}\n`;
      const system = load(`checks: [causal-order]\noperations:\n${names.map(define).join('')}`);
      const keysOf = (name: string) =>
        new Set(Array.from({ length: 60 }, (_, i) => draw(system, `my-${name}`, i + 1).key));
      for (const name of names) expect(keysOf(name)).toEqual(keysOf(owner));
    }
  },
);

test('an operation keeps its own keys, and the others get all of them', () => {
  const system = load(
    'operations: {a: {means: write, args: {key: {const: x}}}, b: {means: delete, args: {key: {const: y}}}, c: {means: read}}',
  );
  const keysOf = (name: string) =>
    [...new Set(Array.from({ length: 30 }, (_, i) => draw(system, name, i + 1).key))].sort();
  expect(['a', 'b', 'c'].map(keysOf)).toEqual([['x'], ['y'], ['x', 'y']]);
});

test('the values of a map are strings', () => {
  const system = load('checks: [{linearizability: {model: map}}]\noperations: {a: {means: put}, b: {means: get}}');
  expect(draw(system, 'a').value).toEqual(expect.any(String));
});

test.each([
  [20, 7],
  [11, undefined],
])('after error %i, the next request has the session token %p', (code, token) => {
  const system = load('session: at\noperations: {get: {means: read, errors: {20: {value: null}}}}');
  const client = { at: 'n1', tx: 'c1-1', memory: {} };
  const first = Object(system.operations.get).program({}, client);
  first.next();
  first.next({ body: { type: 'error', code, at: 7 } });
  expect(Object(system.operations.get).program({}, client).next().value.ask[0].body.at).toBe(token);
});
