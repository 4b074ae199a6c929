/**
 * A transfer passes through stages, and each leaves evidence: the client's request, a debit, a message if the system sends money in
 * messages (`spec.transit`), and a credit. Debits and credits are postings, which nodes report as local events. This file collects
 * the stages of each transfer in a trace, and compares them with each other:
 *
 *     request 5, debit 5, message 5, credit 5      correct
 *     request 5, debit 5, message 5, credit 4      changed-amount
 *     request 5, debit 5                           debit, once the system has settled: the money was never sent
 *
 * A node need not report postings, so a missing one counts only against a node that reports them (`reporting`).
 */

import type { History } from '../../src/history/history.js';
import { createFieldScanner, parseIntegerAt } from '../../src/history/json/field-scanner.js';
import { addIfAbsent, appendCompact } from '../../src/support/collections.js';
import { nameCause, step } from '../base/findings.js';
import { formatTimes } from '../base/format-times.js';
import { oncePerHistory } from '../base/once-per-history.js';
import type { ViolationStep } from '../base/verdict.js';
import { type ReportedPosting, reportedPostingsOf } from '../evidence/bank/postings.js';
import { owningGroupOf } from '../evidence/bank/transfer-groups.js';
import { transferOutcomesOf } from '../evidence/bank/transfer-outcomes.js';
import {
  balanceChangeOf,
  rejectedAt,
  type TransferRequest,
  transferRequestsOf,
} from '../evidence/bank/transfer-requests.js';
import { consumptionOf } from '../evidence/events/consumption.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { isAlive, liveNodesOf, nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../evidence/faults/preconditions.js';
import { finalReadsOf } from '../evidence/replicas/final-reads.js';
import type { MoneyContext } from './context.js';

/** Everything that happened to one transfer on its way between accounts. Each list is in history order. */
export interface TransferTrace {
  tx: string;
  /** The client's request, or undefined if no client requested the transfer. */
  request: TransferRequest | undefined;
  debits: ReportedPosting[];
  /** The messages that carried it. A message that the network duplicated is listed once. */
  sends: TransferMessage[];
  credits: ReportedPosting[];
}

/** A message that carries money, with its send event (`row`), its deliveries, and the event that consumed it or -1. */
export interface TransferMessage {
  row: number;
  node: string;
  to: string;
  amount: number;
  delivered: number[];
  consumed: number;
  /** The event at which the network dropped it or its receiver crashed, if no copy reached a process that still runs. Otherwise -1. */
  lostAt: number;
}

/** Maps each transaction id to its request, postings and messages. */
export const transferTracesOf: (history: History) => ReadonlyMap<string, TransferTrace> = oncePerHistory((history) => {
  const traces = new Map<string, TransferTrace>();
  const traceOf = (tx: string): TransferTrace =>
    traces.getOrInsertComputed(tx, () => ({ tx, request: undefined, debits: [], sends: [], credits: [] }));
  for (const posting of distinctPostings(history)) {
    const trace = traceOf(posting.tx);
    if (posting.isDebit) trace.debits = appendCompact(trace.debits, posting);
    else trace.credits = appendCompact(trace.credits, posting);
  }
  for (const [row, transferMessage] of readTransferMessages(history))
    traceOf(history.txName(history.tx[row])).sends.push(transferMessage);
  for (const request of transferRequestsOf(history).values()) traceOf(request.tx).request = request;
  return traces;
});

/** Drops postings that a node repeats in a later incarnation while it restores its replica. */
function distinctPostings(history: History): readonly ReportedPosting[] {
  const { all } = reportedPostingsOf(history);
  const restarted = new Set(
    history.processes.flatMap(({ participant, life, role }) => (role === 'node' && life > 1 ? [participant] : [])),
  );
  if (history.header.spec.postings === undefined || restarted.size === 0) return all;
  const first = new Map<string, ReportedPosting>();
  return all.filter((posting) => {
    const { node, tx, account, version, process } = posting;
    if (!restarted.has(node)) return true;
    return first.getOrInsertComputed(`${node} ${tx} ${account} ${version}`, () => posting).process === process;
  });
}

