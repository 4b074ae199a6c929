/**
 * A baseline file has one `SCENARIO: PROBLEM` on each line, and comments that begin with `#`. SCENARIO is a file name without its
 * extension. The earliest releases wrote the scenario's title instead, which the reader translates.
 */

import { existsSync, readFileSync } from 'node:fs';
import type { RunRequest } from '../../app/options/run-request.js';
import { ensureFileWritable } from '../../app/reports/output-paths.js';
import { UsageError } from '../../app/usage-error.js';
import { decodeText, normalizeNewlines } from '../../support/text/plain-text.js';
import { LEGACY_TITLES } from './legacy-titles.js';

export interface Baseline {
  /** The known failures and the user's comments, in their order. */
  lines: ReadonlySet<string>;
  /** False for a file of an earlier release, which has no line for each unmet expectation. */
  listsExpectations: boolean;
}

const HEADER = '# Known failures, which "touchstone conform --baseline" excuses.';
/** Earlier releases recorded in these comments which scenarios they had. */
const OBSOLETE_COMMENT = /^# (?:includes reference-\S+|derived suite \d+)$/;
/** A problem is an outcome, or begins with `checker/rule`. A title may contain a colon. */
const KNOWN_FAILURE = /^(?<scenario>.+?): (?<problem>(?:unknown|missed|broken|unreadable)(?: ".*")?|[^/:"]+\/\S.*)$/;

/** Throws SyntaxError for a line that is neither a known failure nor a comment. */
export function parseBaseline(text: string, system: string): Baseline {
  const nameByTitle = new Map(Object.entries(LEGACY_TITLES[system] ?? {}).map(([name, title]) => [title, name]));
  const written = normalizeNewlines(text)
    .split('\n')
    .map((line) => line.trim());
  const lines = written.flatMap((line, i) => {
    if (line === '' || line === HEADER || OBSOLETE_COMMENT.test(line)) return [];
    if (line.startsWith('#')) return line;
    const { scenario, problem } = KNOWN_FAILURE.exec(line)?.groups ?? {};
    if (scenario === undefined)
      throw new SyntaxError(`line ${i + 1} is not a known failure, such as "reference-crashes: exactly-once/lost"`);
    return `${nameByTitle.get(scenario) ?? scenario}: ${problem}`;
  });
  return { lines: new Set(lines), listsExpectations: written.includes(HEADER) };
}

/** Returns undefined for a comment. */
export function scenarioOfBaselineLine(line: string): string | undefined {
  return line.startsWith('#') ? undefined : KNOWN_FAILURE.exec(line)?.groups?.scenario;
}

export function formatBaseline(lines: Iterable<string>): string {
  return [HEADER, ...lines, ''].join('\n');
}

/** Returns undefined without `--baseline`. A file may be missing only if it is to be written. Throws UsageError. */
export function readBaseline(
  { baseline: file, updateBaseline }: Pick<RunRequest, 'baseline' | 'updateBaseline'>,
  system: string,
): Baseline | undefined {
  if (file === undefined) {
    if (!updateBaseline) return undefined;
    throw new UsageError(
      (nameOf) => `${nameOf('--update-baseline')} requires ${nameOf('--baseline')}, which names the file to write.`,
    );
  }
  if (updateBaseline) ensureFileWritable('--baseline', file);
  if (!existsSync(file)) {
    if (updateBaseline) return parseBaseline('', system);
    throw new UsageError(
      (nameOf) =>
        `the baseline ${file} does not exist. Correct the path, or add ${nameOf('--update-baseline')} to write the current failures to it.`,
    );
  }
  try {
    return parseBaseline(decodeText(readFileSync(file)), system);
  } catch (error) {
    const remedy = error instanceof SyntaxError ? 'Correct that line, or name another file' : 'Name another file';
    throw new UsageError(
      (nameOf) => `${nameOf('--baseline')} cannot read ${file}: ${(error as Error).message}. ${remedy}.`,
    );
  }
}

/** A line may name the data in which a finding shows, as in `compare/no-serial-order "pay + pay" in users.total`. */
const WITH_DATA = /^(.*?\bcompare\/\S+ "(?:[^"\\]|\\.)*") in .*$/;

/** Takes a finding or a line of a baseline. Other texts stay as they are. */
export function omitFindingData(text: string): string {
  return text.replace(WITH_DATA, '$1');
}
