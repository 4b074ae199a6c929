import { stepLimitSeconds } from '../lockstep/link-process.js';
import { NotSimulableError } from '../not-simulable-error.js';
import { MEMORY_KIB } from './machine-files.js';

/** The link serves somewhat more calls than this in a real second. */
const CALLS_PER_SECOND = 20_000;

/** Returns the settings with which the link refuses a runaway program. See links/native/threads/bounds.c. */
export function listBounds(): string[] {
  const limits = {
    'max-calls': CALLS_PER_SECOND * stepLimitSeconds(),
    'max-memory': readMemoryLimit(),
  };
  return Object.entries(limits).map(([key, value]) => `${key}=${Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER)}`);
}

function readMemoryLimit(): number {
  const text = process.env.TOUCHSTONE_MEMORY_LIMIT;
  if (!text) return MEMORY_KIB * 1024;
  if (Number(text) > 0) return Number(text) * 2 ** 20;
  throw new NotSimulableError(
    `TOUCHSTONE_MEMORY_LIMIT is ${JSON.stringify(text)}, but must be a positive number of MiB, such as 8192.`,
    false,
  );
}
