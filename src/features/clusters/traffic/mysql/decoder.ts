/**
 * The client/server protocol of MySQL and MariaDB. A command is one exchange. The server answers commands in order, and a reply
 * can be read only if its command is known, so they wait in one queue. This file reads the commands.
 */

import { type Parsing, UndecodableError } from '../byte-stream.js';
import { type ConnectionSide, enqueueRequest, type ProtocolDecoder, type TextClipper } from '../decoder.js';
import { formatSql, type SqlValue } from '../sql/statement.js';
import { parseMysql } from './dialect.js';
import { type MysqlPacket, readMysqlPacket } from './packets.js';
import { createMysqlReplyParser } from './replies.js';
import {
  hasCapability,
  type MysqlCall,
  type MysqlSession,
  type MysqlStatement,
  predictTransaction,
  readAllCapabilities,
} from './session.js';
import { isNullAt, MYSQL_NULL, type MysqlType, readMysqlBinary } from './values.js';

const COMMAND = {
  quit: 1,
  query: 3,
  prepare: 22,
  execute: 23,
  longData: 24,
  close: 25,
  reset: 26,
  fetch: 28,
  bulk: 250,
};
/** Replication is left out. */
const OTHER_COMMANDS: Readonly<Record<number, [text: string, awaits: MysqlCall['awaits']]>> = {
  2: ['select a database', 'text'],
  4: ['list columns', 'rows'],
  7: ['refresh', 'text'],
  9: ['statistics', 'packet'],
  12: ['kill a connection', 'text'],
  14: ['ping', 'text'],
  17: ['change the user', 'login'],
  27: ['set an option', 'packet'],
  31: ['reset the connection', 'text'],
};
/** MariaDB's drivers execute a statement by this ID before they know its own. */
const LAST_PREPARED = 0xffffffff;
const UNSIGNED = 0x80;
const BULK_HAS_TYPES = 0x80;

export const decodeMysql: ProtocolDecoder = (client, server, clip) => {
  const session: MysqlSession = {
    capabilities: 0n,
    calls: [],
    statements: new Map(),
    autocommits: true,
    isInTransaction: false,
    isUploading: false,
  };
  return { client: createCommandParser(client, session, clip), server: createMysqlReplyParser(server, session, clip) };
};

function createCommandParser(client: ConnectionSide, session: MysqlSession, clip: TextClipper): () => Parsing {
  let hasLoggedIn = false;
  const statementOf = (id: number) => session.statements.get(id) ?? createStatement(`EXECUTE ${id}`);

  function addHousekeeping(text: string, call: Omit<MysqlCall, 'exchange'>): void {
    enqueueRequest(session.calls, { ...call, exchange: client.request({ text, role: 'housekeeping' }) });
  }

  function execute(statement: MysqlStatement, parameters: readonly SqlValue[], awaits: MysqlCall['awaits']): void {
    const { sql } = statement;
    const { line, full, secrets } = formatSql(sql, parameters, clip);
    const fields = { ...sql.fields, ...predictTransaction(session, sql), ...(line !== full && { topic: full }) };
    const exchange = client.request({ text: line || '(empty query)', details: full, role: sql.role, fields });
    enqueueRequest(session.calls, { exchange, awaits, statement, secrets });
    statement.longParameters.clear();
  }

  function parseLogin(packet: MysqlPacket): void {
    hasLoggedIn = true;
    const [common] = [packet.int(4), packet.bytes(24)];
    session.capabilities &= readAllCapabilities(packet, common);
    if (!hasCapability(session, 'protocol41')) throw new UndecodableError();
    if (hasCapability(session, 'tls')) client.handOver('tls');
    addHousekeeping('login', { awaits: 'login' });
  }

  function parseCommand(code: number, packet: MysqlPacket): void {
    const hasAttributes = hasCapability(session, 'queryAttributes');
    switch (code) {
      case COMMAND.query:
        if (hasAttributes) {
          const [count] = [packet.count(), packet.count()];
          readBoundValues(packet, createStatement(''), count, true);
        }
        return execute(createStatement(packet.bytes().toString()), [], 'text');
      case COMMAND.prepare: {
        const statement = createStatement(packet.bytes().toString());
        session.statements.set(LAST_PREPARED, statement);
        const { line, secrets } = formatSql(statement.sql, [], clip);
        return addHousekeeping(`prepare ${line}`, { awaits: 'preparation', statement, secrets });
      }
      case COMMAND.execute: {
        const [statement] = [statementOf(packet.int(4)), packet.bytes(5)];
        const count = hasAttributes ? packet.count() : statement.parameterCount;
        return execute(statement, readBoundValues(packet, statement, count, hasAttributes), 'binary');
      }
      case COMMAND.bulk: {
        const statement = statementOf(packet.int(4));
        return execute(statement, readFirstBulkRow(packet, statement), 'binary');
      }
      case COMMAND.fetch:
        return execute({ ...createStatement('FETCH'), columns: statementOf(packet.int(4)).columns }, [], 'rows');
      case COMMAND.longData:
        return void statementOf(packet.int(4)).longParameters.add(packet.int(2));
      case COMMAND.reset:
        statementOf(packet.int(4)).longParameters.clear();
        return addHousekeeping('reset a statement', { awaits: 'text' });
      case COMMAND.close:
        return void session.statements.delete(packet.int(4));
      case COMMAND.quit:
        return;
    }
    const other = OTHER_COMMANDS[code];
    if (other === undefined) throw new UndecodableError();
    addHousekeeping(other[0], { awaits: other[1] });
  }

  return function* () {
    const packet = yield* readMysqlPacket(client);
    if (!hasLoggedIn) parseLogin(packet);
    else if (session.isUploading) session.isUploading = packet.hasMore();
    // The other packets continue a login.
    else if (packet.sequence === 0) parseCommand(packet.int(1), packet);
  };
}

function createStatement(text: string): MysqlStatement {
  const sql = parseMysql(text);
  const parameterCount = sql.tokens.filter(({ kind }) => kind === 'parameter').length;
  return { sql, parameterCount, parameterTypes: [], columns: [], longParameters: new Set() };
}

function readTypes(packet: MysqlPacket, count: number, hasNames: boolean): MysqlType[] {
  const types: MysqlType[] = [];
  while (types.length < count && packet.hasMore()) {
    types.push({ code: packet.int(1), isUnsigned: (packet.int(1) & UNSIGNED) !== 0 });
    if (hasNames) packet.value();
  }
  return types;
}

function readBoundValues(packet: MysqlPacket, statement: MysqlStatement, count: number, hasNames: boolean): SqlValue[] {
  if (count === 0) return [];
  const nulls = packet.bytes(Math.ceil(count / 8));
  if (packet.int(1) === 1) statement.parameterTypes = readTypes(packet, count, hasNames);
  return statement.parameterTypes.map((type, i) => {
    if (statement.longParameters.has(i)) return { text: '(long value)', isBare: true };
    return isNullAt(nulls, i) ? MYSQL_NULL : readMysqlBinary(packet, type);
  });
}

function readFirstBulkRow(packet: MysqlPacket, statement: MysqlStatement): SqlValue[] {
  if (packet.int(2) & BULK_HAS_TYPES) statement.parameterTypes = readTypes(packet, statement.parameterCount, false);
  return statement.parameterTypes.map((type) => {
    const indicator = packet.int(1);
    if (indicator === 0) return readMysqlBinary(packet, type);
    return indicator === 1 ? MYSQL_NULL : { text: 'DEFAULT', isBare: true };
  });
}
