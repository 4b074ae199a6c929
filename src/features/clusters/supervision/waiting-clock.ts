import type { Host } from '../../../hosts/host.js';
import { MAX_WAIT_SHARE } from '../../../hosts/process/lag-meter.js';
import type { MemberHost } from '../members/member-host.js';

/** Most waits end sooner, and then cost no sample. */
const SAMPLE_INTERVAL = 1e9;

/**
 * Returns a clock for one wait for the members, in ns. It leaves out the time that a busy machine has kept them from running, so that
 * a program which needs 5 s of CPU time to start is not taken for broken when it gets a tenth of a core.
 */
export function createWaitingClock(
  { now, lagTime = () => 0 }: Pick<Host, 'now' | 'lagTime'>,
  { readCpuWaits }: Pick<MemberHost, 'readCpuWaits'>,
): () => number {
  const lagAtStart = lagTime();
  let sampledAt = now();
  let waits: ReadonlyMap<number, number> | undefined;
  let lost = 0;
  return () => {
    const elapsed = now() - sampledAt;
    if (readCpuWaits !== undefined && elapsed >= SAMPLE_INTERVAL) {
      const before = waits;
      const after = readCpuWaits();
      const increases = before ? [...after].map(([thread, wait]) => wait - (before.get(thread) ?? 0)) : [];
      lost += Math.min(Math.max(0, ...increases), Math.round(MAX_WAIT_SHARE * elapsed));
      waits = after;
      sampledAt += elapsed;
    }
    // The harness and the members mostly wait at the same time.
    return now() - Math.max(lagTime(), lagAtStart + lost);
  };
}
