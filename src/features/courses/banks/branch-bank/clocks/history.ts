import type { CheckRequest } from '../../../../../history/header.js';
import { AssignmentInputError } from '../../../course/assignment.js';
import type { BankFile } from '../bank-file.js';
import {
  type BranchHistoryBuilder,
  createBranchHistoryBuilder,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import type { TolerantValue } from '../tolerant-json.js';
import { type ClockEventLists, readClockEventLists } from './event-lists.js';
import { interleaveEventLists } from './interleave.js';
import type { ListedClockEvent } from './listed-event.js';
import type { BranchInputRequest } from './request-events.js';

/**
 * Returns the checks for a clock output. It has no balances, but it still shows whether a withdrawal could have been
 * covered. `exactly-once` is required to reach a verdict only if the input has writes.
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
 * Builds a history from a phase 2 output, which lists the events of customers and branches with their Lamport clocks.
 * The history has the messages, the receipts with their clocks, and the writes that each branch must have applied.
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
  const history = createBranchHistoryBuilder(input, { checks: checksForClockOutput(requests) });
  const lists = readClockEventLists(values, new Set(branches), new Set(customers), requests, history);
  if (lists.customers.size === 0 || lists.branches.size === 0) {
    const missing = lists.branches.size === 0 ? 'branches' : 'customers';
    const why = `the events of the ${missing} are missing: pass all output files, as in --output customers.json branches.json events.json`;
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

/** Indexes the input's requests by ID. */
export function indexInputRequests(input: BankFile, inputName: string): Map<number, BranchInputRequest> {
  const requests = new Map<number, BranchInputRequest>();
  for (const { id: customer, events } of input.customers) {
    for (const { id, line, branch, interface: name, amount = 0 } of events) {
      if (requests.has(id!))
        throw new AssignmentInputError(
          inputName,
          line,
          `request ID ${id} is used twice in this file: request IDs must be unique`,
        );
      const change = name === 'deposit' ? amount : -amount;
      requests.set(id!, { customer, branch, interface: name, change: name === 'query' ? 0 : change });
    }
  }
  return requests;
}

/**
 * A deposit reaches every branch. So if the input has a deposit, a branch without events is missing from the output.
 */
export function reportMissingBranches(
  branches: readonly number[],
  listed: ReadonlySet<number>,
  requests: ReadonlyMap<number, BranchInputRequest>,
  { reportError }: BranchHistoryBuilder,
): void {
  if (![...requests.values()].some(({ change }) => change > 0)) return;
  for (const branch of branches)
    if (!listed.has(branch)) reportError(`the output has no events for ${outputBranchName(branch)}`);
}

/**
 * Each request must be sent once by its customer and received once by its branch, with the right peers. Queries may be
 * omitted.
 */
function checkCompleteness(
  { customers, branches }: ClockEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
  { reportError }: BranchHistoryBuilder,
): void {
  for (const [request, { customer, branch, interface: name }] of requests) {
    const sent = (customers.get(customer) ?? []).filter((event) => event.request === request);
    const received = (branches.get(branch) ?? []).filter(
      (event) => event.request === request && event.role === 'request-receive',
    );
    if (name === 'query' && sent.length === 0 && received.length === 0) continue;
    if (sent.length !== 1)
      reportError(
        `${outputCustomerName(customer)} lists request ${request} ${sent.length} times: expected once`,
        sent[1]?.line,
      );
    if (received.length !== 1) {
      reportError(
        `${outputBranchName(branch)} lists the receipt of request ${request} ${received.length} times: expected once`,
        received[1]?.line,
      );
    }
  }
  for (const [customer, events] of customers) {
    for (const { request, line, partner } of events) {
      if (requests.get(request)!.customer !== customer || partner !== customer) {
        reportError(
          `${outputCustomerName(customer)} lists request ${request} of ${outputCustomerName(requests.get(request)!.customer)} as sent by ${outputCustomerName(partner)}`,
          line,
        );
      }
    }
  }
  for (const [branch, events] of branches) {
    checkOrder(branch, events, reportError);
    for (const event of events) checkLabel(branch, event, requests.get(event.request)!, reportError);
  }
}

/**
 * A propagated withdrawal must have been covered at some point between its receipt and its first send, by the initial
 * balance plus all writes that the branch had received by then. The branch's other withdrawals that are not propagated
 * yet may have been applied later, so they are not subtracted. An error therefore means that no order explains the output.
 */
function checkFunds(
  branch: number,
  events: readonly ListedClockEvent[],
  requests: ReadonlyMap<number, BranchInputRequest>,
  initialBalance: number,
  { reportError }: BranchHistoryBuilder,
): void {
  let balance = initialBalance;
  /** For each withdrawal that is not propagated yet, the highest balance since its receipt. */
  const maxBalances = new Map<number, number>();
  const updateMaxBalances = () => {
    for (const [request, before] of maxBalances) maxBalances.set(request, Math.max(before, balance));
  };
  for (const { role, request, line } of events) {
    const { branch: origin, change } = requests.get(request)!;
    if (role === 'request-receive' && change > 0) balance += change;
    if (role === 'peer-receive' && origin !== branch) balance += change;
    if (role === 'request-receive' && change < 0) maxBalances.set(request, balance);
    updateMaxBalances();
    if (role !== 'peer-send' || !maxBalances.has(request)) continue;
    if (maxBalances.get(request)! + change < 0) {
      const why = `but according to its earlier events its balance was at most ${maxBalances.get(request)}`;
      reportError(
        `${outputBranchName(branch)} propagates a withdrawal of ${-change} (request ${request}), ${why}`,
        line,
      );
    }
    maxBalances.delete(request);
    balance += change;
  }
}

/** A branch must receive a request before it propagates it. */
function checkOrder(
  branch: number,
  events: readonly ListedClockEvent[],
  reportError: BranchHistoryBuilder['reportError'],
): void {
  const received = new Set<number>();
  const reported = new Set<number>();
  for (const { role, request, line } of events) {
    if (role === 'request-receive') received.add(request);
    if (role !== 'peer-send' || received.has(request) || reported.has(request)) continue;
    reported.add(request);
    reportError(`${outputBranchName(branch)} propagates request ${request} before it has received it`, line);
  }
}

function checkLabel(
  branch: number,
  { role, request, partner, line }: ListedClockEvent,
  { customer, branch: origin }: BranchInputRequest,
  reportError: BranchHistoryBuilder['reportError'],
): void {
  const name = outputBranchName(branch);
  if (role === 'request-receive' && (partner !== customer || branch !== origin)) {
    reportError(
      `${name} lists request ${request} as received from ${outputCustomerName(partner)}, but in the input ${outputCustomerName(customer)} sends it to ${outputBranchName(origin)}`,
      line,
    );
  } else if (role === 'peer-send' && partner === branch) {
    reportError(`${name} propagates request ${request} to itself`, line);
  } else if (role === 'peer-send' && branch !== origin) {
    reportError(`${name} propagates request ${request}, which only ${outputBranchName(origin)} should propagate`, line);
  } else if (role === 'peer-receive' && partner === branch) {
    const correction =
      branch === origin ? 'a branch does not propagate to itself' : `the sender is ${outputBranchName(origin)}`;
    reportError(`${name} lists the propagation of request ${request} as received from itself, but ${correction}`, line);
  } else if (role === 'peer-receive' && partner !== origin) {
    reportError(
      `${name} lists the propagation of request ${request} as received from ${outputBranchName(partner)}, but the sender is ${outputBranchName(origin)}`,
      line,
    );
  }
}

/** The combined list must have exactly the events of the customers' and the branches' lists. */
function checkCombinedList(
  { customers, branches }: ClockEventLists,
  all: NonNullable<ClockEventLists['all']>,
  { reportError }: BranchHistoryBuilder,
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
    if (difference > 0) reportError(`the combined event list is missing an event of ${event}`, line);
    if (difference < 0) reportError(`the combined event list has an extra event of ${event}`, line);
  }
}

function formatEvent({ request, clock, interface: name, role, partner }: ListedClockEvent): string {
  const action = {
    'request-send': 'sent',
    'request-receive': `received from ${outputCustomerName(partner)}`,
    'peer-send': `sent to ${outputBranchName(partner)}`,
    'peer-receive': `received from ${outputBranchName(partner)}`,
  }[role];
  return `request ${request} (${name}) with clock ${clock}, ${action}`;
}
