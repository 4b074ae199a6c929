import { testMemberCases } from '../../test/support/checkers/member-cases.js';
import { inTimeOrder, type MemberReport } from '../../test/support/checkers/member-histories.js';
import { causalDelivery } from './checker.js';

/** Members write or print their sends and deliveries, or the simulator captures their messages on NATS subjects. */

const DELIVERY = { order: 'causal' as const, messages: ['write'], deliver: 'deliver', id: ['text'] };
const REPORTED = { delivery: DELIVERY };
const FIFO = { delivery: { ...DELIVERY, order: 'fifo' as const } };
const CAPTURED = { delivery: { ...DELIVERY, subjects: ['write'] } };
const SIMULATED = { host: 'sim' } as const;

const sends = (ms: number, member: string, text: string, printed?: number, to?: string): MemberReport => [
  ms,
  member,
  'send',
  { type: 'write', text, to },
  printed,
];
const delivers = (ms: number, member: string, text: string, printed?: number): MemberReport => [
  ms,
  member,
  'deliver',
  { text },
  printed,
];
const captured = (ms: number, member: string, kind: string, text?: string, digest = `${text}`): MemberReport => [
  ms,
  member,
  kind,
  { type: 'write', id: { text }, digest },
];
const call = (ms: number, member: string, args: object): MemberReport[] => [
  [ms, member, 'invoke', { do: 'post', ...args }],
  [ms + 1, member, 'ok'],
];

/** n2 delivers m1 at 20 ms, and reports m2 at 30 ms. n3 delivers them in the opposite order. */
const reordered = (printed?: number): MemberReport[] => [
  sends(0, 'n1', 'm1'),
  delivers(20, 'n2', 'm1'),
  sends(30, 'n2', 'm2', printed),
  delivers(40, 'n3', 'm2'),
  delivers(50, 'n3', 'm1'),
];
/** n3 delivers m2, which depends on m1, and then m3, but not m1. */
const skipping = (to?: string, skipper = 'n3'): MemberReport[] => [
  sends(0, 'n1', 'm1', undefined, to),
  delivers(10, 'n2', 'm1'),
  sends(20, 'n2', 'm2'),
  sends(21, 'n2', 'm3'),
  delivers(30, skipper, 'm2'),
  delivers(31, skipper, 'm3'),
];
const skippingOnSubject = (...more: MemberReport[]): MemberReport[] =>
  inTimeOrder(
    skipping().map((report) => {
      const [ms, member, kind, fields] = report;
      return kind === 'send' ? captured(ms, member, kind, Object(fields).text) : report;
    }),
    more,
  );
const GAP = [
  ...['m1', 'm2', 'm3'].map((text) => sends(2, 'n1', text, undefined, 'n2')),
  delivers(9, 'n2', 'm1'),
  delivers(9, 'n2', 'm3'),
];
const RECEIPT = captured(5, 'n3', 'recv', 'm1');
const faultAt = (ms: number): MemberReport => [ms, '', 'raw', { v: 'fault', k: 'begin', fault: 1 }];

