import { isSameTransferTuple } from '../../reader/transfer-tuple.js';
import {
  areExtrasRegular,
  findWrongBlock,
  findWrongTransferBalance,
  isBalanceChange,
  isRightResult,
} from './output-extras.js';
import type { LedgerRequest, LedgerRequestOf, LedgerResponse, LedgerValue, LedgerValueOf } from './output-responses.js';

export interface LedgerMatch {
  /** The response to each request, up to the first request whose response is wrong or was not found. */
  answers: LedgerResponse[];
  /** The first value that is neither a right answer nor a right extra, such as the balance after a transfer. */
  conflict?: LedgerValue;
  /** A request and its wrong response, if the output leaves no doubt that they belong together. */
  wrong?: [LedgerRequest, LedgerResponse];
  /** Returns the responses to the requests after the wrong one, as far as they are certain. Call it only once. */
  readLater?(): LedgerResponse[];
}

/** A script and the values in its output. `final` has the balances at the end. */
export interface LedgerOutput {
  requests: readonly LedgerRequest[];
  transfers: readonly LedgerRequestOf<'transfer'>[];
  values: readonly LedgerValue[];
  final: LedgerRequest['balances'];
  /** The line on which the output repeats a query, if it repeats all of that kind. */
  echoes: ReadonlyMap<LedgerRequest, number>;
  isRightExtra(value: LedgerValue, gap: number): boolean;
}

/** A choice of the print statements that answer the commands. */
interface StatementChoice {
  results: readonly LedgerValueOf<'transfer'>[];
  balance: string | undefined;
  table: string | undefined;
}

/** Each wrong answer is compared with the whole output, so reading all of them would take quadratic time. */
const MAX_LATER_ANSWERS = 200;

type Query = 'balance' | 'table';
type Block = LedgerValueOf<'block'>;

export function isCurrentBalance(value: LedgerValue | undefined): value is LedgerValueOf<'balance'> {
  return value?.kind === 'balance' && (value.when === 'now' || value.when === 'any');
}

/** Returns the balances from index `at`, if they name every client once. */
export function readLedgerTable(
  values: readonly LedgerValue[],
  at: number,
  clients: object,
): LedgerValueOf<'balance'>[] | undefined {
  const names = Object.keys(clients);
  const cells = values.slice(at, at + names.length).filter(isCurrentBalance);
  const accounts = new Set(cells.map(({ account }) => account));
  const isWhole = values[at - 1]?.line !== values[at].line || values[at - 1].kind !== 'balance';
  const isOnePrint =
    cells.every(({ line }) => line === cells[0].line) ||
    cells.every(
      ({ isAlone, statement }, i) => isAlone && (i === 0 || countNewWords(cells[i - 1].statement, statement) <= 1),
    );
  return isWhole && isOnePrint && names.every((name) => accounts.has(name)) ? cells : undefined;
}

/** One row of a table may have a remark, such as "you". */
function countNewWords(earlier: string, statement: string): number {
  return (statement.match(/\p{L}+/gu) ?? []).filter((word) => !earlier.includes(word)).length;
}

