import { DERIVED_PREFIX } from '../../../report/conformance/conformance-run.js';
import { LEGACY_SCENARIO_TITLES } from './legacy-titles.js';

/** The gaps that `conform` tolerates, as `SCENARIO: PROBLEM`. SCENARIO is a file name without its extension. */
export interface Baseline {
  listed: Set<string>;
  /** The problems that an old baseline lists for any scenario, applied to the scenarios that it cannot know. */
  inherited: Set<string>;
}

/** The first line of a baseline that lists derived scenarios. Versions that tried fewer steps and pairs did not write it. */
export const DERIVED_FORMAT_LINE = '# derived suite 2';

/**
 * Parses a `conform` baseline. `scenarios` holds the names of today's reference scenarios.
 *
 * Older versions identified scenarios by title. Such lines are translated, so old baselines keep working. They also
 * cover the scenarios added since, because a known bug that shows in one more scenario is not a regression. So does a
 * baseline that knows no derived scenario. One without DERIVED_FORMAT_LINE covers the derived scenarios in `mayBeNew`.
 */
export function parseBaseline(
  text: string,
  system: string,
  scenarios: readonly string[],
  mayBeNew: readonly string[] = [],
): Baseline {
  const titles = LEGACY_SCENARIO_TITLES[system] ?? {};
  const nameByTitle = new Map(Object.entries(titles).map(([name, title]) => [title, name]));
  const added = scenarios.filter((name) => !Object.hasOwn(titles, name));
  const baseline: Baseline = { listed: new Set(), inherited: new Set() };
  const lines = text.split('\n').map((one) => one.trim());
  const isDerived = (name: string) => name.startsWith(DERIVED_PREFIX);
  const newDerived = lines.includes(DERIVED_FORMAT_LINE) ? [] : mayBeNew;
  const unknownDerived = lines.some(isDerived) ? newDerived : scenarios.filter(isDerived);
  for (const line of lines) {
    // A title can contain ": ", but a rule or outcome cannot.
    const end = line.lastIndexOf(': ');
    const name = end < 0 ? undefined : nameByTitle.get(line.slice(0, end));
    baseline.listed.add(name === undefined ? line : `${name}${line.slice(end)}`);
    for (const scenario of end < 0 ? [] : unknownDerived)
      baseline.inherited.add(`${scenario}${line.slice(line.indexOf(': '))}`);
    if (name !== undefined) for (const scenario of added) baseline.inherited.add(`${scenario}${line.slice(end)}`);
  }
  return baseline;
}
