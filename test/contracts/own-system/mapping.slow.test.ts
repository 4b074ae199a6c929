import { CHECKERS } from '../../../checkers/registry.js';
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

const SET = ["add: {args: {element: 'unique'}}", 'read: {}'];
const SET_CHECK = "finalRead: 'read', checks: ['set']";

test.each<[string, string[], string, string, RegExp]>([
  [
    'the key has another name',
    keyed(`name: ${INT}`),
    REGISTER,
    store('b.name'),
    /^system.cjs:[23]: .*argument "name".*rename: \{key: name\}/,
  ],
  [
    'the key has two parts',
    keyed(`table: ${INT}, key: {int: [0, 1]}`),
    REGISTER,
    store("b.table + '/' + b.key"),
    /argument "table"/,
  ],
  [
    'only reads have another name for the key',
    [`read: {args: {k: ${INT}}}`, `write: {args: {key: ${INT}, value: ${INT}}}`],
    REGISTER,
    store('b.k ?? b.key'),
    /^system.cjs:2: .*argument "k" of "read"/,
  ],
  [
    'cas returns a flag',
    WITH_CAS,
    REGISTER,
    casStore('{success: done}'),
    /^system.cjs:4: .*result "success".*rename: \{ok: success\}/,
  ],
  [
    'cas returns a status',
    WITH_CAS,
    REGISTER,
    casStore("{status: done ? 'swapped' : 'conflict'}"),
    /status: "conflict" means/,
  ],
  [
    'only a failed cas has a field',
    WITH_CAS,
    REGISTER,
    casStore('done ? {} : {conflict: true}'),
    /conflict: true means/,
  ],
  [
    'both the key and the flag have other names',
    [...keyed('name: {int: [0, 1]}'), `cas: {args: {name: {int: [0, 1]}, from: ${INT}, to: ${INT}}}`],
    REGISTER,
    casStore('{success: done}', 'b.name'),
    /argument "name".*result "success"/,
  ],
  [
    'a set is returned under another name',
    SET,
    SET_CHECK,
    "(b, data) => b.type === 'read' ? {items: [...data.keys()]} : (data.set(b.element), {})",
    /^system.cjs:3: "read" returned no "value", only items.*rename: \{value: items\}/,
  ],
  [
    'a set refuses some elements',
    SET,
    SET_CHECK,
    "(b, data) => b.type === 'read' ? {value: [...data.keys()]} : {added: b.element % 3 > 0 && !!data.set(b.element)}",
    /^system.cjs:2: .*added: false means.*Reply with an error/,
  ],
  [
    'a set can be cleared',
    [...SET, 'clear: {}'],
    SET_CHECK,
    "(b, data) => b.type === 'read' ? {value: [...data.keys()]} : (b.type === 'add' ? data.set(b.element) : data.clear(), {})",
    /^system.cjs:4: no check knows the operation "clear"/,
  ],
  [
    'a counter is returned under another name',
    ['add: {args: {delta: {int: [1, 3]}}}', 'read: {}'],
    "finalRead: 'read', checks: ['counter']",
    "(b, data) => b.type === 'read' ? {total: data.get(0) ?? 0} : (data.set(0, (data.get(0) ?? 0) + b.delta), {})",
    /returned no "value", only total/,
  ],
  [
    'an ID has another name',
    ['generate: {}'],
    "checks: ['unique-ids']",
    '(b, data) => ({uid: data.set(data.size).size})',
    /returned no "id", only uid/,
  ],
])('a correct node is not blamed if %s', (_, operations, rest, handle, why) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'unknown',
    rules: [],
    why: expect.stringMatching(why),
  }),
);

