import { noteOccurrence, obligate } from '../../../../checkers/base/obligation.js';
import type { History } from '../../../history/history.js';
import { readStallEvents } from '../../../history/stall-events.js';
import type { ListedStall, LongStalls } from '../../../hosts/node-api/stalls.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { documentOf } from '../../../scenario/overrides.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasPinnedSchedule, planOf, type Section, type SectionContext, withPlan } from '../../../scenario/section.js';
import { hasNativeNodes } from '../native/native-nodes.js';
import { STALLS_SCHEMA } from './schema.js';

/** Without a plan, threads stall briefly and at random. */
export interface StallPlan {
  /** If set, threads stall only as listed. */
  listed?: ListedStall[];
  /** Set if the random stalls are rare and long. */
  long?: LongStalls;
}

export const stallsSection: Section<StallPlan> = {
  name: 'stalls',
  schema: STALLS_SCHEMA,
  after: 'tolerates',
  isImplied: ({ value }) => value.targets !== undefined,
  resolve: resolveStalls,
  whyOnlySimulated: ({ listed = [], long }) =>
    listed.length > 0 || long ? 'only the simulator can stall threads. Run the scenario with --sim.' : undefined,
  listObligations: (scenario, history, isWhole) => [
    ...warnUnreachedStalls(scenario, history).map((why) =>
      obligate('workload', 'the listed stalls happen', 'stalls').note(why),
    ),
    ...(isWhole && longStallsOf(scenario)
      ? [noteOccurrence('a stall', 'stalls', readStallEvents(history).length > 0)]
      : []),
  ],
};

export const listedStallsOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, stallsSection)?.listed;
export const longStallsOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, stallsSection)?.long;

/** Returns a copy of the scenario with only these stalls. Its source stays as it is. */
export function withListedStalls(scenario: Scenario, listed: ListedStall[]): Scenario {
  return withPlan(scenario, stallsSection, { ...planOf(scenario, stallsSection), listed });
}

/** Returns a copy of the scenario in which no goroutine stalls. */
export function withoutStalls(scenario: Scenario): Scenario {
  return { ...withListedStalls(scenario, []), source: { ...documentOf(scenario), stalls: 'off' } };
}

function resolveStalls(document: ScenarioDocument, known: SectionContext): StallPlan | undefined {
  const nodes = known.nodes.map(({ id }) => id);
  // A node could miss a target only because it was stalled.
  const { targets, stalls = targets === undefined ? 'random' : 'off' } = document.value;
  if (stalls === 'random' || !document.isValid(['stalls'])) return undefined;
  if (stalls === 'off') return { listed: [] };
  if (!Array.isArray(stalls)) {
    const durationAt = (key: string) =>
      resolvePositiveDuration(document, ['stalls', key], (stalls as Record<string, unknown>)[key]);
    return { long: { length: durationAt('for'), gap: durationAt('every') } };
  }
  const listed = (stalls as (Omit<ListedStall, 'length'> & { for: string })[]).map(({ for: duration, ...stall }, i) => {
    if (stall.node !== undefined && document.isValid(['nodes']) && !nodes.includes(stall.node))
      document.report({
        path: ['stalls', i, 'node'],
        message: `there is no node ${stall.node}`,
        expected: `one of ${nodes.join(', ')}`,
      });
    return {
      ...stall,
      at: stall.at.replace(/^\.\//, ''),
      length: resolvePositiveDuration(document, ['stalls', i, 'for'], duration),
    };
  });
  return { listed };
}

/** Returns the places at which a listed stall never happened, as after an edit that moves a line. */
export function listUnreachedStalls(scenario: Pick<Scenario, 'plans'>, history: History): string[] {
  const stalls = listedStallsOf(scenario) ?? [];
  const unreached = new Set(stalls.map(({ at }) => at));
  if (unreached.size > 0) for (const { at } of readStallEvents(history)) unreached.delete(at);
  return [...unreached];
}

/** A kept failure needs no warning, because it looks for the new place. */
function warnUnreachedStalls(scenario: Scenario, history: History): string[] {
  return (hasPinnedSchedule(scenario) ? [] : listUnreachedStalls(scenario, history)).map(
    (at) =>
      `no ${hasNativeNodes(scenario) ? 'thread' : 'goroutine'} stalled at ${at}; if that line has moved, change it under "stalls"`,
  );
}
