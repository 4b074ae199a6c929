import { createStampedLog } from '../sim/stamped-log.js';
import { createLogCursor, MAX_LOG_BYTES } from './bounded-log.js';

test('a cursor returns each line once, even after the log has lost its middle', () => {
  const log = createStampedLog();
  const takeNew = createLogCursor();
  const line = 'x'.repeat(MAX_LOG_BYTES / 8);
  const taken = Array.from({ length: 12 }, (_, i) => {
    log.append(`${line} ${i}\n`, undefined);
    return takeNew('n1', log.text()).replace(line, '');
  });
  expect(log.text()).toContain('touchstone omitted');
  expect(taken).toEqual(taken.map((_, i) => ` ${i}\n`));
  expect([takeNew('n1', log.text()), takeNew('n2', 'ready\n')]).toEqual(['', 'ready\n']);
});
