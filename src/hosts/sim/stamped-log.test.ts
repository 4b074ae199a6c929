import { MAX_LOG_BYTES } from '../process/bounded-log.js';
import { createStampedLog } from './stamped-log.js';

test('stamps each line with the time at which it began', () => {
  const log = createStampedLog();
  log.append('a\nb', 1e6);
  log.append('c\nd\n', 2.5e9);
  log.append('direct\n', undefined);
  expect(log.text()).toBe('[t=0.001000] a\n[t=0.001000] bc\n[t=2.500000] d\ndirect\n');
  expect(log.tail()).toBe('a\nbc\nd\ndirect');
});

test('keeps the beginning and the end of a long log', () => {
  const log = createStampedLog();
  log.append(`first words${'x'.repeat(MAX_LOG_BYTES)}`, undefined);
  log.append('last words', 0);
  expect(log.text().replace(/x+/g, 'x')).toBe('first wordsx\n[touchstone omitted 21 bytes of this log]\nxlast words');
  expect(log.tail()).toMatch(/^x+last words$/);
});

test('cuts the tail between lines', () => {
  const log = createStampedLog();
  log.append(`${'/long/path'.repeat(300)}\n  File "node.py"\nKeyError\n`, 0);
  expect(log.tail()).toBe('...\n  File "node.py"\nKeyError');
});

test('gives text that comes long after a prompt its own line and time', () => {
  const log = createStampedLog();
  log.append('> ', 0, true);
  log.append('typed', 1e6, true);
  log.append('received', 2e9, true);
  log.append('\n', 3e9, true);
  expect(log.text()).toBe('[t=0.000000] > typed\n[t=2.000000] received\n');
});
