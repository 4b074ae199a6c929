import type { Body } from '../../node-api/message.js';
import type { ClientContext, OperationCoroutine } from '../../run/workload/operation.js';

/**
 * How long a client waits for an answer before it asks the next contact server, in ns: longer each time, or busy servers would
 * take over from each other for ever. How often it asks for a vote, and for anything else.
 */
const REPLY_TIMEOUT_NS = 200e6;
const MAX_PREPARE_ATTEMPTS = 5;
const MAX_ATTEMPTS = 8;
/** A decision is told until all have heard it; a client that is cut off from a cluster for longer leaves it in doubt. */
const MAX_DECISION_ATTEMPTS = 20;

export interface CoordinatedTransfer extends Record<string, unknown> {
  tx: string;
  from: string;
  to: string;
  amount: number;
}

/**
 * Two-phase commit, with the client as coordinator. Both clusters are asked to prepare their share at once. If both have, they
 * are told to commit, and else to abort: because the payer lacks the money, because another payment holds an item, or because
 * no majority has answered in time. `contacts`: the nodes of each cluster, in the order in which they are asked.
 */
export function* coordinateTransfer(
  transfer: CoordinatedTransfer,
  contacts: readonly (readonly string[])[],
): OperationCoroutine {
  const votes = yield* requestFromClusters(
    contacts,
    { type: '2PC-PREPARE', ...transfer },
    MAX_PREPARE_ATTEMPTS,
    isNoVote,
  );
  const allPrepared = votes.every((vote) => vote?.type === '2PC-PREPARED');
  const type = allPrepared ? '2PC-COMMIT' : '2PC-ABORT';
  const acks = yield* requestFromClusters(contacts, { type, ...transfer }, MAX_DECISION_ATTEMPTS);
  if (!acks.every((reply) => reply?.type === '2PC-ACK')) return undefined;
  if (allPrepared) return { result: { result: 'applied', tx: transfer.tx, legs: votes.map((vote) => vote!.leg) } };
  const refusal = votes.find((vote) => vote?.type === '2PC-REFUSED');
  if (refusal === undefined) return { never: 'aborted: another payment held an item, or no majority voted in time' };
  const { account, version, balance } = refusal;
  return { result: { result: 'refused', tx: transfer.tx, account, version, balance } };
}

/** Asks one cluster until it answers; undefined: it does not. */
export function* requestFromCluster(
  nodes: readonly string[],
  body: Body,
  attempts = MAX_ATTEMPTS,
): OperationCoroutine<Body | undefined> {
  const [reply] = yield* requestFromClusters([nodes], body, attempts);
  return reply;
}

/**
 * Asks all clusters the same, each by one contact server after the other, until all have answered or one `attempt` more would
 * be too many; ends early with an answer that settles the matter.
 */
function* requestFromClusters(
  contacts: readonly (readonly string[])[],
  body: Body,
  attempts: number,
  isConclusive = (_reply: Body) => false,
): OperationCoroutine<(Body | undefined)[]> {
  const replies = contacts.map((): Body | undefined => undefined);
  for (let attempt = 0; attempt < attempts; attempt++) {
    const unanswered = contacts.filter((_, i) => replies[i] === undefined);
    const ask = unanswered.map((nodes) => ({ to: nodes[attempt % nodes.length]!, body }));
    const wait = REPLY_TIMEOUT_NS * Math.min(5, 1 + attempt / 2);
    for (let reply = yield { ask, wait }; reply !== undefined; reply = yield { wait }) {
      const { request, body: replyBody } = reply;
      // An answer to the question before this one says nothing of it.
      if (request.body !== body || isTransientError(replyBody)) continue;
      replies[contacts.findIndex((nodes) => nodes.includes(request.to))] ??= replyBody;
      if (isConclusive(replyBody) || !replies.includes(undefined)) return replies;
    }
  }
  return replies;
}

/** Whoever votes against a payment has settled it. */
function isNoVote({ type }: Body): boolean {
  return type === '2PC-REFUSED' || type === 'error';
}

/** Another payment holds the item: that passes. */
function isTransientError({ code }: Body): boolean {
  return code === 30;
}

/** The nodes that hold an account, as a client asks them: the contact server that it was given first. */
export function contactServersOf(
  { holders }: ClientContext,
  account: string,
  contact: string | undefined,
): readonly string[] {
  const nodes = holders(account);
  const first = Math.max(0, nodes.indexOf(contact ?? ''));
  return [...nodes.slice(first), ...nodes.slice(0, first)];
}
