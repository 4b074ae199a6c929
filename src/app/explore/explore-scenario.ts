import { withInvariantsCheck } from '../../../checkers/core/run-checkers.js';
import { CHECKERS } from '../../../checkers/registry.js';
import type { Exploration, ExploreOptions } from '../../explore/exploration.js';
import { listViolatedRules } from '../../explore/tally.js';
import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { ownCheckersOf } from '../../run/open-system.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { type AppContext, withMinorProgress } from '../context.js';
import { EXIT } from '../exit-code.js';
import type { RunRequest } from '../options/run-request.js';
import { type PlannedRun, planRuns } from '../run/plan-runs.js';
import { rerunArguments, runAndReport } from '../run/run-one.js';
import { UsageError, unknownValueError } from '../usage-error.js';
import { fileSystemErrorMessage } from '../write-errors.js';
import { concludeExploration, exitCodeOfExploration } from './exploration-outcome.js';
import type { ExploreReport } from './explore-report.js';
import { type SearchResult, type SeedSearch, searchSeeds } from './search-seeds.js';
import { selectSeeds } from './seed-selection.js';
import { chooseRuleToShrink, type ShrinkObserver, shrinkFailure } from './shrink-failures.js';

export interface ExploreHooks extends ShrinkObserver {
  search?: SeedSearch | undefined;
  /** Receives each failing run whose history is kept. */
  onSaved?(report: Report, history: History | undefined): void;
  /** Receives the results before they are shrunk, which takes long and may be interrupted. */
  onExplored?(report: ExploreReport): void;
}

export interface ExploredScenario {
  report: ExploreReport;
  code: number;
  /** An error to throw once the report has been shown. An exploration may take hours, so it must not lose the results. */
  error: unknown;
}

/**
 * Runs a scenario on many seeds, saves the first failing runs, and shrinks them if the request says so. It simulates,
 * unless the request names a broker. Throws UsageError or ScenarioError before any seed runs.
 */
export async function exploreScenario(
  given: Scenario,
  request: RunRequest,
  context: AppContext,
  hooks: ExploreHooks = {},
): Promise<ExploredScenario> {
  const planned = planExploration(given, request, context);
  const { scenario, hostChoice } = planned;
  const histories = new Map<number, string>();
  const onSaved = (report: Report, history: History | undefined): void => {
    if (report.history !== undefined) histories.set(report.seed, report.history);
    hooks.onSaved?.(report, history);
  };
  const searchHere = (seeds: ExploreOptions) => searchSeeds(planned, seeds, request, context, onSaved);
  const { exploration, shard, saveRemoteHistories }: SearchResult = hooks.search
    ? await hooks.search(planned, searchHere)
    : { exploration: await searchHere(selectSeeds(request, hostChoice).options) };
  // The file is written first, so that it survives a second interrupt or a CI timeout during the steps below.
  let error = await catchWriteError(async () => shard?.write());
  const { stop } = exploration;
  const outcome = concludeExploration(scenario, exploration, shard);
  const hasRemoteHistories = saveRemoteHistories !== undefined;
  const report: ExploreReport = {
    ...{ scenario, hostChoice, flags: request.flags, program: context.program },
    ...{ exploration, outcome, histories, hasRemoteHistories, shrunk: [], shard },
  };
  const isRepeatable =
    hostChoice.kind === 'sim' && !hasRemoteHistories && !exploration.interrupted && stop?.reason !== 'nondeterministic';
  const rules = request.shrink === true && isRepeatable ? rulesToShrink(scenario, exploration, request) : undefined;
  if (rules?.length === 0 && exitCodeOfExploration(exploration, outcome) !== EXIT.asExpected && stop === undefined)
    report.notShrunk = whyNotShrunk(exploration);

  if (isRepeatable) error ??= await catchWriteError(() => saveFailingRuns(report, request, context, onSaved));
  error ??= await catchWriteError(async () => {
    for (const [seed, path] of saveRemoteHistories?.() ?? []) histories.set(seed, path);
  });
  hooks.onExplored?.(report);
  error ??= await catchWriteError(async () => {
    for (const rule of exploration.interrupted ? [] : (rules ?? [])) {
      const failures = repeatableSeeds(exploration, exploration.tally.rules[rule]).map((seed) =>
        withSeed(scenario, seed),
      );
      report.shrunk.push(await shrinkFailure(failures, rule, request, context, hooks));
    }
  });
  if (stop?.reason === 'not-simulable')
    error ??= new UsageError(
      (nameOf) => `${stop.message}\nAn exploration runs in real time only with ${nameOf('--nats')}.`,
    );
  return { report, code: exitCodeOfExploration(exploration, outcome), error };
}

