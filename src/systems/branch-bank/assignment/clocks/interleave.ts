import { JOINT_ACCOUNT } from '../../config.js';
import {
  type BranchHistoryBuilder,
  type BranchMessageRef,
  outputBranchName,
  outputCustomerName,
} from '../history-builder.js';
import type { ListedClockEvent, ReportBranchOutputError } from './listed-event.js';

/** What the input says of a request, by its number. */
export interface BranchInputRequest {
  customer: number;
  branch: number;
  interface: string;
  /** What it changes the account by, in minor units; 0: it reads. */
  change: number;
}

/** The lists of all processes, each in its own order. */
export interface ProcessEventLists {
  customers: ReadonlyMap<number, readonly ListedClockEvent[]>;
  branches: ReadonlyMap<number, readonly ListedClockEvent[]>;
}

/** A process on its way through its list. */
interface Cursor {
  name: string;
  /** Its branch number; undefined: a customer. */
  branch: number | undefined;
  events: readonly ListedClockEvent[];
  next: number;
}

/**
 * Tells what was listed in an order that it can have happened in: each process in the order of its list, and no receipt
 * before its sending. A receipt is matched with a sending by request and the two sides.
 */
export function interleaveEventLists(
  listed: ProcessEventLists,
  requests: ReadonlyMap<number, BranchInputRequest>,
  history: BranchHistoryBuilder,
): void {
  const reportError: ReportBranchOutputError = history.formatError;
  const inFlight = new Map<string, BranchMessageRef[]>();
  const pendingSends = countSends(listed, requests);
  const applied = inferAppliedRequests(listed, requests);
  const writeIds = new Map<number, [branch: number, seq: number]>();
  const lastSeqs = new Map<number, number>();
  /** By customer: the request that it waits for. */
  const pendingRequests = new Map<string, number>();
  /** What its branch has heard and decided upon. */
  const decided = new Set<number>();
  /** Requests that their own branches send on. */
  const propagated = new Set(
    [...listed.branches].flatMap(([branch, events]) =>
      events
        .filter((event) => event.role === 'sends' && requests.get(event.request)!.branch === branch)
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
    // A customer need not wait: it may ask for several things at once.
    const pipelining = isStuck ? rest.find(({ branch }) => branch === undefined) : undefined;
    if (pipelining !== undefined) emit(pipelining, pipelining.events[pipelining.next++]!);
    else if (isStuck) reportCycle(rest[0]!);
  }
  for (const [key, left] of inFlight) reportMissingReceipts(key, left.length);
  for (const [customer, request] of pendingRequests) if (decided.has(request)) emitReply(customer, request);

  /** What a customer has sent is somebody else's to miss. */
  function reportMissingReceipts(key: string, count: number): void {
    const [request, from, to] = key.split(' ');
    if (count === 0 || from!.startsWith('customer')) return;
    const what = `the propagation of request ${request} that ${outputBranchName(Number(from))} sends it`;
    reportError(`${outputBranchName(Number(to))} lists no receipt of ${what}${count > 1 ? `, ${count} times` : ''}`);
  }

  /** Whether what comes next has all come that must come before it. */
  function canEmit({ name, branch, events, next }: Cursor): boolean {
    const event = events[next]!;
    const waitsFor = branch === undefined ? pendingRequests.get(name) : undefined;
    if (waitsFor !== undefined) return decided.has(waitsFor);
    const key = keyOfReceipt(event, branch);
    return key === undefined || !((pendingSends.get(key) ?? 0) > 0 && !inFlight.get(key)?.length);
  }

  /** A circle: somebody hears what is only sent after somebody else has heard it. */
  function reportCycle(cursor: Cursor): void {
    const event = cursor.events[cursor.next++]!;
    const why = `the lists cannot have happened in their order: ${cursor.name} hears of request ${event.request} before it can have been sent`;
    reportError(why, event.line);
  }

  function emit({ name, branch }: Cursor, event: ListedClockEvent): void {
    if (event.role === 'asks') return emitRequest(name, event);
    if (event.role === 'sends') return emitSend(name, branch!, event);
    emitReceipt(name, branch!, event);
  }

  function emitRequest(customer: string, { request, clock }: ListedClockEvent): void {
    const { branch, interface: name, change } = requests.get(request)!;
    const before = pendingRequests.get(customer);
    if (before !== undefined && decided.has(before)) emitReply(customer, before);
    else if (before !== undefined) history.abandon(customer, 'its next request was heard before this one');
    pendingRequests.set(customer, request);
    const at = outputBranchName(branch);
    const tx = branchRequestTx(request);
    history.invoke(customer, { do: name, at, ...(change !== 0 && { amount: Math.abs(change), change, tx }) });
    addInFlight(`${request} ${customer} ${branch}`, history.send(customer, at, { type: name, clock, body: { tx } }));
  }

  function emitReply(customer: string, request: number): void {
    const { change } = requests.get(request)!;
    const result = change === 0 ? 'read' : applied.has(request) ? 'applied' : 'refused';
    history.complete(customer, { result, ...(change !== 0 && { tx: branchRequestTx(request) }) });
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
    const isFromCustomer = role === 'hears customer';
    // A withdrawal may have been decided upon as late as when it was sent on.
    const isDecidedLater = isFromCustomer && requests.get(request)!.change < 0 && propagated.has(request);
    if (isFromCustomer && !isDecidedLater) decided.add(request);
    if (message !== undefined) {
      history.receive(message, name, { kind: 'receive', clock, body: { request, interface: event.interface } });
    } else {
      const side = role === 'hears branch' ? outputBranchName(partner) : outputCustomerName(partner);
      reportError(
        `${name} lists a receipt of request ${request} from ${side}, which lists no such sending`,
        event.line,
      );
    }
    if (applied.has(request) && !isDecidedLater) emitApply(name, request);
  }

  function emitApply(name: string, request: number): void {
    if (!writeIds.has(request)) {
      const by = requests.get(request)!.branch;
      const seq = (lastSeqs.get(by) ?? 0) + 1;
      lastSeqs.set(by, seq);
      writeIds.set(request, [by, seq]);
    }
    const [by, seq] = writeIds.get(request)!;
    const { change } = requests.get(request)!;
    history.apply(name, {
      by: outputBranchName(by),
      seq,
      tx: branchRequestTx(request),
      account: JOINT_ACCOUNT,
      change,
    });
  }

  /** The sending that a receipt answers to: by its label, or, where a branch names itself, by where it must come from. */
  function keyOfReceipt({ role, request, partner }: ListedClockEvent, branch: number | undefined): string | undefined {
    if (role === 'hears customer') return `${request} ${outputCustomerName(partner)} ${branch}`;
    if (role !== 'hears branch') return undefined;
    const labeled = `${request} ${partner} ${branch}`;
    const isOwnLabel = partner === branch && !pendingSends.has(labeled);
    return isOwnLabel ? `${request} ${requests.get(request)!.branch} ${branch}` : labeled;
  }

  function addInFlight(key: string, message: BranchMessageRef): void {
    pendingSends.set(key, (pendingSends.get(key) ?? 0) - 1);
    if (!inFlight.has(key)) inFlight.set(key, []);
    inFlight.get(key)!.push(message);
  }
}

export const branchRequestTx = (request: number) => `request-${request}`;

function hasMore({ events, next }: Cursor): boolean {
  return next < events.length;
}

/** By request and the two sides, how many sendings the lists hold that have not been told. */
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
    for (const { role, request, partner } of events) if (role === 'sends') count(`${request} ${branch} ${partner}`);
  }
  return counts;
}

/**
 * The output does not say how a request ended. A deposit always succeeds; a withdrawal has if its branch passed it on,
 * for one that failed is nobody else's business.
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
      if (origin === branch && change !== 0 && (role === 'sends' || branches.size === 1)) applied.add(request);
    }
  }
  return applied;
}
