/** Reads what a MySQL server sends. A result has the same wording as one of PostgreSQL, such as `UPDATE 1` or `2 rows`. */

import { pluralize } from '../../../../support/text/pluralize.js';
import { type Parsing, UndecodableError } from '../byte-stream.js';
import { type ConnectionSide, type DecodedMessage, joinPresent, rememberLatest, type TextClipper } from '../decoder.js';
import { WIRE_MASK } from '../masking.js';
import { formatResultRow, formatSqlResult, MAX_SHOWN_ROWS } from '../sql/results.js';
import type { SqlStatement } from '../sql/statement.js';
import { MYSQL_HEADER, type MysqlPacket, readMysqlPacket } from './packets.js';
import {
  hasCapability,
  MYSQL_STATUS,
  type MysqlCall,
  type MysqlColumn,
  type MysqlSession,
  predictTransaction,
  readAllCapabilities,
  settleTransaction,
} from './session.js';
import { isNullAt, MYSQL_NULL, readMysqlBinary, readMysqlText } from './values.js';

interface Result extends DecodedMessage {
  status?: number;
  hasRows?: boolean;
}

/** An error may take the place of any packet, and ends the reply. */
class ErrorReply extends Error {
  constructor(
    readonly code: number,
    text: string,
  ) {
    super(`ERROR ${code} ${text.replace(/^#(.{5})/, '($1) ')}`);
  }
}

/** MariaDB reports the progress of a long statement as an error with this code. */
const PROGRESS = 0xffff;
/** A deadlock, and a conflict under MariaDB's snapshot isolation. Other errors undo only their statement. */
const ROLLBACK_ERRORS = [1213, 1020];
const UNSIGNED_COLUMN = 32;
const MAX_RESULTS = 20;
const MAX_COLUMNS = 0xffff;
const CHANGE_VERBS = ['INSERT', 'UPDATE', 'DELETE'];

export function createMysqlReplyParser(
  server: ConnectionSide,
  session: MysqlSession,
  clip: TextClipper,
): () => Parsing {
  let hasGreeted = false;

  function* readPacket(): Parsing<MysqlPacket> {
    for (;;) {
      const packet = yield* readMysqlPacket(server);
      if (packet.header !== MYSQL_HEADER.error) return packet;
      const [, code] = [packet.int(1), packet.int(2)];
      if (code !== PROGRESS) throw new ErrorReply(code, packet.bytes().toString());
    }
  }

  function readEndStatus(packet: MysqlPacket): number {
    if (!packet.isEnd) throw new UndecodableError();
    if (hasCapability(session, 'deprecateEof')) return readOk(packet).status;
    packet.bytes(3);
    return packet.int(2);
  }

  function* readColumns(count: number): Parsing<{ columns: MysqlColumn[]; status: number }> {
    if (count > MAX_COLUMNS) throw new UndecodableError();
    const columns: MysqlColumn[] = [];
    while (columns.length < count) columns.push(readColumn(yield* readPacket(), session));
    return { columns, status: hasCapability(session, 'deprecateEof') ? 0 : readEndStatus(yield* readPacket()) };
  }

  function* readRows({ statement, awaits, secrets }: MysqlCall, verb = ''): Parsing<Result> {
    const rows: string[] = [];
    let count = 0;
    let packet = yield* readPacket();
    for (; !packet.isEnd; packet = yield* readPacket())
      if (count++ < MAX_SHOWN_ROWS && statement)
        rows.push(formatResultRow(readRow(packet, statement.columns, awaits !== 'text'), clip, secrets));
    const status = readEndStatus(packet);
    if (status & MYSQL_STATUS.cursorExists && awaits === 'binary') return { text: 'cursor', status };
    const changedRows = CHANGE_VERBS.includes(verb) ? count : undefined;
    const title = changedRows === undefined ? pluralize(count, 'row') : `${verb} ${count}`;
    return { ...formatSqlResult(title, rows, count), changedRows, status, hasRows: true };
  }

  function* readPreparation({ statement }: MysqlCall): Parsing<Result> {
    const packet = yield* readPacket();
    const [, id, columnCount, parameterCount] = [
      packet.int(1),
      packet.int(4),
      packet.int(2),
      packet.int(2),
      packet.int(3),
    ];
    rememberLatest(session.statements, id, Object.assign(statement!, { parameterCount }));
    const hasMetadata = !hasCapability(session, 'optionalMetadata') || packet.int(1) === 1;
    if (hasMetadata && parameterCount > 0) yield* readColumns(parameterCount);
    if (hasMetadata && columnCount > 0) statement!.columns = (yield* readColumns(columnCount)).columns;
    return { text: 'ok' };
  }

  function* readResult(call: MysqlCall, verb: string | undefined): Parsing<Result> {
    const { awaits, statement } = call;
    if (awaits === 'preparation') return yield* readPreparation(call);
    if (awaits === 'rows') return yield* readRows(call);
    let packet = yield* readPacket();
    if (awaits === 'packet') return { text: 'ok' };
    while (awaits === 'login' && packet.header !== MYSQL_HEADER.ok) packet = yield* readPacket();
    if (packet.header === MYSQL_HEADER.upload) {
      session.isUploading = true;
      packet = yield* readPacket();
    }
    if (packet.header === MYSQL_HEADER.ok) return readOk(packet, verb);
    const count = packet.count();
    const mayOmit = hasCapability(session, 'cachedMetadata') || hasCapability(session, 'optionalMetadata');
    const { columns, status } = yield* readColumns(mayOmit && packet.int(1) === 0 ? 0 : count);
    if (statement && columns.length > 0) statement.columns = columns;
    return status & MYSQL_STATUS.cursorExists && awaits === 'binary'
      ? { text: 'cursor', status }
      : yield* readRows(call, verb);
  }

  function* readReply(call: MysqlCall): Parsing {
    const sql = call.awaits === 'preparation' ? undefined : call.statement?.sql;
    const verbs = sql === undefined ? [] : listVerbs(sql);
    const results: Result[] = [];
    let isOpen = session.isInTransaction;
    try {
      for (let hasMore = true; hasMore;) {
        const { status, ...result } = yield* readResult(call, verbs[0]);
        if (results.length < MAX_RESULTS) results.push(result);
        if (status === undefined) break;
        // A procedure has a result of its own after those of its queries.
        if (verbs[0] !== 'CALL' || !result.hasRows) verbs.shift();
        session.autocommits = (status & MYSQL_STATUS.autocommit) !== 0;
        isOpen = (status & MYSQL_STATUS.inTransaction) !== 0;
        hasMore = (status & MYSQL_STATUS.moreResults) !== 0;
      }
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      // An error has no status.
      isOpen ||= sql !== undefined && predictTransaction(session, sql).transaction === 'begin';
      const { transaction } = settleTransaction(session, sql, isOpen && !ROLLBACK_ERRORS.includes(error.code));
      // The server cuts the values that it quotes, so a secret cannot be searched for.
      const text = call.secrets?.length
        ? error.message.replace(/(?<=\s)'(?:.*'(?= for (?:key|column))|.*)/s, `'${WIRE_MASK}'`)
        : error.message;
      const shown = results.length > 1 ? [{ text: '…' }, results.at(-1)!] : results;
      // A preparation that fails is all that is seen of its statement.
      return call.exchange.answer(
        { ...joinResults([...shown, { text }]), transaction, role: call.statement?.sql.role },
        'error',
      );
    }
    call.exchange.answer({ ...joinResults(results), ...settleTransaction(session, sql, isOpen) });
  }

  return function* () {
    if (!hasGreeted) {
      hasGreeted = true;
      session.capabilities = readGreeting(yield* readMysqlPacket(server));
      return;
    }
    const call = session.calls.shift();
    if (call === undefined) return void server.announce(readFarewell(yield* readMysqlPacket(server)));
    yield* readReply(call);
    if (hasCapability(session, 'zlib') || hasCapability(session, 'zstd')) server.handOver('tcp');
  };
}

