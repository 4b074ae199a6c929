import { groupByKey } from '../../support/collections.js';
import { isSameTransferTuple } from '../reader/transfer-tuple.js';
import { areExtrasRegular, createExtraTest, isRightResult } from './output-extras.js';
import type { LedgerRequest, LedgerRequestOf, LedgerResponse, LedgerValue, LedgerValueOf } from './output-responses.js';

export interface LedgerMatch {
  /** The response to each request, up to the first request whose response is wrong or was not found. */
  answers: LedgerResponse[];
  /** The first value that is neither a right answer nor a right extra, such as the balance after a transfer. */
  conflict?: LedgerValue;
  /** A request and its wrong response, if the output leaves no doubt that they belong together. */
  wrong?: [LedgerRequest, LedgerResponse];
}

/** A script and the values in its output. `final` has the balances at the end. */
interface Output {
  requests: readonly LedgerRequest[];
  transfers: readonly LedgerRequestOf<'transfer'>[];
  values: readonly LedgerValue[];
  final: LedgerRequest['balances'];
  isRightExtra(value: LedgerValue, gap: number): boolean;
}

/** A choice of the print statements that answer the commands. */
interface Reading {
  results: readonly LedgerValueOf<'transfer'>[];
  balance: string | undefined;
  table: string | undefined;
}

/** How many print statements are tried for each kind of response. */
const MAX_STATEMENTS = 5;

/**
 * Matches an output with a script. A program answers every command of one kind with the same print statement, whereas a debug
 * line that resembles an answer appears at other places. So this tries the likely statements, and returns the reading that
 * explains the most.
 */
export function matchLedgerOutput(
  requests: readonly LedgerRequest[],
  values: readonly LedgerValue[],
  final: LedgerRequest['balances'],
): LedgerMatch {
  const transfers = requests.filter((request) => request.kind === 'transfer');
  const output = { requests, transfers, values, final, isRightExtra: createExtraTest(transfers, final) };
  const count = (kind: string) => requests.filter((request) => request.kind === kind).length;
  const current = values.filter(isCurrentBalance);
  const tables = current.filter(({ at }) => readTable(values, at, final) !== undefined);
  const statementsOf = (some: readonly LedgerValue[], expected: number) =>
    expected === 0 || some.length === 0 ? [undefined] : rankStatements(some, expected).map(([one]) => one.statement);
  const balances = statementsOf(
    current.filter(({ isAlone }) => isAlone),
    count('balance'),
  );
  const tableStatements = statementsOf(tables, count('table'));
  const score = ({ answers, conflict, wrong }: LedgerMatch) =>
    2 * answers.length + Number(answers.length === requests.length ? conflict === undefined : wrong !== undefined);
  let best: LedgerMatch | undefined;
  for (const results of listResultChoices(output))
    for (const balance of balances)
      for (const table of tableStatements) {
        const match = matchReading({ results, balance, table }, output);
        if (score(match) > 2 * requests.length) return match;
        if (best === undefined || score(match) > score(best)) best = match;
      }
  return best!;
}

/** Groups values by their print statement. Those that are understood, and appear about `expected` times, come first. */
function rankStatements<One extends LedgerValue>(values: readonly One[], expected: number): One[][] {
  const distance = (group: readonly One[]) => Math.abs(group.length - expected) + (group[0].isGuess ? 1.5 : 0);
  return [...groupByKey(values, ({ statement }) => statement).values()]
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, MAX_STATEMENTS);
}

/** Returns the ways to choose one result for each transfer. If there is none, it returns the results that are certain. */
function listResultChoices({ transfers, values }: Output): LedgerValueOf<'transfer'>[][] {
  const results = values.filter((value) => value.kind === 'transfer');
  const certain = results.filter(({ isGuess }) => !isGuess);
  const [successes, failures] = [true, false].map((succeeds) => {
    const select = (some: typeof results) => some.filter(({ succeeded }) => succeeded === succeeds);
    const expected = transfers.filter((transfer) => transfer.succeeds === succeeds).length;
    const merged = [certain, withoutRepeats(certain), withoutRepeats(results)].map(select);
    return [...merged, ...rankStatements(select(results), expected)];
  });
  const choices = successes
    .flatMap((some) => failures.map((others) => [...some, ...others].sort((a, b) => a.at - b.at)))
    .filter(({ length }) => length === transfers.length)
    // A line such as "✓ lock granted" proves nothing if it appears for every transfer.
    .filter((choice) => choice.every(({ isVague }) => !isVague) || choice.some(({ succeeded }) => !succeeded));
  const distinct = new Map(choices.map((choice) => [choice.map(({ at }) => at).join(), choice]));
  return distinct.size > 0 ? [...distinct.values()] : [withoutRepeats(certain)];
}

