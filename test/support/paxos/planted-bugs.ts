import type { Body } from '../../../src/node-api/message.js';
import type { NodeContext } from '../../../src/node-api/program.js';
import type { AcceptedProposal } from '../../../src/systems/paxos/accept-log.js';
import { crossClusterNode } from './cross-cluster-node.js';
import type { TrialProgram } from './simulated-network.js';
import { singleClusterNode } from './single-cluster-node.js';

/** The program in a context that is not what it seems. */
function withContext(change: (node: NodeContext) => Partial<NodeContext>, program = singleClusterNode): TrialProgram {
  return (node, config) => program({ ...node, ...change(node) }, config);
}

/** What it sends, altered; undefined: it says nothing. */
function withAlteredMessages(alter: (body: Body) => Body | undefined, program?: TrialProgram): TrialProgram {
  const change = (node: NodeContext): Partial<NodeContext> => ({
    send(dest, body) {
      const altered = alter(body);
      return altered === undefined ? 0 : node.send(dest, altered);
    },
  });
  return withContext(change, program);
}

/** Bugs that the judge must find, planted around the programs: their own lines stay as they are. Of one cluster: */
export const SINGLE_CLUSTER_BUGS: Readonly<Record<string, TrialProgram>> = {
  'votes before the disk is synced': withContext(({ disk }) => ({ disk: { ...disk, sync: (done) => done() } })),
  'forgets everything when it falls': withContext(({ disk }) => {
    disk.truncate(0);
    return {};
  }),
  'keeps from candidates what it has accepted': withAlteredMessages((body) =>
    body.type === 'ACK' ? { ...body, accepted: [] } : body,
  ),
  'prefers what was accepted first': withAlteredMessages((body) =>
    body.type === 'ACK'
      ? {
          ...body,
          accepted: (body.accepted as AcceptedProposal[]).map((proposal) => ({
            ...proposal,
            ballot: [-proposal.ballot[0], ''],
          })),
        }
      : body,
  ),
  'commits without a majority': withContext((node) => ({
    send(dest, body) {
      const msgId = node.send(dest, body);
      const { ballot, entries } = body;
      if (body.type === 'ACCEPT') node.send(dest, { type: 'COMMIT', ballot, committed: entries });
      return msgId;
    },
  })),
  'hands on half a checkpoint': withAlteredMessages((body) =>
    body.type === 'CHECKPOINT'
      ? { ...body, text: JSON.stringify({ ...JSON.parse(body.text as string), changedBy: [] }) }
      : body,
  ),
  'never catches anybody up': withAlteredMessages((body) =>
    /^(CATCH-UP|CHECKPOINT)$/.test(body.type) ? undefined : body,
  ),
};

/** Of two clusters: */
export const CROSS_CLUSTER_BUGS: Readonly<Record<string, TrialProgram>> = {
  'has the other cluster commit what it has aborted': withAlteredMessages(
    (body) => (body.type === '2PC-ABORT' ? { ...body, type: '2PC-COMMIT' } : body),
    crossClusterNode,
  ),
  'votes before it has prepared': (node, config) => {
    const handlers = crossClusterNode(node, config);
    return {
      ...handlers,
      '2PC-PREPARE'(message) {
        node.send(message.src, { ...message.body, type: '2PC-PREPARED', msg_id: undefined });
        handlers['2PC-PREPARE']!(message);
      },
    };
  },
  'aborts by itself what it has voted for': (node, config) => {
    const handlers = crossClusterNode(node, config);
    return {
      ...handlers,
      '2PC-PREPARE'(message) {
        handlers['2PC-PREPARE']!(message);
        node.after(15, () => handlers['2PC-ABORT']!(message));
      },
    };
  },
};
