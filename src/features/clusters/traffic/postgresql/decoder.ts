/**
 * Version 3 of PostgreSQL's frontend/backend protocol. A Query or an Execute is one exchange. The server answers the
 * client's messages in order, so they wait in one queue.
 */

import { type Parsing, UndecodableError } from '../byte-stream.js';
import {
  type ConnectionSide,
  type DecodedMessage,
  enqueueRequest,
  joinPresent,
  type OpenExchange,
  type ProtocolDecoder,
  rememberLatest,
  type TextClipper,
} from '../decoder.js';
import { generalizeIds } from '../message-pattern.js';
import { MAX_SHOWN_ROWS } from '../sql/results.js';
import { formatSql, type SqlStatement, type SqlValue } from '../sql/statement.js';
import { parsePostgresql } from './dialect.js';
import {
  formatCommandResult,
  formatDataRow,
  formatErrorResponse,
  type MessageFields,
  type ResultColumn,
  readMessageFields,
  readParameters,
  readResultColumns,
} from './messages.js';

interface PreparedStatement {
  sql: SqlStatement;
  parameterTypes: number[];
  /** Drivers describe a statement once, and then only execute it. */
  columns: ResultColumn[];
}

interface Portal {
  statement: PreparedStatement;
  parameters: SqlValue[];
  /** The formats of the result. Absent for a simple query. */
  formats?: number[];
}

/** The messages that make up one exchange, such as Parse, Bind, Describe and Execute. */
interface Call {
  exchange?: OpenExchange;
  portal?: Portal;
  secrets: string[];
  results: DecodedMessage[];
  hasFailed?: boolean;
}

/** A message that awaits its answer. `type` is its letter, or `start-up` or `encryption`. */
interface Step {
  type: string;
  call: Call;
  statement?: PreparedStatement | undefined;
  /** Set if its answer ends a call that only prepares a statement. */
  endsPreparation?: boolean;
}

const CANCEL_REQUEST = 80877102;
const SSL_REQUEST = 80877103;
const GSS_REQUEST = 80877104;
/** Of statements and of portals, each. The oldest are forgotten. */
const MAX_NAMES = 2000;
const MAX_RESULTS = 20;

export const decodePostgresql: ProtocolDecoder = (client, server, clip) => {
  const steps: Step[] = [];
  return { client: createFrontendParser(client, steps, clip), server: createBackendParser(server, steps, clip) };
};

