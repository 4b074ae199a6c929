import { pluralize } from '../../../support/text/pluralize.js';
import { formatStepLabel, STEP_EFFECTS, type WireStep } from '../model/wire-steps.js';
import { DEFAULT_MAX_STEPS } from '../options.js';

/**
 * Decides which steps (the statements, commands and messages that requests cause) get faults, if there are more than
 * the limit allows. Steps with lasting effects come first. The report names each step that is left out, and counts it
 * in the total.
 *
 * For example, the COMMIT of `book` is chosen before its SELECT. If `book` inserts 50 rows in a loop, the steps of the middle
 * iterations have the effect `repeated`, and by default get no faults.
 */

export interface ChosenSteps<Step> {
  /** The number of distinct steps, chosen or not. */
  total: number;
  /** In the order in which they happened. */
  chosen: Step[];
  /** Sentences that name the others. */
  omissions: string[];
}

/**
 * Chooses at most `maxSteps` of the steps that the traces have shown.
 *
 * `found` may list a step several times, once for each request that caused it. A step without possible faults does not
 * use up the limit, and the caller explains why it has none. The middle iterations of loops are chosen only if the user
 * has set `maxSteps`.
 */
export function chooseSteps<Step extends WireStep>(found: readonly Step[], maxSteps?: number): ChosenSteps<Step> {
  const isRepeated = ({ effect }: Step) => effect === 'repeated';
  // Each step is kept once, preferably as an occurrence that can get faults and is not in the middle of a loop.
  const steps = [...Map.groupBy(found, ({ id }) => id).values()].map(
    (same) => same.find((one) => one.faults.length > 0 && !isRepeated(one)) ?? same[0]!,
  );
  const withFaults = steps.filter(({ faults }) => faults.length > 0);
  const skippedInLoops = maxSteps === undefined ? withFaults.filter(isRepeated) : [];
  const wanted = maxSteps === undefined ? withFaults.filter((step) => !isRepeated(step)) : withFaults;
  const limit = maxSteps ?? DEFAULT_MAX_STEPS;
  const chosen = new Set(rankSteps(wanted).slice(0, limit));
  const describe = (omitted: readonly Step[], why: string) =>
    omitted.length === 0
      ? []
      : `${pluralize(omitted.length, 'step')} ${why} (--max-steps ${withFaults.length} tries all): ${listSteps(omitted)}.`;
  const beyond = wanted.filter((step) => !chosen.has(step));
  return {
    total: steps.length,
    chosen: wanted.filter((step) => chosen.has(step)),
    omissions: [
      describe(beyond, `beyond the limit of ${limit}`),
      describe(skippedInLoops, 'in the middle of loops'),
    ].flat(),
  };
}

/**
 * Orders the steps by their effect. Among equal effects, each operation and route (a pair of groups) contributes one
 * step in turn, so that neither a long operation nor a library with much traffic uses up the limit.
 */
function rankSteps<Step extends WireStep>(steps: readonly Step[]): Step[] {
  return [...Map.groupBy(steps, ({ operation, route, effect }) => `${operation} ${route} ${effect}`).values()]
    .flatMap((alike) => alike.map((step, turn) => ({ step, turn, rank: STEP_EFFECTS.indexOf(step.effect) })))
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn)
    .map(({ step }) => step);
}

/** Returns a text such as `in order, SELECT stock, COMMIT #4 to #9; in cancel, DELETE orders`. */
function listSteps(steps: readonly WireStep[]): string {
  const byOperation = [...Map.groupBy(steps, ({ operation }) => operation)].map(([operation, own]) => {
    const names = [...Map.groupBy(own, ({ label }) => label)].flatMap(([label, same]) =>
      listRanges(same.map(({ ordinal }) => ordinal)).map(([first, last]) =>
        first === last ? formatStepLabel(label, first) : `${label} #${first} to #${last}`,
      ),
    );
    return `in ${operation}, ${names.join(', ')}`;
  });
  return byOperation.join('; ');
}

/** Merges consecutive numbers: 1, 2, 3 and 7 become [1, 3] and [7, 7]. */
function listRanges(numbers: readonly number[]): [first: number, last: number][] {
  const ranges: [number, number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const latest = ranges.at(-1);
    if (latest !== undefined && number <= latest[1] + 1) latest[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}
