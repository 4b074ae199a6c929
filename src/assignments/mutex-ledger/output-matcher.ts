import { groupByKey } from '../../support/collections.js';
import { isSameTransferTuple } from '../reader/transfer-tuple.js';
import type { LedgerRequest, LedgerResponse, LedgerValue } from './output-responses.js';

export interface LedgerMatch {
  /** The response to each request, up to the first request whose response is wrong or was not found. */
  answers: LedgerResponse[];
  /** The first value that is neither a right answer nor a right extra, such as the balance after a transfer. */
  conflict?: LedgerValue;
  /** A request and its wrong response, if the output leaves no doubt that they belong together. */
  wrong?: [LedgerRequest, LedgerResponse];
}

type Value<Kind> = Extract<LedgerValue, { kind: Kind }>;
type Request<Kind> = Extract<LedgerRequest, { kind: Kind }>;

/** A choice of the print statements that answer the commands. */
interface Reading {
  results: readonly Value<'transfer'>[];
  balance: string | undefined;
  table: string | undefined;
}

/** How many print statements are tried for each kind of response. */
const MAX_STATEMENTS = 5;

/**
 * Matches an output with a script. A program answers every command of one kind with the same print statement, whereas a debug
 * line that resembles an answer appears at other places. So this tries the likely statements, and returns the reading that
 * explains the most. `final` has the balances at the end.
 */
