import type { Header, SystemSpec } from '../../../../history/header.js';
import type { PrintedTotal } from '../../../../history/printed-damage.js';
import { sum } from '../../../../support/numbers.js';
import { truncateText } from '../../../../support/text/format-text.js';
import { pluralize } from '../../../../support/text/pluralize.js';
import { readSystemSpec } from '../../../../system/spec-file.js';
import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';
import { createOutputHeader } from '../common/output-header.js';
import { historyOfUnreadLines, type UnreadLine } from '../common/unread-lines.js';
import {
  findUnreadSnapshotLines,
  isSendErrorLine,
  isUnrecognizedLine,
  parseInitiatorLine,
  parseReceiptLine,
  renameMarkers,
  type SnapshotOutputLine,
  splitSnapshotOutput,
  stripEchoesAndLogs,
} from './output-lines.js';
import { isSnapshotHeading, type PrintedSnapshot, parsePrintedSnapshot } from './printed-snapshot.js';
import { parseSnapshotScript, type SnapshotCommand } from './script.js';
import { applySilentCommand, createSnapshotScriptModel } from './script-model.js';

const nodeName = (number: number) => `node-${number}`;
/** The client that issues all commands. */
const MASTER = 'master';
const SCRIPT_OPERATIONS = { create: 'create', send: 'send', receive: 'receive', drain: 'receiveAll' };

/**
 * Converts a program's output for a script to a history of the commands and their results. The output shows which message
 * each Receive consumed. It does not show the order in which ReceiveAll consumed messages, so the checker must consider all
 * orders. Deviations from the assignment's format become `misprint` events.
 */
export function readSnapshotOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
  onCompared: (values: number) => void = () => {},
): string[] {
  const commands = parseSnapshotScript(input.text, input.file);
  const [output, ...extraOutputs] = outputs;
  if (output === undefined || extraOutputs.length > 0) {
    throw new AssignmentInputError(
      extraOutputs[0]?.file ?? input.file,
      1,
      'a script has exactly one output: pass one file after --output, or omit --output to check several files separately',
    );
  }
  const written = renameMarkers(splitSnapshotOutput(output.text), warn);
  const lines = stripEchoesAndLogs(written, splitSnapshotOutput(input.text), warn);
  const results = lines.filter((line) => !isUnrecognizedLine(line) && !line.text.startsWith('-'));
  const unread = findUnreadSnapshotLines(written);
  if (unread.length > 0)
    return historyOfWrongTotal(commands, lines) ?? historyOfUnreadLines('snapshot-bank', unread, results.length > 0);
  onCompared(results.length);
  const mustPrint = commands.some(({ command }) => command === 'BeginSnapshot' || command === 'PrintSnapshot');
  if (lines.length === 0 && mustPrint)
    throw new AssignmentInputError(
      output.file,
      1,
      "the output is empty: expected the results of the script's commands",
    );
  const strays = lines.filter(isUnrecognizedLine);
  if (strays.length > 0) {
    // If the other lines have every result that the script requires, none of these can be a result in other words.
    const { history, isWellFormed } = buildHistory(
      commands,
      lines.filter((line) => !isUnrecognizedLine(line)),
    );
    if (isWellFormed) {
      const [{ text, line }] = strays;
      const first = `line ${line}: "${truncateText(text, MAX_QUOTE_LENGTH, '...')}"`;
      warn(`ignored ${pluralize(strays.length, 'line')} that no command prints, from ${first}`);
      return history;
    }
  }
  return buildHistory(commands, lines).history;
}

const MAX_QUOTE_LENGTH = 60;

