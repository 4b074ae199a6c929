import { flagOfOption, type OptionName } from '../../../app/options/option-table.js';
import type { ScenarioBuilder } from '../../../app/run/scenario-builder.js';
import { UsageError } from '../../../app/usage-error.js';
import { WHOLE_PROGRAM_OPTIONS } from '../options.js';

/** Returns whether the request is for a whole program. Throws UsageError if it has only options that go with one. */
export function wantsWholeProgram(
  request: { [Name in OptionName]?: unknown },
  dependents: readonly OptionName[] = [],
): boolean {
  if (request.program !== undefined) return true;
  const stray = (['programOutput', 'programTimeout', 'patterns', ...dependents] as const).find(
    (one) => request[one] !== undefined,
  );
  if (stray === undefined) return false;
  throw new UsageError((nameOf) => `${nameOf(flagOfOption(stray))} requires ${nameOf('--program')}.`);
}

export const wholeProgramBuilder: ScenarioBuilder = {
  name: 'program',
  options: WHOLE_PROGRAM_OPTIONS,
  applies(request) {
    if (request.program !== undefined && request.mutant !== undefined)
      throw new UsageError('mutant requires a scenario, so it cannot be combined with program.');
    return wantsWholeProgram(request, ['input', 'sets']);
  },
  run: async (...given) => (await import('./program-scenario.js')).runWholeProgram(...given),
};
