/** The values of parameters and columns in PostgreSQL's text and binary formats. */

import { decodeIfText, formatByteCount } from '../decoder.js';
import type { SqlValue } from '../sql/statement.js';

const BOOL = 16;
/** The OIDs of int8, int2, int4, oid, float4, float8 and numeric. */
const NUMBER_TYPES = new Set([20, 21, 23, 26, 700, 701, 1700]);
/** The OIDs of the arrays of bool, bytea, int2, int4, text, varchar, int8, float4, float8, timestamps, numeric, uuid and jsonb. */
const ARRAY_TYPES = new Set([1000, 1001, 1005, 1007, 1009, 1015, 1016, 1021, 1022, 1115, 1185, 1231, 2951, 3807]);
const EPOCH_MS = Date.UTC(2000, 0, 1);
const MAX_HEX_BYTES = 32;
const MAX_ELEMENTS = 50;

/** By OID: the size of a value if it is fixed, and its text. */
const BINARY_FORMATS: Readonly<Record<number, [number | undefined, (bytes: Buffer) => string | undefined]>> = {
  [BOOL]: [1, (bytes) => (bytes[0] === 0 ? 'false' : 'true')],
  20: [8, (bytes) => `${bytes.readBigInt64BE()}`],
  21: [2, (bytes) => `${bytes.readInt16BE()}`],
  23: [4, (bytes) => `${bytes.readInt32BE()}`],
  26: [4, (bytes) => `${bytes.readUInt32BE()}`],
  700: [4, (bytes) => `${Number(bytes.readFloatBE().toPrecision(7))}`],
  701: [8, (bytes) => `${bytes.readDoubleBE()}`],
  1082: [4, (bytes) => formatInstant(BigInt(bytes.readInt32BE()) * 86_400_000_000n).split(' ')[0]],
  1083: [8, (bytes) => formatInstant(bytes.readBigInt64BE()).split(' ')[1]],
  1114: [8, (bytes) => formatInstant(bytes.readBigInt64BE())],
  1184: [8, (bytes) => formatInstant(bytes.readBigInt64BE(), '+00')],
  1186: [16, formatInterval],
  1700: [undefined, formatNumeric],
  2950: [16, (bytes) => bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')],
  // A version precedes the text of jsonb.
  3802: [undefined, (bytes) => decodeIfText(bytes.subarray(1))],
};

/** `type` is the OID, or 0 if it is unknown. `bytes` is undefined for NULL. */
export function decodePostgresValue(bytes: Buffer | undefined, type: number, isBinary: boolean): SqlValue {
  if (bytes === undefined) return { text: 'NULL', isBare: true };
  const text = (isBinary ? decodeBinary(bytes, type) : undefined) ?? decodeIfText(bytes) ?? formatHex(bytes);
  if (type === BOOL) return { text: text === 't' ? 'true' : text === 'f' ? 'false' : text, isBare: true };
  // Some drivers leave it to the server to infer the type, and send all values as text.
  return {
    text,
    isBare: NUMBER_TYPES.has(type) || (type === 0 && /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?|true|false)$/.test(text)),
  };
}

function decodeBinary(bytes: Buffer, type: number): string | undefined {
  if (ARRAY_TYPES.has(type)) return formatArray(bytes);
  const [size = bytes.length, format] = BINARY_FORMATS[type] ?? [];
  return size === bytes.length ? format?.(bytes) : undefined;
}

function formatHex(bytes: Buffer): string {
  return bytes.length > MAX_HEX_BYTES ? `(${formatByteCount(bytes.length)})` : `\\x${bytes.toString('hex')}`;
}

function formatInstant(microseconds: bigint, zone = ''): string {
  const fraction = ((microseconds % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const date = new Date(EPOCH_MS + Number((microseconds - fraction) / 1000n));
  if (Number.isNaN(date.getTime())) return microseconds < 0 ? '-infinity' : 'infinity';
  const decimals = `.${`${fraction}`.padStart(6, '0')}`.replace(/\.?0*$/, '');
  return `${date.toISOString().slice(0, -5).replace('T', ' ')}${decimals}${zone}`;
}

function formatInterval(bytes: Buffer): string {
  const months = bytes.readInt32BE(12);
  const days = bytes.readInt32BE(8);
  const seconds = Number(bytes.readBigInt64BE()) / 1e6;
  return `${months === 0 ? '' : `${months} months `}${days === 0 ? '' : `${days} days `}${seconds} seconds`;
}

/** The digits have the base 10,000, and `weight` is the exponent of the first. */
function formatNumeric(bytes: Buffer): string | undefined {
  if (bytes.length < 8 || bytes.length !== 8 + 2 * bytes.readUInt16BE()) return undefined;
  const weight = bytes.readInt16BE(2);
  const sign = bytes.readUInt16BE(4);
  const scale = bytes.readUInt16BE(6);
  if (sign >= 0xc000) return sign === 0xc000 ? 'NaN' : sign === 0xd000 ? 'Infinity' : '-Infinity';
  if (weight > MAX_ELEMENTS || scale > 4 * MAX_ELEMENTS) return undefined;
  const digits = (first: number, count: number) =>
    Array.from({ length: Math.max(0, count) }, (_, i) => {
      const offset = 8 + 2 * (first + i);
      return `${offset >= 8 && offset < bytes.length ? bytes.readUInt16BE(offset) : 0}`.padStart(4, '0');
    }).join('');
  const whole = digits(0, weight + 1).replace(/^0+/, '') || '0';
  const fraction = digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === 0 ? '' : '-'}${whole}${scale === 0 ? '' : `.${fraction}`}`;
}

/** Only an array of at most one dimension. */
function formatArray(bytes: Buffer): string | undefined {
  if (bytes.length < 12 || bytes.readUInt32BE() > 1 || ARRAY_TYPES.has(bytes.readUInt32BE(8))) return undefined;
  const elements: string[] = [];
  let at = 20;
  while (at + 4 <= bytes.length && elements.length < MAX_ELEMENTS) {
    const size = bytes.readInt32BE(at);
    const element = size < 0 ? undefined : bytes.subarray(at + 4, at + 4 + size);
    elements.push(decodePostgresValue(element, bytes.readUInt32BE(8), true).text);
    at += 4 + Math.max(0, size);
  }
  return `{${elements.join(',')}${at < bytes.length ? ',…' : ''}}`;
}
