import type { SystemSpec } from '../../src/history/header.js';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import {
  inTimeOrder,
  MEMBER_SECTIONS,
  memberHistoryOf,
  type MemberReport as Report,
} from '../../test/support/checkers/member-histories.js';
import { CHECKERS } from '../registry.js';
import { adaptCustomChecker } from './custom-checker.js';
import { warnUnusedMemberEvents } from './member-evidence.js';
import { runChecker } from './run-checker.js';

const LOSSY = { scenario: null, conditions: { ...minimalHeader().conditions, loss: true } };

function historyOf(
  reports: readonly Report[],
  spec: Partial<SystemSpec> = {},
  nodes = ['n1', 'n2', 'n3'],
  loss = false,
) {
  return memberHistoryOf(reports, spec, { nodes, ...(loss && LOSSY) });
}

function check(checker: string, ...history: Parameters<typeof historyOf>): string {
  const { verdict, violations, why, coverage } = runChecker(CHECKERS[checker], historyOf(...history));
  return [verdict, ...violations.map(({ rule }) => rule), why, ...coverage.warnings].filter(Boolean).join(' ');
}

const section = (member: string, from: number, to: number, printed?: number): Report[] => [
  [from, member, 'enter', {}, printed && 5],
  [to, member, 'leave', {}, printed],
];
const TOLERANT = { tolerates: { loss: true, duplication: true, reordering: true, crashes: true } };
const RELEASES = {
  ...MEMBER_SECTIONS.mutualExclusion,
  messages: { request: 'request', reply: 'reply', release: 'release' },
};

test.each<[string, Report[], RegExp, Partial<SystemSpec>?]>([
  ['sections that time orders', inTimeOrder(section('n1', 0, 10), section('n2', 11, 20)), /^pass/],
  [
    "sections without a course bank's optional request",
    inTimeOrder(section('n1', 0, 10), section('n2', 11, 20)),
    /^pass/,
    { mutualExclusion: { ...MEMBER_SECTIONS.mutualExclusion, request: 'request' } },
  ],
  [
    "sections without the request that the user's own section names",
    inTimeOrder(section('n1', 0, 10), section('n2', 11, 20)),
    /^unknown/,
    {
      mutualExclusion: { ...MEMBER_SECTIONS.mutualExclusion, request: 'request' },
      definedAt: { mutualExclusion: 'a.yaml:1' },
    },
  ],
  [
    'an overlap of 1 ms in the event files',
    inTimeOrder(section('n1', 0, 10), section('n2', 9, 20)),
    /^fail physical-overlap/,
  ],
  [
    'a long overlap of printed lines',
    inTimeOrder(section('n1', 0, 900, 5), section('n2', 9, 990, 5)),
    /^fail physical-overlap/,
  ],
  [
    'a leave that may be printed late',
    inTimeOrder(section('n1', 0, 90, 40), section('n2', 60, 990, 5)),
    /^unknown n1 printed/,
  ],
  [
    'a leave that is printed long after the release message',
    inTimeOrder(
      section('n1', 0, 900, 5),
      [[50, 'n1', 'send', { to: 2, type: 'release' }, 5]],
      section('n2', 60, 990, 5),
    ),
    /^pass/,
    { mutualExclusion: RELEASES },
  ],
  [
    'a holder that crashed',
    [...section('n3', 0, 1), [2, 'n1', 'enter'], [5, 'n1', 'crashes'], ...section('n2', 9, 20)],
    /^pass/,
    TOLERANT,
  ],
  [
    'a holder at the end of an active run',
    [...section('n2', 0, 5), [9, 'n1', 'enter'], [99, '', 'settled']],
    /^pass.*still active/,
  ],
  [
    'a holder that restarted just before its first event',
    [[0, 'n1', 'crashes'], ...inTimeOrder(section("n1'", 2, 900, 5), section('n2', 9, 990, 5))],
    /^fail physical-overlap/,
    TOLERANT,
  ],
  ['a holder that never leaves', [...section('n2', 0, 5), [9, 'n1', 'enter'], [20_000, '', 'settled']], /^fail stuck/],
])('mutual exclusion: %s', (_, reports, expected, spec) => {
  expect(check('mutual-exclusion', reports, spec)).toMatch(expected);
});

const ping = (received: number, names: [to: unknown, from: unknown] = ['n2', 'n1']): Report[] => [
  [0, 'n2', 'other', { clock: 1 }],
  [10, 'n1', 'send', { to: names[0], type: 'ping', clock: 5 }],
  [20, 'n2', 'recv', { from: names[1], type: 'ping', clock: received }],
];
const late = ([first, send, receipt]: Report[]): Report[] => [first, receipt, [30, send[1], send[2], send[3]]];
const LETTERS = { members: { count: 3, others: [], ids: ['A', 'B', 'C'] } };

