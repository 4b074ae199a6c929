import { ERROR_CODES } from '../../src/history/error-codes.js';
import { isExactNumber, sumExact } from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { step } from '../base/findings.js';
import { lastErrorsOf } from '../evidence/calls/last-errors.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../evidence/calls/operations.js';
import { isAlive } from '../evidence/events/incarnations.js';
import type { SnapshotContext } from './analysis.js';
import { type ObservedSnapshot, type SnapshotAnalysis, snapshotNamedAt } from './analysis.js';

/** Reads the results of collect operations: the parts that nodes returned, and the snapshots that they withheld. */
export function readCollected(analysis: SnapshotAnalysis): void {
  const { history, nodes, spec, collectFields: fields, counts } = analysis;
  const { byEnd, end, ending, at, args, result } = clientOperationsOf(history);
  for (const operation of byEnd) {
    const row = end[operation];
    const isRefused = ending[operation] === ENDED_FAIL;
    if (!isRefused && (ending[operation] !== ENDED_OK || !fields.scan(row) || fields.offsets[1] < 0)) continue;
    if (args(operation).do !== spec.collect) continue;
    const { account = history.participants[at[operation]], balance, channels: parts } = result(operation);
    const snapshot = isRefused ? undefined : snapshotNamedAt(analysis, row, fields);
    const part = snapshot?.parts.find(({ node }) => node.name === account);
    if (part !== undefined && isExactNumber(balance) && Array.isArray(parts)) {
      const channels = parts.filter((one) => typeof one?.from === 'string' && isExactNumber(one?.amount));
      snapshot!.collected.push({ row, part, balance, channels });
      counts.told++;
    }
    // Only the completions of an imported history have a code. In a run, `collect` is required, so error 10 withholds the snapshot.
    const isUnsupported = isRefused && history.body(row).code === ERROR_CODES.notSupported.code;
    const nodeIndex = nodes.findIndex(({ name }) => name === history.participants[at[operation]]);
    if (nodeIndex >= 0 && !isUnsupported) noteWithheld(analysis, operation, nodeIndex, snapshot);
  }
}

/**
 * Notes a reply that returns no snapshot, or a different one, although the node had completed the requested snapshot
 * before the request. A request without a snapshot name asks for the latest.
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
  const { completed } = nodes[nodeIndex];
  const expected = isNamed
    ? byName.get(name)
    : snapshots[completed.snapshots[firstAbove(completed.rows, invoke[operation]) - 1]];
  if (expected === undefined || expected === returned || !wasComplete(expected)) return;
  const row = end[operation];
  const part = expected.parts[nodeIndex];
  const other = returned?.parts[nodeIndex];
  // If two snapshots overlapped, either may count as the latest.
  const isLast =
    other !== undefined &&
    other.completedAt >= 0 &&
    (other.completedAt >= part.completedAt || other.record!.row >= part.record!.row);
  const code = lastErrorsOf(history).get(operation)?.code;
  if (isAlive(history, history.process[part.completedAt], row) && (isNamed || !isLast))
    expected.withheld.push({ part, row, returned: returned?.name, code, isNamed });
}

/** Rule `told`: a returned part must match the recorded state, and list each recorded channel once. */
export function checkCollected(context: SnapshotContext): void {
  const { snapshot, findings, report } = context;
  for (const collected of snapshot.collected) {
    const { node } = collected.part;
    if (node.isSilent) continue;
    const difference = differenceOf(context, collected);
    if (difference !== undefined) {
      const summary = `for snapshot ${snapshot.name}, ${node.name} returned ${difference.summary}.`;
      const recorded = step(`${node.name} records its part of ${snapshot.name}`, difference.row);
      report('told', summary, recorded, step(`${node.name} returns its part of ${snapshot.name}`, collected.row));
      continue;
    }
    // The client may have asked too early. A channel that is still being recorded has no value to compare with.
    const early = collected.channels.find(({ from }) => recordedOf(context, collected, from) === undefined);
    if (early === undefined || node.omitsChannels) continue;
    const why = `a client collected snapshot ${snapshot.name} while ${node.name} was still recording the channel from ${early.from}`;
    findings.unjudged('told', 'precondition', why);
  }
  for (const { part, row, returned, code, isNamed } of snapshot.withheld) {
    const { name } = part.node;
    const requested = isNamed
      ? `snapshot ${snapshot.name}, which it had completed`
      : `its latest snapshot, which was ${snapshot.name}`;
    const refusal = code === undefined ? 'no snapshot' : `error ${code}`;
    const reply = returned === undefined ? refusal : `snapshot ${returned}`;
    const steps = [step(`${name} completes ${snapshot.name}`, part.completedAt), step(`${name} returns ${reply}`, row)];
    report('told', `${name} was asked for ${requested}, but returned ${reply}.`, ...steps);
  }
}

