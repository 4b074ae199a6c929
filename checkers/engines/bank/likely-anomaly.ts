import type { History } from '../../../src/history/history.js';
import { type ExactNumber, isBelow, isNegative, subtractExact } from '../../../src/support/exact-numbers.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Diagnosis, type Explanation, nameLikelyCause, step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import type { WorkLeft } from '../../base/search-budget.js';
import type { ViolationStep } from '../../base/verdict.js';
import { type BankCall, limitsOf, openBankOf, type ReadCall, type TransferCall } from '../../evidence/bank/calls.js';
import { callStep, formatBalanceList, formatCallResult, formatTransferCall } from '../../evidence/bank/format.js';
import { balanceAfter, changeBy, reverseChanges } from '../../evidence/bank/legs.js';
import { clientRepliesOf, isDefiniteErrorReply } from '../../evidence/calls/replies.js';
import { rowsOfKind, txAt } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { accountSumsOf, acknowledgedBalance, surplusOf } from './account-sums.js';
import { createPrefixSearch } from './prefixes.js';
import { findMovements, type Movement } from './subsets.js';

/**
 * Guesses why a read of an open bank returned wrong balances. The guess only explains a violation, and never decides one.
 *
 * A correct read returns the balances after all transfers that were acknowledged before it, plus any subset of the concurrent
 * ones. Each hypothesis here changes that sum: a lost transfer adds its reverse, and a repeated one adds itself again. The
 * hypothesis fits if `findMovements` then finds a subset that gives the balances of the read. The first one that fits is reported:
 *
 *     findLostInFault       a crash or a fault lost the last transfers before it
 *     findSmallestMistake   the read is stale, or a few transfers were applied wrongly
 *     findRepeatsApplied    each retry of a transfer was applied again
 *
 * `invoke` and `end` are the indices of a call's events, so comparing them compares times.
 */

/** A mistake that would explain a read. */
interface Mistake {
  /** How it changes the balances, compared with a correct bank. */
  effects: readonly Movement[];
  /** A clause that follows "Likely cause:". */
  description: string;
  steps: ViolationStep[];
}

/** The first read that no order explains, and the last good read of all accounts before it. */
interface Anomaly {
  history: History;
  read: ReadCall;
  base: ReadCall | undefined;
  /** The search budget that all hypotheses share. */
  allowance: WorkLeft;
}

/** A read of all accounts says more than the first wrong result, if it follows within this many observations. */
const LOOKAHEAD = 12;
const DIAGNOSIS_STEPS = 2e6;
const MAX_TRANSFERS_SHOWN = 4;

/**
 * Explains the first result of an open bank that no order of the transfers allows even on its own, and looks for a small
 * mistake that would cause it. Returns undefined if results contradict only each other.
 */
