import type { TrafficExchange } from '../../../../history/exchange.js';
import type { TrialRequest } from '../../../../history/trial-events.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { isStoreProtocol } from '../../../clusters/traffic/protocols.js';
import { listWords, splitAtWords } from '../../compare/noise/words.js';
import { flattenReply } from '../../compare/state/rows.js';
import {
  listChangedPaths,
  listRowsOfState,
  type NetState,
  subtractStates,
  toNetState,
} from '../../compare/state/states.js';
import { trialsOf } from '../../definition/trials.js';
import type { WireStep } from '../../model/wire-steps.js';
import { studyLastRequest } from '../controls/early-runs.js';
import { findSerialRuns, type Order, type Round, tracesOf } from '../controls/round.js';
import type { PlannedTest, StudiedRequest, TrialPlan } from '../trial/trial-plans.js';

/**
 * Holds are planned for each statement on a table that both requests use, and for each set of arguments. The serial runs of a pair may
 * show that most of them would only repeat a trial:
 *
 * - `repeated`: an earlier pair of the scenario differs only in its values, as `buy 2 + cancel` does from `buy 3 + cancel`. It needs no
 *   trials of its own.
 * - `independent`: the requests change different rows, and each sends and receives the same after the other as alone. That is so for
 *   the login of one user and the sign-up of another. Only a half-done request can then disturb the other, or data in a member's memory.
 *   So the pair is sent at once, and each request is held at most three times for each of its lasting writes. The
 *   holds within a transaction remain, because the serial runs do not show its locks on unchanged rows, which can cause a deadlock.
 */
export type Redundancy = 'repeated' | 'independent';

/** What the serial runs of one order have shown. The steps are those of its last request. */
interface StudiedOrder extends StudiedRequest {
  requests: TrialRequest[];
  state: NetState;
  /** False if some traffic has no decoder. */
  isDecoded: boolean;
}

/** For each request of a pair: what it does alone, and after the other. */
type PairOrders = { alone: StudiedOrder; second: StudiedOrder }[];

/** Call this for each pair of a round in turn, when both of its orders have run. */
export function findRedundancy(round: Round, pair: Order): Redundancy | undefined {
  const trials = trialsOf(round.runner.ports.run.scenario);
  if (trials!.maxSteps !== undefined || trials!.first !== undefined || trials!.readsAfter) return undefined;
  const studied = [pair.toReversed(), pair].map((order) => ({
    alone: studyOrder(round, order.slice(1)),
    second: studyOrder(round, order),
  }));
  const isIndependent = areIndependent(studied);
  if (!addIfAbsent(round.racedOutlines, `${isIndependent} ${outlineRace(studied)}`)) return 'repeated';
  // Requests of one operation run the same code, and lock the same gaps of an index.
  const areDifferent = pair[0].operation !== pair[1].operation;
  return areDifferent && isIndependent ? 'independent' : undefined;
}

/** Marks the plans that add nothing. The first plan of `tests` sends both requests at once. */
export function markRedundantPlans(round: Round, tests: PlannedTest[], redundancy?: Redundancy): PlannedTest[] {
  const plans = tests.flatMap((test) => test.plans);
  const holds = plans.filter(({ fault, isRedundant }) => fault && !isRedundant);
  // Without holds, only chance varies the interleaving, so a repetition is worthwhile.
  if (redundancy === undefined || (redundancy === 'repeated' && holds.length === 0)) return tests;
  const withLocks = holds.filter(({ transactionEnd }) => transactionEnd !== undefined);
  const needed =
    redundancy === 'independent' ? [plans[0], ...chooseHoldsBetweenWrites(round, holds), ...withLocks] : [];
  return tests.map((test) => ({
    ...test,
    plans: test.plans.map((plan) => (needed.includes(plan) ? plan : { ...plan, isRedundant: true })),
  }));
}

/**
 * Of each stretch that ends with a lasting write, returns the first hold, and those at its last read and at the write. Between the
 * last two, the request may put what it has read into memory. After the last write, a hold gives a serial order.
 */
function chooseHoldsBetweenWrites(round: Round, holds: readonly TrialPlan[]): TrialPlan[] {
  const countWrites = (steps: readonly WireStep[]) =>
    steps.filter(({ effect, accesses }) => effect === 'lasting' && accesses.length > 0).length;
  return [...Map.groupBy(holds, ({ requests }) => requests[0])].flatMap(([request, own]) => {
    const { steps } = studyLastRequest(round, [request]);
    const indexOf = ({ stepName }: TrialPlan) => steps.findIndex(({ name }) => name === stepName);
    const stretches = Map.groupBy(own, (hold) => countWrites(steps.slice(0, indexOf(hold))));
    return [...stretches]
      .filter(([writesBefore]) => writesBefore < Math.max(1, countWrites(steps)))
      .flatMap(([, all]) => {
        const lastRead = all.findLast((hold) => steps[indexOf(hold)].isRead);
        const write = all.find((hold) => steps[indexOf(hold)].effect === 'lasting');
        return [all[0], lastRead, write].filter((hold) => hold !== undefined);
      });
  });
}

function studyOrder(round: Round, order: Order): StudiedOrder {
  const [run] = findSerialRuns(round, order);
  const isDecoded = tracesOf(round, order).every(({ exchanges }) =>
    exchanges.every(({ message, role }) => message !== undefined || role === 'housekeeping'),
  );
  return { ...studyLastRequest(round, order), requests: run.requests, state: round.serial.stateOf(run), isDecoded };
}

