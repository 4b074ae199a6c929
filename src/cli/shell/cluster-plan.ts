import type { AppContext } from '../../app/context.js';
import { applyClusterFlags, flagProblemError } from '../../app/options/cluster-settings.js';
import type { RunRequest } from '../../app/options/run-request.js';
import { type PlannedRun, planRuns } from '../../app/run/plan-runs.js';
import { parseLiveScenario } from '../../engine/run/live/live-scenario.js';
import { systemReference } from '../../engine/run/open-system.js';
import { ScenarioError } from '../../engine/scenario/scenario-error.js';
import type { ClusterSetup } from '../../systems/api/assignment.js';
import type { Prompt } from '../../systems/api/prompt.js';
import type { System } from '../../systems/api/system.js';
import type { ReportFlags } from '../output/report-files.js';

export type ShellFlags = ReportFlags & { input?: string };

/** A system with its own prompt or the generic one. `definition` is the system as it was found. */
export type SystemWithPrompt = System & { prompt: Prompt; definition: System };

/** A cluster that has been validated and can be started. */
export interface ClusterPlan extends PlannedRun {
  setup: ClusterSetup;
}

/** Returns the system's default cluster, changed by `--nodes` and `--config`. Throws UsageError. */
export function initialSetup(
  { prompt: { defaultCluster, countNodes } }: SystemWithPrompt,
  request: RunRequest,
): ClusterSetup {
  const { nodes, config } = applyClusterFlags(defaultCluster.nodes.length, defaultCluster.config, request);
  const sized = request.nodes === undefined && 'clusterSize' in config ? countNodes?.(config) : undefined;
  const first = defaultCluster.nodes[0] === 'n0' ? 0 : 1;
  return { nodes: Array.from({ length: sized ?? nodes.count }, (_, i) => `n${first + i}`), config };
}

/**
 * Validates a cluster and chooses its host. `--config` applies to every cluster of a session, but only to keys that
 * `setup` leaves open. Throws UsageError.
 */
export function planCluster(
  { definition: system }: SystemWithPrompt,
  setup: ClusterSetup,
  request: RunRequest,
  context: Pick<AppContext, 'env' | 'onNotice'>,
): ClusterPlan {
  const fromFlags = applyClusterFlags(setup.nodes.length, {}, request);
  const config = { ...fromFlags.config, ...setup.config };
  const document = {
    scenario: `${system.name} shell session`,
    system: systemReference(system),
    nodes: { ...fromFlags.nodes, count: setup.nodes.length },
    config,
  };
  try {
    const [planned] = planRuns([parseLiveScenario(document, 'the shell', system)], request, context);
    return { ...planned, setup: { nodes: setup.nodes, config } };
  } catch (error) {
    throw error instanceof ScenarioError ? flagProblemError('cannot start the cluster', error.problems[0]!) : error;
  }
}
