import { explainTestHistory, findingsForTestHistory } from '../../test/support/checkers/explanations.js';

test.each<[string, string[]]>([
  [
    'snapshot-consistency/fail-channel-after-the-marker',
    [
      "n1's recording of the channel from n2 for snapshot s1 contains transfer t1, which n2 sent after recording its own state.",
      '  n2 records its state: 5',
      '  n1 records its state: 2',
      '  n2 sends the transfer: 8',
      '  n1 records the channel from n2: 13',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-amount',
    [
      "n1's recording of the channel from n2 for snapshot s1 has amount 5. Expected 4, the sum of the transfers that it lists.",
      '  n2 records its state: 8',
      '  n1 records its state: 3',
      '  n1 records the channel from n2: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-before-the-record',
    [
      "n1's recording of the channel from n2 for snapshot s1 contains transfer t1, which n1 had consumed before recording its state.",
      '  n2 records its state: 8',
      '  n1 records its state: 5',
      '  n2 sends the transfer: 0',
      '  n1 records the channel from n2: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-invented',
    [
      "n2's recording of the channel from n1 for snapshot s1 contains transfer t9, which was never sent on that channel.",
      '  n1 records its state: 3',
      '  n2 records its state: 8',
      '  n2 records the channel from n1: 10',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-reordered',
    [
      "n1's recording of the channel from n2 for snapshot s1 lists its transfers in the order t2, t1. They arrived in the order t1, t2.",
      '  n2 records its state: 10',
      '  n1 records its state: 4',
      '  n1 records the channel from n2: 14',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-twice',
    [
      "n1's recording of the channel from n2 for snapshot s1 contains transfer t1 twice, but it was in flight only once.",
      '  n2 records its state: 8',
      '  n1 records its state: 3',
      '  n1 records the channel from n2: 12',
    ],
  ],
  [
    'snapshot-consistency/fail-channel-wrong-channel',
    [
      "n1's recording of the channel from n2 for snapshot s1 is missing transfer t1 (amount 4, account n2 → n1), which was in flight.",
      '  n2 records its state: 16',
      '  n1 records its state: 7',
      '  n2 sends the transfer: 0',
      '  n1 records the channel from n2: 28',
    ],
  ],
  [
    'snapshot-consistency/fail-closing',
    [
      "n1 stopped recording the channel from n2 for snapshot s1 before n2's marker had arrived.",
      '  n1 stops recording the channel from n2: 5',
    ],
  ],
  [
    'snapshot-consistency/fail-complete-collect-rejected',
    [
      'snapshot s1 began but never completed. Cause: n1 never finished recording the channel from n2.',
      '  snapshot s1 begins: 0',
      '  the system settles: 13',
    ],
  ],
  [
    'snapshot-consistency/fail-cut',
    [
      'transfer t1 (amount 4, account n1 → n2) is in the state that n2 recorded for snapshot s1, but n1 sent it after recording its own state.',
      '  n1 records its state: 3',
      '  n1 sends the transfer: 5',
      '  n2 consumes the transfer: 8',
      '  n2 records its state: 11',
    ],
  ],
  [
    'snapshot-consistency/fail-first-marker',
    [
      'n2 recorded its state for snapshot s1 too late. It sent or consumed another transfer after receiving its first marker.',
      '  n2 receives its first marker: 7',
      '  n2 records its state: 10',
    ],
  ],
  [
    'snapshot-consistency/fail-first-marker-none',
    [
      'n2 recorded its state for snapshot s1 before any marker had arrived.',
      '  a client requests snapshot s1: 0',
      '  n2 records its state: 2',
    ],
  ],
  [
    'snapshot-consistency/fail-initiator',
    [
      'n1 recorded its state for snapshot s1 too late. It sent or consumed another transfer after receiving the request to begin.',
      '  n1 receives the request to begin: 2',
      '  n1 records its state: 4',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-before-the-record',
    [
      'n1 sent its marker for snapshot s1 to n2 before recording its state.',
      '  n1 sends its marker without having recorded its state: 2',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-late',
    [
      'n1 sent transfer t1 (amount 4, account n1 → n2) after recording its state for snapshot s1, but before sending its marker to n2.',
      '  n1 records its state: 6',
      '  n1 sends a transfer to n2: 7',
      '  n1 sends its marker to n2: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-none',
    [
      'n1 recorded its state for snapshot s1, but sent no marker to n3.',
      '  n1 records its state: 2',
      '  the system settles: 20',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-none-but-a-transfer',
    [
      'n1 recorded its state for snapshot s1, but sent no marker to n2. It sent transfer t1 (amount 4, account n1 → n2) instead.',
      '  n1 records its state: 4',
      '  n1 sends a transfer to n2: 9',
    ],
  ],
  [
    'snapshot-consistency/fail-marker-twice',
    [
      'n1 sent its marker for snapshot s1 to n2 twice.',
      '  n1 sends its marker to n2: 3',
      '  n1 sends its marker to n2 again: 4',
    ],
  ],
  [
    'snapshot-consistency/fail-once',
    ['n1 recorded its state twice for snapshot s1.', '  n1 records its state: 3', '  n1 records its state again: 13'],
  ],
  [
    'snapshot-consistency/fail-once-channel',
    [
      'n1 recorded the channel from n2 twice for snapshot s1.',
      '  n1 records the channel from n2: 12',
      '  n1 records the channel from n2 again: 13',
    ],
  ],
  [
    'snapshot-consistency/fail-script-channel',
    [
      'the snapshot has amount 1 for the channel from n3 to n2. The amount in flight across the cut was 2 or 0.',
      '  n2 records its state for snapshot s1: 12',
      '  the client collects snapshot s1: 18, 19',
    ],
  ],
  [
    'snapshot-consistency/fail-script-state',
    [
      'the snapshot has balance 11 for n1. Expected 7, its balance when it recorded its state. Likely cause: n1 returned its current balance instead of the recorded one.',
      '  n1 records its state for snapshot s1: 10',
      '  the client collects snapshot s1: 18, 19',
    ],
  ],
  [
    'snapshot-consistency/fail-state',
    [
      'n1 recorded balance 14 for snapshot s1. Expected 10, based on its transfers up to then. Likely cause: the balance includes transfer t1 (amount 4, account n2 → n1), which was consumed only later.',
      '  n2 sends the transfer: 0',
      '  n1 records balance 14: 3',
    ],
  ],
  [
    'snapshot-consistency/fail-state-constant',
    [
      'n2 recorded balance 10 for snapshot s1. Expected 6, based on its transfers up to then. Likely cause: it recorded its initial balance.',
      '  n2 records balance 10: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-credit-missing',
    [
      'n1 recorded balance 7 for snapshot s1. Expected 12, based on its transfers up to then. Likely cause: the balance leaves out transfer t2 (amount 5, account n2 → n1).',
      '  n2 sends the transfer: 3',
      '  n1 records balance 7: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-debit-missing',
    [
      'n1 recorded balance 15 for snapshot s1. Expected 12, based on its transfers up to then. Likely cause: the balance leaves out transfer t1 (amount 3, account n1 → n2).',
      '  n1 sends the transfer: 0',
      '  n1 records balance 15: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-debit-too-early',
    [
      'n1 recorded balance 11 for snapshot s1. Expected 12, based on its transfers up to then. Likely cause: the balance includes transfer t3 (amount 1, account n1 → n2), which was sent only later.',
      '  n1 sends the transfer: 16',
      '  n1 records balance 11: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-state-unexplained',
    [
      'n1 recorded balance 21 for snapshot s1. Expected 12, based on its transfers up to then.',
      '  n1 records balance 21: 8',
    ],
  ],
  [
    'snapshot-consistency/fail-told-before-the-record',
    ['for snapshot s1, n2 returned balance 10, but it had not recorded a state yet.', '  n2 returns its part of s1: 5'],
  ],
  [
    'snapshot-consistency/fail-told-nothing',
    [
      'n1 was asked for snapshot s1, which it had completed, but returned no snapshot.',
      '  n1 completes s1: 9',
      '  n1 returns no snapshot: 11',
    ],
  ],
  [
    'snapshot-consistency/fail-told-older',
    [
      'n1 was asked for its latest snapshot, which was s2, but returned snapshot s1.',
      '  n1 completes s2: 19',
      '  n1 returns snapshot s1: 21',
    ],
  ],
  [
    'snapshot-consistency/fail-told-unknown-sender',
    [
      'for snapshot s1, n1 returned 0 for the channel from n7, but it had recorded nothing, because that channel does not exist.',
      '  n1 records its part of s1: 3',
      '  n1 returns its part of s1: 14',
    ],
  ],
  [
    'snapshot-consistency/fail-total',
    [
      'the states and channels of snapshot s1 add up to 24. Expected the initial total, 20.',
      '  the nodes record their states: 4, 7',
    ],
  ],
  [
    'snapshot-consistency/fail-total-collected',
    [
      'the states and channels of snapshot s1 add up to 16. Expected the initial total, 20.',
      '  the nodes return their parts to clients: 5, 7',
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
  expect(coverageOf('unknown-unsupported-join-unreported')).toEqual([0, ['marker', 'complete']]);
  expect(coverageOf('pass-asked-too-early')).toEqual([1, []]);
  expect(coverageOf('unknown-ambiguous')).toEqual([0, ['state', 'channel']]);
  expect(coverageOf('unknown-ambiguous-cut')).toEqual([1, ['cut', 'state', 'channel']]);
});