/** The results divide the output. Each query must be answered, in order, between the results of the transfers around it. */
export function matchStatements(choice: StatementChoice, output: LedgerOutput): LedgerMatch {
  const { requests, transfers, values, final, isRightExtra } = output;
  const { results } = choice;
  const resultLines = new Set(results.map(({ line }) => line));
  const hasTitledChain = values.some((value) => value.kind === 'block' && value.isTitled);
  const sizes = { balance: 1, table: Object.keys(final).length };
  const queries = ['balance', 'table'] as const;
  const countPrinted = (kind: Query) => values.filter((value) => isAnswering(value, choice, kind)).length;
  const countNeeded = (kind: Query) => sizes[kind] * requests.filter((request) => request.kind === kind).length;
  const isShared = choice.balance === choice.table;
  /** The kinds of request whose statement prints exactly as many values as they need, alone or together. */
  const withoutExtras = new Set<string>(
    isShared && countPrinted('balance') === countNeeded('balance') + countNeeded('table')
      ? queries
      : queries.filter((kind) => countPrinted(kind) === countNeeded(kind)),
  );
  /** If the tables need all values of a statement, one of their rows must not stand in for a wrong balance. */
  const printsOnlyTables =
    isShared && countPrinted('table') === countNeeded('table') && countPrinted('balance') === countNeeded('table');
  const answers: LedgerResponse[] = [];
  const used = new Set<LedgerValue>();
  /** The number of results so far, and the index of the first value after the last answer. */
  let gap = 0;
  let cursor = 0;

  /** Returns the values from `first` on that have the form of an answer, whatever their amounts. */
  function readAnswer(request: LedgerRequest, first: LedgerValue): LedgerValue[] | undefined {
    if (request.kind === 'transfer') return first === results[gap] ? [first] : undefined;
    if (resultLines.has(first.line) || first.line < (output.echoes.get(request) ?? 0)) return undefined;
    if (request.kind === 'chain') return first.kind === 'block' ? readChain(request.entries.length, first) : undefined;
    if (!isCurrentBalance(first) || first.statement !== choice[request.kind]) return undefined;
    if (request.kind === 'table') return readLedgerTable(values, first.at, final);
    if (printsOnlyTables) return undefined;
    return first.isAlone && (first.account ?? request.account) === request.account ? [first] : undefined;
  }

  function readChain(length: number, first: Block): LedgerValue[] | undefined {
    const isUnused = ({ at, line }: LedgerValue) => at >= cursor && !resultLines.has(line);
    // Programs also print a single block when they add it.
    if (first !== first.chain.find(isUnused) || (length === 1 && hasTitledChain && !first.isTitled)) return undefined;
    const blocks = first.chain.filter(isUnused);
    // Every client may print its own copy.
    const areCopies =
      blocks.length % length === 0 && blocks.every((block, i) => isSameTransferTuple(block, blocks[i % length]));
    return areCopies ? blocks.slice(0, length) : blocks;
  }

  /** Returns the first candidate if its statement has no extras. Otherwise it prefers a right one, and then one that is no right extra. */
  function findAnswer(request: LedgerRequest): LedgerValue[] | undefined {
    const candidates: LedgerValue[][] = [];
    for (let at = cursor; at <= (results[gap]?.at ?? values.length - 1); at++) {
      const found = readAnswer(request, values[at]);
      if (found === undefined) continue;
      if (withoutExtras.has(request.kind) || isRightAnswer(found, request)) return found;
      candidates.push(found);
    }
    if (request.kind === 'chain') return candidates.sort((a, b) => b.length - a.length)[0];
    return candidates.find((found) => !found.every((value) => isRightExtra(value, gap))) ?? candidates[0];
  }

  /** Whether wrong values can be nothing but the answer to a request. */
  function isCertainAnswer(found: readonly LedgerValue[], request: LedgerRequest): boolean {
    const [first] = found;
    if (results.length !== transfers.length) return false;
    if (first.kind === 'block') return isCertainChain(found as Block[], request as LedgerRequestOf<'chain'>);
    if (first.kind === 'transfer')
      return (
        results.every(({ isGuess }) => !isGuess) && isSameTransferTuple(first.tuple ?? transfers[gap], transfers[gap])
      );
    const lines = values.filter(({ kind, statement }) => kind === 'balance' && statement === first.statement);
    const open = requests.slice(answers.length).filter(({ kind }) => kind === request.kind);
    const isOneToOne = lines.filter(({ at }) => at >= first.at).length === open.length * found.length;
    // A statement that has given a right answer is understood.
    const hasAnswered = lines.some((value) => used.has(value));
    // Without a label or any right value, a number for each client may be its clock.
    const isUnlabeled =
      request.kind === 'table' &&
      !first.isLabeled &&
      !output.echoes.has(request) &&
      !found.some((value) => isRightAnswer([value], request));
    if (isUnlabeled || found.every((value) => isRightExtra(value, gap))) return isOneToOne && hasAnswered;
    return (isOneToOne || first.account !== undefined) && (hasAnswered || found.every(({ isGuess }) => !isGuess));
  }

  /** A chain of another length may have been read in pieces, or together with the start of the next transfer. */
  function isCertainChain(blocks: readonly Block[], { entries }: LedgerRequestOf<'chain'>): boolean {
    const [{ isGuess, isTitled, at }] = blocks;
    if (blocks.length === entries.length)
      return (
        !isGuess ||
        (isTitled &&
          entries.some((entry) => isSameTransferTuple(entry, blocks[0]) || isSameTransferTuple(entry, blocks.at(-1)!)))
      );
    const inGap = values.slice(at, results[gap]?.at).filter(({ kind }) => kind === 'block');
    const mayBeNext = gap < transfers.length && isSameTransferTuple(blocks.at(-1)!, transfers[gap]);
    return !isGuess && !mayBeNext && (inGap.length === blocks.length || blocks[0].line === blocks[1]?.line);
  }

  function accept(found: readonly LedgerValue[], request: LedgerRequest): void {
    answers.push(toResponse(found, request));
    for (const value of found) used.add(value);
    cursor = found.at(-1)!.at + 1;
    if (request.kind === 'transfer') gap++;
  }

  function readAnswersAfter(wrong: readonly LedgerValue[], wrongRequest: LedgerRequest): LedgerResponse[] {
    accept(wrong, wrongRequest);
    const first = answers.length;
    for (const request of requests.slice(first, first + MAX_LATER_ANSWERS)) {
      const found = findAnswer(request);
      if (found === undefined || !(isRightAnswer(found, request) || isCertainAnswer(found, request))) break;
      accept(found, request);
    }
    return answers.slice(first);
  }

  for (const request of requests) {
    const found = findAnswer(request);
    if (found === undefined) return { answers };
    if (isRightAnswer(found, request)) accept(found, request);
    else if (!isCertainAnswer(found, request)) return { answers, conflict: found[0] };
    else
      return {
        answers: [...answers],
        conflict: found[0],
        wrong: [request, toResponse(found, request)],
        readLater: () => readAnswersAfter(found, request),
      };
  }
  if (results.length > transfers.length) return { answers, conflict: results[transfers.length] };
  return reviewExtras(choice, output, answers, used);
}

