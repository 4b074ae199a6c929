import { sampleHistory } from '../../../../test/support/report/sample-history.js';
import { compareEvents } from './replay.js';

test.each(['exit', 'member-exit', 'crash', 'output'])('compares only the last line of the log that %s quotes', (k) => {
  function serialize(tail: string): Buffer {
    const fields = k === 'output' ? { body: { text: 'a\nb', tail } } : { node: 'n1', why: `code 1: ${tail}` };
    return Buffer.from(`${JSON.stringify({ i: 0, t: 0, v: 'run', k, ...fields })}\n`);
  }
  const compare = (tail: string) => compareEvents(sampleHistory(), serialize('...\nKeyError'), serialize(tail));
  expect(compare('Traceback\n  File "./a.py"\nKeyError').difference).toBeUndefined();
  expect(compare('...\nIndexError').difference).toBeDefined();
});
