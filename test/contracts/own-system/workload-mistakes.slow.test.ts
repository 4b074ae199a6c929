import {
  COUNTER,
  COUNTER_CHECK,
  casStore,
  counterWith,
  INT,
  keyed,
  REGISTER,
  simulateWithServer,
  store,
  WITH_CAS,
} from '../../support/own-system-server.js';

const WRITE = `write: {args: {key: ${INT}, value: 'unique'}}`;
const READ = `read: {args: {key: ${INT}}}`;
const KEYED_STORE = store('String(b.key)');

test.each<[string, string[], string, string]>([
  ['reads have no key', ['read: {}', WRITE], REGISTER, KEYED_STORE],
  ['reads have other keys', ['read: {args: {key: {int: [5, 7]}}}', WRITE], REGISTER, KEYED_STORE],
  ['only nil is written', [READ, `write: {args: {key: ${INT}, value: null}}`], REGISTER, KEYED_STORE],
  [
    'only the empty string is put',
    ['get: {}', "put: {args: {value: {const: ''}}}"],
    "checks: [{linearizability: {model: 'map'}}]",
    "(b) => b.type === 'get' ? {value: ''} : {}",
  ],
  [
    'dequeues use another queue',
    ['dequeue: {args: {key: 1}}', "enqueue: {args: {key: 2, value: 'unique'}}"],
    "checks: [{linearizability: {model: 'queue'}}]",
    "(b) => b.type === 'dequeue' ? {value: null} : {}",
  ],
  [
    'transactions read other keys than they write',
    ["txn: {args: {ops: ({unique}) => [['r', 1, null], ['append', 2, unique()]]}}"],
    "checks: ['serializability']",
    '(b) => ({ops: b.ops})',
  ],
])('a workload is undecided if %s', (_, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'unknown',
    because: expect.stringMatching(/^no read saw .*, because none followed/),
  }),
);

test('steps that ask for no read after a write pass', () => {
  const steps = Array.from({ length: 12 }, (_, i) => ({
    client: 'c1',
    at: 'n1',
    do: i < 6 ? { read: { key: 0 } } : { write: { key: 0, value: i } },
  }));
  expect(simulateWithServer([READ, WRITE], REGISTER, KEYED_STORE, [], steps)).toMatchObject({
    verdict: 'pass',
    remarks: [],
  });
});

const NOT_FOUND = "(b, data) => b.type === 'read' && !data.has(b.key) ? {type: 'error', code: 20} : ";

test.each<[string, string[], string, string, RegExp]>([
  [
    'only writes rename the key',
    [READ, `write: {args: {key: ${INT}, value: 'unique'}, rename: {key: 'nmae'}}`],
    REGISTER,
    KEYED_STORE,
    /^system.cjs:3: .*as "nmae", but "read" sends it as "key"/,
  ],
  [
    'reads and writes have keys of different types',
    ["read: {args: {key: {oneOf: ['0', '1']}}}", WRITE],
    REGISTER,
    KEYED_STORE,
    /^system.cjs:2: "read" has the string "\d" as its key, and "write" the number/,
  ],
  [
    'setup writes a key that clients read',
    ['read: {args: {key: {int: [0, 4]}}}', `write: {args: {key: ({int}) => int(0, 3), value: 'unique'}}`],
    `${REGISTER},\nsetup: [{write: {key: 4, value: 999}}]`,
    KEYED_STORE,
    /^system.cjs:5: "setup" writes keys that clients use, such as 4.*"steps"/,
  ],
  [
    'the result of an error has a typo',
    ['read: {args: {key: {int: [0, 4]}}, errors: {20: {vaule: null}}}', WRITE],
    REGISTER,
    `${NOT_FOUND}(${store('b.key')})(b, data)`,
    /^system.cjs:2: "errors" gives .*"errors: \{20: \{value: null\}\}"$/,
  ],
  [
    'the result of an error has the name that the node uses',
    WITH_CAS.with(2, `cas: {args: {from: ${INT}, to: ${INT}}, errors: {22: {swapped: false}}}`),
    REGISTER,
    casStore("done ? {} : {type: 'error', code: 22}"),
    /^system.cjs:4: .*Write "errors: \{22: \{ok: false\}\}"$/,
  ],
])('the system file is named if %s', (_, operations, rest, handle, why) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'unknown',
    why: expect.stringMatching(why),
  }),
);

test.each<[string, string[], string, string, RegExp[]]>([
  [
    'a rename that may be a typo',
    WITH_CAS.with(2, `cas: {args: {from: ${INT}, to: ${INT}}, rename: {from: 'form'}}`),
    REGISTER,
    casStore('{ok: done}', '0', '(b.from ?? null) === old || b.from === undefined'),
    [/^system.cjs:4: .*as "form", which may be a typo/],
  ],
  [
    'a setup with an unknown effect',
    [...COUNTER, 'seed: {weight: 0}'],
    `${COUNTER_CHECK},\nsetup: ['seed']`,
    counterWith('(data.set(0, 100), {})'),
    [/^system.cjs:6: if "setup" changes the state/],
  ],
  [
    'nothing, if setup writes one key and others lose writes',
    [READ, WRITE],
    `${REGISTER}, setup: [{write: {key: 0, value: 999}}]`,
    store('b.key', 'b.value % 2'),
    [],
  ],
  [
    'nothing, if all operations rename the key alike',
    keyed(`key: ${INT}`, "rename: {key: 'name'}"),
    REGISTER,
    store('b.name', 'false'),
    [],
  ],
])('a violation stands, with a note on %s', (_, operations, rest, handle, notes) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'fail',
    because: notes.length > 0 ? expect.stringContaining('Note: system.cjs:') : expect.not.stringContaining('Note:'),
    warnings: notes.map((note) => expect.stringMatching(note)),
  }),
);

test.each([
  ['{readOnly: true}', 'pass'],
  ['{}', 'unknown'],
])('with the operation "compact: %s", which the register lacks, the verdict is %s', (definition, verdict) => {
  const handle = `(b, data) => b.type === 'compact' ? {} : (${KEYED_STORE})(b, data)`;
  const result = simulateWithServer([READ, WRITE, `compact: ${definition}`], REGISTER, handle);
  expect([result.verdict, result.because.includes('"readOnly: true"')]).toEqual([verdict, verdict === 'unknown']);
});
