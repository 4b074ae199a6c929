import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import { type LogSource, lineNumberAt } from '../../../../history/logs/source.js';
import { TX_OUTCOME } from '../../../../history/transactions/model.js';
import { createTokenTable, formatToken, type TokenTable } from '../../../../history/transactions/tokens.js';
import { createEdnLexer } from '../edn/lexer.js';
import {
  addImportedEvent,
  addImportedProcess,
  createImportedEvents,
  IMPORTED_KIND,
  type ImportedEvents,
} from '../imported-events.js';
import { createOperationMap, NO_TOKEN, type OperationMap, readNextOperation } from './operation-map.js';

/** The state of a Jepsen process: its current incarnation, and its current or most recent operation. */
export interface JepsenClient {
  name: string;
  /** The index of the current incarnation in `History.processes`. */
  process: number;
  life: number;
  /** The event index of the open invoke, or IDLE or SKIPPED. */
  openInvoke: number;
  /** The byte offset of the invoke. */
  at: number;
  /** The byte offset of the invoke's `:value`, or -1 if it has none. */
  value: number;
  /** The token of the invoke's `:f`. */
  f: number;
  /** The token of the invoke's `:key`. */
  key: number;
  /** Whether an `info` ended the current incarnation. */
  endedByInfo: boolean;
}

/** The client has no open operation. */
const IDLE = -1;
/** The client's open operation is not part of the checked workload. */
const SKIPPED = -2;

/**
 * Called when an operation ends, with its TX_OUTCOME, the index of its completion event (-1 if it has none), and the
 * byte offset of the completion's `:value`.
 */
export type OnOperationEnd = (
  client: JepsenClient,
  outcome: number,
  completion: number,
  resultOffset: number,
  events: ImportedEvents,
) => void;

/** Passing this to `readClientOperations` allows logs that contain only completions. */
export interface InvokePresence {
  /** Set to false if the log has no `:invoke` at all. Each completion then also serves as its own invoke. */
  hasInvokes: boolean;
}

/**
 * Reads the client operations whose invoke satisfies `isIncluded`, and calls `onEnd` as each one completes. Operations
 * that never complete are passed to `onEnd` last. Every process except the nemesis is a client. A process that
 * continues after an `info` starts a new incarnation. Throws LogFormatError if the log is inconsistent.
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
  const orphan = findLeadingCompletion(source, isJson, tokens);
  if (orphan !== undefined && invokePresence === undefined) throw realTimeError(source, isJson, orphan);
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
      'the log has no client operations',
      'expected operations from a :process other than the nemesis',
    );
  }
  return events;
}

/**
 * Whether the operation comes from the nemesis, or is an `:info` notice from a non-numeric process such as Jepsen's own
 * threads.
 */
export function isNonClientOperation(op: OperationMap, client: JepsenClient | undefined, tokens: TokenTable): boolean {
  if (op.process === NO_TOKEN || Number.isInteger(op.process)) return false;
  if (op.type === IMPORTED_KIND.info && (client === undefined || client.openInvoke === IDLE)) return true;
  return isNemesis(op, tokens);
}

export function isNemesis({ process }: OperationMap, tokens: TokenTable): boolean {
  return process !== NO_TOKEN && formatToken(tokens, process).replace(/^:/, '') === 'nemesis';
}

function validateTypeAndIndex(op: OperationMap, lastIndex: number): void {
  if (op.type < 0)
    throw new LogFormatError(op.start, 'operation has no :type', 'expected :invoke, :ok, :fail or :info');
  if (op.index < lastIndex) {
    const hint = 'operations must be listed in the order in which they happened';
    throw new LogFormatError(op.start, `:index decreases from ${lastIndex} to ${op.index}`, hint);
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
    const which = `${source.isOperationList ? '' : 'on line '}${lineNumberAt(source, client.at)}`;
    const problem = `${formatProcess(client)} invokes an operation while its operation ${which} is still open`;
    throw new LogFormatError(op.start, problem, 'a process can have only one open operation');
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
    const [invoked, completed] = [client.f, op.f].map((f) => (f === NO_TOKEN ? 'nil' : formatToken(tokens, f)));
    throw new LogFormatError(
      op.start,
      `${formatProcess(client)} invoked ${invoked} but completes ${completed}`,
      'a completion must have the same :f as its invoke',
    );
  }
  if (client.key !== NO_TOKEN && op.key !== NO_TOKEN) validateSameKey(tokens, client.key, op.key, op.start);
}

/** Throws LogFormatError if the completion at a byte offset has another key than its invoke. NaN stands for no key. */
export function validateSameKey(tokens: TokenTable, invoked: number, completed: number, at: number): void {
  if (invoked === completed || Number.isNaN(invoked) || Number.isNaN(completed)) return;
  const problem = `completion has the key ${formatToken(tokens, completed)}, but its invoke has ${formatToken(tokens, invoked)}`;
  throw new LogFormatError(at, problem, 'a completion must have the same key as its invoke');
}

/** A completion without an invoke: the name of its process and its byte offset. */
interface OrphanCompletion {
  name: string;
  at: number;
}

function missingInvokeError({ name, at }: OrphanCompletion): LogFormatError {
  const hint = 'every completion must follow its :invoke, unless a log of transactions has no :invoke at all';
  return new LogFormatError(at, `${formatProcess({ name })} completes an operation that it never invoked`, hint);
}

/** The error for a log that starts with a completion, in a workload that cannot be checked without real time. */
function realTimeError(source: LogSource, isJson: boolean, orphan: OrphanCompletion): LogFormatError {
  const lexer = createEdnLexer(source.bytes, source.size, isJson, createTokenTable());
  const op = createOperationMap();
  while (readNextOperation(lexer, op)) if (op.type === IMPORTED_KIND.invoke) return missingInvokeError(orphan);
  const hint = 'only transactions can be checked without real-time order, so log an :invoke before each operation';
  return new LogFormatError(orphan.at, 'the log has no :invoke operations', hint);
}

/** Returns the first client operation in the log if it is a completion. */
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
  return name === 'p' ? 'an unnamed process' : `process ${name.replace(/^p(?=[\d-])/, '')}`;
}