/** A result may take several lines, such as a reason and "FAILED". The next result starts where a statement repeats. */
function withoutRepeats(results: readonly LedgerValueOf<'transfer'>[]): LedgerValueOf<'transfer'>[] {
  const seen = new Set<string>();
  return results.filter(({ succeeded, statement, line }, i) => {
    const isRepeat = results[i - 1]?.succeeded === succeeded && !seen.has(statement) && line <= results[i - 1].line + 2;
    if (!isRepeat) seen.clear();
    seen.add(statement);
    return !isRepeat;
  });
}

function isCurrentBalance(value: LedgerValue | undefined): value is LedgerValueOf<'balance'> {
  return value?.kind === 'balance' && (value.when === 'now' || value.when === 'any');
}

/** Returns the balances from index `at`, if they name every client once. */
function readTable(
  values: readonly LedgerValue[],
  at: number,
  clients: object,
): LedgerValueOf<'balance'>[] | undefined {
  const names = Object.keys(clients);
  const cells = values.slice(at, at + names.length).filter(isCurrentBalance);
  const accounts = new Set(cells.map(({ account }) => account));
  const isWhole = values[at - 1]?.line !== values[at].line || values[at - 1].kind !== 'balance';
  const isOnePrint = cells.every(({ line }) => line === cells[0].line) || cells.every(({ isAlone }) => isAlone);
  return isWhole && isOnePrint && names.every((name) => accounts.has(name)) ? cells : undefined;
}

/** The results divide the output. Each query must be answered, in order, between the results of the transfers around it. */
function matchReading(reading: Reading, output: Output): LedgerMatch {
  const { requests, transfers, values, final, isRightExtra } = output;
  const { results } = reading;
  const resultLines = new Set(results.map(({ line }) => line));
  const hasTitledChain = values.some((value) => value.kind === 'block' && value.isTitled);
  const answers: LedgerResponse[] = [];
  const used = new Set<LedgerValue>();
  /** The number of results so far, and the index of the first value after the last answer. */
  let [gap, cursor] = [0, 0];

  /** Returns the values from `first` on that have the form of an answer, whatever their amounts. */
  function readAnswer(request: LedgerRequest, first: LedgerValue): LedgerValue[] | undefined {
    if (request.kind === 'transfer') return first === results[gap] ? [first] : undefined;
    if (resultLines.has(first.line)) return undefined;
    if (request.kind === 'chain') return first.kind === 'block' ? readChain(request.entries.length, first) : undefined;
    if (!isCurrentBalance(first) || first.statement !== reading[request.kind]) return undefined;
    if (request.kind === 'table') return readTable(values, first.at, final);
    return first.isAlone && (first.account ?? request.account) === request.account ? [first] : undefined;
  }

  function readChain(length: number, first: LedgerValueOf<'block'>): LedgerValue[] | undefined {
    const isUnused = ({ at, line }: LedgerValue) => at >= cursor && !resultLines.has(line);
    // Programs also print a single block when they add it.
    if (first !== first.chain.find(isUnused) || (length === 1 && hasTitledChain && !first.isTitled)) return undefined;
    const blocks = first.chain.filter(isUnused);
    // Every client may print its own copy.
    const areCopies =
      blocks.length % length === 0 && blocks.every((block, i) => isSameTransferTuple(block, blocks[i % length]));
    return areCopies ? blocks.slice(0, length) : blocks;
  }

  /** Returns the right answer to a request, or else the first candidate that nothing else explains. */
  function findAnswer(request: LedgerRequest): LedgerValue[] | undefined {
    let suspect: LedgerValue[] | undefined;
    for (let at = cursor; at <= (results[gap]?.at ?? values.length - 1); at++) {
      const found = readAnswer(request, values[at]);
      if (found === undefined) continue;
      if (
        request.kind === 'transfer' ||
        isRightAnswer(found, request) ||
        !found.every((value) => isRightExtra(value, gap))
      )
        return found;
      if (request.kind === 'chain' && !found[0].isGuess) suspect ??= found;
    }
    return suspect;
  }

  /** Whether wrong values can be nothing but the answer to a request. */
  function isCertainAnswer(found: readonly LedgerValue[], request: LedgerRequest): boolean {
    const [first] = found;
    if (results.length !== transfers.length) return false;
    if (first.kind === 'block') return true;
    if (first.kind === 'transfer')
      return (
        results.every(({ isGuess }) => !isGuess) && isSameTransferTuple(first.tuple ?? transfers[gap], transfers[gap])
      );
    const lines = values.filter(({ kind, statement }) => kind === 'balance' && statement === first.statement);
    const open = requests.slice(answers.length).filter(({ kind }) => kind === request.kind);
    const isPlaced = first.account !== undefined || lines.filter(({ at }) => at >= first.at).length === open.length;
    // A statement that has given a right answer is understood.
    return isPlaced && (found.every(({ isGuess }) => !isGuess) || lines.some((value) => used.has(value)));
  }

  for (const request of requests) {
    const found = findAnswer(request);
    if (found === undefined) return { answers };
    const response = toResponse(found, request);
    if (!isRightAnswer(found, request))
      return { answers, conflict: found[0], ...(isCertainAnswer(found, request) && { wrong: [request, response] }) };
    answers.push(response);
    for (const value of found) used.add(value);
    cursor = found.at(-1)!.at + 1;
    if (request.kind === 'transfer') gap++;
  }
  if (results.length > transfers.length) return { answers, conflict: results[transfers.length] };
  return reviewExtras(reading, output, answers, used);
}

