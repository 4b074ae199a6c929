import type { Scenario } from '../../../scenario/scenario.js';
import { fingerprintOf } from '../../../support/data/fingerprint.js';
import { sha256Of } from './digests.js';

/**
 * Where a worker takes each field of a scenario from. A new field does not compile until it is listed here. It may be
 * `job` only if no part of it becomes a command, an argument, an environment variable, a path or an address. A lint
 * test keeps the code that reads these fields away from files, processes and the network.
 */
const FIELD_ORIGINS = {
  name: 'job',
  system: 'job',
  host: 'job',
  simulator: 'job',
  // A member's templates may read it. See whyConfigUntrusted.
  config: 'job',
  given: 'job',
  workload: 'job',
  steps: 'job',
  features: 'job',
  requirements: 'job',
  emits: 'job',
  finally: 'job',
  network: 'job',
  faults: 'job',
  tolerates: 'job',
  isMigrated: 'job',
  checks: 'job',
  expect: 'job',
  targets: 'job',
  limits: 'job',
  // These are only printed or recorded, except for the seed, which each run replaces.
  file: 'label',
  lines: 'label',
  source: 'label',
  seed: 'label',
  definition: 'worker',
  nodes: 'worker',
  client: 'worker',
  isRecorded: 'never',
  hasConfigOverride: 'never',
  callerDriven: 'never',
  plans: 'by plan',
} as const satisfies Record<keyof Scenario, 'job' | 'label' | 'worker' | 'never' | 'by plan'>;

/** The plans that are only data, like the fields marked `job`. No other plan is taken from a job. */
const JOB_PLANS = ['trials', 'kept', 'stalls'];

function pickPlans({ plans = {} }: Scenario, names: readonly string[]) {
  return Object.fromEntries(names.flatMap((name) => (plans[name] === undefined ? [] : [[name, plans[name]]])));
}

/** Returns the plans that come from the worker's own system file, because a job cannot have their keys. */
export const workerPlansOf = (scenario: Scenario) => pickPlans(scenario, ['members', 'outside']);

type DataField = {
  [Field in keyof Scenario]-?: (typeof FIELD_ORIGINS)[Field] extends 'job' ? Field : never;
}[keyof Scenario];

/** The part of a scenario that is only data, so that a worker may accept it from a queue. */
export type ScenarioData = Pick<Scenario, DataField | 'plans'>;

export function scenarioDataOf(scenario: Scenario): ScenarioData {
  const fields = Object.entries(scenario).filter(([field]) => FIELD_ORIGINS[field as keyof Scenario] === 'job');
  return { ...Object.fromEntries(fields), plans: pickPlans(scenario, JOB_PLANS) } as ScenarioData;
}

/** The keys that a job's scenario may have. A key that is added to the language is refused until it is listed here. */
const DOCUMENT_KEYS = new Set([
  ...['scenario', 'system', 'seed', 'host', 'nodes', 'config', 'consistency', 'workload', 'steps', 'finally', 'kept'],
  'given',
  'trials',
  ...['network', 'faults', 'tolerates', 'stalls', 'checks', 'expect', 'targets', 'recorded', 'limits', 'revision'],
  'simulator',
  'generated',
  'digest',
  'requirements',
  'emits',
]);

/** Returns a top-level key of a scenario document that a worker does not accept. */
export function findRefusedKey(document: object): string | undefined {
  return Object.keys(document).find((key) => !DOCUMENT_KEYS.has(key) && !key.startsWith('x-'));
}

/** Returns a digest of what a scenario does, whatever its seed is and wherever its files and programs are. */
export function digestScenario(scenario: Scenario): string {
  const nodes = scenario.nodes.map(({ id, run }) => [id, 'command' in run ? 'command' : run]);
  // An override appends a field that a worker's parser puts elsewhere.
  const fields = Object.entries(scenarioDataOf(scenario)).sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256Of(fingerprintOf([fields, nodes]));
}
