import { blockHash, GENESIS_HASH, HASH_PROFILES, type LedgerBlock } from '../../src/history/block-hash.js';
import type { History } from '../../src/history/history.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { reportedBlocksOf } from '../analysis/postings.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';

/**
 * Each node's ledger by itself: every block is what its hash says, points at the block before it, and nothing that
 * was appended is ever replaced. One pass, one SHA-256 a reported block.
 */
export const hashChain: Checker = {
  name: 'hash-chain',
  says: "every node's ledger is one unbroken chain of hashes that only grows",
  rules: safetyRules({
    hash: "a block's hash is the hash of its contents, by the profile that the system names",
    link: 'a block points at the hash of the block before it',
    genesis: 'the first block has height 1 and points at the genesis hash, at every node',
    height: 'heights count up by one, with no gap',
    'append-only': 'a node never appends at a height at which it already has a block',
  }),
  needs: { blocks: 'a block that a node reports' },
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      profile: {
        description: 'how the bytes of a block are laid out before hashing',
        enum: Object.keys(HASH_PROFILES),
      },
    },
  },
  check,
};

/** One node's chain as far as it is known without a gap, over all its lives. */
interface Chain {
  base: number;
  blocks: { hash: string; row: number }[];
  incarnation: number;
  /** No block since the node's restart: it may have read its chain from disk, or begin it again. */
  resumed: boolean;
}

function check(history: History, options: Record<string, unknown>): Findings {
  const { spec, config, nodes } = history.header;
  if (spec.hashChain === undefined) {
    return unsupportedFindings(hashChain, `the spec of ${spec.name} does not say which of its events append a block`);
  }
  const profile = String(options.profile ?? config.hashProfile ?? spec.hashChain.profile);
  const isKnown = Object.hasOwn(HASH_PROFILES, profile);
  const findings = createFindings(history);
  if (!isKnown) findings.unjudged('hash', 'unsupported', `no hash profile is named "${profile}"`);
  const chains = new Map<string, Chain>();

  for (const { row, process, block } of reportedBlocksOf(history)) {
    const node = formatIncarnation(history, process);
    if (block === undefined) {
      const why = `event ${row} of ${node} does not have the fields of a block`;
      findings.unjudged(Object.keys(hashChain.rules), 'unsupported', why);
      continue;
    }
    const hash = isKnown ? blockHash(profile, block) : block.hash;
    if (hash !== block.hash) {
      const summary = `block ${block.height} of ${node} (${block.tx}) is not what its hash was made of`;
      findings.violation('hash', summary, step(`its contents hash to ${hash}; it says ${block.hash}`, row));
    }
    const { participant, life } = history.processes[process];
    const chain = chains.get(participant) ?? { base: 1, blocks: [], incarnation: 1, resumed: false };
    chains.set(participant, chain);
    if (chain.incarnation !== life) Object.assign(chain, { incarnation: life, resumed: true });
    checkPosition(findings, node, chain, block, row);
    appendBlock(chain, block, row);
  }
  const silent = nodes.filter((node) => !chains.has(node));
  if (silent.length > 0 && chains.size > 0) {
    findings.warn(`not judged, for they reported no block: ${silent.join(', ')}`);
  }
  return findings.done({ blocks: reportedBlocksOf(history).length, nodes: chains.size });
}

/** At most one of the rules about a block's place: what is out of place has no predecessor to be compared with. */
function checkPosition(findings: FindingsBuilder, node: string, chain: Chain, block: LedgerBlock, row: number): void {
  const { height, prev, tx } = block;
  const { base, blocks, resumed } = chain;
  const tip = base + blocks.length - 1;
  const rowAt = (at: number) => blocks[at - base]?.row ?? -1;
  const before = blocks[height - 1 - base];

  if (blocks.length === 0 ? !resumed : resumed && height === 1) {
    if (height === 1 && prev === GENESIS_HASH) return;
    const wrong = height === 1 ? `points at ${prev}` : `has height ${height}`;
    findings.tell('genesis', () => [
      `the first block of ${node} ${wrong}; a ledger begins with height 1 and points at the genesis hash`,
      step(`its first block (${tx})`, row),
    ]);
  } else if (!resumed && height <= tip) {
    findings.tell('append-only', () => [
      `${node} appended a block at height ${height}, where its ledger had one already`,
      step(`block ${height} was there`, rowAt(height)),
      step(`and later another one was put at the same height (${tx})`, row),
    ]);
  } else if (!resumed && height > tip + 1) {
    findings.tell('height', () => [
      `${node} appended block ${height} where block ${tip + 1} was due`,
      step(`block ${tip}`, rowAt(tip)),
      step(`block ${height} (${tx})`, row),
    ]);
  } else if (before !== undefined && prev !== before.hash) {
    findings.tell('link', () => [
      `block ${height} of ${node} (${tx}) does not point at block ${height - 1} of the same ledger`,
      step(`block ${height - 1} has the hash ${before.hash}`, before.row),
      step(`block ${height} points at ${prev}`, row),
    ]);
  }
}

/** What follows is judged against this block, right or wrong, so that one mistake is told once. */
function appendBlock(chain: Chain, { height, hash }: LedgerBlock, row: number): void {
  const keptBlocks = height - chain.base;
  if (keptBlocks < 0 || keptBlocks > chain.blocks.length) Object.assign(chain, { base: height, blocks: [] });
  else chain.blocks.length = keptBlocks;
  chain.blocks.push({ hash, row });
  chain.resumed = false;
}
