import { RunNotStartedError } from '../../../run/not-started-error.js';
import { explainWithheldVariables } from '../../../run/withheld-variables.js';
import { listInheritedNames } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { createEmptyOutsidePlan } from '../faults/outside-plan.js';
import { findAdapterNeeds } from '../members/adapter-needs.js';
import { injectsFault, whyNoLossyDisk, whyNoNamespaces } from '../members/requirements.js';
import { membersOf } from '../members/section.js';
import { createOutsideSystem, type MemberNeeds, type OutsideSystem } from './outside-system.js';
import { outsideOf } from './section.js';

interface OutsideRunOptions extends Pick<MemberNeeds, 'afterVerdict' | 'proxyUse'> {
  folder: string;
  signal?: AbortSignal | undefined;
  onProgress?: ((text: string) => void) | undefined;
}

/**
 * Runs `work` between the setup and the teardown of the scenario's outside system and members. A command that fails
 * makes the run broken. Throws RunNotStartedError if setup fails, and ForeignServerError if a store is not the run's own.
 */
export async function withOutsideSystem<Outcome extends { broken?: string | undefined }>(
  scenario: Scenario,
  { folder, signal, onProgress, afterVerdict, proxyUse }: OutsideRunOptions,
  work: (outside: OutsideSystem) => Promise<Outcome>,
): Promise<Outcome> {
  const { config } = scenario;
  const plan = outsideOf(scenario);
  const members = membersOf(scenario);
  const outside = createOutsideSystem(
    { ...(plan ?? createEmptyOutsidePlan()), inheritEnv: listInheritedNames(scenario) },
    folder,
    config,
    members && { plan: members, needs: { ...findMemberNeeds(scenario, proxyUse), afterVerdict } },
  );
  // `first` may be one of the problems with a hint after it.
  const withProblems = (first: string | undefined) =>
    [...new Set([first ?? [], outside.problems.filter((problem) => !first?.startsWith(problem))].flat())].join(
      '\nAlso, ',
    );
  const close = () => {
    onProgress?.(members === undefined ? 'running teardown' : 'stopping the members');
    return outside.close();
  };
  let outcome: Outcome;
  let hint = '';
  try {
    onProgress?.(members === undefined ? 'running setup' : 'starting the members');
    await outside.open(signal);
    if (outside.problems.length > 0) {
      if (plan?.setup !== undefined && !signal?.aborted)
        hint = explainWithheldVariables(scenario, outside.problems.join());
      throw new RunNotStartedError(outside.problems[0]);
    }
    outcome = await work(outside);
  } catch (error) {
    await close();
    if (error instanceof Error) error.message = withProblems(error.message) + hint;
    throw outside.refusal() ?? error;
  }
  await close();
  if (outside.refusal() !== undefined) throw outside.refusal();
  return outside.problems.length === 0 ? outcome : { ...outcome, broken: withProblems(outcome.broken) };
}

function findMemberNeeds(scenario: Scenario, proxyUse: MemberNeeds['proxyUse']): Omit<MemberNeeds, 'afterVerdict'> {
  const { faults, callerDriven } = scenario;
  return {
    proxyUse,
    hasNamespaces: proxyUse === undefined && whyNoNamespaces(scenario) === undefined,
    // The faults of a live run are not known yet.
    hasLossyDisks:
      callerDriven === undefined
        ? faults.some((one) => injectsFault(one, 'power-loss'))
        : whyNoLossyDisk(scenario) === undefined,
    ...findAdapterNeeds(scenario),
  };
}