export function explainBankAnomaly(history: History): Diagnosis | undefined {
  const byEnd = openBankOf(history).observations.toSorted((a, b) => a.end - b.end);
  const search = createPrefixSearch(history);
  const isWrong = (call: BankCall) => search.find(call, search.acknowledgedBefore(call.invoke)).is === 'none';
  const isFull = (call: BankCall): call is ReadCall => call.is === 'read' && call.isFull;
  const index = byEnd.findIndex(isWrong);
  if (index < 0) return undefined;
  const first = byEnd[index];
  const read = byEnd.slice(index, index + LOOKAHEAD).find((call): call is ReadCall => isFull(call) && isWrong(call));
  if (read === undefined) return explainWithoutCause(history, first);
  const base = byEnd.slice(0, index).findLast((call): call is ReadCall => isFull(call) && call.end < read.invoke);
  const anomaly = { history, read, base, allowance: { steps: DIAGNOSIS_STEPS } };
  const mistakes = findLostInFault(anomaly) ?? findSmallestMistake(anomaly) ?? findRepeatsApplied(anomaly);
  if (mistakes === undefined) return explainWithoutCause(history, first);
  const effects = mistakes.flatMap((mistake) => mistake.effects);
  const expected = read.balances.flatMap(([account, balance]): [string, ExactNumber][] => {
    const error = balanceAfter(0, effects, account);
    return error === 0 ? [] : [[account, subtractExact(balance, error)]];
  });
  const accounts = expected.map(([account]) => account);
  const steps = [...(base ? [callStep(base)] : []), ...mistakes.flatMap((mistake) => mistake.steps)];
  const overdrawn =
    history.header.config.negativeBalances === true ? [] : expected.filter(([, balance]) => isNegative(balance));
  // No correct bank has such a balance, so it cannot be called expected, and a lost transfer is not the whole cause.
  const [finding, cause] =
    overdrawn.length > 0
      ? [
          `The acknowledged ${openBankOf(history).noun}s together would overdraw ${overdrawn.map(([account]) => account).join(' and ')}, so the same money was spent twice.`,
          'they were applied to different copies of the state',
        ]
      : [`Expected ${formatBalanceList(expected)}.`, mistakes.map(({ description }) => description).join('; and ')];
  return [
    { ...nameLikelyCause(`${formatCallResult(read, accounts)}. ${finding}`, cause), accounts },
    ...inHistoryOrder(steps),
    callStep(read),
  ];
}

/** Several missing transfers can add up to the effect of one mistake, and then the single mistake is more likely. */
function findSmallestMistake(anomaly: Anomaly): Mistake[] | undefined {
  const staleness = findStaleness(anomaly);
  return staleness?.[0].effects.length === 1 ? staleness : (findWrongTransfers(anomaly) ?? staleness);
}

function inHistoryOrder(steps: readonly ViolationStep[]): ViolationStep[] {
  const distinct = new Map(steps.map((one) => [one.why, one]));
  return [...distinct.values()].sort((a, b) => a.events.at(-1)! - b.events.at(-1)!);
}

/** States only what the call returned, and what the transfers acknowledged before it add up to. */
function explainWithoutCause(history: History, call: BankCall): Explanation {
  const sums = accountSumsOf(history);
  const expectedFor = (account: string) => acknowledgedBalance(sums, account, call.invoke);
  const wrong = limitsOf(call).filter(
    ({ account, min, max }) => isBelow(expectedFor(account), min) || isBelow(max, expectedFor(account)),
  );
  const accounts = wrong.map(({ account }) => account);
  const { transfers, noun } = openBankOf(history);
  const related = transfers.filter(
    ({ invoke, legs }) => invoke < call.end && legs.some(({ account }) => accounts.includes(account)),
  );
  const open = related.filter(({ end }) => end > call.invoke).length;
  const others = open === 0 ? '' : ` The ${pluralize(open, noun)} in progress cannot account for this result.`;
  const expected = formatBalanceList(accounts.map((account) => [account, expectedFor(account)]));
  return [
    `${formatCallResult(call, accounts)}, but the ${noun}s acknowledged before that request give ${expected}.${others}`,
    ...related.slice(-MAX_TRANSFERS_SHOWN).map((transfer) => callStep(transfer)),
    callStep(call),
  ];
}

/** How many acknowledged transfers a crash may have lost, or a stale read may lack. */
const MAX_MISSING = 200;

/**
 * Tests whether the read lacks exactly the last transfers that were invoked before an event, and returns them. It tries each
 * transfer as the oldest missing one, from the newest to the oldest, so that as few as possible are missing.
 */