test.each<[string, Report[], RegExp, Partial<SystemSpec>?]>([
  ['a clock with a process ID', [[0, 'n1', 'send', { clock: 7.1 }, 5]], /^unknown .*must be an integer/],
  ['a merged clock', ping(6), /^pass/],
  ['a clock that was not merged', ping(2), /^fail receive/],
  ['members by number', ping(2, [2, 1]), /^fail receive/],
  ['members by their own IDs', ping(2, ['B', 'A']), /^fail receive/, LETTERS],
  ['a receiver that does not exist', ping(2, ['B', 'A']), /^unknown .*matches no "send"/],
  ["the message's clock in every receipt", ping(5), /^unknown every "recv"/],
  [
    'a misspelled receiver',
    ping(2).with(1, [10, 'n1', 'send', { too: 2, type: 'ping', clock: 5 }]),
    /^unknown .*"too" instead of "to"/,
  ],
  ['a receipt before its send', late(ping(2)), /^fail receive/],
  [
    'a message that is printed after a delay',
    [...ping(6), [900, 'n2', 'send', { to: 'n3', type: 'ping', clock: 2 }, 5]],
    /^pass .*was stamped earlier/,
  ],
  [
    'a printed message with a tick that was used before',
    [...ping(6), [900, 'n2', 'send', { to: 'n3', type: 'ping', clock: 1 }, 5]],
    /^unknown .*n2 sends ping and shows clock 1. Expected at least 6/,
  ],
  [
    'a message with an old clock in the event file',
    [...ping(6), [900, 'n2', 'send', { to: 'n3', type: 'ping', clock: 2 }]],
    /^fail/,
  ],
  ['a printed clock that goes back', [...ping(6), [90, 'n2', 'other', { clock: 3 }, 5]], /^unknown .*event file/],
  ['a wrong event file beside a printed line', [...ping(2), [90, 'n3', 'other', { clock: 3 }, 5]], /^fail receive/],
  [
    'a line that may be printed late',
    [...ping(6), [21, 'n2', 'other', { clock: 2 }, 5]],
    /^unknown .*only if lines were printed late/,
  ],
  [
    'a receipt in the middle of a broadcast',
    [...ping(6), [30, 'n1', 'other', { clock: 8 }], [40, 'n1', 'send', { to: 'n3', type: 'ping', clock: 5 }]],
    /^pass/,
  ],
])('Lamport clocks: %s', (_, reports, expected, spec) => {
  expect(check('lamport-clock', reports, spec)).toMatch(expected);
});

test('a receipt without an ID is not taken for a message that may have been lost', () => {
  const send = (ms: number, n1: number): Report => [ms, 'n1', 'send', { to: 2, type: 'ping', vclock: { n1 } }];
  const receipt: Report = [9, 'n2', 'recv', { from: 1, type: 'ping', vclock: { n1: 2, n2: 1 } }];
  const reports = [send(0, 1), send(1, 2), receipt];
  expect(check('vector-clock', reports)).toMatch(/^fail too-much/);
  expect(check('vector-clock', reports, {}, undefined, true)).toMatch(/^unknown .*without an "id"/);
});

test("a member's message may have the type of a request", () => {
  const messages = { ping: { says: 'ping', from: 'any', to: 'node', body: { required: ['tx'] } } } as const;
  expect(check('lamport-clock', ping(2), { messages })).toMatch(/^fail receive/);
});

const writes = (first: string, second: string, gap: number, printed?: number): Report[] => [
  [0, 'n1', 'send', { id: 'a', type: 'write' }],
  [10, 'n2', 'recv', { id: 'a' }],
  [20, 'n2', 'send', { id: 'b', type: 'write' }],
  [30, 'n3', 'recv', { id: first }, printed],
  [30 + gap, 'n3', 'recv', { id: second }, printed],
];

test.each<[string, Report[], RegExp]>([
  ['deliveries in causal order', writes('a', 'b', 1), /^pass/],
  ['an effect before its cause', writes('b', 'a', 1), /^fail causal/],
  ['the same in printed lines', writes('b', 'a', 50, 5), /^fail causal/],
  ['lines that may be printed in the wrong order', writes('b', 'a', 1, 5), /^unknown n3 may have printed/],
  ['a receipt without a send', writes('b', 'c', 1), /^unknown n3 received a message that matches no "send"/],
])('causal order: %s', (_, reports, expected) => {
  expect(check('causal-delivery', reports)).toMatch(expected);
});

