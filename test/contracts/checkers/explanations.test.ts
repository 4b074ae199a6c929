import { explainTestHistory } from '../../support/checkers/explanations.js';

test.each<[string, string[]]>([
  [
    'causal-delivery/fail-causal',
    [
      'n3 delivered PAY t2 from n2 before PAY t1 from n1, on which it causally depends.',
      '  n1 sends PAY t1: 0',
      '  n2 delivers PAY t1 from n1: 3',
      '  n2 sends PAY t2: 4',
      '  n3 delivers PAY t2 from n2: 6',
      '  n3 delivers PAY t1 from n1: 8',
    ],
  ],
  [
    'causal-delivery/fail-causal-transitive',
    [
      'n3 delivered PAY t3 from n4 before PAY t1 from n1, on which it causally depends.',
      '  n1 sends PAY t1: 0',
      '  n2 delivers PAY t1 from n1: 3',
      '  n2 sends PAY t2, which carries the dependency: 4',
      '  n4 delivers PAY t2 from n2: 6',
      '  n4 sends PAY t3: 7',
      '  n3 delivers PAY t3 from n4: 9',
      '  n3 delivers PAY t1 from n1: 11',
    ],
  ],
  [
    'causal-delivery/fail-fifo',
    [
      'n2 delivered PAY t2 from n1 before PAY t1 from n1, which was sent first.',
      '  n1 sends PAY t1: 0',
      '  n1 sends PAY t2: 1',
      '  n2 delivers PAY t2 from n1: 4',
      '  n2 delivers PAY t1 from n1: 5',
    ],
  ],
  [
    'causal-delivery/fail-duplicate',
    [
      'n2 delivered PAY t1 from n1 to its application twice.',
      '  n1 sends PAY t1: 0',
      '  n2 delivers PAY t1 from n1: 4',
      '  n2 delivers PAY t1 from n1 again: 6',
    ],
  ],
  [
    'causal-delivery/fail-total',
    [
      'n3 delivered PAY t1 from n1 before PAY t2 from n2, but n2 delivered them in the opposite order.',
      '  n3 delivers PAY t1 from n1: 12',
      '  n3 delivers PAY t2 from n2: 13',
      '  n2 delivers PAY t2 from n2: 10',
      '  n2 delivers PAY t1 from n1: 11',
    ],
  ],
  [
    'causal-delivery/fail-total-cycle',
    [
      'n1 delivered PAY t1 from n1, but never PAY t3 from n3, which another node delivered before it.',
      '  n1 sends PAY t1: 0',
      '  n3 sends PAY t3: 4',
      '  PAY t3 from n3 reaches n1, which never delivers it: 10',
      '  n1 delivers PAY t1 from n1: 12',
      'n2 delivered PAY t2 from n2, but never PAY t1 from n1, which another node delivered before it.',
      '  n1 sends PAY t1: 0',
      '  n2 sends PAY t2: 2',
      '  PAY t1 from n1 reaches n2, which never delivers it: 6',
      '  n2 delivers PAY t2 from n2: 14',
      'n3 delivered PAY t3 from n3, but never PAY t2 from n2, which another node delivered before it.',
      '  n2 sends PAY t2: 2',
      '  n3 sends PAY t3: 4',
      '  PAY t2 from n2 reaches n3, which never delivers it: 9',
      '  n3 delivers PAY t3 from n3: 16',
      'the delivery orders of 3 nodes form a cycle, so no total order is consistent with all of them.',
      '  n3 delivers PAY t3 from n3: 16',
      '  n3 delivers PAY t1 from n1: 17',
      '  n2 delivers PAY t2 from n2: 14',
      '  n2 delivers PAY t3 from n3: 15',
      '  n1 delivers PAY t1 from n1: 12',
      '  n1 delivers PAY t2 from n2: 13',
    ],
  ],
  [
    'vector-clock/fail-missing',
    [
      "n1's M to n2 has no vector clock, but n1 reported one earlier.",
      '  n1 publishes with a vector clock: 0',
      '  n1 publishes without one: 1',
    ],
  ],
  [
    'vector-clock/fail-own-none',
    [
      "n1's M to n2 has 0 as the sender's own vector clock component. Expected at least 1, because sending ticks the clock.",
      "  n1's M to n2 has n1 = 0: 0",
    ],
  ],
  [
    'vector-clock/fail-own-restart',
    [
      "n2's own vector clock component did not increase: it went from 1 to 0.",
      '  n2\'s "step" event has n2 = 1: 2',
      '  n2 (incarnation 2)\'s "step" event has n2 = 0: 4',
    ],
  ],
  [
    'vector-clock/fail-too-little-only-neighbours',
    [
      'n2\'s "step" event has vector clock component n1 = 0. Expected at least 1, the highest value that the node had received.',
      "  n3's M to n2 has n1 = 1: 2",
      '  n2\'s "step" event has n1 = 0: 4',
    ],
  ],
  [
    'vector-clock/fail-too-much',
    [
      'n2\'s "step" event has vector clock component n1 = 2. Expected at most 1, the highest value that the node had received.',
      "  n1's M to n2 has n1 = 1: 0",
      '  n2\'s "step" event has n1 = 2: 3',
    ],
  ],
  [
    'vector-clock/fail-too-much-invented',
    [
      'n2\'s "step" event has vector clock component n1 = 2. Expected at most 1, the highest value that the node had received.',
      "  n1's M to n2 has n1 = 1: 0",
      '  n2\'s "step" event has n1 = 2: 2',
    ],
  ],
  [
    'vector-clock/fail-too-much-believed',
    [
      "n1's M to n2 has vector clock component n3 = 7. Expected at most 0, the highest value that the node had received.",
      "  n1's M to n2 has n3 = 7: 0",
    ],
  ],
  [
    'lamport-clock/fail-missing-clock-before-the-first',
    [
      "n1's M to n2 has no clock, but the spec requires one.",
      '  n1\'s M to n2 is published without an integer "clock" field: 0',
    ],
  ],
  [
    'lamport-clock/fail-program-order-event',
    [
      `n1's clock did not increase: n1's M to n2 has clock 5, and then n1's "enter" event has clock 5. Expected at least 6.`,
      "  n1's M to n2 has clock 5: 0",
      '  n1\'s "enter" event has clock 5 instead of at least 6: 1',
    ],
  ],
  [
    'lamport-clock/fail-program-order',
    [
      "n1's clock did not increase: n1's M to n2 has clock 5, and then n1's M to n2 has clock 4. Expected at least 6.",
      "  n1's M to n2 has clock 5: 0",
      "  n1's M to n2 has clock 4 instead of at least 6: 1",
    ],
  ],
  [
    'lamport-clock/fail-receive-reported-by-event',
    [
      'n2 consumed a message with clock 5 and then reported clock 1. Expected more than 5.',
      "  n1's M to n2 has clock 5: 0",
      '  n2 receives the message with clock 5: 1',
      '  n2\'s "receive" event has clock 1 instead of at least 6: 2',
    ],
  ],
  [
    'lamport-clock/fail-restart',
    [
      'n1 (incarnation 2) started with clock 1, but it had reported clock 5 before the restart.',
      '  n1 reports clock 5 before the restart: 1',
      '  n1 reports clock 1 after the restart: 4',
    ],
  ],
  [
    'hash-chain/fail-append-only',
    [
      'n1 appended a block at height 2, but its ledger already had one there.',
      '  n1 appends block 2: 1',
      '  n1 appends another block (c1-2) at the same height: 2',
    ],
  ],
  [
    'hash-chain/fail-genesis-height',
    [
      "n1's first block has height 2. A ledger must start at height 1 and link to the genesis hash.",
      '  n1 appends its first block (c2-1): 0',
    ],
  ],
  [
    'hash-chain/fail-height',
    ['n1 appended block 3, but the next height was 2.', '  n1 appends block 1: 0', '  n1 appends block 3 (c1-2): 1'],
  ],
  [
    'hash-chain/fail-link',
    [
      "n1's block 2 (c2-1) does not link to block 1 of the same ledger.",
      '  n1 appends block 1 with hash e0892440771eca46927d04dcb4b765c5e9671b1d150df5c10dea6c6ae450026d: 0',
      '  n1 appends block 2, which links to d1bbd894a8c85f7c4237c20ad0c8a9d585d01732d1c9500dc4888b66807d9f27: 1',
    ],
  ],
  [
    'recency/fail-latest',
    [
      'c2 read balance 10 for account a (version 0) at n2, which is stale. c1 had observed a newer version before the read began.',
      '  c1 observes a newer version: 1',
      '  c2 starts its read: 2',
      '  c2 receives balance 10 for account a (version 0): 3',
    ],
  ],
  [
    'recency/fail-own-writes',
    [
      'c1 read balance 10 for account a (version 0) at n2, which is stale. c1 had observed a newer version before the read began.',
      '  c1 observes a newer version: 1',
      '  c1 starts its read: 2',
      '  c1 receives balance 10 for account a (version 0): 3',
    ],
  ],
  [
    'progress/fail-silent',
    ['n1 did not reply to the final read of its balances.', "  the harness's request to n1 fails: timeout: 4"],
  ],
  [
    'progress/fail-unanswered',
    [
      'n1 never replied to c1\'s "balance" operation.',
      '  c1 invokes the operation: 0',
      '  c1 stops waiting (timeout), with no fault to explain the delay: 1',
    ],
  ],
  [
    'progress/fail-unanswered-open',
    [
      'n1 never replied to c1\'s "balance" operation.',
      '  c1 invokes the operation: 0',
      '  c1 stops waiting (the run ended), with no fault to explain the delay: 3',
    ],
  ],
  [
    'progress/fail-unsettled',
    [
      'the system did not settle in time after all faults healed. n1 sent ARE YOU THERE for c1-1 to n2 3 times.',
      '  all faults heal: 2',
      '  n1 sends ARE YOU THERE for c1-1 to n2 again: 5',
      '  the settle timeout expires: 6',
    ],
  ],
  [
    'serializability/fail-G-nonadjacent',
    [
      "5 transactions form a dependency cycle, so they have no valid order: c1's transaction 1 → c3's transaction 1 → c2's transaction 1 → c4's transaction 1 → ... → c1's transaction 1.",
      "  c1's transaction 1 must precede c3's transaction 1: the first appends 1 to x, and the second reads x as [1]: 5, 7",
      "  c3's transaction 1 must precede c2's transaction 1: the first reads y as an empty list before the second appends 1 to y, as a read by c4's transaction 1 shows: 6, 7, 8",
      "  c2's transaction 1 must precede c4's transaction 1: the first appends 1 to y, and the second reads y as [1]: 6, 8",
      "  c4's transaction 1 must precede c5's transaction 1: the first appends 1 to z, and the second reads z as [1]: 8, 9",
      "  c5's transaction 1 must precede c1's transaction 1: the first reads x as an empty list before the second appends 1 to x, as a read by c3's transaction 1 shows: 5, 7, 9",
    ],
  ],
  [
    'serializability/fail-G-single-session',
    [
      "c1's transaction 2 read x as an empty list, which is stale. c1's transaction 1 appended 1 to x earlier in the reader's session.",
      "  c1's transaction 2 must precede c1's transaction 1: the first reads x as an empty list before the second appends 1 to x: 1, 3",
      "  c1's transaction 1 must precede c1's transaction 2: one session runs them in this order: 1, 3",
    ],
  ],
  [
    'serializability/fail-G0',
    [
      "c1's transaction 1 must come both before and after c2's transaction 1. No order of the two explains the reads.",
      "  c1's transaction 1 must precede c2's transaction 1: the first appends 1 to x before the second appends 2 to x, as a read by c3's transaction 1 shows: 2, 3, 5",
      "  c2's transaction 1 must precede c1's transaction 1: the first appends 2 to y before the second appends 1 to y, as a read by c3's transaction 1 shows: 2, 3, 5",
    ],
  ],
  [
    'serializability/fail-G0-realtime',
    [
      "c2's transaction 1 must come both before and after c1's transaction 1. No order of the two explains the reads.",
      "  c2's transaction 1 must precede c1's transaction 1: the first appends 2 to x before the second appends 1 to x, as a read by c3's transaction 1 shows: 1, 3, 5",
      "  c1's transaction 1 must precede c2's transaction 1: the first completes before the second begins: 1, 2",
    ],
  ],
  [
    'serializability/fail-G1a',
    [
      "c2's transaction 1 read element 1, which an aborted transaction appended (key x).",
      "  c1's transaction 1 appends 1 to x, and aborts: 0",
      "  c2's transaction 1 reads x as [1]: 3",
    ],
  ],
  [
    'serializability/fail-G1c-registers',
    [
      "c1's transaction 1 and c2's transaction 1 each read the other's write (keys x and y), so neither can come first.",
      "  c1's transaction 1 must precede c2's transaction 1: the first writes x = 1, and the second reads x = 1: 2, 3",
      "  c2's transaction 1 must precede c1's transaction 1: the first writes y = 1, and the second reads y = 1: 2, 3",
    ],
  ],
  [
    'serializability/fail-dirty-update',
    [
      "c2's transaction 1 replaced version 1, which an aborted transaction wrote (key x).",
      "  c1's transaction 1 writes version 1 of x, and aborts: 0",
      "  c2's transaction 1 writes version 2 of x: 3",
    ],
  ],
  [
    'serializability/fail-fractured-read',
    [
      "c2's transaction 1 observed the write of x by c1's transaction 1, but missed the same transaction's write of y.",
      "  c1's transaction 1 must precede c2's transaction 1: the first appends 1 to x, and the second reads x as [1]: 2, 3",
      "  c2's transaction 1 must precede c1's transaction 1: the first reads y as an empty list before the second appends 1 to y: 2, 3",
    ],
  ],
  [
    'serializability/fail-long-fork',
    [
      "c3's transaction 1 observed the write of c1's transaction 1 but not the write of c2's transaction 1. c4's transaction 1 observed the opposite.",
      "  c1's transaction 1 must precede c3's transaction 1: the first appends 1 to x, and the second reads x as [1]: 4, 6",
      "  c3's transaction 1 must precede c2's transaction 1: the first reads y as an empty list before the second appends 1 to y, as a read by c4's transaction 1 shows: 5, 6, 7",
      "  c2's transaction 1 must precede c4's transaction 1: the first appends 1 to y, and the second reads y as [1]: 5, 7",
      "  c4's transaction 1 must precede c1's transaction 1: the first reads x as an empty list before the second appends 1 to x, as a read by c3's transaction 1 shows: 4, 6, 7",
    ],
  ],
  [
    'serializability/fail-lost-update',
    [
      "c1's transaction 1 and c2's transaction 1 both updated x, and neither observed the other's write.",
      "  c1's transaction 1 must precede c2's transaction 1: the first appends 1 to x before the second appends 2 to x, as a read by c3's transaction 1 shows: 2, 3, 5",
      "  c2's transaction 1 must precede c1's transaction 1: both write x, and the first reads x as an empty list before the second appends 1 to x: 2, 3, 5",
    ],
  ],
  [
    'serializability/fail-lost-update-unread',
    [
      "c1's transaction 1 and c2's transaction 1 both updated x, and neither observed the other's write.",
      "  c1's transaction 1 must precede c2's transaction 1: both write x, and the first reads x as [9] before the second appends 2 to x: 4, 5",
      "  c2's transaction 1 must precede c1's transaction 1: both write x, and the first reads x as [9] before the second appends 1 to x: 4, 5",
    ],
  ],
  [
    'serializability/fail-no-order',
    [
      "no order of these 15 transactions explains their reads: c1's transaction 1, c2's transaction 1, c3's transaction 1, c4's transaction 1 and 11 more.",
      '  the checker tries every order of these transactions, and none is valid: 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29',
    ],
  ],
  [
    'serializability/fail-non-repeatable-read',
    [
      "c2's transaction 1 read a key twice and observed different lists (key x).",
      "  c2's transaction 1 reads x as an empty list: 3",
      "  c2's transaction 1 reads x as [1]: 3",
    ],
  ],
  [
    'serializability/fail-write-skew',
    [
      "c1's transaction 1 and c2's transaction 1 each missed the other's write (keys x and y), so neither can come first.",
      "  c1's transaction 1 must precede c2's transaction 1: the first reads x as an empty list before the second appends 1 to x, as a read by c3's transaction 1 shows: 2, 3, 5",
      "  c2's transaction 1 must precede c1's transaction 1: the first reads y as an empty list before the second appends 1 to y, as a read by c3's transaction 1 shows: 2, 3, 5",
    ],
  ],
])('explains %s with the events that prove it', (name, expected) => {
  expect(explainTestHistory(name)).toEqual(expected);
});