function buildHistory(
  commands: readonly SnapshotCommand[],
  output: readonly SnapshotOutputLine[],
): { history: string[]; isWellFormed: boolean } {
  const lines = [...output];
  const spec = readSystemSpec('snapshot-bank');
  const events: string[] = [];
  const unread: UnreadLine[] = [];
  const model = createSnapshotScriptModel();
  const isInitiatorLine = (line: SnapshotOutputLine) => parseInitiatorLine(line) !== undefined;
  const printsInitiators = lines.some(isInitiatorLine);
  /** If this line was a receipt, the later ones have been taken for those of earlier commands. */
  let skippedAtReceipt: SnapshotOutputLine | undefined;
  let snapshots = 0;
  /** The members when the last snapshot started. */
  let members: number[] = [];
  /** Whether the snapshot was complete when it was collected. If not, its printed form is unspecified. */
  let wasComplete = true;
  const completePrints = new Set<SnapshotCommand>();
  let isWellFormed = true;

  function reportError(why: string, line?: number): void {
    isWellFormed = false;
    events.push(JSON.stringify({ v: 'run', k: 'misprint', why, ...(line !== undefined && { body: { line } }) }));
  }

  function emitOperation(request: Record<string, unknown>, reply: Record<string, unknown>, line?: number): void {
    events.push(...formatOperation(request, reply, line));
  }

  /** Silent commands since the last one that prints, each with whether it must be refused. */
  const pendingSilent: { command: SnapshotCommand; mustFail: boolean }[] = [];
  for (const command of commands) {
    if (printsOutput(command)) {
      flushSilent();
      readCommandOutput(command);
    } else if (command.command === 'CollectState') wasComplete = model.isComplete();
    else pendingSilent.push({ command, mustFail: applySilentCommand(command, model) });
  }
  flushSilent();
  if (unread.length > 0) {
    const history = historyOfWrongTotal(commands, output) ?? historyOfUnreadLines('snapshot-bank', [unread[0]], true);
    return { history, isWellFormed: false };
  }
  for (const { text, line } of lines) reportError(`unexpected line "${text}": no command prints it`, line);
  const wrongTotal = findUnbalancedSnapshot(commands, output, completePrints)?.wrongTotal;
  return { history: [JSON.stringify(headerOf(spec, commands, wrongTotal)), ...events], isWellFormed };

  /** Receive prints nothing if no message can be waiting. */
  function printsOutput(command: SnapshotCommand): boolean {
    if (command.command === 'Receive') return !model.isEmpty(command.at, command.from);
    return command.command === 'BeginSnapshot' || command.command === 'PrintSnapshot';
  }

  /**
   * Emits the pending silent commands. Among them only refused sends print anything, and ERR_SEND does not identify its send.
   * The ERR_SEND lines are assigned first to the sends that must be refused, and then to the other sends in order.
   */
  function flushSilent(): void {
    const silent = pendingSilent.splice(0);
    const sends = silent.filter(({ command }) => command.command === 'Send');
    const errorLines: SnapshotOutputLine[] = [];
    for (; sends.length > 0 && lines[0] !== undefined && isUnrecognizedLine(lines[0]); lines.shift()) {
      reportError(`unexpected line "${lines[0].text}": no command prints it`, lines[0].line);
    }
    while (errorLines.length < sends.length && lines[0] !== undefined && isSendErrorLine(lines[0]))
      errorLines.push(lines.shift()!);
    const mustBeRefused = sends.filter(({ mustFail }) => mustFail);
    if (errorLines.length < mustBeRefused.length) isWellFormed = false;
    const others = sends.filter(({ mustFail }) => !mustFail);
    const refused = new Set([...mustBeRefused, ...others].slice(0, errorLines.length));
    for (const entry of silent) emitSilent(entry.command, refused.has(entry) ? errorLines.shift()! : undefined);
  }

  function emitSilent(command: SnapshotCommand, refusal: SnapshotOutputLine | undefined): void {
    if (command.command === 'Send') {
      const { from, to, amount } = command;
      const request = { do: SCRIPT_OPERATIONS.send, at: nodeName(from), to: nodeName(to), amount };
      emitOperation(request, { result: refusal === undefined ? 'applied' : 'refused' }, refusal?.line);
    } else if (command.command === 'CreateNode')
      emitOperation({ do: SCRIPT_OPERATIONS.create, at: nodeName(command.node) }, {});
    else if (command.command === 'ReceiveAll')
      emitOperation({ do: SCRIPT_OPERATIONS.drain, at: nodeName(model.members[0] ?? 0) }, {});
    else if (command.command === 'Receive') emitOperation(receiveRequest(command.at, command.from), {});
  }

  function receiveRequest(node: number, from: number | undefined): Record<string, unknown> {
    return { do: SCRIPT_OPERATIONS.receive, at: nodeName(node), ...(from !== undefined && { from: nodeName(from) }) };
  }

  function readCommandOutput(command: SnapshotCommand): void {
    if (command.command === 'Receive') readReceipt(command.at, command.from);
    else if (command.command === 'BeginSnapshot') readInitiator(command.at);
    else readSnapshot(command);
  }

  function readReceipt(node: number, from: number | undefined): void {
    const request = receiveRequest(node, from);
    const [next] = lines;
    const line = takeExpectedLine(
      'a received message such as "1 Transfer 300"',
      (candidate) => parseReceiptLine(candidate) !== undefined,
    );
    const receipt = line === undefined ? undefined : parseReceiptLine(line)!;
    if (next !== undefined && isUnrecognizedLine(next)) skippedAtReceipt ??= next;
    if (receipt === undefined && skippedAtReceipt !== undefined)
      unread.push({
        ...skippedAtReceipt,
        why: 'may show a received message, but is not in the format of the assignment',
      });
    if (receipt === undefined) return emitOperation(request, {});
    if (receipt.isToken && receipt.amount !== -1)
      reportError('a marker must be printed as SnapshotToken -1', line!.line);
    model.receive(node, receipt.from, receipt.isToken ? 'token' : receipt.amount);
    const message = receipt.isToken ? spec.snapshots!.marker! : spec.transit!.message;
    const fields = receipt.isToken ? { message } : { message, amount: receipt.amount };
    emitOperation(request, { from: nodeName(receipt.from), ...fields }, line!.line);
  }

  function readInitiator(node: number): void {
    const expected = `"Started by Node ${node}"`;
    // Looking for a line that the program never prints would skip the results of later commands.
    if (!printsInitiators) reportError(`BeginSnapshot must print ${expected}, but the output has no such line`);
    const line = printsInitiators ? takeExpectedLine(expected, isInitiatorLine) : undefined;
    const initiator = line === undefined ? node : parseInitiatorLine(line);
    if (initiator !== node)
      reportError(`the script starts a snapshot at node ${node}, but the output names node ${initiator}`, line!.line);
    model.begin(node);
    members = [...model.members];
    const snapshot = `snapshot-${++snapshots}`;
    emitOperation({ do: spec.snapshots!.begin, at: nodeName(node), snapshot }, { snapshot }, line?.line);
  }

  function readSnapshot(command: SnapshotCommand): void {
    if (wasComplete && snapshots > 0) completePrints.add(command);
    const heading = takeExpectedLine('"---Node states"', isSnapshotHeading);
    if (heading === undefined) return;
    lines.unshift(heading);
    const printed = parsePrintedSnapshot(lines, members, wasComplete ? reportError : () => {});
    const snapshot = `snapshot-${snapshots}`;
    for (const node of members) {
      const part = { snapshot, ...partOf(printed, node, members) };
      const isUsable =
        wasComplete && part.balance !== undefined && part.channels.every(({ amount }) => amount !== undefined);
      const request = { do: spec.snapshots!.collect, at: nodeName(node), snapshot };
      emitOperation(request, isUsable ? part : { snapshot }, heading.line);
    }
  }

  /**
   * Consumes and returns the next line that matches. Reports and skips unexpected lines before it, but stops at a line that
   * belongs to a later command.
   */
  function takeExpectedLine(
    expected: string,
    matches: (line: SnapshotOutputLine) => boolean,
  ): SnapshotOutputLine | undefined {
    for (let next = lines[0]; next !== undefined; next = lines[0]) {
      if (matches(next)) return lines.shift();
      const belongsToLaterCommand = isInitiatorLine(next) || isSnapshotHeading(next);
      const isExtra = parseReceiptLine(next) !== undefined || isSendErrorLine(next);
      if (belongsToLaterCommand) break;
      const hint = isExtra ? ': ReceiveAll, CollectState and successful sends print nothing' : '';
      reportError(`expected ${expected}, found "${next.text}"${hint}`, next.line);
      lines.shift();
    }
    reportError(
      `expected ${expected}, found ${lines[0] === undefined ? 'the end of the output' : `"${lines[0].text}"`}`,
      lines[0]?.line,
    );
    return undefined;
  }
}

