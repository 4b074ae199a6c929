import { ERROR_CODES } from '../../history/error-codes.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { ClientContext, OperationCoroutine } from '../../system/clients/operation.js';
import { type ContactedCluster, hasRejectedAll, requestFromClusters } from './cluster-requests.js';

const MAX_PREPARE_ATTEMPTS = 5;
/** A client that cannot deliver its decision in this many attempts leaves the cluster in doubt. */
const MAX_DECISION_ATTEMPTS = 20;

/** The result of a transfer whose contact server could not confirm a quorum. */
export const ABORTED_WITHOUT_QUORUM = { never: 'aborted: no quorum' };

export interface CoordinatedTransfer extends Record<string, unknown> {
  tx: string;
  from: string;
  to: string;
  amount: number;
}

/**
 * Runs two-phase commit with the client as coordinator. It asks both clusters to prepare concurrently and commits if
 * both do. It aborts if the sender has insufficient funds, an account is locked, or a cluster has no quorum or does not
 * vote in time.
 */
export function* coordinateTransfer(
  client: ClientContext,
  transfer: CoordinatedTransfer,
  clusters: readonly ContactedCluster[],
  confirmsQuorum: boolean,
): OperationCoroutine {
  const votes = yield* requestFromClusters(
    client,
    clusters,
    { type: '2PC-PREPARE', ...transfer },
    { attempts: MAX_PREPARE_ATTEMPTS, confirmsQuorum, isConclusive: isNoVote },
  );
  const allPrepared = votes.every((vote) => vote?.type === '2PC-PREPARED');
  const decision = { type: allPrepared ? '2PC-COMMIT' : '2PC-ABORT', ...transfer };
  const acks = yield* requestFromClusters(client, clusters, decision, { attempts: MAX_DECISION_ATTEMPTS });
  if (!clusters.every((cluster, i) => acks[i]?.type === '2PC-ACK' || hasRejectedAll(cluster))) return undefined;
  if (allPrepared) return { result: { result: 'applied', tx: transfer.tx, legs: votes.map((vote) => vote!.leg) } };
  const refusal = votes.find((vote) => vote?.type === '2PC-REFUSED');
  if (refusal !== undefined) {
    const { account, version, balance } = refusal;
    return { result: { result: 'refused', tx: transfer.tx, account, version, balance } };
  }
  if (votes.some((vote) => vote?.code === ERROR_CODES.temporarilyUnavailable.code)) return ABORTED_WITHOUT_QUORUM;
  return { never: 'aborted: an account was locked, or no quorum voted in time' };
}

/** One vote to abort decides the transfer. */
function isNoVote({ type }: Body): boolean {
  return type === '2PC-REFUSED' || type === 'error';
}
