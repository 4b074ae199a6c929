import { closedRecord } from '../../../src/support/closed-record.js';
import { isBlocking, OBLIGATION_KINDS, OBLIGATION_STATES, type Obligation } from './obligation.js';

/** The obligations of several runs, by `what`. */
export type MergedObligations = Record<string, Obligation>;

/** One run suffices to violate an obligation, or to meet it. An excuse in one run says nothing about the others. */
const PRECEDENCE: Readonly<Record<Obligation['state'], number>> = { excused: 0, open: 1, met: 2, violated: 3 };

/** The prefix keeps a user's text from being `__proto__`. */
const keyOf = ({ what }: Obligation) => `:${what}`;

function rankOf({ state, required, cause }: Obligation): number {
  // Of two that are open, the required one stays. No other run makes up for a defect.
  return PRECEDENCE[state] + (state === 'open' && required ? (cause === 'defect' ? 1.5 : 0.5) : 0);
}

/** Adds the obligations of further runs. Of equal ones the first stays, so merging in the order of the seeds is associative. */
export function mergeObligations(into: MergedObligations, from: readonly Obligation[] | MergedObligations): void {
  // A shard's file has its texts masked, but not its keys.
  const entries: [string, Obligation][] = Array.isArray(from)
    ? from.map((one) => [keyOf(one), one])
    : Object.entries(from);
  for (const [key, one] of entries) {
    const known = into[key];
    if (known === undefined || rankOf(one) > rankOf(known)) into[key] = one;
  }
}

/** Excuses what chance has left open in one run, if one of the `others` of its scenario has met it. */
export function excuseByOtherRuns(obligations: readonly Obligation[], others: MergedObligations): Obligation[] {
  return obligations.map((one) =>
    isBlocking(one) && one.cause === 'chance' && others[keyOf(one)]?.state === 'met'
      ? { ...one, state: 'excused', why: `only another seed shows that ${one.what}` }
      : one,
  );
}

const [TEXT, FLAG] = [{ type: 'string' }, { type: 'boolean' }];

/** Validates an obligation that comes from a shard or a worker. */
export const OBLIGATION_SCHEMA = closedRecord(
  {
    kind: { enum: [...OBLIGATION_KINDS] },
    what: TEXT,
    source: TEXT,
    state: { enum: [...OBLIGATION_STATES] },
    required: FLAG,
  },
  { why: TEXT, group: TEXT, cause: TEXT, isRequiredOnce: FLAG, isQuiet: FLAG, assumes: TEXT },
);
