import { applyClusterFlags, type ClusterFlags, flagProblemError } from '../../app/options/cluster-settings.js';
import { chooseHost, externalNodesOf, type HostChoice } from '../../app/run/host-choice.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { parseOverrideFlags, type RunFlags } from '../../app/run/run-one.js';
import { parseLiveScenario } from '../../run/live/live-scenario.js';
import { systemReference } from '../../run/open-system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import type { ClusterSetup } from '../../system-api/assignment.js';
import type { Prompt } from '../../system-api/prompt.js';
import type { System } from '../../system-api/system.js';
import type { CliConsole } from '../console.js';

export type ShellFlags = RunFlags & ClusterFlags;

/** A system with its own prompt or the generic one. `definition` is the system as it was found. */
export type SystemWithPrompt = System & { prompt: Prompt; definition: System };

/** A cluster that has been validated and can be started. */
export interface ClusterPlan {
  setup: ClusterSetup;
  scenario: Scenario;
  hostChoice: HostChoice;
}

/** Returns the system's default cluster, changed by `--nodes` and `--config`. Throws UsageError. */
export function initialSetup(
  { prompt: { defaultCluster, countNodes } }: SystemWithPrompt,
  flags: ShellFlags,
): ClusterSetup {
  const { nodes, config } = applyClusterFlags(defaultCluster.nodes.length, defaultCluster.config, flags);
  const sized = flags.nodes === undefined && 'clusterSize' in config ? countNodes?.(config) : undefined;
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
  flags: ShellFlags,
  { env }: CliConsole,
): ClusterPlan {
  const fromFlags = applyClusterFlags(setup.nodes.length, {}, flags);
  const config = { ...fromFlags.config, ...setup.config };
  const document = {
    scenario: `${system.name} shell session`,
    system: systemReference(system),
    nodes: { ...fromFlags.nodes, count: setup.nodes.length },
    config,
  };
  try {
    const scenario = parseOverrideFlags(flags)(parseLiveScenario(document, 'the shell', system));
    const hostChoice = chooseHost(scenario, flags, env);
    ensureProgramsRunnable([scenario], externalNodesOf(hostChoice));
    return { setup: { nodes: setup.nodes, config }, scenario, hostChoice };
  } catch (error) {
    throw error instanceof ScenarioError ? flagProblemError('cannot start the cluster', error.problems[0]!) : error;
  }
}
