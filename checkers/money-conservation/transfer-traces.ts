import type { History } from '../../src/history/history.js';
import { createFieldScanner, parseIntegerAt } from '../../src/history/json/field-scanner.js';
import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { consumptionOf } from '../analysis/consumption.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { nodeAt } from '../analysis/incarnations.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { owningGroupOf } from '../analysis/transfer-groups.js';
import { transferOutcomesOf } from '../analysis/transfer-outcomes.js';
import {
  balanceChangeOf,
  rejectedAt,
  type TransferRequest,
  transferRequestsOf,
} from '../analysis/transfer-requests.js';
import { step } from '../core/findings.js';
import { whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import type { MoneyContext } from './context.js';

/** One transfer on its way from account to account, by its name. Rows are in the order of the history. */
export interface TransferTrace {
  tx: string;
  /** As its client wanted it; undefined where nobody asked. */
  request: TransferRequest | undefined;
  debits: ReportedPosting[];
  /** The messages that carried it, each once, however many copies of it there were. */
  sends: TransferMessage[];
  credits: ReportedPosting[];
}

/** A message that carries money, and what became of it: rows, -1 where it did not come to that. */
export interface TransferMessage {
  row: number;
  node: string;
  to: string;
  amount: number;
  delivered: number[];
  consumed: number;
}

/** Every transfer through the postings and messages that tell of it, by transaction. */
export const transferTracesOf: (history: History) => ReadonlyMap<string, TransferTrace> = oncePerHistory((history) => {
  const traces = new Map<string, TransferTrace>();
  const traceOf = (tx: string): TransferTrace =>
    getOrCreate(traces, tx, () => ({ tx, request: undefined, debits: [], sends: [], credits: [] }));
  for (const posting of distinctPostings(history))
    traceOf(posting.tx)[posting.isDebit ? 'debits' : 'credits'].push(posting);
  for (const [row, transferMessage] of readTransferMessages(history))
    traceOf(history.txName(history.tx[row])).sends.push(transferMessage);
  for (const request of transferRequestsOf(history).values()) traceOf(request.tx).request = request;
  return traces;
});

/** Of copies that outlive their node's lives a later life may tell again how they have come to be as they are. */
function distinctPostings(history: History): readonly ReportedPosting[] {
  const { all } = reportedPostingsOf(history);
  if (history.header.spec.postings === undefined) return all;
  const first = new Map<string, ReportedPosting>();
  return all.filter((posting) => {
    const { node, tx, account, version, process } = posting;
    return getOrCreate(first, `${node} ${tx} ${account} ${version}`, () => posting).process === process;
  });
}

/** The messages between nodes that carry money, by the row of the send. */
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
    messages.set(row, { row, node: nodeAt(history, row), to, amount, delivered: [], consumed: -1 });
  }
  for (const row of rowsOfKind(history, 'relay', 'deliver')) messages.get(ref[row])?.delivered.push(row);
  const { count, delivery, at } = consumptionOf(history);
  for (let k = 0; k < count; k++) {
    const transferMessage = messages.get(ref[delivery[k]]);
    if (transferMessage !== undefined && transferMessage.consumed < 0) transferMessage.consumed = at[k];
  }
  return messages;
}

type Stage = Pick<ReportedPosting, 'row' | 'node' | 'amount'> & { account?: string };

/**
 * Follows each transfer from account to account: it is debited, sent where money travels with messages, and credited, each
 * once, with one amount, as its client wanted. What should have been and is not is only told at rest; what is there and
 * should not be, at once.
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

/** What is held at the end is in no balance, and so no sum shows it if it is wrong. */
function checkHeldChanges(bank: MoneyContext): void {
  for (const { node, rows, held } of finalReadsOf(bank.history).dumps) {
    for (const { tx, account, change } of held) {
      const request = bank.requests.get(tx);
      if (request === undefined || [change, undefined].includes(balanceChangeOf(request, account))) continue;
      bank.report('changed-amount', [node], () => [
        `at the end ${node} holds a change of ${change} to account ${account} for ${bank.formatTransfer(tx)}`,
        step('the client asked', request.row),
        step(`what ${node} holds`, ...rows),
      ]);
    }
  }
}

