/**
 * The judgments of the comparison. Noise is a difference that runs without a race or a fault show too, and control runs find it. A
 * judgment is a decision that no experiment can make, such as that a refund cancels a surplus charge. Each spares some correct service,
 * and each may hide a bug. This is the whole list, and the reference is generated from it. A `rule` gives only the idea. The exact
 * conditions are with the code that applies it, mostly in this folder and in ../noise.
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
    rule: 'A surplus call to a stub is accepted if another call to that stub undoes it. That call must use a route that no serial run uses, identify the surplus call, and state no different amount',
    spares: 'The loser of a race refunds its charge',
    hides: 'An alert about the charge, sent to the same stub',
    note: 'a call on the named route was assumed to undo a surplus call, as a refund does (if it does not, the surplus call is a bug)',
  },
  'unexpected-call': {
    rule: 'A call to a route that no serial run uses is ignored, unless it seems to undo another call',
    spares: 'A new token is fetched after a crash',
    hides: 'A refund that does not name its charge',
    note: 'the named route was called, which no serial run does. The call was not compared',
  },
  'idempotent-call': {
    rule: 'Calls with the same `Idempotency-Key` count once. So do equal PUTs or DELETEs',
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
    rule: 'A counter in a small table is not compared if it hands out IDs in blocks',
    spares: 'An ORM reserves IDs in blocks',
    hides: 'A small table whose only change is wrong',
  },
  'number-gap': {
    rule: 'A counter in memory may skip numbers for new rows, but must not give one twice',
    spares: 'The loser of a race uses up `INV-2`',
    hides: 'A gap in invoice numbers',
  },
  tally: {
    rule: 'A count that a member keeps in memory and stores is not compared, unless a race loses an increment',
    spares: 'The position in a log of changes',
    hides: 'A count that a fault raises twice',
  },
  'correlation-id': {
    rule: 'After a fault or a retry, rows need not share an ID that is no primary key',
    spares: 'Each attempt has its own request ID',
    hides: 'A wrong reference between two lists',
  },
  'member-name': {
    rule: 'A value that is the name of a member equals the name of any other',
    spares: 'A job records which consumer has taken it',
    hides: 'A row that names the wrong owner',
  },
  'row-order': {
    rule: 'The order of rows, of the elements of a Redis list, of messages and of calls does not count',
    spares: 'Two requests append to one log in turns',
    hides: 'Events that are published in the wrong order',
  },
  'future-time': {
    rule: 'Times in the future may differ by up to five minutes',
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
    rule: 'A trial may have the rows that a restart appends by itself',
    spares: 'A start invalidates caches through a log',
    hides: 'A fee that each start records again',
  },
  'stream-duplicate': {
    rule: 'Equal messages in a stream count once',
    spares: 'An outbox publishes again after a crash',
    hides: 'A duplicate whose consumer does not run',
  },
  'needs-retry': {
    rule: 'After a fault or a timeout, a request may stay half done if sending it again completes it. Its client must not have got a rejection, such as 400, 409 or `ok: false`',
    spares: 'Idempotent writes without a transaction',
    hides: 'A client that never retries',
    note: 'a fault or a timeout left a request half done, and only sending it again completed it',
  },
  'attempt-trace': {
    rule: 'A failed request may leave a current time or an expiring count, if a retry still does all of the work. This does not apply to a request that normally writes only such values',
    spares: 'A last-seen time, or a rate limiter',
    hides: 'Paid credits in a key that expires',
    note: 'an attempt that failed left a time or an expiring count there, and a further attempt did all of the work (compare.strict: true fails that)',
  },
  visit: {
    rule: 'A record of only who called, from where and when is not compared, if some update writes it along with other data',
    spares: 'A log of addresses that is saved every few seconds',
    hides: 'A lost record of consent',
  },
  'lost-trace': {
    rule: 'A request may succeed although its write of an expiring count was lost, unless it normally writes only such values',
    spares: 'A rate limiter that fails open',
    hides: 'Lost credits in a key that expires',
    note: 'a request succeeded although it could not write an expiring count there (compare.strict: true fails that)',
  },
  'second-success': {
    rule: 'Two requests may both succeed where a serial run refuses one, if neither client gains anything, such as data, an ID or money',
    spares: 'Two cancellations, or two deletions',
    hides: 'Two winners of a prize that is only a flag, and that only the status announces',
    note: 'both requests succeeded where a serial run refuses one, but the state was right and neither client gained anything (compare.strict: true fails that)',
  },
  'back-to-back': {
    rule: 'Two requests may both succeed if they also do when one is sent right after the other',
    spares: 'A job can be cancelled until a consumer takes it',
    hides: 'A check that runs only in the background',
  },
  'during-work': {
    rule: "A reply may show that the other request's background work is unfinished",
    spares: 'A read shows an order as pending until a job has handled it',
    hides: 'A read between two writes of a job that belong in one transaction',
  },
  'lost-claim': {
    rule: 'A job whose conditional write changes nothing is taken to have given up, unless it makes all of its usual further writes',
    spares: 'A job marks itself as done, or logs that it has skipped the order',
    hides: 'A job that ships before its claim, or that ships anyway and only omits the mail',
  },
  'refusal-in-body': {
    rule: 'A reply below 400 is a refusal if it has an `errors`, `error` or `ok: false` that the request does not get alone',
    spares: 'GraphQL and JSON-RPC',
    hides: 'A success with a warning, whose write is lost',
  },
  'other-redirect': {
    rule: 'A redirect that differs from those of the serial runs may count as a refusal',
    spares: 'A form that redirects to an error page',
    hides: 'A lost write behind a second page of success',
  },
  'expired-lock': {
    rule: 'A request may end with a server error if it was held for long enough to lose a lock or its client',
    spares: 'The holder of an expired lock gives up',
    hides: 'A server error at that moment',
  },
  'leased-job': {
    rule: 'A trial with wrong data is undecided while a known job queue may still deliver its job',
    spares: 'A visibility timeout of an hour',
    hides: 'Nothing, because the run does not pass',
  },
  'left-job': {
    rule: 'If the data is right, a job may be left in a known job queue',
    spares: 'A sweep does the work of a job whose consumer has crashed',
    hides: 'A job that repeats its work an hour later',
    note: 'the data was right, but a job was left there, and what it would do if it ran was not tested',
  },
} as const satisfies Record<string, Judgment>;

export type JudgmentName = keyof typeof JUDGMENTS;
