/** `conform --last-failed` runs the scenarios that did not pass with the same seeds, and the seed on which the search failed. */

import { resolve } from 'node:path';
import { type FailureRecord, type LastFailure, openFailureRecord } from '../app/last-failed.js';
import type { RunRequest } from '../app/options/run-request.js';
import { findSystemFileArgument } from '../app/system-argument.js';
import { scenarioNameOf } from '../report/report.js';
import { GENERATED_SEARCH } from './baseline/gaps.js';
import type { ConformanceResults } from './conform-hooks.js';

/** A selection has a record of its own, so that a rerun stays within it. */
export function openSuiteRecord(nameOrPath: string, { only, first }: RunRequest): FailureRecord {
  const file = findSystemFileArgument(nameOrPath);
  return openFailureRecord('conform', file === undefined ? nameOrPath : resolve(file), only, first);
}

export function requestLastFailed(request: RunRequest, failures: readonly LastFailure[]): RunRequest {
  const scenarios = failures.filter(({ scenario }) => scenario !== GENERATED_SEARCH);
  const counts = scenarios.flatMap(({ seed }) => seed || []);
  return {
    ...request,
    only: scenarios.map(({ scenario, title }) => title ?? scenario),
    seeds: request.seeds ?? (counts.length > 0 ? Math.max(...counts) : undefined),
    lastFailed: { searchSeed: failures.find(({ scenario }) => scenario === GENERATED_SEARCH)?.seed },
  };
}

/** A failure that the baseline excuses is not recorded. */
export function recordSuiteFailures(record: FailureRecord, { seeds }: RunRequest, results: ConformanceResults): void {
  const { runs, summary, search, isExcused, interrupted } = results;
  const unpassed = runs.filter((run) => !run.report.asExpected && !run.interrupted && !isExcused?.(run.report));
  const failures = unpassed.map(({ report }): LastFailure => {
    const scenario = scenarioNameOf(report.file!);
    return { scenario, seed: seeds, ...(summary.derived?.scenarios.includes(scenario) && { title: report.scenario }) };
  });
  const ofSearch = search?.failures.find((report) => !isExcused?.(report));
  if (ofSearch !== undefined) failures.push({ scenario: GENERATED_SEARCH, seed: ofSearch.seed });
  const unfinished = new Set(summary.notRun.map(({ scenario }) => scenario));
  const hasRun = (name: string) => (name === GENERATED_SEARCH ? search !== undefined : !unfinished.has(name));
  record.update((name) => !interrupted && hasRun(name), failures);
}
