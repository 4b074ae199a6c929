import { parseFindingId, ruleOfFinding, selectsFinding } from '../../../../checkers/base/finding-id.js';
import { type AppContext, withSignal } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import { flagOfOption } from '../../../app/options/option-table.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { probeLanguageLinks, withNativeFallback } from '../../../app/run/launcher-fallback.js';
import { UsageError } from '../../../app/usage-error.js';
import { fileSystemErrorMessage } from '../../../app/write-errors.js';
import type { History } from '../../../history/history.js';
import { LinkLimitError } from '../../../hosts/sim/not-simulable-error.js';
import type { Report } from '../../../report/report.js';
import { isSimulatedByDefault } from '../../../run/host-traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../../scenario/simulator-choice.js';
import { didYouMean } from '../../../support/text/did-you-mean.js';
import { whyNativeLinkUnavailable } from '../../simulators/native/build.js';
import type { Exploration, ExploreOptions } from '../explore/exploration.js';
import { scenarioOfSeed } from '../explore/scenario-source.js';
import { listViolatedRules } from '../explore/tally.js';
import { withoutHungSeed } from '../explore/try-seeds.js';
import { SETUP_OPTIONS } from '../options.js';
import { concludeExploration, exitCodeOfExploration } from './exploration-outcome.js';
import type { ExploreReport } from './explore-report.js';
import { keepUnshrunkFailures } from './keep-failure.js';
import { findKeptFile, reviewKeptFailures, savesToKnownFolder, withKnownFailures } from './known-failures.js';
import { planExploration } from './plan-exploration.js';
import { createProvisionalFiles, type ProvisionalFiles } from './provisional-files.js';
import { createFailingRunSaver, type FailingRunSaver, saveRemainingScenarios } from './save-failing-runs.js';
import { type PlannedSearch, type SearchResult, type SeedSearch, searchSeeds } from './search-seeds.js';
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
  const misplaced = SETUP_OPTIONS.find((name) => name !== 'mutant' && name !== 'config' && request[name] !== undefined);
  if (misplaced !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf(flagOfOption(misplaced))} applies only to generated scenarios, but ${given.file} is a scenario. Edit it, or explore a system.`,
    );
  const completed = request.saveFailures === undefined ? request : { ...request, shrink: request.shrink ?? true };
  async function explore(chosen: RunRequest): Promise<ExploredScenario> {
    const planned = planExploration(given, chosen, context, hooks.search !== undefined);
    // All shards, and the command that merges them, must choose the same simulator.
    if (hooks.search !== undefined && planned.hostChoice.kind === 'sim') probeLanguageLinks(planned.scenario);
    return explorePlanned(await withKnownFailures(planned, chosen, context), chosen, context, hooks);
  }
  return withNativeFallback(completed, context, explore, given);
}

/** Reruns the first failure of each rule, and returns by rule what it needs. */
export type NeedsFinder = (
  report: ExploreReport,
  rules: readonly string[],
  signal: AbortSignal,
) => Promise<ExploreReport['needs']>;

/**
 * Explores a scenario or a generator whose programs and host have been chosen: searches, saves the failures, shrinks them,
 * and explains them with `findNeeds`. Throws LinkLimitError if the search must start again in the native simulator.
 */
export async function explorePlanned(
  planned: PlannedSearch,
  request: RunRequest,
  context: AppContext,
  hooks: ExploreHooks,
  findNeeds?: NeedsFinder,
): Promise<ExploredScenario> {
  const searching = planned.review?.interrupted ? withSignal(context, AbortSignal.abort()) : context;
  const provisional = createProvisionalFiles(request);
  const saver = createFailingRunSaver(planned, request, context, provisional);
  const searched = await search(planned, request, searching, hooks, saver).catch((error) => {
    // The search starts again in another simulator. After any other error, the files are all that is left of it.
    if (error instanceof LinkLimitError) {
      saver.discardUnlisted();
      provisional.releaseAll();
    }
    throw error;
  });
  const { report, onSaved, saveRemoteHistories } = searched;
  const { hostChoice, exploration, outcome, hasRemoteHistories } = report;
  const { stop } = exploration;
  const isReproducible = hostChoice.kind === 'sim' && !hasRemoteHistories && stop?.reason !== 'nondeterministic';
  if (isReproducible && !exploration.interrupted) await markAlreadyKept(report, request, context, provisional);
  const isRepeatable = isReproducible && !exploration.interrupted;
  const rules = isRepeatable ? rulesToShrink(report, request) : [];
  const hasFailure =
    isRepeatable &&
    exitCodeOfExploration(exploration, outcome) !== EXIT.asExpected &&
    (stop?.reason ?? 'failure') === 'failure';
  if (hasFailure && rules.length === 0 && request.flags.shrink === true) report.notShrunk = whyNotShrunk(exploration);

  let { error } = searched;
  error ??= await catchWriteError(async () => {
    if (isReproducible) await saver.finish(report, onSaved);
    saver.discardUnlisted();
    for (const [seed, path] of saveRemoteHistories?.() ?? []) report.histories.set(seed, path);
    saveRemainingScenarios(report, request.out);
  });
  hooks.onExplored?.(report);
  error ??= await catchWriteError(async () => {
    if (request.shrink === true) await shrinkRules(report, rules, request, context, hooks, provisional.release);
    if (request.saveFailures !== undefined && !exploration.interrupted)
      await keepUnshrunkFailures(report, rules, request, context, provisional.release);
  });
  if (!isReproducible || (error === undefined && !exploration.interrupted)) provisional.releaseAll();
  for (const [finding, path] of provisional.paths)
    context.onNotice(`Note: ${ruleOfFinding(finding)} is kept in ${path} without shrinking.`);
  if (findNeeds !== undefined && hasFailure && !exploration.interrupted) {
    const progress = context.openProgress({ isMinor: true });
    progress.show('rerunning', 'finding out which faults the failure needs');
    await context
      .interruptible(async (signal) => {
        report.needs = await findNeeds(report, rules, signal);
        exploration.interrupted = signal.aborted;
      })
      .finally(progress.clear);
  }
  error ??= notSimulableErrorOf(report);
  return { report, code: exitCodeOfExploration(exploration, outcome), error };
}

/** Runs the seeds. `onSaved` adds a saved run to the report, and `error` is from writing the result of a shard. */
async function search(
  planned: PlannedSearch,
  request: RunRequest,
  context: AppContext,
  hooks: ExploreHooks,
  saver: FailingRunSaver,
) {
  const { scenario, hostChoice, review } = planned;
  const histories = new Map<number, string>();
  const savedRuns = new Map<number, Report>();
  const onSaved = (report: Report, history: History | undefined): void => {
    if (report.history !== undefined) histories.set(report.seed, report.history);
    savedRuns.set(report.seed, report);
    hooks.onSaved?.(report, history);
  };
  const searchHere = (seeds: ExploreOptions) => searchSeeds(planned, seeds, request, context, onSaved, saver);
  const { exploration, shard, saveRemoteHistories }: SearchResult = hooks.search
    ? await hooks.search(planned, request, searchHere)
    : { exploration: await searchHere(selectSeeds(request, hostChoice).options) };
  // The file is written first, so that it survives a second interrupt or a CI timeout during the later steps.
  const error = await catchWriteError(async () => shard?.write());
  const { stop } = exploration;
  if (stop?.reason === 'not-simulable' && stop.linkLimit !== undefined && isAutomaticSimulator(scenario)) {
    const obstacle = shard === undefined ? whyNativeLinkUnavailable() : 'Or pass --simulator native to every shard.';
    if (obstacle === undefined) throw new LinkLimitError(stop.message, stop.linkLimit);
    stop.message += `\n${obstacle}`;
  }
  const outcome = concludeExploration(scenario, exploration, shard);
  const hasRemoteHistories = saveRemoteHistories !== undefined;
  const report: ExploreReport = {
    ...{ scenario, hostChoice, review, flags: request.flags, program: context.program },
    ...{ exploration, outcome, histories, savedRuns, scenarioFiles: new Map(), hasRemoteHistories, shrunk: [], shard },
  };
  return { report, onSaved, saveRemoteHistories, error };
}

/** Notes the findings that a file in the folder of `--save-failures` already shows. */
async function markAlreadyKept(
  report: ExploreReport,
  request: RunRequest,
  context: AppContext,
  provisional: ProvisionalFiles,
): Promise<void> {
  const { saveFailures: folder } = request;
  if (folder === undefined) return;
  const findings = listViolatedRules(report.exploration.tally);
  const review = savesToKnownFolder(request)
    ? report.review!
    : await reviewKeptFailures(report.scenario, folder, request, context, findings, [...provisional.paths.values()]);
  report.exploration.interrupted = review.interrupted;
  report.alreadyKept = new Map();
  for (const finding of findings) {
    const file = findKeptFile(review, finding);
    if (file === undefined) continue;
    report.alreadyKept.set(finding, file);
    provisional.release(finding);
    context.onNotice(
      `Note: ${file} still fails in the same way, so no second file is kept. To search past it, add --known ${folder}.`,
    );
  }
}

/** Shrinks a failure of each rule, and adds it to the report. Marks the exploration if it is interrupted. */
async function shrinkRules(
  { scenario, exploration, shrunk, alreadyKept }: ExploreReport,
  rules: readonly string[],
  request: RunRequest,
  context: AppContext,
  observer: ShrinkObserver,
  onKept: (rule: string) => void,
): Promise<void> {
  for (const rule of rules) {
    if (exploration.interrupted) return;
    suggestInvariant(rule, exploration, context);
    const seeds = withoutHungSeed(exploration.tally.rules[rule]?.seeds ?? [], exploration.stop);
    const failures = seeds.map((seed) => scenarioOfSeed(scenario, seed));
    const kept = alreadyKept?.get(rule);
    const own = kept === undefined ? request : { ...request, saveFailures: undefined };
    const file = await shrinkFailure(failures, rule, own, context, observer, exploration.recordings);
    if ('kept' in file) onKept(rule);
    shrunk.push(kept === undefined || 'problem' in file ? file : { ...file, kept });
    exploration.interrupted = 'interrupted' in file;
  }
}

function notSimulableErrorOf({ scenario, exploration: { stop } }: ExploreReport): UsageError | undefined {
  if (stop?.reason !== 'not-simulable') return undefined;
  const needsNats = stop.runsInRealTime !== false && isSimulatedByDefault(scenario.definition);
  return new UsageError((nameOf) =>
    needsNats ? `${stop.message}\nAn exploration runs in real time only with ${nameOf('--nats')}.` : stop.message,
  );
}

/** Each finding may take the whole timeout. */
const MAX_SHRUNK_FINDINGS = 5;

/**
 * Returns the findings that `--rule` selects, or else those that still need a kept file, or else those with a name, or else the
 * first in the report.
 */
function rulesToShrink(
  { scenario, exploration: { tally }, alreadyKept }: ExploreReport,
  { rules }: RunRequest,
): readonly string[] {
  const violated = listViolatedRules(tally);
  if (rules !== undefined)
    return rules.flatMap((rule) => {
      const selected = violated.filter((id) => selectsFinding(rule, id));
      return selected.length > 0 ? selected : rule;
    });
  const own = violated.filter((id) => chooseRuleToShrink(scenario, [id]) !== undefined);
  const choices = [
    own.filter((id) => alreadyKept?.has(id) === false && !tally.rules[id]!.followsOthers),
    own.filter((id) => id !== ruleOfFinding(id)),
    own.slice(0, 1),
  ];
  return choices.find(({ length }) => length > 0)?.slice(0, MAX_SHRUNK_FINDINGS) ?? [];
}

/** Only the runs reveal the names of invariants, so a misspelled one cannot be rejected before the search. */
function suggestInvariant(rule: string, { tally }: Exploration, context: AppContext): void {
  const { name } = parseFindingId(rule);
  if (name === undefined || Object.hasOwn(tally.rules, rule)) return;
  const violated = listViolatedRules(tally);
  const names = violated.map((id) => parseFindingId(id).name ?? '');
  // The name may be right and its rule wrong.
  const nearest = names.includes(name) ? name : didYouMean(name, names);
  if (nearest !== undefined)
    context.onNotice(`No seed violated ${rule}. Did you mean ${violated[names.indexOf(nearest)]}?`);
}

function whyNotShrunk({ tally }: Exploration): string {
  const isUnmet = Object.keys(tally.unmet).length > 0;
  return `no check found a violation${isUnmet ? '; unmet expectations about steps, final states and targets cannot be shrunk' : ''}`;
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