/**
 * Describes a pair apart from its values: which of its arguments are equal, and the outcomes, the statements and the changed columns of
 * its serial runs. It also counts the rows in which each two runs differ. That shows whether the requests share a row, and whether
 * one hides the other's work.
 */
function outlineRace(pair: PairOrders): string {
  const sent = pair.map(({ alone }) => alone.request);
  const values = sent.flatMap((request) => flattenReply('', request.arguments).cells.map(({ value }) => `${value}`));
  const argumentWords = values.flatMap(listWords);
  const outlineRequest = (i: number) => {
    const hide = createValueHider(argumentWords, pair[1 - i].alone.allSteps);
    const outlineStep = (step: WireStep) => [
      hide(statementOf(step)),
      step.route,
      step.exchange.outcome,
      step.exchange.changedRows,
    ];
    return [pair[i].alone, pair[i].second].map(({ requests, steps, state }) => [
      requests.map(({ outcome, reply }) => [outcome, Object(reply).status]),
      steps.map(outlineStep),
      listChangedPaths(listRowsOfState(state))
        .map(({ path, growth }) => `${hide(path)} ${growth}`)
        .sort(),
    ]);
  };
  const orders = pair.flatMap(({ alone, second }) => [alone, second]);
  return JSON.stringify([
    sent.map(({ operation, at }) => [operation, at]),
    values.map((value) => values.indexOf(value)),
    orders.map((one) => orders.map((other) => subtractStates(one.state, other.state).length)),
    [0, 1].map(outlineRequest),
  ]);
}

/**
 * Returns a function that hides the values in a statement, a key or a path. A value that the other request uses too may name a row or
 * a lock that both need, so the result keeps it, or its position if it is an argument.
 */
function createValueHider(argumentWords: readonly string[], otherSteps: readonly WireStep[]) {
  // Only a value that every run of a step has counts. Otherwise equal requests, which have the same runs, would share generated values.
  const shared = new Set(
    [...Map.groupBy(otherSteps, ({ name }) => name).values()].flatMap((repeated) => {
      const [first, ...others] = repeated.map((step) => splitStatement(statementOf(step)));
      return first.filter((part) => others.every((parts) => parts.includes(part)));
    }),
  );
  function hide(part: string): string {
    const positions = listWords(part).map((word) => argumentWords.indexOf(word));
    const isArgument = positions.some((position) => position >= 0);
    if (!isArgument && !/^'|\d/.test(part)) return part;
    if (!shared.has(part)) return '?';
    return isArgument ? `=${positions}` : part;
  }
  return (text: string) => splitStatement(text).map(hide).join('');
}

/** The label of a call stands for it, because its body has no fixed form. */
function statementOf({ label, exchange: { protocol, topic, request } }: WireStep): string {
  return isStoreProtocol(protocol) ? (topic ?? request) : label;
}

/** Returns the quoted strings, the other words, and the text between them. */
function splitStatement(text: string): string[] {
  return text.split(/('[^']*')/).flatMap((part, i) => (i % 2 === 1 ? [part] : splitAtWords(part)));
}

function areIndependent(pair: PairOrders): boolean {
  // If both requests change one row, this removes its old version twice, as no serial run does.
  const both = toNetState(pair.flatMap(({ alone }) => listRowsOfState(alone.state)));
  return pair.every(
    ({ alone, second }) =>
      subtractStates(second.state, both).length === 0 && showsAccesses(second) && actsAsAlone(second, alone),
  );
}

/** A request may read data where no step shows it: in a member's own files, or over a protocol without a decoder. */
function showsAccesses({ isDecoded, steps }: StudiedOrder): boolean {
  return isDecoded && steps.some(({ exchange }) => isStoreProtocol(exchange.protocol));
}

/** Returns whether a request has the steps that it has alone, with the same texts, apart from the words that always vary. */
function actsAsAlone({ allSteps }: StudiedOrder, alone: StudiedOrder): boolean {
  const usual = Map.groupBy(alone.allSteps, ({ name }) => name);
  const isUsual = ({ name, exchange }: WireStep) =>
    listTexts(exchange).every((text, i) =>
      resembles(text, usual.get(name)?.map((step) => listTexts(step.exchange)[i]) ?? []),
    );
  return alone.steps.every(({ name }) => allSteps.some((step) => step.name === name)) && allSteps.every(isUsual);
}

/** The details of a statement have its further rows. Those of a call have headers with the date. */
function listTexts({ protocol, topic = '', request, reply = '', details = '' }: TrafficExchange): string[] {
  return [topic, request, reply, isStoreProtocol(protocol) ? details : ''];
}

/** Returns whether a text has each word at least as often as one of the usual texts does. If those are equal, it must be equal too. */
function resembles(text: string, usual: readonly string[]): boolean {
  if (usual.every((one) => one === usual[0])) return text === usual[0];
  const [own, ...others] = [text, ...usual].map((one) => Map.groupBy(listWords(one), (word) => word));
  const count = (words: typeof own, word: string) => words.get(word)?.length ?? 0;
  return [...others[0].keys()].every((word) => others.some((words) => count(words, word) <= count(own, word)));
}