function planExploration(scenario: Scenario, request: RunRequest, context: AppContext): PlannedRun {
  const sim = request.nats === undefined;
  if (sim && scenario.host === 'nats')
    throw new UsageError(
      (nameOf) =>
        `${scenario.file} sets host: nats, so it cannot be simulated. Add ${nameOf('--nats')} to explore on brokers.`,
    );
  const [planned] = planRuns([scenario], { ...request, sim }, context, { mayWriteNothing: true });
  validateShrinking(scenario, request);
  return planned;
}

function validateShrinking({ checks, definition }: Scenario, { shrink, rules, shrinkTimeout, nats }: RunRequest): void {
  if (shrink !== true) {
    if (rules !== undefined)
      throw new UsageError(
        (nameOf) => `${nameOf('--rule')} selects what to shrink, so it requires ${nameOf('--shrink')}.`,
      );
    if (shrinkTimeout !== undefined)
      throw new UsageError((nameOf) => `${nameOf('--shrink-timeout')} requires ${nameOf('--shrink')}.`);
    return;
  }
  if (nats !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--shrink')} cannot be combined with ${nameOf('--nats')}, because a run on a broker cannot be repeated exactly.`,
    );
  const checkerOf = (name: string) => ownCheckersOf(definition).get(name) ?? CHECKERS[name]!;
  const knownRules = withInvariantsCheck(checks).flatMap(({ name }) =>
    Object.keys(checkerOf(name).rules).map((rule) => `${name}/${rule}`),
  );
  const unknownRule = rules?.find((rule) => !knownRules.includes(rule));
  if (unknownRule !== undefined)
    throw unknownValueError(
      'rule',
      unknownRule,
      knownRules,
      (nameOf) => ` Put the scenario before ${nameOf('--rule')}.`,
    );
}

/** Returns the rules given with `--rule`, or else the first one in the report. */
function rulesToShrink(scenario: Scenario, { tally }: Exploration, { rules }: RunRequest): readonly string[] {
  const rule = chooseRuleToShrink(scenario, listViolatedRules(tally));
  return rules ?? (rule === undefined ? [] : [rule]);
}

function whyNotShrunk({ tally }: Exploration): string {
  const isUnmet = Object.keys(tally.unmet).length > 0;
  return `no check found a violation${isUnmet ? '; unmet expectations about steps, final states and targets cannot be shrunk' : ''}`;
}

/** Returns the seeds of a finding, except one that hangs: every repetition would wait for the timeout again. */
function repeatableSeeds({ stop }: Exploration, finding: { seeds: number[] } | undefined): number[] {
  return (finding?.seeds ?? []).filter((seed) => seed !== stop?.seed);
}

/** Reruns the first failing seeds to save their histories and output. Marks the exploration if it is interrupted. */
async function saveFailingRuns(
  { scenario, hostChoice, exploration }: ExploreReport,
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
): Promise<void> {
  const { rules, unmet } = exploration.tally;
  const findings = [...Object.values(rules), ...Object.values(unmet)];
  for (const seed of new Set(findings.flatMap((finding) => repeatableSeeds(exploration, finding)))) {
    const failing = { scenario: withSeed(scenario, seed), hostChoice };
    const again = rerunArguments(failing, request);
    const { report, result, interrupted } = await runAndReport(failing, again, request, withMinorProgress(context));
    exploration.interrupted = interrupted;
    if (interrupted) return;
    onSaved(report, result.log);
  }
}

/** Returns a file system error instead of throwing it. */
async function catchWriteError(work: () => Promise<void>): Promise<unknown> {
  try {
    return await work();
  } catch (error) {
    if (fileSystemErrorMessage(error) === undefined) throw error;
    return error;
  }
}
