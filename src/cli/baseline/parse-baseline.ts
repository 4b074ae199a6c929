import { LEGACY_SCENARIO_TITLES } from './legacy-titles.js';

/**
 * Parses a `conform` baseline into a set of `SCENARIO: PROBLEM` lines, where SCENARIO is a file name without its
 * extension. Older versions identified scenarios by title. Such lines are translated, so old baselines keep working.
 */
export function parseBaseline(text: string, system: string): Set<string> {
  const nameByTitle = new Map(
    Object.entries(LEGACY_SCENARIO_TITLES[system] ?? {}).map(([name, title]) => [title, name]),
  );
  return new Set(
    text.split(/\r?\n/).map((line) => {
      // A title can contain ": ", but a rule or outcome cannot.
      const end = line.lastIndexOf(': ');
      const name = end < 0 ? undefined : nameByTitle.get(line.slice(0, end));
      return name === undefined ? line : `${name}${line.slice(end)}`;
    }),
  );
}
