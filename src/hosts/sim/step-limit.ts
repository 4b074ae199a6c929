import { NotSimulableError } from './not-simulable-error.js';

const DEFAULT_STEP_LIMIT_SECONDS = 10;

export function stepLimitSeconds(): number {
  return readLimitVariable('TOUCHSTONE_STEP_LIMIT', 'seconds, such as 60') ?? DEFAULT_STEP_LIMIT_SECONDS;
}

/** Returns undefined if the variable is not set. Throws NotSimulableError. */
export function readLimitVariable(name: string, unit: string): number | undefined {
  const text = process.env[name];
  if (!text) return undefined;
  if (Number(text) > 0) return Number(text);
  throw new NotSimulableError(`${name} is ${JSON.stringify(text)}, but must be a positive number of ${unit}.`, false);
}