/** Checks the values that are left when every request has a right answer. */
function reviewExtras(
  reading: Reading,
  { requests, transfers, values, final, isRightExtra }: Output,
  answers: LedgerResponse[],
  used: ReadonlySet<LedgerValue>,
): LedgerMatch {
  const { results } = reading;
  let count = 0;
  const gaps = values.map((value) => (value === results[count] ? ++count : count));
  const isAnswering = (value: LedgerValue, kind: 'balance' | 'table') =>
    isCurrentBalance(value) &&
    value.statement === reading[kind] &&
    (kind === 'balance' ? value.isAlone : value.account !== undefined);
  const chains = new Set([...used].flatMap((value) => (value.kind === 'block' ? [value.chain] : [])));
  const answerLines = new Set([...used, ...[...chains].flat()].map(({ line }) => line));
  const mustBeRight = (value: LedgerValue) =>
    value.kind === 'balance'
      ? value.isStated || isAnswering(value, 'balance') || isAnswering(value, 'table')
      : !value.isGuess && !answerLines.has(value.line);
  const conflict = values.find(
    (value) => !used.has(value) && mustBeRight(value) && !isRightExtra(value, gaps[value.at]),
  );
  if (conflict !== undefined) {
    // The assignment prescribes the lines "Balance before" and "Balance after" around a result, so they are not guesses.
    const [, when] = /^balance (before|after)\$?$/.exec(conflict.statement) ?? [];
    const transfer = transfers[results.findIndex(({ at }) => at === conflict.at + (when === 'before' ? 1 : -1))];
    if (
      when === undefined ||
      transfer === undefined ||
      conflict.kind !== 'balance' ||
      (conflict.account ?? transfer.from) !== transfer.from
    )
      return { answers, conflict };
    return { answers, conflict, wrong: [{ ...transfer, kind: 'balance', account: transfer.from }, conflict] };
  }
  for (const kind of ['balance', 'table'] as const) {
    const [answered, extras] = [0, 1].map(() => Array<number>(results.length + 1).fill(0));
    for (const value of values) if (isAnswering(value, kind)) (used.has(value) ? answered : extras)[gaps[value.at]]++;
    if (areExtrasRegular(answered, extras, transfers, Object.keys(final).length)) continue;
    const first = requests.findIndex((request) => request.kind === kind);
    return { answers: answers.slice(0, first) };
  }
  return { answers };
}

function isRightAnswer(found: readonly LedgerValue[], request: LedgerRequest): boolean {
  if (request.kind === 'chain') {
    const isEqual = (blocks: readonly LedgerValue[]) =>
      blocks.every((block, i) => block.kind === 'block' && isSameTransferTuple(block, request.entries[i]));
    // Some programs print the newest block first.
    return found.length === request.entries.length && (isEqual(found) || isEqual(found.toReversed()));
  }
  return found.every((value) =>
    request.kind === 'transfer'
      ? value.kind === 'transfer' && isRightResult(value, request)
      : value.kind === 'balance' &&
        value.value === request.balances[request.kind === 'balance' ? request.account : value.account!],
  );
}

function toResponse(found: readonly LedgerValue[], { kind }: LedgerRequest): LedgerResponse {
  const [first] = found;
  const { line } = first;
  if (first.kind === 'block') return { kind: 'chain', entries: found as LedgerValueOf<'block'>[], line };
  if (kind !== 'table') return first;
  return { kind, cells: (found as LedgerValueOf<'balance'>[]).map(({ account, value }) => [account!, value]), line };
}
