import type { Conditions } from '../../history/fault-classes.js';
import { conditionsOfFault } from '../../history/fault-kinds.js';
import {
  DISTRIBUTION_SCHEMA,
  type DurationDistribution,
  parseDistribution,
  parseDuration,
  sampleDuration,
} from '../../hosts/node-api/duration.js';
import { pickWeighted } from '../../hosts/node-api/random.js';
import { type Fault, FaultError, type FaultTargets, type GeneratedFault, type UnsupportedHosts } from './fault.js';
import { findGeneratorRefusals, resolveFaultEntry } from './host-support.js';

interface RandomOptions {
  /** Time between the starts of consecutive faults. */
  every: DurationDistribution;
  /** Weights by fault name. */
  of: Record<string, number>;
  /** Set if the scenario lists the faults with their options. Otherwise each fault samples its own. */
  listed?: WeightedFault[];
  /** Duration of each fault. */
  lasts: DurationDistribution;
  /** The union of `breaks` over the faults in `of`. */
  breaks: Partial<Conditions>;
  /** The union of the unsupported hosts of the faults in `of`. The history records it under this key. */
  impossible: UnsupportedHosts;
}

type ChosenFault = Omit<GeneratedFault, 'lasts'>;
type WeightedFault = ChosenFault & { weight: number };

/** Builds the `random` fault, which keeps generating faults from `registry`, chosen by weight. Features may add to it later. */
export function createRandomFault(registry: Readonly<Record<string, Fault>>): Fault<RandomOptions> {
  return {
    name: 'random',
    says: 'injects random faults, as in {rate: 2/s, of: {crash: 1, partition: 2}, for: 50ms}; "of" gives the weight of each kind of fault, or lists faults with their options, as in [{pause: leader, weight: 2}, {loss: 0.5}]; "for" gives their duration, and either "rate" or "every" (an interval) how often one begins',
    get schema() {
      return randomSchema(registry);
    },
    lasting: true,
    resolve: (value, _siblings, targets) => resolve(value as RandomConfig, registry, targets),
    decide: () => undefined,
    generator: {
      interval: ({ every }, random) => sampleDuration(every, () => random('every')),
      next({ of, listed, lasts }, targets, random) {
        const weights = listed && Object.fromEntries(listed.map(({ weight }, index) => [index, weight]));
        const chosen = pickWeighted(random('which'), weights ?? of);
        const { fault, entry, options } = listed?.[Number(chosen)] ?? sampleFault(registry[chosen]!, targets, random);
        return { entry, fault, options, lasts: sampleDuration(lasts, () => random('for')) };
      },
    },
    unsupported: ({ impossible }) => impossible,
  };
}

function randomSchema(registry: Readonly<Record<string, Fault>>): object {
  const eligible = Object.values(registry).filter(({ sample }) => sample !== undefined);
  return {
    type: 'object',
    required: ['of', 'for'],
    additionalProperties: false,
    properties: {
      rate: {
        title: 'rate',
        description: 'Average number of faults that begin per second (s), minute (m) or millisecond (ms).',
        type: 'string',
        pattern: '^\\d{1,6}(\\.\\d{1,6})?/(ms|s|m)$',
        examples: ['2/s', '0.5/s', '10/m'],
      },
      every: {
        ...DISTRIBUTION_SCHEMA,
        description: 'The time between the starts of two faults. An alternative to "rate".',
      },
      of: {
        description:
          'The kinds of fault to choose from, each with its relative weight, or a list of faults with their options.',
        anyOf: [
          {
            type: 'object',
            minProperties: 1,
            additionalProperties: false,
            properties: Object.fromEntries(
              eligible.map(({ name, says }) => [name, { description: says, type: 'number', minimum: 0 }]),
            ),
          },
          { type: 'array', minItems: 1, items: { title: 'fault', anyOf: eligible.map(listedFaultSchema) } },
        ],
      },
      for: { ...DISTRIBUTION_SCHEMA, description: 'How long each fault lasts.' },
    },
  };
}

