import type { Body } from '../../hosts/node-api/message.js';
import type { NodeProgram } from '../../hosts/node-api/program.js';
import { createSparsePeer } from '../../system/peers.js';
import type { PaxosBankConfig } from './config.js';
import { program } from './node.js';

const txOf = (body: Body) => (body.command as { tx: string }).tx;

/** A coordinator may rely on the participant to repeat its vote, and send a commit only once for each vote. */
const commitOncePerVote: NodeProgram<PaxosBankConfig> = (node, config) => {
  const answered = new Set<string>();
  const send: typeof node.send = (dest, body) => {
    if (body.type !== '2PC-COMMIT') return node.send(dest, body);
    // The reference node does not use the msg_id of this message.
    if (answered.has(txOf(body))) return 0;
    answered.add(txOf(body));
    return node.send(dest, body);
  };
  const handlers = program({ ...node, send }, config);
  return {
    ...handlers,
    '2PC-PREPARED'(message) {
      answered.delete(txOf(message.body));
      handlers['2PC-PREPARED'](message);
    },
  };
};

export const PAXOS_BANK_PEERS = { sparse: createSparsePeer(commitOncePerVote) };
