import type { EventLine } from '../event.js';
import type { History } from '../history.js';
import { HistoryError } from './errors.js';
import { historyFromEvents, minimalHeader } from './hand-written.js';
import { parseHistory } from './read.js';
import { createRecorder } from './recorder/jsonl-recorder.js';
import { memorySink } from './recorder/sinks.js';

const header = { nodes: ['n1', 'n2'], clients: ['c1'] };

/** Parses hand-written lines and returns the error message, or the number of events read. */
function readUnsealed(...lines: string[]): string {
  const text = [JSON.stringify({ ...minimalHeader(), ...header }), ...lines].join('\n');
  return messageOf(() => parseHistory(Buffer.from(text), 'h'));
}

/** Records the events, parses the result, and returns the error message or the number of events read. */
function readSealed(...events: EventLine[]): string {
  const sink = memorySink();
  const recorder = createRecorder({ ...minimalHeader(), ...header, sealed: true }, sink, () => 0);
  for (const event of events) recorder.record(event);
  recorder.seal({ settled: true });
  return messageOf(() => parseHistory(sink.bytes(), 'h'));
}

function messageOf(read: () => History): string {
  try {
    return `read ${read().length} events`;
  } catch (error) {
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
}

const RUN = '{"v":"run","k":"done"}';
const SEND = '{"v":"relay","k":"send","node":"n1","to":"n2","type":"A","seq":1}';
const INVOKE = '{"v":"client","k":"invoke","node":"c1"}';

test.each([
  // JSON syntax.
  [['', RUN, '  ', RUN, ''], 'read 2 events'],
  [[`${RUN}\r`, RUN], 'read 2 events'],
  [[' { "v" : "run" , "k":"done" , "x": [1, {"y": -2.5e+7, "z": "\\u00e9\\n"}, true, null] } '], 'read 1 events'],
  [['{"\\u0076":"r\\u0075n","k":"done"}'], 'read 1 events'],
  [[RUN, '[1]'], 'h:3: invalid JSON: unexpected "[1]"; expected a JSON object'],
  [[`${RUN}${RUN}`], 'h:2: invalid JSON: unexpected "{\\"v\\":\\"run\\""; expected the end of the line'],
  [['{"v":"run","k":"done"'], 'h:2: invalid JSON: unexpected end of line; expected a comma or }'],
  [['{"v":"run","k":"done",}'], 'h:2: invalid JSON: unexpected "}"; expected a quoted key'],
  [['{"v":"run" "k":"done"}'], 'h:2: invalid JSON: unexpected "\\"k\\":\\"done\\"}"; expected a comma or }'],
  [['{v:"run"}'], 'h:2: invalid JSON: unexpected "v:\\"run\\"}"; expected a quoted key'],
  [['{"v"="run"}'], 'h:2: invalid JSON: unexpected "=\\"run\\"}"; expected a colon'],
  [['{"v":"run","k":"do\tne"}'], 'h:2: invalid JSON: unexpected "\\tne\\"}"; expected a closing quote'],
  [['{"v":"run","k":"done","x":"\\x"}'], 'h:2: invalid JSON: unexpected "\\\\x\\"}"; expected a valid JSON escape'],
  [
    ['{"v":"run","k":"done","x":"\\u12g4"}'],
    'h:2: invalid JSON: unexpected "\\\\u12g4\\"}"; expected four hex digits after \\u',
  ],
  [['{"v":"run","k":"done","x":01}'], 'h:2: invalid JSON: unexpected "1}"; expected a comma or }'],
  [['{"v":"run","k":"done","x":1.}'], 'h:2: invalid JSON: unexpected "}"; expected a digit'],
  [['{"v":"run","k":"done","x":-}'], 'h:2: invalid JSON: unexpected "}"; expected a digit'],
  [['{"v":"run","k":"done","x":nul}'], 'h:2: invalid JSON: unexpected "nul}"; expected a JSON value'],
  [['{"v":"run","k":"done","x":[1,]}'], 'h:2: invalid JSON: unexpected "]}"; expected a JSON value'],
  [['{"v":"run","k":"done","x":[1}'], 'h:2: invalid JSON: unexpected "}"; expected a comma or ]'],
  [['{"v":"run","k":"done","x":{"a":1]}'], 'h:2: invalid JSON: unexpected "]}"; expected a comma or }'],
  [['{"v":"run","k":"done","v":"run"}'], 'h:2: duplicate key "v"; each key may appear only once in an event'],
  [[`{"v":"run","k":"done","x":${'['.repeat(129)}}`], 'h:2: JSON is nested too deeply; the limit is 128 levels'],
  [
    [`{"v":"run","k":"done","x":"${'y'.repeat(9 * 2 ** 20)}"}`],
    'h:2: the line is too long; the limit is 8388608 bytes',
  ],
  // Field types.
  [['{"v":"run","k":"done","t":1.5}'], 'h:2: "t" is 1.5; expected an integer from 0 to 2^53 - 1'],
  [['{"v":"run","k":"done","t":1e3}'], 'h:2: "t" is 1e3; expected an integer from 0 to 2^53 - 1'],
  [['{"v":"run","k":"done","t":01}'], 'h:2: "t" is 01; expected an integer from 0 to 2^53 - 1'],
  [['{"v":"run","k":"done","t":"1"}'], 'h:2: "t" is "1"; expected an integer from 0 to 2^53 - 1'],
  [['{"v":"run","k":"done","t":-1}'], 'h:2: "t" is -1; expected an integer from 0 to 2^53 - 1'],
  [['{"v":"run","k":"done","t":9007199254740991}'], 'read 1 events'],
  [
    ['{"v":"run","k":"done","t":9007199254740992}'],
    'h:2: "t" is 9007199254740992; expected an integer from 0 to 2^53 - 1',
  ],
  [
    ['{"v":"run","k":"done","clock":-9007199254740993}'],
    'h:2: "clock" is -9007199254740993; expected an integer from -(2^53 - 1) to 2^53 - 1',
  ],
  [['{"v":"run","k":7}'], 'h:2: "k" is 7; expected a string'],
  [['{"v":"run","k":"done","tx":7}'], 'h:2: "tx" is 7; expected a string'],
  [['{"v":"run","k":"done","body":[]}'], 'h:2: "body" is []; expected a JSON object'],
  // Fields of every event.
  [['{"k":"done"}'], 'h:2: "v" is missing; it is required for this kind of event'],
  [['{"v":"run"}'], 'h:2: "k" is missing; it is required for this kind of event'],
  [['{"v":"ruin","k":"done"}'], 'h:2: "v" is "ruin"; expected one of client, relay, fault, disk, run, node'],
  [
    ['{"v":"run","k":"all done"}'],
    'h:2: "k" is "all done"; expected a kind such as "send": a letter, and then up to 63 letters, digits, "_", "-", "." or ":"',
  ],
  [
    ['{"i":0,"v":"run","k":"done"}', '{"i":2,"v":"run","k":"done"}'],
    'h:3: "i" is 2; expected 1, because events are numbered from 0 without gaps',
  ],
  [
    ['{"t":5,"v":"run","k":"done"}', '{"t":4,"v":"run","k":"done"}'],
    'h:3: "t" is 4, but the previous event has 5; time must not decrease',
  ],
  // Publications and deliveries.
  [
    [SEND, SEND],
    'h:3: "seq" is 1, but the previous one for n1 (incarnation 1) was 1; expected 2, because the numbers must be consecutive',
  ],
  [[SEND.replace('"seq":1', '"seq":0')], 'h:2: "seq" is 0; expected an integer from 1 to 2^31 - 1'],
  [[SEND.replace('"seq":1', '"seq":2147483648')], 'h:2: "seq" is 2147483648; expected an integer from 1 to 2^31 - 1'],
  [
    [SEND.replace('"n1"', '"n9"')],
    'h:2: "node" is "n9", which is not declared in the header; add it to the header\'s "nodes" or "clients"',
  ],
  [[SEND.replace('"n1"', '"harness"')], 'read 1 events'],
  [['{"v":"relay","k":"send","to":"n2","type":"A"}'], 'h:2: "node" is missing; it is required for this kind of event'],
  [['{"v":"relay","k":"send","node":"n1","type":"A"}'], 'h:2: "to" is missing; it is required for this kind of event'],
  [['{"v":"relay","k":"send","node":"n1","to":"n2"}'], 'h:2: "type" is missing; it is required for this kind of event'],
  [['{"v":"relay","k":"garbled","node":"n1"}'], 'read 1 events'],
  [
    ['{"v":"node","k":"enter","node":"c1"}'],
    'h:2: c1 is not in the header\'s "nodes"; add it to "nodes", or correct "v" or "node"',
  ],
  [['{"v":"node","k":"recv","node":"n1","delivery":5}'], 'read 1 events'],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n2","from":"n1","fromSeq":1,"delivery":2}'],
    'h:3: "delivery" is 2, but the previous one for n2 (incarnation 1) was 0; expected 1, because the numbers must be consecutive',
  ],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n2","from":"n1"}'],
    'h:3: "fromSeq" is missing; it is required for this kind of event',
  ],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n2","fromSeq":1}'],
    'h:3: "from" is missing; it is required for this kind of event',
  ],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n2","from":"n1","fromSeq":2}'],
    'h:3: message 2 from n1 (incarnation 1) has not been sent; "from", "fromLife" and "fromSeq" must identify an earlier send',
  ],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n2","from":"n1","fromLife":2,"fromSeq":1}'],
    'h:3: message 1 from n1 (incarnation 2) has not been sent; "from", "fromLife" and "fromSeq" must identify an earlier send',
  ],
  [
    [SEND, '{"v":"relay","k":"deliver","node":"n1","from":"n1","fromSeq":1}'],
    'h:3: message 1 from n1 (incarnation 1) was sent to n2; expected a message to n1',
  ],
  [
    ['{"v":"node","k":"enter","node":"n1"}', '{"v":"relay","k":"drop","node":"n2","from":"n1","fromSeq":1}'],
    'h:3: message 1 from n1 (incarnation 1) refers to event 0, which is not a send; "from", "fromLife" and "fromSeq" must identify an earlier send',
  ],
  [
    ['{"v":"relay","k":"drop","node":"n2","from":"n1","fromSeq":1}', SEND],
    'h:2: message 1 from n1 (incarnation 1) has not been sent; "from", "fromLife" and "fromSeq" must identify an earlier send',
  ],
  [
    [
      SEND.replace('"n2"', '"absent"'),
      '{"v":"relay","k":"drop","node":"absent","from":"n1","fromSeq":1,"why":"nobody"}',
    ],
    'read 2 events',
  ],
  // Client events.
  [
    ['{"v":"client","k":"invoke","node":"n1"}'],
    'h:2: n1 is not in the header\'s "clients"; add it to "clients", or correct "v" or "node"',
  ],
  [
    [INVOKE, INVOKE],
    'h:3: c1 (incarnation 1) invokes an operation while operation 1 is still open; expected an ok, fail or info first',
  ],
  [
    ['{"v":"client","k":"ok","node":"c1"}'],
    'h:2: c1 (incarnation 1) has no open operation; expected an invoke before this event',
  ],
  [
    [INVOKE, '{"v":"client","k":"fail","node":"c1","op":2}'],
    'h:3: "op" is 2, but the open operation of c1 (incarnation 1) is 1; expected 1',
  ],
  [
    [INVOKE, '{"v":"client","k":"info","node":"c1"}', '{"v":"client","k":"invoke","node":"c1","life":1}'],
    'h:4: c1 (incarnation 1) invokes an operation after an info; after an info, a client must continue with the next "life"',
  ],
  [[INVOKE, '{"v":"client","k":"info","node":"c1"}', INVOKE, '{"v":"client","k":"ok","node":"c1"}'], 'read 4 events'],
  [
    [
      '{"v":"client","k":"invoke","node":"c1","op":3}',
      '{"v":"client","k":"ok","node":"c1"}',
      '{"v":"client","k":"invoke","node":"c1","op":3}',
    ],
    'h:4: "op" is 3, but this client\'s previous "op" was 3; operation numbers must increase',
  ],
  // Other events.
  [['{"v":"fault","k":"begin"}'], 'h:2: "fault" is missing; it is required for this kind of event'],
  [['{"v":"fault","k":"shrug"}', '{"v":"relay","k":"sneeze"}', '{"v":"disk","k":"sync","node":"n1"}'], 'read 3 events'],
])('validates the hand-written lines %j', (lines, message) => {
  expect(readUnsealed(...lines)).toBe(message);
});

