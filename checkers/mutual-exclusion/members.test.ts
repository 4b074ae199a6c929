import { testMemberCases } from '../../test/support/checkers/member-cases.js';
import { inTimeOrder, type MemberReport } from '../../test/support/checkers/member-histories.js';
import {
  printedSection as printed,
  servedSection as served,
  writtenSection as written,
} from '../../test/support/checkers/section-reports.js';
import { mutualExclusion } from './checker.js';

/** Members report their sections in an event file, whose times are exact, or in printed lines, which may be late or misplaced. */

/** A client's request and the reply of the member's adapter. */
const exchange = (ms: number, member: string, args: object, result: object = {}, type = 'done'): MemberReport[] => {
  const client = member.replace('n', 'c');
  return [
    [ms, member, 'invoke', args],
    [ms, '', 'raw', { v: 'relay', k: 'send', node: client, seq: 1, to: member, type: 'work', msgId: 1 }],
    [ms, '', 'raw', { v: 'relay', k: 'deliver', node: member, from: client, fromSeq: 1 }],
    [ms + 10, '', 'raw', { v: 'relay', k: 'send', node: member, seq: 1, to: client, type, inReplyTo: 1, body: result }],
    [ms + 10, member, 'ok', result],
  ];
};

const SIMULATED = { host: 'sim' } as const;
const SECTION = { enter: 'enter', leave: 'leave' };
const REQUESTS = { mutualExclusion: { ...SECTION, request: 'request' } };
const LOCKS = { mutualExclusion: { ...SECTION, key: 'lock' } };
const MESSAGES = { request: 'ask', reply: 'grant', release: 'release' };
const RELEASES = { mutualExclusion: { ...SECTION, messages: MESSAGES } };
const LAMPORT = { mutualExclusion: { ...REQUESTS.mutualExclusion, messages: MESSAGES, order: 'lamport' as const } };
const REPLIES = { messages: { done: { says: 'the reply', from: 'node', to: 'client', body: {} } } } as const;
const ANSWERS = { ...REPLIES, mutualExclusion: { ...SECTION, guards: { answers: ['done'] } } };
const GUARDS = { mutualExclusion: { ...SECTION, guards: { messages: ['write'], events: ['post'] } } };
const TWO = { nodes: ['n1', 'n2'] };

/** n1 asks n2 for the lock and enters at 30 ms. It reports the reply at `receipt`, up to `delay` ms late. */
const lamportRound = (receipt: number | undefined, delay?: number, replyType = 'grant'): MemberReport[] =>
  inTimeOrder(
    [
      [0, 'n1', 'request', { clock: 1 }],
      [1, 'n1', 'send', { to: 'n2', type: 'ask', clock: 1 }],
      [2, 'n2', 'recv', { from: 'n1', type: 'ask', clock: 2 }],
      [3, 'n2', 'send', { to: 'n1', type: 'grant', clock: 3 }],
    ],
    receipt === undefined ? [] : [[receipt, 'n1', 'recv', { from: 'n2', type: replyType, clock: 4 }, delay]],
    written('n1', 30, 50),
  );
const ASKS: MemberReport = [0, 'n1', 'send', { to: 'n3', type: 'ask' }];