test.each([
  ['to it', { to: 'n3' }, /^fail causal$/],
  ['to another member', { to: 'n2' }, /^pass/],
])('causal order: a member that skips a message %s', (_, address, expected) => {
  const reports: Report[] = [
    [0, 'n1', 'send', { id: 'a', type: 'write', to: 'n2' }],
    [1, 'n1', 'send', { id: 'a', type: 'write', ...address }],
    [10, 'n2', 'post', { id: 'a' }],
    [20, 'n2', 'send', { id: 'b', type: 'write' }],
    [21, 'n2', 'send', { id: 'c', type: 'write' }],
    [30, 'n3', 'post', { id: 'b' }],
    [31, 'n3', 'post', { id: 'c' }],
  ];
  const delivery = { order: 'causal' as const, messages: ['write'], deliver: 'post', id: ['id'] };
  expect(check('causal-delivery', reports, { delivery })).toMatch(expected);
});

/** n2 pays n1 3 while n1 begins a snapshot, so the payment is in the channel. */
const snapshot = (inChannel: number, balance: unknown = 7, printed?: number): Report[] =>
  (
    [
      ['n1', 'is asked', { snapshot: '1' }],
      ['n1', 'record', { snapshot: 1, balance: 10 }],
      ['n1', 'send', { to: 2, type: 'marker', snapshot: '1' }],
      ['n2', 'send', { to: 1, type: 'pay', amount: 3 }],
      ['n2', 'recv', { from: 1, type: 'marker' }],
      ['n2', 'record', { snapshot: 1, balance }],
      ['n2', 'channel', { snapshot: 1, from: 1, amount: 0 }],
      ['n2', 'send', { to: 1, type: 'marker', snapshot: '1' }],
      ['n1', 'recv', { from: 2, type: 'pay', amount: 3 }],
      ['n1', 'recv', { from: 2, type: 'marker' }],
      ['n1', 'channel', { snapshot: 1, from: 2, amount: inChannel }],
    ] as const
  ).map(([member, kind, fields], i) => [i, member, kind, fields, printed]);
const withoutMessages = (reports: Report[]) => reports.filter(([, , kind]) => kind !== 'send' && kind !== 'recv');
const recordingFirst = (reports: Report[]) => reports.toSpliced(4, 2, reports[5], [5, 'n2', 'recv', reports[4][3], 5]);

test.each<[string, Report[], RegExp]>([
  ['a correct snapshot', snapshot(3), /^pass/],
  ['a payment that the channel lacks', snapshot(0), /^fail channel/],
  ['the same in printed lines', snapshot(0, 7, 5), /^fail channel/],
  ['the same without messages', withoutMessages(snapshot(0)), /^fail total/],
  ['a right total without messages', withoutMessages(snapshot(3)), /^pass .*by their totals/],
  ['a state that is printed before its marker', recordingFirst(snapshot(3, 7, 5)), /^pass$/],
  ['a state without a balance', snapshot(3).with(1, [1, 'n1', 'record', { snapshot: 1 }]), /^unknown .*'balance'/],
])('snapshots: %s', (_, reports, expected) => {
  expect(check('snapshot-consistency', reports, {}, ['n1', 'n2'])).toMatch(expected);
});

const vectors = (sent: unknown, received: unknown): Report[] => [
  [0, 'n2', 'other', { vclock: [0, 1, 0] }],
  [10, 'n1', 'send', { id: 1, to: 2, vclock: sent }],
  [20, 'n2', 'recv', { id: 1, vclock: received }],
];

test.each<[string, Report[], RegExp]>([
  ['lists', vectors([1, 0, 0], [1, 2, 0]), /^pass/],
  ['printed lists and maps', vectors('[1, 0, 0]', "{'1': 0, '2': 2}"), /^fail too-little/],
  [
    'a message that is printed after a delay',
    [...vectors([1, 0, 0], [1, 3, 0]), [900, 'n2', 'send', { id: 2, to: 3, vclock: [0, 2, 0] }, 5]],
    /^unknown n2 printed a "send" with an old clock/,
  ],
  [
    'a delayed message with the current clock',
    [
      ...vectors([1, 0, 0], [1, 3, 0]),
      [900, 'n2', 'send', { id: 2, to: 3, vclock: [1, 3, 0] }, 5],
      [910, 'n3', 'recv', { id: 2, vclock: [0, 2, 1] }, 5],
    ],
    /^unknown a "send" was printed after a delay/,
  ],
  ['names that no member has', vectors({ A: 1 }, { A: 1, B: 2 }), /^unknown the "vclock" of event/],
  [
    'a message whose clock is not reported',
    vectors(undefined, [1, 2, 0]),
    /^unknown n1 sent messages, but reported no vector clocks/,
  ],
])('vector clocks: %s', (_, reports, expected) => {
  expect(check('vector-clock', reports)).toMatch(expected);
});