function createFrontendParser(client: ConnectionSide, steps: Step[], clip: TextClipper): () => Parsing {
  const statements = new Map<string, PreparedStatement>();
  const portals = new Map<string, Portal>();
  let hasStarted = false;
  let call: Call = { secrets: [], results: [] };
  /** The call that a Sync commits, if no transaction is open. */
  let executed: Call | undefined;
  /** An Execute takes effect only with the Sync or Flush that follows it. */
  let partial: OpenExchange | undefined;

  const prepare = (sql: string): PreparedStatement => ({ sql: parsePostgresql(sql), parameterTypes: [], columns: [] });
  // SQL's PREPARE and DECLARE create names too.
  const statementOf = (name: string) => statements.get(name) ?? prepare(`EXECUTE ${name}`);
  const portalOf = (name: string) => portals.get(name) ?? { statement: prepare(`FETCH ${name}`), parameters: [] };
  const addStep = (type: string, statement?: PreparedStatement) => enqueueRequest(steps, { type, call, statement });

  function finishCall(message: DecodedMessage): void {
    call.exchange = client.request(message);
    if (message.isPartial) partial = call.exchange;
    call = { secrets: [], results: [] };
  }

  function execute(type: string, portal: Portal): void {
    const { line, full, secrets } = formatSql(portal.statement.sql, portal.parameters, clip);
    executed = Object.assign(call, { portal, secrets });
    addStep(type, portal.statement);
    const { role, fields } = portal.statement.sql;
    const topic = line !== full && { topic: full };
    finishCall({
      text: line || '(empty query)',
      details: full,
      role,
      fields: { ...fields, ...topic },
      isPartial: type === 'E',
    });
  }

  function finishPreparation(): void {
    const last = steps.at(-1);
    if (last?.call !== call || call.portal === undefined) return;
    last.endsPreparation = true;
    const { line, secrets } = formatSql(call.portal.statement.sql, [], clip);
    call.secrets = secrets;
    finishCall({ text: `prepare ${line}`, role: 'housekeeping' });
  }

  function parseStartup(fields: MessageFields): void {
    const code = fields.int(4);
    if (code === CANCEL_REQUEST) return void client.announce({ text: 'cancel the running statement' });
    hasStarted = code !== SSL_REQUEST && code !== GSS_REQUEST;
    if (hasStarted && code >> 16 !== 3) throw new UndecodableError();
    addStep(hasStarted ? 'start-up' : 'encryption');
    const text = hasStarted ? 'start-up' : `${code === SSL_REQUEST ? 'SSL' : 'GSS'} request`;
    finishCall({ text, role: 'housekeeping' });
  }

  function parseMessage(type: string, fields: MessageFields): void {
    switch (type) {
      case 'Q':
        return execute(type, { statement: prepare(fields.string()), parameters: [] });
      case 'P': {
        const name = fields.string();
        const statement = prepare(fields.string());
        statement.parameterTypes = fields.list(() => fields.int(4));
        rememberLatest(statements, name, statement, MAX_NAMES);
        call.portal = { statement, parameters: [] };
        return addStep(type);
      }
      case 'B': {
        const name = fields.string();
        const statement = statementOf(fields.string());
        const parameters = readParameters(fields, statement.parameterTypes);
        rememberLatest(portals, name, { statement, parameters, formats: fields.list(() => fields.int(2)) }, MAX_NAMES);
        return addStep(type);
      }
      case 'D':
        return addStep(type, isStatement(fields) ? statementOf(fields.string()) : portalOf(fields.string()).statement);
      case 'E':
        return execute(type, portalOf(fields.string()));
      case 'C':
        (isStatement(fields) ? statements : portals).delete(fields.string());
        return addStep(type);
      case 'F':
        addStep('Q');
        return finishCall({ text: `call function ${fields.int(4)}` });
      case 'H':
        return finishPreparation();
      case 'S':
        finishPreparation();
        enqueueRequest(steps, { type, call: executed ?? call });
        [call, executed] = [{ secrets: [], results: [] }, undefined];
    }
  }

  return function* () {
    if (!hasStarted) return parseStartup(yield* readMessageFields(client));
    if ('PBEQF'.includes(String.fromCharCode((yield* client.peek())!))) partial?.complete();
    const type = (yield* client.take(1)).toString('latin1');
    // The others are authentication, the data of COPY, and Terminate.
    if (!'QPBDECFHSpdcfX'.includes(type)) throw new UndecodableError();
    parseMessage(type, yield* readMessageFields(client));
    if (type === 'S' || type === 'H') partial?.complete();
    if (type === 'Q') executed = undefined;
  };
}

function isStatement(fields: MessageFields): boolean {
  return String.fromCharCode(fields.int(1)) === 'S';
}

/** The client's message that each of these answers completes. */
const COMPLETED_STEPS: Readonly<Record<string, string>> = { 1: 'P', 2: 'B', 3: 'C', n: 'D', T: 'D' };

