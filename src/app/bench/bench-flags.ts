import { parseDuration } from '../../node-api/duration.js';
import type { RunFlags } from '../run/run-one.js';
import { UsageError } from '../usage-error.js';

/** The flags that describe the load and the gates. Each takes one value. */
const VALUE_FLAGS = [
  'preset',
  'transactions',
  'duration',
  'clients',
  'tps',
  'crossShard',
  'readOnly',
  'distribution',
  'zipfExponent',
  'warmup',
  'imbalance',
  'maxMoves',
  'minGain',
  'nodes',
  'mutant',
  'minTps',
  'maxP99',
] as const;

export interface BenchFlags extends RunFlags, Partial<Record<(typeof VALUE_FLAGS)[number], string>> {
  config?: readonly string[];
  fault?: readonly string[];
  reshard?: boolean;
  printScenario?: boolean;
  saveScenario?: string;
}

/** Converts the flags that only `bench` has back to command-line arguments. */
export function formatBenchFlags(flags: BenchFlags): string[] {
  const values = [...VALUE_FLAGS, ...(['config', 'fault'] as const)].flatMap((key) => {
    const flag = `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return [flags[key] ?? []].flat().flatMap((value) => [flag, value]);
  });
  return flags.reshard === true ? [...values, '--reshard'] : values;
}

const DECIMAL = /^\d{1,15}(\.\d+)?$/;

/** Parses a number from 0 to `max`. Throws UsageError. */
export function parseNumberFlag(flag: string, text: string, max: number): number {
  if (DECIMAL.test(text) && Number(text) <= max) return Number(text);
  throw new UsageError(`${flag} must be a number from 0 to ${max}, but got "${text}".`);
}

/** Parses `20` or `20%` as 20. Throws UsageError. */
export function parsePercentFlag(flag: string, text: string): number {
  const digits = text.replace(/%$/, '');
  const percent = Number(digits);
  if (!DECIMAL.test(digits) || percent > 100)
    throw new UsageError(`${flag} must be a percentage from 0 to 100, such as 20, but got "${text}".`);
  // In a scenario, a share without a percent sign is a fraction.
  if (digits === text && percent > 0 && percent < 1)
    throw new UsageError(
      `${flag} ${text} is ambiguous. Write ${Number((percent * 100).toPrecision(12))}% or ${text}%.`,
    );
  return percent;
}

/** Adds `unit` to a bare number, and returns the duration in scenario syntax and in ns. Throws UsageError. */
export function parseDurationFlag(flag: string, given: string, unit: 's' | 'ms'): { text: string; ns: number } {
  const text = DECIMAL.test(given) ? `${given}${unit}` : given;
  const ns = parseDuration(text);
  if (ns !== undefined) return { text, ns };
  throw new UsageError(`${flag} must be a duration such as 250ms, 30s or 2m, but got "${given}".`);
}

/** Parses an integer from 1 to `max`. Throws UsageError. */
export function parseCountFlag(flag: string, text: string, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= max) return Number(text);
  throw new UsageError(`${flag} must be an integer from 1 to ${max}, but got "${text}".`);
}
