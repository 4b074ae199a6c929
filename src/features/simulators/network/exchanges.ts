/**
 * Follows when each machine began its current exchange of packets. A program that prints a line after a series of requests
 * may describe the first of them, so the line can be that much later than its action.
 */
export interface PacketExchanges {
  sent(machine: string): void;
  /** The machine has received a packet, or can now handle one that it received while it was paused. */
  received(machine: string): void;
  /** Lets the exchange begin with the machine's next packet. */
  restart(machine: string): void;
  /** Returns when the machine sent the first packet of its current exchange, if it is in one. */
  startOf(machine: string): number | undefined;
}

/** An exchange ends after this many ns without a packet. That is longer than two stalls. */
const MAX_GAP = 50e6;

export function createPacketExchanges(now: () => number): PacketExchanges {
  const starts = new Map<string, number>();
  const latest = new Map<string, number>();
  const latestSent = new Map<string, number>();
  const isIdle = (machine: string) => now() - (latest.get(machine) ?? -Infinity) > MAX_GAP;
  return {
    sent(machine) {
      if (isIdle(machine) || !starts.has(machine)) starts.set(machine, now());
      latest.set(machine, now());
      latestSent.set(machine, now());
    },
    received: (machine) => void latest.set(machine, now()),
    restart(machine) {
      // The order of lines and packets within one step is not known.
      if (latestSent.get(machine) === now()) starts.set(machine, now());
      else starts.delete(machine);
    },
    startOf: (machine) => (isIdle(machine) ? undefined : starts.get(machine)),
  };
}
