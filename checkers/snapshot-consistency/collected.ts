import { ERROR_CODES } from '../../src/history/error-codes.js';
import { isAlive } from '../analysis/incarnations.js';
import { firstAbove, sum } from '../analysis/numbers.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../analysis/operations.js';
import { step } from '../core/findings.js';
import type { SnapshotContext } from './analysis.js';
import { type ObservedSnapshot, type SnapshotAnalysis, snapshotNamedAt } from './analysis.js';

/** Reads what clients were told by the operation that collects, and what was withheld from them. */
export function readCollected(analysis: SnapshotAnalysis): void {
  const { history, nodes, spec, collectFields: fields, counts } = analysis;
  const { byEnd, end, ending, at, args, result } = clientOperationsOf(history);
  for (const operation of byEnd) {
    const row = end[operation];
    const isRefused = ending[operation] === ENDED_FAIL;
    if (!isRefused && (ending[operation] !== ENDED_OK || !fields.scan(row) || fields.offsets[1] < 0)) continue;
    if (args(operation).do !== spec.collect) continue;
    const { account, balance, channels: parts } = result(operation);
    const snapshot = isRefused ? undefined : snapshotNamedAt(analysis, row, fields);
    const part = snapshot?.parts.find(({ node }) => node.name === account);
    if (part !== undefined && typeof balance === 'number' && Array.isArray(parts)) {
      const channels = parts.filter((one) => typeof one?.from === 'string' && typeof one?.amount === 'number');
      snapshot!.collected.push({ row, part, balance, channels });
      counts.told++;
    }
    const isUnsupported = isRefused && history.body(row).code === ERROR_CODES.notSupported.code;
    const nodeIndex = nodes.findIndex(({ name }) => name === history.participants[at[operation]]);
    if (nodeIndex >= 0 && !isUnsupported) noteWithheld(analysis, operation, nodeIndex, snapshot);
  }
}

/**
 * Notes an answer by which a node withheld a snapshot that was over there before the client asked: it had nothing to tell,
 * or told of another one. Who asks for none by name is told of the last.
 */
function noteWithheld(
  analysis: SnapshotAnalysis,
  operation: number,
  nodeIndex: number,
  returned: ObservedSnapshot | undefined,
): void {
  const { history, byName, nodes, snapshots } = analysis;
  const { invoke, end, args } = clientOperationsOf(history);
  const name = args(operation).snapshot;
  const isNamed = name !== undefined;
  const wasComplete = ({ parts }: ObservedSnapshot) =>
    parts[nodeIndex].completedAt >= 0 && parts[nodeIndex].completedAt < invoke[operation];
  const { completed: over } = nodes[nodeIndex];
  const expected = isNamed ? byName.get(name) : snapshots[over.snapshots[firstAbove(over.rows, invoke[operation]) - 1]];
  if (expected === undefined || expected === returned || !wasComplete(expected)) return;
  const row = end[operation];
  const [part, other] = [expected.parts[nodeIndex], returned?.parts[nodeIndex]];
  // Of two that were under way at once, either may be called the last.
  const isLast =
    other !== undefined &&
    other.completedAt >= 0 &&
    (other.completedAt >= part.completedAt || other.record!.row >= part.record!.row);
  if (isAlive(history, history.process[part.completedAt], row) && (isNamed || !isLast))
    expected.withheld.push({ part, row, returned: returned?.name, isNamed });
}

