import { stepLimitSeconds } from '../lockstep/link-process.js';
import { MEMORY_KIB } from './machine-files.js';

/** The link serves somewhat more calls than this in a real second. */
const CALLS_PER_SECOND = 20_000;

/** Returns the settings with which the link refuses a runaway program. See links/native/threads/bounds.c. */
export function listBounds(): string[] {
  const mebibytes = Number(process.env.TOUCHSTONE_MEMORY_LIMIT);
  const limits = {
    'max-calls': CALLS_PER_SECOND * stepLimitSeconds(),
    'max-memory': mebibytes > 0 ? mebibytes * 2 ** 20 : MEMORY_KIB * 1024,
  };
  return Object.entries(limits).map(([key, value]) => `${key}=${Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER)}`);
}
