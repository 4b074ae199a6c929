import { closedRecord } from '../../../src/support/data/closed-record.js';
import { isBlocking, isDefect, OBLIGATION_KINDS, OBLIGATION_STATES, type Obligation } from '../../base/obligation.js';

/** The obligations of several runs, by `what`. */
export type MergedObligations = Record<string, Obligation>;

/** The prefix keeps a user's text from being `__proto__`. */
const keyOf = ({ what }: Obligation) => `:${what}`;

/** One run suffices to violate an obligation or to meet it, but none makes up for a defect. An excuse covers only its own run. */
const PRECEDENCE = ['excused', 'open', 'blocking', 'met', 'defect', 'violated'];

function rankOf(one: Obligation): number {
  return PRECEDENCE.indexOf(isDefect(one) ? 'defect' : isBlocking(one) ? 'blocking' : one.state);
}

/** Adds the obligations of further runs. Of equal ones the first stays, so merging in the order of the seeds is associative. */
export function mergeObligations(into: MergedObligations, from: readonly Obligation[] | MergedObligations): void {
  // In a shard's file, `what` may be masked where its key is not.
  const entries: [string, Obligation][] = Array.isArray(from)
    ? from.map((one) => [keyOf(one), one])
    : Object.entries(from);
  for (const [key, one] of entries) {
    const known = into[key];
    if (known === undefined || rankOf(one) > rankOf(known)) into[key] = one;
  }
}

const TEXT = { type: 'string' };
const FLAG = { type: 'boolean' };

/** Validates an obligation that comes from a shard or a worker. */
export const OBLIGATION_SCHEMA = closedRecord(
  {
    kind: { enum: [...OBLIGATION_KINDS] },
    what: TEXT,
    source: TEXT,
    state: { enum: [...OBLIGATION_STATES] },
    required: FLAG,
  },
  {
    why: TEXT,
    group: TEXT,
    cause: TEXT,
    isRootCause: FLAG,
    isRequiredOnce: FLAG,
    isRequiredInSuite: FLAG,
    isQuiet: FLAG,
    assumes: TEXT,
  } satisfies Record<Exclude<keyof Obligation, 'kind' | 'what' | 'source' | 'state' | 'required'>, object>,
);
