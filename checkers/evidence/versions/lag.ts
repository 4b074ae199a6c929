/**
 * A session guarantee is at risk only if a request reaches a node that lacks a write which the session requires. A node has a
 * write once it reports applying it. If it reports none, it has the write once a message with its transaction ID has
 * arrived. Without either, any node but the one that served the session before may lack it.
 */

import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import type { MissedHazard } from '../../base/hazards.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../calls/operations.js';
import { receiptRowsOf } from '../events/consumption.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { askedMembersOf } from '../members/asked-members.js';

/**
 * Returns undefined for one member, such as a service, because its replicas are hidden behind it. It also does for one node in a
 * generated scenario, whose size comes from the system file.
 */
export function describeMissedLag({ header }: History, hasMoved: boolean): MissedHazard | undefined {
  const isSizeGiven = Object(header.scenario).generated === true && header.custom !== undefined;
  if ((traitsOf(header.spec).redirectsRequests || isSizeGiven) && header.nodes.length < 2) return undefined;
  return {
    why: hasMoved ? 'no request reached a node before the writes that its session required' : NO_SESSION_MOVED,
    settings: { nodes: 2, workload: { ...(!hasMoved && { route: 'any' }), think: '0ms' }, network: { delay: '100ms' } },
  };
}

/**
 * Whether Touchstone has generated the scenario, and has kept each client at one node because the system file has no `session`.
 * Such a system need not keep its guarantees for a client that moves, so the run has tested all that it promises.
 */
export function hasStayingClients({ header: { scenario, spec, custom } }: History): boolean {
  return Object(scenario).generated === true && custom !== undefined && spec.sessionField === undefined;
}

export const NO_SESSION_MOVED = 'no session switched nodes between the operations that were compared';

/**
 * Returns whether the node of operation `request` lacked the write of operation `write` when the request reached it, or
 * undefined if the history does not show that.
 */
export function lacksWriteOnArrival(history: History, request: number, write: number): boolean | undefined {
  const { invoke, at } = clientOperationsOf(history);
  const node = askedMembersOf(history).get(invoke[request]) ?? history.participants[at[request]];
  const learned = learnedWritesOf(history).get(node)?.get(history.tx[invoke[write]]);
  return learned === undefined ? undefined : learned > requestArrivalsOf(history)[request];
}

/** For each node and transaction: the event from which on the node had the write. */
const learnedWritesOf = oncePerHistory((history) => {
  const { tx, ref, process, processes, header } = history;
  const receipts = receiptRowsOf(history);
  const learned = new Map(header.nodes.map((node) => [node, new Map<number, number>()]));
  function learn(row: number, transaction: number): void {
    const writes = learned.get(nodeAt(history, row));
    if (transaction >= 0 && writes?.has(transaction) === false) writes.set(transaction, row);
  }
  const applies = rowsOfKind(history, 'node', header.spec.writeSets?.apply ?? header.spec.postings?.post);
  for (const row of applies) learn(row, tx[row]);
  const reporting = new Set(Array.from(applies, (row) => nodeAt(history, row)));
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const isFromNode = processes[process[ref[row]]]?.role === 'node';
    if (isFromNode && !reporting.has(nodeAt(history, row))) learn(receipts[row], tx[ref[row]]);
  }
  return learned;
});

/** For each operation: the event at which a node received its first request, or else its invocation. */
const requestArrivalsOf = oncePerHistory((history) => {
  const { kind, process, ref } = history;
  const { invoke } = clientOperationsOf(history);
  const receipts = receiptRowsOf(history);
  const [send, deliver] = ['send', 'deliver'].map((k) => history.kindOf('relay', k));
  const arrivals = invoke.slice();
  const operationOfClient = new Map<number, number>();
  const operationOfRequest = new Map<number, number>();
  for (let row = 0, next = 0; row < history.length; row++) {
    if (invoke[next] === row) operationOfClient.set(process[row], next++);
    else if (kind[row] === send && operationOfClient.has(process[row]))
      operationOfRequest.set(row, operationOfClient.get(process[row])!);
    const operation = kind[row] === deliver ? operationOfRequest.get(ref[row]) : undefined;
    if (operation !== undefined && arrivals[operation] === invoke[operation]) arrivals[operation] = receipts[row];
  }
  return arrivals;
});