/** Whether a value comes from the statement that answers one kind of query. */
function isAnswering(value: LedgerValue, choice: StatementChoice, kind: Query): boolean {
  return (
    isCurrentBalance(value) &&
    value.statement === choice[kind] &&
    (kind === 'balance' ? value.isAlone : value.account !== undefined)
  );
}

/** Checks the values that are left when every request has a right answer. */
function reviewExtras(
  choice: StatementChoice,
  { requests, transfers, values, final, isRightExtra }: LedgerOutput,
  answers: LedgerResponse[],
  used: ReadonlySet<LedgerValue>,
): LedgerMatch {
  const { results } = choice;
  let count = 0;
  const gaps = values.map((value) => (value === results[count] ? ++count : count));
  const chains = new Set([...used].flatMap((value) => (value.kind === 'block' ? [value.chain] : [])));
  const answerLines = new Set([...used, ...[...chains].flat()].map(({ line }) => line));
  const hasGuessedAnswer = [...used].some((value) => value.kind === 'balance' && value.isGuess);
  const mustBeRight = (value: LedgerValue) =>
    value.kind === 'balance'
      ? value.isLabeled ||
        (value.isPair && !isBalanceChange(value, transfers)) ||
        (hasGuessedAnswer && !value.isGuess && value.account !== undefined) ||
        isAnswering(value, choice, 'balance') ||
        isAnswering(value, choice, 'table')
      : !value.isGuess && !answerLines.has(value.line);
  const timed = values.flatMap((value) =>
    value.kind === 'balance' &&
    /^(?:before|after)$/.test(value.when) &&
    value.isAlone &&
    value.isLabeled &&
    value.account === undefined
      ? { value, gap: gaps[value.at] }
      : [],
  );
  const conflict =
    values.find((value) => !used.has(value) && mustBeRight(value) && !isRightExtra(value, gaps[value.at])) ??
    [...Map.groupBy(timed, ({ value }) => value.statement).values()]
      .filter((lines) => new Set(lines.map(({ gap }) => gap)).size === lines.length)
      .flatMap((lines) => findWrongTransferBalance(lines, transfers, final) ?? [])[0] ??
    findWrongBlock(values, used, transfers, Object.keys(final).length);
  if (conflict !== undefined) {
    // The assignment prescribes the lines "Balance before" and "Balance after" around a result, so they are not guesses.
    const [, when] = /^balance (before|after)\$?$/.exec(conflict.statement) ?? [];
    const transfer = transfers[results.findIndex(({ at }) => at === conflict.at + (when === 'before' ? 1 : -1))];
    if (
      when === undefined ||
      transfer === undefined ||
      conflict.kind !== 'balance' ||
      (conflict.account ?? transfer.from) !== transfer.from ||
      // The line may be about the receiver.
      (when === 'after' && conflict.value === transfer.balances[transfer.to] + transfer.amount)
    )
      return { answers, conflict };
    return { answers, conflict, wrong: [{ ...transfer, kind: 'balance', account: transfer.from }, conflict] };
  }
  for (const kind of ['balance', 'table'] as const) {
    const [answered, extras] = [0, 1].map(() => Array<number>(results.length + 1).fill(0));
    for (const value of values)
      if (isAnswering(value, choice, kind)) (used.has(value) ? answered : extras)[gaps[value.at]]++;
    const clients = Object.keys(final).length;
    const cells = values.filter(
      (value) => isAnswering(value, choice, kind) && isCurrentBalance(value) && !value.isAlone,
    );
    if (cells.length % clients === 0 && areExtrasRegular(answered, extras, transfers, clients)) continue;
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

function toResponse(found: readonly LedgerValue[], request: LedgerRequest): LedgerResponse {
  const { kind } = request;
  const [first] = found;
  if (first.kind === 'block') return { kind: 'chain', entries: found as Block[], line: first.line };
  if (kind !== 'table') return first;
  const { line } = found.find((cell) => !isRightAnswer([cell], request)) ?? first;
  return { kind, cells: (found as LedgerValueOf<'balance'>[]).map(({ account, value }) => [account!, value]), line };
}
