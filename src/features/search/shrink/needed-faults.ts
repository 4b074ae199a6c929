import type { FaultKind } from '../../../history/fault-kinds.js';
import { conditionsOf, faultModelOf } from '../../../scenario/conditions.js';
import { withSeed } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { PlannedFault } from '../../../system/faults/fault.js';
import { runTrial, type TrialLimits } from './necessity.js';

/** A kind of fault without which a failing scenario passes on its own seed, and does not fail on a few others. */
export interface NeededFault {
  kind: FaultKind;
  reruns: number;
  /** False if the failure is so rare that any change of timing might have hidden it. */
  isConclusive: boolean;
  /** True if some reruns were skipped or cut short. */
  ranOutOfTime: boolean;
}

interface Removal {
  kind: FaultKind;
  changesTiming?(scenario: Scenario): boolean;
  /** Most generated runs have this fault and few failures need it, so it is tried only if the failure recurs on another seed. */
  isUsuallyHarmless?: true;
  isPresent(scenario: Scenario): boolean;
  remove(scenario: Scenario): Scenario;
}

/** The faults that a design may reasonably rule out. */
const REMOVALS: readonly Removal[] = [
  {
    kind: 'power-loss',
    // The peers of a machine without power get no answer, but those of a crashed process get a reset.
    changesTiming: ({ faults }) => faults.some(({ fault }) => fault === 'power-loss'),
    // The durability check demands syncs even in a run without a crash.
    isPresent: (scenario) =>
      faultModelOf(scenario).powerLoss !== false &&
      (conditionsOf(scenario).crashes || scenario.checks.some(({ name }) => name === 'durability')),
    remove: (scenario) => ({
      ...scenario,
      tolerates: { ...scenario.tolerates, powerLoss: false },
      faults: scenario.faults.map((planned) =>
        planned.fault === 'power-loss' ? { ...planned, fault: 'crash' } : planned,
      ),
    }),
  },
  {
    kind: 'reorder',
    changesTiming: () => true,
    isPresent: (scenario) => conditionsOf(scenario).reordering,
    remove: (scenario) => ({
      ...scenario,
      network: { ...scenario.network, order: 'fifo' },
      faults: scenario.faults.map(withoutOvertaking),
    }),
  },
  {
    kind: 'skew',
    isPresent: ({ faults }) => faults.some(({ fault }) => fault === 'skew'),
    remove: (scenario) => withoutKind(scenario, 'skew'),
  },
  {
    kind: 'split',
    changesTiming: () => true,
    isUsuallyHarmless: true,
    isPresent: ({ faults }) => faults.some(({ fault }) => fault === 'split'),
    remove: (scenario) => withoutKind(scenario, 'split'),
  },
  {
    kind: 'duplicate',
    changesTiming: () => true,
    isPresent: (scenario) => conditionsOf(scenario).duplication,
    remove: (scenario) => withoutKind(scenario, 'duplicate'),
  },
];

const OTHER_SEEDS = 4;

interface NeedOptions {
  /** The only kinds that the host can inject. The default is all. */
  hostKinds?: readonly string[] | undefined;
  /** Whether the failure is too rare to be worth reruns for a fault that is usually harmless. */
  isRare?: boolean;
  /** Further reruns are skipped, as if time had run out. */
  maxReruns?: number | undefined;
}

/** Reruns a generated or shrunk scenario that violates `rule` without each kind of fault in `REMOVALS`. */
export async function findNeededFaults(
  failing: Scenario,
  rule: string,
  limits: TrialLimits,
  { hostKinds, isRare, maxReruns = Infinity }: NeedOptions = {},
): Promise<NeededFault[]> {
  let requested = 0;
  const isSpent = () => requested > maxReruns || limits.isOutOfTime();
  async function run(scenario: Scenario, offset: number) {
    requested++;
    return isSpent()
      ? 'not-run'
      : (await runTrial(() => withSeed(scenario, failing.seed + offset), rule, limits)).result;
  }
  /** Returns 0 if its own seed does not pass, or any seed fails. */
  async function countPasses(scenario: Scenario) {
    let passes = 0;
    for (let offset = 0; offset <= OTHER_SEEDS; offset++) {
      const result = await run(scenario, offset);
      if (result === 'pass') passes++;
      else if (result === 'fail' || offset === 0) return 0;
    }
    return passes;
  }
  const unchangedRuns = new Map<number, Promise<string>>();
  async function recursInHalfOf(seeds: number) {
    let missing = seeds / 2;
    for (let offset = 1; missing > 0 && offset + missing <= seeds + 1; offset++)
      if ((await unchangedRuns.getOrInsertComputed(offset, () => run(failing, offset))) === 'fail') missing--;
    return missing === 0;
  }

  const needed: NeededFault[] = [];
  for (const { kind, changesTiming, isUsuallyHarmless, isPresent, remove } of REMOVALS) {
    if (hostKinds?.includes(kind) === false || !isPresent(failing)) continue;
    if (isUsuallyHarmless && (isRare || !(await recursInHalfOf(2)))) continue;
    const reruns = await countPasses(remove(failing));
    if (reruns === 0) continue;
    const isConclusive = !isSpent() && (!changesTiming?.(failing) || (await recursInHalfOf(OTHER_SEEDS)));
    needed.push({ kind, reruns, isConclusive, ranOutOfTime: isSpent() });
  }
  return needed;
}

function withoutKind(scenario: Scenario, kind: FaultKind): Scenario {
  return { ...scenario, faults: scenario.faults.filter(({ fault }) => fault !== kind) };
}

/** Keeps the delays, so that a failure that needs only a late message is not blamed on its order. */
function withoutOvertaking(planned: PlannedFault): PlannedFault {
  const { by, ...options } = { ...(planned.options as Record<string, unknown>) };
  if (planned.fault === 'reorder') return { ...planned, fault: 'delay', options: { span: by, overtake: false } };
  if (planned.fault === 'delay') return { ...planned, options: { ...options, overtake: false } };
  return planned.fault === 'duplicate' ? { ...planned, options } : planned;
}
