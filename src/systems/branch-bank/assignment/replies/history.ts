import { normalizeAmount, parseMinorUnits } from '../../../assignments/decimal.js';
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

/** One answer as the output tells it. */
interface PrintedReply {
  line: number;
  interface: string | undefined;
  /** The branch that it says answered. */
  branch: number | undefined;
  result: 'applied' | 'refused' | undefined;
  balance: number | undefined;
  /** What stands where the balance should, if it is none. */
  invalidBalance: string | undefined;
}

/**
 * An output of phase 1 or 3, which tells each customer's answers in their order, as a history of operations, each done
 * before the next. In phase 1 customers come one after the other, and the bank comes to rest in between.
 */
export function historyFromBranchReplies(
  input: BankFile,
  values: readonly TolerantValue[],
  warn: (text: string) => void = () => {},
): string[] {
  const { phase, customers } = input;
  const opening = input.branches[0]!.balance;
  const ids = [...new Set(customers.map(({ id }) => id))];
  const isSingleRoamingCustomer = phase === 3 && ids.length === 1;
  const history = createBranchHistoryBuilder({
    branches: input.branches.map(({ id }) => id),
    customers: ids,
    initialBalance: opening,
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
  const sessions = ids.map((id) =>
    parsed
      .flatMap((entry) => (entry.id === id ? entry.requests : []))
      .map((request, i): CustomerRequest => ({ ...request, tx: `${request.customer}-${i + 1}` })),
  );
  if (sessions.length > 1)
    emitConcurrentSessions({ initialBalance: opening, branches: input.branches.length, sessions }, history);
  else emitSingleSession(sessions[0]!, opening, history);
  if (!isSingleRoamingCustomer) history.settle();
  return history.build();
}

/** One customer finds all that he has written, and nobody else writes. */
function emitSingleSession(session: readonly CustomerRequest[], opening: number, history: BranchHistoryBuilder): void {
  let balance = opening;
  for (const request of session) {
    const resultByFunds = balance + request.change >= 0 ? 'applied' : 'refused';
    const result = request.interface === 'deposit' ? 'applied' : (request.result ?? resultByFunds);
    if (result === 'applied') balance += request.change;
    emitCustomerRequest(request, request.interface === 'query' ? 'read' : result, history);
  }
}

/** Of a customer who is listed several times, the answers to this part of his events. */
function repliesFor(
  customer: BankFileCustomer,
  customers: readonly BankFileCustomer[],
  replies: readonly PrintedReply[],
): readonly PrintedReply[] {
  const parts = customers.filter(({ id }) => id === customer.id);
  const from = parts.slice(0, parts.indexOf(customer)).reduce((sum, { events }) => sum + events.length, 0);
  return parts.length === 1 ? replies : replies.slice(from, from + customer.events.length);
}

/** The answers of each customer, over all entries of the output. */
function collectReplies(
  input: BankFile,
  values: readonly TolerantValue[],
  { formatError: misprint }: BranchHistoryBuilder,
  warnings: Set<string>,
): Map<number, PrintedReply[]> {
  const replies = new Map<number, PrintedReply[]>(input.customers.map(({ id }) => [id, []]));
  for (const value of values) {
    const id = lookupNumber(value, 'id');
    const list = lookupList(value, 'recv') === undefined ? findReplyList(value) : undefined;
    const received = lookupList(value, 'recv') ?? list?.items;
    if (list !== undefined) warnings.add(`the answers stand under "${list.key}", where "recv" is expected`);
    const entry = lookupValue(value, 'recv');
    const customerReplies = id === undefined ? undefined : replies.get(id);
    if (customerReplies === undefined) {
      misprint(
        id === undefined
          ? 'an entry of the output has no id'
          : `the output tells of customer ${id}, who is not in the input`,
        value.line,
      );
    } else if (received !== undefined) {
      const parsed = received.map((item) => parseReply(item, input.decimals));
      // Some print the whole list again with each answer.
      if (repeatsEarlierReplies(customerReplies, parsed, expectedReplyCount(id!, input))) {
        warnings.add('answers are told again with those that follow them: the last list of each customer counts');
        customerReplies.length = 0;
      }
      customerReplies.push(...parsed);
    } else customerReplies.push(parseReply(entry ?? value, input.decimals));
  }
  return replies;
}

/** Under whatever name it stands. */
function findReplyList(value: TolerantValue): { key: string; items: readonly TolerantValue[] } | undefined {
  if (value.kind !== 'object') return undefined;
  const lists = value.fields.flatMap(({ key, value: field }) =>
    field.kind === 'array' ? [{ key, items: field.items }] : [],
  );
  return lists.find(
    ({ items }) => items.length > 0 && items.every((item) => lookupValue(item, 'interface') !== undefined),
  );
}

/** How many answers a customer gets. */
function expectedReplyCount(id: number, { customers }: BankFile): number {
  return customers.reduce((sum, customer) => sum + (customer.id === id ? customer.events.length : 0), 0);
}

/** Whether these answers are those before them and more, or the same again, though all have come. */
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

/** One answer for each event, in their order; where there are only as many as queries, they are theirs. */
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
    const noun = isBalancesOnly ? 'queries' : 'events';
    history.formatError(
      `the output has ${replies.length} answers for the ${repliedEvents.length} ${noun} of ${customer}`,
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
  { formatError: misprint, namingError: misspelt }: BranchHistoryBuilder,
): void {
  const { line } = reply;
  if (reply.branch !== undefined && reply.branch !== branch) {
    misprint(
      `${label} went to ${outputBranchName(branch)}; the output says that ${outputBranchName(reply.branch)} answered`,
      line,
    );
  }
  if (!isBalancesOnly && reply.interface !== name) {
    misspelt(`${label} is told as a ${reply.interface ?? 'nothing in particular'}`, line);
  }
  if (name === 'query' && reply.balance === undefined) {
    misprint(
      `${label} has no balance${reply.invalidBalance === undefined ? '' : `: found ${reply.invalidBalance}`}`,
      line,
    );
  }
  if (name === 'deposit' && reply.result === 'refused') {
    misprint(`${label} is told to have failed: a deposit always succeeds`, line);
  }
  if (name !== 'query' && reply.result === undefined)
    misspelt(`${label} has no result: expected success or fail`, line);
}