/** Returns the capabilities, which lie between the version, the salt and other fields. */
function readGreeting(packet: MysqlPacket): bigint {
  while (packet.int(1) !== 0);
  const [, low, , high] = [packet.bytes(13), packet.int(2), packet.bytes(3), packet.int(2), packet.bytes(7)];
  return readAllCapabilities(packet, low + high * 2 ** 16);
}

/** A server may say why it closes an idle connection. */
function readFarewell(packet: MysqlPacket): DecodedMessage {
  if (packet.int(1) !== MYSQL_HEADER.error) throw new UndecodableError();
  return { text: new ErrorReply(packet.int(2), packet.bytes().toString()).message };
}

function readOk(packet: MysqlPacket, verb = 'ok'): Result & { status: number } {
  const [, changedRows, id, status] = [packet.int(1), packet.count(), packet.count(), packet.int(2)];
  if (!CHANGE_VERBS.includes(verb)) return { text: verb, status };
  return {
    text: joinPresent([`${verb} ${changedRows}`, id > 0 && changedRows > 0 && `id=${id}`], ': '),
    changedRows,
    status,
  };
}

function readColumn(packet: MysqlPacket, session: MysqlSession): MysqlColumn {
  const names = Array.from({ length: hasCapability(session, 'extendedMetadata') ? 7 : 6 }, packet.value);
  const [, code, flags] = [packet.bytes(7), packet.int(1), packet.int(2)];
  // A column without an alias is named after its expression, which may quote a secret.
  const name = `${names[4]}`.replace(/['"].*/s, '…');
  return { name, code, isUnsigned: (flags & UNSIGNED_COLUMN) !== 0 };
}

function readRow(packet: MysqlPacket, columns: readonly MysqlColumn[], isBinary: boolean) {
  if (!isBinary) return columns.map((column) => ({ name: column.name, value: readMysqlText(packet, column) }));
  // The bitmap follows the header, and its first two bits are unused.
  const [, nulls] = [packet.int(1), packet.bytes(Math.ceil((columns.length + 2) / 8))];
  return columns.map((column, i) => ({
    name: column.name,
    value: isNullAt(nulls, i + 2) ? MYSQL_NULL : readMysqlBinary(packet, column),
  }));
}

function listVerbs({ tokens }: SqlStatement): string[] {
  return tokens.flatMap(({ word }, i) => (i > 0 && tokens[i - 1]!.word !== ';' ? [] : word));
}

function joinResults(results: readonly Result[]): DecodedMessage {
  return {
    text: results.map(({ text }) => text).join('; '),
    details: results.flatMap(({ details }) => details ?? []).join('\n'),
    changedRows: results.length === 1 ? results[0]!.changedRows : undefined,
  };
}
