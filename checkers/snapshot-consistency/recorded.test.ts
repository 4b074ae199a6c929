import { explainTestHistory, findingsForTestHistory } from '../../test/support/checkers/explanations.js';

test.each<[string, string[]]>([
  [
    'snapshot-consistency/fail-channel-after-the-marker',
    [
      'n1 recorded the channel from n2 for snapshot s1 with transfer t1, which n2 sent only after recording its own state',
      '  n2 recorded its state: 5',
      '  n1 recorded its state: 2',
      '  the transfer: 8',
      '  what was recorded: 13',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-amount',
    [
      'n1 recorded the channel from n2 for snapshot s1 as 5; the transfers that it lists make 4',
      '  n2 recorded its state: 8',
      '  n1 recorded its state: 3',
      '  what was recorded: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-before-the-record',
    [
      'n1 recorded the channel from n2 for snapshot s1 with transfer t1, which n1 had taken before it recorded its state',
      '  n2 recorded its state: 8',
      '  n1 recorded its state: 5',
      '  the transfer: 0',
      '  what was recorded: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-invented',
    [
      'n2 recorded the channel from n1 for snapshot s1 with transfer t9, which never was on that channel',
      '  n1 recorded its state: 3',
      '  n2 recorded its state: 8',
      '  what was recorded: 10',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-reordered',
    [
      'n1 recorded the channel from n2 for snapshot s1 with its transfers in an order in which they did not come: t2, t1',
      '  n2 recorded its state: 10',
      '  n1 recorded its state: 4',
      '  what was recorded: 14',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-twice',
    [
      'n1 recorded the channel from n2 for snapshot s1 with transfer t1, which was in flight once, and is listed twice',
      '  n2 recorded its state: 8',
      '  n1 recorded its state: 3',
      '  what was recorded: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-wrong-channel',
    [
      'n1 recorded the channel from n2 for snapshot s1 without transfer t1 (n2 pays n1 4), which was in flight',
      '  n2 recorded its state: 16',
      '  n1 recorded its state: 7',
      '  the transfer: 0',
      '  what was recorded: 28',
    ],
  ],
  [
    'snapshot-consistency/fail-closing',
    [
      'n1 stopped recording the channel from n2 for snapshot s1 although the marker of n2 had not come',
      '  what it recorded: 5',
    ],
  ],
  [
    'snapshot-consistency/fail-complete-collect-rejected',
    [
      'snapshot s1 was begun and never came to an end: n1 never ended its recording of the channel from n2',
      '  it began: 0',
      '  the system came to rest: 13',
    ],
  ],
  [
    'snapshot-consistency/fail-cut',
    [
      'transfer t1 (n1 pays n2 4) is in the state that n2 recorded for snapshot s1, but n1 sent it only after its own record',
      '  n1 recorded: 3',
      '  it sent the transfer: 5',
      '  n2 took it: 8',
      '  n2 recorded: 11',
    ],
  ],
  [
    'snapshot-consistency/fail-first-marker',
    [
      'n2 sent or took another transfer after its first marker had come and before it recorded its state for snapshot s1',
      '  its first marker had come: 7',
      '  it recorded: 10',
    ],
  ],
  [
    'snapshot-consistency/fail-first-marker-none',
    [
      'n2 recorded its state for snapshot s1 before any marker of it had come',
      '  the request to begin: 0',
      '  its record: 2',
    ],
  ],
  [
    'snapshot-consistency/fail-initiator',
    [
      'n1 sent or took another transfer after it was asked to begin and before it recorded its state for snapshot s1',
      '  it was asked to begin: 2',
      '  it recorded: 4',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-before-the-record',
    [
      'n1 sent its marker of snapshot s1 to n2 before it had recorded its state',
      '  the marker leaves, and its state is not recorded: 2',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-late',
    [
      'n1 sent transfer t1 (n1 pays n2 4) after recording for snapshot s1 and before its marker to n2',
      '  it recorded: 6',
      '  it sent a transfer: 7',
      '  only then its marker: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-none',
    [
      'n1 recorded its state for snapshot s1 and sent no marker to n3',
      '  it recorded: 2',
      '  the system came to rest: 20',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-none-but-a-transfer',
    [
      'n1 recorded its state for snapshot s1 and sent no marker to n2, but transfer t1 (n1 pays n2 4)',
      '  it recorded: 4',
      '  it sent a transfer: 9',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-twice',
    ['n1 sent its marker of snapshot s1 to n2 twice', '  the first one: 3', '  the second one: 4'],
  ],
  [
    'snapshot-consistency/fail-once',
    ['n1 recorded its state twice for snapshot s1', '  the first time: 3', '  the second time: 13'],
  ],
  [
    'snapshot-consistency/fail-once-channel',
    ['n1 recorded the channel from n2 for snapshot s1 twice', '  the first time: 12', '  the second time: 13'],
  ],
  [
    'snapshot-consistency/fail-script-channel',
    [
      'the channel n3 -> n2 is told to hold 1; between the two cuts 2 or 0 came that way',
      '  snapshot s1 begins, and n2 records: 12',
      '  what was told of the snapshot: 18, 19',
    ],
  ],
  [
    'snapshot-consistency/fail-script-state',
    [
      'n1 is told as 11, but it held 7 when it recorded: 11 is what it holds at the end, so the state was not recorded but read when it was collected (the snapshot holds 24 in all; there are 20)',
      '  snapshot s1 begins, and n1 records: 10',
      '  what was told of the snapshot: 18, 19',
    ],
  ],
  [
    'snapshot-consistency/fail-state',
    [
      'n1 recorded 14 for snapshot s1; its transfers up to then make 10: transfer t1 (n2 pays n1 4) came only later',
      '  the transfer: 0',
      '  what it recorded: 3',
    ],
  ],
  [
    'snapshot-consistency/fail-state-constant',
    [
      'n2 recorded 10 for snapshot s1; its transfers up to then make 6: that is what it held at the very start',
      '  what it recorded: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-credit-missing',
    [
      'n1 recorded 7 for snapshot s1; its transfers up to then make 12: transfer t2 (n2 pays n1 5) is not in it',
      '  the transfer: 3',
      '  what it recorded: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-debit-missing',
    [
      'n1 recorded 15 for snapshot s1; its transfers up to then make 12: transfer t1 (n1 pays n2 3) is not in it',
      '  the transfer: 0',
      '  what it recorded: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-debit-too-early',
    [
      'n1 recorded 11 for snapshot s1; its transfers up to then make 12: transfer t3 (n1 pays n2 1) left only later',
      '  the transfer: 16',
      '  what it recorded: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-unexplained',
    ['n1 recorded 21 for snapshot s1; its transfers up to then make 12', '  what it recorded: 8'],
  ],
  [
    'snapshot-consistency/fail-told-before-the-record',
    ['of snapshot s1 n2 told a client a state of 10, but had recorded none by then', '  what it told: 5'],
  ],
  [
    'snapshot-consistency/fail-told-nothing',
    [
      'n1 was asked for snapshot s1, and told a client that it has none to tell',
      '  n1 had all of s1: 9',
      '  what it told: 11',
    ],
  ],
  [
    'snapshot-consistency/fail-told-older',
    [
      'n1 was asked for its last snapshot, which was s2, and told a client of s1',
      '  n1 had all of s2: 19',
      '  what it told: 21',
    ],
  ],
  [
    'snapshot-consistency/fail-told-unknown-sender',
    [
      'of snapshot s1 n1 told a client 0 for the channel from n7, but had recorded nothing, for there is no such channel',
      '  what it had recorded: 3',
      '  what it told: 14',
    ],
  ],
  [
    'snapshot-consistency/fail-total',
    [
      'the states and channels of snapshot s1 hold 24 in all, but there were 20 at the start',
      '  what the nodes recorded: 4, 7',
    ],
  ],
  [
    'snapshot-consistency/fail-total-collected',
    [
      'the states and channels of snapshot s1 hold 16 in all, but there were 20 at the start',
      '  what clients were told: 5, 7',
    ],
  ],
])('explains the violation in %s step by step', (name, explanation) => {
  expect(explainTestHistory(name)).toEqual(explanation);
});

test('warns if no transfer crossed a cut, and leaves only the ambiguous rules unchecked', () => {
  const coverageOf = (name: string) => {
    const { warnings, unjudged } = findingsForTestHistory(`snapshot-consistency/${name}`);
    return [warnings!.length, unjudged!.map(({ rule }) => rule)];
  };
  expect(coverageOf('pass-in-flight')).toEqual([0, []]);
  expect(coverageOf('pass-join-unreported')).toEqual([0, []]);
  expect(coverageOf('pass-asked-too-early')).toEqual([1, []]);
  expect(coverageOf('unknown-ambiguous')).toEqual([0, ['state', 'channel']]);
  expect(coverageOf('unknown-ambiguous-cut')).toEqual([1, ['cut', 'state', 'channel']]);
});
