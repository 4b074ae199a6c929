import { describeTolerantValue, lookupValue, parseTolerantJson, type TolerantValue } from './tolerant-json.js';

const read = (text: string) => parseTolerantJson({ file: 'f.json', text });

/** Converts to a plain value without line numbers. Numbers stay strings. */
function toPlain(value: TolerantValue): unknown {
  if (value.kind === 'object') return Object.fromEntries(value.fields.map(({ key, value }) => [key, toPlain(value)]));
  return value.kind === 'array' ? value.items.map(toPlain) : value.text;
}

test.each([
  [
    'standard JSON',
    '[{"id":1,"a":[true,null,-2.50,1e3]},{}]',
    [[{ id: '1', a: ['true', 'null', '-2.50', '1e3'] }, {}]],
  ],
  ['several values', '[1]\n[2] {"a":3}\n', [['1'], ['2'], { a: '3' }]],
  ['one value per line', '{"a":1}\n{"a":2},\n{"a":3}', [{ a: '1' }, { a: '2' }, { a: '3' }]],
  ['Python literals', "[{'id': 1, 'ok': True, 'no': None}]", [[{ id: '1', ok: 'true', no: 'null' }]]],
  ['a trailing comma', '[1, 2, ]', [['1', '2']]],
  ['a missing comma between objects', '[{"a":1}\n{"a":2}]', [[{ a: '1' }, { a: '2' }]]],
  ['comments', '// one\n[1, # two\n2 /* three\n */ ]', [['1', '2']]],
  ['curly quotes', '{“id”: ”a "b"”}', [{ id: 'a "b"' }]],
  ['spaces in keys', '{" customer-request-id ": 3}', [{ 'customer-request-id': '3' }]],
  ['escapes', '"a\\n\\u0041\\"" \'it\\\'s\'', ['a\nA"', "it's"]],
  ['an empty file', ' \n', []],
])('accepts %s', (_what, text, expected) => {
  expect(read(text).map(toPlain)).toEqual(expected);
});

test('records the line of every value and uses the last of duplicate keys', () => {
  const [list] = read('\n[\n {"id": 1,\n  "ID": 2}\n]');
  expect(list).toMatchObject({ kind: 'array', line: 2, items: [{ kind: 'object', line: 3 }] });
  const [object] = (list as Extract<TolerantValue, { kind: 'array' }>).items;
  expect(lookupValue(object!, 'id')).toEqual({ kind: 'number', line: 4, text: '2' });
  expect(lookupValue(object!, 'dest', 'branch')).toBeUndefined();
  expect(read('{} [] "x" 4').map(describeTolerantValue)).toEqual(['an object', 'a list', '"x"', '4']);
});

test.each([
  ['[1,\n2', 'f.json:1: the "[" on this line is never closed'],
  ['[1\n 2]', 'f.json:2: expected a comma or "]", found 2'],
  ['{"a":1 "b":2}', 'f.json:1: expected a comma or "}", found "b"'],
  ['{"a" 1}', 'f.json:1: expected a colon after the key "a", found "1"'],
  ['{"a"', 'f.json:1: expected a colon after the key "a", found the end of the file'],
  ['{"a":}', 'f.json:1: expected a value for "a", found "}"'],
  ['{"a":,}', 'f.json:1: expected a value for "a", found ","'],
  ['{1:2}', 'f.json:1: expected a key in quotes, found 1'],
  ['[\n}', 'f.json:2: expected "]" to close the "[" on line 1, found "}"'],
  ['[]\n]', 'f.json:2: unexpected "]": no bracket is open'],
  ['[,1]', 'f.json:1: expected a value, found ","'],
  ['[1,,2]', 'f.json:1: expected a value, found ","'],
  ['["a\n"]', 'f.json:1: the string "a has no closing quote on its line'],
  ['\n[id]', 'f.json:2: expected JSON, found "id"'],
  ['[01x]', 'f.json:1: expected JSON, found "01x]"'],
  ['transfer 1 2', 'f.json:1: expected JSON, found "transfer"'],
  ['['.repeat(65), 'f.json:1: values are nested more than 64 levels deep'],
])('rejects %j with a line number and a reason', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('parses a long line in linear time', () => {
  const items = 100_000;
  const [list] = read(`[${'{"a":1},'.repeat(items)}]`);
  expect((list as Extract<TolerantValue, { kind: 'array' }>).items).toHaveLength(items);
});
