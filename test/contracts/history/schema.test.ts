import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { EVENT_KINDS, type EventLine } from '../../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { EVENT_KEYS } from '../../../src/history/io/parser/keys.js';
import { createRecorder } from '../../../src/history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/history.schema.json'), 'utf8'));
const validate = new Ajv({ allErrors: true, strictTypes: false }).compile(schema);
const event = schema.$defs.event;

test('every line that the recorder writes is valid', () => {
  const base = { node: 'n1', life: 1 };
  const events: EventLine[] = [
    { v: 'run', k: 'start', ...base },
    { v: 'client', k: 'invoke', node: 'c1', life: 1, op: 1, tx: 'c1-1', body: '{"a":1}' },
    { v: 'client', k: 'info', node: 'c1', life: 1, op: 1, why: 'timeout' },
    {
      v: 'relay',
      k: 'send',
      ...base,
      seq: 1,
      to: 'n2',
      type: 'A',
      msgId: -4,
      inReplyTo: 2,
      clock: 2 ** 53 - 1,
      claimedSeq: -3,
      seen: 2 ** 40,
    },
    { v: 'relay', k: 'deliver', node: 'n2', life: 1, delivery: 1, from: 'n1', fromLife: 1, fromSeq: 1, copy: 2 },
    { v: 'relay', k: 'hold', node: 'n2', from: 'n1', fromLife: 1, fromSeq: 1, why: 'partition' },
    { v: 'relay', k: 'garbled', ...base, seq: 2, why: 'not JSON', raw: 'eyI=' },
    { v: 'node', k: 'recv', node: 'n2', life: 1, seq: 1, delivery: 1, body: '{"kind":"recv","delivery":1}' },
    { v: 'fault', k: 'strike', fault: 1 },
  ];
  const sink = memorySink();
  const recorder = createRecorder(
    { ...minimalHeader(), sealed: true, nodes: ['n1', 'n2'], clients: ['c1'] },
    sink,
    () => 7,
  );
  for (let n = 0; n < 1000; n++) recorder.record({ v: 'run', k: 'healed' });
  for (const each of events) recorder.record(each);
  recorder.seal({ settled: false });
  const lines = Buffer.from(sink.bytes()).toString().trim().split('\n');
  expect(lines.length).toBe(1 + 1000 + 1 + events.length + 1);
  for (const line of lines)
    expect({ line, ok: validate(JSON.parse(line)), errors: validate.errors }).toEqual({ line, ok: true, errors: null });
});

test('the schema has the same event keys, sources and kinds as the code', () => {
  expect(Object.keys(event.properties).sort()).toEqual([...EVENT_KEYS].sort());
  expect([...event.properties.v.enum].sort()).toEqual([...Object.keys(EVENT_KINDS), 'node'].sort());
  const exampleKinds: Record<string, Set<string>> = {};
  for (const { v, k } of event.examples) (exampleKinds[v] ??= new Set()).add(k);
  for (const [source, kinds] of Object.entries(EVENT_KINDS)) {
    expect([source, [...(exampleKinds[source] ?? [])].sort()]).toEqual([source, [...kinds].sort()]);
  }
});

test('accepts its own examples and rejects lines that are not a header, event or checkpoint', () => {
  for (const example of event.examples) expect(validate(example)).toBe(true);
  expect(validate({ v: 'relay', k: 'send', node: 'n1', to: 'n2' })).toBe(false);
  expect(validate({ v: 'run', k: 'done', t: 1.5 })).toBe(false);
  expect(validate({ checkpoint: 1, events: 2 })).toBe(false);
});

test('the reader fills in every field that the schema lets a hand-written event omit', () => {
  const minimal: EventLine[] = [
    { v: 'client', k: 'invoke', node: 'c1' },
    { v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'A' },
    { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 1 },
    { v: 'fault', k: 'begin', fault: 1 },
  ];
  for (const each of minimal) expect(validate(each)).toBe(true);
  expect(historyFromEvents({}, minimal).length).toBe(4);
});

test('every key has a description, which the reference manual uses', () => {
  interface Schema {
    description?: string;
    properties?: Record<string, Schema>;
    items?: Schema;
    additionalProperties?: Schema;
  }
  const findUndescribed = ({ properties = {}, items, additionalProperties }: Schema, path: string): string[] => [
    ...Object.entries(properties).flatMap(([key, child]) => [
      ...(child.description ? [] : [`${path}.${key}`]),
      ...findUndescribed(child, `${path}.${key}`),
    ]),
    ...[items, additionalProperties].flatMap((child) => (child ? findUndescribed(child, path) : [])),
  ];
  const definitions = Object.entries<Schema>(schema.$defs);
  expect(definitions.flatMap(([name, definition]) => findUndescribed(definition, name))).toEqual([]);
});
