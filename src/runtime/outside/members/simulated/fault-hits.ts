import { DISK_FAULT_EVENTS } from '../../../../../checkers/core/exercise/fault-touch.js';
import type { StreamNetwork } from '../../../network/streams/stream-network.js';
import type { MemberFault } from '../../../node-api/members.js';
import type { SimulatedMember } from './member.js';

export function countDiskEvent(
  { diskEvents }: SimulatedMember,
  kind: string,
  { bytes }: Record<string, unknown>,
): void {
  const [key, amount] = kind === 'append' || kind === 'overwrite' ? ['written', Number(bytes)] : [kind, 1];
  diskEvents.set(key, (diskEvents.get(key) ?? 0) + amount);
}

/** Returns a function that counts a fault's hits: stopped packets, written bytes, disk events, or else running members. */
export function startCountingHits(
  { kind, channels }: MemberFault,
  targets: readonly SimulatedMember[],
  network: StreamNetwork,
): () => number {
  const countEvents = (key: string) => targets.reduce((sum, { diskEvents }) => sum + (diskEvents.get(key) ?? 0), 0);
  if (channels.length > 0) return measureIncrease(() => network.countHits(channels));
  if (kind === 'power-loss') return () => countEvents('written');
  if (kind in DISK_FAULT_EVENTS) return measureIncrease(() => countEvents(DISK_FAULT_EVENTS[kind]!));
  const listRunning = () => targets.filter((member) => member.hasProcess());
  const before = listRunning();
  return () => new Set([...before, ...listRunning()]).size;
}

function measureIncrease(count: () => number): () => number {
  const before = count();
  return () => count() - before;
}
