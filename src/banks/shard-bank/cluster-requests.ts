import { ERROR_CODES } from '../../history/error-codes.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { ClientContext, OperationCoroutine, ProgramReply } from '../../system/clients/operation.js';

/**
 * How long a client first waits for a reply before it tries the next contact server. The timeout grows with each
 * attempt. Otherwise busy servers would keep taking the leadership from each other.
 */
const REPLY_TIMEOUT_NS = 200e6;
const MAX_ATTEMPTS = 8;
/**
 * The time that a contact server gets to confirm a quorum, for each request in turn. The first rejection must arrive
 * before the client tries another node. The later limits are longer, so that a slow cluster does not abort transfers.
 */
const CONFIRMATION_LIMITS_MS = [50, 100, 200, 400, 800];

/** One operation's dealings with one cluster, over all of its phases. */
export interface ContactedCluster {
  /** The contact servers, in the order in which to try them. */
  nodes: readonly string[];
  /** The requests to execute or prepare the transfer, and how many of them were rejected for lack of a quorum. */
  sent: number;
  rejected: number;
}

export interface ClusterRequestOptions {
  /** The number of timeouts after which the client gives up. */
  attempts?: number;
  /** Whether the contact server must confirm a quorum before it proposes the request. */
  confirmsQuorum?: boolean;
  /** Whether a reply makes the other clusters' replies unnecessary. */
  isConclusive?(reply: Body): boolean;
}

export function contactCluster(nodes: readonly string[]): ContactedCluster {
  return { nodes, sent: 0, rejected: 0 };
}

/** Whether the cluster has rejected every request for the transfer, so that it can never propose it. */
export function hasRejectedAll({ sent, rejected }: ContactedCluster): boolean {
  return sent > 0 && rejected === sent;
}

/**
 * Sends the same request to each cluster until all have replied or the attempts are used up. After a timeout it tries the
 * cluster's next node. With sticky routing, every attempt goes to the contact that all clients share.
 *
 * A contact server that cannot confirm a quorum is asked again, and its last rejection counts as the cluster's reply. After
 * a timeout the client stops asking for confirmation: the unanswered request may take effect, whatever other nodes reply.
 * A decision needs no reply from a cluster that has rejected the transfer.
 */
export function* requestFromClusters(
  { contacts: sticky }: ClientContext,
  clusters: readonly ContactedCluster[],
  body: Body,
  { attempts = MAX_ATTEMPTS, confirmsQuorum = false, isConclusive }: ClusterRequestOptions = {},
): OperationCoroutine<(Body | undefined)[]> {
  const isDecision = body.type === '2PC-COMMIT' || body.type === '2PC-ABORT';
  const calls = clusters.map((cluster): Call => ({ cluster, timeouts: 0, isWaiting: false }));
  const isOpen = ({ cluster, reply }: Call) => reply === undefined && !(isDecision && hasRejectedAll(cluster));
  const replies = () => calls.map(({ reply }) => reply);

  function startAttempt(call: Call) {
    const { cluster, timeouts } = call;
    const to = sticky?.contactIn(cluster.nodes) ?? cluster.nodes[timeouts % cluster.nodes.length]!;
    const limitMs = confirmsQuorum && timeouts === 0 ? CONFIRMATION_LIMITS_MS[cluster.rejected] : undefined;
    if (!isDecision) cluster.sent++;
    call.isWaiting = true;
    call.tryNextContact = sticky?.watch(cluster.nodes);
    const request = { to, body: limitMs === undefined ? body : { ...body, confirm_within_ms: limitMs } };
    // A node that has rejected a request is up, so it is worth a longer wait.
    if (limitMs !== undefined && cluster.rejected > 0) return { request, wait: limitMs * 1e6 + 2 * REPLY_TIMEOUT_NS };
    return { request, wait: REPLY_TIMEOUT_NS * Math.min(5, 1 + timeouts / 2) };
  }

  function handleReply({ request, body: reply }: ProgramReply): void {
    const call = calls.find(({ cluster }) => cluster.nodes.includes(request.to))!;
    if (request.body.confirm_within_ms !== undefined && reply.code === ERROR_CODES.temporarilyUnavailable.code) {
      call.cluster.rejected++;
      if (isDecision || call.timeouts > 0) return;
      call.isWaiting = false;
      if (call.cluster.rejected < CONFIRMATION_LIMITS_MS.length) return;
      call.reply = reply;
      return call.tryNextContact?.();
    }
    // Even a node that is cut off from its cluster answers a read of its own copy.
    if (request.body.read !== 'copy') sticky?.heardFrom(request.to);
    // Ignore a late reply to the previous phase's request, and a lock conflict, which is transient.
    if (request.body.type === body.type && reply.code !== ERROR_CODES.txnConflict.code) call.reply ??= reply;
  }

  while (calls.some(isOpen) && calls.every(({ timeouts }) => timeouts < attempts)) {
    const started = calls.filter(isOpen).map(startAttempt);
    const wait = Math.max(...started.map((attempt) => attempt.wait));
    const waiting = () => calls.filter((call) => call.isWaiting && isOpen(call));
    let reply = yield { ask: started.map(({ request }) => request), wait };
    while (reply !== undefined) {
      handleReply(reply);
      if (replies().some((one) => one !== undefined && isConclusive?.(one))) return replies();
      reply = waiting().length === 0 ? undefined : yield { wait };
    }
    for (const call of waiting()) {
      call.timeouts++;
      call.tryNextContact?.();
    }
  }
  return replies();
}

/** The progress of one request to one cluster. */
interface Call {
  cluster: ContactedCluster;
  timeouts: number;
  /** False between a rejection and the next attempt. */
  isWaiting: boolean;
  reply?: Body;
  tryNextContact?: (() => void) | undefined;
}

/** Returns the nodes that own an account in the order in which to try them, starting with `contact`. */
export function contactServersOf(
  { placement: { holders } }: ClientContext,
  account: string,
  contact: string | undefined,
): readonly string[] {
  const nodes = holders(account);
  const first = Math.max(0, nodes.indexOf(contact ?? ''));
  return [...nodes.slice(first), ...nodes.slice(0, first)];
}