/** Returns the messages between nodes that carry money, keyed by their send event. */
function readTransferMessages(history: History): Map<number, TransferMessage> {
  const messages = new Map<number, TransferMessage>();
  const { transit } = history.header.spec;
  if (transit === undefined) return messages;
  const { ref, type, tx, process, processes } = history;
  const messageType = history.typeOf(transit.message);
  const amounts = createFieldScanner(history, ['amount']);
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    if (type[row] !== messageType || tx[row] < 0 || processes[process[row]].role !== 'node') continue;
    amounts.scan(row);
    const amount = parseIntegerAt(amounts.bytes(), amounts.offsets[0]);
    const to = history.participants[history.to[row]];
    messages.set(row, { row, node: nodeAt(history, row), to, amount, delivered: [], consumed: -1, lostAt: -1 });
  }
  for (const row of rowsOfKind(history, 'relay', 'deliver')) messages.get(ref[row])?.delivered.push(row);
  for (const row of rowsOfKind(history, 'relay', 'drop')) {
    const dropped = messages.get(ref[row]);
    if (dropped?.delivered.length === 0) dropped.lostAt = row;
  }
  for (const message of messages.values()) {
    const last = message.delivered.at(-1);
    if (last !== undefined && !isAlive(history, process[last]))
      message.lostAt = runMilestonesOf(history).ended[process[last]];
  }
  const { count, delivery, at } = consumptionOf(history);
  for (let k = 0; k < count; k++) {
    const transferMessage = messages.get(ref[delivery[k]]);
    if (transferMessage !== undefined && transferMessage.consumed < 0) transferMessage.consumed = at[k];
  }
  return messages;
}

type Stage = Pick<ReportedPosting, 'row' | 'node' | 'amount'> & { account?: string };

/**
 * Follows each transfer from account to account. It must be debited, sent (if the system sends money in messages) and
 * credited exactly once each, with the requested amount and accounts. A missing stage is a violation only after the
 * system has settled. An extra or wrong stage always is.
 */
export function checkTransferTraces(bank: MoneyContext): void {
  const { counts, history } = bank;
  const traces = [...transferTracesOf(history).values()];
  const hasTraffic = traces.some(({ sends, debits }) => sends.length + debits.length > 0);
  counts.transfers = traces.length;
  for (const trace of traces) {
    counts.debits += trace.debits.length;
    counts.credits += trace.credits.length;
    checkAmounts(bank, trace);
    checkNotRepeated(bank, 'debited', trace);
    checkNotRepeated(bank, 'sent', trace);
    checkNotRepeated(bank, 'credited', trace);
    checkAccounts(bank, trace);
    if (history.header.groups !== undefined) checkGroups(bank, trace);
    checkBothHalves(bank, trace);
    if (history.header.spec.transit === undefined) continue;
    checkCreditAfterDelivery(bank, trace);
    checkClientResult(bank, trace, hasTraffic);
  }
  if (history.header.spec.transit !== undefined && hasTraffic) checkFinalOutcomes(bank);
  checkHeldChanges(bank);
}

/** Changes still held at the end are in no balance, so no total would reveal a wrong amount. Check them directly. */
function checkHeldChanges(bank: MoneyContext): void {
  for (const { node, rows, held } of finalReadsOf(bank.history).dumps) {
    for (const { tx, account, change } of held) {
      const request = bank.requests.get(tx);
      if (request === undefined || [change, undefined].includes(balanceChangeOf(request, account))) continue;
      bank.report('changed-amount', [node], () => [
        `at the end of the run, ${node} holds a pending change of ${change} to account ${bank.formatAccount(account)} for ${bank.formatTransfer(tx)}. Expected ${balanceChangeOf(request, account)}.`,
        step(`${request.client} requests ${tx}`, request.row),
        step(`${node} lists the pending change in its final read`, ...rows),
      ]);
    }
  }
}

