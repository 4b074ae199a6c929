import type { Divergence } from '../../explore/determinism.js';
import type { Exploration } from '../../explore/explore.js';
import type { ExplorationOutcome } from '../../explore/outcome.js';
import type { ShrunkScenario } from '../../explore/shrink/shrink.js';
import type { SeedFinding } from '../../explore/tally.js';
import { escapeTerminal, quoteShellWord, stringifySafely } from '../../report/escape.js';
import { truncateText } from '../../report/format.js';
import { type TextLayout, wrapOnTerminal, wrapText } from '../../report/terminal/layout.js';
import type { Scenario } from '../../scenario/scenario.js';
import { VERSION } from '../../support/package-root.js';
import { formatThousands, pluralize } from '../../support/pluralize.js';

/** The results of `touchstone explore`. */
export interface ExploreReport {
  scenario: Scenario;
  exploration: Exploration;
  outcome: ExplorationOutcome;
  /** The paths of the saved histories, by seed. */
  histories: Map<number, string>;
  shrunk: ShrunkFile[];
  /** Why nothing was shrunk, if `--shrink` was given and the result was unexpected. */
  notShrunk?: string | undefined;
}

/** A shrunk scenario and its path, or the reason why shrinking failed. */
export type ShrunkFile = { rule: string } & ({ path: string; shrunk: ShrunkScenario } | { problem: string });

/** Formats the progress line. */
export function formatExploreProgress({ tally, seeds, seconds, orders }: Exploration): string {
  const failed = Object.keys(tally.rules).length;
  const rules = failed === 0 ? 'nothing failed' : `${pluralize(failed, 'rule')} violated`;
  return `${formatThousands(tally.runs)} of ${pluralize(seeds, 'seed')}, ${formatRate(tally.runs, seconds)}, ${pluralize(orders, 'delivery order')}, ${rules}`;
}

/** Formats the outcome and its warnings. */
function formatExploreOutcome({ exploration, outcome }: ExploreReport, layout: TextLayout): string[] {
  const { good, bad, warning: caution, bold } = layout.palette;
  const { tally, interrupted } = exploration;
  const failed = Object.keys(tally.rules);
  const label = interrupted ? 'INTERRUPTED' : outcome.kind.toUpperCase();
  const color = interrupted
    ? caution
    : { 'as expected': good, 'not as expected': bad, undecided: caution, broken: bad }[outcome.kind];
  const soFar = failed.length === 0 ? 'nothing failed so far' : `violated so far: ${failed.join(', ')}`;
  const lines = wrapOnTerminal(
    `${color(bold(label))}  `,
    2,
    interrupted ? soFar : outcome.because,
    layout,
    label.length + 2,
  );
  for (const [warning, { runs, seeds, summary }] of commonWarnings(exploration)) {
    const example = summary === warning ? '' : ` (seed ${seeds[0]}: ${summary})`;
    const text = `on ${formatThousands(runs)} of ${pluralize(tally.runs, 'seed')}: ${warning}${example}`;
    lines.push(...wrapText('  ', 4, text, layout, 2));
  }
  return lines;
}

/** Formats the outcome, the coverage, and the failures grouped by rule, each with a command that reproduces it. */
export function formatExploreReport(report: ExploreReport, program: readonly string[], layout: TextLayout): string {
  const { palette } = layout;
  const { scenario, exploration, outcome, histories, shrunk, notShrunk } = report;
  const { tally, firstSeed, seeds } = exploration;
  const seedCount = exploration.interrupted
    ? `${formatThousands(tally.runs)} of ${pluralize(seeds, 'seed')}`
    : pluralize(seeds, 'seed');
  const title = `${scenario.name}: ${seedCount} starting at ${firstSeed}, in simulation`;
  const lines = [
    ...formatExploreOutcome(report, layout),
    '',
    ...wrapOnTerminal('', 2, title, layout, 0).map(palette.bold),
    ...wrapOnTerminal('covered  ', 9, formatCoverage(exploration), layout),
  ];
  const addFinding = (title: string, { runs, seeds: [first], summary }: SeedFinding): void => {
    lines.push('', `${palette.bad(escapeTerminal(title))}  on ${pluralize(runs, 'seed')}, first on seed ${first}`);
    if (summary !== title) lines.push(...wrapText('  ', 2, summary, layout));
    lines.push(`  rerun    ${rerunCommand(scenario, first!, program)}`);
    if (histories.has(first!)) lines.push(`  history  ${escapeTerminal(histories.get(first!)!)}`);
  };
  for (const [rule, finding] of sortByRunCount(tally.rules)) addFinding(rule, finding);
  for (const [where, finding] of sortByRunCount(tally.unmet)) addFinding(`unmet expectation at ${where}`, finding);
  for (const [reason, finding] of sortByRunCount(tally.undecided)) addFinding(`undecided: ${reason}`, finding);
  for (const [reason, finding] of sortByRunCount(tally.broken)) addFinding(`broken: ${reason}`, finding);
  for (const file of shrunk) lines.push('', ...formatShrunkFile(file, program));
  if (notShrunk !== undefined) lines.push('', ...wrapText('', 2, `nothing was shrunk: ${notShrunk}`, layout, 0));
  if (outcome.kind !== 'as expected' || exploration.interrupted)
    lines.push(
      '',
      `rerun    ${formatCommand(program, ['explore', ...scenarioArgument(scenario), '--first-seed', String(firstSeed), '--seeds', String(seeds)])}`,
    );
  return `${lines.join('\n')}\n`;
}

