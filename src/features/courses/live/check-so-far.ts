import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Verdict } from '../../../../checkers/base/verdict.js';
import type { Header } from '../../../history/header.js';
import type { History } from '../../../history/history.js';
import { readHistoryPrefix } from '../../../history/io/read.js';
import { type CheckOverrides, checkRun } from '../../../run/check-run.js';
import { toPortableScenario } from '../../../run/open-system.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { compiledEntry } from '../../../support/package-root.js';

/** The part of a live run's history that had been written at some moment. */
export interface HistorySoFar {
  path: string;
  bytes: number;
  /** The file's own header does not describe the steps and faults. This one does. */
  header: Header;
}

export interface CheckSoFarRequest {
  recorded: HistorySoFar;
  scenario: Scenario;
  overrides: CheckOverrides;
}

export type ChecksSoFar = ReturnType<typeof checkRun>;

const UNFINISHED = 'no violation so far, but the run has not finished';

export async function readHistorySoFar({ path, bytes, header }: HistorySoFar): Promise<History> {
  const history = await readHistoryPrefix(path, bytes);
  Object.assign(history.header, header);
  return history;
}

/** Checks an unfinished history. The verdict is `fail` or `unknown`. */
export async function checkSoFar({ recorded, scenario, overrides }: CheckSoFarRequest): Promise<ChecksSoFar> {
  const checked = checkRun(scenario, await readHistorySoFar(recorded), UNFINISHED, overrides);
  const { verdict, checks } = checked;
  if (verdict.verdict === 'fail') return { ...checked, checks: checks.map(describeAsUnfinished) };
  // Most checks lack only the end of the run, so only the others are named.
  const undecided = checks
    .filter(
      (check) => check.verdict === 'unknown' && check.reason !== 'incomplete-history' && check.reason !== 'vacuous',
    )
    .map(({ checker, reason }) => `${checker} (${reason})`);
  const because = undecided.length === 0 ? UNFINISHED : `${UNFINISHED}; not checked: ${undecided.join(', ')}`;
  return { ...checked, checks: checks.map(describeAsUnfinished), verdict: { ...verdict, because } };
}

/** The usual text calls the history truncated, and advises running again. */
function describeAsUnfinished(check: Verdict): Verdict {
  if (check.reason !== 'incomplete-history') return check;
  const { remedy: _, ...rest } = check;
  return { ...rest, why: UNFINISHED };
}

/**
 * Like checkSoFar, but on another thread. The relay runs on this one, and if it stalled, followers would miss their
 * leader's heartbeats and start elections.
 */
export async function checkSoFarInWorker(request: CheckSoFarRequest, signal?: AbortSignal): Promise<ChecksSoFar> {
  const workerData = { ...request, scenario: toPortableScenario(request.scenario) };
  const worker = new Worker(compiledEntry('src/features/courses/live/check-worker.ts'), { workerData });
  try {
    const [checked] = await once(worker, 'message', { signal });
    return checked;
  } finally {
    await worker.terminate();
  }
}