testMemberCases(causalDelivery, 'members', [
  // Sends that may be printed late
  ['a reordering of written sends fails', inTimeOrder(reordered(), call(10, 'n2', {})), /^fail causal$/, REPORTED],
  ['so does one of printed sends that no client asked for', reordered(0), /^fail causal$/, REPORTED],
  [
    'a printed send depends only on what preceded its request',
    inTimeOrder(reordered(0), call(10, 'n2', {})),
    /^pass a printed "send" is assumed to have been stamped/,
    REPORTED,
  ],
  ['a request after the delivery excuses nothing', inTimeOrder(reordered(0), call(25, 'n2', {})), /^fail/, REPORTED],
  ['nor does a request after the send', inTimeOrder(reordered(0), call(35, 'n2', {})), /^fail causal$/, REPORTED],
  ['nor does a read', inTimeOrder(reordered(0), call(10, 'n2', { do: 'read' })), /^fail causal$/, REPORTED],
  ['nor does a request to another member', inTimeOrder(reordered(0), call(10, 'n3', {})), /^fail causal$/, REPORTED],
  [
    'a send belongs to the latest request',
    inTimeOrder(reordered(0), call(10, 'n2', {}), call(25, 'n2', {})),
    /^fail causal/,
    REPORTED,
  ],
  [
    'it belongs to an earlier request that has its text',
    inTimeOrder(reordered(0), call(10, 'n2', { text: 'm2' }), call(25, 'n2', {})),
    /^pass/,
    REPORTED,
  ],
  [
    'or that has its number',
    inTimeOrder(reordered(0), call(10, 'n2', { value: 2 }), call(25, 'n2', {})),
    /^pass/,
    REPORTED,
  ],
  [
    'or if a later send needs the latest request',
    inTimeOrder(reordered(0), call(10, 'n2', {}), call(25, 'n2', {}), [sends(31, 'n2', 'm3', 0)]),
    /^pass/,
    REPORTED,
  ],
  [
    'the text does not choose a request if several fields identify a message',
    inTimeOrder(reordered(0), call(10, 'n2', { text: 'm2' }), call(25, 'n2', {})),
    /^fail causal/,
    { delivery: { ...DELIVERY, id: ['text', 'part'] } },
  ],
  [
    'a member that sends more than clients ask for has no late sends',
    inTimeOrder(reordered(0), call(10, 'n2', { text: 'm2' }), [sends(29, 'n2', 'm0', 0)]),
    /^fail causal$/,
    REPORTED,
  ],
  [
    'a retransmission needs no request',
    inTimeOrder(reordered(0), call(10, 'n2', {}), [sends(31, 'n2', 'm2', 0)]),
    /^pass/,
    REPORTED,
  ],
  [
    'a history that passes as printed needs no assumption',
    inTimeOrder(reordered(0).slice(0, 3), [delivers(40, 'n3', 'm1'), delivers(50, 'n3', 'm2')], call(10, 'n2', {})),
    /^pass$/,
    REPORTED,
  ],

  // Messages that are never delivered
  ['a skipped broadcast is undecided', skipping(), /^unknown n3 delivered .*but never/, REPORTED],
  ['a skipped message to that member fails', skipping('n3'), /^fail causal$/, REPORTED],
  ['a message to another member is not skipped', skipping('n2'), /^pass$/, REPORTED],
  ['a restarted member may have delivered it before', skipping(undefined, "n3'"), /^pass$/, REPORTED],
  [
    'or may get it from a snapshot, until its first delivery',
    [sends(0, "n3'", 'm0', undefined, 'n1'), ...skipping('n3', "n3'")],
    /^pass$/,
    REPORTED,
  ],
  [
    'a member may deliver its own message, restart, and only then send it',
    [
      delivers(0, 'n1', 'm0'),
      sends(1, "n1'", 'm0'),
      sends(2, "n1'", 'm1'),
      delivers(3, 'n2', 'm0'),
      delivers(4, 'n2', 'm1'),
    ],
    /^pass$/,
    REPORTED,
  ],
  ['a FIFO channel must not skip a message', GAP, /^fail fifo$/, FIFO],
  [
    'unless a fault may have dropped it',
    inTimeOrder(GAP, [faultAt(1)]),
    /^unknown n2 .* A fault may have lost it/,
    FIFO,
  ],
  ['a sender need not deliver its own message', skipping(undefined, 'n1'), /^pass$/, REPORTED],
  ['a message on which nothing depends may be missing', skipping().toSpliced(1, 1), /^pass$/, REPORTED],
  ['a fault does not excuse a reported message', inTimeOrder(skipping(), [faultAt(1)]), /^unknown n3/, REPORTED],

  // Repeated lines
  [
    'deliveries that are all printed twice are undecided',
    [sends(0, 'n1', 'm1'), sends(1, 'n1', 'm2'), ...['m1', 'm1', 'm2', 'm2'].map((text) => delivers(9, 'n2', text, 0))],
    /^unknown every delivery was printed twice/,
    REPORTED,
  ],
  [
    'one printed duplicate fails',
    [sends(0, 'n1', 'm1'), sends(1, 'n1', 'm2'), ...['m1', 'm1', 'm2'].map((text) => delivers(9, 'n2', text, 0))],
    /^fail duplicate$/,
    REPORTED,
  ],
  [
    'written duplicates always fail',
    [sends(0, 'n1', 'm1'), delivers(8, 'n2', 'm1'), delivers(9, 'n2', 'm1')],
    /^fail duplicate$/,
    REPORTED,
  ],

  // Subjects
  ['a member that did not receive a message has not subscribed', skippingOnSubject(), /^pass$/, CAPTURED, SIMULATED],
  ['one that received and skipped it fails', skippingOnSubject(RECEIPT), /^fail causal$/, CAPTURED, SIMULATED],
  [
    'an earlier fault may explain the skip',
    skippingOnSubject(RECEIPT, faultAt(6)),
    /^unknown n3 .* A fault may have lost it/,
    CAPTURED,
    SIMULATED,
  ],
  ['a later fault does not', skippingOnSubject(RECEIPT, faultAt(40)), /^fail causal$/, CAPTURED, SIMULATED],
  [
    'a subscriber that reports no delivery is undecided',
    skippingOnSubject(captured(25, 'n1', 'recv', 'm2')),
    /^unknown n1 received messages, but never reported "deliver"$/,
    CAPTURED,
    SIMULATED,
  ],
  ['subjects are not read in real time', skipping(), /^unknown only the simulator reads/, CAPTURED],
  ['captured messages count on any host', skippingOnSubject(), /^pass$/, CAPTURED],
  ['reported sends may stand in for captured ones', skipping('n2'), /^pass$/, CAPTURED, SIMULATED],
  [
    "a client's messages exercise nothing",
    [[0, 'n1', 'is asked'], delivers(1, 'n2', 'm1')],
    /^unknown no member published on write/,
    CAPTURED,
    SIMULATED,
  ],
  [
    'a message without its ID is undecided',
    skippingOnSubject(captured(50, 'n1', 'send')),
    /^unknown n1 published a message on write without a JSON field or header "text"/,
    CAPTURED,
    SIMULATED,
  ],
  [
    'so are two messages with one ID',
    skippingOnSubject(captured(50, 'n1', 'send', 'm1', 'other')),
    /^unknown two different messages have the same text/,
    CAPTURED,
    SIMULATED,
  ],
  [
    'a message may be published again',
    skippingOnSubject(captured(50, 'n1', 'send', 'm1')),
    /^pass$/,
    CAPTURED,
    SIMULATED,
  ],
]);