export function matchLedgerOutput(
  requests: readonly LedgerRequest[],
  values: readonly LedgerValue[],
  final: LedgerRequest['balances'],
): LedgerMatch {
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
  for (const results of listResultChoices(requests, values))
    for (const balance of balances)
      for (const table of tableStatements) {
        const match = matchReading({ results, balance, table }, requests, values, final);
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
function listResultChoices(requests: readonly LedgerRequest[], values: readonly LedgerValue[]): Value<'transfer'>[][] {
  const transfers = requests.filter((request) => request.kind === 'transfer');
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
function withoutRepeats(results: readonly Value<'transfer'>[]): Value<'transfer'>[] {
  const seen = new Set<string>();
  return results.filter(({ succeeded, statement, line }, i) => {
    const isRepeat = results[i - 1]?.succeeded === succeeded && !seen.has(statement) && line <= results[i - 1].line + 2;
    if (!isRepeat) seen.clear();
    seen.add(statement);
    return !isRepeat;
  });
}

function isCurrentBalance(value: LedgerValue | undefined): value is Value<'balance'> {
  return value?.kind === 'balance' && (value.when === 'now' || value.when === 'any');
}

/** Returns the balances from index `at`, if they name every client once. */
function readTable(values: readonly LedgerValue[], at: number, clients: object): Value<'balance'>[] | undefined {
  const names = Object.keys(clients);
  const cells = values.slice(at, at + names.length).filter(isCurrentBalance);
  const accounts = new Set(cells.map(({ account }) => account));
  const isWhole = values[at - 1]?.line !== values[at].line || values[at - 1].kind !== 'balance';
  const isOnePrint = cells.every(({ line }) => line === cells[0].line) || cells.every(({ isAlone }) => isAlone);
  return isWhole && isOnePrint && names.every((name) => accounts.has(name)) ? cells : undefined;
}

/** The results divide the output. Each query must be answered, in order, between the results of the transfers around it. */
function matchReading(
  reading: Reading,
  requests: readonly LedgerRequest[],
  values: readonly LedgerValue[],
  final: LedgerRequest['balances'],
): LedgerMatch {
  const { results } = reading;
  const transfers = requests.filter((request) => request.kind === 'transfer');
  const resultLines = new Set(results.map(({ line }) => line));
  const hasTitledChain = values.some((value) => value.kind === 'block' && value.isTitled);
  const isAligned = results.length === transfers.length;
  const answers: LedgerResponse[] = [];
  const used = new Set<LedgerValue>();
  /** The number of transfers so far, and the index of the first value after the last answer. */
  let [done, cursor] = [0, 0];

  /** Returns the values from index `at` that have the form of an answer, whatever their amounts. */
  function readAnswer(request: LedgerRequest, at: number): LedgerValue[] | undefined {
    const first = values[at];
    if (request.kind === 'transfer') return first === results[done] ? [first] : undefined;
    if (resultLines.has(first.line)) return undefined;
    if (request.kind === 'chain') return readChain(request, at);
    if (!isCurrentBalance(first) || first.statement !== reading[request.kind]) return undefined;
    if (request.kind === 'table') return readTable(values, at, final);
    return first.isAlone && (first.account ?? request.account) === request.account ? [first] : undefined;
  }

  function readChain({ entries }: Request<'chain'>, at: number): LedgerValue[] | undefined {
    const first = values[at];
    if (
      first.kind !== 'block' ||
      (first !== first.chain[0] && first !== first.chain.find((block) => block.at >= cursor))
    )
      return undefined;
    // Programs also print a single block when they add it.
    if (entries.length === 1 && hasTitledChain && !first.isTitled) return undefined;
    const blocks = first.chain.filter((block) => block.at >= at && !resultLines.has(block.line));
    // Every client may print its own copy.
    const isCopies =
      blocks.length % entries.length === 0 &&
      blocks.every((block, i) => isSameTransferTuple(block, blocks[i % entries.length]));
    return isCopies ? blocks.slice(0, entries.length) : blocks;
  }

  /** Returns the right answer to a request, or else the first candidate that nothing else explains. */
  function findAnswer(request: LedgerRequest): { found?: LedgerValue[]; isRight: boolean } {
    let suspect: LedgerValue[] | undefined;
    for (let at = cursor; at <= (results[done]?.at ?? values.length - 1); at++) {
      const found = readAnswer(request, at);
      if (found === undefined) continue;
      if (isRightAnswer(found, request)) return { found, isRight: true };
      if (request.kind === 'chain') suspect ??= found[0].isGuess ? undefined : found;
      else if (request.kind === 'transfer' || !found.every((value) => isRightExtra(value, done)))
        return { found, isRight: false };
    }
    return { found: suspect, isRight: false };
  }

  /** Whether a value is true after `count` results. A program may print the new balances before a result, and the old ones after it. */
  function isRightExtra(value: LedgerValue, count: number): boolean {
    const around = [transfers[count - 1], transfers[count]].filter((transfer) => transfer !== undefined);
    if (value.kind === 'block') return true;
    if (value.kind === 'transfer') return around.some((transfer) => isRightAnswer([value], transfer));
    // In "get_balance 3", the number is a client.
    if (
      value.statement !== reading.balance &&
      /\b(?:get|query|request|check)/.test(value.statement) &&
      value.value in final
    )
      return true;
    const offsets = { before: [-1, 0], after: [0, 1], now: [0, 1], any: [-1, 0, 1] }[value.when];
    const parties = count === 0 ? Object.keys(final) : around.flatMap(({ from, to }) => [from, to]);
    // The client that a debug line names need not be the one whose balance it shows.
    const accounts = value.account === undefined ? parties : [value.account, ...(value.isGuess ? parties : [])];
    return offsets.some((offset) => {
      const balances = transfers[Math.max(0, count + offset)]?.balances ?? final;
      return accounts.some((account) => balances[account] === value.value);
    });
  }

  /**
   * Whether the other lines of an answering statement follow a pattern: they appear at the start or the end, at every transfer,
   * or as copies from every client. Otherwise one of them may have taken the place of a missing answer.
   */
  function hasRegularExtras(kind: 'balance' | 'table'): boolean {
    const clients = Object.keys(final).length;
    const queries = requests.filter((request) => request.kind === kind).length;
    const answer = [...used].filter(isCurrentBalance).find(({ statement }) => statement === reading[kind]);
    const extras = values
      .filter(isCurrentBalance)
      .filter(
        (value) =>
          value.statement === reading[kind] &&
          !used.has(value) &&
          value.isAlone === answer?.isAlone &&
          (kind === 'balance' || value.account !== undefined),
      );
    const size = kind === 'table' ? clients : 1;
    if (extras.length === 0) return true;
    const applied = transfers.filter(({ succeeds }) => succeeds).length;
    const all = values.filter((value) => isCurrentBalance(value) && value.statement === reading[kind]);
    const isBetween = (value: LedgerValue, i: number) =>
      value.at > (results[i - 1]?.at ?? -1) && value.at < (results[i]?.at ?? values.length);
    // A statement that runs once before or after every transfer, and nowhere else, answers no query.
    if (
      all.length === transfers.length * size &&
      [0, 1].some((side) => all.every((value, i) => isBetween(value, Math.floor(i / size) + side)))
    )
      return false;
    const early = extras.filter(({ at }) => at < (results[0]?.at ?? values.length)).length;
    const perClient = [applied, transfers.length, applied + transfers.length];
    const regular = [
      0,
      clients,
      queries * (clients - 1) * size,
      ...[1, 2, clients, 2 * clients].flatMap((lines) => perClient.map((count) => count * lines)),
    ];
    if (answer?.isAlone === false && extras.length % clients !== 0) return false;
    return [0, 1, clients].some((atStart) => atStart <= early && regular.includes(extras.length - atStart));
  }

  for (const request of requests) {
    const { found, isRight } = findAnswer(request);
    if (found === undefined) return { answers };
    if (!isRight) {
      const [first] = found;
      const remaining = values.filter(
        (value) => value.at >= first.at && value.kind === first.kind && value.statement === first.statement,
      );
      const open = requests.slice(answers.length).filter(({ kind }) => kind === request.kind);
      const isPlaced =
        first.kind === 'transfer'
          ? first.tuple === undefined || isSameTransferTuple(first.tuple, request as Request<'transfer'>)
          : first.kind === 'block' || first.account !== undefined || remaining.length === open.length;
      // A statement that has given a right answer is understood.
      const isUnderstood = (value: LedgerValue) =>
        !value.isGuess ||
        (value.kind === 'balance' && [...used].some(({ statement }) => statement === value.statement));
      const isCertain = isAligned && isPlaced && (first.kind === 'transfer' ? results : found).every(isUnderstood);
      return { answers, conflict: first, ...(isCertain && { wrong: [request, toResponse(found, request)] }) };
    }
    answers.push(toResponse(found, request));
    for (const value of found) used.add(value);
    cursor = found.at(-1)!.at + 1;
    if (request.kind === 'transfer') done++;
  }
  for (const kind of ['balance', 'table'] as const)
    if (!hasRegularExtras(kind))
      return {
        answers: answers.slice(
          0,
          requests.findIndex((request) => request.kind === kind),
        ),
      };

  const answerLines = new Set(
    [...used]
      .flatMap((value) => (value.kind === 'block' && value === value.chain[0] ? value.chain : value))
      .map(({ line }) => line),
  );
  let count = 0;
  for (const value of values) {
    if (value === results[count]) count++;
    const isStated =
      value.kind === 'balance'
        ? value.isStated || [reading.balance, reading.table].includes(value.statement)
        : !value.isGuess && !answerLines.has(value.line);
    if (used.has(value) || !isStated || isRightExtra(value, count)) continue;
    // The assignment prescribes the lines "Balance before" and "Balance after", so they are not guesses.
    const transfer = transfers[value.statement === 'balance before' ? count : count - 1];
    const neighbor = values[value.at + (value.statement === 'balance before' ? 1 : -1)];
    if (
      value.kind !== 'balance' ||
      !/^balance (?:before|after)$/.test(value.statement) ||
      !isAligned ||
      transfer === undefined ||
      !resultLines.has(neighbor?.line) ||
      value.account !== undefined
    )
      return { answers, conflict: value };
    return {
      answers: answers.filter(({ line }) => line < value.line),
      conflict: value,
      wrong: [{ ...transfer, kind: 'balance', account: transfer.from }, value],
    };
  }
  return { answers, conflict: results[transfers.length] };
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
      ? value.kind === 'transfer' &&
        value.succeeded === request.succeeds &&
        isSameTransferTuple(value.tuple ?? request, request)
      : value.kind === 'balance' &&
        value.value === request.balances[request.kind === 'balance' ? request.account : value.account!],
  );
}

function toResponse(found: readonly LedgerValue[], { kind }: LedgerRequest): LedgerResponse {
  const [first] = found;
  const { line } = first;
  if (first.kind === 'block') return { kind: 'chain', entries: found as Value<'block'>[], line };
  if (kind !== 'table') return first;
  return { kind, cells: (found as Value<'balance'>[]).map(({ account, value }) => [account!, value]), line };
}
