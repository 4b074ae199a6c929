import {
  FAULT_KINDS,
  type FaultChoice,
  type FaultKind,
  MEMBER_FAULT_KINDS,
} from '../../engine/explore/generate/fault-model.js';
import { createMemberPilot } from '../../engine/explore/generate/member-scenario.js';
import { faultModelOf } from '../../engine/scenario/conditions.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { ScenarioError } from '../../engine/scenario/scenario-error.js';
import type { OutsidePlan } from '../../runtime/faults/outside-plan.js';
import { whyNoLossyDisk, whyNoNamespaces } from '../../runtime/outside/members/requirements.js';
import { importModuleFile } from '../../support/typescript/user-modules.js';
import type { System } from '../../systems/api/system.js';
import type { AppContext } from '../context.js';
import { applyDeploymentFlags, flagProblemError } from '../options/deployment-settings.js';
import type { RunRequest } from '../options/run-request.js';
import { type ExploredScenario, type ExploreHooks, explorePlanned, planExploration } from './explore-scenario.js';
import { parseFaultChoice, refuseFaultKinds } from './fault-choice.js';

/** Explores a system with `members`, with one generated scenario per seed, in real time. Throws UsageError. */
export async function exploreMembers(
  system: System,
  file: string,
  given: RunRequest,
  context: AppContext,
  hooks: ExploreHooks,
): Promise<ExploredScenario> {
  const request = { ...given, failFast: given.failFast ?? true };
  const { nodes, config } = applyDeploymentFlags(system.spec.members!.count, {}, request);
  const setup = { nodes: nodes.count, ...(Object.keys(config).length > 0 && { config }) };
  const faults = parseFaultChoice(request);
  const simulatedKinds = FAULT_KINDS.filter((kind) => !MEMBER_FAULT_KINDS.includes(kind));
  refuseFaultKinds(faults, simulatedKinds, `a search of real servers has only ${MEMBER_FAULT_KINDS.join(', ')}`);
  let unplanned: Scenario;
  try {
    unplanned = { ...createMemberPilot(system, setup, faults), file };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    throw flagProblemError(request.config === undefined ? '--nodes' : '--config', error.problems[0]!);
  }
  const { scenario, hostChoice } = planExploration(unplanned, request, context);
  const cluster = {
    setup,
    kinds: listFaultKinds(scenario, faults, context),
    hasLeader: await hasLeaderHook(system.cluster!.adapter),
  };
  return explorePlanned({ scenario: { ...scenario, generator: { cluster } }, hostChoice }, request, context, hooks);
}

/** Notes each kind that this machine cannot inject, because a pass says nothing about it. */
function listFaultKinds(scenario: Scenario, faults: FaultChoice, { onNotice }: AppContext): string[] {
  const { definition, nodes, outside } = scenario;
  const isPossible = (kind: FaultKind, findProblem?: (plan: OutsidePlan) => string | undefined) => {
    if (faults[kind] === false) return [];
    const why = findProblem?.(outside!);
    if (why === undefined) return [kind];
    refuseFaultKinds(faults, [kind], why);
    onNotice(`Note: the search leaves out ${kind}, because ${why}.`);
    return [];
  };
  const { crashes, powerLoss = true } = faultModelOf(scenario);
  const hasLinks = nodes.length + definition.spec.members!.others.length > 1;
  if (!hasLinks) refuseFaultKinds(faults, ['partition'], 'there is only one member');
  return [
    ...isPossible('pause'),
    ...(hasLinks ? isPossible('partition', whyNoNamespaces) : []),
    ...(crashes ? isPossible('crash') : []),
    ...(crashes && powerLoss ? isPossible('power-loss', whyNoLossyDisk) : []),
  ];
}

async function hasLeaderHook(adapter: string): Promise<boolean> {
  // The first run reports an adapter that cannot be loaded.
  const module = await importModuleFile(adapter).catch(() => undefined);
  return (module?.leader ?? module?.default?.leader) !== undefined;
}
