import { dirname, join } from 'node:path';
import { parseFindingId, ruleOfFinding, selectsFinding } from '../../../checkers/core/finding-id.js';
import { withInvariantsCheck } from '../../../checkers/core/run-checkers.js';
import { CHECKERS } from '../../../checkers/registry.js';
import type { Exploration, ExploreOptions } from '../../engine/explore/exploration.js';
import { scenarioOfSeed } from '../../engine/explore/scenario-source.js';
import { listViolatedRules } from '../../engine/explore/tally.js';
import { withoutHungSeed } from '../../engine/explore/try-seeds.js';
import { searchHostOf } from '../../engine/run/host-traits.js';
import { ownCheckersOf } from '../../engine/run/open-system.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { isAutomaticSimulator } from '../../engine/scenario/simulator-choice.js';
import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { whyNativeLinkUnavailable } from '../../runtime/hosts/sim/native/build.js';
import { LinkLimitError } from '../../runtime/hosts/sim/not-simulable-error.js';
import { didYouMean } from '../../support/did-you-mean.js';
import { type AppContext, withMinorProgress } from '../context.js';
import { EXIT } from '../exit-code.js';
import { asPathArgument } from '../options/command-line.js';
import { flagOfOption, SETUP_OPTIONS } from '../options/option-table.js';
import type { RunRequest } from '../options/run-request.js';
import { ensureDirectoryWritable, writeOutputFile } from '../reports/output-paths.js';
import { probeLanguageLinks, withNativeFallback } from '../run/native-fallback.js';
import { type PlannedRun, planRuns } from '../run/plan-runs.js';
import { rerunArguments, runAndReport } from '../run/run-one.js';
import { formatScenarioFor, saveScenarioDocument } from '../scenario-files.js';
import { UsageError, unknownValueError } from '../usage-error.js';
import { fileSystemErrorMessage } from '../write-errors.js';
import { concludeExploration, exitCodeOfExploration } from './exploration-outcome.js';
import { type ExploreReport, listReportedFindings } from './explore-report.js';
import { findFailureNeeds, type SingleNodePlanner } from './failure-needs.js';
import { keepUnshrunkFailures } from './keep-failure.js';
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
  const misplaced = SETUP_OPTIONS.find((name) => request[name] !== undefined);
  if (misplaced !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf(flagOfOption(misplaced))} applies only to generated scenarios, but ${given.file} is a scenario. Edit it, or explore a system.`,
    );
  const completed = request.saveFailures === undefined ? request : { ...request, shrink: request.shrink ?? true };
  function explore(chosen: RunRequest): Promise<ExploredScenario> {
    const planned = planExploration(given, chosen, context);
    // All shards, and the command that merges them, must choose the same simulator.
    if (hooks.search !== undefined && planned.hostChoice.kind === 'sim') probeLanguageLinks(planned.scenario);
    return explorePlanned(planned, chosen, context, hooks);
  }
  return withNativeFallback(completed, context, explore, given);
}

/**
 * Explores a scenario or a generator whose programs and host have been chosen. The search of a system passes
 * `planSingleNode`, and its failures are then rerun to find what they need. Throws LinkLimitError if the search must
 * start again in the native simulator.
 */
export async function explorePlanned(
  planned: PlannedSearch,
  request: RunRequest,
  context: AppContext,
  hooks: ExploreHooks,
  planSingleNode?: SingleNodePlanner,
): Promise<ExploredScenario> {
  const { scenario, hostChoice } = planned;
  const histories = new Map<number, string>();
  const savedRuns = new Map<number, Report>();
  const onSaved = (report: Report, history: History | undefined): void => {
    if (report.history !== undefined) histories.set(report.seed, report.history);
    savedRuns.set(report.seed, report);
    hooks.onSaved?.(report, history);
  };
  const searchHere = (seeds: ExploreOptions) => searchSeeds(planned, seeds, request, context, onSaved);
  const { exploration, shard, saveRemoteHistories }: SearchResult = hooks.search
    ? await hooks.search(planned, request, searchHere)
    : { exploration: await searchHere(selectSeeds(request, hostChoice).options) };
  // The file is written first, so that it survives a second interrupt or a CI timeout during the steps below.
  let error = await catchWriteError(async () => shard?.write());
  const { stop } = exploration;
  if (stop?.reason === 'not-simulable' && stop.linkLimit !== undefined && isAutomaticSimulator(scenario)) {
    const obstacle = shard === undefined ? whyNativeLinkUnavailable() : 'Or pass --simulator native to every shard.';
    if (obstacle === undefined) throw new LinkLimitError(stop.message, stop.linkLimit);
    stop.message += `\n${obstacle}`;
  }
  const outcome = concludeExploration(scenario, exploration, shard);
  const hasRemoteHistories = saveRemoteHistories !== undefined;
  const report: ExploreReport = {
    ...{ scenario, hostChoice, flags: request.flags, program: context.program },
    ...{ exploration, outcome, histories, savedRuns, scenarioFiles: new Map(), hasRemoteHistories, shrunk: [], shard },
  };
  const isRepeatable =
    hostChoice.kind === 'sim' && !hasRemoteHistories && !exploration.interrupted && stop?.reason !== 'nondeterministic';
  const rules = request.shrink === true && isRepeatable ? rulesToShrink(scenario, exploration, request) : undefined;
  const isUnexplained =
    exitCodeOfExploration(exploration, outcome) !== EXIT.asExpected && (stop?.reason ?? 'failure') === 'failure';
  if (rules?.length === 0 && isUnexplained && request.flags.shrink === true)
    report.notShrunk = whyNotShrunk(exploration);

  if (isRepeatable) error ??= await catchWriteError(() => saveFailingRuns(report, request, context, onSaved));
  error ??= await catchWriteError(async () => {
    for (const [seed, path] of saveRemoteHistories?.() ?? []) histories.set(seed, path);
  });
  error ??= await catchWriteError(async () => saveRemainingScenarios(report, request.out));
  hooks.onExplored?.(report);
  error ??= await catchWriteError(async () => {
    for (const rule of exploration.interrupted ? [] : (rules ?? [])) {
      suggestInvariant(rule, exploration, context);
      const failures = withoutHungSeed(exploration.tally.rules[rule]?.seeds ?? [], stop).map((seed) =>
        scenarioOfSeed(scenario, seed),
      );
      const file = await shrinkFailure(failures, rule, request, context, hooks);
      report.shrunk.push(file);
      exploration.interrupted = 'interrupted' in file;
      if (exploration.interrupted) return;
    }
  });
  if (request.saveFailures !== undefined && !exploration.interrupted) {
    const keepable = isRepeatable ? rulesToShrink(scenario, exploration, request) : [];
    error ??= await catchWriteError(() => keepUnshrunkFailures(report, keepable, request, context));
  }
  if (planSingleNode !== undefined && isRepeatable && isUnexplained && !exploration.interrupted)
    await context.interruptible(async (signal) => {
      report.needs = await findFailureNeeds(
        report,
        rulesToShrink(scenario, exploration, request),
        planSingleNode,
        signal,
      );
      exploration.interrupted = signal.aborted;
    });
  if (stop?.reason === 'not-simulable')
    error ??= new UsageError((nameOf) =>
      stop.runsInRealTime === false || scenario.members !== undefined
        ? stop.message
        : `${stop.message}\nAn exploration runs in real time only with ${nameOf('--nats')}.`,
    );
  return { report, code: exitCodeOfExploration(exploration, outcome), error };
}

/** Applies the request to a scenario, and chooses its host. Throws UsageError or ScenarioError. */
export function planExploration(scenario: Scenario, request: RunRequest, context: AppContext): PlannedRun {
  const { repeatsRuns } = searchHostOf(scenario.definition, request.sim === true || scenario.host === 'sim');
  if (request.saveFailures !== undefined) {
    if (!repeatsRuns || request.nats !== undefined)
      throw new UsageError(
        (nameOf) =>
          `a run in real time cannot be repeated exactly, so it cannot be kept as a test. Remove ${nameOf('--save-failures')}.`,
      );
    ensureDirectoryWritable(request.saveFailures, '--save-failures');
  }
  if (!repeatsRuns && request.shrink === true)
    throw new UsageError(
      (nameOf) =>
        `a run of real servers cannot be repeated exactly, so it cannot be shrunk. Remove ${nameOf('--shrink')}, or add ${nameOf('--sim')}.`,
    );
  const sim = request.sim === true || (request.nats === undefined && repeatsRuns);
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
      throw new UsageError((nameOf) =>
        shrink === false
          ? `${nameOf('--shrink-timeout')} has no effect, because shrinking is turned off. Remove one of the two.`
          : `${nameOf('--shrink-timeout')} requires ${nameOf('--shrink')}.`,
      );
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
  const unknownRule = rules?.find((rule) => !knownRules.includes(ruleOfFinding(rule)));
  if (unknownRule !== undefined)
    throw unknownValueError(
      'rule',
      unknownRule,
      knownRules,
      (nameOf) => ` Put the scenario before ${nameOf('--rule')}.`,
    );
}

/** Each invariant may take the whole timeout. */
const MAX_SHRUNK_INVARIANTS = 5;

/** Returns the findings that `--rule` selects, or else the invariants, or else the first rule in the report. */
function rulesToShrink(scenario: Scenario, { tally }: Exploration, { rules }: RunRequest): readonly string[] {
  const violated = listViolatedRules(tally);
  const invariants = violated.filter((id) => id !== ruleOfFinding(id));
  if (rules !== undefined)
    return rules.flatMap((rule) => {
      const selected = invariants.filter((id) => selectsFinding(rule, id));
      return selected.length > 0 ? selected : rule;
    });
  if (invariants.length > 0) return invariants.slice(0, MAX_SHRUNK_INVARIANTS);
  const rule = chooseRuleToShrink(scenario, violated);
  return rule === undefined ? [] : [rule];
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

/**
 * Reruns the first failing seeds to save their histories and output, and a generated scenario beside them. Marks the
 * exploration if it is interrupted.
 */
async function saveFailingRuns(
  { scenario, hostChoice, exploration, scenarioFiles }: ExploreReport,
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
): Promise<void> {
  const { rules, unmet } = exploration.tally;
  const findings = [...Object.values(rules), ...Object.values(unmet)];
  for (const seed of new Set(findings.flatMap(({ seeds }) => withoutHungSeed(seeds, exploration.stop)))) {
    const failing = { scenario: scenarioOfSeed(scenario, seed), hostChoice };
    const again = rerunArguments(failing, request);
    function amendReport(report: Report): Report {
      if (scenario.generator === undefined || report.history === undefined) return report;
      const file = join(dirname(report.history), 'scenario.yaml');
      writeOutputFile('--out', file, formatScenarioFor(failing.scenario, dirname(file)));
      scenarioFiles.set(seed, file);
      return { ...report, file, again: rerunArguments(failing, request, [asPathArgument(file)]) };
    }
    const { report, result, interrupted } = await runAndReport(failing, again, request, withMinorProgress(context), {
      amendReport,
      isConfirmed: true,
    });
    exploration.interrupted = interrupted;
    if (interrupted) return;
    onSaved(report, result.log);
  }
}

/** The report gives a command for each listed seed, so a generated scenario needs a file even if it has no history. */
function saveRemainingScenarios({ scenario, exploration, scenarioFiles }: ExploreReport, out: string): void {
  if (scenario.generator === undefined) return;
  const { tally, stop } = exploration;
  const listed = listReportedFindings(tally).flatMap(({ seeds }) => seeds);
  for (const seed of stop === undefined ? listed : [...listed, stop.seed])
    if (!scenarioFiles.has(seed))
      scenarioFiles.set(seed, saveScenarioDocument(scenarioOfSeed(scenario, seed), out, `seed-${seed}`));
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