test.each<[string, string[], string]>([
  ['a request ID', keyed("id: 'unique'"), store('0', 'b.value !== 2')],
  ['an option', keyed(`priority: ${INT}`), store('0', 'b.value !== 2')],
  ['a key', keyed('name: {int: [0, 1]}'), store('b.name', 'b.value !== 2')],
  ['a constant result', keyed('key: 0'), store('0', 'false').replace('{})', "{status: 'stored'})")],
  ['a flag', WITH_CAS, casStore('{success: done}', '0', 'b.from !== 1')],
])('a bug is still found although the checker does not read %s', (_, operations, handle) =>
  expect(simulateWithServer(operations, REGISTER, handle).rules).toEqual(['linearizability/no-order']),
);

test('the suggested mappings make the node pass without a warning', () => {
  const passed = { verdict: 'pass', warnings: [] };
  expect(simulateWithServer(keyed(`key: ${INT}`, "rename: {key: 'name'}"), REGISTER, store('b.name'))).toMatchObject(
    passed,
  );
  const renamed = WITH_CAS.with(2, `cas: {args: {from: ${INT}, to: ${INT}}, rename: {ok: 'success'}}`);
  expect(simulateWithServer(renamed, REGISTER, casStore('{success: done}'))).toMatchObject(passed);
});

test('an unread argument is reported even if the check passes', () =>
  expect(simulateWithServer(keyed(`priority: ${INT}`), REGISTER, store('0'))).toMatchObject({
    verdict: 'pass',
    warnings: [expect.stringMatching(/^system.cjs:[23]: linearizability does not read the argument "priority"/)],
  }));

test.each([
  ['mutualExclusion', "{enter: 'in', leave: 'out'}", 'mutual-exclusion'],
  ['lamportClock', "{ticks: ['in']}", 'lamport-clock'],
])('the section %s turns its check on', (section, value, check) => {
  const rest = `events: ['in', 'out'], checks: ['unique-ids'],\n${section}: ${value}`;
  expect(simulateWithServer(['generate: {}'], rest, '(b, data) => ({id: data.set(data.size).size})')).toMatchObject({
    verdict: 'unknown',
    because: expect.stringContaining(CHECKERS[check]!.says),
  });
});

test.each([
  ['add: {args: {delta: 5}}', 'counter'],
  ['add: {args: {element: 5}}', 'set'],
])('a setup that performs %s is refused', (add, check) => {
  expect(() => simulateWithServer([add, 'read: {}'], `setup: ['add'], checks: ['${check}']`, '() => ({})')).toThrow(
    `${check} does not see the effect of this add`,
  );
});

test('replies that all have another type point to replyType and its line', () => {
  const { because } = simulateWithServer(
    ['read: {}', "generate: {replyType: 'genrate_ok'}"],
    "checks: ['unique-ids']",
    '() => ({id: 1})',
  );
  expect(because).toMatch(/^system.cjs:3: .* set operations.generate.replyType to generate_ok/);
});

test('a counter whose adds are all 0 is undecided', () => {
  const run = simulateWithServer(
    ['add: {args: {delta: 0}}', 'read: {}'],
    "finalRead: 'read', checks: ['counter']",
    '() => ({value: 0})',
  );
  expect(run).toMatchObject({ verdict: 'unknown', because: expect.stringContaining('change nothing') });
});

test('an untolerated fault does not make a counter strongly consistent', () => {
  const operations = ['add: {args: {delta: 1}}', 'read: {}'];
  const faults = [{ at: '5ms', for: '1ms', crash: 'n1' }];
  const run = simulateWithServer(operations, "finalRead: 'read', checks: ['counter']", '() => ({value: 0})', faults);
  expect(run).toMatchObject({ verdict: 'unknown', because: expect.stringContaining('"tolerates"') });
});

test.each([
  ["rename: {kye: 'name'}", `key: ${INT}`, /system.cjs:2:\d+.*"kye" is no argument or result of read/s],
  ["rename: {items: 'value'}", `key: ${INT}`, /"items" is no argument or result of read.*on the left/s],
  ["rename: {key: 'name'}", `name: ${INT}`, /"key" is no argument or result of read.*on the left and in "args"/s],
])('%s is refused', (rename, args, message) =>
  expect(() => simulateWithServer(keyed(args, rename), REGISTER, store('b.name'))).toThrow(message),
);

