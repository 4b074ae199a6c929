/**
 * Reads a baseline: a file of known failures, with one `SCENARIO: PROBLEM` on each line.
 *
 * An upgrade of Touchstone may add or rename scenarios, and a known bug that shows in one more scenario is not a regression. So a
 * scenario that the baseline's version could not know *inherits* the listed problems. If an old file has `lost-reply: exactly-once/lost`,
 * a newer scenario may violate `exactly-once/lost` too, but no other rule.
 */

import { BANK_SYSTEMS } from '../../../engine/catalog/registry.js';
import { INTRODUCED_IN } from '../../../engine/service/model/suite-versions.js';
import type { DerivedScenario } from '../../../engine/service/suite/suite.js';
import { DERIVED_PREFIX } from '../../../report/conformance/conformance-run.js';

/** The failures that `conform` tolerates, as `SCENARIO: PROBLEM`. SCENARIO is a file name without its extension. */
export interface Baseline {
  listed: Set<string>;
  /** The problems that an old baseline lists for any scenario, applied to the scenarios that it cannot know. */
  inherited: Set<string>;
}

/** The first line of a baseline for a derived suite. It has the version of the suite. Version 1 did not write it. */
export const DERIVED_FORMAT_LINE = '# derived suite 5';

/** The kinds of scenario that all banks got in one release. `*` stands for the rest of a name. */
const ADDED_TO_ALL_BANKS = ['reference-edge-*', 'reference-must-*', 'reference-peer-*'];

/** Returns the names of a bank's scenarios that some release lacked. */
export function listAddedScenarios(system: string): string[] {
  const bank = BANK_SYSTEMS[system];
  return bank === undefined ? [] : [...(bank.addedScenarios ?? []), ...ADDED_TO_ALL_BANKS];
}

function isNamedBy(scenario: string, name: string): boolean {
  return name.endsWith('*') ? scenario.startsWith(name.slice(0, -1)) : scenario === name;
}

/** The line by which a baseline says that it has seen one of the added scenarios. */
export const formatSeenLine = (scenario: string) => `# includes ${scenario}`;

type DerivedName = Omit<DerivedScenario, 'scenario'>;

/**
 * `scenarios` holds the names of all of today's scenarios. Older versions identified a scenario by its title, and such lines are
 * translated.
 */
export function parseBaseline(
  text: string,
  system: string,
  scenarios: readonly string[],
  derived: readonly DerivedName[] = [],
): Baseline {
  const { legacyTitles: titles = {} } = BANK_SYSTEMS[system] ?? {};
  const nameByTitle = new Map(Object.entries(titles).map(([name, title]) => [title, name]));
  const newerThanTitles = scenarios.filter((name) => !Object.hasOwn(titles, name));
  const lines = text.split('\n').map((one) => one.trim());
  const unseenNames = listAddedScenarios(system).filter((name) => !lines.includes(formatSeenLine(name)));
  const unseen = scenarios.filter((scenario) => unseenNames.some((name) => isNamedBy(scenario, name)));
  const version = Number(/^\s*# derived suite (\d+)\s*$/m.exec(text)?.[1] ?? 1);
  const file = { version, hasDerivedLine: lines.some(isDerived) };
  const baseline: Baseline = { listed: new Set(), inherited: new Set() };
  for (const line of lines) {
    // A title can contain ": ", but a rule or outcome cannot.
    const titleEnd = line.lastIndexOf(': ');
    const translated = titleEnd < 0 ? undefined : nameByTitle.get(line.slice(0, titleEnd));
    baseline.listed.add(translated === undefined ? line : `${translated}${line.slice(titleEnd)}`);
    if (titleEnd >= 0 && !line.startsWith('#')) {
      const problem = line.slice(line.indexOf(': '));
      const heirs = [...unseen, ...listDerivedHeirs(line, file, scenarios, derived)];
      for (const scenario of heirs) baseline.inherited.add(`${scenario}${problem}`);
      // A known bug may also show as nothing but a wrong result of a step.
      for (const scenario of unseen) baseline.inherited.add(`${scenario}: missed`);
      if (version < INTRODUCED_IN.sharedCrashesAndQueues)
        for (const gap of listNewerFormsOfFinding(line, derived)) baseline.listed.add(gap);
    }
    if (translated !== undefined)
      for (const scenario of newerThanTitles) baseline.inherited.add(`${scenario}${line.slice(titleEnd)}`);
  }
  return baseline;
}

const COMPARISON_LINE = /^(?<scenario>\S+): (?<rule>compare\/\S+) (?<subject>"(?:[^"\\]|\\.)*")(?<data>.*)$/;

/** Both take the name of a scenario, or a line that begins with it. */
const isDerived = (name: string) => name.startsWith(DERIVED_PREFIX);
const isComparison = (name: string) => name.startsWith(`${DERIVED_PREFIX}compare-`);

/**
 * Returns the gaps as which a finding of the comparison may show now. It is undecided if a known job queue still holds the job. And if
 * its update shares a crash, a start that loses data is reported for the last update of those.
 */
function listNewerFormsOfFinding(line: string, derived: readonly DerivedName[]): string[] {
  const { scenario, rule, subject, data } = COMPARISON_LINE.exec(line)?.groups ?? {};
  if (scenario === undefined) return [];
  const moved = derived.flatMap(({ name, sharedCrash = [] }) =>
    sharedCrash.some((one) => JSON.stringify(one) === subject)
      ? `${name}: ${rule} ${JSON.stringify(sharedCrash.at(-1))}${data}`
      : [],
  );
  return [`${scenario}: unknown`, ...moved];
}

/** Returns the derived scenarios that inherit the problem of this line. */
function listDerivedHeirs(
  line: string,
  { version, hasDerivedLine }: { version: number; hasDerivedLine: boolean },
  scenarios: readonly string[],
  derived: readonly DerivedName[],
): string[] {
  const allDerived = scenarios.filter(isDerived);
  // The comparison has replaced the scenario of this line.
  if (allDerived.every(isComparison) && isDerived(line) && !isComparison(line)) return allDerived;
  // The file may be older than derived suites.
  if (version === 1 && !hasDerivedLine) return allDerived;
  // If the scenario of a line from version 1 is gone, it may have been renamed to that of any step.
  const isGone = version === 1 && isDerived(line) && !scenarios.includes(line.slice(0, line.indexOf(': ')));
  // Since version 3, the starting states of a pair of operations are found on shared members, which may find one more.
  const isOtherState = (name: string) =>
    version < 3 && isComparison(line) && line.startsWith(`${name.replace(/-state-\d$/, '')}: `);
  return derived
    .filter(({ name, step, since = 1 }) => since > version || isOtherState(name) || (isGone && step !== undefined))
    .map(({ name }) => name);
}
