/** How much evidence the obligations need. A lower value leaves more correct runs undecided, and a higher one passes more faulty runs. */

/** Something that did not happen in fewer attempts, or went wrong fewer times, may be bad luck. */
export const MIN_ATTEMPTS = 10;

/** Timeouts that add up to this many ns count like MIN_ATTEMPTS failures, which take about as long with the default timeout. */
export const LONG_SILENCE = 30e9;

/** Fewer failures prove nothing, because a request may be what makes a system notice its state and recover. */
export const MIN_RECOVERY_ATTEMPTS = 3;

/** An election or a stall may lose requests once or twice, but not this often between two faults. */
export const MIN_LOSS_OCCASIONS = 3;

/** Fewer failures than MIN_ATTEMPTS suffice if another node has just served the same kind of request. */
export const MIN_FAILURES_OF_KIND = 4;

/** If only the leader of five nodes serves, so many random requests all miss it about once in a thousand times. */
export const MIN_FAILURES_IN_A_ROW = 30;

/** Overload may hit the same key twice, but seldom this often without once letting a retry through. */
export const MIN_REPEATS_AT_KEY = 3;

/** One node that turns requests away may be broken. If this many do so alike, that is taken for their design. */
export const MIN_SIMILAR_FOLLOWERS = 2;

/** A handful of answers suffices for a short scenario, but not for one that asked for twenty times as many. */
export const MIN_ANSWERED_SHARE = 0.05;

/** For so many ns after a fault, real servers still hold elections, and their pools still hand out broken connections. */
export const BRIEF_RECOVERY = 10e9;

/** Failures that span this share of `limits.patience` have outlasted it. A calm phase spends some of it before its first request. */
export const MIN_PATIENCE_SHARE = 0.5;

/** A few failures just after a fault are normal, as during an election. An outage counts if it meets one of these. */
export const NOTABLE_OUTAGES = [
  { attempts: MIN_ATTEMPTS, ns: 1e9 },
  { attempts: 2, ns: 5e9 },
];

/** A reply that took this share of the timeout, with no fault to explain that, has waited in a queue. */
export const SLOW_REPLY_SHARE = 0.25;
