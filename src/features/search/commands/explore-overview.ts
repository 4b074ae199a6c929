import { isDeath, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import type { PageAdder } from '../../../app/reports/html-file.js';
import { nodeLogsOfRun } from '../../../app/reports/node-logs.js';
import { describeHostChoice } from '../../../app/run/host-choice.js';
import { buildRunReport } from '../../../app/run/run-report.js';
import { createOverviewEntry, type OverviewEntry, type OverviewRow } from '../../../report/html/overview-entry.js';
import type { Overview, OverviewGroup } from '../../../report/html/overview-groups.js';
import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { Exploration } from '../explore/exploration.js';
import type { ExplorationOutcome } from '../explore/search-obligations.js';
import { listViolatedRules, type SeedFinding } from '../explore/tally.js';
import { renderBehaviourChart } from '../session/behaviour-chart.js';
import {
  type ExploreReport,
  formatExploreCoverage,
  formatExploreTitle,
  formatExploreWarnings,
  formatOtherMessages,
  formatSeedsNotRun,
  listUndecided,
  rerunRangeCommand,
  rerunSeedCommand,
  sortByRunCount,
} from '../session/explore-report.js';
import { formatKnownFailures } from '../session/known-failures.js';
import { formatSearchProgress } from '../session/search-progress.js';
import { formatShrunkFile, shrunkRunArguments } from '../session/shrink-report.js';
import type { ShrunkFile } from '../shrink/scenario-file.js';

const HEADLINE_KINDS: Record<ExplorationOutcome['kind'], Overview['kind']> = {
  'as expected': 'pass',
  'not as expected': 'fail',
  undecided: 'unknown',
  broken: 'broken',
  deferred: 'unknown',
};

/** Links to a run's page, and to the violation of `rule` on it if that is not the headline. */
function linkToRule(run: OverviewEntry | undefined, rule = ''): string | undefined {
  const number = run?.rule === rule ? undefined : run?.numbers.get(rule);
  return run?.link === undefined || number === undefined ? run?.link : `${run.link}#v${number}`;
}

/** Plots the behaviours of a search, unless it had only one seed or recorded none. */
function renderProgress({ behaviours, ran, tally }: Exploration): string | undefined {
  if (tally.runs < 2 || behaviours.firstSeeds.size === 0) return undefined;
  const positionOf = (seed: number) =>
    ran.reduce((earlier, { first, count }) => earlier + Math.min(Math.max(seed - first, 0), count), 0);
  return renderBehaviourChart({
    seeds: tally.runs,
    firstSeen: [...behaviours.firstSeeds.values()].map(positionOf),
    weight: 2 ** behaviours.level,
    failures: listViolatedRules(tally).map((rule) => ({ label: rule, seed: positionOf(tally.rules[rule]!.seeds[0]!) })),
  });
}

/** Writes the page of a shrunk run, and returns the row that leads to it. */
function buildShrunkRow(
  { rule, path, shrunk }: Extract<ShrunkFile, { path: string }>,
  { flags, program, hostChoice }: ExploreReport,
  addPage: PageAdder,
): OverviewRow {
  const { run } = shrunk.evidence;
  const report = buildRunReport(
    run,
    describeHostChoice(hostChoice, run.scenario),
    shrunkRunArguments(path, flags),
    program,
  );
  const entry = {
    ...createOverviewEntry(report),
    link: addPage(report, run.log!, nodeLogsOfRun(run, run.log!), run.traffic),
  };
  return {
    title: entry.title,
    origin: 'shrunk',
    sentence: shrunk.summary,
    rerun: entry.rerun,
    link: linkToRule(entry, rule),
  };
}

/** Arranges an exploration for `--html`. Each finding lists its first seeds. `saved` are the runs that were kept. */
export function buildExploreOverview(
  report: ExploreReport,
  saved: readonly OverviewEntry[],
  addPage: PageAdder,
): Overview {
  const { scenario, exploration, outcome } = report;
  const { tally, interrupted, ran, durationMs } = exploration;
  const expectedRules: readonly string[] = 'fail' in scenario.expect ? scenario.expect.fail : [];
  const expectsUnknown = 'verdict' in scenario.expect && scenario.expect.verdict === 'unknown';

  function toGroup(kind: OverviewGroup['kind'], cause: string | undefined, finding: SeedFinding): OverviewGroup {
    const rows = finding.seeds.map((seed, index): OverviewRow => {
      const run = saved.find((entry) => entry.seed === seed);
      const ownSentence = kind === 'fail' ? run?.summaries.get(cause!) : run?.sentence;
      return {
        title: `seed ${seed}`,
        origin: '',
        // The tally has the summary of only the first seed.
        sentence: index === 0 ? finding.summary : (ownSentence ?? ''),
        rerun: rerunSeedCommand(report, seed),
        otherRules: [...(run?.summaries.keys() ?? [])].filter((rule) => rule !== cause),
        link: linkToRule(run, cause),
        details: run?.details,
      };
    });
    const note = finding.runs > rows.length ? `Only the first ${rows.length} seeds are listed.` : undefined;
    const asExpected =
      kind === 'unknown' ? expectsUnknown : kind === 'fail' && expectedRules.includes(ruleOfFinding(cause!));
    const file = report.shrunk.find(({ rule }) => rule === cause);
    const shrunk = file && formatShrunkFile(file, report.flags, report.program, { ...PLAIN_LAYOUT, isVerbose: true });
    if (file !== undefined && 'shrunk' in file) rows.unshift(buildShrunkRow(file, report, addPage));
    return { kind, cause, count: pluralize(finding.runs, 'seed'), asExpected, rows, shrunk, note };
  }

  // A node that dies at its start both violates a rule and breaks the run. Such seeds are listed once, under the rule.
  const startDeaths = Object.values(tally.broken).filter(({ diedAtStart }) => diedAtStart === true);
  const startDeathRuns = startDeaths.reduce((total, { runs }) => total + runs, 0);
  const deathRuns = Object.entries(tally.rules).reduce((total, [id, { runs }]) => total + (isDeath(id) ? runs : 0), 0);
  const listedAsDeaths = new Set(deathRuns === startDeathRuns ? startDeaths : []);
  const groups = [
    ...listViolatedRules(tally).map((rule) => toGroup('fail', rule, tally.rules[rule]!)),
    ...sortByRunCount(tally.unmet).map(([where, finding]) => toGroup('missed', `at ${where}`, finding)),
    ...listUndecided(tally).map(([reason, finding]) => toGroup('unknown', reason, finding)),
    ...sortByRunCount(tally.broken)
      .filter(([, finding]) => !listedAsDeaths.has(finding))
      .map(([, finding]) => toGroup('broken', undefined, finding)),
  ].sort((a, b) => Number(a.asExpected) - Number(b.asExpected));
  const worst = groups.find(({ asExpected, rows }) => !asExpected && rows[0]?.origin === 'shrunk') ?? groups[0];
  const needsFix = worst?.asExpected === false && outcome.kind !== 'as expected';
  return {
    kind: interrupted ? 'unknown' : HEADLINE_KINDS[outcome.kind],
    headline: interrupted ? 'INTERRUPTED' : outcome.kind.toUpperCase(),
    subject: formatExploreTitle(report),
    notes: [
      interrupted ? `stopped after ${pluralize(tally.runs, 'seed')}` : outcome.because,
      ...(listedAsDeaths.size === 0
        ? []
        : [`${pluralize(startDeathRuns, 'run')} could not start, because a node exited before replying to init.`]),
      formatExploreTitle(report),
      `Covered ${formatExploreCoverage({ scenario, exploration })}`,
      ...[...formatSearchProgress(exploration, scenario), ...formatKnownFailures(report.review, tally)].map(
        ([label, text]) => `${label[0]!.toUpperCase()}${label.slice(1)}: ${text}`,
      ),
      ...listViolatedRules(tally)
        .flatMap((rule) => formatOtherMessages(rule, tally.rules[rule]!))
        .map((text) => `Also: ${text}`),
      ...formatSeedsNotRun(exploration).map((text) => `Not run: ${text}`),
      ...(durationMs === undefined ? [] : ran).map((range) => `Rerun: ${rerunRangeCommand(report, range)}`),
      ...formatExploreWarnings(exploration).map((warning) => `Note: ${warning}`),
    ],
    fix: needsFix ? { cause: worst.cause, row: worst.rows[0], text: worst.shrunk } : undefined,
    chart: renderProgress(exploration),
    groups: groups.map((group) => (needsFix && group === worst ? { ...group, shrunk: undefined } : group)),
  };
}
