import { oncePerHistory } from '../../../../checkers/base/once-per-history.js';
import type { Violation } from '../../../../checkers/base/verdict.js';
import { isChosen } from '../../../../checkers/engines/paxos/state.js';
import { type PaxosTrace, paxosTraceOf, transactionNamedBy } from '../../../../checkers/engines/paxos/trace.js';
import { reportedBlocksOf, reportedPostingsOf } from '../../../../checkers/evidence/bank/postings.js';
import { rowsOfKind, txAt } from '../../../../checkers/evidence/events/event-index.js';
import { nodeAt } from '../../../../checkers/evidence/events/incarnations.js';
import {
  formatPaxosValue,
  type PaxosValue,
  parseInstances,
  parseVotedValue,
} from '../../../../checkers/evidence/protocols/paxos-fields.js';
import { holdersOf } from '../../../history/groups.js';
import type { History } from '../../../history/history.js';
import { renderFigure } from './figure.js';
import { type LogEntry, type LogSlot, renderLogTable } from './log-table.js';

const MAX_CLUSTERS = 2;
const EXECUTED = 'executed';

/** Draws the replicas' logs side by side, around the slots that a violation is about. */
export function renderReplicaLogsPicture(history: History, { rule, events }: Violation): string | undefined {
  const { slots, caption } = logsOf(history);
  const witness = new Set(events);
  const isCited = ({ entries }: LogSlot) => entries.some(({ row }) => witness.has(row));
  // Rules about replies and balances cite no log entry, but their events name the transaction.
  const named = new Set(events.map((row) => txAt(history, row) ?? transactionNamedBy(history, row)));
  const isRelated = ({ entries }: LogSlot) => entries.some(({ tx }) => tx !== null && named.has(tx));
  const effects = slots.length === 0 || slots.some(isCited) ? [] : readEffects(history, named);
  const focus = [...slots.filter(slots.some(isCited) ? isCited : isRelated), ...effects];
  const marked = focus.some(isCited) ? focus.filter(isCited) : focus;
  const { names, nodes } = holdersOf(history.header);
  const groups = [...new Set([...marked, ...focus].map(({ group }) => group))].filter(
    (group) => nodes[group]?.length > 1,
  );
  if (groups.length === 0) return undefined;
  const horizon = events.at(-1)!;
  const isPassedOver = (slot: LogSlot) =>
    isCited(slot) && !slot.entries.some(({ row, note }) => note === EXECUTED && row <= horizon);
  const gap = rule === 'order' && history.header.spec.consensus !== undefined ? focus.find(isPassedOver) : undefined;
  const highlights = { focus: new Set(focus), gap, witness, horizon };
  const tables = groups.slice(0, MAX_CLUSTERS).map((group) => {
    const own = [...slots, ...effects].filter((slot) => slot.group === group);
    return renderLogTable(names[group] ?? '', nodes[group]!, own, highlights);
  });
  const marks = `${focus.some(isCited) ? 'Red entries are events of the proof. ' : ''}Faint entries follow the violation.`;
  return renderFigure('logs', "The replicas' logs", tables.join(''), `${caption} ${marks}`);
}

/** Returns one row per cluster with the balance changes of the given transactions, which a Paxos log does not show. */
function readEffects(history: History, transactions: ReadonlySet<unknown>): LogSlot[] {
  if (history.header.spec.consensus === undefined) return [];
  const index = createSlotIndex();
  for (const { row, node, group, tx, account, change } of reportedPostingsOf(history).all)
    if (transactions.has(tx))
      index.add(group, 0, 'applied', {
        row,
        node,
        tx,
        value: tx,
        note: `${formatChange(change)} on account ${account}`,
      });
  return index.done();
}

function formatChange(change: number): string {
  return `${change > 0 ? '+' : ''}${change}`;
}

const logsOf = oncePerHistory(readLogs);

function readLogs(history: History): { slots: LogSlot[]; caption: string } {
  const trace = paxosTraceOf(history);
  if (trace !== undefined)
    return {
      slots: readPaxosSlots(trace),
      caption: 'Each cell lists what a node proposed, voted for and executed in a slot, in order. b2 means ballot 2.',
    };
  if (history.header.spec.hashChain !== undefined)
    return {
      slots: readBlocks(history),
      caption: "Each cell has a block's transaction, the start of its hash, and after ← the hash that it links to.",
    };
  return { slots: readWrites(history), caption: 'Each column has the writes that a node reported, in its own order.' };
}

