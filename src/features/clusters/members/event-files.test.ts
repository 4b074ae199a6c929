import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEventFiles, createEventFileUse, findEmptyEventFiles } from './event-files.js';

const folder = mkdtempSync(join(tmpdir(), 'event-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('whole events are read without a line break, and a partial one is held back', () => {
  const files = createEventFiles(join(folder, 'n0'), undefined);
  function append(text: string): string[] {
    appendFileSync(files.environment.TOUCHSTONE_EVENTS!, text);
    return [...files.readLines()];
  }
  expect(append('{"kind":"}{","value":{}')).toEqual([]);
  expect(append('}')).toEqual(['{"kind":"}{","value":{}}']);
  expect(append('{"kind":"a"}{"kind":"b"}')).toEqual(['{"kind":"a"}{"kind":"b"}']);
});

test.each([
  ['has written nothing either', 'peer', 0, ['n1', 'n2']],
  ['has flushed a line', 'peer', 40, []],
  ['has only filled its buffer', 'peer', 4096, ['n1']],
  ['runs another program', 'router', 40, ['n1']],
])(
  'an empty file may hide events unless the program is known to flush: another member %s',
  (_, command, bytes, expected) => {
    const empty = createEventFileUse('n1', 'peer');
    const other = createEventFileUse('n2', command);
    empty.note('TOUCHSTONE_EVENTS', 0);
    other.note('TOUCHSTONE_EVENTS', bytes);
    expect(findEmptyEventFiles([...empty.listOpened(), ...other.listOpened()]).map(({ member }) => member)).toEqual(
      expected,
    );
  },
);