/**
 * Formats the error for a nondeterministic node. Exploring stops there, because a seed would not reproduce a failure.
 */
export function formatDivergence(scenario: Scenario, divergence: Divergence, program: readonly string[]): string {
  const { seed, row, node, first, second } = divergence;
  const subject = node === undefined ? 'the run' : node;
  const where = row < 0 ? 'in the header of the history' : `at event #${row}`;
  const formatEvent = (text: string | undefined): string =>
    text === undefined ? '(the run had ended)' : truncateText(escapeTerminal(text), 300);
  return [
    `${escapeTerminal(`${scenario.name}: ${subject} is not deterministic`)}: two runs of seed ${seed} differ ${where}.`,
    `  first run   ${formatEvent(first)}`,
    `  second run  ${formatEvent(second)}`,
    '  A node program must get time and randomness only from its context: node.now(), node.random(), node.after().',
    '  Look for a real clock, another source of random numbers, state kept between runs, or an unstable iteration order.',
    `  rerun       ${rerunCommand(scenario, seed, program)}`,
    '',
  ].join('\n');
}

/** Renders the `--json` document. */
export function formatExploreJson(
  { scenario, exploration, outcome, histories, shrunk, notShrunk }: ExploreReport,
  program: readonly string[],
): string {
  const { tally, ...rest } = exploration;
  const groups = (findings: Readonly<Record<string, SeedFinding>>, key: string) =>
    sortByRunCount(findings).map(([name, { runs, seeds, summary }]) => ({
      [key]: name,
      runs,
      seeds,
      summary,
      histories: seeds.flatMap((seed) => histories.get(seed) ?? []),
      again: rerunCommand(scenario, seeds[0]!, program),
    }));
  const document = {
    version: VERSION,
    scenario: scenario.name,
    file: scenario.file,
    ...rest,
    runs: tally.runs,
    expected: 'fail' in scenario.expect ? scenario.expect : scenario.expect.verdict,
    outcome: outcome.kind,
    because: outcome.because,
    passed: tally.pass,
    covered: tally.covered,
    violated: groups(tally.rules, 'rule'),
    unmet: groups(tally.unmet, 'where'),
    undecided: groups(tally.undecided, 'reason'),
    broken: groups(tally.broken, 'reason'),
    remarks: commonWarnings(exploration).map(([warning, finding]) => ({ remark: warning, ...finding })),
    shrunk: shrunk.map((file) => {
      if ('problem' in file) return file;
      const { operations, faults, runs, summary } = file.shrunk;
      return { rule: file.rule, path: file.path, operations, faults, runs, summary };
    }),
    ...(notShrunk !== undefined && { notShrunk }),
  };
  return `${stringifySafely(document, 2)}\n`;
}

/** Returns the warnings that occurred on more than half of the seeds. */
function commonWarnings({ tally }: Exploration): [string, SeedFinding][] {
  return sortByRunCount(tally.warnings).filter(([, { runs }]) => runs * 2 > tally.runs);
}

function formatCoverage({ tally, seconds, orders }: Exploration): string {
  const { operations, deliveries, faults, events } = tally.covered;
  const counts = [
    pluralize(operations, 'operation'),
    pluralize(deliveries, 'message'),
    `${pluralize(orders, 'delivery order')}`,
    ...(faults > 0 ? [pluralize(faults, 'fault')] : []),
    pluralize(events, 'event'),
  ];
  return `${counts.join(', ')}; ${formatThousands(tally.pass)} of ${pluralize(tally.runs, 'run')} passed; ${seconds.toFixed(1)} s, ${formatRate(tally.runs, seconds)}`;
}

function formatShrunkFile(file: ShrunkFile, program: readonly string[]): string[] {
  if ('problem' in file) return [`${escapeTerminal(file.rule)} was not shrunk: ${escapeTerminal(file.problem)}`];
  const { originalOperations, operations, faults, runs } = file.shrunk;
  const size = `${pluralize(operations, 'operation')} and ${pluralize(faults, 'fault')}`;
  return [
    `shrunk   ${escapeTerminal(file.rule)}: from ${pluralize(originalOperations, 'operation')} to ${size} in ${pluralize(runs, 'run')}; reproduced twice`,
    `  file     ${escapeTerminal(file.path)}`,
    `  rerun    ${formatCommand(program, ['run', file.path])}`,
  ];
}

function sortByRunCount(findings: Readonly<Record<string, SeedFinding>>): [string, SeedFinding][] {
  return Object.entries(findings).sort(([, a], [, b]) => b.runs - a.runs || a.seeds[0]! - b.seeds[0]!);
}

function rerunCommand(scenario: Scenario, seed: number, program: readonly string[]): string {
  return formatCommand(program, ['run', ...scenarioArgument(scenario), '--sim', '--seed', String(seed)]);
}

function scenarioArgument({ file }: Scenario): string[] {
  return [file.startsWith('-') ? `./${file}` : file];
}

function formatCommand(program: readonly string[], args: readonly string[]): string {
  return [...program, ...args].map(quoteShellWord).join(' ');
}

function formatRate(runs: number, seconds: number): string {
  return `${formatThousands(Math.round(runs / Math.max(seconds, 0.001)))} per second`;
}
