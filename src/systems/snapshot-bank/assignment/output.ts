import type { Header, SystemSpec } from '../../../history/header.js';
import { createOutputHeader } from '../../assignments/output-header.js';
import { readSystemSpec } from '../../spec-file.js';
import { type AssignmentFile, AssignmentInputError } from '../../system.js';
import {
  isSendErrorLine,
  isUnrecognizedLine,
  parseInitiatorLine,
  parseReceiptLine,
  type SnapshotOutputLine,
  splitSnapshotOutput,
  stripEchoesAndLogs,
} from './output-lines.js';
import { isSnapshotHeading, parsePrintedSnapshot } from './printed-snapshot.js';
import { parseSnapshotScript, type SnapshotCommand } from './script.js';
import { applySilentCommand, createSnapshotScriptModel } from './script-model.js';

const nodeName = (number: number) => `node-${number}`;
/** The client that does all commands. */
const MASTER = 'master';
const SCRIPT_OPERATIONS = { create: 'create', send: 'send', receive: 'receive', drain: 'receiveAll' };

/**
 * Turns what somebody's program printed for a script into a history of the script's commands and what was told of each.
 * Which message a receipt took is printed; in which order ReceiveAll took them is not, and is for the checker to think
 * of. What has not the form of the original becomes a misprint.
 */
export function readSnapshotOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
): string[] {
  const commands = parseSnapshotScript(input.text, input.file);
  const [output, ...extraOutputs] = outputs;
  if (output === undefined || extraOutputs.length > 0) {
    throw new AssignmentInputError(
      extraOutputs[0]?.file ?? input.file,
      1,
      'a script has one output: give one file after --output, or several without it, and each is judged by itself',
    );
  }
  const lines = stripEchoesAndLogs(splitSnapshotOutput(output.text), splitSnapshotOutput(input.text), warn);
  const mustPrint = commands.some(({ command }) => command === 'BeginSnapshot' || command === 'PrintSnapshot');
  if (lines.length === 0 && mustPrint)
    throw new AssignmentInputError(output.file, 1, 'the output is empty: expected what the commands print');
  return buildHistory(commands, lines);
}

