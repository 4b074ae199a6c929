import { DISK_FAULT_EVENTS } from '../../../../checkers/core/exercise/fault-touch.js';
import type { StreamNetwork } from '../../network/streams/stream-network.js';
import type { MemberFault } from '../api/members.js';
import { ADAPTER_MACHINE } from './adapter-nodes.js';
import type { SimulatedMember } from './member.js';

/** Returns a function that counts a fault's hits: stopped packets, written bytes, connected peers, disk events, or else running members. */
export function startCountingHits(
  { kind, channels }: MemberFault,
  targets: readonly SimulatedMember[],
  network: StreamNetwork,
): () => number {
  const countEvents = (key: string) =>
    targets.reduce((sum, { diskTrace }) => sum + (diskTrace.counts.get(key) ?? 0), 0);
  if (channels.length > 0) return measureIncrease(() => network.countHits(channels));
  if (kind === 'power-loss') return () => countEvents('written');
  if (kind === 'reset-connections') {
    const peers = targets.flatMap(({ name }) => network.listPeers(name)).filter((peer) => peer !== ADAPTER_MACHINE);
    return () => peers.length;
  }
  if (kind in DISK_FAULT_EVENTS) return measureIncrease(() => countEvents(DISK_FAULT_EVENTS[kind]!));
  const listRunning = () => targets.filter((member) => member.hasProcess());
  const before = listRunning();
  return () => new Set([...before, ...listRunning()]).size;
}

function measureIncrease(count: () => number): () => number {
  const before = count();
  return () => count() - before;
}