/** One amount all the way. */
function checkAmounts(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  const all = (stages: readonly Stage[], verb: string) =>
    stages.map(({ row, amount, node }) => ({ row, amount, verb: `${node} ${verb}` }));
  const [first, ...others] = [
    ...(request === undefined ? [] : [{ row: request.row, amount: request.amount, verb: 'a client asked for' }]),
    ...[...all(debits, 'debited'), ...all(sends, 'sent'), ...all(credits, 'credited')],
  ];
  const other = others.find(({ amount }) => amount !== first.amount);
  if (other === undefined) return;
  const wrongAt = [...debits, ...credits].map(({ node }) => node);
  bank.report('changed-amount', wrongAt, () => [
    `transfer ${tx} changed its amount on the way: ${first.verb} ${first.amount}, ${other.verb} ${other.amount}`,
    ...[first, other].map(({ verb, amount, row }) => step(`${verb} ${amount}`, row)),
  ]);
}

/** The same thing done by one node a second time, or by nodes that do not hold copies of the same account. */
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
    const why = `the network delivered ${bank.formatTransfer(tx)} twice, which ${history.header.system} does not promise to withstand`;
    bank.unjudged(rule, 'precondition', why);
    for (const { node } of credits) bank.suspects.add(node);
    return;
  }
  const resent = verb === 'credited' && sends.length > 1 ? `; ${sends[1].node} had sent it a second time` : '';
  const where = first.node === second.node ? first.node : `${first.node} and ${second.node}`;
  bank.report(rule, [first.node, second.node], () => [
    `transfer ${tx} was ${verb} twice, at ${where}: events ${first.row} and ${second.row}${resent}`,
    ...(copies.length > 1 ? [step(`it was delivered ${copies.length} times`, ...copies)] : []),
    step('the first time', first.row),
    step('the second time', second.row),
  ]);
}

/** It leaves the account, and reaches the one, that its client named. */
function checkAccounts(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  if (request === undefined || request.to === '') return;
  const sent = sends.map(({ to, ...send }) => ({ ...send, account: to }));
  const misplaced =
    debits.find(({ account }) => account !== request.account) ??
    [...sent, ...credits].find(({ account }) => account !== request.to);
  if (misplaced === undefined) return;
  const [rule, verb] = debits.includes(misplaced as ReportedPosting)
    ? ['debit', 'debited from']
    : ['credit', 'credited to'];
  bank.report(rule, [misplaced.node, misplaced.account], () => [
    `${bank.formatTransfer(tx)} was ${verb} ${misplaced.account} by ${misplaced.node}`,
    step('the client asked', request.row),
    step(`it went to ${misplaced.account}`, misplaced.row),
  ]);
}

/** Only the group that holds an account changes it. */
function checkGroups(bank: MoneyContext, { tx, request, debits, credits }: TransferTrace): void {
  if (request === undefined) return;
  const { names, ofNode } = bank.ownership;
  const ownerOf = ({ account }: ReportedPosting) => owningGroupOf(bank.history, request, account);
  const misplaced = [...debits, ...credits].find((one) => ownerOf(one) >= 0 && ownerOf(one) !== ofNode(one.node));
  if (misplaced === undefined) return;
  const { node, account, isDebit: pays, row } = misplaced;
  bank.report(pays ? 'debit' : 'credit', [node], () => [
    `${bank.formatTransfer(tx)} was ${pays ? 'debited' : 'credited'} at ${node} of ${names[ofNode(node)]}, but ${names[ownerOf(misplaced)]} holds account ${account}`,
    step('the client asked', request.row),
    step(`${node} changes ${account}`, row),
  ]);
}

