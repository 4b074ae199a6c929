/** The values of parameters and columns in MySQL's text and binary formats. */

import { decodeIfText, formatByteCount } from '../decoder.js';
import type { SqlValue } from '../sql/statement.js';
import type { MysqlPacket } from './packets.js';

export interface MysqlType {
  /** A value of `enum_field_types`. */
  code: number;
  isUnsigned: boolean;
}

export const MYSQL_NULL: SqlValue = { text: 'NULL', isBare: true };

const TYPE = {
  oldDecimal: 0,
  float: 4,
  double: 5,
  null: 6,
  timestamp: 7,
  date: 10,
  time: 11,
  datetime: 12,
  decimal: 246,
};
/** Of TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_SIZES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const FRACTIONS = [TYPE.oldDecimal, TYPE.float, TYPE.double, TYPE.decimal];
const MAX_HEX_BYTES = 32;

export function isNullAt(bitmap: Buffer, index: number): boolean {
  return ((bitmap[index >> 3] ?? 0) & (1 << (index & 7))) !== 0;
}

export function readMysqlText(packet: MysqlPacket, { code }: MysqlType): SqlValue {
  if (!packet.hasMore()) return { text: '…', isBare: true };
  const bytes = packet.value();
  if (bytes === undefined) return MYSQL_NULL;
  const text = decodeIfText(bytes);
  if (text !== undefined) return { text, isBare: code in INTEGER_SIZES || FRACTIONS.includes(code) };
  const isLong = bytes.length > MAX_HEX_BYTES;
  return { text: isLong ? `(${formatByteCount(bytes.length)})` : `0x${bytes.toString('hex')}`, isBare: true };
}

export function readMysqlBinary(packet: MysqlPacket, type: MysqlType): SqlValue {
  if (type.code === TYPE.null) return MYSQL_NULL;
  if (!packet.hasMore()) return readMysqlText(packet, type);
  const number = readNumber(packet, type);
  if (number !== undefined) return { text: `${number}`, isBare: true };
  if (![TYPE.timestamp, TYPE.date, TYPE.time, TYPE.datetime].includes(type.code)) return readMysqlText(packet, type);
  // Trailing fields are left out if they are 0.
  return { text: formatTemporal(Buffer.concat([packet.bytes(packet.int(1))], 12), type.code), isBare: false };
}

function readNumber(packet: MysqlPacket, { code, isUnsigned }: MysqlType): number | bigint | undefined {
  const read = (size: number) => Buffer.concat([packet.bytes(size)], 8);
  if (code === TYPE.float) return Number(read(4).readFloatLE().toPrecision(7));
  if (code === TYPE.double) return read(8).readDoubleLE();
  const size = INTEGER_SIZES[code];
  if (size === undefined) return undefined;
  const bits = read(size).readBigUInt64LE();
  return isUnsigned ? bits : BigInt.asIntN(8 * size, bits);
}

function formatTemporal(bytes: Buffer, code: number): string {
  const pad = (number: number | undefined, length = 2) => `${number}`.padStart(length, '0');
  function formatClock(at: number, days = 0): string {
    const fraction = `.${pad(bytes.readUInt32LE(at + 3), 6)}`.replace(/\.?0*$/, '');
    return `${pad(24 * days + bytes[at]!)}:${pad(bytes[at + 1])}:${pad(bytes[at + 2])}${fraction}`;
  }
  if (code === TYPE.time) return (bytes[0] === 1 ? '-' : '') + formatClock(5, bytes.readUInt32LE(1));
  const date = `${pad(bytes.readUInt16LE(), 4)}-${pad(bytes[2])}-${pad(bytes[3])}`;
  return code === TYPE.date ? date : `${date} ${formatClock(4)}`;
}