type Collected = ObservedSnapshot['collected'][number];

/** Returns what the node had recorded for a channel when it replied, or undefined if the recording had not ended. */
function recordedOf({ analysis: { nodes }, snapshot }: SnapshotContext, { part, row }: Collected, from: string) {
  const sender = nodes.find(({ name }) => name === from);
  if (sender === undefined) return { amount: 'nothing, because that channel does not exist', row: part.record!.row };
  const { closed, amount } = snapshot.channelStates[sender.at * nodes.length + part.node.at];
  return closed >= 0 && closed < row ? { amount: `${amount}`, row: closed } : undefined;
}

function differenceOf(context: SnapshotContext, collected: Collected): { summary: string; row?: number } | undefined {
  const { record } = collected.part;
  const state = `balance ${collected.balance}, but it had`;
  if (record === undefined || record.row > collected.row) return { summary: `${state} not recorded a state yet` };
  if (collected.balance !== record.balance) return { summary: `${state} recorded ${record.balance}`, row: record.row };
  const sources = [...context.analysis.nodes.map(({ name }) => name), ...collected.channels.map(({ from }) => from)];
  for (const source of sources) {
    const amounts = collected.channels.filter(({ from }) => from === source).map(({ amount }) => amount);
    const claimed = amounts.join(' and ') || 'nothing';
    const recorded = recordedOf(context, collected, source);
    if (recorded !== undefined && claimed !== recorded.amount)
      return {
        summary: `${claimed} for the channel from ${source}, but it had recorded ${recorded.amount}`,
        row: recorded.row,
      };
  }
  return undefined;
}

/** A violation of one of these rules already explains a wrong total. */
const RULES_AFFECTING_TOTAL = ['cut', 'state', 'channel', 'closing', 'marker', 'once', 'told', 'initiation'];

/**
 * Rule `total`: a snapshot must contain all the money. Uses the recorded parts, or else the parts returned to clients.
 */
export function checkSnapshotTotal({
  analysis,
  snapshot,
  members,
  channelStates,
  isComplete,
  findings,
  problems,
  report,
}: SnapshotContext): void {
  const { history, counts } = analysis;
  const collected = members.flatMap((part) => snapshot.collected.findLast((one) => one.part === part) ?? []);
  if (!isComplete && (collected.length === 0 || collected.length < members.length)) return;
  counts.snapshots++;
  const initial = sumExact(members.map(({ node }) => history.header.accounts[node.name] ?? Number.NaN));
  if (Number.isNaN(initial)) return findings.unjudged('total', 'unsupported', "a node's initial balance is unknown");
  if (problems.some(({ rule }) => RULES_AFFECTING_TOTAL.includes(rule))) return;
  const total = isComplete
    ? sumExact([...members.map(({ record }) => record!.balance), ...channelStates.map(({ amount }) => amount)])
    : sumExact(collected.flatMap(({ balance, channels }) => [balance, ...channels.map(({ amount }) => amount)]));
  if (total === initial) return;
  const summary = `the states and channels of snapshot ${snapshot.name} add up to ${total}. Expected the initial total, ${initial}.`;
  const proof = isComplete
    ? step('the nodes record their states', ...members.map(({ record }) => record!.row))
    : step('the nodes return their parts to clients', ...collected.map(({ row }) => row));
  report('total', summary, proof);
}
