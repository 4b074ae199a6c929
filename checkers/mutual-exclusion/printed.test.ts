import { testMemberCases } from '../../test/support/checkers/member-cases.js';
import { inTimeOrder, type MemberReport } from '../../test/support/checkers/member-histories.js';
import {
  transferCall as call,
  printedSection as printed,
  servedSection as served,
  writtenSection as written,
} from '../../test/support/checkers/section-reports.js';
import { mutualExclusion } from './checker.js';

/** Printed lines were not written to mark critical sections, so a pattern may match them too early, too late or too often. */

/** Prints a line of each kind, 10 ms apart. */
const lines = (member: string, from: number, kinds: string): MemberReport[] =>
  kinds.split(' ').map((kind, i) => [from + 10 * i, member, kind, {}, 0]);

const paused = (member: string, from: number, to: number): MemberReport[] => [
  [from, '', 'raw', { v: 'fault', k: 'begin', fault: 1, body: { name: 'pause', options: { nodes: [member] } } }],
  [to, '', 'raw', { v: 'fault', k: 'end', fault: 1 }],
];

const REQUESTS = { mutualExclusion: { request: 'request', enter: 'enter', leave: 'leave' } };
const LOCKS = { mutualExclusion: { enter: 'enter', leave: 'leave', key: 'lock' } };
const SETTLED: MemberReport = [20_000, '', 'settled'];

