/** Counts the work of all the searches on one register, so that they yield at regular intervals. */
export interface StepMeter {
  steps: number;
  turnEndsAt: number;
  /** The most completions that a search has got past. */
  linearized: number;
  /** An upper estimate of the memory that the sweep holds. */
  bytes: number;
}

const STEPS_PER_TURN = 2000;

export function createStepMeter(): StepMeter {
  return { steps: 0, turnEndsAt: STEPS_PER_TURN, linearized: 0, bytes: 0 };
}

/** Returns true, and starts the next turn, if the search must yield now. */
export function isTurnOver(meter: StepMeter): boolean {
  if (meter.steps < meter.turnEndsAt) return false;
  meter.turnEndsAt = meter.steps + STEPS_PER_TURN;
  return true;
}
