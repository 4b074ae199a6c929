import { getOrCreate } from '../../../src/support/collections.js';
import type { SequentialModel } from '../search.js';

/** The work that a search has done since it last yielded, and the memory that it keeps until it ends. */
export interface SearchMeter {
  steps: number;
  bytes: number;
}

const BYTES_PER_TRANSITION = 100;
/** A state is kept twice: as a value and as its fingerprint. */
const BYTES_PER_STATE = 150;
const BYTES_PER_CHARACTER = 6;
const CHARACTERS_PER_STEP = 16;

/** Numbers the states and operations of a model, and memoizes its transitions. */
export function createTransitionTable<State, Op>(model: SequentialModel<State, Op>, meter: SearchMeter) {
  const states: State[] = [];
  const stateNumbers = new Map<string, number>();
  const ops: Op[] = [];
  const opNumbers = new Map<string, number>();
  /** Indexed by operation, then by state. */
  const transitions: Map<number, readonly number[]>[] = [];

  function numberOfState(state: State): number {
    const fingerprint = model.fingerprint?.(state) ?? JSON.stringify(state);
    meter.steps += 1 + Math.floor(fingerprint.length / CHARACTERS_PER_STEP);
    return getOrCreate(stateNumbers, fingerprint, () => {
      meter.bytes += BYTES_PER_STATE + fingerprint.length * BYTES_PER_CHARACTER;
      return states.push(state) - 1;
    });
  }

  return {
    /** Every state reached so far, by number. */
    states,
    ops,
    numberOfState,
    numberOfOp: (op: Op) => getOrCreate(opNumbers, JSON.stringify(op), () => ops.push(op) - 1),
    step(state: number, op: number): readonly number[] {
      const known = (transitions[op] ??= new Map());
      let next = known.get(state);
      if (next === undefined) {
        next = model.step(states[state], ops[op]).map(numberOfState);
        known.set(state, next);
        meter.steps++;
        meter.bytes += BYTES_PER_TRANSITION;
      }
      return next;
    },
  };
}
