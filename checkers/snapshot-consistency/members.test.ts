import { type MemberCase, testMemberCases } from '../../test/support/checkers/member-cases.js';
import type { MemberReport } from '../../test/support/checkers/member-histories.js';
import { algorithm, closingEarly, runAgain } from '../../test/support/checkers/snapshot-reports.js';
import { snapshotConsistency } from './checker.js';

/** Members show their snapshots in printed lines, in an event file, or through their adapter. Each begins with 10. */

const TWO = { nodes: ['n1', 'n2'] };
const END: MemberReport = [60_000, '', 'settled'];

/** The members print their own states, 1 ms apart. */
const states = (ms: number, balances: unknown[], snapshot?: string): MemberReport[] =>
  balances.map((balance, i) => [ms + i, `n${i + 1}`, 'record', { snapshot, balance }, 0]);
/** One member prints the states of all. */
const table = (ms: number, member: string, balances: number[], snapshot?: string): MemberReport[] =>
  balances.map((balance, i) => [ms, member, 'record', { snapshot, account: i + 1, balance }, 0]);
const channel = (ms: number, member: string, from: unknown, amount: unknown, snapshot?: string): MemberReport => [
  ms,
  member,
  'channel',
  { snapshot, from, amount },
  0,
];
const completed = (ms: number, balances: number[], snapshot: string): MemberReport[] => [
  ...states(ms, balances, snapshot),
  channel(ms + 2, 'n1', 2, 0, snapshot),
  channel(ms + 2, 'n2', 1, 0, snapshot),
];
const call = (ms: number, args: object, result: object = {}, ending = 'ok'): MemberReport[] => [
  [ms, 'n1', 'invoke', args],
  [ms, 'n1', ending, result],
];
const asked = (ms: number, result: object = {}, ending = 'ok') => call(ms, { do: 'snapshot' }, result, ending);
const returned = (ms: number, n1: number, n2: number, channels?: unknown) =>
  asked(ms, { states: { n1, n2 }, channels });
const pays = (ms: number, result = 'applied') => call(ms, { do: 'transfer', to: 'n2', amount: 3 }, { result });
/** A member's event, so that the history is one of members. */
const STARTS: MemberReport = [0, 'n1', 'other'];
const NEAR_MISS: MemberReport = [
  50,
  '',
  'raw',
  {
    v: 'run',
    k: 'member-output',
    body: { unmatched: [{ key: 'prints.channel', pattern: 'channel holds', closest: ['Channel from 1: 3'] }] },
  },
];
const crashAt = (ms: number): MemberReport => [
  ms,
  '',
  'raw',
  { v: 'fault', k: 'begin', fault: 1, body: { name: 'crash' } },
];
const CRASHES = { ...TWO, conditions: { loss: false, duplication: false, reordering: false, crashes: true } };

const MARKS_AGAIN: MemberReport = [11, 'n1', 'send', { to: 'n2', type: 'marker', snapshot: 's' }];

const SELF_STARTED = { snapshots: { marker: 'marker', record: 'record', channel: 'channel' } };

const BY_TOTALS = /^pass the snapshots were checked by their totals/;

