import { type CliConsole, createProgressLine } from '../../cli/console.js';
import { type ShrunkFile, shrinkToFile } from '../../explore/shrink/scenario-file.js';
import { parseDuration } from '../../node-api/duration.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Scenario } from '../../scenario/scenario.js';
import { UsageError } from '../usage-error.js';
import { formatShrunkFile, type RerunFlags } from './shrink-report.js';

export interface ShrinkFlags extends RerunFlags {
  shrinkTimeout?: string;
  out: string;
  json?: boolean;
}

const DEFAULT_TIMEOUT = '60s';

export const SHRINK_TIMEOUT_OPTION = [
  '--shrink-timeout <duration>',
  `stop shrinking a failure after this long, and write the smallest scenario so far (default: ${DEFAULT_TIMEOUT})`,
] as const;

/** Returns `--shrink-timeout` in milliseconds. Throws UsageError. */
export function parseShrinkTimeout({ shrinkTimeout = DEFAULT_TIMEOUT }: ShrinkFlags): number {
  const ns = parseDuration(shrinkTimeout);
  if (ns !== undefined && ns > 0) return ns / 1e6;
  throw new UsageError(`--shrink-timeout must be a positive duration such as 30s or 5m, but got "${shrinkTimeout}".`);
}

/** Returns the first of the violated rules, given in report order, that belongs to one of the scenario's own checks. */
export function chooseRuleToShrink({ checks }: Scenario, violated: readonly string[]): string | undefined {
  return violated.find((rule) => checks.some(({ name }) => rule.startsWith(`${name}/`)));
}

/** Shrinks one of `failures`, which all violate `rule`, shows the progress and prints the result. */
export async function shrinkAndPrint(
  failures: readonly Scenario[],
  rule: string,
  flags: ShrinkFlags,
  console: CliConsole,
): Promise<ShrunkFile> {
  const print = flags.json === true ? console.err : console.out;
  const progress = createProgressLine(console, undefined, PROGRESS_INTERVAL_MS);
  print(`\nshrinking ${escapeTerminal(rule)} for at most ${flags.shrinkTimeout ?? DEFAULT_TIMEOUT}\n`);
  const file = await shrinkToFile(failures, rule, flags.out, {
    timeoutMs: parseShrinkTimeout(flags),
    onProgress: (text) => progress.show('shrinking', text),
  }).finally(progress.clear);
  print(formatShrunkFile(file, flags, console.program));
  return file;
}

/** The time between progress lines in a log. The usual interval is as long as the default timeout. */
const PROGRESS_INTERVAL_MS = 15_000;