function buildHistory(commands: readonly SnapshotCommand[], lines: SnapshotOutputLine[]): string[] {
  const spec = readSystemSpec('snapshot-bank');
  const events: string[] = [];
  const model = createSnapshotScriptModel();
  let snapshots = 0;
  /** Who took part when the last snapshot began. */
  let members: number[] = [];
  /** Whether it had come to its end when it was collected; else nobody can say what is printed of it. */
  let wasComplete = true;
  const reportError = (why: string, line?: number) =>
    void events.push(JSON.stringify({ v: 'run', k: 'misprint', why, ...(line !== undefined && { body: { line } }) }));

  function emitOperation(request: Record<string, unknown>, reply: Record<string, unknown>, line?: number): void {
    const body = { ...reply, ...(line !== undefined && { line }) };
    events.push(JSON.stringify({ v: 'client', k: 'invoke', node: MASTER, body: request }));
    events.push(JSON.stringify({ v: 'client', k: 'ok', node: MASTER, body }));
  }

  /** Commands since the last print, each with whether it must be refused. */
  const pendingSilent: { command: SnapshotCommand; mustFail: boolean }[] = [];
  for (const command of commands) {
    if (printsOutput(command)) {
      flushSilent();
      readCommandOutput(command);
    } else if (command.command === 'CollectState') wasComplete = model.isComplete();
    else pendingSilent.push({ command, mustFail: applySilentCommand(command, model) });
  }
  flushSilent();
  for (const { text, line } of lines) reportError(`"${text}" is printed by no command`, line);
  return [JSON.stringify(headerOf(spec, commands)), ...events];

  /** A receipt prints nothing where nothing can have come. */
  function printsOutput(command: SnapshotCommand): boolean {
    if (command.command === 'Receive') return !model.isEmpty(command.at, command.from);
    return command.command === 'BeginSnapshot' || command.command === 'PrintSnapshot';
  }

  /**
   * Commands that print nothing, but for sends that are refused. A refusal does not say which send it is of: those that
   * must be; where more or fewer were printed than that, the first others as well, or not all.
   */
  function flushSilent(): void {
    const silent = pendingSilent.splice(0);
    const sends = silent.filter(({ command }) => command.command === 'Send');
    const errorLines: SnapshotOutputLine[] = [];
    for (; sends.length > 0 && lines[0] !== undefined && isUnrecognizedLine(lines[0]); lines.shift()) {
      reportError(`"${lines[0].text}" is printed by no command`, lines[0].line);
    }
    while (errorLines.length < sends.length && lines[0] !== undefined && isSendErrorLine(lines[0]))
      errorLines.push(lines.shift()!);
    const mustBeRefused = sends.filter(({ mustFail }) => mustFail);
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
    else readSnapshot();
  }

  function readReceipt(node: number, from: number | undefined): void {
    const request = receiveRequest(node, from);
    const line = takeExpectedLine(
      'what was received, such as "1 Transfer 300"',
      (candidate) => parseReceiptLine(candidate) !== undefined,
    );
    const receipt = line === undefined ? undefined : parseReceiptLine(line)!;
    if (receipt === undefined) return emitOperation(request, {});
    if (receipt.isToken && receipt.amount !== -1) reportError('a token is printed as SnapshotToken -1', line!.line);
    model.receive(node, receipt.from, receipt.isToken ? 'token' : receipt.amount);
    const message = receipt.isToken ? spec.snapshots!.marker : spec.transit!.message;
    const fields = receipt.isToken ? { message } : { message, amount: receipt.amount };
    emitOperation(request, { from: nodeName(receipt.from), ...fields }, line!.line);
  }

  function readInitiator(node: number): void {
    const line = takeExpectedLine(
      `"Started by Node ${node}"`,
      (candidate) => parseInitiatorLine(candidate) !== undefined,
    );
    const initiator = line === undefined ? node : parseInitiatorLine(line);
    if (initiator !== node)
      reportError(`node ${node} was told to begin; the output says node ${initiator}`, line!.line);
    model.begin(node);
    members = [...model.members];
    const snapshot = `snapshot-${++snapshots}`;
    emitOperation({ do: spec.snapshots!.begin, at: nodeName(node), snapshot }, { snapshot }, line?.line);
  }

  function readSnapshot(): void {
    const heading = takeExpectedLine('"---Node states"', isSnapshotHeading);
    if (heading === undefined) return;
    lines.unshift(heading);
    const { states, channels } = parsePrintedSnapshot(lines, members, wasComplete ? reportError : () => {});
    const snapshot = `snapshot-${snapshots}`;
    for (const node of members) {
      const part = {
        snapshot,
        account: nodeName(node),
        balance: states.get(node),
        channels: members
          .filter((from) => from !== node)
          .map((from) => ({ from: nodeName(from), amount: channels.get(`${from} ${node}`) })),
      };
      const isUsable =
        wasComplete && part.balance !== undefined && part.channels.every(({ amount }) => amount !== undefined);
      const request = { do: spec.snapshots!.collect, at: nodeName(node), snapshot };
      emitOperation(request, isUsable ? part : { snapshot }, heading.line);
    }
  }

  /**
   * The next line, if it is what a command prints. Lines before it that no command can have printed are complained of;
   * one that a later command prints stays.
   */
  function takeExpectedLine(
    expected: string,
    matches: (line: SnapshotOutputLine) => boolean,
  ): SnapshotOutputLine | undefined {
    for (let next = lines[0]; next !== undefined; next = lines[0]) {
      if (matches(next)) return lines.shift();
      const belongsToLaterCommand = parseInitiatorLine(next) !== undefined || isSnapshotHeading(next);
      const isExtra = parseReceiptLine(next) !== undefined || isSendErrorLine(next);
      if (belongsToLaterCommand) break;
      const hint = isExtra ? ': ReceiveAll, CollectState and sends that succeed are silent' : '';
      reportError(`expected ${expected}, found "${next.text}"${hint}`, next.line);
      lines.shift();
    }
    reportError(
      `expected ${expected}, found ${lines[0] === undefined ? 'the end' : `"${lines[0].text}"`}`,
      lines[0]?.line,
    );
    return undefined;
  }
}

function headerOf(spec: SystemSpec, commands: readonly SnapshotCommand[]): Header {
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
  });
}
