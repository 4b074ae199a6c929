import { createAllowance, formatFlood } from '../../../run/flood/allowance.js';

export const PACKET_CAPACITY = 30_000;
/** A request and its reply can bounce between two members about 600 times a second. */
const PACKETS_PER_SECOND_AND_CHANNEL = 500;

/**
 * The flood limit of simulated members. Computing takes no virtual time, so nothing else slows a flood down. Returns a function
 * that counts a packet to a member. `onFlood` is called at most once.
 */
export function createPacketLimit(
  memberCount: number,
  factor: number,
  now: () => number,
  onFlood: (why: string) => void,
): (from: string, isFromMember: boolean) => void {
  const allowance = createAllowance(PACKET_CAPACITY, factor);
  const perSecond = PACKETS_PER_SECOND_AND_CHANNEL * memberCount * (memberCount - 1);
  const perClientPacket = 20 + 2 * memberCount ** 2;
  const sent = new Map<string, number>();
  let total = 0;
  let seconds = 0;
  let hasFlooded = false;

  return (from, isFromMember) => {
    if (!isFromMember) return allowance.refill(perClientPacket);
    sent.set(from, (sent.get(from) ?? 0) + 1);
    total++;
    const before = seconds;
    seconds = now() / 1e9;
    allowance.refill(perSecond * (seconds - before));
    if (allowance.spend(1) || hasFlooded) return;
    hasFlooded = true;
    const [member, count] = [...sent].reduce((top, entry) => (entry[1] > top[1] ? entry : top));
    const share = `${count} of the ${total} packets between members`;
    onFlood(formatFlood(`the member ${member} sent ${share} in ${seconds.toFixed(1)} s`, factor));
  };
}