/** Compares what clients were told with what the nodes had recorded: the state, and each channel once (`told`). */
export function checkCollected(context: SnapshotContext): void {
  const { snapshot, findings, report } = context;
  for (const collected of snapshot.collected) {
    const { node } = collected.part;
    if (node.isSilent) continue;
    const difference = differenceOf(context, collected);
    if (difference !== undefined) {
      const summary = `of snapshot ${snapshot.name} ${node.name} told a client ${difference.summary}`;
      report('told', summary, step('what it had recorded', difference.row), step('what it told', collected.row));
      continue;
    }
    // A client may ask too early: what is told of a channel that is still being recorded can be compared with nothing.
    const early = collected.channels.find(({ from }) => recordedOf(context, collected, from) === undefined);
    if (early === undefined || node.omitsChannels) continue;
    const why = `${node.name} was asked for snapshot ${snapshot.name} before its recording of the channel from ${early.from} was over`;
    findings.unjudged('told', 'precondition', why);
  }
  for (const { part, row, returned, isNamed } of snapshot.withheld) {
    const { name } = part.node;
    const requested = isNamed ? `snapshot ${snapshot.name}` : `its last snapshot, which was ${snapshot.name}`;
    const answer = returned === undefined ? 'that it has none to tell' : `of ${returned}`;
    const steps = [step(`${name} had all of ${snapshot.name}`, part.completedAt), step('what it told', row)];
    report('told', `${name} was asked for ${requested}, and told a client ${answer}`, ...steps);
  }
}

type Collected = ObservedSnapshot['collected'][number];

/** What had been recorded of a channel when the client was told; undefined: not yet all. */
function recordedOf({ analysis: { nodes }, snapshot }: SnapshotContext, { part, row }: Collected, from: string) {
  const sender = nodes.find(({ name }) => name === from);
  if (sender === undefined) return { amount: 'nothing, for there is no such channel', row: part.record!.row };
  const { closed, amount } = snapshot.links[sender.at * nodes.length + part.node.at];
  return closed >= 0 && closed < row ? { amount: `${amount}`, row: closed } : undefined;
}

function differenceOf(context: SnapshotContext, collected: Collected): { summary: string; row?: number } | undefined {
  const { record } = collected.part;
  const state = `a state of ${collected.balance}, but had recorded`;
  if (record === undefined || record.row > collected.row) return { summary: `${state} none by then` };
  if (collected.balance !== record.balance) return { summary: `${state} ${record.balance}`, row: record.row };
  const sources = [...context.analysis.nodes.map(({ name }) => name), ...collected.channels.map(({ from }) => from)];
  for (const source of sources) {
    const amounts = collected.channels.filter(({ from }) => from === source).map(({ amount }) => amount);
    const [claimed, recorded] = [amounts.join(' and ') || 'nothing', recordedOf(context, collected, source)];
    if (recorded !== undefined && claimed !== recorded.amount)
      return {
        summary: `${claimed} for the channel from ${source}, but had recorded ${recorded.amount}`,
        row: recorded.row,
      };
  }
  return undefined;
}

/** Rules whose breach makes the total wrong as well. */
const RULES_AFFECTING_TOTAL = ['cut', 'state', 'channel', 'closing', 'marker', 'once', 'told', 'initiation'];

/** All the money is in a snapshot (`total`), by what the nodes recorded, or else by what clients were told of all of them. */
export function checkSnapshotTotal({
  analysis,
  snapshot,
  members,
  links,
  isComplete,
  findings,
  problems,
  report,
}: SnapshotContext): void {
  const { history, counts } = analysis;
  const collected = members.flatMap((part) => snapshot.collected.findLast((one) => one.part === part) ?? []);
  if (!isComplete && (collected.length === 0 || collected.length < members.length)) return;
  counts.snapshots++;
  const initial = sum(members.map(({ node }) => history.header.accounts[node.name] ?? Number.NaN));
  if (Number.isNaN(initial))
    return findings.unjudged('total', 'unsupported', 'what some node held at the start is not known');
  if (problems.some(({ rule }) => RULES_AFFECTING_TOTAL.includes(rule))) return;
  const total = isComplete
    ? sum(members.map(({ record }) => record!.balance)) + sum(links.map(({ amount }) => amount))
    : sum(collected.flatMap(({ balance, channels }) => [balance, ...channels.map(({ amount }) => amount)]));
  if (total === initial) return;
  const summary = `the states and channels of snapshot ${snapshot.name} hold ${total} in all, but there were ${initial} at the start`;
  const proof = isComplete
    ? step('what the nodes recorded', ...members.map(({ record }) => record!.row))
    : step('what clients were told', ...collected.map(({ row }) => row));
  report('total', summary, proof);
}
