import { blockHash, type LedgerBlock } from '../../history/block-hash.js';
import type { Body } from '../../runtime/node-api/message.js';
import type { Peer } from '../../systems/api/system.js';
import { createSparsePeer, interceptProgram } from '../../systems/peers.js';
import type { LedgerConfig } from './config.js';
import { program } from './node.js';

type Forge = (block: LedgerBlock, profile: string) => LedgerBlock;

/** Returns a peer that sends a forged block next to each of its own. It sends no clocks, so the extra message needs none. */
function createForger(says: string, forge: Forge, isAfter = false): Peer<LedgerConfig> {
  return {
    says,
    program: interceptProgram(createSparsePeer(program).program, (node, { hashProfile }) => ({
      send(dest, body) {
        if (body.type !== 'BLOCK') return node.send(dest, body);
        const forged = { ...body, ...forge(body as Body & LedgerBlock, hashProfile) };
        const [first, second] = isAfter ? [body, forged] : [forged, body];
        node.send(dest, first);
        return node.send(dest, second);
      },
    })),
  };
}

const rehash: Forge = (block, profile) => ({ ...block, hash: blockHash(profile, block) });

export const LEDGER_PEERS: Record<string, Peer<LedgerConfig>> = {
  sparse: createSparsePeer(program),
  'wrong-hash': createForger('precedes each block with one whose amount does not match its hash', (block) => ({
    ...block,
    amount: block.amount + 1,
  })),
  'wrong-prev': createForger('precedes each block with one that names another predecessor', (block, profile) =>
    rehash({ ...block, prev: 'f'.repeat(64), amount: block.amount + 1 }, profile),
  ),
  'second-block': createForger(
    'follows each block with another of the same height',
    (block, profile) => rehash({ ...block, prev: block.hash, amount: block.amount + 1 }, profile),
    true,
  ),
};
