import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createMemberPilot } from '../../engine/explore/generate/member-scenario.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { ScenarioError } from '../../engine/scenario/scenario-error.js';
import type { OutsidePlan } from '../../runtime/faults/outside-plan.js';
import { startAdapterHooks } from '../../runtime/outside/members/adapter-hooks.js';
import { whyNoLossyDisk, whyNoNamespaces } from '../../runtime/outside/members/requirements.js';
import type { System } from '../../systems/api/system.js';
import type { AppContext } from '../context.js';
import { applyDeploymentFlags, flagProblemError } from '../options/deployment-settings.js';
import type { RunRequest } from '../options/run-request.js';
import { UsageError } from '../usage-error.js';
import { type ExploredScenario, type ExploreHooks, explorePlanned, planExploration } from './explore-scenario.js';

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
  let unplanned: Scenario;
  try {
    unplanned = { ...createMemberPilot(system, setup), file };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    throw flagProblemError(request.config === undefined ? '--nodes' : '--config', error.problems[0]!);
  }
  const { scenario, hostChoice } = planExploration(unplanned, request, context);
  const cluster = {
    setup,
    kinds: listFaultKinds(scenario, context),
    hasLeader: await hasLeaderHook(system.cluster!.adapter),
  };
  return explorePlanned({ scenario: { ...scenario, generator: { cluster } }, hostChoice }, request, context, hooks);
}

/** Notes each kind that this machine cannot inject, because a pass says nothing about it. */
function listFaultKinds({ definition: { spec }, nodes, outside }: Scenario, { onNotice }: AppContext): string[] {
  const isPossible = (kind: string, findProblem: (plan: OutsidePlan) => string | undefined) => {
    const why = findProblem(outside!);
    if (why !== undefined) onNotice(`Note: the search leaves out ${kind}, because ${why}.`);
    return why === undefined ? [kind] : [];
  };
  const { crashes, powerLoss = true } = spec.tolerates;
  const hasLinks = nodes.length + spec.members!.others.length > 1;
  return [
    'pause',
    ...(hasLinks ? isPossible('partition', whyNoNamespaces) : []),
    ...(crashes ? ['crash'] : []),
    ...(crashes && powerLoss ? isPossible('power-loss', whyNoLossyDisk) : []),
  ];
}

async function hasLeaderHook(adapter: string): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-adapter-'));
  const hooks = startAdapterHooks(adapter, folder, { environment: {}, secrets: [] });
  try {
    return await hooks.load();
  } catch (error) {
    throw new UsageError(`${(error as Error).message}.`);
  } finally {
    await hooks.close();
    rmSync(folder, { recursive: true, force: true });
  }
}
