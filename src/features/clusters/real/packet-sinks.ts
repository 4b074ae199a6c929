/** The packets from one host to another. */
export type HostChannel = readonly [from: string, to: string];

/**
 * A partition routes packets to a sink: an interface that leads nowhere. Unlike a blackhole route it has a counter, and unlike
 * a firewall it needs no further program. Channels that are cut together share a sink.
 */
export interface PacketSinks {
  /** Returns the commands of `ip` after which exactly these channels are cut. */
  reroute(channels: readonly HostChannel[]): string[];
  /** Returns a function that counts the packets which the sinks of these channels have taken since this call. They may be cut after it. */
  watch(channels: readonly HostChannel[]): () => number;
}

/** A sink has the number of its routing table. The kernel's own tables have lower numbers. */
const FIRST_SINK = 1000;
/** The position of the transmitted packets in a line of /proc/net/dev. */
const PACKETS_COLUMN = 9;

/** `readDevices` returns the router's /proc/net/dev. */
export function createPacketSinks(readDevices: () => string): PacketSinks {
  const sinkBySelector = new Map<string, number>();
  const created = new Set<number>();
  const selectorOf = ([from, to]: HostChannel) => `from ${from} to ${to}`;

  function countPackets(): Map<number, number> {
    const lines = [...readDevices().matchAll(/sink(\d+): *(.*)/g)];
    return new Map(lines.map(([, sink, counters]) => [Number(sink), Number(counters!.split(/ +/)[PACKETS_COLUMN])]));
  }

  function cut(selectors: readonly string[]): string[] {
    if (selectors.length === 0) return [];
    const used = new Set(sinkBySelector.values());
    let sink = FIRST_SINK;
    while (used.has(sink)) sink++;
    const setup = created.has(sink) ? [] : formatSinkSetup(sink);
    created.add(sink);
    for (const selector of selectors) sinkBySelector.set(selector, sink);
    return [...setup, ...selectors.map((selector) => `rule add ${selector} table ${sink}`)];
  }

  return {
    reroute(channels) {
      const wanted = new Set(channels.map(selectorOf));
      const commands = cut([...wanted].filter((selector) => !sinkBySelector.has(selector)));
      for (const [selector, sink] of sinkBySelector) {
        if (wanted.has(selector)) continue;
        commands.push(`rule delete ${selector} table ${sink}`);
        sinkBySelector.delete(selector);
      }
      return commands;
    },
    watch(channels) {
      const before = countPackets();
      return () => {
        const sinks = new Set(channels.map((channel) => sinkBySelector.get(selectorOf(channel))));
        return [...countPackets()]
          .filter(([sink]) => sinks.has(sink))
          .reduce((sum, [sink, packets]) => sum + packets - (before.get(sink) ?? 0), 0);
      };
    },
  };
}

/** Without ARP, a frame is addressed to the sink itself, so its peer discards it silently. */
function formatSinkSetup(sink: number): string[] {
  return [
    `link add name sink${sink} up arp off type veth peer name drain${sink}`,
    `link set drain${sink} up`,
    `route add default dev sink${sink} table ${sink}`,
  ];
}
