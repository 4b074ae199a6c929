import { explainTestHistory } from '../../support/checkers/explanations.js';

test.each<[string, string[]]>([
  [
    'causal-delivery/fail-causal',
    [
      'n3 was given the PAY t2 of n2 before the PAY t1 of n1, without which it would not have been sent',
      '  the PAY t1 of n1 was sent: 0',
      '  the PAY t2 of n2 was sent: 4',
      '  n3 was given the PAY t2 of n2: 6',
      '  n3 was given the PAY t1 of n1: 8',
    ],
  ],
  [
    'causal-delivery/fail-causal-transitive',
    [
      'n3 was given the PAY t3 of n4 before the PAY t1 of n1, without which it would not have been sent',
      '  the PAY t1 of n1 was sent: 0',
      '  the PAY t2 of n2 went out after it, and knew of it: 4',
      '  the PAY t3 of n4 was sent: 7',
      '  n3 was given the PAY t3 of n4: 9',
      '  n3 was given the PAY t1 of n1: 11',
    ],
  ],
  [
    'causal-delivery/fail-fifo',
    [
      'n2 was given the PAY t2 of n1 before the PAY t1 of n1, which the same node had sent earlier',
      '  the PAY t1 of n1 was sent: 0',
      '  the PAY t2 of n1 was sent: 1',
      '  n2 was given the PAY t2 of n1: 4',
      '  n2 was given the PAY t1 of n1: 5',
    ],
  ],
  [
    'causal-delivery/fail-duplicate',
    [
      'n2 handed the PAY t1 of n1 to its application twice',
      '  it was sent: 0',
      '  the first time: 4',
      '  the second time: 6',
    ],
  ],
  [
    'causal-delivery/fail-total',
    [
      'n3 was given the PAY t1 of n1 before the PAY t2 of n2, and n2 the other way round',
      '  n3 was given the PAY t1 of n1: 12',
      '  n3 was given the PAY t2 of n2: 13',
      '  n2 was given the PAY t2 of n2: 10',
      '  n2 was given the PAY t1 of n1: 11',
    ],
  ],
  [
    'causal-delivery/fail-total-in-a-circle',
    [
      'no one order of messages agrees with what 3 nodes were given: each puts one before the next, in a circle',
      '  n3 was given the PAY t3 of n3: 16',
      '  n3 was given the PAY t1 of n1: 17',
      '  n2 was given the PAY t2 of n2: 14',
      '  n2 was given the PAY t3 of n3: 15',
      '  n1 was given the PAY t1 of n1: 12',
      '  n1 was given the PAY t2 of n2: 13',
    ],
  ],
  [
    'vector-clock/fail-missing',
    [
      'the M of n1 to n2 carries no vector clock, although n1 has claimed one before',
      '  an earlier claim: 0',
      '  none here: 1',
    ],
  ],
  [
    'vector-clock/fail-own-none',
    ['the M of n1 to n2 carries 0 of itself, as if nothing had happened there yet', '  and then 0: 0'],
  ],
  [
    'vector-clock/fail-own-restart',
    [
      'n2 claims 0 of itself in the event "step" of n2 (life 2), after 1 in the event "step" of n2',
      '  it claims 1 of itself: 2',
      '  and then 0: 4',
    ],
  ],
  [
    'vector-clock/fail-too-little-only-neighbours',
    [
      'the event "step" of n2 claims to know 0 of n1, although it had been told of 1',
      '  the M of n3 to n2 tells of 1: 2',
      '  what it claims: 0 of n1: 4',
    ],
  ],
  [
    'vector-clock/fail-too-much',
    [
      'the event "step" of n2 claims to know 2 of n1, although nothing had told it of more than 1',
      '  the M of n1 to n2 tells of 1: 0',
      '  what it claims: 2 of n1: 3',
    ],
  ],
  [
    'vector-clock/fail-too-much-invented',
    [
      'the event "step" of n2 claims to know 2 of n1, although nothing had told it of more than 1',
      '  the M of n1 to n2 tells of 1: 0',
      '  what it claims: 2 of n1: 2',
    ],
  ],
  [
    'vector-clock/fail-too-much-believed',
    [
      'the M of n1 to n2 claims to know 7 of n3, although nothing had told it of more than 0',
      '  what it claims: 7 of n3: 0',
    ],
  ],
  [
    'lamport-clock/fail-missing-clock-before-the-first',
    ['the M of n1 to n2 carries no clock', '  the system stamps it, and no whole number stands there: 0'],
  ],
  [
    'lamport-clock/fail-program-order-event',
    [
      'the clock of n1 did not go up: 5, then 5',
      '  the M of n1 to n2 has clock 5: 0',
      '  the event "enter" of n1 comes later and has clock 5: 1',
    ],
  ],
  [
    'lamport-clock/fail-program-order',
    [
      'the clock of n1 did not go up: 5, then 4',
      '  the M of n1 to n2 has clock 5: 0',
      '  the M of n1 to n2 comes later and has clock 4: 1',
    ],
  ],
  [
    'lamport-clock/fail-receive-told-by-event',
    [
      'n2 took in a message of clock 5 and then claimed clock 1',
      '  the M of n1 to n2 was sent with clock 5: 0',
      '  it was delivered, and had been consumed before the next event: 1',
      '  the event "receive" of n2 has clock 1, expected more than 5: 2',
    ],
  ],
  [
    'lamport-clock/fail-restart',
    [
      'n1 (life 2) began with clock 1, but before its restart it had claimed 5',
      '  before the restart: clock 5: 1',
      '  after the restart: clock 1: 4',
    ],
  ],
  [
    'hash-chain/fail-append-only',
    [
      'n1 appended a block at height 2, where its ledger had one already',
      '  block 2 was there: 1',
      '  and later another one was put at the same height (c1-2): 2',
    ],
  ],
  [
    'hash-chain/fail-genesis-height',
    [
      'the first block of n1 has height 2; a ledger begins with height 1 and points at the genesis hash',
      '  its first block (c2-1): 0',
    ],
  ],
  ['hash-chain/fail-height', ['n1 appended block 3 where block 2 was due', '  block 1: 0', '  block 3 (c1-2): 1']],
  [
    'hash-chain/fail-link',
    [
      'block 2 of n1 (c2-1) does not point at block 1 of the same ledger',
      '  block 1 has the hash e0892440771eca46927d04dcb4b765c5e9671b1d150df5c10dea6c6ae450026d: 0',
      '  block 2 points at d1bbd894a8c85f7c4237c20ad0c8a9d585d01732d1c9500dc4888b66807d9f27: 1',
    ],
  ],
  [
    'recency/fail-latest',
    [
      'c2 was told 10 in a (version 0) at n2, although c1 had been told a newer version before it asked',
      '  c1 is told a newer version: 1',
      '  after that c2 asks: 2',
      '  and is told an older one: 3',
    ],
  ],
  [
    'recency/fail-own-writes',
    [
      'c1 was told 10 in a (version 0) at n2, although it had been told a newer version before it asked',
      '  c1 is told a newer version: 1',
      '  after that c1 asks: 2',
      '  and is told an older one: 3',
    ],
  ],
  [
    'progress/fail-silent',
    ['at the end n1 did not answer the question for its balances', '  it was asked: timeout: 4'],
  ],
  [
    'progress/fail-unanswered',
    [
      'n1 never answered the operation "balance" of c1',
      '  the client asked: 0',
      '  no fault was in the way, and yet: timeout: 1',
    ],
  ],
  [
    'progress/fail-unanswered-open',
    [
      'n1 never answered the operation "balance" of c1',
      '  the client asked: 0',
      '  no fault was in the way, and yet: the run ended: 3',
    ],
  ],
  [
    'progress/fail-unsettled',
    [
      'when all faults were over, the system did not come to rest within the limit: n1 sent n2 ARE YOU THERE about c1-1 again and again, 3 times',
      '  all faults were over: 2',
      '  it was sent once more: 5',
      '  the limit was reached: 6',
    ],
  ],
  [
    'serializability/fail-G-nonadjacent',
    [
      "c1's transaction 1 before c3's transaction 1 before c2's transaction 1 before c4's transaction 1 before ... and that before c1's transaction 1 again: 5 transactions have no order",
      "  c1's transaction 1 came before c3's transaction 1: the latter read x as [1], and the former appended 1 to x: 5, 7",
      "  c3's transaction 1 came before c2's transaction 1: the former read y as an empty list, before the latter appended 1 to y, as the read of c4's transaction 1 shows: 6, 7, 8",
      "  c2's transaction 1 came before c4's transaction 1: the latter read y as [1], and the former appended 1 to y: 6, 8",
      "  c4's transaction 1 came before c5's transaction 1: the latter read z as [1], and the former appended 1 to z: 8, 9",
      "  yet c5's transaction 1 came before c1's transaction 1: the former read x as an empty list, before the latter appended 1 to x, as the read of c3's transaction 1 shows: 5, 7, 9",
    ],
  ],
  [
    'serializability/fail-G-single-session',
    [
      "c1's transaction 2 read x as an empty list, although c1's transaction 1, which had come before that in the same session, appended 1 to x",
      "  c1's transaction 2 came before c1's transaction 1: the former read x as an empty list, before the latter appended 1 to x: 1, 3",
      "  yet c1's transaction 1 came before c1's transaction 2: they were done in this order in one session: 1, 3",
    ],
  ],
  [
    'serializability/fail-G0',
    [
      "c1's transaction 1 must have come before c2's transaction 1, and yet after it: no order of the two explains what was read",
      "  c1's transaction 1 came before c2's transaction 1: the former appended 1 to x before the latter appended 2 to x, as the read of c3's transaction 1 shows: 2, 3, 5",
      "  yet c2's transaction 1 came before c1's transaction 1: the former appended 2 to y before the latter appended 1 to y, as the read of c3's transaction 1 shows: 2, 3, 5",
    ],
  ],
  [
    'serializability/fail-G0-realtime',
    [
      "c2's transaction 1 must have come before c1's transaction 1, and yet after it: no order of the two explains what was read",
      "  c2's transaction 1 came before c1's transaction 1: the former appended 2 to x before the latter appended 1 to x, as the read of c3's transaction 1 shows: 1, 3, 5",
      "  yet c1's transaction 1 came before c2's transaction 1: it had ended when the other one began: 1, 2",
    ],
  ],
  [
    'serializability/fail-G1a',
    [
      "c2's transaction 1 found 1, whose transaction was aborted (x)",
      "  c1's transaction 1 appended 1 to x: 0",
      "  c2's transaction 1 read x as [1]: 3",
    ],
  ],
  [
    'serializability/fail-G1c-registers',
    [
      "c1's transaction 1 and c2's transaction 1 each read what the other one wrote (x, y): neither can have come first",
      "  c1's transaction 1 came before c2's transaction 1: the latter read x = 1, and the former wrote x = 1: 2, 3",
      "  yet c2's transaction 1 came before c1's transaction 1: the latter read y = 1, and the former wrote y = 1: 2, 3",
    ],
  ],
  [
    'serializability/fail-dirty-update',
    [
      "c2's transaction 1 replaced version 1, whose transaction was aborted (x)",
      "  c1's transaction 1 made version 1 of x: 0",
      "  c2's transaction 1 made version 2 of x: 3",
    ],
  ],
  [
    'serializability/fail-fractured-read',
    [
      "c2's transaction 1 saw what c1's transaction 1 wrote to x, but not what it wrote to y",
      "  c1's transaction 1 came before c2's transaction 1: the latter read x as [1], and the former appended 1 to x: 2, 3",
      "  yet c2's transaction 1 came before c1's transaction 1: the former read y as an empty list, before the latter appended 1 to y: 2, 3",
    ],
  ],
  [
    'serializability/fail-long-fork',
    [
      "c3's transaction 1 saw the write of c1's transaction 1 but not that of c2's transaction 1; c4's transaction 1 saw it the other way round",
      "  c1's transaction 1 came before c3's transaction 1: the latter read x as [1], and the former appended 1 to x: 4, 6",
      "  c3's transaction 1 came before c2's transaction 1: the former read y as an empty list, before the latter appended 1 to y, as the read of c4's transaction 1 shows: 5, 6, 7",
      "  c2's transaction 1 came before c4's transaction 1: the latter read y as [1], and the former appended 1 to y: 5, 7",
      "  yet c4's transaction 1 came before c1's transaction 1: the former read x as an empty list, before the latter appended 1 to x, as the read of c3's transaction 1 shows: 4, 6, 7",
    ],
  ],
  [
    'serializability/fail-lost-update',
    [
      "c1's transaction 1 and c2's transaction 1 both changed x, and neither saw the change of the other",
      "  c1's transaction 1 came before c2's transaction 1: the former read x as an empty list, not having seen that the latter appended 2 to x, and it changed x too: 2, 3, 5",
      "  yet c2's transaction 1 came before c1's transaction 1: the former read x as an empty list, not having seen that the latter appended 1 to x, and it changed x too: 2, 3, 5",
    ],
  ],
  [
    'serializability/fail-lost-update-unread',
    [
      "c1's transaction 1 and c2's transaction 1 both changed x, and neither saw the change of the other",
      "  c1's transaction 1 came before c2's transaction 1: the former read x as [9], not having seen that the latter appended 2 to x, and it changed x too: 4, 5",
      "  yet c2's transaction 1 came before c1's transaction 1: the former read x as [9], not having seen that the latter appended 1 to x, and it changed x too: 4, 5",
    ],
  ],
  [
    'serializability/fail-no-order',
    [
      "no order of 15 transactions explains what they read: c1's transaction 1, c2's transaction 1, c3's transaction 1, c4's transaction 1, ...",
      '  every order of these was tried: 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29',
    ],
  ],
  [
    'serializability/fail-non-repeatable-read',
    [
      "c2's transaction 1 read a key twice and found different lists (x)",
      "  c2's transaction 1 read x as an empty list: 3",
      "  c2's transaction 1 read x as [1]: 3",
    ],
  ],
  [
    'serializability/fail-write-skew',
    [
      "c1's transaction 1 and c2's transaction 1 each read what the other one changed (x, y): neither can have come first",
      "  c1's transaction 1 came before c2's transaction 1: the former read x as an empty list, before the latter appended 1 to x, as the read of c3's transaction 1 shows: 2, 3, 5",
      "  yet c2's transaction 1 came before c1's transaction 1: the former read y as an empty list, before the latter appended 1 to y, as the read of c3's transaction 1 shows: 2, 3, 5",
    ],
  ],
])('argues with the events that show it: %s', (name, expected) => {
  expect(explainTestHistory(name)).toEqual(expected);
});
