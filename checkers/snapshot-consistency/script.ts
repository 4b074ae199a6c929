import type { SnapshotSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { sum } from '../analysis/numbers.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { safetyRules } from '../core/checker.js';
import { type FindingsBuilder, step } from '../core/findings.js';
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
  'script-refusal': 'a send is refused exactly when its node does not hold the amount',
  'script-receipt': 'a receipt tells the message that comes next in its channel',
  'script-state': 'the told state of a node is what it held when it recorded',
  'script-channel': 'the told content of a channel is what came between the two cuts',
  'script-cut': 'some one order of receipts gives all the told states and channels',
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
  /** By node: its part of the latest snapshot, as it was told. */
  collected: Map<string, CollectedPart>;
  /** `crossing`: messages that crossed a told cut. */
  counts: Record<'commands' | 'receipts' | 'snapshots' | 'crossing', number>;
}

/**
 * Judges a script by what its clients were told alone: every command is done again, and what was told must be what can
 * have come of it. O(commands + messages + nodes^2 x snapshots). Undefined: this is no script.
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
      const why = `the command of event ${command.row} names a node that does not take part, or is no node's`;
      findings.unjudged(Object.keys(SCRIPT_RULES), 'unsupported', why);
      return counts;
    }
    // From here on nobody knows what is in the channels.
    if (ACTIONS[command.action](replay, command) === 'lost') return counts;
  }
  if (counts.snapshots === 0) {
    const hasComparableResult = ({ result: told }: Command) =>
      told.result === 'refused' || typeof told.message === 'string';
    const why = commands.some(hasComparableResult)
      ? 'no snapshot was told: only receipts and refusals were compared'
      : 'nothing that was told can be compared: no snapshot, no receipt, no refusal';
    findings.unjudged('script-cut', 'vacuous', why);
  }
  return counts;
}

/** The commands of a script in their order; none where operations overlap or do not make sense as commands. */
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
  const [to, amount] = [String(args.to), args.amount as number];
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

function checkSend({ model, findings }: Replay, { node, args, result: told, row, end }: Command): void {
  const [to, amount] = [String(args.to), args.amount as number];
  const held = model.balances.get(node)!;
  const mustRefuse = amount > held;
  const isRefused = told.result === 'refused';
  // Where what was told is wrong, the likelier thing is that nothing was sent.
  if (!isRefused && !mustRefuse) {
    model.balances.set(node, held - amount);
    model.channels.get(to)!.get(node)!.sent.push(amount);
  }
  if (mustRefuse === isRefused) return;
  const [was, but] = isRefused ? ['refused', `it held ${held}`] : ['carried out', `it held only ${held}`];
  findings.tell('script-refusal', () => [
    `the send of ${amount} from ${node} to ${to} was ${was}, although ${but}`,
    step(`${node} holds ${held} here`, row),
    step(`it was ${was}`, end),
  ]);
}

function checkReceipt({ model, counts, findings }: Replay, command: Command): 'lost' | undefined {
  const { node, args, result: told, row, end } = command;
  const { transit, snapshots } = findings.history.header.spec;
  counts.receipts++;
  const incoming = model.channels.get(node)!;
  const isReceipt = typeof told.from === 'string' && typeof told.message === 'string';
  const source = String(args.from ?? (isReceipt ? told.from : ''));
  const money = typeof told.amount === 'number' ? ` ${told.amount}` : '';
  const found = isReceipt ? `${told.message}${money} from ${told.from}` : 'nothing';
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
      ? `next from there comes ${next}`
      : isReceipt
        ? `nothing is under way from ${told.from} to ${node}`
        : 'something is under way to it';
  const overtaken = later.includes(found) ? ': it overtook what was sent before it' : '';
  findings.tell('script-receipt', () => [
    `${node} is told to have received ${found}, but ${expected}${overtaken}`,
    step(`${node} receives`, row),
    step(`what its client was told: ${found}`, end),
  ]);
  return 'lost';
}

function waitingIn({ sent, received: taken }: ScriptChannel = { sent: [], received: 0 }): number[] {
  return sent.slice(taken);
}

/** The told parts are judged when the last one has come. */
function checkCollect(
  { model, collected: told, counts, findings }: Replay,
  { node, args, result: response, row, end }: Command,
): void {
  const { snapshot } = model;
  const part = parsePart(response);
  if (snapshot === undefined || snapshot.name !== String(args.snapshot) || part === undefined) return;
  const { name, members } = snapshot;
  if (members.some((from) => from !== node && !part.channels.has(from))) {
    const why = `of snapshot ${name} the client was not told every channel to ${node}`;
    return findings.unjudged('script-channel', 'unsupported', why);
  }
  told.set(node, part);
  if (!isScriptSnapshotComplete(model, snapshot)) {
    if (told.size === 1) counts.snapshots++;
    const why = `snapshot ${name} was collected while markers were under way`;
    return findings.unjudged('script-cut', 'precondition', why);
  }
  if (told.size < members.length) return;
  counts.snapshots++;
  for (const { channels } of told.values()) for (const amount of channels.values()) if (amount > 0) counts.crossing++;
  for (const mismatch of findSnapshotMismatches(model, snapshot, told)) {
    findings.tell(mismatch.rule, () => [
      `${mismatch.why}${formatHints(model, told, mismatch)}`,
      step(`snapshot ${name} begins, and ${mismatch.node} records`, mismatch.row),
      step('what was told of the snapshot', row, end),
    ]);
  }
}

function parsePart({ balance, channels }: Fields): CollectedPart | undefined {
  if (typeof balance !== 'number' || !Array.isArray(channels)) return undefined;
  const isValid = channels.every((part) => typeof part?.from === 'string' && typeof part?.amount === 'number');
  return isValid ? { balance, channels: new Map(channels.map(({ from, amount }) => [from, amount])) } : undefined;
}

function formatHints(
  model: ScriptModel,
  told: ReadonlyMap<string, CollectedPart>,
  { node, rule }: { node: string; rule: string },
): string {
  const live = model.balances.get(node);
  const isLive = rule === 'script-state' && told.get(node)!.balance === live;
  const total = sum([...told.values()].flatMap(({ balance, channels }) => [balance, ...channels.values()]));
  const incoming = [...model.channels.values()].flatMap((sources) => [...sources.values()].flatMap(waitingIn));
  const all = sum(model.balances.values()) + sum(incoming.filter((message) => message !== SCRIPT_MARKER));
  const isOff = total === all ? '' : ` (the snapshot holds ${total} in all; there are ${all})`;
  return `${isLive ? `: ${live} is what it holds at the end, so the state was not recorded but read when it was collected` : ''}${isOff}`;
}
