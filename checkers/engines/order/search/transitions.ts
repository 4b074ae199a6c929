import { digestData, isSameData, mixHash } from '../../../../src/support/data/data-digest.js';
import type { WorkDone } from '../../../base/search-budget.js';
import type { SequentialModel } from '../model.js';

/** The next state of a transition that the model rejects. */
export const NO_STATE = -1;

const BYTES_PER_STATE = 160;
const BYTES_PER_STEP = 256;

/** A cache entry holds a state, an operation plus one, and the outcome. */
const ENTRY_WORDS = 3;
/** A larger table saves few calls of the model, because a search seldom returns to old states. */
const CACHE_ENTRIES = { min: 2 ** 6, max: 2 ** 18 };

const SLOT_WORDS = 2;
const INITIAL_SLOTS = 8;

/** V8 hashes a longer string by its length alone. */
const MAX_HASHED_LENGTH = 16_383;

/** Numbers the states of a model, so that a search compares integers, and caches its recent transitions. */
export interface TransitionTable<State = unknown, Op = unknown> {
  readonly model: SequentialModel<State, Op>;
  readonly ops: readonly Op[];
  readonly meter: WorkDone;
  /** Every state reached so far, by number. */
  readonly states: State[];
  readonly primitives: Map<unknown, number>;
  /** For the other states: a hash table with linear probing. A slot holds a hash, and a state's number plus one. */
  slots: Int32Array;
  /** The next states of the transitions that have several. The outcome `NO_STATE - 1 - i` refers to list i. */
  readonly choices: number[][];
  /** By operation: 1 if it has changed any state so far. */
  readonly hasChangedState: Uint8Array;
  cache: Int32Array;
  cacheMask: number;
  misses: number;
}

/** V8 takes `[]` for a list of integers, and discards the compiled search when a later table stores anything else first. */
export function createObjectList<Item>(): Item[] {
  return [undefined as Item].slice(1);
}

export function createTransitionTable<State, Op>(
  model: SequentialModel<State, Op>,
  ops: readonly Op[],
  meter: WorkDone,
): TransitionTable<State, Op> {
  return {
    model,
    ops,
    meter,
    states: createObjectList(),
    primitives: new Map(),
    slots: new Int32Array(INITIAL_SLOTS * SLOT_WORDS),
    choices: [],
    hasChangedState: new Uint8Array(ops.length),
    cache: new Int32Array(CACHE_ENTRIES.min * ENTRY_WORDS),
    cacheMask: CACHE_ENTRIES.min - 1,
    misses: 0,
  };
}

/** Returns the next state with this index among the possible ones, or NO_STATE if there are not that many. */
export function nextStateOf(table: TransitionTable, state: number, op: number, choice: number): number {
  // A search stays among states with nearby numbers for a while, so their entries for an operation lie side by side.
  const at = ((mixHash(0, op) + state) & table.cacheMask) * ENTRY_WORDS;
  const { cache } = table;
  const outcome = cache[at] === state && cache[at + 1] === op + 1 ? cache[at + 2] : callModel(table, state, op, at);
  if (outcome >= NO_STATE) return choice === 0 ? outcome : NO_STATE;
  return table.choices[NO_STATE - 1 - outcome][choice] ?? NO_STATE;
}

export function numberState(table: TransitionTable, state: unknown): number {
  const length = typeof state === 'string' ? state.length : 0;
  if (typeof state === 'object' || length > MAX_HASHED_LENGTH) return numberByDigest(table, state);
  table.meter.steps += length / BYTES_PER_STEP;
  let number = table.primitives.get(state);
  if (number === undefined) {
    number = addState(table, state, length);
    table.primitives.set(state, number);
  }
  return number;
}

function numberByDigest(table: TransitionTable, state: unknown): number {
  const { hash, bytes } = table.model.digest?.(state) ?? digestData(state);
  table.meter.steps += (2 * bytes) / BYTES_PER_STEP;
  const { slots } = table;
  const mask = slots.length - SLOT_WORDS;
  let at = (hash * SLOT_WORDS) & mask;
  for (; slots[at + 1] !== 0; at = (at + SLOT_WORDS) & mask)
    if (slots[at] === hash && isSameData(table.states[slots[at + 1] - 1], state)) return slots[at + 1] - 1;
  const number = addState(table, state, bytes);
  slots[at] = hash;
  slots[at + 1] = number + 1;
  if (2 * SLOT_WORDS * number > slots.length) table.slots = doubleSlots(slots);
  return number;
}

function doubleSlots(old: Int32Array): Int32Array {
  const slots = new Int32Array(2 * old.length);
  const mask = slots.length - SLOT_WORDS;
  for (let from = 0; from < old.length; from += SLOT_WORDS) {
    if (old[from + 1] === 0) continue;
    let at = (old[from] * SLOT_WORDS) & mask;
    while (slots[at + 1] !== 0) at = (at + SLOT_WORDS) & mask;
    slots[at] = old[from];
    slots[at + 1] = old[from + 1];
  }
  return slots;
}

function addState(table: TransitionTable, state: unknown, bytes: number): number {
  table.meter.steps++;
  table.meter.bytes += BYTES_PER_STATE + bytes;
  return table.states.push(state) - 1;
}

function callModel(table: TransitionTable, state: number, op: number, at: number): number {
  const before = table.states[state];
  const next = table.model.step(before, table.ops[op]);
  let outcome = NO_STATE;
  if (next.length === 1) outcome = next[0] === before ? state : numberState(table, next[0]);
  else if (next.length > 1) {
    outcome = NO_STATE - table.choices.push(next.map((one) => numberState(table, one)));
    table.meter.bytes += BYTES_PER_STATE;
  }
  if (outcome !== NO_STATE && outcome !== state) table.hasChangedState[op] = 1;
  table.meter.steps++;
  table.cache[at] = state;
  table.cache[at + 1] = op + 1;
  table.cache[at + 2] = outcome;
  if (++table.misses > table.cacheMask && table.cacheMask < CACHE_ENTRIES.max - 1) growCache(table);
  return outcome;
}

function growCache(table: TransitionTable): void {
  const old = table.cache;
  table.cache = new Int32Array(4 * old.length);
  table.cacheMask = table.cache.length / ENTRY_WORDS - 1;
  table.meter.bytes += table.cache.byteLength - old.byteLength;
  // An entry belongs in one of the copies. In the others no look-up matches it.
  for (let at = 0; at < table.cache.length; at += old.length) table.cache.set(old, at);
}