function createSlotIndex() {
  const slots = new Map<string, LogSlot>();
  return {
    add(group: number, number: number, label: string, entry: LogEntry): void {
      slots.getOrInsertComputed(`${group} ${label}`, () => ({ group, number, label, entries: [] })).entries.push(entry);
    },
    done: () => [...slots.values()].sort((a, b) => a.number - b.number),
  };
}

function readPaxosSlots({ history, spec, paxos, tallies }: PaxosTrace): LogSlot[] {
  if (paxos.unreadable.length > 0) return [];
  const index = createSlotIndex();
  const labelOf = ({ phase, number }: { phase: string; number: number }) =>
    `${phase === '' || phase === paxos.ordered ? 'slot' : phase} ${number}`;
  for (const { group, instance, ballot, value, proposal, votes, dissent = [] } of tallies) {
    const add = (row: number, node: string, action: string, { tx }: PaxosValue, name: string) =>
      index.add(group, instance.number, labelOf(instance), {
        row,
        node,
        tx,
        value: name,
        note: `${action} b${ballot.number}`,
      });
    // A vote names only the transaction, so it may be for any earlier proposal of that transaction in the ballot.
    const addVote = (row: number, voted: PaxosValue) => {
      const rivals = dissent.filter((one) => one.action === 'proposed' && one.row < row);
      add(
        row,
        nodeAt(history, row),
        'voted',
        voted,
        formatCandidates([value, ...rivals.map((one) => one.value)], voted),
      );
    };
    if (proposal !== undefined) add(proposal.row, proposal.node, 'proposed', value, formatLogValue(value));
    for (const row of votes) addVote(row, value);
    for (const { row, node, action, value: other } of dissent) {
      if (action === 'proposed') add(row, node, action, other, formatLogValue(other));
      else addVote(row, other);
    }
  }
  for (const row of rowsOfKind(history, 'node', spec.events.execute)) {
    const node = nodeAt(history, row);
    const body = history.body(row);
    const instance = parseInstances([body])?.[0]?.[0];
    const value = parseVotedValue(txAt(history, row));
    if (instance === undefined) return [];
    const chosen = paxos.talliesOf(paxos.groupOf(node), instance).filter(isChosen);
    // The event names only the transaction, and a disputed slot does not show which decision it stands for.
    const known = chosen.some(({ isDisputed }) => isDisputed) ? [] : chosen.map((tally) => tally.value);
    const entry = { row, node, tx: value.tx, value: formatCandidates(known, value), note: EXECUTED };
    index.add(paxos.groupOf(node), instance.number, labelOf(instance), entry);
  }
  return index.done();
}

function formatLogValue(value: PaxosValue): string {
  const { decision } = value.fields ?? {};
  return `${typeof decision === 'string' ? `${decision} ` : ''}${formatPaxosValue(value)}`;
}

/** Names those of the `proposed` values that have the transaction of `named`. */
function formatCandidates(proposed: readonly PaxosValue[], named: PaxosValue): string {
  const names = new Set(proposed.filter(({ tx }) => tx === named.tx).map(formatLogValue));
  return [...names].join(' or ') || formatPaxosValue(named);
}

function readBlocks(history: History): LogSlot[] {
  const index = createSlotIndex();
  const { ofNode } = holdersOf(history.header);
  for (const { row, block } of reportedBlocksOf(history)) {
    if (block === undefined) return [];
    const { height, tx, hash, prev } = block;
    const node = nodeAt(history, row);
    index.add(ofNode(node), height, `block ${height}`, {
      row,
      node,
      tx,
      value: tx,
      note: `${hash.slice(0, 6)} ←${prev.slice(0, 6)}`,
    });
  }
  return index.done();
}

function readWrites(history: History): LogSlot[] {
  if (history.header.spec.writeSets === undefined) return [];
  const index = createSlotIndex();
  const { ofNode } = holdersOf(history.header);
  const counts = new Map<string, number>();
  for (const { row, node, tx, change } of reportedPostingsOf(history).all) {
    const number = (counts.get(node) ?? 0) + 1;
    counts.set(node, number);
    index.add(ofNode(node), number, `write ${number}`, {
      row,
      node,
      tx,
      value: tx,
      note: formatChange(change),
    });
  }
  return index.done();
}
