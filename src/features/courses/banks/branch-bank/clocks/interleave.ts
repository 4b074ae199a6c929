import {
  type BranchHistoryBuilder,
  type BranchMessageRef,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import type { ListedClockEvent } from './listed-event.js';
import { type BranchInputRequest, branchRequestTx, createRequestEmitter } from './request-events.js';

/** The event list of each process, in program order. */
export interface ProcessEventLists {
  customers: ReadonlyMap<number, readonly ListedClockEvent[]>;
  branches: ReadonlyMap<number, readonly ListedClockEvent[]>;
}

/** A position in the event list of one process. */
interface Cursor {
  name: string;
  /** The branch ID, or undefined for a customer. */
  branch: number | undefined;
  events: readonly ListedClockEvent[];
  next: number;
}

/**
 * Merges the event lists into one possible global order: each process follows its own list, and no message is received
 * before it is sent. A receipt is matched to a send by request ID, sender and receiver.
 */
export function interleaveEventLists(
  listed: ProcessEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
  history: BranchHistoryBuilder,
): void {
  const { reportError } = history;
  const inFlight = new Map<string, BranchMessageRef[]>();
  const pendingSends = countSends(listed, requests);
  const applied = inferAppliedRequests(listed, requests);
  const { emitInvocation, emitApply, emitReply } = createRequestEmitter(
    requests,
    (request) => applied.has(request),
    history,
  );
  /** The request that each customer is waiting for. */
  const pendingRequests = new Map<string, number>();
  /** Requests that their origin branch has received and decided. */
  const decided = new Set<number>();
  /** Requests that their origin branch propagates. */
  const propagated = new Set(
    [...listed.branches].flatMap(([branch, events]) =>
      events
        .filter((event) => event.role === 'peer-send' && requests.get(event.request)!.branch === branch)
        .map((event) => event.request),
    ),
  );

  const cursors: Cursor[] = [
    ...[...listed.customers].map(([n, events]) => ({
      name: outputCustomerName(n),
      branch: undefined,
      events,
      next: 0,
    })),
    ...[...listed.branches].map(([n, events]) => ({ name: outputBranchName(n), branch: n, events, next: 0 })),
  ];
  for (let rest = cursors.filter(hasMore); rest.length > 0; rest = rest.filter(hasMore)) {
    let isStuck = true;
    for (const cursor of rest) {
      while (hasMore(cursor) && canEmit(cursor)) {
        emit(cursor, cursor.events[cursor.next++]!);
        isStuck = false;
      }
    }
    // A customer does not have to wait for a reply: it may have several requests outstanding.
    const pipelining = isStuck ? rest.find(({ branch }) => branch === undefined) : undefined;
    if (pipelining !== undefined) emit(pipelining, pipelining.events[pipelining.next++]!);
    else if (isStuck) reportCycle(rest[0]!);
  }
  for (const [key, left] of inFlight) reportMissingReceipts(key, left.length);
  for (const [customer, request] of pendingRequests) if (decided.has(request)) emitReply(customer, request);

  /** Reports only lost propagations. `checkCompleteness` reports customer requests that were never received. */
  function reportMissingReceipts(key: string, count: number): void {
    const [request, from, to] = key.split(' ');
    if (count === 0 || from!.startsWith('customer')) return;
    const propagation = `the propagation of request ${request} from ${outputBranchName(Number(from))}`;
    reportError(
      `${outputBranchName(Number(to))} does not list a receipt of ${propagation}${count > 1 ? ` (${count} missing)` : ''}`,
    );
  }

  /** Whether everything that must precede the cursor's next event has been emitted. */
  function canEmit({ name, branch, events, next }: Cursor): boolean {
    const event = events[next]!;
    const waitsFor = branch === undefined ? pendingRequests.get(name) : undefined;
    if (waitsFor !== undefined) return decided.has(waitsFor);
    const key = keyOfReceipt(event, branch);
    return key === undefined || !((pendingSends.get(key) ?? 0) > 0 && !inFlight.get(key)?.length);
  }

  /** Reports a causal cycle: every remaining process waits for a message that another one sends only later. */
  function reportCycle(cursor: Cursor): void {
    const event = cursor.events[cursor.next++]!;
    const why = `the listed order is impossible: ${cursor.name} receives request ${event.request} before it can have been sent`;
    reportError(why, event.line);
  }

  function emit({ name, branch }: Cursor, event: ListedClockEvent): void {
    if (event.role === 'request-send') return emitRequest(name, event);
    if (event.role === 'peer-send') return emitSend(name, branch!, event);
    emitReceipt(name, branch!, event);
  }

  function emitRequest(customer: string, { request, clock }: ListedClockEvent): void {
    const before = pendingRequests.get(customer);
    if (before !== undefined && decided.has(before)) emitReply(customer, before);
    else if (before !== undefined) history.abandon(customer, 'its next request was received before this one');
    pendingRequests.set(customer, request);
    addInFlight(`${request} ${customer} ${requests.get(request)!.branch}`, emitInvocation(customer, request, clock));
  }

  function emitSend(
    from: string,
    branch: number,
    { request, partner, clock, interface: name }: ListedClockEvent,
  ): void {
    const { change, branch: origin } = requests.get(request)!;
    if (branch === origin && change < 0 && !decided.has(request)) {
      decided.add(request);
      emitApply(from, request);
    }
    const message = { type: `propagate_${name}`, clock, body: { tx: branchRequestTx(request) } };
    addInFlight(`${request} ${branch} ${partner}`, history.send(from, outputBranchName(partner), message));
  }

  function emitReceipt(name: string, branch: number, event: ListedClockEvent): void {
    const { request, clock, role, partner } = event;
    const message = inFlight.get(keyOfReceipt(event, branch)!)?.shift();
    const isFromCustomer = role === 'request-receive';
    // A withdrawal may have been decided as late as its first propagation.
    const isDecidedLater = isFromCustomer && requests.get(request)!.change < 0 && propagated.has(request);
    if (isFromCustomer && !isDecidedLater) decided.add(request);
    if (message !== undefined) {
      history.receive(message, name, { kind: 'receive', clock, body: { request, interface: event.interface } });
    } else {
      const side = role === 'peer-receive' ? outputBranchName(partner) : outputCustomerName(partner);
      reportError(
        `${name} lists a receipt of request ${request} from ${side}, which lists no matching send`,
        event.line,
      );
    }
    if (applied.has(request) && !isDecidedLater) emitApply(name, request);
  }

  /**
   * Returns the key of the send that matches a receipt. If a branch names itself as the sender, uses the request's
   * origin instead.
   */
  function keyOfReceipt({ role, request, partner }: ListedClockEvent, branch: number | undefined): string | undefined {
    if (role === 'request-receive') return `${request} ${outputCustomerName(partner)} ${branch}`;
    if (role !== 'peer-receive') return undefined;
    const labeled = `${request} ${partner} ${branch}`;
    const isOwnLabel = partner === branch && !pendingSends.has(labeled);
    return isOwnLabel ? `${request} ${requests.get(request)!.branch} ${branch}` : labeled;
  }

  function addInFlight(key: string, message: BranchMessageRef): void {
    pendingSends.set(key, (pendingSends.get(key) ?? 0) - 1);
    inFlight.getOrInsertComputed(key, () => []).push(message);
  }
}

function hasMore({ events, next }: Cursor): boolean {
  return next < events.length;
}

/** Counts the listed sends by request, sender and receiver. */
function countSends(
  { customers, branches }: ProcessEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
): Map<string, number> {
  const counts = new Map<string, number>();
  const count = (key: string) => counts.set(key, (counts.get(key) ?? 0) + 1);
  for (const [customer, events] of customers) {
    for (const { request } of events)
      count(`${request} ${outputCustomerName(customer)} ${requests.get(request)!.branch}`);
  }
  for (const [branch, events] of branches) {
    for (const { role, request, partner } of events) if (role === 'peer-send') count(`${request} ${branch} ${partner}`);
  }
  return counts;
}

/**
 * The output does not show the result of a request. A deposit always succeeds. A withdrawal succeeded if its branch
 * propagated it, because refused withdrawals are not propagated.
 */
function inferAppliedRequests(
  { branches }: ProcessEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
): Set<number> {
  const applied = new Set<number>();
  for (const [request, { change }] of requests) if (change > 0) applied.add(request);
  for (const [branch, events] of branches) {
    for (const { role, request } of events) {
      const { branch: origin, change } = requests.get(request)!;
      if (origin === branch && change !== 0 && (role === 'peer-send' || branches.size === 1)) applied.add(request);
    }
  }
  return applied;
}
