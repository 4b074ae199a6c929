import { findStateSources } from './explain.js';

const write = (operation: number, written: number) => ({
  operation,
  op: { written: String(written) },
  invoke: 2 * operation,
  end: 2 * operation + 1,
});

test('adds the last earlier write of a named state, unless a listed operation writes it', () => {
  const read = { operation: 3, op: { expected: '9' }, invoke: 6, end: 7 };
  const tasks = [write(0, 1), write(1, 1), write(2, 2), read, write(4, 1)];
  expect(findStateSources(tasks, { task: tasks[3], states: ['1', '2'] }, [tasks[2]])).toEqual([tasks[1]]);
});
