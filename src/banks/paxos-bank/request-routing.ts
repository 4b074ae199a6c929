import type { Body } from '../../hosts/node-api/message.js';
import type { ClientContext, OperationCoroutine } from '../../system/clients/operation.js';
import type { PlacementMap } from '../../system/clients/placement.js';

/** How long a client waits for a reply before it tries the next node. */
const REPLY_TIMEOUT_NS = 200e6;
const BACKOFF_NS = REPLY_TIMEOUT_NS / 4;
const MAX_ATTEMPTS = 15;

export interface RequestRouting {
  /** The accounts that the request names. The client learns their owners from any reply that lists them. */
  accounts: readonly string[];
  /** The account whose owner must serve the request. Without it, the request stays in the cluster of `at`. */
  follow?: string;
}

/**
 * Tries the nodes of a cluster in turn, starting with `at`, and returns the first reply that is not a transient error.
 * Returns undefined after MAX_ATTEMPTS attempts. A redirect to a cluster that has not been tried is followed at once
 * and is not counted, so the number of requests is at most MAX_ATTEMPTS plus the number of clusters.
 */
export function* requestWithRetries(
  { at, placement }: ClientContext,
  { accounts, follow }: RequestRouting,
  body: Body,
): OperationCoroutine<Body | undefined> {
  let cluster = placement.clusterOfNode(at) ?? placement.ownerOf(accounts[0]!)!;
  /** For each cluster that has been tried, the index of the next node to try. */
  const cursors = new Map([[cluster, Math.max(0, placement.nodesOf(cluster)!.indexOf(at))]]);

  for (let attempts = 0; attempts < MAX_ATTEMPTS;) {
    const nodes = placement.nodesOf(cluster)!;
    const cursor = cursors.get(cluster)!;
    cursors.set(cluster, cursor + 1);
    let reply = yield { ask: [{ to: nodes[cursor % nodes.length]!, body }], wait: REPLY_TIMEOUT_NS };
    const tried = cursors.size;
    while (reply !== undefined) {
      const learned = learnOwners(placement, reply.body, accounts);
      if (!isTransientError(reply.body)) return reply.body;
      if (follow !== undefined && learned.includes(follow)) cluster = placement.ownerOf(follow)!;
      if (!cursors.has(cluster)) {
        cursors.set(cluster, 0);
        break;
      }
      // Back off. During a migration, two correct clusters may redirect to each other for a moment. The reply to an
      // earlier attempt may still arrive meanwhile.
      reply = yield { wait: BACKOFF_NS };
    }
    if (cursors.size === tried) attempts++;
  }
  return undefined;
}

/** Error 11: no leader is known, or the account has moved. Error 30: a transfer or migration has locked the account. */
function isTransientError({ code }: Body): boolean {
  return code === 11 || code === 30;
}

/** Notes what a reply's `owners` says about these accounts, and returns those for which it names a real cluster. */
function learnOwners(placement: PlacementMap, { owners }: Body, accounts: readonly string[]): string[] {
  if (typeof owners !== 'object' || owners === null) return [];
  return accounts.filter((account) => placement.learn(account, (owners as Record<string, unknown>)[account]));
}