const setWith = (other: string, isKept = 'true') =>
  `(b, data) => b.type === 'read' ? {value: [...data.keys()]} : b.type === 'add' ? (${isKept} && data.set(b.element), {}) : ${other}`;
const ELEMENT = '{args: {element: {int: [1, 40]}}}';

test.each<[string, string[], string, string]>([
  ['the size of a set', [...SET, 'size: {}'], SET_CHECK, setWith('{size: data.size}', 'b.element % 3')],
  ['a membership test', [...SET, `has: ${ELEMENT}`], SET_CHECK, setWith('{is: data.has(b.element)}', 'b.element % 3')],
  [
    'a ping of a counter',
    [...COUNTER.with(1, 'read: {weight: 3}'), 'ping: {}'],
    COUNTER_CHECK,
    counterWith('{}', 'b.delta < 3'),
  ],
  ['a term', SET, SET_CHECK, setWith('0', 'data.size < 5').replace('{})', '{term: data.size < 5 ? 1 : 2})')],
  ['a trace ID', keyed("trace: 'unique'"), REGISTER, store('0', 'false')],
])('lost writes fail in spite of %s', (_, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle).verdict).toBe('fail'),
);

test.each<[string, string[], string, string]>([
  [
    'a result that coincides',
    keyed('key: 0'),
    REGISTER,
    store('0', 'b.value !== 2').replace('{})', '{cached: b.value !== 2})'),
  ],
  [
    'a label that coincides',
    SET,
    SET_CHECK,
    setWith('0', 'b.element % 3').replace('{})', "{tier: b.element % 3 ? 'hot' : 'cold'})"),
  ],
])('%s with the lost writes may be a refusal, whatever its name', (_, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle).verdict).toBe('unknown'),
);

test.each<[string, string[], string, string]>([
  ['pop', [...SET, 'pop: {}'], SET_CHECK, setWith('{is: data.delete([...data.keys()].pop())}')],
  ['remove', [...SET, `remove: ${ELEMENT}`], SET_CHECK, setWith('(data.delete(b.element), {})')],
  ['fill', [...SET, 'fill: {}'], SET_CHECK, setWith('(data.set(-1 - data.size), {})')],
  ['decrement', [...COUNTER, 'decrement: {}'], COUNTER_CHECK, counterWith('(data.set(0, (data.get(0) ?? 0) - 1), {})')],
])('a correct node is not blamed for the effect of %s', (name, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'unknown',
    why: expect.stringContaining(`"${name}"`),
  }),
);

test.each<[string, string[], string, string]>([
  [
    'amout',
    COUNTER.with(0, "add: {args: {delta: 2}, rename: {delta: 'amout'}}"),
    COUNTER_CHECK,
    counterWith('0', 'b.amount'),
  ],
  [
    'itme',
    SET.with(0, "add: {args: {element: 'unique'}, rename: {element: 'itme'}}"),
    SET_CHECK,
    setWith('0', 'b.item'),
  ],
  ['text', ['read: {}', `write: {args: {value: 'unique'}, rename: {value: 'text'}}`], REGISTER, store('0', 'false')],
])('a node that stores nothing fails, and a note names the renamed %s', (name, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'fail',
    warnings: expect.arrayContaining([expect.stringContaining(`Check that the node reads "${name}"`)]),
  }),
);

test.each<[string, string[], string, string]>([
  ['nmae', keyed(`key: ${INT}`, "rename: {key: 'nmae'}"), REGISTER, store('b.name')],
  ['itmes', SET.with(1, "read: {rename: {value: 'itmes'}}"), SET_CHECK, setWith('0').replace('value:', 'items:')],
])('the misspelled name %s in a rename is reported', (name, operations, rest, handle) =>
  expect(simulateWithServer(operations, rest, handle)).toMatchObject({
    verdict: 'unknown',
    why: expect.stringMatching(new RegExp(`^system.cjs:[23]: .*"${name}"`)),
  }),
);
