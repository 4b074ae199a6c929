import { createExtraTest, isRightResult } from './output-extras.js';
import {
  isCurrentBalance,
  type LedgerMatch,
  type LedgerOutput,
  matchStatements,
  readLedgerTable,
} from './output-matcher.js';
import type { LedgerRequest, LedgerValue, LedgerValueOf } from './output-responses.js';

type Result = LedgerValueOf<'transfer'>;

/** How many print statements are tried for each kind of response. */
const MAX_STATEMENTS = 5;

/**
 * Matches an output with a script. A program answers every command of one kind with the same print statement, whereas a debug
 * line that resembles an answer appears at other places. So this tries the likely statements, and returns the choice that
 * explains the most.
 */
export function matchLedgerOutput(
  requests: readonly LedgerRequest[],
  values: readonly LedgerValue[],
  final: LedgerRequest['balances'],
  echoes: LedgerOutput['echoes'],
): LedgerMatch {
  const transfers = requests.filter((request) => request.kind === 'transfer');
  const output = { requests, transfers, values, final, echoes, isRightExtra: createExtraTest(transfers, final) };
  const count = (kind: string) => requests.filter((request) => request.kind === kind).length;
  const current = values.filter(isCurrentBalance);
  const tables = current.filter(({ at }) => readLedgerTable(values, at, final) !== undefined);
  const statementsOf = (some: readonly LedgerValue[], expected: number) =>
    expected === 0 || some.length === 0 ? [undefined] : rankStatements(some, expected).map(([one]) => one.statement);
  const balances = statementsOf(
    current.filter(({ isAlone }) => isAlone),
    count('balance'),
  );
  const tableStatements = statementsOf(tables, count('table'));
  // Of two matches with equally many answers, the one that gives a verdict wins.
  const score = ({ answers, conflict, wrong }: LedgerMatch) =>
    2 * answers.length + Number(answers.length === requests.length ? conflict === undefined : wrong !== undefined);
  let best: LedgerMatch | undefined;
  for (const results of listResultChoices(output))
    for (const balance of balances)
      for (const table of tableStatements) {
        const match = matchStatements({ results, balance, table }, output);
        if (score(match) > 2 * requests.length) return { ...match, conflict: findContradictoryResult(output) };
        if (best === undefined || score(match) > score(best)) best = match;
      }
  return best!;
}

/** Groups values by their print statement. Those that are understood, and appear about `expected` times, come first. */
function rankStatements<One extends LedgerValue>(values: readonly One[], expected: number): One[][] {
  const distance = (group: readonly One[]) => Math.abs(group.length - expected) + 2 * Number(group[0].isGuess);
  return [...Map.groupBy(values, ({ statement }) => statement).values()]
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, MAX_STATEMENTS);
}

/** Returns the ways to choose one result for each transfer. If there is none, it returns the results that are certain. */
function listResultChoices({ transfers, values }: LedgerOutput): Result[][] {
  const results = values.filter((value) => value.kind === 'transfer');
  const certain = results.filter(({ isGuess }) => !isGuess);
  const [successes, failures] = [true, false].map((succeeds) => {
    const select = (some: typeof results) => some.filter(({ succeeded }) => succeeded === succeeds);
    const expected = transfers.filter((transfer) => transfer.succeeds === succeeds).length;
    const merged = [certain, withoutRepeats(certain), withoutRepeats(results)].map(select);
    return [...merged, ...rankStatements(select(results), expected)];
  });
  const choices = combineResults(successes, failures, transfers.length)
    // A line such as "✓ lock granted" proves nothing if it appears for every transfer.
    .filter((choice) => choice.every(({ isVague }) => !isVague) || choice.some(({ succeeded }) => !succeeded));
  const distinct = new Map(choices.map((choice) => [choice.map(({ at }) => at).join(), choice]));
  return distinct.size > 0 ? [...distinct.values()] : [withoutRepeats(certain)];
}

/** If statements with certain words give one result for each transfer, no debug line can overrule them. Returns a wrong one. */
function findContradictoryResult({ transfers, values }: LedgerOutput): LedgerValue | undefined {
  const certain = values
    .filter((value) => value.kind === 'transfer')
    .filter(({ isGuess, tuple }) => !isGuess && tuple === undefined);
  const [successes, failures] = [true, false].map((succeeds) => [
    [],
    ...rankStatements(
      certain.filter(({ succeeded }) => succeeded === succeeds),
      transfers.length,
    ),
  ]);
  return combineResults(successes, failures, transfers.length).flatMap((results) =>
    results.filter((result, i) => !isRightResult(result, transfers[i])),
  )[0];
}

function combineResults(successes: readonly Result[][], failures: readonly Result[][], count: number): Result[][] {
  return successes
    .flatMap((some) => failures.map((others) => [...some, ...others]))
    .filter(({ length }) => length === count)
    .map((results) => results.sort((a, b) => a.at - b.at));
}

/** A result may take several lines, such as a reason and "FAILED". The next result starts where a statement repeats. */
function withoutRepeats(results: readonly Result[]): Result[] {
  const seen = new Set<string>();
  return results.filter(({ succeeded, statement, line }, i) => {
    const isRepeat = results[i - 1]?.succeeded === succeeded && !seen.has(statement) && line <= results[i - 1].line + 2;
    if (!isRepeat) seen.clear();
    seen.add(statement);
    return !isRepeat;
  });
}
