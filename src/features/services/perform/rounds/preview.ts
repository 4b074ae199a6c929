import { isUpdateIn } from '../../../../history/updates.js';
import type { OperationStep, Scenario } from '../../../../scenario/scenario.js';
import { UNCOMPARED_REASONS, type UncomparedPath } from '../../compare/noise/uncompared.js';
import { listChangedPaths, listRowsOfState } from '../../compare/state/states.js';
import { trialsOf } from '../../definition/trials.js';
import { beginRound, findSerialRuns, NewRoundError, type Round, UnsteadyError } from '../controls/round.js';
import { listUnexplainedColumns } from '../controls/variation-controls.js';
import type { TrialTask } from '../trial/task.js';
import { RestoreError, TrialError } from '../trial/trial-ports.js';
import type { TrialRunner } from '../trial/trial-runner.js';
import { runEachAlone } from './run-round.js';

/**
 * Shows in a dry run what the comparison will leave out. A round is a scenario's serial runs and trials. It begins with the serial
 * runs of each single request, and learns from them what is noise. A preview performs only that beginning,
 * in just enough scenarios to see each operation work once.
 *
 * Noise is data that differs between equal runs, such as IDs. A control is an extra run that finds its cause. The costliest one starts all
 * members twice more (two fresh starts).
 *
 * A preview makes no fresh start and no long watch, so it can only name the columns for which the trials will need them.
 */

/** The reasons that only a preview has. They precede those of the checker. */
const OPEN_REASONS = [
  /** A request no longer has its outcome after a restore, so a member remembers earlier runs. */
  'memory',
  /** It differs between equal runs, and no control has explained that. */
  'unsteady',
  /** Only two fresh starts can show whether it comes from memory. */
  'untested',
] as const;

const REASONS = [...OPEN_REASONS, ...UNCOMPARED_REASONS];

export interface PreviewedPath extends Omit<UncomparedPath, 'reason'> {
  reason: (typeof REASONS)[number];
  /** Set if another scenario compares it. `credits` is left out if only the read `search` changes it, but is compared beside `top-up`. */
  isSometimesCompared?: boolean;
}

export interface ComparisonPreview {
  /** Sorted by reason, and then by path. */
  paths: PreviewedPath[];
  /** Why some or all of the serial runs could not be made, as a clause for the user. */
  incomplete?: string;
}

/** An update may have no effect in the state of one scenario. It is then tried in a few others. */
const MAX_SCENARIOS_PER_OPERATION = 3;

/**
 * `prepare` brings the shared members into a scenario's state, and returns a runner for a dry run. With `isQuiet`, the members are known to
 * change nothing while they are idle. The members must not serve trials afterwards, because they would skip the postponed controls.
 */
export function* previewComparison(
  scenarios: readonly Scenario[],
  prepare: (scenario: Scenario, isQuiet: boolean) => TrialTask<TrialRunner>,
): TrialTask<ComparisonPreview> {
  const found: PreviewedPath[] = [];
  const compared = new Set<string>();
  const triesLeft = new Map<string, number>();
  const countTriesLeft = ({ operation }: OperationStep) => triesLeft.get(operation) ?? MAX_SCENARIOS_PER_OPERATION;
  let isQuiet = false;
  for (const scenario of scenarios) {
    const { races, breaks, reads } = trialsOf(scenario)!;
    const byOperation = Map.groupBy(
      [...races.flat(), ...breaks].filter(({ follows }) => !follows),
      ({ operation }) => operation,
    );
    const tested = Array.from(byOperation.values(), ([first]) => first);
    if (![...reads, ...tested].some((request) => countTriesLeft(request) > 0)) continue;
    let result: PreviewedRound;
    try {
      result = yield* runUntilFinished(yield* prepare(scenario, isQuiet), reads, tested);
    } catch (error) {
      if (!(error instanceof TrialError || error instanceof RestoreError)) throw error;
      return { paths: mergePaths(found, compared), incomplete: error.message };
    }
    const { round, open } = result;
    const { header } = round.runner.ports.run;
    const { serial } = round;
    found.push(...open, ...serial.listUncompared());
    for (const request of [...reads, ...tested]) {
      const runs = findSerialRuns(round, [request]);
      const isRead = !isUpdateIn(header.spec, { do: request.operation });
      const isDone = runs.length > 1 && (isRead || runs.some(serial.hasEffect));
      triesLeft.set(request.operation, isDone ? 0 : countTriesLeft(request) - 1);
      for (const run of runs)
        for (const { path } of listChangedPaths(listRowsOfState(serial.stateOf(run)))) compared.add(path);
    }
    isQuiet = findSerialRuns(round, []).every(({ changes }) => changes.length === 0) && open.length === 0;
  }
  return { paths: mergePaths(found, compared) };
}

interface PreviewedRound {
  round: Round;
  /** What the controls of a dry run have left open. */
  open: PreviewedPath[];
}

/** Performs the serial runs, and begins again if a control asks for that. */
function* runUntilFinished(
  runner: TrialRunner,
  reads: readonly OperationStep[],
  tested: readonly OperationStep[],
): TrialTask<PreviewedRound> {
  const round = beginRound(runner, 1);
  const open: PreviewedPath[] = [];
  try {
    yield* runEachAlone(round, reads, tested);
  } catch (error) {
    // Later scenarios must not reuse the serial runs of a round that has failed.
    runner.crossTrial.saved?.serialRuns.clear();
    // This happens at most twice, when the databases' ID counters must be left where they were.
    if (error instanceof NewRoundError) return yield* runUntilFinished(runner, reads, tested);
    if (!(error instanceof UnsteadyError)) throw error;
    open.push(...explainUnsteadiness(round, [...reads, ...tested], error));
  }
  for (const path of round.postponedColumns) open.push({ path, reason: 'untested' });
  return { round, open };
}

/** Equal runs have differed: either in their data, or because a request was once refused, which shows that a member remembers. */
function explainUnsteadiness(
  round: Round,
  sent: readonly OperationStep[],
  { unsteadiness }: UnsteadyError,
): PreviewedPath[] {
  const paths = [...unsteadiness.paths, ...sent.flatMap((one) => listUnexplainedColumns(round, [one]))];
  const onceRefused = unsteadiness.requests?.[0];
  if (onceRefused === undefined) return paths.map((path) => ({ path, reason: 'unsteady' }));
  // A rate limit in memory has no column.
  const remembered = paths.length > 0 ? paths : [`reply of ${onceRefused.operation}`];
  return remembered.map((path) => ({ path, reason: 'memory' }));
}

/** Gives each path the first of its reasons. `compared` has the paths whose changes some scenario compares. */
function mergePaths(found: readonly PreviewedPath[], compared: ReadonlySet<string>): PreviewedPath[] {
  const byReason = (a: PreviewedPath, b: PreviewedPath) => REASONS.indexOf(a.reason) - REASONS.indexOf(b.reason);
  const merged = Array.from(Map.groupBy(found, ({ path }) => path).values(), (same): PreviewedPath => {
    const [{ path, reason, library }] = same.toSorted(byReason);
    // The reason `read` means that read requests change this path. `operations` names them.
    if (reason !== 'read') return { path, reason, ...(library && { library }) };
    const operations = [...new Set(same.flatMap((one) => one.operations ?? []))].sort();
    return { path, reason, operations, ...(compared.has(path) && { isSometimesCompared: true }) };
  });
  return merged.sort((a, b) => byReason(a, b) || (a.path < b.path ? -1 : 1));
}
