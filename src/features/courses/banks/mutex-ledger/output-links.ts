/**
 * Checks the links of a printed chain. Programs serialize blocks differently, so no hash is recomputed. A block's printed `hash` need
 * not even be what the next `prev` refers to: it may be a proof of work. So a link counts as broken only if some `prev` is the printed
 * hash of some block, or if all blocks have the same `prev`.
 */

const LABELED_HASH =
  /(?<![a-z])(?:(prev(?:ious)?(?:[ _-]?block)?(?:[ _-]?hash)?)|hash)\W{1,4}(?:0x)?([\da-f]{6,}|0+|none|null|nil)\b/gi;

interface PrintedHashes {
  prevs: string[];
  hashes: string[];
}

function readHashes(lines: readonly string[]): PrintedHashes {
  const found: PrintedHashes = { prevs: [], hashes: [] };
  for (const [, prev, value] of lines.join('\n').matchAll(LABELED_HASH))
    found[prev === undefined ? 'hashes' : 'prevs'].push(value.toLowerCase());
  return found;
}

/** A block may have lines before and after that of its transfer. Returns each way to divide them that gives every block its hashes. */
function listReadings(lines: readonly string[], blockLines: readonly number[]): PrintedHashes[] {
  const count = blockLines.length;
  const linesPerBlock = Math.max(1, blockLines[1] - blockLines[0]);
  return Array.from({ length: linesPerBlock }, (_, before) => {
    const [first, last] = [blockLines[0], blockLines[count - 1]].map((line) => line - 1 - before);
    return readHashes(lines.slice(Math.max(0, first), last + linesPerBlock));
  }).filter(({ prevs, hashes }) => prevs.length === count && (hashes.length === count || hashes.length === 0));
}

/** A program may shorten either hash, but not to the "0" that stands for no block. */
function isSameHash(one: string, other: string): boolean {
  return one.length > 1 && other.length > 1 && (one.startsWith(other) || other.startsWith(one));
}

/** Zeros may match by chance: they stand for no block, and also begin a shortened proof of work. */
function refersTo(prev: string, hash: string): boolean {
  return isSameHash(hash, prev) && ![prev, hash].some((one) => /^(0+|none|null|nil)$/.test(one));
}

/** The line of a block's transfer, which counts from 1, and that transfer. */
interface PrintedBlock {
  line: number;
  transfer: string;
}

export function describeBrokenLink(lines: readonly string[], blocks: readonly PrintedBlock[]): string | undefined {
  if (blocks.length < 2) return undefined;
  const blockLines = blocks.map(({ line }) => line);
  const problems = listReadings(lines, blockLines).map(
    (reading) => findBrokenLink(reading, blockLines) ?? findImpossibleHash(reading, blocks),
  );
  return problems.includes(undefined) ? undefined : problems[0];
}

/** Shortened hashes may be equal by chance, and zeros may be a placeholder. */
const isFullHash = (hash: string) => hash.length >= 32 && /[^0]/.test(hash);

/** Links that all hold may still form no chain. Equal transfers may share a hash, if it is a proof of work over the transfer alone. */
function findImpossibleHash({ prevs, hashes }: PrintedHashes, blocks: readonly PrintedBlock[]): string | undefined {
  for (const [i, hash] of hashes.entries()) {
    const first = blocks[hashes.indexOf(hash)];
    if (isFullHash(hash) && first.transfer !== blocks[i].transfer)
      return `the blocks on output lines ${first.line} and ${blocks[i].line} have different transfers, but the same hash ${hash}`;
  }
  return prevs.every((prev) => isFullHash(prev) && hashes.includes(prev))
    ? 'the links of the printed blockchain form a cycle: the previous hash of its first block is the hash of a later block'
    : undefined;
}

function findBrokenLink({ prevs, hashes }: PrintedHashes, blockLines: readonly number[]): string | undefined {
  // The newest block may come last or first.
  const orders = [1, -1].map((distance) =>
    hashes.flatMap((hash, i) => {
      const prev = prevs[i + distance];
      return prev === undefined ? [] : { hash, prev, line: blockLines[i + distance], holds: isSameHash(hash, prev) };
    }),
  );
  if (orders.some((links) => links.length > 0 && links.every(({ holds }) => holds))) return undefined;
  const usesPrintedHashes = prevs.some((prev) => hashes.some((hash) => refersTo(prev, hash)));
  const links = usesPrintedHashes ? (orders.find((all) => all.some(({ holds }) => holds)) ?? orders[0]) : [];
  const broken = links.find(({ holds }) => !holds);
  if (broken !== undefined)
    return `the block on output line ${broken.line} has the previous hash ${broken.prev}, but the block before it has the hash ${broken.hash}`;
  return new Set(prevs).size === 1
    ? `every block of the printed blockchain has the previous hash ${prevs[0]}`
    : undefined;
}
