/**
 * What both directions of a connection share.
 *
 * The SQL alone does not show where a transaction begins and ends. Without autocommit, any statement begins one, and a deadlock,
 * a procedure or a change of the schema may end it. So a request gets a prediction, which the status in its reply corrects.
 */

import type { DecodedMessage, OpenExchange, RequestFields } from '../decoder.js';
import type { SqlStatement } from '../sql/statement.js';
import type { MysqlPacket } from './packets.js';
import type { MysqlType } from './values.js';

export interface MysqlSession {
  /** Those that the server offers, and after the login those of both sides. */
  capabilities: bigint;
  /** The commands that await their replies. */
  calls: MysqlCall[];
  statements: Map<number, MysqlStatement>;
  autocommits: boolean;
  /** Whether an exchange has been marked as the beginning of a transaction, and none as its end. */
  isInTransaction: boolean;
  /** Set while the client sends the file of a LOAD DATA LOCAL. */
  isUploading: boolean;
}

export interface MysqlColumn extends MysqlType {
  name: string;
}

export interface MysqlStatement {
  sql: SqlStatement;
  parameterCount: number;
  /** Both sides send types only when they have changed. */
  parameterTypes: MysqlType[];
  columns: MysqlColumn[];
  /** The parameters that were sent ahead of the next execution. */
  longParameters: Set<number>;
}

export interface MysqlCall {
  exchange: OpenExchange;
  /** `text` and `binary` are results in that format, `rows` come from a cursor, and `packet` is any single one. */
  awaits: 'login' | 'preparation' | 'text' | 'binary' | 'rows' | 'packet';
  statement?: MysqlStatement;
  secrets?: readonly string[];
}

/** The numbers of the bits. Those from 32 on are MariaDB's. */
const CAPABILITIES = {
  zlib: 5n,
  protocol41: 9n,
  tls: 11n,
  deprecateEof: 24n,
  optionalMetadata: 25n,
  zstd: 26n,
  queryAttributes: 27n,
  extendedMetadata: 35n,
  cachedMetadata: 36n,
};

export const MYSQL_STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8, cursorExists: 0x40 };

export function hasCapability({ capabilities }: MysqlSession, name: keyof typeof CAPABILITIES): boolean {
  return ((capabilities >> CAPABILITIES[name]) & 1n) === 1n;
}

/** MariaDB's further capabilities are in four bytes that MySQL fills with zeros. */
export function readAllCapabilities(packet: MysqlPacket, common: number): bigint {
  return BigInt(common) | (BigInt(packet.int(4)) << 32n);
}

export function predictTransaction(session: MysqlSession, { fields, role }: SqlStatement): RequestFields {
  const begins = !session.autocommits && !session.isInTransaction && role !== 'housekeeping' && role !== 'transaction';
  const transaction = fields.transaction ?? (begins ? 'begin' : undefined);
  return transaction === undefined ? {} : { transaction };
}

/** `isOpen` is whether the server has a transaction after the call. Returns the corrections for its exchange. */
export function settleTransaction(
  session: MysqlSession,
  sql: SqlStatement | undefined,
  isOpen: boolean,
): Pick<DecodedMessage, 'transaction' | 'role'> {
  const wasOpen = session.isInTransaction;
  // Steps and reports skip housekeeping, so the next statement counts as the beginning. So it does after COMMIT AND CHAIN.
  const isHousekeeping = sql === undefined || sql.role === 'housekeeping';
  const ends = sql?.fields.transaction === 'end' || (wasOpen && !isOpen);
  session.isInTransaction = isOpen && !ends && (wasOpen || !isHousekeeping);
  // SET autocommit = 1 commits.
  if (ends) return { transaction: 'end', role: isHousekeeping ? 'transaction' : undefined };
  return { transaction: session.isInTransaction && !wasOpen ? 'begin' : 'none' };
}