/** At rest, what has happened to one half of a transfer has happened to the other. */
function checkBothHalves(bank: MoneyContext, { tx, request, debits, sends, credits }: TransferTrace): void {
  const { history, ownership, settledAt } = bank;
  const usesMessages = history.header.spec.transit !== undefined;
  const reportMissing = (one: Stage | undefined, verb: string, missing: string, rule: string, place: string) => {
    if (one === undefined) return;
    bank.report(rule, [one.node], () => [
      `${bank.formatTransfer(tx)} was ${verb} at ${one.node} and never ${missing} ${place}`,
      step(`it was ${verb}`, one.row),
      step('the system came to rest', settledAt),
    ]);
  };
  const reports = (node: string) => reportedPostingsOf(history).reporting.has(node);
  if (settledAt < 0) return;
  if (usesMessages) {
    if (sends.length === 0) reportMissing(debits[0], 'debited', 'sent', 'debit', 'from there');
    const sent = sends.find(({ node }) => reports(node));
    if (debits.length === 0) reportMissing(sent, 'sent', 'debited', 'debit', 'there');
    const taken = sends.find(({ consumed, to }) => consumed >= 0 && reports(to));
    if (credits.length === 0 && taken !== undefined)
      reportMissing({ ...taken, node: taken.to, row: taken.consumed }, 'taken', 'credited', 'credit', 'there');
    return;
  }
  if (request === undefined || request.to === '' || request.account === request.to) return;
  if (debits.length * credits.length > 0 || (whyNoFinalState(history) ?? whyNoQuorum(history))) return;
  const isReported = (account: string) => ownership.nodes[owningGroupOf(history, request, account)]?.some(reports);
  const placeOf = (account: string) => `in ${ownership.names[owningGroupOf(history, request, account)] || 'any node'}`;
  if (credits.length === 0 && isReported(request.to))
    reportMissing(debits[0], 'debited', 'credited', 'credit', placeOf(request.to));
  if (debits.length === 0 && isReported(request.account))
    reportMissing(credits[0], 'credited', 'debited', 'debit', placeOf(request.account));
}

/** Nothing is credited before it has come. */
function checkCreditAfterDelivery(bank: MoneyContext, { tx, credits: [first], sends }: TransferTrace): void {
  if (first === undefined) return;
  if (sends.some(({ to, delivered }) => to === first.node && (delivered[0] ?? first.row) < first.row)) return;
  bank.report('credit', [first.node], () => [
    `${first.node} credited ${bank.formatTransfer(tx)} ${sends.length === 0 ? 'and nobody had sent it' : 'before it had come'}`,
    step('it was credited', first.row),
    ...sends.map(({ row, to }) => step(`it was sent to ${to}`, row)),
  ]);
}

/** What the client was told, against what became of the money. */
function checkClientResult(
  bank: MoneyContext,
  { tx, request, debits, sends }: TransferTrace,
  hasTraffic: boolean,
): void {
  const departure: Stage | undefined = debits[0] ?? sends[0];
  if (departure === undefined) {
    if (request?.applied === undefined || !hasTraffic) return;
    return bank.report('debit', [], () => [
      `a client was told that ${bank.formatTransfer(tx)} was done, but it was never ${reportedPostingsOf(bank.history).reporting.has(request.account) ? 'debited or sent' : 'sent'}`,
      step('asked for', request.row),
      step('told to be done', request.applied),
    ]);
  }
  const isRejected = request !== undefined && transferOutcomesOf(bank.history).get(tx) === 'never';
  if (bank.requests.size === 0 || (request !== undefined && !isRejected)) return;
  const refused = request?.refused;
  const why = !isRejected
    ? 'no client had asked for it'
    : `it was said to have ${refused === undefined ? 'failed' : 'been refused'}`;
  bank.report(refused === undefined ? 'debit' : 'refusal', [departure.node], () => [
    `${bank.formatTransfer(tx)} left ${departure.node}, but ${why}`,
    step('it left', departure.row),
    step(why, request && (rejectedAt(request) ?? -1)),
  ]);
}

/** What any node says of a transfer at the end, against whether it has left. */
function checkFinalOutcomes(bank: MoneyContext): void {
  for (const { tx, node, outcome, row } of finalReadsOf(bank.history).outcomes) {
    const { request, debits = [], sends = [] } = transferTracesOf(bank.history).get(tx) ?? {};
    const departure: Stage | undefined = debits[0] ?? sends[0];
    // Where its client was told the same, or all say that it never was, that has been told.
    const isAlreadyReported =
      departure === undefined ? request?.applied !== undefined : transferOutcomesOf(bank.history).get(tx) === 'never';
    if (
      outcome !== (departure === undefined ? 'applied' : 'never') ||
      isAlreadyReported ||
      !addIfAbsent(bank.told, `outcome ${tx}`)
    )
      continue;
    const [was, but] =
      departure === undefined ? ['done', 'it never left its account'] : ['never done', `it left ${departure.node}`];
    bank.report('debit', [], () => [
      `at the end ${node} says that ${bank.formatTransfer(tx)} was ${was}, but ${but}`,
      step('it left', departure?.row),
      step(`${node} answers "${outcome}"`, row),
    ]);
  }
}
