import type { Body } from '../../../src/runtime/node-api/message.js';
import type { NodeContext } from '../../../src/runtime/node-api/program.js';
import type { AcceptedProposal } from '../../../src/systems/paxos/accept-log.js';
import { crossClusterNode } from './cross-cluster-node.js';
import type { TrialProgram } from './simulated-network.js';
import { singleClusterNode } from './single-cluster-node.js';

/** Wraps a program so that it runs with an altered node context. */
function withContext(change: (node: NodeContext) => Partial<NodeContext>, program = singleClusterNode): TrialProgram {
  return (node, config) => program({ ...node, ...change(node) }, config);
}

/** Wraps a program so that its outgoing messages are altered. If `alter` returns undefined, the message is dropped. */
function withAlteredMessages(alter: (body: Body) => Body | undefined, program?: TrialProgram): TrialProgram {
  const change = (node: NodeContext): Partial<NodeContext> => ({
    send(dest, body) {
      const altered = alter(body);
      return altered === undefined ? 0 : node.send(dest, altered);
    },
  });
  return withContext(change, program);
}

/** Bugs in one cluster that the trial checker must catch. They wrap the program instead of patching its source. */
export const SINGLE_CLUSTER_BUGS: Readonly<Record<string, TrialProgram>> = {
  'votes before the disk is synced': withContext(({ disk }) => ({ disk: { ...disk, sync: (done) => done() } })),
  'loses its disk in a crash': withContext(({ disk }) => {
    disk.truncate(0);
    return {};
  }),
  'omits accepted values from its promises': withAlteredMessages((body) =>
    body.type === 'ACK' ? { ...body, accepted: [] } : body,
  ),
  'prefers the value with the lowest ballot': withAlteredMessages((body) =>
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
  'commits without a quorum': withContext((node) => ({
    send(dest, body) {
      const msgId = node.send(dest, body);
      const { ballot, entries } = body;
      if (body.type === 'ACCEPT') node.send(dest, { type: 'COMMIT', ballot, committed: entries });
      return msgId;
    },
  })),
  'sends incomplete checkpoints': withAlteredMessages((body) =>
    body.type === 'CHECKPOINT'
      ? { ...body, text: JSON.stringify({ ...JSON.parse(body.text as string), changedBy: [] }) }
      : body,
  ),
  'never sends catch-up messages': withAlteredMessages((body) =>
    /^(CATCH-UP|CHECKPOINT)$/.test(body.type) ? undefined : body,
  ),
};

/** Bugs in two-phase commit between two clusters. */
export const CROSS_CLUSTER_BUGS: Readonly<Record<string, TrialProgram>> = {
  'sends a commit for an aborted transaction': withAlteredMessages(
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
  'aborts on its own after voting to commit': (node, config) => {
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
