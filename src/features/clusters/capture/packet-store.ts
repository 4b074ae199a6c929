import type { TappedPacket } from '../../simulators/network/tap.js';

/** Packets that wait to be processed. */
export interface PacketStore {
  add(packet: TappedPacket): void;
  /** Returns about how much memory they take, in bytes. */
  size(): number;
  takeAll(): TappedPacket[];
}

/** About what a packet takes besides its data. */
const PACKET_OVERHEAD = 400;

export function createPacketStore(): PacketStore {
  const packets: TappedPacket[] = [];
  const datagrams = new WeakMap<object, TappedPacket['content']>();
  let size = 0;
  return {
    add(packet) {
      let { content } = packet;
      if (content.kind === 'credit') return;
      size += PACKET_OVERHEAD;
      if ('bytes' in content) {
        size += content.bytes.length;
        // The bytes are a view that would keep a much larger buffer in memory. A datagram must remain one object.
        content = datagrams.get(content) ?? { ...content, bytes: Buffer.from(content.bytes) };
        if (content.kind === 'datagram') datagrams.set(packet.content, content);
      }
      packets.push({ ...packet, content } as TappedPacket);
    },
    size: () => size,
    takeAll() {
      size = 0;
      return packets.splice(0);
    },
  };
}
