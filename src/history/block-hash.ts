import { hash } from 'node:crypto';

/** How the blocks of a ledger are hashed. A profile is a contract: specs/mutex-ledger spells each out with vectors. */

/** No interface: it is also told as the fields of an event. */
export type LedgerBlock = {
  height: number;
  /** Hash of the block before it, or GENESIS. */
  prev: string;
  hash: string;
  from: string;
  to: string;
  amount: number;
  tx: string;
};

/** What the first block points at. */
export const GENESIS_HASH = '0'.repeat(64);

/** The bytes of a block that its hash covers, by profile. */
export const HASH_PROFILES: Record<string, (block: Omit<LedgerBlock, 'hash'>) => string> = {
  /** Each field as a netstring (`5:hello,`), so that no two different blocks have the same bytes. The default. */
  netstring: (b) =>
    netstring(String(b.height)) +
    netstring(b.prev) +
    netstring(b.from) +
    netstring(b.to) +
    netstring(String(b.amount)) +
    netstring(b.tx),
  /** The fields end to end, as many originals do it: (1, "12") and (11, "2") collide. */
  concatenation: (b) => `${b.from}${b.to}${b.amount}${b.prev}`,
};

/** SHA-256 in lower-case hex of the block's bytes (UTF-8) under a profile. Throws on an unknown profile. */
export function blockHash(profile: string, block: Omit<LedgerBlock, 'hash'>): string {
  const { height, prev, from, to, amount, tx } = block;
  const cached = hashCache.get(tx);
  if (cached?.profile === profile && cached.prev === prev && cached.height === height)
    if (cached.from === from && cached.to === to && cached.amount === amount) return cached.hash;
  if (!Object.hasOwn(HASH_PROFILES, profile)) throw new Error(`no hash profile is named "${profile}"`);
  const digest = hash('sha256', HASH_PROFILES[profile]!(block), 'hex');
  if (hashCache.size === HASH_CACHE_SIZE) hashCache.clear();
  hashCache.set(tx, { profile, height, prev, from, to, amount, tx, hash: digest });
  return digest;
}

/** What was hashed last of each transaction: nodes and checkers all ask for the same blocks, one soon after the other. */
const hashCache = new Map<string, LedgerBlock & { profile: string }>();
const HASH_CACHE_SIZE = 1024;

function netstring(text: string): string {
  return `${Buffer.byteLength(text)}:${text},`;
}
