import { formatThousands, pluralize } from '../../../support/text/pluralize.js';
import { type BehaviourGrowth, measureBehaviourGrowth } from '../explore/behaviours.js';
import type { Exploration } from '../explore/exploration.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import type { SeedTally } from '../explore/tally.js';
import type { ExplorationProgress } from './exploration-progress.js';
import { listOperations } from './fault-choice.js';

/** With `source`, an operator's fault counts as never fired even if no seed has drawn it. */
export function measureSearchProgress(
  { behaviours, ran, tally }: Exploration,
  source?: ScenarioSource,
): ExplorationProgress {
  const hasPassed = tally.runs > 0 && Object.keys(tally.rules).length === 0;
  const declared = source !== undefined && hasPassed ? listOperations(source) : [];
  return {
    behaviours: measureBehaviourGrowth(behaviours, ran),
    reached: Object.fromEntries(listReached(tally)),
    unreached: Object.keys(tally.reached)
      .filter((name) => tally.reached[name] === 0)
      .sort(),
    starved: tally.starvedRuns,
    smaller: tally.smallerRuns,
    longestOutageMs: tally.longestOutageMs,
    neverFired: [...new Set([...Object.keys(tally.fired), ...declared])].filter((kind) => !tally.fired[kind]).sort(),
  };
}

/** The rarest name comes first, because it says most about what the search has yet to cover. */
function listReached({ reached }: SeedTally): [name: string, runs: number][] {
  return Object.entries(reached)
    .filter(([, runs]) => runs > 0)
    .sort(([one, a], [other, b]) => a - b || (one < other ? -1 : 1));
}

/** Formats the parts of the progress line that a generated search adds. */
export function formatBriefProgress(exploration: Exploration): string {
  const { behaviours, reached, starved } = measureSearchProgress(exploration);
  const names = Object.keys(reached).length;
  return [
    `${formatBehaviourCount(behaviours)} (${behaviours.growing ? 'growing' : 'level'})`,
    ...(names > 0 ? [`${pluralize(names, 'name')} reached`] : []),
    ...(starved > 0 ? [`${formatThousands(starved)} starved`] : []),
  ].join(', ');
}

const MAX_LISTED_NAMES = 30;

/** Returns the lines of the summary, each with a label. A scenario's faults have warnings of their own. */
export function formatSearchProgress(
  exploration: Exploration,
  source: ScenarioSource,
): [label: string, text: string][] {
  const isGenerated = source.generator !== undefined;
  const { tally } = exploration;
  const { behaviours, unreached, starved, neverFired, longestOutageMs } = measureSearchProgress(exploration, source);
  const names = listReached(tally).map(([name, runs]) => `${name} in ${pluralize(runs, 'run')}`);
  const lines: [string, string][] = [];
  if (isGenerated && tally.runs > 0) lines.push(['seen', formatGrowth(behaviours)]);
  if (isGenerated && longestOutageMs > 0)
    lines.push(['outages', `the longest lasted ${Number((longestOutageMs / 1000).toPrecision(3))} s`]);
  if (names.length > 0) lines.push(['reached', formatNames(names)]);
  if (unreached.length > 0) lines.push(['never', `no run reached these probes: ${formatNames(unreached)}`]);
  const named = Object.values(tally.starved).flatMap(({ seeds }) => seeds);
  const example = named.length > 0 ? `. Seed ${Math.min(...named)} is an example` : '';
  if (isGenerated && starved > 0)
    lines.push([
      'starved',
      `${formatThousands(starved)} of ${pluralize(tally.runs, 'run')} exercised little, whatever their verdict${example}`,
    ]);
  if (tally.smallerRuns > 0)
    lines.push([
      'smaller',
      `${formatThousands(tally.smallerRuns)} of ${pluralize(tally.runs, 'run')} had less load, because a check could not decide the full one`,
    ]);
  const unfired = isGenerated ? Map.groupBy(neverFired, (kind) => Object.hasOwn(tally.fired, kind)) : [];
  for (const [wasPlanned, kinds] of unfired) {
    const what = wasPlanned ? 'had no effect in any run' : 'were not tried, and need more seeds';
    lines.push(['unfired', `these kinds of fault ${what}: ${kinds.join(', ')}`]);
  }
  return lines;
}

function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_LISTED_NAMES;
  return names.slice(0, MAX_LISTED_NAMES).join(', ') + (more > 0 ? `, and ${more} more, which --json lists` : '');
}

function formatGrowth(growth: BehaviourGrowth): string {
  const { recentSeeds, recentlyNew, growing } = growth;
  const recent = `${formatThousands(recentlyNew)} of them new in the last ${recentSeeds === 1 ? 'seed' : pluralize(recentSeeds, 'seed')}`;
  const trend = growing ? ': still growing' : recentSeeds < MIN_RECENT_SEEDS ? '' : ': the number has levelled off';
  return `${formatBehaviourCount(growth)}, ${recent}${trend}`;
}

/** Fewer seeds often show nothing new by chance. */
const MIN_RECENT_SEEDS = 5;

function formatBehaviourCount({ distinct, estimated }: BehaviourGrowth): string {
  return `${estimated ? 'about ' : ''}${pluralize(distinct, 'behaviour')}`;
}