function formatOperation(request: object, reply: object, line?: number): string[] {
  return [
    JSON.stringify({ v: 'client', k: 'invoke', node: MASTER, body: request }),
    JSON.stringify({ v: 'client', k: 'ok', node: MASTER, body: { ...reply, line } }),
  ];
}

function partOf({ states, channels }: PrintedSnapshot, node: number, members: readonly number[]) {
  return {
    account: nodeName(node),
    balance: states.get(node),
    channels: members
      .filter((from) => from !== node)
      .map((from) => ({ from: nodeName(from), amount: channels.get(`${from} ${node}`) })),
  };
}

/** A printed snapshot whose states and channels do not add up to the money of its nodes. */
interface UnbalancedSnapshot {
  snapshot: string;
  created: readonly SnapshotCommand[];
  parts: ReturnType<typeof partOf>[];
  wrongTotal: PrintedTotal;
}

/**
 * A snapshot that ReceiveAll has completed must hold all the money, whatever the other lines of the output mean. Returns the
 * first that does not. `completed` has the PrintSnapshot commands whose snapshots are known to be complete in another way.
 */
function findUnbalancedSnapshot(
  commands: readonly SnapshotCommand[],
  lines: readonly SnapshotOutputLine[],
  completed?: ReadonlySet<SnapshotCommand>,
): UnbalancedSnapshot | undefined {
  const names = commands.map(({ command }) => command);
  const prints = [...names.keys()].filter((i) => names[i] === 'PrintSnapshot');
  const headings = lines.filter(isSnapshotHeading);
  if (headings.length !== prints.length) return undefined;
  for (const [i, heading] of headings.entries()) {
    const begin = names.lastIndexOf('BeginSnapshot', prints[i]);
    const between = names.slice(begin, names.lastIndexOf('CollectState', prints[i]) + 1);
    const isComplete = between.includes('ReceiveAll') || completed?.has(commands[prints[i]]);
    if (!isComplete || between.includes('CreateNode')) continue;
    const created = commands.slice(0, begin).filter((one) => one.command === 'CreateNode');
    const members = created.map(({ node }) => node);
    const rest = lines.slice(lines.indexOf(heading));
    const printed = parsePrintedSnapshot(rest, members, () => {});
    const parts = members.map((node) => partOf(printed, node, members));
    const amounts = parts.flatMap(({ balance, channels }) => [balance, ...channels.map(({ amount }) => amount)]);
    if (amounts.includes(undefined)) continue;
    const total = sum(amounts as number[]);
    const expected = sum(created.map(({ balance }) => balance));
    if (total === expected) continue;
    const last = lines[lines.length - rest.length - 1];
    const wrongTotal = { total, expected, lines: [heading.line, last.line] as const };
    return { snapshot: `snapshot-${i + 1}`, created, parts, wrongTotal };
  }
  return undefined;
}

