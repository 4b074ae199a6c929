import { BANK_SYSTEMS } from '../../../engine/catalog/registry.js';
import type { DerivedScenario } from '../../../engine/service/suite/suite.js';
import { DERIVED_PREFIX } from '../../../report/conformance/conformance-run.js';

/** The gaps that `conform` tolerates, as `SCENARIO: PROBLEM`. SCENARIO is a file name without its extension. */
export interface Baseline {
  listed: Set<string>;
  /** The problems that an old baseline lists for any scenario, applied to the scenarios that it cannot know. */
  inherited: Set<string>;
}

/** The first line of a baseline for a derived suite. It has the version of the suite. Version 1 did not write it. */
export const DERIVED_FORMAT_LINE = '# derived suite 4';

/** The line by which a baseline says that it has seen one of a bank's `addedScenarios`. */
export const formatSeenLine = (scenario: string) => `# includes ${scenario}`;

/**
 * Parses a `conform` baseline. `scenarios` holds the names of today's reference scenarios.
 *
 * Older versions identified scenarios by title. Such lines are translated, so old baselines keep working. They also
 * cover the scenarios added since, because a known bug that shows in one more scenario is not a regression.
 *
 * Likewise, a baseline covers the derived scenarios of later versions of the suite. One of version 1 covers all if it names none, and
 * a line whose scenario is gone covers every step, because its own may have been renamed. If the comparison has replaced the derived
 * scenarios, their lines cover it.
 */
export function parseBaseline(
  text: string,
  system: string,
  scenarios: readonly string[],
  derived: readonly Omit<DerivedScenario, 'scenario'>[] = [],
): Baseline {
  const { legacyTitles: titles = {}, addedScenarios = [] } = BANK_SYSTEMS[system] ?? {};
  const nameByTitle = new Map(Object.entries(titles).map(([name, title]) => [title, name]));
  const added = scenarios.filter((name) => !Object.hasOwn(titles, name));
  const baseline: Baseline = { listed: new Set(), inherited: new Set() };
  const lines = text.split('\n').map((one) => one.trim());
  const unseen = addedScenarios.filter((name) => !lines.includes(formatSeenLine(name)));
  const isDerived = (name: string) => name.startsWith(DERIVED_PREFIX);
  const version = Number(/^\s*# derived suite (\d+)\s*$/m.exec(text)?.[1] ?? 1);
  const isComparison = (name: string) => name.startsWith(`${DERIVED_PREFIX}compare-`);
  const isReplacedByTrials = scenarios.filter(isDerived).every(isComparison);
  function listUnknownDerived(line: string): string[] {
    if (isReplacedByTrials && isDerived(line) && !isComparison(line)) return scenarios.filter(isDerived);
    if (version === 1 && !lines.some(isDerived)) return scenarios.filter(isDerived);
    const isGone = version === 1 && isDerived(line) && !scenarios.includes(line.slice(0, line.indexOf(': ')));
    // Since version 3, the states of a pair are found on shared members, which may find one more.
    const isOtherState = (name: string) =>
      version < 3 && isComparison(line) && line.startsWith(`${name.replace(/-state-\d$/, '')}: `);
    return derived.flatMap(({ name, step, since = 1 }) =>
      since > version || isOtherState(name) || (isGone && step !== undefined) ? name : [],
    );
  }
  for (const line of lines) {
    // A title can contain ": ", but a rule or outcome cannot.
    const end = line.lastIndexOf(': ');
    const name = end < 0 ? undefined : nameByTitle.get(line.slice(0, end));
    baseline.listed.add(name === undefined ? line : `${name}${line.slice(end)}`);
    for (const scenario of end < 0 || line.startsWith('#') ? [] : [...unseen, ...listUnknownDerived(line)])
      baseline.inherited.add(`${scenario}${line.slice(line.indexOf(': '))}`);
    if (name !== undefined) for (const scenario of added) baseline.inherited.add(`${scenario}${line.slice(end)}`);
  }
  return baseline;
}
