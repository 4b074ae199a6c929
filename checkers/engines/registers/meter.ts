import type { WorkDone } from '../../base/search-budget.js';

/** Counts the work of all the searches on one register, so that they yield at regular intervals. `bytes` is that of the sweep. */
export interface RegisterWork extends WorkDone {
  turnEndsAt: number;
  /** The most completions that a search has got past. */
  linearized: number;
}

const STEPS_PER_TURN = 2000;

export function createRegisterWork(): RegisterWork {
  return { steps: 0, turnEndsAt: STEPS_PER_TURN, linearized: 0, bytes: 0 };
}

/** Returns true, and starts the next turn, if the search must yield now. */
export function isTurnOver(meter: RegisterWork): boolean {
  if (meter.steps < meter.turnEndsAt) return false;
  meter.turnEndsAt = meter.steps + STEPS_PER_TURN;
  return true;
}
