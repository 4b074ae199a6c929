import type { CheckRequest } from '../../../../history/header.js';
import { AssignmentInputError } from '../../../system.js';
import type { BankFile } from '../bank-file.js';
import {
  type BranchHistoryBuilder,
  createBranchHistoryBuilder,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import type { TolerantValue } from '../tolerant-json.js';
import { type ClockEventLists, readClockEventLists } from './event-lists.js';
import { type BranchInputRequest, interleaveEventLists } from './interleave.js';
import type { ListedClockEvent } from './listed-event.js';

/**
 * Nothing in an output of clocks tells a balance; whether a withdrawal can have been done follows all the same. Of an
 * input without writes nothing can be done twice.
 */
export function checksForClockOutput(requests: ReadonlyMap<number, BranchInputRequest>): CheckRequest[] {
  const hasWrites = [...requests.values()].some(({ change }) => change !== 0);
  return [
    { name: 'lamport-clock', options: {}, named: true },
    { name: 'exactly-once', options: {}, named: hasWrites },
    { name: 'money-conservation', options: {}, named: false },
    { name: 'protocol', options: {}, named: false },
  ];
}

/**
 * A phase-2 output, which lists the events of customers and branches with their Lamport clocks, as a history: messages,
 * receipts with their clocks, and the writes that each branch must have applied by then.
 */
export function historyFromClockLists(
  input: BankFile,
  inputName: string,
  values: readonly TolerantValue[],
  outputName: string,
): string[] {
  const requests = indexInputRequests(input, inputName);
  const branches = input.branches.map(({ id }) => id);
  const customers = input.customers.map(({ id }) => id);
  const history = createBranchHistoryBuilder({
    branches,
    customers,
    initialBalance: input.branches[0]!.balance,
    checks: checksForClockOutput(requests),
  });
  const lists = readClockEventLists(values, new Set(branches), new Set(customers), requests, history);
  if (lists.customers.size === 0 || lists.branches.size === 0) {
    const missing = lists.branches.size === 0 ? 'branches' : 'customers';
    const why = `the events of ${missing} are not there: give all files of the output, --output customers.json branches.json events.json`;
    throw new AssignmentInputError(outputName, 1, why);
  }
  for (const [branch, events] of lists.branches)
    checkFunds(branch, events, requests, input.branches[0]!.balance, history);
  reportMissingBranches(branches, new Set(lists.branches.keys()), requests, history);
  checkCompleteness(lists, requests, history);
  if (lists.all !== undefined) checkCombinedList(lists, lists.all, history);
  for (const branch of lists.branches.keys()) history.markListed(outputBranchName(branch));
  interleaveEventLists(lists, requests, history);
  history.settle();
  return history.build();
}

/** By number, what the input asks for. */
export function indexInputRequests(input: BankFile, inputName: string): Map<number, BranchInputRequest> {
  const requests = new Map<number, BranchInputRequest>();
  for (const { id: customer, events } of input.customers) {
    for (const { id, line, branch, interface: name, amount = 0 } of events) {
      if (requests.has(id!))
        throw new AssignmentInputError(
          inputName,
          line,
          `request ${id} stands in this file twice: expected numbers of their own`,
        );
      const change = name === 'deposit' ? amount : -amount;
      requests.set(id!, { customer, branch, interface: name, change: name === 'query' ? 0 : change });
    }
  }
  return requests;
}

/** A deposit reaches every branch: one without any event has been left out. */
export function reportMissingBranches(
  branches: readonly number[],
  listed: ReadonlySet<number>,
  requests: ReadonlyMap<number, BranchInputRequest>,
  { formatError: misprint }: BranchHistoryBuilder,
): void {
  if (![...requests.values()].some(({ change }) => change > 0)) return;
  for (const branch of branches)
    if (!listed.has(branch)) misprint(`the output has no events of ${outputBranchName(branch)}`);
}

/** Every request is asked once by its customer and heard once by its branch; labels tell the truth. Queries may be left out. */
function checkCompleteness(
  { customers, branches }: ClockEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
  { formatError: misprint }: BranchHistoryBuilder,
): void {
  for (const [request, { customer, branch, interface: name }] of requests) {
    const sent = (customers.get(customer) ?? []).filter((event) => event.request === request);
    const received = (branches.get(branch) ?? []).filter(
      (event) => event.request === request && event.role === 'hears customer',
    );
    if (name === 'query' && sent.length === 0 && received.length === 0) continue;
    if (sent.length !== 1)
      misprint(
        `${outputCustomerName(customer)} lists request ${request} ${formatCount(sent.length)}: expected once`,
        sent[1]?.line,
      );
    if (received.length !== 1) {
      misprint(
        `${outputBranchName(branch)} lists the receipt of request ${request} ${formatCount(received.length)}: expected once`,
        received[1]?.line,
      );
    }
  }
  for (const [customer, events] of customers) {
    for (const { request, line, partner } of events) {
      if (requests.get(request)!.customer !== customer || partner !== customer) {
        misprint(
          `${outputCustomerName(customer)} lists request ${request} of ${outputCustomerName(requests.get(request)!.customer)} as sent by ${outputCustomerName(partner)}`,
          line,
        );
      }
    }
  }
  for (const [branch, events] of branches) {
    checkOrder(branch, events, misprint);
    for (const event of events) checkLabel(branch, event, requests.get(event.request)!, misprint);
  }
}

/**
 * A withdrawal that was passed on has been covered at some moment between its receipt and its first sending: by the
 * money at the start and all that the branch had heard of by then. Others of its own that were not passed on yet may come
 * after it, so they are left out: what is refused cannot be explained at all.
 */
function checkFunds(
  branch: number,
  events: readonly ListedClockEvent[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  initialBalance: number,
  { formatError: misprint }: BranchHistoryBuilder,
): void {
  let balance = initialBalance;
  /** What each withdrawal that is not passed on yet found at most. */
  const maxBalances = new Map<number, number>();
  const updateMaxBalances = () => {
    for (const [request, before] of maxBalances) maxBalances.set(request, Math.max(before, balance));
  };
  for (const { role, request, line } of events) {
    const { branch: origin, change } = requests.get(request)!;
    if (role === 'hears customer' && change > 0) balance += change;
    if (role === 'hears branch' && origin !== branch) balance += change;
    if (role === 'hears customer' && change < 0) maxBalances.set(request, balance);
    updateMaxBalances();
    if (role !== 'sends' || !maxBalances.has(request)) continue;
    if (maxBalances.get(request)! + change < 0) {
      const why = `although it held ${maxBalances.get(request)} at most by what it lists before that`;
      misprint(`${outputBranchName(branch)} passes on the withdrawal of request ${request} (${-change}), ${why}`, line);
    }
    maxBalances.delete(request);
    balance += change;
  }
}

/** A branch hears a request before it sends it on. */
function checkOrder(
  branch: number,
  events: readonly ListedClockEvent[],
  misprint: BranchHistoryBuilder['formatError'],
): void {
  const received = new Set<number>();
  const reported = new Set<number>();
  for (const { role, request, line } of events) {
    if (role === 'hears customer') received.add(request);
    if (role !== 'sends' || received.has(request) || reported.has(request)) continue;
    reported.add(request);
    misprint(`${outputBranchName(branch)} propagates request ${request} before it has received it`, line);
  }
}

function checkLabel(
  branch: number,
  { role, request, partner, line }: ListedClockEvent,
  { customer, branch: origin }: BranchInputRequest,
  misprint: BranchHistoryBuilder['formatError'],
): void {
  const name = outputBranchName(branch);
  if (role === 'hears customer' && (partner !== customer || branch !== origin)) {
    misprint(
      `${name} lists request ${request} as received from ${outputCustomerName(partner)}; ${outputCustomerName(customer)} sends it, to ${outputBranchName(origin)}`,
      line,
    );
  } else if (role === 'sends' && partner === branch) {
    misprint(`${name} sends the propagation of request ${request} to itself`, line);
  } else if (role === 'sends' && branch !== origin) {
    misprint(`${name} propagates request ${request}, which is ${outputBranchName(origin)}'s to propagate`, line);
  } else if (role === 'hears branch' && partner === branch) {
    const correction = branch === origin ? 'it is its own sender' : `${outputBranchName(origin)} is its sender`;
    misprint(`${name} lists the propagation of request ${request} as received from itself: ${correction}`, line);
  } else if (role === 'hears branch' && partner !== origin) {
    misprint(
      `${name} lists the propagation of request ${request} as received from ${outputBranchName(partner)}: ${outputBranchName(origin)} is its sender`,
      line,
    );
  }
}

/** The list of all events holds exactly those of the other two. */
function checkCombinedList(
  { customers, branches }: ClockEventLists,
  all: NonNullable<ClockEventLists['all']>,
  { formatError: misprint }: BranchHistoryBuilder,
): void {
  const differences = new Map<string, { line: number | undefined; count: number }>();
  const count = (owner: string, event: ListedClockEvent, delta: number) => {
    const key = `${owner}: ${formatEvent(event)}`;
    const entry = differences.get(key) ?? { line: event.line, count: 0 };
    differences.set(key, { ...entry, count: entry.count + delta });
  };
  for (const [id, events] of customers) for (const event of events) count(outputCustomerName(id), event, 1);
  for (const [id, events] of branches) for (const event of events) count(outputBranchName(id), event, 1);
  for (const { owner, event } of all) count(owner, event, -1);
  for (const [event, { line, count: difference }] of differences) {
    if (difference > 0) misprint(`the list of all events lacks one of ${event}`, line);
    if (difference < 0) misprint(`the list of all events has one that its owner does not list, ${event}`, line);
  }
}

function formatEvent({ request, clock, interface: name, role, partner }: ListedClockEvent): string {
  const side =
    role === 'asks' ? '' : ` ${role === 'hears customer' ? outputCustomerName(partner) : outputBranchName(partner)}`;
  return `request ${request} (${name}) with clock ${clock}, ${role}${side}`;
}

function formatCount(count: number): string {
  return count === 0 ? 'nowhere' : `${count} times`;
}