testMemberCases(mutualExclusion, 'members', [
  // The order of two sections
  ['printed sections in turn pass', inTimeOrder(printed('n1', 0, 10), printed('n2', 20, 30)), /^pass$/],
  [
    'an overlap within the uncertainty of the event files is undecided',
    [
      [0, 'n1', 'enter'],
      [9, 'n2', 'enter'],
      [10, '', 'raw', { v: 'run', k: 'member-event', body: { member: 'n1', life: 1, event: { kind: 'leave' } } }],
      [20, 'n2', 'leave'],
    ],
    /^unknown n1 and n2 reported their critical sections too close together/,
  ],
  [
    'an inner section that may have ended before the outer one began is undecided',
    inTimeOrder(printed('n1', 10, 100), printed('n2', 12, 14, 9)),
    /^unknown n2 printed that it left/,
  ],
  ['an overlap in the event files fails', inTimeOrder(written('n1', 0, 10), written('n2', 9, 20)), /^fail/],
  [
    'a holder that prints no leave before the run ends may have left',
    [...printed('n1', 0, 5), [10, 'n1', 'enter', {}, 0], ...printed('n2', 20, 1020)],
    /^unknown n1 stopped just after n2 entered/,
  ],
  [
    'a holder that prints no leave for long may end its sections in another way',
    [...printed('n1', 0, 5), [10, 'n1', 'enter', {}, 0], ...printed('n2', 20, 1021)],
    /^unknown no printed line shows that n1 finished/,
  ],
  [
    'a holder that writes no leave is still inside',
    [...written('n1', 0, 5), [10, 'n1', 'enter'], ...written('n2', 20, 30)],
    /^fail physical-overlap/,
  ],
  [
    'a release message before the next enter ends a printed section',
    inTimeOrder(printed('n1', 0, 90), [[5, 'n1', 'send', { type: 'release' }, 0]], printed('n2', 6, 95)),
    /^pass/,
    RELEASES,
  ],
  [
    'another message does not end it',
    inTimeOrder(printed('n1', 0, 90), [[5, 'n1', 'send', { type: 'grant' }, 0]], printed('n2', 6, 95)),
    /^fail physical-overlap/,
    RELEASES,
  ],
  [
    'a release message does not end a written section',
    inTimeOrder(written('n1', 0, 90), [[5, 'n1', 'send', { type: 'release' }]], written('n2', 6, 95)),
    /^fail physical-overlap/,
    RELEASES,
  ],
  [
    'members that write their requests must show a chain of messages between sections',
    inTimeOrder([ASKS], written('n1', 1, 10), written('n2', 20, 30)),
    /^fail overlap/,
    RELEASES,
  ],
  ['members that print need not', inTimeOrder([ASKS], printed('n1', 1, 10), printed('n2', 20, 30)), /^pass/, RELEASES],
  ['nor members that report no message', inTimeOrder(written('n1', 1, 10), written('n2', 20, 30)), /^pass/, RELEASES],

  // The simulator
  [
    'a simulated holder that had begun to leave has handed over',
    inTimeOrder(printed('n1', 100, 150, 10), printed('n2', 140, 190)),
    /^pass a member printed that it left just after/,
    {},
    SIMULATED,
  ],
  [
    'it has not if it had hardly worked alone',
    inTimeOrder(printed('n1', 100, 150, 45), printed('n2', 140, 190)),
    /^unknown n1 printed that it left/,
    {},
    SIMULATED,
  ],
  [
    'it has not if it began to leave after the next enter',
    inTimeOrder(served('n1', 100, 100, 150), served('n2', 140, 140, 190)),
    /^fail physical-overlap/,
    {},
    SIMULATED,
  ],
  [
    'two simulated sections at one instant have no order',
    [...written('n1', 5, 5), ...written('n1', 5, 5), ...written('n2', 5, 5)],
    /^unknown n1 and n2 reported whole critical sections at the same instant/,
    {},
    SIMULATED,
  ],
  ['in real time they have', [...written('n1', 5, 5), ...written('n2', 5, 5)], /^pass$/],
  [
    'instant sections of different locks, times or one member pass',
    [
      ...written('n1', 5, 5, { lock: 'a' }),
      ...written('n1', 5, 5, { lock: 'a' }),
      ...written('n2', 5, 5, { lock: 'b' }),
      ...written('n2', 6, 6, { lock: 'a' }),
      ...written('n3', 6, 7, { lock: 'a' }),
    ],
    /^pass$/,
    LOCKS,
    SIMULATED,
  ],
  ['printed sections that all take no time get a note', printed('n1', 5, 5), /^pass each critical section was printed/],
  ['one longer section spares the note', [...printed('n1', 5, 5), ...printed('n2', 6, 7)], /^pass$/],

  // Replies of peers
  ['a reply before the enter passes', lamportRound(20), /^pass/, LAMPORT, TWO],
  ['a reply after the enter fails', lamportRound(40), /^fail stale-reply/, LAMPORT, TWO],
  ['a reply that may be printed late is undecided', lamportRound(40, 20), /^unknown n1 may have printed/, LAMPORT, TWO],
  ['a missing reply fails', lamportRound(undefined), /^fail stale-reply/, LAMPORT, TWO],
  ['a receipt that matches no send is undecided', lamportRound(20, 0, 'other'), /^unknown/, LAMPORT, TWO],
  [
    'members that report no receipts are undecided',
    lamportRound(undefined).filter(([, , kind]) => kind !== 'recv'),
    /^unknown n1 may have printed a receipt late, or not at all/,
    LAMPORT,
    TWO,
  ],

  // Replies to clients
  [
    'a member that updates without entering may hide its sections',
    [...written('n1', 0, 5), ...exchange(10, 'n3', { do: 'transfer' }), ...exchange(30, 'n2', { do: 'transfer' })],
    /^unknown n2, n3 served clients but never reported/,
    REPLIES,
  ],
  [
    'one that only reads, refuses or fails needs no lock',
    [
      ...exchange(10, 'n1', { do: 'read' }),
      ...exchange(30, 'n2', { do: 'transfer' }, { result: 'refused' }),
      ...exchange(50, 'n3', { do: 'transfer' }, {}, 'error'),
      ...written('n4', 70, 75),
    ],
    /^pass/,
    REPLIES,
    { nodes: ['n1', 'n2', 'n3', 'n4'] },
  ],
  [
    'a read shows nothing if no member reports its sections',
    [[0, 'n1', 'other'], ...exchange(10, 'n2', { do: 'read' })],
    /^unknown n2 served clients/,
    REPLIES,
  ],
  [
    'a reply after a section passes',
    inTimeOrder(exchange(10, 'n1', { do: 'pay' }), written('n1', 12, 14)),
    /^pass/,
    ANSWERS,
  ],
  [
    'a reply without a section since the request fails',
    inTimeOrder(written('n1', 0, 5), exchange(10, 'n1', { do: 'pay' }), printed('n1', 25, 30)),
    /^fail outside/,
    ANSWERS,
  ],
  [
    'a section that may be printed after the reply passes',
    inTimeOrder(exchange(10, 'n1', { do: 'pay' }), [
      [25, 'n1', 'enter', {}, 10],
      [26, 'n1', 'leave', {}, 10],
    ]),
    /^pass/,
    ANSWERS,
  ],
  [
    'guarded work inside a section passes',
    inTimeOrder(written('n1', 0, 5), [
      [1, 'n1', 'send', { type: 'write' }],
      [2, 'n1', 'post'],
    ]),
    /^pass$/,
    GUARDS,
  ],
]);
