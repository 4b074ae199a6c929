/**
 * Explains a fault that cannot affect simulated members (unmodified servers), given who talked to whom during the whole run. It is
 * futile if TCP hides it, or if it names a route that no traffic takes. If the members a and b talk only to a broker, a partition
 * of a from b cuts nothing, and the advice is to cut a off from the broker. The broker is then called an intermediary.
 */

import { ADAPTER_NAME } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { isMessageLoss } from '../../../src/history/lost-replies.js';
import { readTrafficRoutes } from '../../../src/history/traffic-events.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../calls/operations.js';
import { rowsOfKind } from '../events/event-index.js';

type Fields = Record<string, unknown>;

const CLIENTS = 'clients';

const topologyOf = oncePerHistory((history: History) => {
  const rows = traitsOf(history.header.spec).repliesOnConnections ? [...rowsOfKind(history, 'run', 'traffic')] : [];
  const routes = rows.flatMap((row) => readTrafficRoutes(history, row)).filter(({ from, to }) => from !== to);
  const nameOf = (machine = '') => (machine === ADAPTER_NAME ? CLIENTS : machine);
  const pairs = routes.map(({ from, to }) => [nameOf(from), nameOf(to)]);
  return {
    hasOnlyTcp: routes.length > 0 && routes.every(({ datagrams }) => !datagrams),
    /** A member that another one has connected to, or else one that the clients use. */
    server: (routes.find(({ from, connects }) => connects && from !== ADAPTER_NAME) ?? routes[0])?.to,
    listPeers: (machine: unknown) => [
      ...new Set(pairs.flatMap(([from, to]) => (from === machine ? to! : to === machine ? from! : []))),
    ],
  };
});

/** Completes a sentence about a fault that had no effect, unless that was chance. `options` are those of its `begin` event. */
export function explainFutileFault(history: History, kind: string, entry: Fields, options: Fields): string | undefined {
  const reason = findReason(history, kind, Object(entry.only), options);
  return reason && `cannot affect this system, because ${reason}`;
}

function findReason(history: History, kind: string, only: Fields, options: Fields): string | undefined {
  const { hasOnlyTcp, server, listPeers } = topologyOf(history);
  if (isOperationPattern(history, only)) return undefined;
  if (kind === 'duplicate' && hasOnlyTcp)
    return `its members use only TCP, which discards duplicates. To make them repeat requests, use {lose-reply: ${server}, every: 3}`;
  if (kind === 'reorder' && hasOnlyTcp)
    return 'its members use only TCP, which keeps the order. To let connections overtake each other, use {delay: {exponential: 20ms}}';
  if (kind === 'partition') {
    const sides = listOf(Object(options.form).groups).map(listOf);
    if (sides.flat().some((name) => history.header.clients.includes(name as string))) return undefined;
    const links = sides.flatMap((side) =>
      side.flatMap((member) =>
        listPeers(member).flatMap((peer) => (peer === CLIENTS || side.includes(peer) ? [] : { member, peer })),
      ),
    );
    if (links.length === 0 || links.some(({ peer }) => sides.flat().includes(peer))) return undefined;
    if (links.some(({ member, peer }) => arePeers(history, member, peer))) return undefined;
    const { member, peer } = links[0]!;
    return `its sides never talk to each other directly. To cut ${member} off from ${peer}, use {partition: [[${member}], [${peer}]]}`;
  }
  if (!isMessageLoss(kind)) return explainIndirectRoute(history, only);
  const key = kind === 'lose-reply' ? 'to' : 'from';
  const routes = listOf(options.nodes).flatMap((from) => listOf(options[key]).map((to) => ({ from, to })));
  const [first, ...others] = routes.map((route) => findIntermediary(history, route));
  if (first === undefined || others.includes(undefined)) return undefined;
  const { from, to } = routes[0]!;
  return `${from} reaches ${to} only through ${first}. Use {${kind}: ${first}, ${key}: ${to}}`;
}

/** Says why a `when` that names a decoded request may never have matched. Returns undefined for any other. */
export function explainUnmatchedRequest(history: History, when: Fields): string | undefined {
  if (!isRequestPattern(history, when)) return undefined;
  return formatUnmatchedRequest(when, explainIndirectRoute(history, when));
}

export function formatUnmatchedRequest(
  when: Fields,
  advice = '"touchstone show HISTORY --traffic" lists the requests. Those in TLS or HTTP/2 are not decoded',
): string {
  return `${Number(when.nth) > 1 ? `fewer than ${when.nth} requests` : 'no request'} matched "${when.message}": ${advice}`;
}

/** Whether a pattern of this run names decoded requests, as opposed to packets or the operations of clients. */
export function isRequestPattern(history: History, pattern: Fields): boolean {
  const { message } = pattern;
  if (typeof message !== 'string' || message === 'tcp' || message === 'udp') return false;
  return traitsOf(history.header.spec).repliesOnConnections && !isOperationPattern(history, pattern);
}

function isOperationPattern({ header }: History, { message, from, to }: Fields): boolean {
  if (header.clients.some((client) => client === from || client === to)) return true;
  const isDeclared = Object.hasOwn(header.spec.messages ?? {}, String(message).replace(/_ok$/, ''));
  return isDeclared && (from === undefined || to === undefined);
}

function explainIndirectRoute(history: History, route: Fields): string | undefined {
  const between = findIntermediary(history, route);
  return (
    between && `${route.from} reaches ${route.to} only through ${between}. Use {from: ${between}, to: ${route.to}}`
  );
}

/** Returns a member that talks to both machines, if they do not talk to each other. */
function findIntermediary(history: History, { from, to }: Fields): string | undefined {
  const [ofSender, ofReceiver] = [from, to].map(topologyOf(history).listPeers) as [string[], string[]];
  if (from === to || ofSender.includes(to as string)) return undefined;
  return ofSender.find(
    (peer) =>
      peer !== CLIENTS && ofReceiver.includes(peer) && !arePeers(history, from, peer) && !arePeers(history, to, peer),
  );
}

/** Whether both serve clients. Which of those talk to each other may depend on an election, and so on the seed. */
function arePeers({ header }: History, ...machines: [unknown, unknown]): boolean {
  return machines.every((machine) => header.nodes.includes(machine as string));
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

/** A fault with a time comes too late if the clients finish first, which they do far sooner in simulation than in real time. */
export function adviseOnUnfiredFaults(history: History, faults: readonly { entry: Fields }[]): string {
  const general = 'each fault a time or a trigger that the run reaches';
  const { count, invoke, end, isHarness, isGiven } = clientOperationsOf(history);
  const operations = Array.from({ length: count }, (_, i) => i).filter((i) => !isHarness(i) && !isGiven(i));
  const isTimed = faults.some(({ entry }) => (entry.at ?? Object(entry.when).since) !== undefined);
  if (!isTimed || operations.length === 0) return `Give ${general}`;
  const last = operations.reduce((row, i) => Math.max(row, invoke[i], end[i]), 0);
  const ms = Math.ceil((history.time[last] - history.time[invoke[operations[0]]]) / 1e6);
  const { workload } = Object(history.header.scenario);
  const what = workload === undefined ? 'steps' : 'workload';
  return `The ${what} ended after ${ms}ms. ${adviseLongerRun(workload)}, give ${general}`;
}

function adviseLongerRun(workload: Fields | undefined): string {
  if (workload === undefined) return 'Add a "wait" step';
  const key = ['duration', 'episodes'].find((one) => workload[one] !== undefined);
  return key === undefined ? 'Give it a longer "duration" in place of "operations"' : `Lengthen its "${key}"`;
}
