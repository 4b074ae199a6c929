/**
 * The judgments of the comparison. Noise is a difference that runs without a race or a fault show too, and control runs find it. A
 * judgment is a decision that no experiment can make, such as that a refund cancels a surplus charge. Each spares some correct service,
 * and each may hide a bug. This is the whole list, and the reference is generated from it.
 */

export interface Judgment {
  /** What is accepted, as a sentence. */
  rule: string;
  /** The correct service that needs it. */
  spares: string;
  /** The bug that it may hide. */
  hides: string;
  /** What a report says if the judgment was needed. It follows the names of the operations. */
  note?: string;
}

export const JUDGMENTS = {
  compensated: {
    rule: 'A call on a route that no serial run uses takes back one surplus call on each route of its stub. It must name that call, and have the same amounts. If it names a call that is not surplus, by an ID or by repeating its fields, that is a finding',
    spares: 'The loser of a race refunds its charge',
    hides: 'An alert about the charge, sent to the same stub',
    note: 'a call on the named route was assumed to undo a surplus call, as a refund does (if it does not, the surplus call is a bug)',
  },
  'unexpected-call': {
    rule: 'Any other call on such a route is ignored',
    spares: 'A new token is fetched after a crash',
    hides: 'A refund that does not name its charge',
    note: 'the named route was called, which no serial run does. The call was not compared',
  },
  'idempotent-call': {
    rule: 'Calls on one route with one `Idempotency-Key`, as a header or a field, count once. So do equal PUTs or DELETEs',
    spares: 'A retried charge',
    hides: 'A provider that ignores the key',
  },
  'id-gap': {
    rule: 'An ID counter in a store may skip numbers',
    spares: 'A crash between `INCR` and the insertion',
    hides: 'A gap in keys that must have none',
    note: 'the named number gives new rows their IDs, so it may skip some and was not compared',
  },
  'id-block': {
    rule: 'A number in a table of at most two columns is not compared if it rises by ten or more, lies near the new keys, and no request raises it in every run',
    spares: 'An ORM reserves IDs in blocks',
    hides: 'A small table whose only change is wrong',
  },
  'number-gap': {
    rule: 'A counter in memory that numbers new rows may skip numbers, but a race must not store one twice',
    spares: 'The loser of a race uses up `INV-2`',
    hides: 'A gap in invoice numbers',
  },
  tally: {
    rule: 'A count in memory that rises by one and overwrites itself is not compared, unless a race advances it less than a serial run does, or an operation has `retries`',
    spares: 'The position in a log of changes',
    hides: 'A count that a fault raises twice',
  },
  'correlation-id': {
    rule: 'After a fault, or after a request was sent again, rows need not share an ID that is the key of none of them',
    spares: 'Each attempt has its own request ID',
    hides: 'A wrong reference between two lists',
  },
  'member-name': {
    rule: 'A value that is the name of a member equals the name of any other',
    spares: 'A job records which worker has taken it',
    hides: 'A row that names the wrong owner',
  },
  'row-order': {
    rule: 'The order of rows, of the elements of a Redis list, of messages and of calls does not count',
    spares: 'Two requests append to one log in turns',
    hides: 'Events that are published in the wrong order',
  },
  'future-time': {
    rule: "Times in the future are equal if their distances from their trials' starts differ by at most five minutes",
    spares: 'A retry renews a subscription a minute later',
    hides: 'A lost extension by a few minutes',
  },
  'missing-cache-entry': {
    rule: 'A key that only reads add may be missing',
    spares: 'An update evicts an entry that a read has just added',
    hides: 'A read loses data that it should store',
  },
  'skip-locked': {
    rule: 'A statement with `SKIP LOCKED` may choose another row',
    spares: 'Two buyers take any free seat',
    hides: 'A queue that must keep its order',
  },
  'start-entry': {
    rule: 'A trial may have the rows that a restart without a request appends to a table, if requests only append other rows to it',
    spares: 'A start invalidates caches through a log',
    hides: 'A fee that each start records again',
  },
  'stream-duplicate': {
    rule: 'Equal messages in a stream count once',
    spares: 'An outbox publishes again after a crash',
    hides: 'A duplicate whose consumer does not run',
  },
  'needs-retry': {
    rule: 'After a fault or a timeout, a request may stay half done if sending it again completes it',
    spares: 'Idempotent steps without a transaction',
    hides: 'A client that never retries',
    note: 'a fault or a timeout left a request half done, and only sending it again completed it',
  },
  'attempt-trace': {
    rule: 'A failed attempt may leave the current time in an existing row, or add a count or an entry to a key that expires, if a further attempt does all of the work. The request must also write something else',
    spares: 'A last-seen time, or a rate limiter',
    hides: 'Paid credits in a key that expires',
    note: 'an attempt that failed left a time or an expiring count there, and a further attempt did all of the work (compare.strict: true fails that)',
  },
  visit: {
    rule: "A row or a change with only the client's address, past times and values from `given` is not compared, if the request also writes something else",
    spares: 'A log of addresses that is saved every few seconds',
    hides: 'A lost record of consent',
  },
  'lost-trace': {
    rule: 'A request may succeed although its count or entry in a key that expires was lost, if it was waiting for that write',
    spares: 'A rate limiter that fails open',
    hides: 'Lost credits in a key that expires',
    note: 'a request succeeded although it could not write an expiring count there (compare.strict: true fails that)',
  },
  'second-success': {
    rule: 'Two equal requests may both succeed where a serial run refuses one, if their replies have no data, and neither changes a number or stores a generated value or one from `given`. If every refusal is "not found", any two may, unless each gets an ID of its own or the deleted data, or one changes a number',
    spares: 'Two cancellations, or two deletions',
    hides: 'Two winners of a prize that is only a flag, and that only the status announces',
    note: 'both requests succeeded where a serial run refuses one, but the state was right and neither client gained anything (compare.strict: true fails that)',
  },
  'back-to-back': {
    rule: 'Both may also succeed if they do so one right after the other',
    spares: 'A job can be cancelled until a worker takes it',
    hides: 'A check that runs only in the background',
  },
  'during-work': {
    rule: "A race may get the replies of a run in which the second request follows the first one's reply, while its background work is held before a write",
    spares: 'A read shows an order as pending until a job has handled it',
    hides: 'A read between two writes of a job that belong in one transaction',
  },
  'lost-claim': {
    rule: 'A job whose conditional write changes nothing has given up if it then omits a usual write, inserts other values, or only updates what it or its request has written before',
    spares: 'A job marks itself as done, or logs that it has skipped the order',
    hides: 'A job that ships before its claim, or that ships anyway and only omits the mail',
  },
  'refusal-in-body': {
    rule: 'A reply below 400 is a refusal if it has `errors`, `error` or `ok: false`, and the request has none of them when it runs alone',
    spares: 'GraphQL and JSON-RPC',
    hides: 'A success with a warning, whose write is lost',
  },
  'other-redirect': {
    rule: 'A redirect is a refusal if its `Location` or its body is not that of a serial run, unless the state agrees with a success',
    spares: 'A form that redirects to an error page',
    hides: 'A lost write behind a second page of success',
  },
  'expired-lock': {
    rule: 'If a hold may have outlasted a lock or the clients, a request may end with a server error',
    spares: 'The holder of an expired lock gives up',
    hides: 'A server error at that moment',
  },
  'leased-job': {
    rule: 'A trial with wrong data is undecided while a known job queue holds its job for redelivery',
    spares: 'A visibility timeout of an hour',
    hides: 'Nothing, because the run does not pass',
  },
  'left-job': {
    rule: 'If the data is right, a job may be dead, or may still be in a known job queue after `limits.patience`',
    spares: 'A sweep does the work of a job whose worker has crashed',
    hides: 'A job that repeats its work an hour later',
    note: 'the data was right, but a job was left there, and what it would do if it ran was not tested',
  },
} as const satisfies Record<string, Judgment>;

export type JudgmentName = keyof typeof JUDGMENTS;