testMemberCases(mutualExclusion, 'printed', [
  // A line for entering that may precede the wait
  [
    'a member that enters early but leaves a whole turn later may have waited',
    inTimeOrder(printed('n1', 1000, 1100), printed('n2', 1001, 1200)),
    /^unknown .*n2 seems to have waited for its turn/,
  ],
  [
    'so may the member that printed first',
    inTimeOrder(printed('n1', 1000, 1200), printed('n2', 1001, 1101)),
    /^unknown .*n1 seems to have waited for its turn/,
  ],
  [
    'the shortest section sets the length of a turn',
    inTimeOrder(printed('n3', 0, 120), printed('n1', 1000, 1100), printed('n2', 1001, 1135)),
    /^unknown .*seems to have waited/,
  ],
  [
    'a leave after the least turn is undecided',
    inTimeOrder(printed('n1', 1000, 1100), printed('n2', 1001, 1130)),
    /^unknown .*seems to have waited/,
  ],
  ['a leave just before that fails', inTimeOrder(printed('n1', 1000, 1100), printed('n2', 1001, 1129)), /^fail/],
  [
    'a section that is no longer than an unhindered one has not waited',
    inTimeOrder(printed('n3', 0, 190), printed('n1', 1000, 1100), printed('n2', 1001, 1200)),
    /^fail physical-overlap/,
  ],
  [
    'one pair that leaves together shows that members do not take turns',
    inTimeOrder(
      ...[0, 1000].map((start) => [...printed('n1', start, start + 100), ...printed('n2', start + 1, start + 200)]),
      printed('n1', 2000, 2100),
      printed('n2', 2001, 2101),
    ),
    /^fail physical-overlap physical-overlap physical-overlap/,
  ],
  [
    'a wait in only half of the overlaps excuses none',
    inTimeOrder(printed('n1', 0, 100), printed('n2', 1, 200), printed('n1', 1000, 1100), printed('n2', 1050, 1150)),
    /^fail physical-overlap physical-overlap/,
  ],
  ['written enters are never early', inTimeOrder(written('n1', 1000, 1100), written('n2', 1001, 1200)), /^fail/],

  // A line for leaving that may follow the release
  [
    'a member that waited until the end of a section may have got the lock',
    inTimeOrder(served('n1', 100, 100, 200), served('n2', 101, 190, 290)),
    /^unknown n2 waited for the lock/,
  ],
  [
    'a member that got in at once fails',
    inTimeOrder(served('n1', 100, 100, 200), served('n2', 190, 190, 290)),
    /^fail/,
  ],
  [
    'so does one that waited about as long as the holder',
    inTimeOrder(served('n1', 80, 100, 200), served('n2', 164, 190, 290)),
    /^fail/,
  ],
  [
    'a head start of the least turn is undecided',
    inTimeOrder(served('n3', 1, 1, 61), served('n1', 100, 100, 200), served('n2', 101, 118, 218)),
    /^unknown n2 waited for the lock/,
  ],
  ['a shorter head start fails', inTimeOrder(served('n1', 100, 100, 200), served('n2', 101, 129, 229)), /^fail/],
  [
    'one short head start among several fails',
    inTimeOrder(
      served('n1', 100, 100, 200, { lock: 1 }),
      served('n2', 101, 190, 290, { lock: 1 }),
      served('n1', 500, 500, 600, { lock: 1 }),
      served('n2', 400, 510, 610, { lock: 1 }),
    ),
    /^fail physical-overlap physical-overlap/,
    LOCKS,
  ],
  [
    'a wait in half of the overlaps is undecided',
    inTimeOrder(
      served('n1', 100, 100, 200),
      served('n2', 101, 190, 290),
      served('n1', 500, 500, 600),
      served('n2', 590, 590, 690),
    ),
    /^unknown n2 waited for the lock/,
  ],
  [
    'a wait begins with the line for the request',
    inTimeOrder(
      lines('n1', 100, 'request'),
      printed('n1', 100, 200),
      lines('n2', 189, 'request'),
      served('n2', 101, 190, 290),
    ),
    /^fail physical-overlap/,
    REQUESTS,
  ],
  [
    "a wait begins no earlier than the member's previous leave",
    inTimeOrder(
      served('n3', 1, 1, 61),
      served('n2', 70, 70, 140, { lock: 1 }),
      printed('n2', 143, 213, 0, { lock: 2 }),
      served('n1', 100, 100, 200, { lock: 2 }),
    ),
    /^fail physical-overlap/,
    LOCKS,
  ],
  [
    'a rival that entered at once fails the run, although it printed no leave',
    inTimeOrder(served('n1', 100, 100, 200), served('n2', 101, 190, 290), lines('n3', 195, 'enter')),
    /^fail physical-overlap/,
  ],
  [
    'a close enter for another lock shows nothing',
    inTimeOrder(
      served('n1', 100, 100, 200, { lock: 1 }),
      served('n2', 101, 190, 290, { lock: 1 }),
      served('n3', 195, 195, 295, { lock: 2 }),
    ),
    /^unknown n2 waited for the lock/,
    LOCKS,
  ],

  // An injected pause
  [
    'a pause that stretches a section is no wait for the lock',
    inTimeOrder(served('n1', 100, 100, 1650), paused('n1', 101, 1601), served('n2', 90, 1100, 1150)),
    /^fail physical-overlap/,
  ],
  [
    'nor is the time for which a rival was refused by a paused holder',
    inTimeOrder(served('n1', 100, 100, 1650), paused('n1', 140, 1640), served('n2', 150, 1150, 1200)),
    /^fail physical-overlap/,
  ],
  [
    'a member may have waited for a paused holder',
    inTimeOrder(printed('n1', 100, 1650), paused('n1', 101, 1601), printed('n2', 200, 1700)),
    /^unknown .*n2 seems to have waited for its turn/,
  ],
  [
    'a holder may have been paused between its release and its line',
    inTimeOrder(served('n1', 100, 100, 1700), paused('n1', 195, 1695), served('n2', 101, 200, 300)),
    /^unknown n2 waited for the lock/,
  ],

  // Repeated and missing lines
  [
    'of enters that are always repeated, the last counts',
    inTimeOrder(lines('n1', 0, 'enter enter leave'), printed('n2', 2, 8).toSpliced(1, 0, [3, 'n2', 'enter', {}, 0])),
    /^pass the pattern for "enter" .* only the last of them counts$/,
  ],
  [
    'of repeated leaves, the first counts',
    inTimeOrder(lines('n1', 0, 'enter leave leave leave'), printed('n2', 12, 18)),
    /^pass the pattern for "leave" .* only the first of them counts$/,
  ],
  [
    'a leave that is repeated only once may lack its enter',
    lines('n1', 0, 'enter leave enter leave leave'),
    /^unknown no printed line shows that n1 entered the critical section that it left at event 4/,
  ],
  ['both may be repeated', lines('n1', 0, 'enter enter leave leave enter'), /^pass .*"enter".*"leave"/],
  [
    'an enter that is repeated only once may lack its leave',
    lines('n1', 0, 'enter leave enter enter leave'),
    /^unknown no printed line shows that n1 finished the critical section of event 2/,
  ],
  [
    'two enters with two leaves are two threads inside',
    lines('n1', 0, 'enter leave enter enter leave leave'),
    /^fail request-enter-leave/,
  ],
  ['written events are never skipped', [[0, 'n1', 'enter'], ...written('n1', 1, 2)], /^fail request-enter-leave$/],
  [
    'the lines of different locks are no repetitions',
    inTimeOrder(printed('n1', 0, 30, 0, { lock: 1 }), printed('n1', 10, 20, 0, { lock: 2 })),
    /^pass no lock was taken twice/,
    LOCKS,
  ],
  ['a single section needs no second one of its lock', written('n1', 0, 1, { lock: 1 }), /^pass$/, LOCKS],
  [
    'of requests that are printed for each peer, the first counts',
    [...lines('n1', 0, 'request request enter leave request request enter leave'), SETTLED],
    /^pass the pattern for "request" .* only the first of them counts/,
    REQUESTS,
  ],
  [
    'requests that queue up all count',
    [...lines('n1', 0, 'request request enter leave enter leave'), SETTLED],
    /^pass$/,
    REQUESTS,
  ],
  [
    'a printed leave without an enter may be a missed line',
    lines('n1', 0, 'leave enter leave'),
    /^unknown by its printed/,
  ],
  [
    'a member without its last leave is not stuck if every client got its result',
    [...call('n2', 0, 1, 'info'), ...printed('n1', 2, 3), ...lines('n1', 10, 'enter'), ...call('n1', 11, 12), SETTLED],
    /^pass$/,
  ],
  [
    'it is stuck if a client timed out since',
    [
      ...printed('n1', 2, 3),
      ...lines('n1', 10, 'enter'),
      ...call('n2', 11, 12),
      ...call('n1', 13, 14, 'info'),
      SETTLED,
    ],
    /^fail stuck/,
  ],
  [
    'it is stuck if a client still waits',
    [[0, 'n2', 'invoke', { do: 'transfer' }], ...printed('n1', 2, 3), ...lines('n1', 10, 'enter'), SETTLED],
    /^fail stuck/,
  ],
]);
