import type { AppContext } from '../../../app/context.js';
import { applyDeploymentFlags, flagProblemError } from '../../../app/options/deployment-settings.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { type PlannedRun, planRuns } from '../../../app/run/plan-runs.js';
import type { ReportFlags } from '../../../cli/output/report-files.js';
import { systemReference } from '../../../run/open-system.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import type { System } from '../../../system/system.js';
import type { DeploymentSetup } from '../../courses/course/assignment.js';
import type { Course } from '../../courses/course/course.js';
import { parseLiveScenario } from '../../courses/live/live-scenario.js';

export type ShellFlags = ReportFlags & { input?: string };

/** A system with its own prompt or the generic one. `definition` is the system as it was found. */
export type SystemWithPrompt = System & Pick<Course, 'prompt' | 'createPrinter'> & { definition: System };

/** A deployment that has been validated and can be started. */
export interface DeploymentPlan extends PlannedRun {
  setup: DeploymentSetup;
}

/** Returns the system's default deployment, changed by `--nodes` and `--config`. Throws UsageError. */
export function initialSetup(
  { prompt: { defaultDeployment, countNodes } }: SystemWithPrompt,
  request: RunRequest,
): DeploymentSetup {
  const { nodes, config } = applyDeploymentFlags(defaultDeployment.nodes.length, defaultDeployment.config, request);
  const sized = request.nodes === undefined && 'clusterSize' in config ? countNodes?.(config) : undefined;
  const first = defaultDeployment.nodes[0] === 'n0' ? 0 : 1;
  return { nodes: Array.from({ length: sized ?? nodes.count }, (_, i) => `n${first + i}`), config };
}

/**
 * Validates a deployment and chooses its host. `--config` applies to every deployment of a session, but only to keys that
 * `setup` leaves open. Throws UsageError.
 */
export function planDeployment(
  { definition: system }: SystemWithPrompt,
  setup: DeploymentSetup,
  request: RunRequest,
  context: Pick<AppContext, 'env' | 'onNotice'>,
): DeploymentPlan {
  const fromFlags = applyDeploymentFlags(setup.nodes.length, {}, request);
  const config = { ...fromFlags.config, ...setup.config };
  const document = {
    scenario: `${system.name} shell session`,
    system: systemReference(system),
    nodes: { ...fromFlags.nodes, count: setup.nodes.length },
    config,
    recorded: true,
  };
  try {
    const [planned] = planRuns([parseLiveScenario(document, 'the shell', system)], request, context);
    return { ...planned, setup: { nodes: setup.nodes, config } };
  } catch (error) {
    throw error instanceof ScenarioError ? flagProblemError('cannot start the cluster', error.problems[0]!) : error;
  }
}
