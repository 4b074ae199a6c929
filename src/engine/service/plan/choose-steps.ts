import { groupByKey } from '../../../support/collections.js';
import { pluralize } from '../../../support/pluralize.js';
import { formatStepLabel, STEP_EFFECTS, type WireStep } from '../model/wire-steps.js';

/** Decides which steps get scenarios. A limit never changes the total, and each step that it leaves out is named. */

export const DEFAULT_MAX_STEPS = 150;
/** Thirty updates have 465 pairs. */
export const DEFAULT_MAX_PAIRS = 500;

export interface ChosenSteps<Step> {
  total: number;
  /** In the order in which they happened. */
  chosen: Step[];
  /** Sentences that name the others. */
  omissions: string[];
}

/**
 * `found` may have a step once for each request that caused it. A step without breaks does not use up the limit, and the caller
 * says why it has none. The middle turns of loops are chosen only under a limit that the user has set.
 */
export function chooseSteps<Step extends WireStep>(found: readonly Step[], maxSteps?: number): ChosenSteps<Step> {
  const isRepeated = ({ effect }: Step) => effect === 'repeated';
  const steps = [...groupByKey(found, ({ id }) => id).values()].map(
    (same) => same.find((one) => one.breaks.length > 0 && !isRepeated(one)) ?? same[0]!,
  );
  const breakable = steps.filter(({ breaks }) => breaks.length > 0);
  const thinned = maxSteps === undefined ? breakable.filter(isRepeated) : [];
  const wanted = maxSteps === undefined ? breakable.filter((step) => !isRepeated(step)) : breakable;
  const limit = maxSteps ?? DEFAULT_MAX_STEPS;
  const chosen = new Set(rankSteps(wanted).slice(0, limit));
  const describe = (omitted: readonly Step[], why: string) =>
    omitted.length === 0
      ? []
      : `${pluralize(omitted.length, 'step')} ${why} (--max-steps ${breakable.length} tries all): ${listSteps(omitted)}.`;
  const beyond = wanted.filter((step) => !chosen.has(step));
  return {
    total: steps.length,
    chosen: wanted.filter((step) => chosen.has(step)),
    omissions: [describe(beyond, `beyond the limit of ${limit}`), describe(thinned, 'in the middle of loops')].flat(),
  };
}

/** Operations and their routes take turns, so that neither a long operation nor a talkative library uses up the limit. */
function rankSteps<Step extends WireStep>(steps: readonly Step[]): Step[] {
  return [...groupByKey(steps, ({ operation, route, effect }) => `${operation} ${route} ${effect}`).values()]
    .flatMap((lane) => lane.map((step, turn) => ({ step, turn, rank: STEP_EFFECTS.indexOf(step.effect) })))
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn)
    .map(({ step }) => step);
}

/** Returns a text such as `in order, SELECT stock, COMMIT #4 to #9; in cancel, DELETE orders`. */
function listSteps(steps: readonly WireStep[]): string {
  const byOperation = [...groupByKey(steps, ({ operation }) => operation)].map(([operation, own]) => {
    const names = [...groupByKey(own, ({ label }) => label)].flatMap(([label, same]) =>
      listRanges(same.map(({ ordinal }) => ordinal)).map(([first, last]) =>
        first === last ? formatStepLabel(label, first) : `${label} #${first} to #${last}`,
      ),
    );
    return `in ${operation}, ${names.join(', ')}`;
  });
  return byOperation.join('; ');
}

function listRanges(numbers: readonly number[]): [first: number, last: number][] {
  const ranges: [number, number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const latest = ranges.at(-1);
    if (latest !== undefined && number <= latest[1] + 1) latest[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}
