import { isLiteralSubject, isValidPattern, patternCovers } from './embedded-broker/subject-table.js';
import { eventSubject, inSubject, nodeSubjectPatterns, outSubject, parseNodeSubject } from './subjects.js';

test('identifies the node and incarnation from a subject', () => {
  expect(parseNodeSubject('r1', `${outSubject('r1', 'n1', 2)}.c1`)).toEqual({
    kind: 'out',
    node: 'n1',
    life: 2,
    to: 'c1',
  });
  expect(parseNodeSubject('r1', eventSubject('r1', 'n1', 2))).toEqual({ kind: 'ev', node: 'n1', life: 2 });
});

test.each([
  ["another run's subject", 'ts.r2.ev.n1.1'],
  ["a node's inbox", 'ts.r1.in.n1.1'],
  ['a message subject without a destination', 'ts.r1.out.n1.1'],
  ['a message subject with two destinations', 'ts.r1.out.n1.1.a.b'],
  ['a non-numeric incarnation', 'ts.r1.ev.n1.one'],
  ['incarnation 0', 'ts.r1.ev.n1.0'],
  ['an event subject with an extra token', 'ts.r1.ev.n1.1.1'],
  ['an unrelated subject', 'hello'],
])('rejects %s', (_, subject) => {
  expect(parseNodeSubject('r1', subject)).toBeUndefined();
});

test("the harness subscribes to the nodes' messages and events, but not to their inboxes", () => {
  const isSubscribed = (subject: string) =>
    nodeSubjectPatterns('r1').some((pattern) => patternCovers(pattern, subject));
  expect(
    [`${outSubject('r1', 'n1', 1)}.n2`, eventSubject('r1', 'n1', 1), inSubject('r1', 'n1', 1)].map(isSubscribed),
  ).toEqual([true, true, false]);
});

test('all subjects are valid for both publishing and subscribing', () => {
  const all = [inSubject('r1', 'n1', 1), outSubject('r1', 'n1', 1), eventSubject('r1', 'n1', 1)];
  expect(all.every((subject) => isLiteralSubject(subject) && isValidPattern(subject))).toBe(true);
});