function listedFaultSchema({ name, schema, siblings }: Fault): object {
  const weight = { description: 'The relative weight. Default: 1.', type: 'number', exclusiveMinimum: 0 };
  return {
    type: 'object',
    required: [name],
    additionalProperties: false,
    properties: { [name]: schema, ...siblings, weight },
  };
}

interface RandomConfig {
  rate?: string;
  every?: unknown;
  of: Record<string, number> | { weight?: number }[];
  for: unknown;
}

function resolve(
  config: RandomConfig,
  registry: Readonly<Record<string, Fault>>,
  targets: FaultTargets,
): RandomOptions {
  const choices = Array.isArray(config.of)
    ? config.of.map(({ weight = 1, ...entry }, index) =>
        locateErrors(['random', 'of', index], () => {
          const fault = Object.keys(entry).find((key) => Object.hasOwn(registry, key))!;
          return { fault, entry, options: resolveFaultEntry(registry[fault]!, entry, targets), weight };
        }),
      )
    : Object.entries(config.of)
        .filter(([, weight]) => weight > 0)
        // All instances of a kind break the same guarantees, so any will do.
        .map(([name, weight]) =>
          locateErrors(['random', 'of', name], () => ({ ...sampleFault(registry[name]!, targets, () => 0.5), weight })),
        );
  if (choices.length === 0) throw new FaultError('at least one weight must be greater than zero', ['random', 'of']);
  const of: Record<string, number> = {};
  const breaks: Partial<Conditions> = {};
  const impossible: UnsupportedHosts = {};
  for (const { fault: name, options, weight } of choices) {
    const fault = registry[name]!;
    of[name] = (of[name] ?? 0) + weight;
    for (const [what, broken] of Object.entries(conditionsOfFault(fault.name, options)))
      if (broken) breaks[what as keyof Conditions] = true;
    for (const [host, why] of Object.entries(findGeneratorRefusals(fault, options, targets)))
      impossible[host as 'sim'] ??= why;
  }
  const lasts = parsePositiveDistribution(config.for, 'for');
  return {
    every: parseInterval(config),
    of,
    lasts,
    breaks,
    impossible,
    ...(Array.isArray(config.of) && { listed: choices }),
  };
}

function sampleFault(fault: Fault, targets: FaultTargets, random: (purpose: string) => number): ChosenFault {
  const entry = fault.sample!(targets, random);
  return { fault: fault.name, entry, options: resolveFaultEntry(fault, entry, targets) };
}

function locateErrors(path: (string | number)[], resolveOne: () => WeightedFault): WeightedFault {
  try {
    return resolveOne();
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    throw new FaultError(error.message, path, error.unknown);
  }
}

function parseInterval({ rate, every }: RandomConfig): DurationDistribution {
  if (rate !== undefined && every !== undefined) {
    throw new FaultError('"rate" and "every" cannot be combined; use one of them', ['random', 'every']);
  }
  if (every !== undefined) return parsePositiveDistribution(every, 'every');
  if (rate === undefined)
    throw new FaultError('"random" needs a frequency; add "rate: 2/s" or "every: 500ms"', ['random']);
  const [count, unit] = rate.split('/') as [string, string];
  const mean = parseDuration(`1${unit}`)! / Number(count);
  if (!(mean >= 1e3 && mean <= Number.MAX_SAFE_INTEGER)) {
    throw new FaultError('expected a rate greater than zero and at most 1000/ms', ['random', 'rate']);
  }
  return { exponential: mean };
}

function parsePositiveDistribution(value: unknown, key: string): DurationDistribution {
  const distribution = parseDistribution(value);
  const longest = distribution === undefined ? 0 : sampleDuration(distribution, () => 0.999);
  if (distribution !== undefined && longest >= 1e3) return distribution;
  const problem = distribution === undefined ? 'invalid duration' : 'the duration is shorter than 1us';
  throw new FaultError(`${problem}; expected a value such as 50ms, {uniform: [10ms, 90ms]} or {exponential: 50ms}`, [
    'random',
    key,
  ]);
}
