import { resolve } from 'node:path';
import type { SkippedSuite } from '../../report/ci/junit.js';
import { withSeed } from '../../scenario/overrides.js';
import type { AppContext } from '../context.js';
import { EXIT } from '../exit-code.js';
import { type LastFailure, NO_LAST_FAILURE, openFailureRecord } from '../last-failed.js';
import type { RunRequest } from '../options/run-request.js';
import type { FinishedRun } from './execute-runs.js';
import type { PlannedRun } from './plan-runs.js';

export interface RerunPlan {
  runs: readonly PlannedRun[];
  unselected: SkippedSuite[];
  /** Remembers the results for the next command. */
  record: { add(run: FinishedRun): void; save(): void };
}

/** `order` says whether the scenarios that did not go as expected last time run alone, before the others, or in their place. */
export function planRerun(
  planned: readonly PlannedRun[],
  request: Pick<RunRequest, 'seed'>,
  order: 'only' | 'first' | 'as planned',
  { onNotice }: Pick<AppContext, 'onNotice'>,
): RerunPlan {
  const stored = openFailureRecord('run');
  const keyOf = ({ scenario }: PlannedRun) => resolve(scenario.file);
  const earlier = new Map((order === 'as planned' ? [] : stored.failures).map((one) => [one.scenario, one]));
  const seedOf = (run: PlannedRun) => request.seed ?? earlier.get(keyOf(run))?.seed;
  const failed = planned
    .filter((run) => earlier.has(keyOf(run)))
    .map((run) => ({ ...run, scenario: withSeed(run.scenario, seedOf(run) ?? run.scenario.seed) }));
  const others = planned.filter((run) => !earlier.has(keyOf(run)));
  if (order === 'only' && failed.length === 0) onNotice(NO_LAST_FAILURE);
  const isPartial = order === 'only' && failed.length > 0;
  const runs = isPartial ? failed : [...failed, ...others];
  const ended = new Set<string>();
  const failures: LastFailure[] = [];
  return {
    runs,
    unselected: isPartial
      ? others.map(({ scenario }) => ({ name: scenario.name, why: 'not run because of --last-failed' }))
      : [],
    record: {
      add({ index, code }) {
        if (code === EXIT.interrupted) return;
        const run = runs[index];
        ended.add(keyOf(run));
        if (code !== EXIT.asExpected) failures.push({ scenario: keyOf(run), seed: seedOf(run) });
      },
      save: () => stored.update((scenario) => ended.has(scenario), failures),
    },
  };
}
