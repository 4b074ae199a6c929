import { openWithSettings } from '../app/options/deployment-settings.js';
import type { OptionName } from '../app/options/option-table.js';
import { planRuns } from '../app/run/plan-runs.js';
import { rerunArguments, runAndReport } from '../app/run/run-one.js';
import { SCENARIO_BUILDERS } from '../app/run/scenario-builder.js';
import { UsageError } from '../app/usage-error.js';
import type { Scenario } from '../scenario/scenario.js';
import { createRunResult, ensureTimersAdvance, isLoadableSystem, openScenarioArgument, performCall } from './call.js';
import type { RunOptions } from './option-types.js';
import type { Result } from './result.js';
import { resolveSystemOption } from './system-option.js';

/**
 * Runs a scenario, records its history and checks it. The run's directory also gets verdict.json. The combinations of a `matrix`
 * run in turn, and the result is that of the first one that is not as expected, or else of the last.
 *
 * @param scenario The path of a scenario file, the name of a bundled scenario, or the scenario as an object.
 * With the option `program`, it is the name of a bank. In an object, `system` may also be a system object, and a path is relative to the working directory.
 * @throws If the scenario is invalid, or if it cannot be started, for example because the broker is unreachable.
 * @example
 * const result = await run('mutex-ledger/reference-contention', { node: 'python3 my_node.py' });
 * expect(result.verdict).toBe('pass');
 */
export async function run(scenario: string | object, options: RunOptions = {}): Promise<Result> {
  const builders = Object.values(SCENARIO_BUILDERS);
  const added = builders.flatMap((builder) => builder.options) as (OptionName & keyof RunOptions)[];
  const names = ['system', 'seed', 'mutant', 'sim', 'pcap', 'checkers', 'config', ...added] as const;
  return await performCall(
    { apiFunction: run, name: 'run', subject: scenario, options, names },
    async (request, context) => {
      const builder = builders.find((one) => one.applies(request));
      if (builder !== undefined) {
        if (request.sim !== true) await ensureTimersAdvance();
        const { report, result } = await builder.run(scenario, request, context);
        return createRunResult(report, result.log, result.scenario);
      }
      const replacement = options.system ? resolveSystemOption(options.system) : undefined;
      const opened = openWithSettings(request.config, (config) =>
        openScenarioArgument(scenario, 'run', replacement, config, request),
      );
      // No command can name a scenario or a system that was passed as an object.
      const isRepeatable = typeof scenario === 'string' && (replacement === undefined || request.system !== undefined);
      let latest: Result | undefined;
      for (const planned of planRuns(opened, request, context)) {
        if (planned.hostChoice.kind === 'nats') {
          ensureLoadableByProcesses(planned.scenario);
          await ensureTimersAdvance();
        }
        const again = isRepeatable ? rerunArguments(planned, request) : [];
        const { report, result } = await runAndReport(planned, again, request, context);
        latest = createRunResult(report, result.log, planned.scenario);
        // An abort after a pass must not end the loop, or that pass would stand for the combinations that never ran.
        if (!report.asExpected) break;
      }
      return latest!;
    },
  );
}

/** A node's process loads its program from the system's file, and a system object has none. */
function ensureLoadableByProcesses({ definition, nodes }: Scenario): void {
  if (isLoadableSystem(definition) || nodes.every(({ run }) => 'command' in run)) return;
  throw new UsageError(
    `the program of ${definition.name} cannot run as a process, because the system was passed as an object. Pass sim: true, or the path of the file that exports the system.`,
  );
}
