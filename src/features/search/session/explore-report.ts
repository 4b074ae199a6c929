import { dirname } from 'node:path';
import { parseFindingId, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { obligationToJson } from '../../../../checkers/base/obligation.js';
import { isMostlyStarved } from '../../../../checkers/verdict/obligations/many-runs.js';
import { asPathArgument, formatCommandLine } from '../../../app/options/command-line.js';
import type { OptionFlags } from '../../../app/options/run-request.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { describeEarlyStop, formatDivergence } from '../../../app/run/early-stop-text.js';
import { describeHostChoice, type HostChoice, hostChoiceFlags } from '../../../app/run/host-choice.js';
import { traitsOf } from '../../../history/traits.js';
import { escapeTerminal, stringifySafely } from '../../../report/escape.js';
import { formatOpenObligations, type Report } from '../../../report/report.js';
import { type TextLayout, wrapOnTerminal, wrapText } from '../../../report/terminal/layout.js';
import { isSimulatedByDefault } from '../../../run/host-traits.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import { VERSION } from '../../../support/package-root.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { splitMessageLines } from '../../../support/text/plain-text.js';
import { formatThousands, pluralize } from '../../../support/text/pluralize.js';
import { WHOLE_PROGRAM_OPTIONS } from '../../courses/options.js';
import { programOf } from '../../courses/program/section.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import type { Exploration } from '../explore/exploration.js';
import { generatesScenarios, type ScenarioSource, scenarioOfSeed } from '../explore/scenario-source.js';
import type { ExplorationOutcome } from '../explore/search-obligations.js';
import { type ExplorationShard, formatSeedRange, type SeedRange } from '../explore/seed-range.js';
import { listViolatedRules, mergedRunsOf, type SeedFinding, type SeedTally } from '../explore/tally.js';
import { SETUP_OPTIONS } from '../options.js';
import type { ShrunkFile } from '../shrink/scenario-file.js';
import type { FailureNeed } from './exploration-progress.js';
import { formatOmittedFaults, omittedFaultsOf } from './fault-choice.js';
import { countKnownRuns, formatKnownFailures, type KeptReview } from './known-failures.js';
import { formatBriefProgress, formatSearchProgress, measureSearchProgress } from './search-progress.js';
import { shrunkFileToJson } from './shrink-report.js';

/** The results of `touchstone explore`. */
export interface ExploreReport {
  /** For a generator, `file` is the argument that names the system. */
  scenario: ScenarioSource;
  hostChoice: HostChoice;
  /** The options as given, for the commands that repeat a run. */
  flags: OptionFlags;
  /** The command that starts Touchstone. */
  program: readonly string[];
  exploration: Exploration;
  outcome: ExplorationOutcome;
  /** The paths of the saved histories, by seed. */
  histories: Map<number, string>;
  /** The reports of the runs that were saved on this machine, by seed. */
  savedRuns: Map<number, Report>;
  /** The paths of the saved generated scenarios, by seed. */
  scenarioFiles: Map<number, string>;
  /** True if the histories come from other machines, so that no output of the nodes lies beside them. */
  hasRemoteHistories: boolean;
  shrunk: ShrunkFile[];
  /** The files of `--known`. */
  review?: KeptReview | undefined;
  /** With `--save-failures`: the earlier files that show some of the findings, by finding. */
  alreadyKept?: Map<string, string>;
  /** What the failures of a system's search passed without, by rule. */
  needs?: Map<string, FailureNeed[]>;
  /** The part of a larger exploration that this one is, and the file with its result. */
  shard?: (ExplorationShard & { file: string }) | undefined;
  /** Why nothing was shrunk, if `--shrink` was given and the result was unexpected. */
  notShrunk?: string | undefined;
}

/** Formats the progress line. */
export function formatExploreProgress({ generator, definition }: ScenarioSource, exploration: Exploration): string {
  const { tally, received, seeds, seconds, durationMs } = exploration;
  const done =
    durationMs === undefined
      ? `${formatThousands(received)} of ${pluralize(seeds, 'seed')}`
      : `${pluralize(received, 'seed')} in ${formatThousands(Math.floor(seconds))} of ${formatThousands(Math.ceil(durationMs / 1000))} s`;
  // Nearly every generated scenario has a delivery order of its own, and the messages between members are not recorded.
  const hasOrders = generator === undefined && traitsOf(definition.spec).recordsPeerMessages;
  const variety = hasOrders ? formatOrders(exploration) : formatBriefProgress(exploration);
  return `${done}, ${formatRate(received, seconds)}, ${variety}, ${formatViolationsSoFar(tally)}`;
}

/** Names the newest finding, so that a mistake in a system file shows before a long search has ended. */
function formatViolationsSoFar({ rules, knownRuns, unknown }: SeedTally): string {
  const findings = Object.entries(rules).sort(([, a], [, b]) => b.seeds[0]! - a.seeds[0]!);
  const undecided = unknown === 0 ? '' : `${formatThousands(unknown)} undecided, `;
  if (findings.length === 0) return undecided + (knownRuns > 0 ? 'nothing new failed' : 'nothing failed');
  const [id, { seeds }] = findings[0]!;
  return `${undecided}${pluralize(findings.length, 'rule')} violated (${ruleOfFinding(id)} on seed ${seeds[0]})`;
}

/** Formats the outcome and its warnings. */
function formatExploreOutcome({ exploration, outcome }: ExploreReport, layout: TextLayout): string[] {
  const { good, bad, warning: caution, bold } = layout.palette;
  const { tally, interrupted } = exploration;
  const unconfirmed = (exploration.unconfirmed ?? []).map((seed) => `seed ${seed} (unconfirmed)`);
  const failed = [...listViolatedRules(tally), ...unconfirmed];
  const label = interrupted ? 'INTERRUPTED' : outcome.kind.toUpperCase();
  const color = interrupted
    ? caution
    : { 'as expected': good, 'not as expected': bad, undecided: caution, broken: bad, deferred: caution }[outcome.kind];
  const soFar = failed.length === 0 ? 'nothing failed so far' : `violated so far: ${failed.join(', ')}`;
  const lines = wrapOnTerminal(
    `${color(bold(label))}  `,
    2,
    interrupted ? soFar : outcome.because,
    layout,
    label.length + 2,
  );
  const ofRuns =
    outcome.kind === 'undecided' && !interrupted ? outcome.obligations.filter(({ kind }) => kind !== 'search') : [];
  const details = [...formatOpenObligations(ofRuns), ...formatExploreWarnings(exploration)];
  return [...lines, ...details.flatMap((text) => wrapText('  ', 4, text, layout, 2))];
}

export function formatExploreWarnings(exploration: Exploration): string[] {
  return listReportedWarnings(exploration).map(([warning, { runs, seeds, summary }]) => {
    const example = summary === warning ? '' : ` (seed ${seeds[0]}: ${summary})`;
    return `on ${formatThousands(runs)} of ${pluralize(exploration.tally.runs, 'seed')}: ${warning}${example}`;
  });
}

/** Formats what the failures need, which is known only after shrinking. */
export function formatFailureNeeds({ needs }: ExploreReport, layout: TextLayout): string[] {
  return [...(needs ?? [])].flatMap(([rule, found]) =>
    found.flatMap(({ summary }) => wrapText('needs    ', 9, `${rule} ${summary}`, layout)),
  );
}

/** Formats the outcome, the coverage, and the failures grouped by rule, each with a command that reproduces it. */
export function formatExploreReport(report: ExploreReport, layout: TextLayout): string {
  const { palette } = layout;
  const { scenario, hostChoice, exploration, outcome, histories, notShrunk, shard } = report;
  const { tally, stop } = exploration;
  const lines = [
    ...formatExploreOutcome(report, layout),
    '',
    ...wrapOnTerminal('', 2, formatExploreTitle(report), layout, 0).map(palette.bold),
    ...wrapOnTerminal('covered  ', 9, formatExploreCoverage({ scenario, exploration }), layout),
    ...[...formatSearchProgress(exploration, scenario), ...formatKnownFailures(report.review, tally)].flatMap(
      ([label, text]) => wrapText(label.padEnd(9), 9, text, layout),
    ),
    ...formatOmittedFaults(scenario).flatMap((text) => wrapText('omitted  ', 9, text, layout)),
    ...formatSeedsNotRun(exploration).flatMap((text) => wrapText('not run  ', 9, text, layout)),
    ...(shard === undefined ? [] : [`result   ${escapeTerminal(shard.file)}`]),
  ];
  const addFinding = (title: string, { runs, seeds: [first], summary, otherMessages = [] }: SeedFinding): void => {
    lines.push('', `${palette.bad(escapeTerminal(title))}  on ${pluralize(runs, 'seed')}, first on seed ${first}`);
    // The lines after the first are a program's output, such as a stack trace, and must not be wrapped.
    const [sentence, ...output] = splitMessageLines(summary);
    lines.push(...wrapText('  ', 2, sentence!, layout), ...output.map((line) => `    ${escapeTerminal(line)}`));
    if (scenario.generator !== undefined)
      lines.push(...wrapText('  under    ', 11, scenarioOfSeed(scenario, first!).name, layout));
    lines.push(`  rerun    ${rerunSeedCommand(report, first!)}`);
    const history = histories.get(first!);
    if (history !== undefined) lines.push(`  history  ${escapeTerminal(history)}`);
    if (history !== undefined && hasUserPrograms(scenario) && !report.hasRemoteHistories)
      lines.push(`  output   ${escapeTerminal(dirname(history))}/*.log`);
    for (const other of otherMessages)
      lines.push(
        ...wrapText('  also     ', 11, `on seed ${other.seed}: ${splitMessageLines(other.summary)[0]}`, layout),
        `  rerun    ${rerunSeedCommand(report, other.seed)}`,
      );
  };
  for (const [rule, finding] of findingsByRule(tally)) addFinding(rule, finding);
  for (const [where, finding] of sortByRunCount(tally.unmet)) addFinding(`unmet expectation at ${where}`, finding);
  for (const [reason, finding] of listUndecided(tally)) addFinding(`undecided: ${reason}`, finding);
  for (const [, finding] of sortByRunCount(tally.broken)) addFinding('broken', finding);
  if (stop?.reason === 'nondeterministic') {
    lines.push(
      '',
      ...formatDivergence(scenario, stop.divergence),
      `  rerun       ${rerunSeedCommand(report, stop.seed)}`,
    );
  }
  if (hostChoice.kind === 'nats' && histories.size > 0)
    lines.push(
      '',
      'In real time, a seed does not fix the timing, so a rerun may differ. The histories show what happened.',
    );
  if (notShrunk !== undefined) lines.push('', ...wrapText('', 2, `nothing was shrunk: ${notShrunk}`, layout, 0));
  const isFine = ['as expected', 'deferred'].includes(outcome.kind) && !exploration.interrupted;
  const { firstSeed: first, seeds: count, ran, durationMs } = exploration;
  const requested = isFine ? [] : [{ first, count }];
  // The same time limit would not give the same seeds again.
  const ranges = durationMs === undefined ? requested : ran;
  if (ranges.length > 0) lines.push('', ...ranges.map((range) => `rerun    ${rerunRangeCommand(report, range)}`));
  lines.push(...formatFailureNeeds(report, layout));
  return `${lines.join('\n')}\n`;
}

/** Formats the scenario, its seeds and its host. */
export function formatExploreTitle({ scenario, hostChoice, exploration, shard }: ExploreReport): string {
  const { tally, firstSeed, seeds, ran, durationMs } = exploration;
  const count =
    tally.runs < seeds ? `${formatThousands(tally.runs)} of ${pluralize(seeds, 'seed')}` : pluralize(seeds, 'seed');
  const isTimed = durationMs !== undefined;
  const start =
    isTimed && ran.length > 1
      ? `in ${ran.length} ranges`
      : `starting at ${(isTimed ? ran[0]?.first : undefined) ?? firstSeed}`;
  const stopped =
    exploration.stop?.reason === 'failure' && (isTimed || tally.runs < seeds) ? ', up to the first failure' : '';
  const part = shard === undefined ? '' : ` (shard ${shard.index}/${shard.count})`;
  return `${scenario.name}: ${count} ${start}${part}${stopped}, ${describeHostChoice(hostChoice, scenario)}`;
}

const MAX_LISTED_GAPS = 20;

/** Formats each range of seeds that did not run, with the reason. */
export function formatSeedsNotRun({ notRun }: Exploration): string[] {
  const listed = notRun.slice(0, MAX_LISTED_GAPS).map((gap) => `${formatSeedRange(gap)}: ${gap.reason}`);
  const more = notRun.length - listed.length;
  return more === 0 ? listed : [...listed, `${pluralize(more, 'more range')}, which --json lists`];
}

/** Renders the `--json` document. */
export function formatExploreJson(report: ExploreReport): string {
  return `${stringifySafely(explorationToJson(report), 2)}\n`;
}

export function explorationToJson(report: ExploreReport): object {
  const { scenario, hostChoice, flags, program, exploration, outcome, histories, shrunk, notShrunk, shard } = report;
  const { tally, stop, firstSeed, seeds, orders, seconds, interrupted, ran, notRun, durationMs } = exploration;
  const groups = (findings: [string, SeedFinding][], key: string) =>
    findings.map(([name, { runs, seeds, summary, otherMessages }]) => ({
      ...(key === 'rule' ? parseFindingId(name) : { [key]: name }),
      runs,
      seeds,
      summary,
      histories: seeds.flatMap((seed) => histories.get(seed) ?? []),
      ...(generatesScenarios(scenario) && { scenarios: seeds.flatMap((seed) => report.scenarioFiles.get(seed) ?? []) }),
      ...(report.needs?.has(name) && { needs: report.needs.get(name) }),
      again: rerunSeedCommand(report, seeds[0]!),
      ...(otherMessages && {
        otherMessages: otherMessages.map((other) => ({ ...other, again: rerunSeedCommand(report, other.seed) })),
      }),
    }));
  return {
    version: VERSION,
    scenario: scenario.name,
    file: scenario.file,
    ...(scenario.generator && { generated: true, system: scenario.system, omitted: omittedFaultsOf(scenario) }),
    host: hostChoice.kind,
    ...(hostChoice.kind === 'sim' && hasNativeNodes(scenario) && { simulator: 'native' }),
    firstSeed,
    seeds,
    ...(shard && { shard: { index: shard.index, count: shard.count, file: shard.file } }),
    ...(durationMs !== undefined && {
      timeLimitSeconds: durationMs / 1000,
      ran: ran.map((range) => ({
        firstSeed: range.first,
        seeds: range.count,
        again: rerunRangeCommand(report, range),
      })),
    }),
    ...(notRun.length > 0 && {
      notRun: notRun.map(({ first, count, reason }) => ({ firstSeed: first, seeds: count, reason })),
    }),
    orders,
    ...(exploration.orderSample.level > 0 && { ordersEstimated: true }),
    seconds,
    interrupted,
    ...(stop && { stopped: { message: describeEarlyStop(stop), ...stop, again: rerunSeedCommand(report, stop.seed) } }),
    runs: tally.runs,
    expected: 'fail' in scenario.expect ? scenario.expect : scenario.expect.verdict,
    outcome: outcome.kind,
    because: outcome.because,
    obligations: outcome.obligations.map(obligationToJson),
    passed: tally.pass,
    covered: tally.covered,
    ...measureSearchProgress(exploration, scenario),
    violated: groups(findingsByRule(tally), 'rule'),
    ...(report.review && { known: countKnownRuns(report.review, tally) }),
    unmet: groups(sortByRunCount(tally.unmet), 'where'),
    undecided: groups(listUndecided(tally), 'reason'),
    broken: groups(sortByRunCount(tally.broken), 'reason'),
    remarks: listReportedWarnings(exploration).map(([remark, { needsOneRun, ...finding }]) => ({ remark, ...finding })),
    shrunk: shrunk.map((file) => shrunkFileToJson(file, flags, program)),
    ...(notShrunk !== undefined && { notShrunk }),
  };
}

/** Returns the warnings that occurred often enough to report. For most kinds, that is on more than half of the seeds. */
function listReportedWarnings({ tally }: Exploration): [string, SeedFinding][] {
  const completed = Object.values(tally.broken).reduce((rest, { runs }) => rest - runs, tally.runs - tally.knownRuns);
  return sortByRunCount(tally.warnings).filter(([, { runs, needsAllRuns, needsOneRun }]) =>
    needsAllRuns ? runs >= completed : needsOneRun || runs * 2 > tally.runs,
  );
}

export function formatExploreCoverage({
  scenario,
  exploration,
}: Pick<ExploreReport, 'scenario' | 'exploration'>): string {
  const { tally, seconds } = exploration;
  const { operations, deliveries, faults, events } = tally.covered;
  const counts = [
    pluralize(operations, 'operation'),
    ...(traitsOf(scenario.definition.spec).recordsPeerMessages
      ? [pluralize(deliveries, 'message'), formatOrders(exploration)]
      : []),
    ...(faults > 0 ? [pluralize(faults, 'fault')] : []),
    pluralize(events, 'event'),
  ];
  // The harness sees no operations or messages of a whole program.
  const covered = programOf(scenario) ? 'the output of each run' : counts.join(', ');
  return `${covered}; ${formatThousands(tally.pass)} of ${pluralize(tally.runs, 'run')} passed; ${seconds.toFixed(1)} s, ${formatRate(tally.runs, seconds)}`;
}

function formatOrders({ orders, orderSample }: Exploration): string {
  return `${orderSample.level > 0 ? 'about ' : ''}${pluralize(orders, 'delivery order')}`;
}

function findingsByRule(tally: SeedTally): [string, SeedFinding][] {
  return listViolatedRules(tally).map((rule) => [rule, tally.rules[rule]!]);
}

/** Returns the reasons of undecided runs. Those of starved runs matter only if they keep a search from passing. */
export function listUndecided(tally: SeedTally): [string, SeedFinding][] {
  const isOnlyCause =
    isMostlyStarved(mergedRunsOf(tally)) && Object.keys({ ...tally.rules, ...tally.unmet }).length === 0;
  return [...sortByRunCount(tally.undecided), ...(isOnlyCause ? sortByRunCount(tally.starved) : [])];
}

/** Returns every finding for which a report gives a command. */
export function listReportedFindings(tally: SeedTally): SeedFinding[] {
  const { rules, unmet, broken } = tally;
  return [...[rules, unmet, broken].flatMap(Object.values), ...listUndecided(tally).map(([, finding]) => finding)];
}

/** Points to the seeds on which a rule may have another cause, if there are any. */
export function formatOtherMessages(rule: string, { otherMessages }: SeedFinding): string[] {
  if (otherMessages === undefined) return [];
  const seeds = otherMessages.map(({ seed }) => String(seed));
  const what = seeds.length === 1 ? 'another message on seed' : 'other messages on seeds';
  return [`${rule} with ${what} ${joinWithAnd(seeds)} (try --first-seed ${seeds[0]} --seeds 1)`];
}

export function sortByRunCount(findings: Readonly<Record<string, SeedFinding>>): [string, SeedFinding][] {
  return Object.entries(findings).sort(([, a], [, b]) => b.runs - a.runs || a.seeds[0]! - b.seeds[0]!);
}

export function rerunSeedCommand(report: ExploreReport, seed: number): string {
  const { scenario, scenarioFiles, hostChoice, flags, program } = report;
  const file = generatesScenarios(scenario) ? scenarioFiles.get(seed) : scenario.file;
  // The generated scenario could not be saved.
  if (file === undefined) return rerunRangeCommand(report, { first: seed, count: 1 });
  // A generated scenario names its settings and its mutant itself.
  const changes = generatesScenarios(scenario) ? [] : formatOptions(flags, ['config', 'mutant']);
  const args = [...hostChoiceFlags(hostChoice, scenario.host), '--seed', String(seed), ...formatOptions(flags)];
  return formatCommandLine(program, ['run', asPathArgument(file), ...changes, ...args]);
}

export function rerunRangeCommand(report: ExploreReport, { first, count }: SeedRange): string {
  const { scenario, hostChoice, flags, program } = report;
  const simulatesByDefault = isSimulatedByDefault(scenario.definition);
  const needsBroker = hostChoice.kind === 'nats' && (simulatesByDefault || scenario.host === 'sim');
  const host = needsBroker ? ['--nats', hostChoiceFlags(hostChoice)[1] ?? 'embedded'] : [];
  if (!simulatesByDefault && hostChoice.kind === 'sim') host.push('--sim');
  const seeds = ['--first-seed', String(first), '--seeds', String(count)];
  const search = generatesScenarios(scenario)
    ? [
        ...formatOptions(flags, ['generate', ...SETUP_OPTIONS, ...WHOLE_PROGRAM_OPTIONS]),
        ...(flags.failFast === false ? ['--no-fail-fast'] : []),
      ]
    : formatOptions(flags, ['config', 'mutant', 'failFast']);
  const args = [...host, ...seeds, ...search, ...formatOptions(flags, ['known']), ...formatOptions(flags)];
  return formatCommandLine(program, ['explore', asPathArgument(scenario.file), ...args]);
}

function formatRate(runs: number, seconds: number): string {
  const rate = runs / Math.max(seconds, 0.001);
  if (runs === 0) return 'no finished run';
  if (rate < 1) return `${(1 / rate).toFixed(1)} s per run`;
  return `${rate < 10 ? rate.toFixed(1) : formatThousands(Math.round(rate))} per second`;
}