const blocks = (...links: [member: string, prev: string, hash: string][]): Report[] =>
  links.map(([member, prev, hash], i) => [i, member, 'block', { prev, hash }]);

test.each<[string, Report[], RegExp, string?]>([
  ['blocks with only hashes', blocks(['n1', '0', 'a'], ['n1', 'a', 'b']), /^pass hashes were not recomputed/],
  ['a broken link', blocks(['n1', '0', 'a'], ['n1', '0', 'b']), /^fail link/],
  ['only the blocks that a member creates', blocks(['n1', '0', 'a'], ['n2', 'a', 'b'], ['n1', 'b', 'c']), /^unknown/],
  [
    'a profile that needs more fields',
    blocks(['n1', '0'.repeat(64), 'a']),
    /^unknown block 1 of n1 lacks/,
    'netstring',
  ],
])('hash chains: %s', (...[, reports, expected, profile = 'opaque']) => {
  expect(check('hash-chain', reports, { hashChain: { append: 'block', profile } })).toMatch(expected);
});

test.each([undefined, 7])('a posting whose tx is %s is no violation', (tx) => {
  const reports: Report[] = [[0, 'n1', 'post', { tx, account: 1, change: 3 }]];
  expect(check('exactly-once', reports, { postings: { post: 'post' } })).toMatch(
    /^unknown .*"tx" of a client's request/,
  );
});

test.each([
  ['node', 'enter'],
  ['run', 'member-event'],
] as const)("a user's checker finds a member's event under the kind %s %s", (v, k) => {
  const checker = adaptCustomChecker(
    {
      name: 'own',
      says: 'a member enters',
      rules: { entered: { says: 'a member enters', kind: 'safety' } },
      needs: { found: 'an event' },
      check: (history: ReturnType<typeof historyOf>) => ({
        violations: [],
        counts: { found: history.kind.filter((kind) => kind === history.kindOf(v, k)).length },
      }),
    },
    'own',
  );
  expect(runChecker(checker, historyOf([[0, 'n1', 'enter']])).verdict).toBe('pass');
});

test('names the events that no check reads', () => {
  const history = historyOf([...section('n1', 0, 1), [2, 'n1', 'other']]);
  expect(warnUnusedMemberEvents(history, [CHECKERS['mutual-exclusion']])).toEqual([
    expect.stringContaining('events "other", so they can only trigger faults'),
  ]);
  expect(warnUnusedMemberEvents(history, [])).toEqual([expect.stringContaining('"enter", "leave", "other"')]);
});

test('does not name an event that triggers a fault', () => {
  const history = historyOf([...section('n1', 0, 1), [2, 'n1', 'other']]);
  history.header.scenario = { faults: [{ when: { event: 'other' }, crash: 'n1' }] };
  expect(warnUnusedMemberEvents(history, [])).toEqual([expect.stringContaining('events "enter", "leave", so')]);
});

test.each<[string, sent: object, received: object, printed: number | undefined, expected?: string]>([
  ['a misspelled group', { too: 2 }, {}, 5, 'field "too" of "send" (did you mean "to"?)'],
  [
    'a misspelled field in the event file',
    { tpye: 'a' },
    {},
    undefined,
    'field "tpye" of "send" (did you mean "type"?)',
  ],
  ['groups that only explain', { note: 'a' }, { block: 1 }, 5, 'fields "block" of "recv" and "note" of "send"'],
  ['a group that pairs a receipt with its message', { write: 7 }, { write: 7 }, 5],
  ["a message's own field in the event file", { note: 'a' }, {}, undefined],
])('fields that no check reads: %s', (...[, sent, received, printed, expected]) => {
  const history = historyOf([
    [0, 'n1', 'send', { clock: 1, ...sent }, printed],
    [9, 'n2', 'recv', { from: 1, ...received }, printed],
  ]);
  const warnings = warnUnusedMemberEvents(history, [CHECKERS['lamport-clock']]);
  expect(warnings).toEqual(expected === undefined ? [] : [`no check reads the ${expected}`]);
});