function findMissingBefore({ history, read, allowance }: Anomaly, event: number): TransferCall[] | undefined {
  const { transfers } = openBankOf(history);
  const sums = accountSumsOf(history);
  const concurrent = transfers.filter((one) => overlaps(one, read));
  const suspects = transfers.filter(({ invoke, end }) => invoke < event && end < read.invoke).slice(-MAX_MISSING);
  for (const oldest of suspects.toReversed()) {
    const later = suspects.filter(({ invoke }) => invoke > oldest.end);
    const surelyMissing = [oldest, ...later.filter(({ end }) => end < event)];
    // A transfer that overlaps the oldest one may have come before it. One that spans the event may have come after that.
    const maybeMissing = [
      ...suspects.filter((one) => one !== oldest && overlaps(one, oldest)),
      ...later.filter(({ end }) => end > event),
    ];
    const reversals = maybeMissing.map((one) => ({ ...reverse(one), reverses: one }));
    const balanceOf = (account: string) =>
      subtractExact(acknowledgedBalance(sums, account, read.invoke), balanceAfter(0, surelyMissing, account));
    const chosen = findMovements(limitsOf(read), balanceOf, [...concurrent, ...reversals], allowance);
    if (!Array.isArray(chosen)) continue;
    const alsoMissing = chosen.flatMap((one) => ('reverses' in one ? [one.reverses] : []));
    return [...surelyMissing, ...alsoMissing].sort((a, b) => a.end - b.end);
  }
  return undefined;
}

function overlaps(a: BankCall, b: BankCall): boolean {
  return a.invoke < b.end && a.end > b.invoke;
}

function reverse({ legs }: Movement): Movement {
  return { legs: reverseChanges(legs) };
}

function formatMissing(missing: readonly TransferCall[]): string {
  const others = missing.length > 1 ? ` and ${pluralize(missing.length - 1, 'later one')}` : '';
  return `the acknowledged ${formatTransferCall(missing[0])}${others}`;
}

/** Tries the crashes and faults since the last good read. */
function findLostInFault(anomaly: Anomaly): Mistake[] | undefined {
  const { history, read, base } = anomaly;
  const recentRows = (v: 'run' | 'fault', k: string) =>
    [...rowsOfKind(history, v, k)].filter((row) => row > (base?.invoke ?? -1) && row < read.end).slice(-2);
  const crashes = recentRows('run', 'crash').filter((row) => history.processes[history.process[row]].role === 'node');
  const faults = [...recentRows('fault', 'begin'), ...recentRows('fault', 'end')];
  for (const row of [...crashes, ...faults]) {
    const missing = findMissingBefore(anomaly, row);
    // A fault cannot be blamed for a transfer that was acknowledged only after it.
    if (missing === undefined || missing[0].end > row || !isNeverSeenAgain(anomaly)) continue;
    const isCrash = crashes.includes(row);
    const fault = isCrash ? `the crash of ${nodeAt(history, row)}` : `the fault ${formatFault(history, row)}`;
    const description = `${formatMissing(missing)} ${missing.length > 1 ? 'were' : 'was'} lost ${isCrash ? 'in' : 'at about the time of'} ${fault}`;
    const steps = [
      ...missing.slice(0, MAX_TRANSFERS_SHOWN).map((one) => callStep(one)),
      step(isCrash ? `${nodeAt(history, row)} crashes` : `${fault} ${history.kinds[history.kind[row]].k}s`, row),
    ];
    return [{ effects: missing.map(reverse), description, steps }];
  }
  return undefined;
}

function formatFault(history: History, row: number): string {
  const begin = rowsOfKind(history, 'fault', 'begin').findLast(
    (one) => one <= row && history.seq[one] === history.seq[row],
  );
  const { name, options } = history.body(begin ?? row) as { name?: string; options?: { name?: unknown } };
  // The faults of an outside system name a proxy or one of the user's commands.
  return typeof options?.name === 'string' ? `"${name}: ${options.name}"` : `"${name}"`;
}

/** Whether no later final read is correct. Transfers that are missing only for a while were not lost. */
function isNeverSeenAgain({ history, read }: Anomaly): boolean {
  const search = createPrefixSearch(history);
  const isCorrect = (call: BankCall) => search.find(call, search.acknowledgedBefore(call.invoke)).is === 'found';
  return !openBankOf(history).finalReads.some((last) => last.invoke > read.end && isCorrect(last));
}

