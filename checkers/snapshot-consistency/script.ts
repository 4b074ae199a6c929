import type { History } from '../../src/history/history.js';
import type { SnapshotSpec } from '../../src/history/snapshot-spec.js';
import { safetyRules } from '../base/checker.js';
import { type AnnotatedSummary, type FindingsBuilder, nameCause, nameLikelyCause, step } from '../base/findings.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import {
  addScriptNode,
  beginScriptSnapshot,
  type CollectedPart,
  drainScriptChannels,
  findSnapshotMismatches,
  isScriptSnapshotComplete,
  receiveScriptMessage,
  SCRIPT_MARKER,
  type ScriptChannel,
  type ScriptModel,
} from './script-model.js';

export const SCRIPT_RULES = safetyRules({
  'script-refusal': 'in an assignment script, a send is refused exactly when the sender holds less than the amount',
  'script-receipt': 'in an assignment script, a receive returns the next message in its channel',
  'script-state': "in an assignment script, a node's collected state is its balance when it recorded its state",
  'script-channel': "in an assignment script, a channel's collected amount is the money in flight across the cut",
  'script-cut': 'in an assignment script, a single order of receipts explains all collected states and channels',
});

type Fields = Record<string, unknown>;

interface Command {
  action: keyof typeof ACTIONS;
  row: number;
  end: number;
  node: string;
  args: Fields;
  result: Fields;
}

interface Replay {
  findings: FindingsBuilder;
  model: ScriptModel;
  /** Each node's collected part of the latest snapshot. */
  collected: Map<string, CollectedPart>;
  /** `crossing` counts the collected channels that hold money. */
  counts: Record<'commands' | 'receipts' | 'snapshots' | 'crossing', number>;
}

/** Whether the clients' operations are a sequential script of snapshot commands. */
export function isSnapshotScript(history: History): boolean {
  const { snapshots } = history.header.spec;
  return snapshots !== undefined && commandsOf(history, snapshots).length > 0;
}

/**
 * Checks a sequential script of commands using only their results. Replays each command on a model, and checks that its
 * result is possible. Returns undefined if the history is not such a script. O(commands + messages + nodes^2 x
 * snapshots).
 */
export function checkSnapshotScript(history: History, findings: FindingsBuilder): Replay['counts'] | undefined {
  const { spec, accounts, nodes } = history.header;
  const commands = spec.snapshots === undefined ? [] : commandsOf(history, spec.snapshots);
  if (commands.length === 0) return undefined;
  const counts = { commands: commands.length, receipts: 0, snapshots: 0, crossing: 0 };
  const model: ScriptModel = { balances: new Map(), channels: new Map(), snapshot: undefined };
  const replay: Replay = { findings, model, collected: new Map(), counts };
  if (!commands.some(({ action }) => action === 'create'))
    for (const node of nodes) addScriptNode(model, node, accounts[node] ?? 0);

  for (const command of commands) {
    if (!isExecutable(model, command)) {
      const why = `the command at event ${command.row} cannot be replayed, because it has an invalid node or amount`;
      findings.unjudged(Object.keys(SCRIPT_RULES), 'unsupported', why);
      return counts;
    }
    // After a wrong receipt the channel contents are unknown, so the replay stops.
    if (ACTIONS[command.action](replay, command) === 'lost') return counts;
  }
  if (counts.snapshots === 0) {
    const hasComparableResult = ({ result }: Command) =>
      result.result === 'refused' || typeof result.message === 'string';
    const hasResults = commands.some(hasComparableResult);
    // The user who checks an output does not choose the script. If it asks for no snapshot, none is missing.
    const asksForNone = commands.every(({ action }) => action !== 'begin' && action !== 'collect');
    if (hasResults && asksForNone && findings.history.header.host === 'import') {
      findings.warn('the script takes no snapshot, so only receipts and refusals were checked');
      return counts;
    }
    const why = hasResults
      ? 'no snapshot was collected, so only receipts and refusals were checked'
      : 'there is nothing to check: no collected snapshot, no receipt and no refusal';
    findings.unjudged('script-cut', 'vacuous', why);
  }
  return counts;
}

/**
 * Returns the script's commands in order. Returns none if operations overlap or one of them is not a script command.
 */
function commandsOf(history: History, { begin, collect, script }: SnapshotSpec): Command[] {
  if (script === undefined) return [];
  const names = Object.entries({ ...script, begin, collect }) as [keyof typeof ACTIONS, string][];
  const { count, invoke, end, args, result } = clientOperationsOf(history);
  const commands: Command[] = [];
  for (let k = 0; k < count; k++) {
    if (end[k] < 0 && k === count - 1) break;
    const fields = args(k);
    const action = names.find(([, name]) => name === fields.do)?.[0];
    if (end[k] < 0 || end[k] > invoke[k + 1] || action === undefined) return [];
    if (action === 'send' && typeof fields.amount !== 'number') return [];
    commands.push({ action, row: invoke[k], end: end[k], node: String(fields.at), args: fields, result: result(k) });
  }
  return commands;
}

function isExecutable({ balances }: ScriptModel, { action, node, args }: Command): boolean {
  if (action === 'drain') return true;
  if (action !== 'send') return balances.has(node) === (action !== 'create');
  const to = String(args.to);
  const amount = args.amount as number;
  return balances.has(node) && balances.has(to) && to !== node && Number.isSafeInteger(amount) && amount >= 0;
}

