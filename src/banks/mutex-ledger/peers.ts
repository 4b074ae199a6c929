import { blockHash, type LedgerBlock } from '../../history/block-hash.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { NodeProgram } from '../../hosts/node-api/program.js';
import { createSparsePeer, interceptProgram } from '../../system/peers.js';
import type { LedgerConfig } from './config.js';
import { program } from './node.js';

type Forge = (block: LedgerBlock, profile: string) => LedgerBlock;

/** Returns a peer that sends a forged block next to each of its own. It sends no clocks, so the extra message needs none. */
function createForger(position: 'before' | 'after', forge: Forge): NodeProgram<LedgerConfig> {
  return interceptProgram(createSparsePeer(program), (node, { hashProfile }) => ({
    send(dest, body) {
      if (body.type !== 'BLOCK') return node.send(dest, body);
      const forged = { ...body, ...forge(body as Body & LedgerBlock, hashProfile) };
      const [first, second] = position === 'before' ? [forged, body] : [body, forged];
      node.send(dest, first);
      return node.send(dest, second);
    },
  }));
}

const rehash: Forge = (block, profile) => ({ ...block, hash: blockHash(profile, block) });

export const LEDGER_PEERS = {
  sparse: createSparsePeer(program),
  'wrong-hash': createForger('before', (block) => ({ ...block, amount: block.amount + 1 })),
  'wrong-prev': createForger('before', (block, profile) =>
    rehash({ ...block, prev: 'f'.repeat(64), amount: block.amount + 1 }, profile),
  ),
  // Only its height shows that this block must be rejected.
  'second-block': createForger('after', (block, profile) =>
    rehash({ ...block, prev: block.hash, amount: block.amount + 1 }, profile),
  ),
};
