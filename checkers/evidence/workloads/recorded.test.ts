import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';
import { CHECKERS } from '../../registry.js';
import { runChecker } from '../../verdict/run-checker.js';

test.each([
  [[1], 'b', ['pass', 'pass']],
  [[], 'b', ['fail', 'pass']],
  [[1], 'a', ['pass', 'fail']],
])('checks a set that ends as %j beside the IDs a and %s', (value, id, verdicts) => {
  const updates = [
    [{ do: 'add', element: 1 }, {}],
    [{ do: 'generate' }, { id: 'a' }],
    [{ do: 'generate' }, { id }],
  ];
  for (const calls of [updates, updates.toReversed()]) {
    const events = [...calls, [{ do: 'read', final: true }, { value }]].flatMap((bodies, i) =>
      bodies.map((body, end) => ({
        v: 'client',
        k: end ? 'ok' : 'invoke',
        node: 'c1',
        op: i + 1,
        body: JSON.stringify(body),
      })),
    );
    const history = historyFromEvents({ nodes: ['n1'] }, events as HandWrittenEvent[]);
    expect(['set', 'unique-ids'].map((name) => runChecker(CHECKERS[name], history).verdict)).toEqual(verdicts);
  }
});