/** Checks that every stage of the transfer has the same amount. */
function checkAmounts(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  const all = (stages: readonly Stage[], verb: string) =>
    stages.map(({ row, amount, node }) => ({ row, amount, actor: node, verb }));
  const [first, ...others] = [
    ...(request === undefined
      ? []
      : [{ row: request.row, amount: request.amount, actor: request.client, verb: 'requested' }]),
    ...[...all(debits, 'debited'), ...all(sends, 'sent'), ...all(credits, 'credited')],
  ];
  const other = others.find(({ amount }) => amount !== first.amount);
  if (other === undefined) return;
  const wrongAt = [...debits, ...credits].map(({ node }) => node);
  bank.report('changed-amount', wrongAt, () => [
    `the amount of transfer ${tx} changed: ${first.actor} ${first.verb} ${first.amount}, but ${other.actor} ${other.verb} ${other.amount}.`,
    ...[first, other].map(({ actor, verb, amount, row }) => step(`${actor} ${PRESENT_TENSE[verb]} ${amount}`, row)),
  ]);
}

/** Summaries use the past tense and steps the present. */
const PRESENT_TENSE: Readonly<Record<string, string>> = {
  requested: 'requests',
  debited: 'debits',
  sent: 'sends',
  credited: 'credits',
};

/** Checks that a stage is not repeated by the same node or by another cluster. Replicas in one cluster each perform it once. */
function checkNotRepeated(
  bank: MoneyContext,
  verb: 'debited' | 'credited' | 'sent',
  { tx, debits, sends, credits }: TransferTrace,
): void {
  const stages: readonly Stage[] = { debited: debits, sent: sends, credited: credits }[verb];
  const { ownership, history } = bank;
  const isRepeat = (one: Stage, other: Stage) =>
    one.node === other.node || ownership.ofNode(one.node) !== ownership.ofNode(other.node);
  const second = stages.find((one, k) => stages.slice(0, k).some((other) => isRepeat(one, other)));
  if (second === undefined) return;
  const first = stages.find((one) => isRepeat(one, second))!;
  const rule = verb === 'credited' ? 'credit' : 'debit';
  const copies = verb === 'credited' ? sends.flatMap(({ delivered }) => delivered) : [];
  const wasDuplicated = verb === 'credited' && sends.some(({ delivered }) => delivered.length > 1);
  if (wasDuplicated && !history.header.spec.tolerates.duplication) {
    const why = `the network delivered ${bank.formatTransfer(tx)} twice, and ${history.header.system} does not tolerate duplicates`;
    bank.unjudged(rule, 'precondition', why);
    for (const { node } of credits) bank.suspects.add(node);
    return;
  }
  const cause = verb === 'credited' && sends.length > 1 ? `${sends[1].node} sent it a second time` : undefined;
  const where = first.node === second.node ? first.node : `${first.node} and ${second.node}`;
  bank.report(rule, [first.node, second.node], () => [
    nameCause(`transfer ${tx} was ${verb} twice, by ${where} (events ${first.row} and ${second.row}).`, cause),
    ...(copies.length > 1 ? [step(`the network delivers ${tx} ${formatTimes(copies.length)}`, ...copies)] : []),
    step(`${first.node} ${PRESENT_TENSE[verb]} ${tx}`, first.row),
    step(`${second.node} ${PRESENT_TENSE[verb]} ${tx} again`, second.row),
  ]);
}

