import { blockHash, GENESIS_HASH, HASH_PROFILES, type LedgerBlock } from '../../../src/history/block-hash.js';
import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Diagnosis,
  type FindingsBuilder,
  nameCause,
  step,
  unsupportedFindings,
} from '../../base/findings.js';
import { reportedBlocksOf } from '../../evidence/bank/postings.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import { requireCertainOrder } from '../../evidence/members/member-order.js';
import { areReplicas } from '../../evidence/replicas/ownership.js';

/**
 * Checks each node's ledger on its own: every block matches its hash and links to the previous block, and no block is
 * ever replaced. One pass, with one SHA-256 per reported block.
 */
export const hashChain: Checker = {
  name: 'hash-chain',
  says: "each node's ledger is an unbroken, append-only hash chain",
  rules: safetyRules({
    hash: "a block's hash matches its contents under the system's hash profile",
    link: 'each block contains the hash of the previous block',
    genesis: "each node's first block has height 1 and links to the genesis hash",
    height: 'block heights increase by one, without gaps',
    'append-only': 'a node never appends a block at a height that is already occupied',
  }),
  needs: { blocks: 'a block reported by a node' },
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      profile: {
        description: "how a block's fields are serialized before hashing",
        enum: Object.keys(HASH_PROFILES),
      },
    },
  },
  check,
};

/** The profile of a ledger with its own way to hash blocks, and so with its own first block. */
const OPAQUE_PROFILE = 'opaque';

/** The latest gap-free run of blocks in a node's ledger, starting at height `base`. It spans restarts. */
interface Chain {
  base: number;
  blocks: { hash: string; row: number }[];
  incarnation: number;
  /** True until the first block after a restart. The node may either continue its recovered chain or start over. */
  resumed: boolean;
}

function check(history: History, options: Record<string, unknown>): Findings {
  const { spec, config, nodes } = history.header;
  if (spec.hashChain === undefined) {
    return unsupportedFindings(hashChain, `the spec of ${spec.name} does not say which event appends a block`);
  }
  const profile = String(options.profile ?? config.hashProfile ?? spec.hashChain.profile);
  const isKnown = Object.hasOwn(HASH_PROFILES, profile);
  const findings = createFindings(history, requireCertainOrder(history, ['link', 'height', 'append-only']));
  const isOpaque = profile === OPAQUE_PROFILE;
  if (isOpaque && reportedBlocksOf(history).length > 0)
    findings.warn('hashes were not recomputed, because the hash profile is opaque');
  if (!isKnown && !isOpaque) findings.unjudged('hash', 'unsupported', `the hash profile "${profile}" is unknown`);
  const chains = new Map<string, Chain>();

  for (const { row, process, block, lacksTransfer } of reportedBlocksOf(history)) {
    const node = formatIncarnation(history, process);
    if (block === undefined) {
      const why = `event ${row} from ${node} is not a well-formed block`;
      findings.unjudged(Object.keys(hashChain.rules), 'unsupported', why);
      continue;
    }
    if (isKnown && lacksTransfer)
      findings.unjudged('hash', 'unsupported', `block ${block.height} of ${node} lacks "from", "to", "amount" or "tx"`);
    else if (isKnown && blockHash(profile, block) !== block.hash)
      findings.lazyViolation('hash', () => explainWrongHash(node, profile, block, row));
    const { participant, life } = history.processes[process];
    const chain = chains.get(participant) ?? { base: 1, blocks: [], incarnation: 1, resumed: false };
    chains.set(participant, chain);
    if (chain.incarnation !== life) Object.assign(chain, { incarnation: life, resumed: true });
    const isFirst = chain.blocks.length === 0 || (chain.resumed && block.height <= 1);
    if (!(isOpaque && isFirst)) checkPosition(findings, node, chain, block, row);
    appendBlock(chain, block, row);
  }
  const silent = nodes.filter(
    (node) => !chains.has(node) && chains.keys().some((other) => areReplicas(history.header, node, other)),
  );
  // Until the system has settled, a node may just lag.
  if (silent.length > 0 && whyNoFinalState(history) === undefined)
    findings.lacksEvent(
      'link',
      spec.hashChain.append,
      `${silent.join(', ')} reported no blocks, although other replicas did`,
    );
  else if (silent.length > 0) findings.qualify(`nodes that reported no blocks were not checked: ${silent.join(', ')}`);
  return findings.done({ blocks: reportedBlocksOf(history).length, nodes: chains.size });
}

