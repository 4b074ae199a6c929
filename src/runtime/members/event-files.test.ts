import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEventFiles } from './event-files.js';

const folder = mkdtempSync(join(tmpdir(), 'event-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('whole events are read without a line break, and a partial one is held back', () => {
  const files = createEventFiles(join(folder, 'n0'), undefined, []);
  function append(text: string): string[] {
    appendFileSync(files.environment.TOUCHSTONE_EVENTS!, text);
    return [...files.readLines()];
  }
  expect(append('{"kind":"}{","value":{}')).toEqual([]);
  expect(append('}')).toEqual(['{"kind":"}{","value":{}}']);
  expect(append('{"kind":"a"}{"kind":"b"}')).toEqual(['{"kind":"a"}{"kind":"b"}']);
});
