import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { History } from '../../history.js';
import { HistoryError } from '../errors.js';
import { minimalHeader } from '../hand-written.js';
import { parseHistory } from '../read.js';

// Other programs may write sealed histories too. Their lines reach the fast scanner and must not be misparsed by it.

const header = JSON.stringify({ ...minimalHeader(), sealed: true, nodes: ['n1', 'n2'] });

function sealedHistory(lines: readonly string[], events = lines.length): Buffer {
  const block = Buffer.from(`${[header, ...lines].join('\n')}\n`, 'latin1');
  const sha = createHash('sha256').update(block).digest('hex');
  const seal = `{"checkpoint":1,"events":${events},"sha256":"${sha}","seal":true,"settled":true`;
  const crc = crc32(seal, crc32(block)).toString(16).padStart(8, '0');
  return Buffer.concat([block, Buffer.from(`${seal},"crc32":"${crc}"}\n`)]);
}

function read(lines: readonly string[], events?: number): History | string {
  try {
    return parseHistory(sealedHistory(lines, events), 'h');
  } catch (error) {
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
}

const doneLine = (i: number, more = '') => `{"i":${i},"t":0,"v":"run","k":"done"${more}}`;
const corrupt = 'are corrupt; they differ from what was recorded, so get an intact copy of the file';

test.each([
  [[doneLine(0, ',"i":0')], 'h:2: duplicate key "i"; each key may appear only once in an event'],
  [
    [doneLine(0), doneLine(1), doneLine(2, ',"k":"done"')],
    'h:4: duplicate key "k"; each key may appear only once in an event',
  ],
  [
    [doneLine(0, ',"why":"x"'), doneLine(1, ',"why":"x","why":"x"')],
    'h:3: duplicate key "why"; each key may appear only once in an event',
  ],
  [
    [doneLine(0, ',"body":{}'), doneLine(1, ',"body":{},"seq":1.5')],
    'h:3: "seq" is 1.5; expected an integer from 0 to 2^53 - 1',
  ],
  [[doneLine(0, ',"node"="n1"')], 'h:2: invalid JSON: unexpected "=\\"n1\\"}"; expected a colon'],
  [[doneLine(0), `${doneLine(1)},`], 'h:3: invalid JSON: unexpected ","; expected the end of the line'],
  [[doneLine(1)], 'h:2: "i" is 1; expected 0, because events are numbered from 0 without gaps'],
  [[doneLine(0, ',"why":"\xff"')], `h:1-3: lines 1 to 3 ${corrupt}`],
])('rejects the sealed lines %j', (lines, message) => {
  expect(read(lines)).toBe(message);
});

test('rejects a checkpoint with the wrong event count', () => {
  expect(read([doneLine(0)], 2)).toBe(`h:1-3: lines 1 to 3 ${corrupt}`);
});

test('handles similar key names, spaces, escapes and other line endings', () => {
  const lines = [
    doneLine(0, ',"deliverx":[],"claimedSex":{},"inReplyTx":1.5,"nod":1,"nodes":1'),
    doneLine(1, ' '),
    `${doneLine(2)}  `,
    `${doneLine(3)}\r`,
    doneLine(4).replace('"k":', '"k": '),
    doneLine(5).replace('"done"', '"d\\u006fne"'),
    doneLine(6).replace('"k"', '"\\u006b"'),
    doneLine(7).replace('"i":', '"i": '),
  ];
  const history = read(lines) as History;
  expect([history.length, history.ending, history.kinds]).toEqual([8, 'sealed', [{ v: 'run', k: 'done' }]]);
  expect([...history.claimedSeq, ...history.seq]).toEqual(Array(16).fill(-1));
});

test('distinguishes many names with a common prefix', () => {
  const types = Array.from({ length: 600 }, (_, n) => `type${n % 200}${n % 2 === 0 ? '' : 'and-so-on'}`);
  const lines = types.map(
    (type, n) =>
      `{"i":${n},"t":0,"v":"relay","k":"send","node":"n1","life":1,"seq":${n + 1},"to":"n2","type":"${type}"}`,
  );
  const history = read(lines) as History;
  expect([...history.type].map((type) => history.types[type])).toEqual(types);
  expect(history.types.length).toBe(new Set(types).size);
});
