import type { History } from '../../../history/history.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../history/io/hand-written.js';
import { explainViolation } from '../../../report/explanation/explain.js';

const wrong = (node: string): HandWrittenEvent => ({ v: 'node', k: 'decide', node, body: '{}' });

/** The events are one ms apart. */
function record(...events: HandWrittenEvent[]): History {
  const spec = { ...minimalHeader().spec, members: { count: 3, others: [] } };
  return historyFromEvents(
    { nodes: ['n1', 'n2', 'n3'], clients: ['c1'], host: 'sim', spec },
    events.map((event, i) => ({ t: i * 1e6, ...event })),
  );
}

function explain(history: History, events: number[]) {
  const steps = [{ why: 'wrong', events }];
  const violation = { rule: 'r', summary: 'wrong', vantage: 'node' as const, events, steps };
  return explainViolation(history, { checker: 'c', violation, number: 1 }).explanation.steps;
}

const runEvent = (k: string, body: object) => ({ v: 'run', k, body: JSON.stringify(body) }) as HandWrittenEvent;
const textsOf = (history: History) => explain(history, [1]).map(({ subject, text }) => `${subject}: ${text}`);

test('shows the last disk calls, the connections and the held data before the evidence', () => {
  const calls = [
    { call: 'write', file: 'tmp', bytes: 9 },
    { call: 'rename', from: 'tmp', file: 'vote' },
  ];
  const loss = runEvent('member-loss', { member: 'n1', cause: 'power-loss', calls, peers: ['n2'] });
  const routes = [
    { from: 'n2', to: 'n3', held: { bytes: 5, since: 1e5, until: 9e5 } },
    { from: 'n3', to: 'n2', held: { bytes: 7, since: 5e5, until: 25e5 } },
  ];
  expect(textsOf(record(loss, wrong('n3'), loss, runEvent('traffic', { routes })))).toEqual([
    'n1: loses power; last disk calls: write tmp (9 bytes), rename tmp to vote; its connections to n2 go silent',
    'n3 → n2: a partition holds 7 bytes during the next 2 ms',
    'n2 → n3: arrival of 5 bytes that a partition held for up to 800 µs',
    'n3: decide',
  ]);
});

test('shows a power loss that dropped writes, although later crashes are nearer to the evidence', () => {
  const dropped = [{ file: 'log', bytes: 1 }];
  const crash = runEvent('member-loss', { member: 'n1', cause: 'crash', peers: ['n2'] });
  const loss = runEvent('member-loss', { member: 'n1', cause: 'power-loss', dropped });
  const [first] = explain(record(loss, crash, crash, crash, wrong('n3')), [4]);
  expect(first).toMatchObject({ subject: 'n1', text: 'loses power and its unsynced writes' });
});

test("shows how a member's state changed around its report", () => {
  const report = (member: string, ms: number, event: object) => ({
    ...runEvent('member-event', { member, life: 1, event }),
    t: ms * 1e6,
  });
  const commit = (member: string, ms: number, value: number) =>
    report(member, ms, { kind: 'monotonic', key: 'commit', value });
  const history = record(
    commit('n1', 1, 3),
    report('n1', 500, { kind: 'agree', key: 'apply/4', value: 'x' }),
    commit('n2', 501, 7),
    commit('n1', 502, 9),
    commit('n1', 900, 12),
  );
  expect(textsOf(history)).toContain('n1: changes commit from 3 to 9 at about this time');
});

test('ignores malformed fields', () => {
  const traffic = runEvent('traffic', { routes: [null, { from: 'n1', to: 'n2', held: 'x' }] });
  expect(textsOf(record(runEvent('member-loss', { calls: 3, peers: null }), wrong('n3'), traffic))).toEqual([
    'n3: decide',
  ]);
});
