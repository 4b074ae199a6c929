import { traitsOf } from '../../../history/traits.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolveDuration } from '../../../scenario/resolve/durations.js';
import { isFaultStep } from '../../../scenario/resolve/faults.js';
import type { OperationStep, Scenario } from '../../../scenario/scenario.js';
import { planOf, type Section, type SectionContext } from '../../../scenario/section.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { trialsSchema } from './trials-schema.js';

type RawMap = Record<string, unknown>;
type RawTrials = { races?: RawMap[][]; breaks?: RawMap[]; reads?: RawMap[]; readsAfter?: RawMap[]; wait?: string };

/** The requests that the checker `compare` examines. See the schema for each key. */
export interface ScenarioTrials {
  races: OperationStep[][];
  breaks: OperationStep[];
  reads: OperationStep[];
  readsAfter?: OperationStep[];
  wait?: number;
  crashes?: 'none' | 'one';
  keeps?: string[];
  earlyFaults?: boolean;
  /** Whether a finding ends the crashes and the less promising races of its requests. */
  brief?: boolean;
  first?: string;
  fresh?: boolean;
  /** For a run that gets its requests later. No file has this key. */
  clients?: string[];
  /** Set if other members watch the serial runs for late changes meanwhile. No file has this key either. */
  isWatchedElsewhere?: boolean;
  maxSteps?: number;
}

export function listTrialRequests(trials: ScenarioTrials | undefined): OperationStep[] {
  return trials ? [...trials.races.flat(), ...trials.breaks, ...trials.reads, ...(trials.readsAfter ?? [])] : [];
}

export const trialsSection: Section<ScenarioTrials> = {
  name: 'trials',
  inRealTime: 'Its trials aim at the same steps',
  schema: trialsSchema(undefined),
  schemaFor: (system) => (traitsOf(system.spec).repliesOnConnections ? trialsSchema(system) : undefined),
  after: 'requirements',
  replacesWorkload: true,
  // Any other check would see acknowledged requests undone.
  fixed: { checks: ['compare', 'protocol'].map((name) => ({ name, options: {}, named: false })) },
  listRequests: listTrialRequests,
  resolve: (document, known) => (document.isValid(['trials']) ? resolveTrials(document, known) : undefined),
};

export const trialsOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, trialsSection);

/** Each trial is rolled back, so a request can refer to no other trial's result, but only to the request that it follows. */
function resolveTrials(document: ScenarioDocument, { system, resolveRequest }: SectionContext): ScenarioTrials {
  const { value } = document;
  const { races = [], breaks = [], reads = [], readsAfter, wait, ...settings } = value.trials as RawTrials;
  const reject = (path: FieldPath, message: string, expected: string) => document.report({ path, message, expected });
  if (system !== undefined && !traitsOf(system.spec).repliesOnConnections)
    reject(['trials'], 'trials need a service', 'a system file with "members"');
  if (system?.spec.checks.includes('compare'))
    reject(['trials'], 'your checker "compare" replaces the one for trials', 'another name for your checker');
  if (races.length + breaks.length === 0) reject(['trials'], 'there is nothing to try', '"races" or "breaks"');
  for (const key of ['workload', 'program', 'faults', 'checks', 'emits', 'finally', 'kept'].filter(
    (one) => one in value,
  ))
    reject([key], `a scenario with trials cannot have "${key}"`, 'two scenarios');
  if (Array.isArray(value.steps) && value.steps.some(isFaultStep))
    reject(['steps'], 'trials inject their own faults', 'steps without faults');
  for (const [i, [a, b]] of races.entries()) {
    if (a.client === b.client) reject(['trials', 'races', i, 1], 'a client sends one request at a time', 'two clients');
    if (a.follows) reject(['trials', 'races', i, 0], 'the first request has none to follow', '"follows" in the second');
  }
  function resolvePair([a, b]: RawMap[], i: number): OperationStep[] {
    const first = resolveRequest(a, ['trials', 'races', i, 0]);
    const second = resolveRequest(b, ['trials', 'races', i, 1], b.follows ? first : undefined);
    return [first, b.follows ? { ...second, follows: true } : second];
  }
  const resolveAll = (steps: RawMap[], ...path: FieldPath) =>
    steps.map((step, i) => resolveRequest(step, ['trials', ...path, i]));
  return {
    ...settings,
    races: races.map(resolvePair),
    breaks: resolveAll(breaks, 'breaks'),
    reads: resolveAll(reads, 'reads'),
    ...(readsAfter !== undefined && { readsAfter: resolveAll(readsAfter, 'readsAfter') }),
    ...(wait !== undefined && { wait: resolveDuration(document, ['trials', 'wait'], wait) }),
  };
}