/** Returns a history of only the first snapshot with a wrong total, for an output whose script cannot be replayed. */
function historyOfWrongTotal(
  commands: readonly SnapshotCommand[],
  lines: readonly SnapshotOutputLine[],
): string[] | undefined {
  const unbalanced = findUnbalancedSnapshot(commands, lines);
  if (unbalanced === undefined) return undefined;
  const { snapshot, created, parts, wrongTotal } = unbalanced;
  const spec = readSystemSpec('snapshot-bank');
  const { script: _, ...snapshots } = spec.snapshots!;
  const header = headerOf(spec, created);
  return [
    JSON.stringify({ ...header, spec: { ...header.spec, snapshots } }),
    ...parts.flatMap((part) =>
      formatOperation(
        { do: snapshots.collect, at: part.account, snapshot },
        { snapshot, ...part },
        wrongTotal.lines[0],
      ),
    ),
  ];
}

function headerOf(spec: SystemSpec, commands: readonly SnapshotCommand[], wrongTotal?: PrintedTotal): Header {
  const created = commands.flatMap((command) => (command.command === 'CreateNode' ? [command] : []));
  return createOutputHeader({
    spec: { ...spec, snapshots: { ...spec.snapshots!, script: SCRIPT_OPERATIONS } },
    accounts: Object.fromEntries(created.map(({ node, balance }) => [nodeName(node), balance])),
    nodes: created.map(({ node }) => nodeName(node)),
    clients: [MASTER],
    checks: [
      { name: 'snapshot-consistency', options: {}, named: true },
      { name: 'protocol', options: {}, named: false },
    ],
    damage: { wrongTotal },
  });
}
