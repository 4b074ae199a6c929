import { markGeneratedScenario, REVISION } from '../history/revision.js';
import { traitsOf } from '../history/traits.js';
import type { System } from '../system/system.js';
import type { ScenarioDocument } from './document.js';
import { withoutMatchingDigest } from './plan-digest.js';
import { resolveSpan } from './resolve/durations.js';
import { hasSingleWritersByDefault } from './resolve/workload.js';

/** A default that has changed, and with it the meaning of a file that relies on it. */
interface FormerDefault {
  /** The first revision with today's default. */
  until: number;
  section: 'workload' | 'network' | 'limits';
  key: string;
  value: unknown;
  applies(document: ScenarioDocument, system: System): boolean;
}

const FORMER_DEFAULTS: readonly FormerDefault[] = [
  {
    until: 2,
    section: 'workload',
    key: 'pace',
    value: 'even',
    applies: ({ value }) => 'rate' in Object(value.workload),
  },
  {
    until: 3,
    section: 'network',
    key: 'order',
    value: 'any',
    applies: (document, { spec }) =>
      traitsOf(spec).delaysReorder &&
      !('constant' in resolveSpan(document, ['network', 'delay'], Object(document.value.network).delay)),
  },
  {
    until: 4,
    section: 'limits',
    key: 'timerSlack',
    value: '0ms',
    applies: (_, { spec }) => traitsOf(spec).hasTimerSlack,
  },
  {
    until: 8,
    section: 'workload',
    key: 'route',
    value: 'own',
    // With `keys`, the accounts choose the node, and this route is refused.
    applies: ({ value: { workload } }, system) =>
      system.movesClients === true && workload !== undefined && !('keys' in Object(workload)),
  },
  {
    until: 9,
    section: 'workload',
    key: 'singleWriterKeys',
    value: 0,
    applies: ({ value }, system) => 'workload' in value && hasSingleWritersByDefault(system),
  },
];

/**
 * Rewrites the values of a scenario from an earlier release, so that they mean today what they meant then. Its schedule may
 * still differ. Returns false, and changes nothing, if the scenario is not from an earlier release.
 */
export function migrateScenario(document: ScenarioDocument, system: System | undefined): boolean {
  const { revision } = document.value;
  if (system === undefined || typeof revision !== 'number' || revision >= REVISION) return false;
  // The digest covers the keys that are added below, which are no edit by the user.
  const migrated = { ...withoutMatchingDigest(markGeneratedScenario(document.value, revision)) };
  for (const { until, section, key, value, applies } of FORMER_DEFAULTS) {
    const fields = Object(migrated[section]);
    if (revision < until && document.isValid([section]) && !(key in fields) && applies(document, system))
      migrated[section] = { ...fields, [key]: value };
  }
  document.value = migrated;
  return true;
}
