/** The blocks of a pcapng file (draft-ietf-opsawg-pcapng), and the IP packets in them. */

import { currentMasker } from '../../../support/secrets/redact.js';
import { maskSecretBytes } from '../../../support/secrets/redact-bytes.js';

/** An address of 4 or 16 bytes, and a port. */
export interface IpEndpoint {
  address: Buffer;
  port: number;
}

export const TCP_FLAGS = { fin: 0x01, syn: 0x02, rst: 0x04, psh: 0x08, ack: 0x10 };
/** With its headers, a segment must fit into an IP packet of 65,535 bytes. */
export const MAX_SEGMENT_BYTES = 65_000;

const BLOCK_TYPES = { section: 0x0a0d0d0a, interface: 1, names: 4, packet: 6 };
const LINKTYPE_RAW = 101;
const TCP = 6;
const UDP = 17;
const NOTHING = Buffer.alloc(0);
/** The maximum segment size, and the largest window scale, so that Wireshark never sees a full window. */
const SYN_OPTIONS = Buffer.concat([Buffer.of(2, 4), encodeIntegers(2, MAX_SEGMENT_BYTES), Buffer.of(1, 3, 3, 14)]);

/** The whole file is big-endian, like the packets. Negative and larger values wrap around. */
function encodeIntegers(size: 2 | 4, ...values: number[]): Buffer {
  const bytes = Buffer.alloc(size * values.length);
  for (const [i, value] of values.entries()) bytes.writeUIntBE((value >>> 0) % 2 ** (8 * size), i * size, size);
  return bytes;
}

function pad(bytes: Buffer): Buffer[] {
  return [bytes, Buffer.alloc(-bytes.length & 3)];
}

/** An option, or a record of names. */
function encodeOption(code: number, value: Buffer): Buffer[] {
  return [encodeIntegers(2, code, value.length), ...pad(value)];
}

function encodeBlock(type: number, parts: readonly Buffer[]): Buffer {
  const end = encodeOption(0, NOTHING);
  const length = [...parts, ...end].reduce((sum, part) => sum + part.length, 12);
  return Buffer.concat([encodeIntegers(4, type, length), ...parts, ...end, encodeIntegers(4, length)]);
}

/** Declares one interface, whose packets begin with their IP header and whose times are in ns. */
export function encodePcapHeader(): Buffer {
  return Buffer.concat([
    encodeBlock(BLOCK_TYPES.section, [encodeIntegers(4, 0x1a2b3c4d, 0x00010000, -1, -1)]),
    encodeBlock(BLOCK_TYPES.interface, [encodeIntegers(2, LINKTYPE_RAW, 0, 0, 0), ...encodeOption(9, Buffer.of(9))]),
  ]);
}

export function encodeHostName(address: Buffer, name: string): Buffer {
  const record = Buffer.concat([address, Buffer.from(`${name}\0`)]);
  return encodeBlock(BLOCK_TYPES.names, encodeOption(address.length === 4 ? 1 : 2, record));
}

export function encodePacketBlock(time: number, packet: Buffer, comment?: string): Buffer {
  return encodeBlock(BLOCK_TYPES.packet, [
    encodeIntegers(4, 0, Math.floor(time / 2 ** 32), time, packet.length, packet.length),
    ...pad(packet),
    ...(comment === undefined ? [] : encodeOption(1, Buffer.from(comment))),
  ]);
}

export function encodeTcpPacket(
  from: IpEndpoint,
  to: IpEndpoint,
  { sequence, acknowledgement, flags }: Record<'sequence' | 'acknowledgement' | 'flags', number>,
  data: Uint8Array = NOTHING,
): Buffer {
  const options = flags & TCP_FLAGS.syn ? SYN_OPTIONS : NOTHING;
  const segment = Buffer.concat([
    encodeIntegers(2, from.port, to.port),
    encodeIntegers(4, sequence, acknowledgement),
    encodeIntegers(2, ((5 + options.length / 4) << 12) | flags, 0xffff, 0, 0),
    options,
    data,
  ]);
  return encodeIpPacket(from.address, to.address, TCP, segment);
}

export function encodeUdpPacket(from: IpEndpoint, to: IpEndpoint, data: Uint8Array): Buffer {
  const datagram = Buffer.concat([encodeIntegers(2, from.port, to.port, 8 + data.length, 0), data]);
  return encodeIpPacket(from.address, to.address, UDP, datagram);
}

/** Masks the secrets in `payload`, and then fills in its checksum, which later masking would spoil. */
function encodeIpPacket(from: Buffer, to: Buffer, protocol: number, payload: Buffer): Buffer {
  maskSecretBytes(payload, currentMasker().distinctive);
  const checksum = computeChecksum([from, to, encodeIntegers(2, protocol, payload.length), payload]);
  // In UDP, 0 means that there is none.
  if (protocol === UDP) payload.writeUInt16BE(checksum || 0xffff, 6);
  else payload.writeUInt16BE(checksum, 16);
  if (from.length === 16)
    return Buffer.concat([encodeIntegers(2, 0x6000, 0, payload.length, (protocol << 8) | 64), from, to, payload]);
  const header = Buffer.concat([
    encodeIntegers(2, 0x4500, 20 + payload.length, 0, 0x4000, (64 << 8) | protocol, 0),
    from,
    to,
  ]);
  header.writeUInt16BE(computeChecksum([header]), 10);
  return Buffer.concat([header, payload]);
}

/** RFC 1071. Only the last part may have an odd length. */
function computeChecksum(parts: readonly Buffer[]): number {
  let sum = 0;
  for (const part of parts) for (let i = 0; i < part.length; i += 2) sum += (part[i]! << 8) + (part[i + 1] ?? 0);
  return 0xffff - (sum % 0xffff || 0xffff);
}
