import { DECIMAL } from '../../../app/options/numbers.js';
import type { OptionsAffecting } from '../../../app/options/option-table.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { UsageError } from '../../../app/usage-error.js';
import type { BENCHMARK_OPTIONS } from '../options.js';

/** The options of `bench`. Its quantities are still text, because their limits and units depend on each other. */
export type BenchFlags = Pick<RunRequest, 'seed' | (typeof BENCHMARK_OPTIONS)[number] | OptionsAffecting<'programs'>>;

/** Parses a number from 0 to `max`. Throws UsageError. */
export function parseNumberFlag(flag: string, text: string, max: number): number {
  if (DECIMAL.test(text) && Number(text) <= max) return Number(text);
  throw new UsageError((nameOf) => `${nameOf(flag)} must be a number from 0 to ${max}, but got "${text}".`);
}

/** Parses `20` or `20%` as 20. Throws UsageError. */
export function parsePercentFlag(flag: string, text: string): number {
  const digits = text.replace(/%$/, '');
  const percent = Number(digits);
  if (!DECIMAL.test(digits) || percent > 100)
    throw new UsageError(
      (nameOf) => `${nameOf(flag)} must be a percentage from 0 to 100, such as 20, but got "${text}".`,
    );
  // In a scenario, a share without a percent sign is a fraction.
  if (digits === text && percent > 0 && percent < 1)
    throw new UsageError(
      (nameOf) =>
        `${nameOf(flag)} ${text} is ambiguous. Write ${Number((percent * 100).toPrecision(12))}% or ${text}%.`,
    );
  return percent;
}
