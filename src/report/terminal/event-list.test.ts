import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import { SAMPLE_EVENTS, sampleHistory } from '../../../test/support/report/sample-history.js';
import { sampleReport } from '../../../test/support/report/sample-report.js';
import { sampleServiceRun } from '../../../test/support/report/sample-service.js';
import { historyFromEvents } from '../../history/io/hand-written.js';
import { explainViolation } from '../explanation/explain.js';
import { contextRows, filterEvents, formatEventList, formatViolationDetails } from './event-list.js';
import { PLAIN_LAYOUT } from './layout.js';
import { ANSI_COLORS } from './palette.js';

const history = sampleHistory();

test('formats one line per event', () => {
  expect([...formatEventList(history, filterEvents(history, {}))]).toEqual([
    '   #0      0.000 ms  n1     start',
    '   #1      1.000 ms  n2     start',
    '   #2      2.000 ms  c1     invoke do=transfer at=n1 to=n2 amount=4',
    '   #3      3.000 ms  c1     → n1  transfer to=n2 amount=4 tx=c1-1',
    '   #4      4.000 ms  n1     ← c1  transfer  after #3',
    '   #5      5.000 ms  n1     → n2  REQUEST clock=2',
    '   #6      6.000 ms  n2     ← n1  REQUEST  after #5',
    '   #7      7.000 ms  n2     → n1  REPLY clock=4  after #5',
    '   #8      8.000 ms  fault  fault 1 begins',
    '   #9      9.000 ms  n1     ← n2  REPLY  HELD: partition  after #7',
    '  #10     10.000 ms  fault  fault 1 ends',
    '  #11     11.000 ms  n1     ← n2  REPLY  after #7',
    '  #12     12.000 ms  n1     enter request=1',
    '  #13     13.000 ms  n1     → c1  transfer_ok result=applied  after #3',
    '  #14     14.000 ms  c1     ← n1  transfer_ok  after #13',
    '  #15     15.000 ms  c1     ok result=applied  after #2',
    '  #16     16.000 ms  run    settled',
  ]);
});

test.each([
  ['a range', { events: [3, 5] }, [3, 4, 5]],
  ['a range beyond the end', { events: [15, 99] }, [15, 16]],
  ['a node', { node: 'n2' }, [1, 6, 7]],
  ['a client', { node: 'c1' }, [2, 3, 14, 15]],
  ['a transaction and the replies to it', { txn: 'c1-1' }, [2, 3, 4, 13, 14, 15]],
  ['the intersection of all filters', { txn: 'c1-1', node: 'n1', events: [0, 10] }, [4]],
  ['nothing for an unknown transaction', { txn: 'c1-10' }, []],
] as const)('selects %s', (_, selection, rows) => expect(filterEvents(history, selection)).toEqual(rows));

test('selects messages that mention a transaction in a nested field, and their drops', () => {
  const send = (seq: number, body: string) =>
    ({ v: 'relay', k: 'send', node: 'n1', seq, to: 'n2', type: 'M', body }) as const;
  const lines = [
    send(1, '{"command": {"tx": "c1-1"}}'),
    send(2, '{"entries":[{"value":{"tx":"c1-10"}}],"note":"c1-1"}'),
    send(3, '{"entries":[{"value":{"tx":"c2-1"}},{"value":{"tx":"c1-1"}}]}'),
    { v: 'relay', k: 'drop', node: 'n2', from: 'n1', fromSeq: 1, why: 'loss' } as const,
  ];
  expect(filterEvents(historyFromEvents({ nodes: ['n1', 'n2'] }, lines), { txn: 'c1-1' })).toEqual([0, 2, 3]);
});

test('formats a violation as its summary, its steps and what led to it', () => {
  const violation = sampleReport('n3 entered before n1 had left.').checks[1]!.violations[0]!;
  const entry = { checker: 'mutual-exclusion', violation, number: 1, of: 2 };
  const lines = [...formatViolationDetails(history, entry, explainViolation(history, entry).explanation.steps)];
  expect(lines.slice(0, 9)).toEqual([
    'Violation 1 of 2: mutual-exclusion/safety',
    'n3 entered before n1 had left.',
    "The evidence comes from the nodes' local events.",
    '',
    '1. n3 entered before n1 had left.',
    '   #1      1.000 ms  n2     start',
    '   #3      3.000 ms  c1     → n1  transfer to=n2 amount=4 tx=c1-1',
    '',
    'What led to it (▶ marks the evidence, numbered by step):',
  ]);
  expect(lines).toContainEqual(expect.stringMatching(/^▶1 +#3 +3.000 ms {2}c1 → n1 +transfer c1-1/));
});

test('shows the events of all participants around a witness that has no participant', () => {
  const witnessed = sampleHistory([...SAMPLE_EVENTS.slice(0, 5), { v: 'run', k: 'healed' }]);
  expect(contextRows(witnessed, [5])).toEqual([2, 3, 4, 5]);
});

test('uses colors only if the layout has them', () => {
  expect([...formatEventList(history, [9])].join('')).not.toContain('\u001b');
  expect([...formatEventList(history, [9], { ...PLAIN_LAYOUT, palette: ANSI_COLORS })].join('')).toContain(
    '\u001b[2m  after #7\u001b[0m',
  );
});

test.each(Object.entries(HOSTILE_STRINGS))('hostile text from a node cannot add or alter a line: %s', (_, text) => {
  const body = JSON.stringify({ kind: 'enter', [text]: text, deep: { [text]: [text] } });
  const message = JSON.stringify({ type: text, msg_id: 1, note: text });
  const events = [
    ...SAMPLE_EVENTS.slice(0, 5),
    { ...SAMPLE_EVENTS[5]!, type: text, body: message },
    { ...SAMPLE_EVENTS[12]!, body },
    { v: 'run', k: 'exit', node: 'n1', life: 1, why: text } as const,
  ];
  const hostile = sampleHistory(events);
  const lines = [...formatEventList(hostile, filterEvents(hostile, {}))];
  expect(lines).toHaveLength(events.length);
  for (const line of lines) expect(line).toMatch(/^ {2}[^\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]{1,150}$/u);
});

test.each([false, true])('cuts the traffic of a violation to one screen (verbose: %s)', (isVerbose) => {
  const { history, report } = sampleServiceRun('an item is missing', ({ cite, send }) => {
    cite(10, 200, 'c1 n1', 'POST /fill => 200');
    for (let i = 0; i < 50; i++) send(11 + 2 * i, 'n1 db', `INSERT INTO items VALUES (${i}) => INSERT 1`);
  });
  const entry = { checker: 'rules', violation: report.checks[0].violations[0], number: 1, of: 1 };
  entry.violation.steps[0].why = "c1 calls fill { token: 'a7f3' }";
  const lines = [
    ...formatViolationDetails(history, entry, report.explanations[0].steps, { ...PLAIN_LAYOUT, isVerbose }),
  ];
  expect(lines.length > 35).toBe(isVerbose);
  expect(lines).toContain("1. c1 calls fill { token: '***' }");
});
