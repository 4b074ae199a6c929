import { lookupNumber, lookupText } from '../json-fields.js';
import type { TolerantValue } from '../tolerant-json.js';

/** One event of a customer or a branch in a phase 2 output. */
export interface ListedClockEvent {
  request: number;
  clock: number;
  /** `deposit`, `withdraw` or `query`, without the `propagate_` prefix. */
  interface: string;
  isPropagation: boolean;
  role: ListedEventRole;
  /** The ID of the other process. For a customer's send, the customer's own ID. */
  partner: number;
  line: number | undefined;
}

/**
 * A customer sends a request, and a branch receives it; a branch sends it to a peer branch, and the peer receives it.
 */
export type ListedEventRole = 'request-send' | 'request-receive' | 'peer-send' | 'peer-receive';

type ReportBranchOutputError = (why: string, line?: number) => void;

const COMMENT =
  /^\W*(?:event[_ -]?)?(?:(sen[dt])|recv|rec(?:ei|ie)ved?)[_\s]+(from|to|by)[_\s]+(?:(customer|client)|branch|bank|server)[\s_#:-]*(\d+)\W*$/;
const ROLES: Record<string, ListedEventRole> = {
  'sent from customer': 'request-send',
  'recv from customer': 'request-receive',
  'sent to branch': 'peer-send',
  'recv from branch': 'peer-receive',
};

/** Returns a comment's meaning in the assignment's words, such as "recv from branch", or undefined if it has none. */
export function parseEventComment(comment: string): { form: string; partner: number } | undefined {
  const [matched, sent, direction, customer, partner] = COMMENT.exec(comment.toLowerCase()) ?? [];
  if (matched === undefined || (direction === 'by' && !(sent && customer))) return undefined;
  const form = `${sent ? 'sent' : 'recv'} ${direction === 'to' ? 'to' : 'from'} ${customer ? 'customer' : 'branch'}`;
  return { form, partner: Number(partner) };
}

/**
 * Parses one listed event. Reports an incomplete event and returns undefined for it. Accepts both "propagate" and
 * "propogate", and all common keys for the clock.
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
    return void reportError(`an event of ${owner} has clock ${clock}: expected a nonnegative integer`, line);
  }
  const parsed = parseEventComment(comment!);
  const role = parsed && ROLES[parsed.form];
  if (role === undefined) {
    const forms = Object.keys(ROLES).map((form) => `event_${form} N`);
    return void reportError(
      `an event of ${owner} has the comment "${comment}": expected one of ${forms.join(', ')}`,
      line,
    );
  }
  const [, prefix, operation] = /^(prop[oa]gate[_ ])?(.*)$/.exec(name!.toLowerCase().replaceAll(/\s+/g, ' '))!;
  const isPropagation = prefix !== undefined;
  if (isPropagation !== (role === 'peer-send' || role === 'peer-receive')) {
    const expected = isPropagation
      ? 'only messages between branches are propagations'
      : `expected propogate_${operation}`;
    reportNamingError(`the event "${comment}" of ${owner} has the interface ${name}: ${expected}`, line);
  }
  return {
    request: request!,
    clock: clock!,
    interface: operation!,
    isPropagation,
    role,
    partner: parsed!.partner,
    line,
  };
}
