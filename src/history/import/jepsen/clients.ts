import { TX_OUTCOME } from '../../transactions/model.js';
import { formatToken, type TokenTable } from '../../transactions/tokens.js';
import { createEdnLexer } from '../edn/lexer.js';
import {
  addImportedEvent,
  addImportedProcess,
  createImportedEvents,
  IMPORTED_KIND,
  type ImportedEvents,
} from '../imported-events.js';
import { LogFormatError } from '../log-format-error.js';
import { type LogSource, lineNumberAt } from '../source.js';
import { createOperationMap, NO_TOKEN, type OperationMap, readNextOperation } from './operation-map.js';

/** What is known of a process: the life it is in, and the operation that it does or did last. */
export interface JepsenClient {
  name: string;
  /** The process of the history that this life is. */
  process: number;
  life: number;
  /** Row of the open invoke, IDLE, or BESIDE. */
  openInvoke: number;
  /** Where the open invoke stands. */
  at: number;
  /** Where the invoke's `:value` begins, -1 if there is none, and its `:f`. */
  value: number;
  f: number;
  /** The token of the invoke's `:key`. */
  key: number;
  /** Whether an `info` has ended the life. */
  endedByInfo: boolean;
}

/** What a client does that does nothing, or something that is left out. */
const IDLE = -1;
const SKIPPED = -2;

/** An operation that is over: with its OUTCOME, the row of its completion (-1: none) and where that one's `:value` begins. */
export type OnOperationEnd = (
  client: JepsenClient,
  outcome: number,
  completion: number,
  resultOffset: number,
  events: ImportedEvents,
) => void;

/** How a log tells when operations began. */
export interface InvokePresence {
  /**
   * Whether completions alone will do, of which nobody knows when they began: where the log has no `:invoke` at all, each is
   * taken for its own, and this becomes false.
   */
  hasInvokes: boolean;
}

/**
 * Takes the operations of clients that are of the judged kind (`isJudged`, asked of each invoke) as rows, and calls `onEnd`
 * for each at its end; for those that never ended, after all others. Everybody who invokes is a client, but the nemesis.
 * A process whose operation ended in `info` goes on as another life. Throws LogProblem where the log tells what cannot be.
 */
export function readClientOperations(
  source: LogSource,
  isJson: boolean,
  tokens: TokenTable,
  isIncluded: (op: OperationMap) => boolean,
  onEnd: OnOperationEnd,
  invokePresence?: InvokePresence,
): ImportedEvents {
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const events = createImportedEvents();
  const clients = new Map<number, JepsenClient>();
  const op = createOperationMap();
  let lastIndex = -Infinity;
  const orphan = invokePresence === undefined ? undefined : findLeadingCompletion(source, isJson, tokens);
  if (orphan !== undefined) invokePresence!.hasInvokes = false;
  while (readNextOperation(lexer, op)) {
    let client = clients.get(op.process);
    if (orphan === undefined ? isNonClientOperation(op, client, tokens) : isNemesis(op, tokens)) continue;
    validateTypeAndIndex(op, lastIndex);
    if (!Number.isNaN(op.index)) lastIndex = op.index;
    if (client === undefined) clients.set(op.process, (client = newClient(events, tokens, op)));
    const time = Number.isNaN(op.time) ? events.count : op.time;
    if (orphan !== undefined) {
      if (op.type === IMPORTED_KIND.invoke) throw missingInvokeError(orphan);
      if (!isIncluded(op)) continue;
      beginOperation(source, events, client, op);
      client.openInvoke = addImportedEvent(events, IMPORTED_KIND.invoke, client.process, -1, time, op.start, op.start);
    }
    if (op.type === IMPORTED_KIND.invoke) {
      beginOperation(source, events, client, op);
      client.openInvoke = SKIPPED;
      if (isIncluded(op))
        client.openInvoke = addImportedEvent(events, IMPORTED_KIND.invoke, client.process, -1, time, op.start, op.end);
      continue;
    }
    validateCompletion(client, op, tokens);
    if (client.openInvoke !== SKIPPED) {
      const row = addImportedEvent(events, op.type, client.process, client.openInvoke, time, op.start, op.end);
      onEnd(client, op.type - 1, row, op.value, events);
    }
    client.openInvoke = IDLE;
    client.endedByInfo = op.type === IMPORTED_KIND.info;
  }
  const open = [...clients.values()]
    .filter((client) => client.openInvoke >= 0)
    .sort((a, b) => a.openInvoke - b.openInvoke);
  for (const client of open) onEnd(client, TX_OUTCOME.info, -1, -1, events);
  if (clients.size === 0) {
    throw new LogFormatError(
      0,
      'no client does anything in it',
      'expected operations of a :process that is no nemesis',
    );
  }
  return events;
}