/** Checks that the transfer leaves and reaches the accounts that its client named. */
function checkAccounts(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  if (request === undefined || request.to === '') return;
  const sent = sends.map(({ to, ...send }) => ({ ...send, account: to }));
  const misplaced =
    debits.find(({ account }) => account !== request.account) ??
    [...sent, ...credits].find(({ account }) => account !== request.to);
  if (misplaced === undefined) return;
  const isDebit = debits.includes(misplaced as ReportedPosting);
  const [verb, preposition] = isDebit
    ? ['debited', 'from']
    : [credits.includes(misplaced as ReportedPosting) ? 'credited' : 'sent', 'to'];
  const { node, account, row } = misplaced;
  bank.report(isDebit ? 'debit' : 'credit', [node, account], () => [
    `${node} ${verb} ${bank.formatTransfer(tx)} ${preposition} account ${bank.formatAccount(account)}. Expected account ${bank.formatAccount(isDebit ? request.account : request.to)}.`,
    step(`${request.client} requests ${tx}`, request.row),
    step(`${node} ${PRESENT_TENSE[verb]} ${tx} ${preposition} account ${bank.formatAccount(account)}`, row),
  ]);
}

/** Checks that only the cluster that owns an account changes it. */
function checkGroups(bank: MoneyContext, { tx, request, debits, credits }: TransferTrace): void {
  if (request === undefined) return;
  const { names, ofNode } = bank.ownership;
  const ownerOf = ({ account }: ReportedPosting) => owningGroupOf(bank.history, request, account);
  const misplaced = [...debits, ...credits].find((one) => ownerOf(one) >= 0 && ownerOf(one) !== ofNode(one.node));
  if (misplaced === undefined) return;
  const { node, account, isDebit, row } = misplaced;
  bank.report(isDebit ? 'debit' : 'credit', [node], () => [
    `${node} in cluster ${names[ofNode(node)]} ${isDebit ? 'debited' : 'credited'} ${bank.formatTransfer(tx)}, but cluster ${names[ownerOf(misplaced)]} owns account ${bank.formatAccount(account)}.`,
    step(`${request.client} requests ${tx}`, request.row),
    step(`${node} changes account ${bank.formatAccount(account)}`, row),
  ]);
}

/** Checks that, once the system has settled, no transfer is only partly applied. */
function checkBothHalves(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  const { history, ownership, settledAt } = bank;
  const usesMessages = history.header.spec.transit !== undefined;
  const reportMissing = (one: Stage | undefined, verb: string, missing: string, rule: string) => {
    if (one === undefined) return;
    bank.report(rule, [one.node], () => [
      `${one.node} ${verb} ${bank.formatTransfer(tx)}, but ${missing}.`,
      step(`${one.node} ${PRESENT_TENSE[verb]} ${tx}`, one.row),
      step('the system settles', settledAt),
    ]);
  };
  const reports = (node: string) => reportedPostingsOf(history).reporting.has(node);
  if (settledAt < 0) return;
  if (usesMessages) {
    // A node that is down at the end may still hold the money.
    const isLive = (node: string) => liveNodesOf(history).includes(node);
    if (sends.length === 0 && debits.length > 0 && isLive(debits[0].node))
      reportMissing(debits[0], 'debited', 'never sent it', 'debit');
    const sent = sends.find(({ node }) => reports(node));
    if (debits.length === 0) reportMissing(sent, 'sent', 'never debited it', 'debit');
    const received = sends.find(({ consumed, to }) => consumed >= 0 && reports(to));
    if (credits.length === 0 && received !== undefined && isLive(received.to))
      bank.report('credit', [received.to], () => [
        `${received.to} consumed ${bank.formatTransfer(tx)}, but never credited it.`,
        step(`${received.to} receives ${tx} from ${received.node}`, received.delivered[0]),
        step(`${received.to} has consumed ${tx} by this event, but reports no credit`, received.consumed),
        step('the system settles', settledAt),
      ]);
    return;
  }
  if (request === undefined || request.to === '' || request.account === request.to) return;
  if (debits.length * credits.length > 0 || (whyNoFinalState(history) ?? whyNoQuorum(history))) return;
  const isReported = (account: string) => ownership.nodes[owningGroupOf(history, request, account)]?.some(reports);
  const noOwner = (account: string) =>
    `no node in ${ownership.names[owningGroupOf(history, request, account)] || 'the system'}`;
  if (credits.length === 0 && isReported(request.to))
    reportMissing(debits[0], 'debited', `${noOwner(request.to)} credited it`, 'credit');
  if (debits.length === 0 && isReported(request.account))
    reportMissing(credits[0], 'credited', `${noOwner(request.account)} debited it`, 'debit');
}

