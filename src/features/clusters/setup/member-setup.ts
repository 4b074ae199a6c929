import type { Scenario } from '../../../scenario/scenario.js';
import { openSystemSource } from '../../../scenario/system-file/source.js';
import { clusterOf } from '../adapter/api/members.js';
import { listSetupProblems } from '../members/setup-problems.js';

/** Throws a ScenarioError with each line of the system file that this machine cannot run. */
export function ensureMembersRunnable({ definition }: Scenario, isSimulated: boolean): void {
  const { file } = definition;
  const cluster = clusterOf(definition);
  const problems = file && cluster ? listSetupProblems(cluster, isSimulated) : [];
  if (problems.length === 0) return;
  const source = openSystemSource(file!);
  for (const problem of problems) source.report(problem);
  source.throwIfInvalid();
}