const ACTIONS = {
  create: ({ model, findings }: Replay, { node }: Command) =>
    addScriptNode(model, node, findings.history.header.accounts[node] ?? 0),
  send: checkSend,
  receive: checkReceipt,
  drain: ({ model }: Replay, { row }: Command) => drainScriptChannels(model, row),
  begin: (replay: Replay, { node, args, row }: Command) => {
    replay.collected.clear();
    beginScriptSnapshot(replay.model, node, String(args.snapshot), row);
  },
  collect: checkCollect,
};

function checkSend({ model, findings }: Replay, { node, args, result, row, end }: Command): void {
  const to = String(args.to);
  const amount = args.amount as number;
  const held = model.balances.get(node)!;
  const mustRefuse = amount > held;
  const isRefused = result.result === 'refused';
  // If the result is wrong, assume that nothing was sent, which is the more likely case.
  if (!isRefused && !mustRefuse) {
    model.balances.set(node, held - amount);
    model.channels.get(to)!.get(node)!.sent.push(amount);
  }
  if (mustRefuse === isRefused) return;
  const [outcome, balance] = isRefused ? ['refused', `${held}`] : ['applied', `only ${held}`];
  findings.lazyViolation('script-refusal', () => [
    `the send of ${amount} from ${node} to ${to} was ${outcome}, but ${node} held ${balance}.`,
    step(`${node} holds ${held} when it is asked to send ${amount}`, row),
    step(`the send is ${outcome}`, end),
  ]);
}

function checkReceipt({ model, counts, findings }: Replay, command: Command): 'lost' | undefined {
  const { node, args, result, row, end } = command;
  const { transit, snapshots } = findings.history.header.spec;
  counts.receipts++;
  const incoming = model.channels.get(node)!;
  const isReceipt = typeof result.from === 'string' && typeof result.message === 'string';
  const source = String(args.from ?? (isReceipt ? result.from : ''));
  const money = typeof result.amount === 'number' ? ` ${result.amount}` : '';
  const found = isReceipt ? `${result.message}${money} from ${result.from}` : 'nothing';
  const [next, ...later] = waitingIn(incoming.get(source)).map(
    (message) => `${message === SCRIPT_MARKER ? snapshots!.marker : `${transit?.message} ${message}`} from ${source}`,
  );
  if (next === found) return void receiveScriptMessage(model, node, source, row);
  const isEmpty =
    args.from === undefined
      ? [...incoming.values()].every((channel) => waitingIn(channel).length === 0)
      : next === undefined;
  if (isEmpty && !isReceipt) return undefined;
  const expected =
    next !== undefined
      ? `the next message in the channel was ${next}`
      : isReceipt
        ? `the channel from ${result.from} to ${node} was empty`
        : 'a message was waiting for it';
  const cause = later.includes(found) ? 'the message overtook an earlier one' : undefined;
  findings.lazyViolation('script-receipt', () => [
    nameCause(`${node} received ${found}, but ${expected}.`, cause),
    step(`${node} is asked to receive a message`, row),
    step(`${node} receives ${found}`, end),
  ]);
  return 'lost';
}

function waitingIn({ sent, received }: ScriptChannel = { sent: [], received: 0 }): number[] {
  return sent.slice(received);
}

/** Stores a collected part. Once all parts of the snapshot are there, checks them together. */
function checkCollect(
  { model, collected, counts, findings }: Replay,
  { node, args, result: response, row, end }: Command,
): void {
  const { snapshot } = model;
  const part = parsePart(response);
  if (snapshot === undefined || snapshot.name !== String(args.snapshot) || part === undefined) return;
  const { name, members } = snapshot;
  if (members.some((from) => from !== node && !part.channels.has(from))) {
    const why = `${node}'s collected part of snapshot ${name} does not list all its incoming channels`;
    return findings.unjudged('script-channel', 'unsupported', why);
  }
  collected.set(node, part);
  if (!isScriptSnapshotComplete(model, snapshot)) {
    if (collected.size === 1) counts.snapshots++;
    const why = `snapshot ${name} was collected while markers were still in flight`;
    return findings.unjudged('script-cut', 'precondition', why);
  }
  if (collected.size < members.length) return;
  counts.snapshots++;
  for (const { channels } of collected.values())
    for (const amount of channels.values()) if (amount > 0) counts.crossing++;
  for (const mismatch of findSnapshotMismatches(model, snapshot, collected)) {
    findings.lazyViolation(mismatch.rule, () => [
      summarizeMismatch(model, collected, mismatch),
      step(`${mismatch.node} records its state for snapshot ${name}`, mismatch.row),
      step(`the client collects snapshot ${name}`, row, end),
    ]);
  }
}

function parsePart({ balance, channels }: Fields): CollectedPart | undefined {
  if (typeof balance !== 'number' || !Array.isArray(channels)) return undefined;
  const isValid = channels.every((part) => typeof part?.from === 'string' && typeof part?.amount === 'number');
  return isValid ? { balance, channels: new Map(channels.map(({ from, amount }) => [from, amount])) } : undefined;
}

/** Describes a mismatch and its likely cause. */
function summarizeMismatch(
  model: ScriptModel,
  collected: ReadonlyMap<string, CollectedPart>,
  { node, rule, why }: { node: string; rule: string; why: string },
): AnnotatedSummary {
  const live = model.balances.get(node);
  const isLive = rule === 'script-state' && collected.get(node)!.balance === live;
  const cause = isLive ? `${node} returned its current balance instead of the recorded one` : undefined;
  return nameLikelyCause(why, cause);
}