test('rejects invalid UTF-8', () => {
  const text = Buffer.from(
    `${JSON.stringify(minimalHeader())}\n${RUN}\n{"v":"run","k":"done","why":"\xff"}\n`,
    'latin1',
  );
  expect(messageOf(() => parseHistory(text, 'h'))).toBe('h:3: invalid UTF-8; a history must be encoded in UTF-8');
});

test('accepts an unsealed history without a final newline', () => {
  expect([readUnsealed(RUN), readUnsealed(RUN, ''), readUnsealed()]).toEqual([
    'read 1 events',
    'read 1 events',
    'read 0 events',
  ]);
});

const node = { node: 'n1', life: 1 };
test.each<[EventLine[], string]>([
  [
    [{ v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'A', seq: 1 }],
    'h:2: "life" is missing; it is required for this kind of event',
  ],
  [
    [{ v: 'relay', k: 'send', ...node, to: 'n2', type: 'A' }],
    'h:2: "seq" is missing; it is required for this kind of event',
  ],
  [
    [{ v: 'relay', k: 'deliver', ...node, from: 'n2', fromLife: 1, fromSeq: 1 }],
    'h:2: "delivery" is missing; it is required for this kind of event',
  ],
  [
    [{ v: 'relay', k: 'hold', ...node, from: 'n2', fromSeq: 1 }],
    'h:2: "fromLife" is missing; it is required for this kind of event',
  ],
  [[{ v: 'client', k: 'invoke', node: 'c1', life: 1 }], 'h:2: "op" is missing; it is required for this kind of event'],
  [[{ v: 'fault', k: 'end' }], 'h:2: "fault" is missing; it is required for this kind of event'],
  [
    [
      { v: 'run', k: 'start', node: 'n1' },
      { v: 'run', k: 'start', ...node },
    ],
    'read 2 events',
  ],
  [
    [
      { v: 'relay', k: 'send', ...node, to: 'n2', type: 'A', seq: 1 },
      { v: 'relay', k: 'drop', node: 'n2', from: 'n1', fromLife: 1, fromSeq: 1, why: 'down' },
    ],
    'read 2 events',
  ],
])('requires every counter in a sealed history: %j', (events, message) => {
  expect(readSealed(...events)).toBe(message);
});