/** Tests whether the read lacks the last transfers that were acknowledged before it. */
function findStaleness(anomaly: Anomaly): Mistake[] | undefined {
  const missing = findMissingBefore(anomaly, anomaly.read.invoke);
  if (missing === undefined) return undefined;
  const description = isNeverSeenAgain(anomaly)
    ? `${formatMissing(missing)} had no effect`
    : `the read is stale and lacks ${formatMissing(missing)}`;
  const steps = missing.slice(0, MAX_TRANSFERS_SHOWN).map((one) => callStep(one));
  return [{ effects: missing.map(reverse), description, steps }];
}

/** Tests whether every transfer that the nodes received more than once took effect each time. */
function findRepeatsApplied({ history, read, allowance }: Anomaly): Mistake[] | undefined {
  const requests = new Map<unknown, number[]>();
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const send = history.ref[row];
    if (row > read.invoke || send < 0 || history.processes[history.process[send]].role === 'node') continue;
    requests.getOrInsertComputed(txAt(history, send), () => []).push(send);
  }
  const { transfers } = openBankOf(history);
  const repeated = transfers.filter(({ tx, end }) => end < read.invoke && (requests.get(tx)?.length ?? 0) > 1);
  if (repeated.length === 0) return undefined;
  const repeatsOf = ({ tx }: TransferCall) => requests.get(tx)!.slice(1);
  const effects = repeated.flatMap((transfer) => repeatsOf(transfer).map(() => transfer));
  const balanceOf = (account: string) =>
    balanceAfter(acknowledgedBalance(accountSumsOf(history), account, read.invoke), effects, account);
  const concurrent = transfers.filter((one) => overlaps(one, read));
  if (!Array.isArray(findMovements(limitsOf(read), balanceOf, concurrent, allowance))) return undefined;
  const [first] = repeated;
  const others =
    repeated.length > 1 ? `, and so on for ${pluralize(repeated.length - 1, `other ${openBankOf(history).noun}`)}` : '';
  const description = `${formatTransferCall(first)} was requested ${repeatsOf(first).length + 1} times and applied each time${others}`;
  const steps = repeated
    .slice(0, MAX_TRANSFERS_SHOWN)
    .flatMap((one) => [
      callStep(one),
      step(`the request for ${one.tx} is repeated`, ...repeatsOf(one).slice(0, MAX_TRANSFERS_SHOWN)),
    ]);
  return [{ effects, description, steps }];
}

const MAX_SUSPECTS = 20;
const MAX_MISTAKES = 3;
/**
 * `findMovements` limits the total price of the movements that it chooses. A concurrent transfer costs 1, and a mistake more than
 * all of those together. A limit on the price is therefore a limit on the number of mistakes.
 */
const MISTAKE_PRICE = 1e6;

/** Looks for the fewest mistakes in single transfers since the last good read. */
function findWrongTransfers(anomaly: Anomaly): Mistake[] | undefined {
  const { history, read, base, allowance } = anomaly;
  const { calls, transfers, hasOpenTotal } = openBankOf(history);
  const concurrent = transfers.filter((one) => overlaps(one, read));
  const suspects = calls
    .filter((call): call is TransferCall => call.is !== 'read' && call.is !== 'in-doubt')
    .filter(({ invoke, end }) => invoke < read.end && end > (base?.invoke ?? -1))
    .sort((a, b) => a.end - b.end)
    .slice(-MAX_SUSPECTS);
  const balanceOf = (account: string) => acknowledgedBalance(accountSumsOf(history), account, read.invoke);
  // Where deposits change the total, it does not show whether a whole transfer is wrong or only a leg.
  const isTotalRight = !hasOpenTotal && surplusOf(history, read) === 0;
  const wholeMistakes =
    isTotalRight || hasOpenTotal ? suspects.flatMap((transfer) => wholeTransferMistakes(anomaly, transfer)) : [];
  const listLegMistakes = (isOverwritten: boolean) =>
    suspects.flatMap((one) => legMistakes(one, transfers, isOverwritten));
  const missingLegs = isTotalRight ? [] : [...listLegMistakes(true), ...listLegMistakes(false)];
  const candidates = [...wholeMistakes, ...missingLegs];
  const options = candidates.map((mistake) => ({ ...mistake.effects[0], price: MISTAKE_PRICE, mistake }));
  for (let count = 1; count <= (isTotalRight ? 1 : MAX_MISTAKES); count++) {
    const maxPrice = (count + 1) * MISTAKE_PRICE - 1;
    const chosen = findMovements(limitsOf(read), balanceOf, [...concurrent, ...options], allowance, maxPrice);
    if (Array.isArray(chosen)) return chosen.flatMap((one) => ('mistake' in one ? [one.mistake] : []));
  }
  return undefined;
}

