import { NotSimulableError } from './not-simulable-error.js';

const DEFAULT_STEP_LIMIT_SECONDS = 10;

let isLifted = false;

/** The processes that `work` starts may take any time for a step, as they do under a debugger. */
export function withoutStepLimit<Result>(work: () => Result): Result {
  isLifted = true;
  try {
    return work();
  } finally {
    isLifted = false;
  }
}

export function stepLimitSeconds(): number {
  if (isLifted) return Infinity;
  return readLimitVariable('TOUCHSTONE_STEP_LIMIT', 'seconds, such as 60') ?? DEFAULT_STEP_LIMIT_SECONDS;
}

/** Returns undefined if the variable is not set. Throws NotSimulableError. */
export function readLimitVariable(name: string, unit: string): number | undefined {
  const text = process.env[name];
  if (!text) return undefined;
  if (Number(text) > 0) return Number(text);
  throw new NotSimulableError(`${name} is ${JSON.stringify(text)}, but must be a positive number of ${unit}.`, false);
}