/** Checks that a transfer is credited only after its message was delivered. */
function checkCreditAfterDelivery(bank: MoneyContext, { tx, credits: [first], sends }: TransferTrace): void {
  if (first === undefined) return;
  if (sends.some(({ to, delivered }) => to === first.node && (delivered[0] ?? first.row) < first.row)) return;
  bank.report('credit', [first.node], () => [
    `${first.node} credited ${bank.formatTransfer(tx)}${sends.length === 0 ? ', but no node had sent it' : ' before it was delivered'}.`,
    step(`${first.node} credits ${tx}`, first.row),
    ...sends.map(({ node, row, to }) => step(`${node} sends ${tx} to ${to}`, row)),
  ]);
}

/** Checks that the money left its account if the client's result says so, and did not if the transfer was rejected. */
function checkClientResult(
  bank: MoneyContext,
  { tx, request, debits, sends }: TransferTrace,
  hasTraffic: boolean,
): void {
  const departure: Stage | undefined = debits[0] ?? sends[0];
  if (departure === undefined) {
    if (request?.applied === undefined || !hasTraffic) return;
    return bank.report('debit', [], () => [
      `${bank.formatTransfer(tx)} was acknowledged, but it was never ${reportedPostingsOf(bank.history).reporting.has(request.account) ? 'debited or sent' : 'sent'}.`,
      step(`${request.client} requests ${tx}`, request.row),
      step(`${tx} is acknowledged`, request.applied),
    ]);
  }
  const isRejected = request !== undefined && transferOutcomesOf(bank.history).get(tx) === 'never';
  if (bank.requests.size === 0 || (request !== undefined && !isRejected)) return;
  const refused = request?.refused;
  const rejection = refused === undefined ? 'failed' : 'refused';
  const why = isRejected ? `its outcome was reported as ${rejection}` : 'no client had requested it';
  bank.report(refused === undefined ? 'debit' : 'refusal', [departure.node], () => [
    `${bank.formatTransfer(tx)} left ${departure.node}, but ${why}.`,
    departureStep(tx, departure),
    step(
      isRejected ? `${tx} is reported as ${rejection}` : `no client requests ${tx}`,
      request && (rejectedAt(request) ?? -1),
    ),
  ]);
}

function departureStep(tx: string, departure: Stage | undefined): ViolationStep {
  return step(`the money of ${tx} leaves ${departure?.node}`, departure?.row);
}

/** Checks each node's final `outcome` reply against whether the money left its account. */
function checkFinalOutcomes(bank: MoneyContext): void {
  for (const { tx, node, outcome, row } of finalReadsOf(bank.history).outcomes) {
    const { request, debits = [], sends = [] } = transferTracesOf(bank.history).get(tx) ?? {};
    const departure: Stage | undefined = debits[0] ?? sends[0];
    // `checkClientResult` has already reported the case in which the client's result, or every node, says the same.
    const isAlreadyReported =
      departure === undefined ? request?.applied !== undefined : transferOutcomesOf(bank.history).get(tx) === 'never';
    if (
      outcome !== (departure === undefined ? 'applied' : 'never') ||
      isAlreadyReported ||
      !addIfAbsent(bank.reportedKeys, `outcome ${tx}`)
    )
      continue;
    const [was, but] =
      departure === undefined
        ? ['applied', 'the money never left its account']
        : ['never applied', `the money left ${departure.node}`];
    bank.report('debit', [], () => [
      `in the final read, ${node} said that ${bank.formatTransfer(tx)} was ${was}, but ${but}.`,
      departureStep(tx, departure),
      step(`${node} replies "${outcome}"`, row),
    ]);
  }
}
