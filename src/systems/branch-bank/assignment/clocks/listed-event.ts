import { lookupNumber, lookupText } from '../json-fields.js';
import type { TolerantValue } from '../tolerant-json.js';

/** One event of a customer or a branch, as a phase-2 output lists it. */
export interface ListedClockEvent {
  request: number;
  clock: number;
  /** `deposit`, `withdraw` or `query`, with what marks a propagation taken off. */
  interface: string;
  isPropagation: boolean;
  role: ListedEventRole;
  /** The other side, as its number; of `asks` the customer itself. */
  partner: number;
  line: number | undefined;
}

/** Whose event: a customer asks; a branch hears a customer, sends to a branch, hears a branch. */
export type ListedEventRole = 'asks' | 'hears customer' | 'sends' | 'hears branch';

export type ReportBranchOutputError = (why: string, line?: number) => void;

const COMMENT = /^event_(sent|recv)\s+(from|to)\s+(customer|branch)\s+(\d+)$/;
const ROLES: Record<string, ListedEventRole> = {
  'sent from customer': 'asks',
  'recv from customer': 'hears customer',
  'sent to branch': 'sends',
  'recv from branch': 'hears branch',
};

/**
 * Reads one listed event; what it lacks is complained of, and it is left out. Both spellings of "propagate" are right,
 * and so is the clock by any of the names under which it goes round.
 */
export function parseListedEvent(
  value: TolerantValue,
  owner: string,
  reportError: ReportBranchOutputError,
  reportNamingError: ReportBranchOutputError,
): ListedClockEvent | undefined {
  const { line } = value;
  const request = lookupNumber(value, 'customer-request-id');
  const clock = lookupNumber(value, 'logical_clock', 'logical-clock', 'logical clock', 'logical time', 'clock');
  const name = lookupText(value, 'interface');
  const comment = lookupText(value, 'comment');
  const fields = { 'customer-request-id': request, logical_clock: clock, interface: name, comment };
  const missing = Object.entries(fields).find(([, found]) => found === undefined)?.[0];
  if (missing !== undefined) return void reportError(`an event of ${owner} has no ${missing}`, line);
  if (!Number.isSafeInteger(clock) || clock! < 0) {
    return void reportError(`an event of ${owner} has clock ${clock}: expected a whole number from 0 on`, line);
  }
  const match = COMMENT.exec(comment!.toLowerCase());
  const role = match === null ? undefined : ROLES[`${match[1]} ${match[2]} ${match[3]}`];
  if (role === undefined) {
    const forms = Object.keys(ROLES).map((form) => `event_${form} N`);
    return void reportError(`the comment "${comment}" of ${owner} is none of: ${forms.join(', ')}`, line);
  }
  const [, prefix, operation] = /^(prop[oa]gate[_ ])?(.*)$/.exec(name!.toLowerCase().replaceAll(/\s+/g, ' '))!;
  const isPropagation = prefix !== undefined;
  if (isPropagation !== (role === 'sends' || role === 'hears branch')) {
    const expected = isPropagation
      ? 'only messages between branches are propagations'
      : `expected propogate_${operation}`;
    reportNamingError(`"${comment}" of ${owner} is listed as ${name}: ${expected}`, line);
  }
  return {
    request: request!,
    clock: clock!,
    interface: operation!,
    isPropagation,
    role,
    partner: Number(match![4]),
    line,
  };
}
