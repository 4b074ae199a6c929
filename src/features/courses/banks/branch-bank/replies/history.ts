import { JOINT_ACCOUNT } from '../../../../../banks/branch-bank/config.js';
import type { PrintedDisagreement } from '../../../../../history/printed-damage.js';
import { createDamageFinder } from '../../common/damage-finder.js';
import { normalizeAmount, parseMinorUnits } from '../../common/decimal.js';
import type { BankFile, BankFileCustomer, BankFileEvent } from '../bank-file.js';
import {
  type BranchHistoryBuilder,
  createBranchHistoryBuilder,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import { lookupList, lookupNumber, lookupText } from '../json-fields.js';
import { describeTolerantValue, lookupValue, type TolerantValue } from '../tolerant-json.js';
import type { CustomerRequest } from './customer-request.js';
import { emitConcurrentSessions, emitCustomerRequest } from './emit-sessions.js';

/** One reply in the output. */
interface PrintedReply {
  line: number;
  interface: string | undefined;
  /** The branch that replied, according to the output. */
  branch: number | undefined;
  result: 'applied' | 'refused' | undefined;
  balance: number | undefined;
  /** The printed balance, if it is not a valid amount. */
  invalidBalance: string | undefined;
}

/**
 * Builds a history of sequential operations from a phase 1 or phase 3 output, which lists each customer's replies in
 * order. In phase 1 customers run one after another, and the system settles in between.
 */
export function historyFromBranchReplies(
  input: BankFile,
  values: readonly TolerantValue[],
  warn: (text: string) => void = () => {},
): string[] {
  const { phase, customers } = input;
  const initialBalance = input.branches[0]!.balance;
  const ids = [...new Set(customers.map(({ id }) => id))];
  const isSingleRoamingCustomer = phase === 3 && ids.length === 1;
  const history = createBranchHistoryBuilder(input, {
    checks: [
      { name: 'money-conservation', options: {}, named: true },
      { name: 'read-your-writes', options: {}, named: false },
      { name: 'protocol', options: {}, named: false },
    ],
  });
  const warnings = new Set<string>();
  const replies = collectReplies(input, values, history, warnings);
  for (const warning of warnings) warn(warning);
  const parsed = customers.map((customer) => ({
    id: customer.id,
    requests: matchReplies(customer, repliesFor(customer, customers, replies.get(customer.id) ?? []), input, history),
  }));
  const entries = Map.groupBy(parsed, ({ id }) => id);
  const sessions = ids.map((id) =>
    entries
      .get(id)!
      .flatMap(({ requests }) => requests)
      .map((request, i): CustomerRequest => ({ ...request, tx: `${request.customer}-${i + 1}` })),
  );
  if (sessions.length > 1) {
    const likelyOrders = findLikelyOrders(input, ids, sessions);
    emitConcurrentSessions({ initialBalance, branches: input.branches.length, sessions, likelyOrders }, history);
  } else emitSingleSession(sessions[0]!, initialBalance, history);
  if (!isSingleRoamingCustomer) history.settle();
  return history.build({ disagreement: findDisagreement(sessions) });
}

/**
 * A branch may lag behind the writes of other customers. So branches must agree only between consecutive queries of a
 * customer who is the only one that writes.
 */
function findDisagreement(sessions: readonly (readonly CustomerRequest[])[]): PrintedDisagreement | undefined {
  const writers = sessions.filter((session) => session.some((request) => request.interface !== 'query'));
  if (writers.length > 1) return undefined;
  const damage = createDamageFinder(() => 0, String);
  for (const { interface: name, at, balance, line } of writers[0] ?? sessions.flat()) {
    if (name !== 'query') damage.reset();
    else if (balance !== undefined) damage.addBalance({ account: JOINT_ACCOUNT, balance, line: line!, replica: at });
  }
  return damage.finish().disagreement;
}

/** Returns the order of the input, the order of the output, and the order of the event IDs, as session indexes. */
function findLikelyOrders(
  { customers }: BankFile,
  ids: readonly number[],
  sessions: readonly (readonly CustomerRequest[])[],
): number[][] {
  const sessionOf = new Map(ids.map((id, session) => [id, session]));
  const listed = customers.flatMap(({ id, events }) =>
    events.map((event) => ({ session: sessionOf.get(id)!, rank: Number(event.id ?? 0) })),
  );
  const printed = sessions.flatMap((requests, session) => requests.map(({ line = 0 }) => ({ session, rank: line })));
  const sorted = [printed, listed].map((requests) => requests.toSorted((a, b) => a.rank - b.rank));
  return [listed, ...sorted].map((requests) => requests.map(({ session }) => session));
}

/** With a single customer there are no other writers, and every request sees all earlier writes. */
function emitSingleSession(
  session: readonly CustomerRequest[],
  initialBalance: number,
  history: BranchHistoryBuilder,
): void {
  let balance = initialBalance;
  for (const request of session) {
    const resultByFunds = balance + request.change >= 0 ? 'applied' : 'refused';
    const result = request.interface === 'deposit' ? 'applied' : (request.result ?? resultByFunds);
    if (result === 'applied') balance += request.change;
    emitCustomerRequest(request, request.interface === 'query' ? 'read' : result, history);
  }
}

/** If the input lists a customer several times, returns the replies that belong to this entry's events. */
function repliesFor(
  customer: BankFileCustomer,
  customers: readonly BankFileCustomer[],
  replies: readonly PrintedReply[],
): readonly PrintedReply[] {
  const parts = customers.filter(({ id }) => id === customer.id);
  const from = parts.slice(0, parts.indexOf(customer)).reduce((sum, { events }) => sum + events.length, 0);
  return parts.length === 1 ? replies : replies.slice(from, from + customer.events.length);
}

/** Collects each customer's replies from all entries of the output. */
function collectReplies(
  input: BankFile,
  values: readonly TolerantValue[],
  { reportError }: BranchHistoryBuilder,
  warnings: Set<string>,
): Map<number, PrintedReply[]> {
  const replies = new Map<number, PrintedReply[]>(input.customers.map(({ id }) => [id, []]));
  for (const value of values) {
    const id = lookupNumber(value, 'id');
    const list = lookupList(value, 'recv') === undefined ? findReplyList(value) : undefined;
    const received = lookupList(value, 'recv') ?? list?.items;
    if (list !== undefined) warnings.add(`read the replies from "${list.key}"; the expected key is "recv"`);
    const entry = lookupValue(value, 'recv');
    const customerReplies = id === undefined ? undefined : replies.get(id);
    if (customerReplies === undefined) {
      reportError(
        id === undefined ? 'an output entry has no id' : `the output lists customer ${id}, which is not in the input`,
        value.line,
      );
    } else if (received !== undefined) {
      const parsed = received.map((item) => parseReply(item, input.decimals));
      // Some programs print the whole list again after each reply.
      if (repeatsEarlierReplies(customerReplies, parsed, expectedReplyCount(id!, input))) {
        warnings.add("the output repeats earlier replies with each new one; only each customer's last list is used");
        customerReplies.length = 0;
      }
      customerReplies.push(...parsed);
    } else customerReplies.push(parseReply(entry ?? value, input.decimals));
  }
  return replies;
}

/** Finds a list of replies under any key. */
function findReplyList(value: TolerantValue): { key: string; items: readonly TolerantValue[] } | undefined {
  if (value.kind !== 'object') return undefined;
  const lists = value.fields.flatMap(({ key, value: field }) =>
    field.kind === 'array' ? [{ key, items: field.items }] : [],
  );
  return lists.find(
    ({ items }) => items.length > 0 && items.every((item) => lookupValue(item, 'interface') !== undefined),
  );
}

function expectedReplyCount(id: number, { customers }: BankFile): number {
  return customers.reduce((sum, customer) => sum + (customer.id === id ? customer.events.length : 0), 0);
}

/**
 * Whether `current` repeats `previous`: it extends that list, or it is equal and both together would be too many
 * replies.
 */
function repeatsEarlierReplies(
  previous: readonly PrintedReply[],
  current: readonly PrintedReply[],
  expectedCount: number,
): boolean {
  const fingerprint = ({ line: _, ...reply }: PrintedReply) => JSON.stringify(reply);
  const isLonger =
    current.length > previous.length ||
    (current.length === previous.length && previous.length + current.length > expectedCount);
  return (
    previous.length > 0 && isLonger && previous.every((earlier, i) => fingerprint(earlier) === fingerprint(current[i]!))
  );
}

const SUCCEEDED = /^(succ|ok|done|true|applied|completed)/;
const REFUSED = /^(fail|false|refused|rejected|denied|error|insufficient)/;

function parseReply(value: TolerantValue, decimals: number): PrintedReply {
  const money = lookupValue(value, 'balance', 'money', 'amount');
  const units =
    money?.kind === 'number' || money?.kind === 'string'
      ? parseMinorUnits(normalizeAmount(money.text), decimals)
      : undefined;
  const status = lookupValue(value, 'result', 'status');
  const word = status?.kind === 'string' || status?.kind === 'word' ? status.text.trim().toLowerCase() : '';
  return {
    line: value.line,
    interface: lookupText(value, 'interface')?.toLowerCase(),
    branch: lookupNumber(value, 'branch', 'dest'),
    result: SUCCEEDED.test(word) ? 'applied' : REFUSED.test(word) ? 'refused' : undefined,
    balance: units,
    invalidBalance: money !== undefined && units === undefined ? describeTolerantValue(money) : undefined,
  };
}

/**
 * Matches replies to events in order. If no reply has an `interface`, the output lists only balances, which belong to
 * the queries.
 */
function matchReplies(
  { id, events }: BankFileCustomer,
  replies: readonly PrintedReply[],
  { branches }: BankFile,
  history: BranchHistoryBuilder,
): Omit<CustomerRequest, 'tx'>[] {
  const customer = outputCustomerName(id);
  const isBalancesOnly = replies.length > 0 && replies.every((reply) => reply.interface === undefined);
  const repliedEvents = isBalancesOnly ? events.filter((event) => event.interface === 'query') : events;
  if (repliedEvents.length !== replies.length) {
    const found = replies.length;
    const expected = repliedEvents.length;
    const [singular, plural] = isBalancesOnly ? ['query', 'queries'] : ['event', 'events'];
    history.reportError(
      `the output has ${found} ${found === 1 ? 'reply' : 'replies'} for the ${expected} ${expected === 1 ? singular : plural} of ${customer}`,
      replies.at(-1)?.line,
    );
  }
  const byEvent = new Map(repliedEvents.map((event, i) => [event, replies[i]]));
  return events.map((event) => {
    const { interface: name, amount = 0, branch } = event;
    const reply = byEvent.get(event);
    const label = `${customer}'s ${name}${event.id === undefined ? '' : ` (event ${event.id})`}`;
    if (reply !== undefined) checkReplyFormat(label, event, reply, isBalancesOnly, history);
    return {
      customer,
      branch: branches.findIndex((candidate) => candidate.id === branch),
      at: outputBranchName(branch),
      interface: name,
      change: name === 'withdraw' ? -amount : amount,
      hasReply: reply !== undefined || isBalancesOnly,
      result: name === 'withdraw' ? reply?.result : undefined,
      balance: name === 'query' ? reply?.balance : undefined,
      line: reply?.line,
    };
  });
}

function checkReplyFormat(
  label: string,
  { interface: name, branch }: BankFileEvent,
  reply: PrintedReply,
  isBalancesOnly: boolean,
  { reportError, reportMisnamed }: BranchHistoryBuilder,
): void {
  const { line } = reply;
  if (reply.branch !== undefined && reply.branch !== branch) {
    reportError(
      `${label} was sent to ${outputBranchName(branch)}, but the output shows a reply from ${outputBranchName(reply.branch)}`,
      line,
    );
  }
  if (!isBalancesOnly && reply.interface !== name) {
    reportMisnamed(
      `${label} is listed with ${reply.interface === undefined ? 'no interface' : `the interface "${reply.interface}"`}`,
      line,
    );
  }
  if (name === 'query' && reply.balance === undefined) {
    reportError(
      `${label} has no valid balance${reply.invalidBalance === undefined ? '' : `: found ${reply.invalidBalance}`}`,
      line,
    );
  }
  if (name === 'deposit' && reply.result === 'refused') {
    reportError(`${label} is listed as failed, but a deposit always succeeds`, line);
  }
  if (name !== 'query' && reply.result === undefined)
    reportMisnamed(`${label} has no result: expected success or fail`, line);
}
