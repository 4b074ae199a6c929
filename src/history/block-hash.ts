import { hash } from 'node:crypto';

/**
 * Hashing of ledger blocks. The hash profiles are part of the contract: specs/mutex-ledger has test vectors for each.
 */

/** A type alias rather than an interface, so that it can be passed as the fields of a local event. */
export type LedgerBlock = {
  height: number;
  /** The hash of the previous block, or GENESIS_HASH. */
  prev: string;
  hash: string;
  from: string;
  to: string;
  amount: number;
  tx: string;
};

/** The `prev` of the first block. */
export const GENESIS_HASH = '0'.repeat(64);

/** How each profile serializes a block for hashing. */
export const HASH_PROFILES: Record<string, (block: Omit<LedgerBlock, 'hash'>) => string> = {
  /** The default. Each field is a netstring (`5:hello,`), so different blocks never serialize to the same bytes. */
  netstring: (b) =>
    netstring(String(b.height)) +
    netstring(b.prev) +
    netstring(b.from) +
    netstring(b.to) +
    netstring(String(b.amount)) +
    netstring(b.tx),
  /** Concatenates the fields, as many assignment solutions do. This is ambiguous: (1, "12") and (11, "2") collide. */
  concatenation: (b) => `${b.from}${b.to}${b.amount}${b.prev}`,
};

/** Returns the SHA-256 of the serialized block (UTF-8) in lowercase hex. Throws if the profile is unknown. */
export function blockHash(profile: string, block: Omit<LedgerBlock, 'hash'>): string {
  const { height, prev, from, to, amount, tx } = block;
  const cached = hashCache.get(tx);
  if (cached?.profile === profile && cached.prev === prev && cached.height === height)
    if (cached.from === from && cached.to === to && cached.amount === amount) return cached.hash;
  if (!Object.hasOwn(HASH_PROFILES, profile)) throw new Error(`unknown hash profile "${profile}"`);
  const digest = hash('sha256', HASH_PROFILES[profile]!(block), 'hex');
  if (hashCache.size === HASH_CACHE_SIZE) hashCache.clear();
  hashCache.set(tx, { profile, height, prev, from, to, amount, tx, hash: digest });
  return digest;
}

/** The last block hashed for each transaction. Nodes and checkers hash the same blocks in quick succession. */
const hashCache = new Map<string, LedgerBlock & { profile: string }>();
const HASH_CACHE_SIZE = 1024;

function netstring(text: string): string {
  return `${Buffer.byteLength(text)}:${text},`;
}
