import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { formatOperationProblems, showOperation } from './operation-table.js';

function formatErrorsOf(memberCount: number): string {
  const output = Array.from({ length: memberCount }, (_, i) => ({
    node: `n${i + 1}`,
    incarnation: 1,
    text: 'TypeError: no such room\n    at book (server.js:7:3)\n',
  }));
  const row = showOperation({
    operation: 'book',
    kind: 'update',
    after: [],
    wrote: [],
    request: { isAnswered: false, result: {}, status: 500, reply: 'HTTP 500' },
    problem: { cause: 'refused', output },
  });
  return formatOperationProblems([row], PLAIN_LAYOUT);
}

test('quotes the errors of three members, and counts the others', () => {
  expect(formatErrorsOf(3)).toContain('n3 printed: TypeError: no such room');
  expect(formatErrorsOf(3)).not.toContain('more member');
  expect(formatErrorsOf(4)).toContain('1 more member printed an error.');
  expect(formatErrorsOf(5)).toContain('2 more members printed an error.');
  expect(formatErrorsOf(5)).not.toContain('n4');
});