/** For each operation, the definite errors that nodes sent. The client may have retried, and got another result. */
const definiteErrorsOf = oncePerHistory((history) => {
  const errors = new Map<unknown, number[]>();
  for (const reply of clientRepliesOf(history))
    if (isDefiniteErrorReply(history, reply)) errors.getOrInsertComputed(reply.operation, () => []).push(reply.row);
  return errors;
});

/** The ways to get a whole transfer wrong: to apply it despite its failure, to lose it, or to apply it twice. */
function wholeTransferMistakes({ history, read }: Anomaly, transfer: TransferCall): Mistake[] {
  const mistake = (effect: Movement, what: string): Mistake => ({
    effects: [effect],
    description: `${formatTransferCall(transfer)} ${what}`,
    steps: [callStep(transfer)],
  });
  if (transfer.is !== 'applied') {
    const errors = (definiteErrorsOf(history).get(transfer.operation) ?? []).filter((row) => row < read.end);
    const error = errors.at(-1);
    if (error === undefined)
      return [mistake(transfer, `was applied although it ${transfer.is === 'refused' ? 'was refused' : 'had failed'}`)];
    const answer = `${nodeAt(history, error)} answered an attempt with error ${history.body(error).code}`;
    // The history does not show which of the attempts took effect.
    const earlier =
      errors.length > 1 ? `, as did the errors of ${pluralize(errors.length - 1, 'earlier attempt')}` : '';
    const { steps, ...applied } = mistake(
      transfer,
      `was applied although ${answer}, which guarantees no effect${earlier}`,
    );
    return [{ ...applied, steps: [step(answer, error), ...steps] }];
  }
  // Applying a concurrent transfer twice takes its regular effect as well, which the search adds.
  const twice = mistake(transfer, 'was applied twice');
  return transfer.end < read.invoke ? [mistake(reverse(transfer), 'was acknowledged but lost'), twice] : [twice];
}

/** The ways to miss one leg of a transfer: with a concurrent transfer that overwrites it, or without one. */
function legMistakes(transfer: TransferCall, all: readonly TransferCall[], isOverwritten: boolean): Mistake[] {
  if (transfer.is !== 'applied' || transfer.requested.length < 2) return [];
  return transfer.requested.flatMap(({ account, change }) => {
    const leg = isNegative(change) ? 'debit' : 'credit';
    const effect = reverse({ legs: [{ account, change }] });
    const rival = all.findLast((one) => one !== transfer && overlaps(one, transfer) && changeBy(one, account) !== 0);
    if ((rival !== undefined) !== isOverwritten) return [];
    const what = `the ${leg} of ${account} by ${formatTransferCall(transfer)}`;
    const description = rival
      ? `${what} is missing, as in a lost update: the concurrent ${rival.name} ${rival.tx} also wrote ${account}`
      : `${what} is missing`;
    return [
      { effects: [effect], description, steps: [transfer, ...(rival ? [rival] : [])].map((one) => callStep(one)) },
    ];
  });
}
