import { parseDuration } from '../../support/parse-duration.js';

export { DURATION_UNITS, parseDuration } from '../../support/parse-duration.js';

/** A constant duration or a distribution of durations, in ns. `exponential` is the mean. */
export type DurationDistribution =
  { constant: number } | { uniform: readonly [low: number, high: number] } | { exponential: number };

/** JSON Schema of a DurationDistribution as written in a scenario. */
export const DISTRIBUTION_SCHEMA = {
  oneOf: [
    { type: 'string' },
    {
      type: 'object',
      required: ['constant'],
      additionalProperties: false,
      properties: { constant: { type: 'string' } },
    },
    {
      type: 'object',
      required: ['uniform'],
      additionalProperties: false,
      properties: { uniform: { type: 'array', items: { type: 'string' }, minItems: 2, maxItems: 2 } },
    },
    {
      type: 'object',
      required: ['exponential'],
      additionalProperties: false,
      properties: { exponential: { type: 'string' } },
    },
  ],
} as const;

/** Parses a distribution. Returns undefined if a duration is invalid or a range is reversed. */
export function parseDistribution(value: unknown): DurationDistribution | undefined {
  if (typeof value === 'string') return parseConstant(value);
  if (typeof value !== 'object' || value === null) return undefined;
  const fields = value as Record<string, unknown>;
  if ('constant' in fields) return parseConstant(fields.constant);
  if ('exponential' in fields) {
    const mean = parseDuration(fields.exponential);
    return mean === undefined ? undefined : { exponential: mean };
  }
  if (!Array.isArray(fields.uniform) || fields.uniform.length !== 2) return undefined;
  const [low, high] = fields.uniform.map((text) => parseDuration(text));
  return low === undefined || high === undefined || low > high ? undefined : { uniform: [low, high] };
}

/** Samples a duration in whole ns. `random` must return a number in [0, 1). */
export function sampleDuration(distribution: DurationDistribution, random: () => number): number {
  if ('constant' in distribution) return distribution.constant;
  if ('uniform' in distribution)
    return Math.floor(distribution.uniform[0] + random() * (distribution.uniform[1] - distribution.uniform[0]));
  return Math.floor(-naturalLog(1 - random()) * distribution.exponential);
}

/** Computes ln(x) for 0 < x <= 1 with the atanh series. Unlike Math.log, it gives the same result on every machine. */
function naturalLog(x: number): number {
  let halvings = 0;
  for (; x < 0.5; x *= 2) halvings++;
  const z = (x - 1) / (x + 1);
  let sum = 0;
  let power = z;
  for (let n = 1; n <= 29; n += 2) {
    sum += power / n;
    power *= z * z;
  }
  return 2 * sum - halvings * Math.LN2;
}

function parseConstant(value: unknown): DurationDistribution | undefined {
  const ns = parseDuration(value);
  return ns === undefined ? undefined : { constant: ns };
}

/** Formats nanoseconds as a duration in scenario syntax. */
export function formatScenarioDuration(ns: number): string {
  const whole = Math.floor(ns / 1e6);
  const fraction = String(ns % 1e6)
    .padStart(6, '0')
    .replace(/0+$/, '');
  return fraction === '' ? `${whole}ms` : `${whole}.${fraction}ms`;
}
