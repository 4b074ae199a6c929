import { availableParallelism } from 'node:os';
import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { withInvariantsCheck } from '../../../../checkers/verdict/run-checkers.js';
import type { AppContext } from '../../../app/context.js';
import { parseTimeoutFlag } from '../../../app/options/numbers.js';
import { DEFAULT_SHRINK_TIMEOUTS } from '../../../app/options/option-table.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { searchHostOf } from '../../../run/host-traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { programOf } from '../../courses/program/section.js';
import { type ShrunkFile, shrinkToFile } from '../shrink/scenario-file.js';
import type { ShrinkOptions } from '../shrink/shrink.js';
import { keepFailure } from './keep-failure.js';

export interface ShrinkObserver {
  onShrinkStart?(rule: string, timeout: string): void;
  onShrunk?(file: ShrunkFile): void;
}

/** Returns the first of the violated rules, given in report order, that belongs to one of the scenario's own checks. */
export function chooseRuleToShrink(scenario: Scenario, violated: readonly string[]): string | undefined {
  if (programOf(scenario) !== undefined) return violated[0];
  return violated.find((rule) => withInvariantsCheck(scenario.checks).some(({ name }) => rule.startsWith(`${name}/`)));
}

/** Even a short attempt removes most of a scenario. */
const MIN_SHRINK_SECONDS = 10;

/** Returns the timeout, or else the shorter time until a deadline, which is a value of `performance.now()`. */
function limitTimeout(timeout: string, deadline = Infinity): string {
  const seconds = Math.max(MIN_SHRINK_SECONDS, Math.ceil((deadline - performance.now()) / 1000));
  return 1000 * seconds < parseTimeoutFlag('--shrink-timeout', timeout) ? `${seconds}s` : timeout;
}

/** Shrinks one of `failures`, which all violate `rule`, and writes the result to the output directory. Keeps it on request. */
export async function shrinkFailure(
  failures: readonly Scenario[],
  rule: string,
  request: RunRequest & { deadline?: number },
  context: AppContext,
  observer: ShrinkObserver,
  recordings?: ShrinkOptions['recordings'],
): Promise<ShrunkFile> {
  const hasCostlyRuns = failures.some(({ definition }) => searchHostOf(definition, true).hasCostlyRuns);
  const defaultTimeout = limitTimeout(DEFAULT_SHRINK_TIMEOUTS[hasCostlyRuns ? 'members' : 'nodes'], request.deadline);
  const { out, shrinkTimeout = parseTimeoutFlag('--shrink-timeout', defaultTimeout) } = request;
  const progress = context.openProgress();
  observer.onShrinkStart?.(rule, String(request.flags.shrinkTimeout ?? defaultTimeout));
  progress.show('shrinking', `reproducing ${ruleOfFinding(rule)}`);
  const file = await context
    .interruptible(async (signal): Promise<ShrunkFile> => {
      const file = await shrinkToFile(failures, rule, out, {
        timeoutMs: shrinkTimeout,
        jobs: request.jobs ?? availableParallelism(),
        signal,
        recordings,
        onProgress: (text, seed) => progress.show('shrinking', `${text}; ${ruleOfFinding(rule)} of seed ${seed}`),
      });
      if (request.saveFailures === undefined || 'problem' in file) return file;
      progress.clear();
      const kept = await keepFailure(file.shrunk.evidence, rule, request, context, signal);
      return {
        ...file,
        ...(kept && { kept, path: kept }),
        ...(signal.aborted && { interrupted: true }),
      };
    })
    .finally(progress.clear);
  observer.onShrunk?.(file);
  return file;
}
