import { ERROR_CODES } from '../../src/history/error-codes.js';
import { isAlive } from '../evidence/lives.js';
import { firstAbove, sum } from '../evidence/numbers.js';
import { FAIL, OK, operationsOf } from '../evidence/operations.js';
import { step } from '../verdict/findings.js';
import type { Trial } from './evidence.js';
import { type Evidence, type Snapshot, snapshotIn } from './evidence.js';

/** Reads what clients were told by the operation that collects, and what was withheld from them. */
export function readTold(evidence: Evidence): void {
  const { history, nodes, spec, told: fields, counts } = evidence;
  const { byEnd, end, ending, at, asked, result } = operationsOf(history);
  for (const operation of byEnd) {
    const row = end[operation];
    const isRefused = ending[operation] === FAIL;
    if (!isRefused && (ending[operation] !== OK || !fields.scan(row) || fields.places[1] < 0)) continue;
    if (asked(operation).do !== spec.collect) continue;
    const { account, balance, channels: parts } = result(operation);
    const snapshot = isRefused ? undefined : snapshotIn(evidence, row, fields);
    const part = snapshot?.parts.find(({ node }) => node.name === account);
    if (part !== undefined && typeof balance === 'number' && Array.isArray(parts)) {
      const channels = parts.filter((one) => typeof one?.from === 'string' && typeof one?.amount === 'number');
      snapshot!.told.push({ row, part, balance, channels });
      counts.told++;
    }
    const isUnknown = isRefused && history.body(row).code === ERROR_CODES.notSupported.code;
    const teller = nodes.findIndex(({ name }) => name === history.participants[at[operation]]);
    if (teller >= 0 && !isUnknown) noteWithheld(evidence, operation, teller, snapshot);
  }
}

/**
 * Notes an answer by which a node withheld a snapshot that was over there before the client asked: it had nothing to tell,
 * or told of another one. Who asks for none by name is told of the last.
 */
function noteWithheld(evidence: Evidence, operation: number, teller: number, told: Snapshot | undefined): void {
  const { history, byName, nodes, snapshots } = evidence;
  const { invoke, end, asked } = operationsOf(history);
  const name = asked(operation).snapshot;
  const isNamed = name !== undefined;
  const wasOver = ({ parts }: Snapshot) => parts[teller].over >= 0 && parts[teller].over < invoke[operation];
  const { over } = nodes[teller];
  const due = isNamed ? byName.get(name) : snapshots[over.snapshots[firstAbove(over.rows, invoke[operation]) - 1]];
  if (due === undefined || due === told || !wasOver(due)) return;
  const row = end[operation];
  const [part, other] = [due.parts[teller], told?.parts[teller]];
  // Of two that were under way at once, either may be called the last.
  const isLast =
    other !== undefined && other.over >= 0 && (other.over >= part.over || other.record!.row >= part.record!.row);
  if (isAlive(history, history.process[part.over], row) && (isNamed || !isLast))
    due.withheld.push({ part, row, told: told?.name, isNamed });
}

/** Compares what clients were told with what the nodes had recorded: the state, and each channel once (`told`). */
export function judgeTold(trial: Trial): void {
  const { snapshot, findings, blame } = trial;
  for (const told of snapshot.told) {
    const { node } = told.part;
    if (node.isSilent) continue;
    const difference = differenceOf(trial, told);
    if (difference !== undefined) {
      const summary = `of snapshot ${snapshot.name} ${node.name} told a client ${difference.summary}`;
      blame('told', summary, step('what it had recorded', difference.row), step('what it told', told.row));
      continue;
    }
    // A client may ask too early: what is told of a channel that is still being recorded can be compared with nothing.
    const early = told.channels.find(({ from }) => recordedOf(trial, told, from) === undefined);
    if (early === undefined || node.hidesChannels) continue;
    const why = `${node.name} was asked for snapshot ${snapshot.name} before its recording of the channel from ${early.from} was over`;
    findings.unjudged('told', 'precondition', why);
  }
  for (const { part, row, told, isNamed } of snapshot.withheld) {
    const { name } = part.node;
    const asked = isNamed ? `snapshot ${snapshot.name}` : `its last snapshot, which was ${snapshot.name}`;
    const answer = told === undefined ? 'that it has none to tell' : `of ${told}`;
    const steps = [step(`${name} had all of ${snapshot.name}`, part.over), step('what it told', row)];
    blame('told', `${name} was asked for ${asked}, and told a client ${answer}`, ...steps);
  }
}

type Told = Snapshot['told'][number];

/** What had been recorded of a channel when the client was told; undefined: not yet all. */
function recordedOf({ evidence: { nodes }, snapshot }: Trial, { part, row }: Told, from: string) {
  const sender = nodes.find(({ name }) => name === from);
  if (sender === undefined) return { amount: 'nothing, for there is no such channel', row: part.record!.row };
  const { closed, amount } = snapshot.links[sender.at * nodes.length + part.node.at];
  return closed >= 0 && closed < row ? { amount: `${amount}`, row: closed } : undefined;
}

function differenceOf(trial: Trial, told: Told): { summary: string; row?: number } | undefined {
  const { record } = told.part;
  const state = `a state of ${told.balance}, but had recorded`;
  if (record === undefined || record.row > told.row) return { summary: `${state} none by then` };
  if (told.balance !== record.balance) return { summary: `${state} ${record.balance}`, row: record.row };
  const sources = [...trial.evidence.nodes.map(({ name }) => name), ...told.channels.map(({ from }) => from)];
  for (const source of sources) {
    const amounts = told.channels.filter(({ from }) => from === source).map(({ amount }) => amount);
    const [said, recorded] = [amounts.join(' and ') || 'nothing', recordedOf(trial, told, source)];
    if (recorded !== undefined && said !== recorded.amount)
      return {
        summary: `${said} for the channel from ${source}, but had recorded ${recorded.amount}`,
        row: recorded.row,
      };
  }
  return undefined;
}

/** Rules whose breach makes the total wrong as well. */
const EXPLAINED = ['cut', 'state', 'channel', 'closing', 'marker', 'once', 'told', 'initiation'];

/** All the money is in a snapshot (`total`), by what the nodes recorded, or else by what clients were told of all of them. */
export function judgeTotal({ evidence, snapshot, members, links, isComplete, findings, problems, blame }: Trial): void {
  const { history, counts } = evidence;
  const told = members.flatMap((part) => snapshot.told.findLast((one) => one.part === part) ?? []);
  if (!isComplete && (told.length === 0 || told.length < members.length)) return;
  counts.snapshots++;
  const initial = sum(members.map(({ node }) => history.header.accounts[node.name] ?? Number.NaN));
  if (Number.isNaN(initial))
    return findings.unjudged('total', 'unsupported', 'what some node held at the start is not known');
  if (problems.some(({ rule }) => EXPLAINED.includes(rule))) return;
  const total = isComplete
    ? sum(members.map(({ record }) => record!.balance)) + sum(links.map(({ amount }) => amount))
    : sum(told.flatMap(({ balance, channels }) => [balance, ...channels.map(({ amount }) => amount)]));
  if (total === initial) return;
  const summary = `the states and channels of snapshot ${snapshot.name} hold ${total} in all, but there were ${initial} at the start`;
  const proof = isComplete
    ? step('what the nodes recorded', ...members.map(({ record }) => record!.row))
    : step('what clients were told', ...told.map(({ row }) => row));
  blame('total', summary, proof);
}
