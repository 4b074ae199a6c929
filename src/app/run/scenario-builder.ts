import type { AppContext } from '../context.js';
import type { OptionName } from '../options/option-table.js';
import type { RunRequest } from '../options/run-request.js';
import type { CompletedRun } from './run-one.js';

/** An option with which the library's `run` gets the name of a system, and the feature builds the scenario. */
export interface ScenarioBuilder {
  name: string;
  /** The option and those that go with it. */
  options: readonly OptionName[];
  /** Whether the request has the option. Throws UsageError if it has only others that go with it. */
  applies(request: RunRequest): boolean;
  run(system: unknown, request: RunRequest, context: AppContext): Promise<CompletedRun>;
}

export const SCENARIO_BUILDERS: Readonly<Record<string, ScenarioBuilder>> = {};
