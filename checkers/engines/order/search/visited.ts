import { mixHash } from '../../../../src/support/data/data-digest.js';
import type { WorkDone } from '../../../base/search-budget.js';
import { createObjectList } from './transitions.js';

/** A prefix of a linearization, reduced to what decides how it can go on. */
export interface Configuration {
  /** The state, the position, and then a bit set of the open moves that are linearized. */
  readonly words: Int32Array;
  /** The indeterminate moves that are linearized, sorted. Configurations share these lists. */
  used: readonly number[];
}

/** Indexes into `Configuration.words`. */
export const CONFIG_WORD = { state: 0, position: 1, bits: 2 } as const;

const INITIAL_CAPACITY = 8;
const BYTES_PER_LIST = 64;

/**
 * The configurations that need no second visit (Lowe 2017), numbered from 0 and packed into one array. One is also
 * covered by another that is the same but has used a subset of its indeterminate moves, because that other one can
 * copy each of its moves.
 *
 * `width` limits the configurations that differ only in their indeterminate moves. If it ever applies, the set is
 * `isPruned`, and a search that used it must not refute.
 */
export interface VisitedSet {
  /** The number of words in a configuration. */
  readonly stride: number;
  readonly meter: WorkDone;
  readonly width: number;
  isPruned: boolean;
  /** By configuration. Undefined for one that a later one has replaced. */
  readonly used: (readonly number[] | undefined)[];
  words: Int32Array;
  /** A hash table with chaining. Both arrays hold a configuration's number plus one, or 0 at the end of a chain. */
  heads: Int32Array;
  links: Int32Array;
  listBytes: number;
}

export function createVisitedSet(stride: number, meter: WorkDone, width = Number.POSITIVE_INFINITY): VisitedSet {
  const [words, heads, links] = [stride, 1, 1].map((size) => new Int32Array(size * INITIAL_CAPACITY));
  return { stride, meter, width, isPruned: false, used: createObjectList(), words, heads, links, listBytes: 0 };
}

export function bytesOfVisited(set: VisitedSet): number {
  return set.words.byteLength + 2 * set.heads.byteLength + 12 * set.used.length + set.listBytes;
}

/** Copies a configuration into `target`. Returns false if it has been replaced. */
export function loadVisited(set: VisitedSet, number: number, target: Configuration): boolean {
  const { words, stride } = set;
  const used = set.used[number];
  if (used === undefined) return false;
  for (let i = 0; i < stride; i++) target.words[i] = words[number * stride + i];
  target.used = used;
  return true;
}

/** Returns the number of the configuration if it must be visited, or else -1. */
export function addVisited(set: VisitedSet, config: Configuration): number {
  if (set.used.length === set.heads.length) grow(set);
  const { words, used } = config;
  const { stride, heads, links } = set;
  const bucket = bucketOf(set, words, 0);
  // Rivals have the same words, but neither covers the other. `longest` is the rival that has used the most moves.
  let rivals = 0;
  let longest = -1;
  for (let other = heads[bucket] - 1, previous = -1; other >= 0; other = links[other] - 1) {
    set.meter.steps += (12 + used.length) / 64;
    const otherUsed = hasWords(set, other, words) ? set.used[other] : undefined;
    if (otherUsed !== undefined) {
      if (otherUsed === used || isSubset(otherUsed, used)) return -1;
      if (isSubset(used, otherUsed)) set.used[other] = undefined;
      else if (rivals++ === 0 || otherUsed.length > set.used[longest]!.length) longest = other;
    }
    // Unlink replaced configurations from the chain on the way.
    if (set.used[other] !== undefined) previous = other;
    else if (previous < 0) heads[bucket] = links[other];
    else links[previous] = links[other];
  }
  if (rivals >= set.width) {
    // Those that have used the fewest indeterminate moves have the most options left.
    set.isPruned = true;
    if (set.used[longest]!.length <= used.length) return -1;
    set.used[longest] = undefined;
  }
  const number = set.used.length;
  if (used.length > 0 && (number === 0 || used !== set.used[number - 1]))
    set.listBytes += BYTES_PER_LIST + 8 * used.length;
  set.used.push(used);
  for (let i = 0; i < stride; i++) set.words[number * stride + i] = words[i];
  links[number] = heads[bucket];
  heads[bucket] = number + 1;
  return number;
}

function hasWords(set: VisitedSet, number: number, words: Int32Array): boolean {
  for (let i = 0; i < set.stride; i++) if (set.words[number * set.stride + i] !== words[i]) return false;
  return true;
}

function bucketOf(set: VisitedSet, words: Int32Array, from: number): number {
  let hash = 0;
  for (let i = 0; i < set.stride; i++) hash = mixHash(hash, words[from + i]);
  return hash & (set.heads.length - 1);
}

function grow(set: VisitedSet): void {
  const capacity = 2 * set.used.length;
  const words = new Int32Array(capacity * set.stride);
  words.set(set.words);
  set.words = words;
  set.heads = new Int32Array(capacity);
  set.links = new Int32Array(capacity);
  for (let number = 0; number < set.used.length; number++) {
    const bucket = bucketOf(set, words, number * set.stride);
    set.links[number] = set.heads[bucket];
    set.heads[bucket] = number + 1;
  }
}

/** Both lists must be sorted. Compares from the end, where the lists of similar configurations differ. */
function isSubset(some: readonly number[], all: readonly number[]): boolean {
  let at = all.length - 1;
  for (let i = some.length - 1; i >= 0; i--) {
    while (at >= i && all[at] > some[i]) at--;
    if (at < i || all[at--] !== some[i]) return false;
  }
  return true;
}