describe('matching a reply to its request', () => {
  const request = (more: object) =>
    ({ v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'REQUEST', ...more }) as EventLine;
  const deliver = (fromSeq: number, fromLife = 1): EventLine => ({
    v: 'relay',
    k: 'deliver',
    node: 'n2',
    from: 'n1',
    fromLife,
    fromSeq,
  });
  const reply = (inReplyTo: number): EventLine => ({
    v: 'relay',
    k: 'send',
    node: 'n2',
    to: 'n1',
    type: 'REPLY',
    inReplyTo,
  });
  const refs = (...events: EventLine[]) => [...historyFromEvents(header, events).ref];

  test('matches a request only after it is delivered', () => {
    expect(refs(request({ msgId: 7 }), reply(7), deliver(1), reply(7), reply(8))).toEqual([-1, -1, 0, 0, -1]);
  });

  test('does not match a request that was sent to another receiver', () => {
    expect(refs(request({ msgId: 7, to: 'c1' }), request({ msgId: 8 }), deliver(2), reply(7))).toEqual([-1, -1, 1, -1]);
  });

  test('matches the first delivery if a request is retried with the same msgId', () => {
    expect(refs(request({ msgId: 7 }), request({ msgId: 7 }), deliver(2), deliver(1), reply(7))).toEqual([
      -1, -1, 1, 0, 1,
    ]);
    expect(refs(request({ msgId: 7 }), deliver(1), deliver(1), reply(7))).toEqual([-1, 0, 0, 0]);
    const between = request({ msgId: 8, to: 'c1' });
    expect(refs(request({ msgId: 7 }), between, request({ msgId: 7 }), deliver(3), deliver(1), reply(7))).toEqual([
      -1, -1, -1, 2, 0, 2,
    ]);
  });

  test('matches nothing if two incarnations used the same msgId', () => {
    const second = request({ msgId: 7, life: 2 });
    expect(refs(request({ msgId: 7 }), second, deliver(1), reply(7), deliver(1, 2), reply(7))).toEqual([
      -1, -1, 0, 0, 1, -1,
    ]);
  });

  test('finds an old request among thousands with unordered IDs', () => {
    const count = 3000;
    const id = (n: number) => (n * 7919) % 10007;
    const events: EventLine[] = [];
    for (let n = 1; n <= count; n++) events.push(request({ msgId: id(n) }), deliver(n));
    for (const n of [1, 17, 1500, 2999]) events.push(reply(id(n)), reply(id(n) + 20_000));
    expect(refs(...events).slice(2 * count)).toEqual([0, -1, 32, -1, 2998, -1, 5996, -1]);
  });

  test('handles large and negative IDs', () => {
    const ids = [2 ** 31, 2 ** 53 - 1, -1, -(2 ** 40), 0];
    const events = ids.flatMap((msgId, n) => [request({ msgId }), deliver(n + 1)]);
    expect(refs(...events, ...ids.map(reply)).slice(10)).toEqual([0, 2, 4, 6, 8]);
  });
});