function createBackendParser(server: ConnectionSide, steps: Step[], clip: TextClipper): () => Parsing {
  let rows: string[] = [];
  let rowCount = 0;
  /** The writes since the last Sync or COMMIT. Without BEGIN, they are one transaction, whose rollback has no message. */
  let batch: Call[] = [];
  let hasBatchFailed = false;

  function answer({ exchange, results, hasFailed, portal }: Call): void {
    // An error comes last, and must not be cut off.
    const shown = hasFailed && results.length > 2 ? [{ text: '…' }, ...results.slice(-2)] : results;
    exchange?.answer(
      {
        text:
          joinPresent(
            shown.map(({ text }) => text),
            '; ',
          ) || 'ok',
        details: joinPresent(
          results.map(({ details }) => details),
          '\n',
        ),
        changedRows: results.length === 1 ? results[0]!.changedRows : undefined,
        // A preparation that fails is all that is seen of its statement.
        role: hasFailed ? portal?.statement.sql.role : undefined,
      },
      hasFailed ? 'error' : 'ok',
    );
  }

  function addResult(call: Call, result: DecodedMessage, hasFailed = false): void {
    if (call.results.length < MAX_RESULTS || (hasFailed && !call.hasFailed)) call.results.push(result);
    call.hasFailed ||= hasFailed;
    [rows, rowCount] = [[], 0];
  }

  function completeCommand({ type, call, statement }: Step, tag: string): void {
    if (type !== 'E' && type !== 'Q') throw new UndecodableError();
    if (tag === 'ROLLBACK' && statement?.sql.commits)
      addResult(call, { text: `${tag} (the transaction had failed)` }, true);
    else addResult(call, { ...formatCommandResult(tag, rows, rowCount), changedRows: countChangedRows(tag) });
    if (tag === 'COMMIT') batch = [];
    else if (type === 'E' && statement?.sql.role === 'write') enqueueRequest(batch, call);
    if (type === 'E') answer(steps.shift()!.call);
  }

  /** The `status` of ReadyForQuery is I outside a transaction. */
  function endBatch(status: string): void {
    for (const call of batch.splice(0)) {
      if (!hasBatchFailed || status !== 'I' || call.hasFailed) continue;
      addResult(call, { text: 'rolled back after a later error' }, true);
      answer(call);
    }
    hasBatchFailed = false;
  }

  /** After an error, the server skips the messages of the extended protocol up to the next Sync. */
  function becomeReady(): void {
    for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
      const { type, call } = step;
      if (type === 'S') return;
      if (type === 'Q' || type === 'start-up') return answer(call);
      if (!call.hasFailed) addResult(call, { text: 'skipped after an earlier error' }, true);
      if (type === 'E' || step.endsPreparation) answer(call);
    }
  }

  function parseAnswer(type: string, fields: MessageFields, step: Step): void {
    const { call, statement } = step;
    if (type === 't' && statement) statement.parameterTypes = fields.list(() => fields.int(4));
    else if (type === 'T' && statement) statement.columns = readResultColumns(fields);
    else if (type === 'D' && rowCount++ < MAX_SHOWN_ROWS)
      rows.push(formatDataRow(fields, statement?.columns ?? [], call.portal?.formats, clip, call.secrets));
    else if (type === 'C' || type === 'I') completeCommand(step, fields.string());
    // The Execute has reached its limit of rows.
    else if (type === 's') completeCommand(step, `SELECT ${rowCount}`);
    // The server ignores a Sync while it awaits the data of COPY.
    else if (type === 'G' && step.type === 'E' && steps[1]?.type === 'S') steps.splice(1, 1);
    else if (type === 'Z') {
      endBatch(String.fromCharCode(fields.int(1)));
      becomeReady();
    }
    if (COMPLETED_STEPS[type] === step.type && steps.shift()!.endsPreparation) answer(call);
  }

  function parseError(fields: MessageFields, call: Call | undefined): void {
    const error = formatErrorResponse(fields, call?.secrets ?? []);
    if (call === undefined) return void server.announce(error);
    hasBatchFailed = true;
    addResult(call, error, true);
    answer(call);
  }

  return function* () {
    const type = (yield* server.take(1)).toString('latin1');
    if (steps[0]?.type === 'encryption' && 'NSG'.includes(type)) {
      steps.shift()!.call.exchange!.answer({ text: type === 'N' ? 'refused' : 'accepted' });
      if (type !== 'N') server.handOver(type === 'S' ? 'tls' : 'tcp');
      return;
    }
    // W, which starts replication, is left out.
    if (!'123nTtDCIsGZEARSKNHVvdc'.includes(type)) throw new UndecodableError();
    const fields = yield* readMessageFields(server);
    if (type === 'A') {
      const [, channel, payload] = [fields.int(4), fields.string(), fields.string()];
      const label = `notification ${generalizeIds(channel)}`;
      const text = joinPresent(['notification', channel, payload]);
      server.announce({ text, role: 'read', fields: { message: label, label } });
    } else if (type === 'E') parseError(fields, steps[0]?.call);
    else if (steps[0] !== undefined) parseAnswer(type, fields, steps[0]);
  };
}

function countChangedRows(tag: string): number | undefined {
  const count = /^(?:INSERT \d+|UPDATE|DELETE|MERGE) (\d+)$/.exec(tag)?.[1];
  return count === undefined ? undefined : Number(count);
}