/** Whether the nemesis does it, or somebody who is no whole number and just says something, as Jepsen's own threads do. */
export function isNonClientOperation(op: OperationMap, client: JepsenClient | undefined, tokens: TokenTable): boolean {
  if (op.process === NO_TOKEN || Number.isInteger(op.process)) return false;
  if (op.type === IMPORTED_KIND.info && (client === undefined || client.openInvoke === IDLE)) return true;
  return isNemesis(op, tokens);
}

function isNemesis({ process }: OperationMap, tokens: TokenTable): boolean {
  return process !== NO_TOKEN && formatToken(tokens, process).replace(/^:/, '') === 'nemesis';
}

function validateTypeAndIndex(op: OperationMap, lastIndex: number): void {
  if (op.type < 0)
    throw new LogFormatError(op.start, 'an operation has no :type', 'expected :invoke, :ok, :fail or :info');
  if (op.index < lastIndex) {
    const hint = 'operations stand in the order in which they happened';
    throw new LogFormatError(op.start, `:index is ${op.index}, after ${lastIndex}`, hint);
  }
}

function clientNameOf({ process }: OperationMap, tokens: TokenTable): string {
  const name = process === NO_TOKEN ? '' : formatToken(tokens, process);
  return process === NO_TOKEN || Number.isInteger(process) ? `p${name}` : name;
}

function newClient(events: ImportedEvents, tokens: TokenTable, op: OperationMap): JepsenClient {
  const name = clientNameOf(op, tokens);
  return {
    name,
    process: addImportedProcess(events, name, 1),
    life: 1,
    openInvoke: IDLE,
    at: -1,
    value: -1,
    f: NO_TOKEN,
    key: NO_TOKEN,
    endedByInfo: false,
  };
}

function beginOperation(source: LogSource, events: ImportedEvents, client: JepsenClient, op: OperationMap): void {
  if (client.openInvoke !== IDLE) {
    const line = lineNumberAt(source, client.at);
    const problem = `${formatProcess(client)} invokes while its operation of line ${line} is open`;
    throw new LogFormatError(op.start, problem, 'a process does one thing at a time');
  }
  if (client.endedByInfo) {
    client.process = addImportedProcess(events, client.name, ++client.life);
    client.endedByInfo = false;
  }
  client.at = op.start;
  client.value = op.value;
  client.f = op.f;
  client.key = op.key;
}

function validateCompletion(client: JepsenClient, op: OperationMap, tokens: TokenTable): void {
  if (client.openInvoke === IDLE) throw missingInvokeError({ name: client.name, at: op.start });
  if (client.f !== op.f) {
    const [invoked, completed] = [client.f, op.f].map((f) => (f === NO_TOKEN ? 'nothing' : formatToken(tokens, f)));
    throw new LogFormatError(
      op.start,
      `${formatProcess(client)} invoked ${invoked} and completes ${completed}`,
      'both have the same :f',
    );
  }
}

/** A completion of a process of this name. */
interface OrphanCompletion {
  name: string;
  at: number;
}

function missingInvokeError({ name, at }: OrphanCompletion): LogFormatError {
  const hint = 'every completion follows its :invoke, which tells when the operation began; or no operation has one';
  return new LogFormatError(at, `${formatProcess({ name })} completes what it never invoked`, hint);
}

/** The first operation of a client, if that is a completion. */
function findLeadingCompletion(source: LogSource, isJson: boolean, tokens: TokenTable): OrphanCompletion | undefined {
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const op = createOperationMap();
  while (readNextOperation(lexer, op)) {
    if (isNonClientOperation(op, undefined, tokens)) continue;
    return op.type <= IMPORTED_KIND.invoke ? undefined : { name: clientNameOf(op, tokens), at: op.start };
  }
  return undefined;
}

export function formatProcess({ name }: Pick<JepsenClient, 'name'>): string {
  return name === 'p' ? 'a process without a name' : `process ${name.replace(/^p(?=[\d-])/, '')}`;
}