const CASES: MemberCase[] = [
  // Totals
  ['states and channels with all the money pass', [...states(0, [10, 7]), channel(5, 'n1', 2, 3), END], BY_TOTALS],
  ['empty channels exercise less', [...states(0, [13, 7]), channel(5, 'n1', 2, 0), END], /^pass no transfer was/],
  ['a channel without an amount is empty', [...states(0, [13, 7]), channel(5, 'n1', 2, undefined), END], /^pass/],
  ['a negative channel shows a wrong cut', [...states(0, [13, 10]), channel(5, 'n1', 2, -3), END], /^fail cut/],
  ['missing money fails', [...states(0, [10, 7]), END], /^fail total/],
  ['extra money fails at once', [...states(0, [10, 7]), channel(2, 'n1', 2, 4)], /^fail total/],
  [
    'each line may show one message of a channel',
    [...states(0, [10, 7]), channel(5, 'n1', 2, 1), channel(6, 'n1', 2, 2), END],
    BY_TOTALS,
  ],
  [
    'or all its messages so far',
    [...states(0, [10, 7]), channel(5, 'n1', 2, '[1]'), channel(6, 'n1', 2, '[1, 2]'), END],
    BY_TOTALS,
  ],
  [
    'an amount may be a map of lists of messages',
    [...states(0, [10, 7]), channel(5, 'n1', undefined, { n2: [{ amount: 1, id: 9 }, 2], n3: 'empty' }), END],
    BY_TOTALS,
  ],
  [
    'an amount that cannot be read is undecided',
    [...states(0, [10, 7]), channel(5, 'n1', 2, [null]), END],
    /^unknown .*cannot be added up: n1 showed \[null\]/,
  ],
  ['a missing state is undecided', [...states(0, [10], 'a'), END], /^unknown snapshot a shows the states of 1 of 2/],
  ['so is an extra one', table(0, 'n1', [10, 7, 3]), /^unknown .*shows the states of 3 of 2/],
  [
    'a pattern for channels that nearly matched may explain missing money',
    [...states(0, [10, 7]), NEAR_MISS, END],
    /^unknown .*lacks 3, but the pattern for its channels never matched/,
  ],
  ['it does not explain extra money', [...states(0, [10, 17]), NEAR_MISS, END], /^fail total/],
  ...[
    [7, 0, /^unknown snapshot b lacks 3, but unlike others it has no line for some channels/] as const,
    [13, 0, /^fail total/] as const,
    [7, 1, /^fail total/] as const,
  ].map(
    ([balance, least, expected]): MemberCase => [
      `a snapshot of 10 and ${balance} without channels, after one whose channels hold at least ${least}`,
      [
        ...states(0, [10, 7], 'a'),
        channel(5, 'n1', 2, 3 - least, 'a'),
        channel(6, 'n2', 1, least, 'a'),
        ...states(10, [10, balance], 'b'),
        END,
      ],
      expected,
    ],
  ),
  [
    'missing money fails at once if every channel has a line',
    [...states(0, [10, 7]), channel(5, 'n1', 2, 0), channel(6, 'n2', 1, 0)],
    /^fail total/,
  ],
  [
    'it fails if no snapshot has a line for every channel',
    [...states(0, [10, 7]), channel(5, 'n1', 2, 0), END],
    /^fail total/,
  ],

  // The end of the run
  [
    'a last snapshot that lacks a state only gets a note',
    [...states(0, [13, 7], 'a'), ...states(10, [13], 'b')],
    /^pass a snapshot was incomplete when the run ended/,
  ],
  [
    'an earlier one is undecided',
    [...states(0, [13], 'a'), ...states(10, [13, 7], 'b')],
    /^unknown snapshot a shows the states of 1 of 2/,
  ],
  [
    'channels may still close shortly after the last state',
    [...states(100, [10, 7]), [102.9, '', 'settled']],
    /^unknown a snapshot was incomplete/,
  ],
  ['but not two rounds later', [...states(100, [10, 7]), [103, '', 'settled']], /^fail total/],
  [
    'nor after a collector has printed its table',
    [...table(0, 'n1', [10, 7]).with(1, table(9, 'n1', [10, 7])[1])],
    /^fail total/,
  ],

  [
    'members that begin snapshots by themselves may be in the middle of one',
    [...states(0, [10, 7], 'a'), channel(5, 'n1', 2, 3, 'a'), ...states(59_500, [10, 7], 'b'), END],
    BY_TOTALS,
    SELF_STARTED,
  ],
  [
    'also if a later one has the right total before its channels are closed',
    [...states(59_500, [10, 7], 'a'), ...states(59_700, [13, 7], 'b'), END],
    /^pass/,
    SELF_STARTED,
  ],
  [
    'but not of one that a later one has overtaken',
    [...completed(59_500, [10, 7], 'a'), ...completed(59_700, [10, 10], 'b'), END],
    /^fail total/,
    SELF_STARTED,
  ],
  ['nor of an old one', [...states(0, [10, 7], 'a'), END], /^fail total/, SELF_STARTED],
  [
    'not even after a send without a reported receipt',
    [[0, 'n1', 'send', { to: 'n2', type: 'hello' }], ...states(1, [10, 7], 'a'), END],
    /^fail total/,
    SELF_STARTED,
  ],
  [
    'a last snapshot that hangs while members stay active is undecided',
    [...states(0, [10, 10], 'a'), ...states(100, [10], 'b'), [59_000, 'n1', 'other'], END],
    /^unknown snapshot b made no progress for all of limits.settle/,
  ],

  // Faults
  [
    'a crash may explain missing money',
    [...states(0, [10, 7]), crashAt(9), END],
    /^unknown the scenario injects/,
    {},
    CRASHES,
  ],
  [
    'an earlier crash may explain extra money',
    [crashAt(0), ...states(1, [10, 17]), END],
    /^unknown the scen/,
    {},
    CRASHES,
  ],
  ['a later crash does not', [...states(0, [10, 17]), crashAt(9), END], /^fail total/, {}, CRASHES],

  // Which lines belong together
  ['the nth states form the nth snapshot', [...states(0, [13, 7]), ...states(10, [9, 11]), END], /^pass/],
  [
    'unnamed snapshots whose errors cancel out are undecided',
    [...states(0, [13, 11]), ...states(10, [9, 7]), END],
    /^unknown .*its lines may belong to another snapshot/,
  ],
  ['named ones fail', [...states(0, [13, 11], 'a'), ...states(10, [9, 7], 'b'), END], /^fail total total/],
  ['so do tables', [...table(0, 'n1', [13, 11]), ...table(10, 'n1', [9, 7]), END], /^fail total total/],
  ['so do errors that do not cancel out', [...states(0, [13, 11]), ...states(10, [13, 7]), END], /^fail total/],
  [
    'a wrong total among interleaved snapshots, one of them incomplete, is undecided',
    [...states(0, [13]), ...states(1, [9, 11]), END],
    /^unknown .*its lines may belong to another snapshot/,
  ],
  [
    'it fails if the snapshots were taken in turn',
    [...asked(0), ...states(1, [13, 11]), ...asked(9), ...states(10, [9]), END],
    /^fail total/,
  ],
  [
    'so does the second of three in turn',
    [...asked(0), ...states(1, [13, 7]), ...pays(5), ...asked(6), ...states(7, [13, 11]), ...states(10, [9]), END],
    /^fail total/,
  ],
  [
    'it is undecided if a second one had been requested',
    [...asked(0), ...asked(0), ...states(1, [13, 11]), ...states(10, [9]), END],
    /^unknown .*its lines may belong to another snapshot/,
  ],
  [
    'interleaved snapshots that are all complete fail',
    [...states(0, [13]), ...states(1, [9, 11]), [5, 'n2', 'record', { balance: 11 }, 0], END],
    /^fail total/,
  ],
  [
    'a collector may print its own state before its named table',
    [...table(0, 'n1', [99], 'a'), ...table(10, 'n1', [13, 7], 'a'), END],
    /^pass no transfer/,
  ],
  [
    'before an unnamed table, that line is undecided',
    [...table(0, 'n1', [99]), ...table(10, 'n1', [13, 7]), END],
    /^unknown/,
  ],
  [
    'tables under one name are separate snapshots',
    [...table(0, 'n1', [13, 8], 'a'), ...table(10, 'n1', [13, 7], 'a'), END],
    /^fail total/,
  ],
  [
    "a table outranks the members' own states",
    [[0, 'n2', 'record', { balance: 99 }, 0], ...table(9, 'n1', [13, 7]), END],
    /^pass/,
  ],
  [
    'a channel belongs to the table that follows it closely',
    [...table(10, 'n1', [13, 7]), channel(19, 'n1', 2, 3), ...table(20, 'n1', [10, 7]), END],
    BY_TOTALS,
  ],
  [
    'or else to the table before it',
    [...table(10, 'n1', [10, 7]), channel(15, 'n1', 2, 3), ...table(20, 'n1', [13, 7]), END],
    BY_TOTALS,
  ],
  [
    "a member's own channel belongs to its last state",
    [...states(10, [10, 7]), channel(19, 'n1', 2, 3), ...states(20, [13, 7]), END],
    BY_TOTALS,
  ],
  [
    "another member's next state does not take it",
    [
      ...states(10, [7, 10]),
      ...states(20, [13]),
      channel(21, 'n2', 1, 3),
      [22, 'n2', 'record', { balance: 7 }, 0],
      END,
    ],
    BY_TOTALS,
  ],
  ['a channel may precede the only table', [channel(0, 'n2', 1, 3), ...table(10, 'n1', [7, 10]), END], BY_TOTALS],
  [
    'a named channel belongs to the snapshot of that name',
    [
      ...states(0, [10, 7], 'a'),
      ...states(10, [13, 7], 'b'),
      channel(20, 'n1', 2, 3, 'a'),
      channel(21, 'n1', 2, 5, 'c'),
      END,
    ],
    BY_TOTALS,
  ],
  ['only the channel may have a name', [...states(0, [10, 7]), channel(5, 'n1', 2, 3, 'a'), END], BY_TOTALS],
  ['only the states may have one', [...states(0, [10, 7], 'a'), channel(5, 'n1', 2, 3), END], BY_TOTALS],
  [
    'an unnamed channel that may belong to either of two snapshots is undecided',
    [...states(0, [10, 7], 'a'), ...states(10, [13, 7], 'b'), channel(20, 'n1', 2, 3), END],
    /^unknown .*its lines may belong to another snapshot/,
  ],
  [
    'one that is printed together with a state is not',
    [...states(0, [10, 7], 'a'), ...states(10, [13, 7], 'b'), channel(11, 'n2', 1, 3), END],
    /^fail total total/,
  ],

  // Snapshots that the adapter returns
  ['a returned snapshot with all the money passes', [STARTS, ...returned(1, 10, 7, [1, 2])], BY_TOTALS],
  ['one that lacks money fails at once', [STARTS, ...returned(1, 10, 7), NEAR_MISS], /^fail total/],
  ['returned errors do not cancel out', [STARTS, ...returned(1, 10, 7), ...returned(2, 10, 13)], /^fail total total/],
  ['a returned snapshot outranks printed lines', [...states(0, [1, 1]), ...returned(5, 13, 7)], /^pass/],
  [
    'the result of another operation is no snapshot',
    [...states(0, [13, 7]), ...call(5, { do: 'read' }, { states: { n1: 1, n2: 1 } })],
    /^pass/,
  ],
  [
    'the initial balances after a transfer are undecided',
    [STARTS, ...returned(1, 10, 10), ...pays(2), ...returned(3, 10, 10), ...asked(4, {}, 'fail')],
    /^unknown every snapshot shows the initial balances/,
  ],
  ['before the transfer they pass', [STARTS, ...returned(1, 10, 10), ...pays(2)], /^pass/],
  ['after a refusal they pass', [STARTS, ...pays(1, 'refused'), ...returned(2, 10, 10)], /^pass/],
  [
    'after transfers that cancel out they pass',
    [
      STARTS,
      ...pays(1),
      ...call(2, { do: 'transfer', at: 'n2', to: 'n1', amount: 3 }, { result: 'applied' }),
      ...returned(3, 10, 10),
    ],
    /^pass/,
  ],
  [
    'one snapshot with another balance suffices',
    [STARTS, ...returned(1, 10, 10), ...pays(2), ...returned(3, 7, 10, 3)],
    /^pass/,
  ],
  [
    'a refused snapshot leaves nothing to check',
    [STARTS, ...asked(1, {}, 'fail'), ...pays(2), END],
    /^unknown nothing to check/,
  ],
  ['a snapshot that began but shows nothing is undecided', [STARTS, ...pays(1), ...asked(2), END], /^unknown/],
  ['so are markers alone', [[0, 'n1', 'send', { to: 'n2', type: 'marker', snapshot: 's' }], END], /^unknown/],
  [
    'so are markers that are sent twice, if no transfer is reported',
    [...algorithm(undefined).filter(([, , , fields]) => Object(fields).type === 'marker'), MARKS_AGAIN, END],
    /^unknown/,
  ],

  // The steps of the algorithm
  ['written steps in the right order pass', [...algorithm(undefined), END], /^pass$/],
  ['in the wrong order they fail', [...closingEarly(algorithm(undefined)), END], /^fail closing/],
  ['printed steps need only the right total and cut', [...closingEarly(algorithm(0)), END], /^pass$/],
  ['they explain a wrong total', [...algorithm(0, 0), END], /^fail channel/],
  ['not if a channel is a list', [...algorithm(0, [1]), END], /^fail total/],
  ['not if the snapshot has no name', [...algorithm(0, 0, ''), END], /^fail total/],
  ['not without the receipt of the transfer', [...algorithm(0, 0).toSpliced(7, 1), END], /^fail total/],
  ['not if the snapshot was returned', [...algorithm(undefined, 0), ...returned(20, 10, 7), END], /^fail total/],
  [
    'a right returned total does not excuse written steps',
    [...algorithm(undefined, 0), ...returned(20, 10, 7, 3), END],
    /^fail channel/,
  ],
  [
    'written steps may be unfinished at the end',
    [...closingEarly(algorithm(undefined)).toSpliced(5, 1), [20, '', 'settled']],
    /^unknown/,
  ],
  [
    'a channel that stays open for all of limits.settle is undecided',
    [...algorithm(undefined), ...runAgain(algorithm(undefined, 3, 't').toSpliced(5, 1)), [59_000, 'n1', 'other'], END],
    /^unknown snapshot t made no progress/,
  ],
  [
    'a channel that stays open while a later snapshot completes is undecided',
    [...algorithm(undefined).toSpliced(5, 1), ...runAgain(algorithm(undefined, 3, 't')), [40, '', 'settled']],
    /^unknown snapshot s was incomplete when the run ended/,
  ],
  [
    'printed steps of a snapshot with the right total are not blamed for another one',
    [
      ...closingEarly(algorithm(0)),
      ...algorithm(0, 0, 't').map((report) => report.with(0, report[0] + 20) as MemberReport),
      END,
    ],
    /^fail/,
  ],
];

testMemberCases(
  snapshotConsistency,
  'members',
  CASES.map(([title, reports, expected, spec = {}, header = TWO]) => [title, reports, expected, spec, header]),
);