function explainWrongHash(node: string, profile: string, block: LedgerBlock, row: number): Diagnosis {
  const other = Object.keys(HASH_PROFILES).find((name) => blockHash(name, block) === block.hash);
  const inputOf = (name: string) => JSON.stringify(HASH_PROFILES[name](block));
  const observed = `the hash of ${node}'s block ${block.height} (${block.tx}) does not match its contents under the "${profile}" profile.`;
  const used = other === undefined ? '' : `, the SHA-256 of ${inputOf(other)}`;
  return [
    other === undefined
      ? `${observed} It matches no other known profile either.`
      : nameCause(observed, `it is the hash under the "${other}" profile`),
    step(
      `${node} appends a block with hash ${block.hash}${used}. Expected ${blockHash(profile, block)}, the SHA-256 of ${inputOf(profile)}`,
      row,
    ),
  ];
}

/** Reports at most one violation per block, because a block at the wrong height has no predecessor to compare with. */
function checkPosition(findings: FindingsBuilder, node: string, chain: Chain, block: LedgerBlock, row: number): void {
  const { height, prev, tx } = block;
  const { base, blocks, resumed } = chain;
  const tip = base + blocks.length - 1;
  const rowAt = (at: number) => blocks[at - base]?.row ?? -1;
  const before = blocks[height - 1 - base];

  // A ledger starts with the first block of a node that has not restarted, or when a restarted node starts over at height 1. Any
  // other first block after a restart may continue a recovered chain, so only its link is checked.
  if (blocks.length === 0 ? !resumed : resumed && height === 1) {
    if (height === 1 && prev === GENESIS_HASH) return;
    const wrong = height === 1 ? `links to ${prev}` : `has height ${height}`;
    findings.lazyViolation('genesis', () => [
      `${node}'s first block ${wrong}. A ledger must start at height 1 and link to the genesis hash.`,
      step(`${node} appends its first block (${tx})`, row),
    ]);
  } else if (!resumed && height <= tip) {
    findings.lazyViolation('append-only', () => [
      `${node} appended a block at height ${height}, but its ledger already had one there.`,
      step(`${node} appends block ${height}`, rowAt(height)),
      step(`${node} appends another block (${tx}) at the same height`, row),
    ]);
  } else if (!resumed && height > tip + 1) {
    findings.lazyViolation('height', () => [
      `${node} appended block ${height}, but the next height was ${tip + 1}.`,
      step(`${node} appends block ${tip}`, rowAt(tip)),
      step(`${node} appends block ${height} (${tx})`, row),
    ]);
  } else if (before !== undefined && prev !== before.hash) {
    findings.lazyViolation('link', () => [
      `${node}'s block ${height} (${tx}) does not link to block ${height - 1} of the same ledger.`,
      step(`${node} appends block ${height - 1} with hash ${before.hash}`, before.row),
      step(`${node} appends block ${height}, which links to ${prev}${formatLinkTarget(chain, prev)}`, row),
    ]);
  }
}

function formatLinkTarget({ base, blocks }: Chain, prev: string): string {
  if (prev === GENESIS_HASH) return ', the genesis hash';
  const index = blocks.findLastIndex(({ hash }) => hash === prev);
  return index < 0 ? '' : `, the hash of block ${base + index}`;
}

/** Makes the block the new tip even if it is invalid, so that one bug causes only one violation. */
function appendBlock(chain: Chain, { height, hash }: LedgerBlock, row: number): void {
  const keptBlocks = height - chain.base;
  if (keptBlocks < 0 || keptBlocks > chain.blocks.length) Object.assign(chain, { base: height, blocks: [] });
  else chain.blocks.length = keptBlocks;
  chain.blocks.push({ hash, row });
  chain.resumed = false;
}
