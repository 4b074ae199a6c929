import { readLimitVariable, stepLimitSeconds } from '../../../hosts/sim/step-limit.js';
import { MEMORY_KIB } from './machine-files.js';

/** The link serves somewhat more calls than this in a real second. */
const CALLS_PER_SECOND = 20_000;

/** Returns the settings with which the link refuses a runaway program. See links/native/threads/bounds.c. */
export function listBounds(): string[] {
  const limits = {
    'max-calls': CALLS_PER_SECOND * stepLimitSeconds(),
    'max-cpu': 1e9 * stepLimitSeconds(),
    'max-memory': 2 ** 20 * (readLimitVariable('TOUCHSTONE_MEMORY_LIMIT', 'MiB, such as 8192') ?? MEMORY_KIB / 1024),
  };
  return Object.entries(limits).map(([key, value]) => `${key}=${Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER)}`);
}
