import { CHECKERS } from '../../../checkers/registry.js';
import type { History } from '../../history/history.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { formatEventLine } from '../../report/terminal/event-line.js';
import { type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { VERSION } from '../../support/package-root.js';
import { joinWithAnd } from '../../support/text/format-text.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import { HISTORY_MUTATIONS, type HistoryMutationName } from './mutations/catalog.js';
import type { HistoryMutation } from './mutations/mutation.js';
import { type MutantResult, rulesNeverViolated } from './run-mutants.js';
import type { DetectionResult, MutationAttempt, MutationReport } from './run-mutations.js';

/** The results of mutating one history. */
export interface MutationTestReport {
  file: string;
  history: History;
  results: MutationReport;
  seed: number;
  maxPerMutation: number;
  seconds: number;
  /** The arguments that repeat the test. */
  again: readonly string[];
  /** The paths of the saved histories, keyed by `MUTATION ROW`. */
  savedHistories: ReadonlyMap<string, string>;
}

/** How many mutated events are printed for one survivor. */
const MAX_EVENTS_SHOWN = 3;

/** A mutation that one checker missed, with all events at which it was missed. */
interface Survivor {
  detection: DetectionResult;
  first: MutationAttempt;
  rows: number[];
  /** How many times the mutation was applied in total. */
  attempts: number;
}

function groupSurvivors({ tried }: MutationReport): Survivor[] {
  const survivors = new Map<string, Survivor>();
  for (const attempt of tried) {
    for (const detection of attempt.detections.filter(({ isFound }) => !isFound)) {
      const key = `${attempt.mutation} ${detection.checker} ${detection.excuse !== undefined}`;
      const known = survivors.get(key);
      const attempts = tried.filter(({ mutation }) => mutation === attempt.mutation).length;
      if (known === undefined) survivors.set(key, { detection, first: attempt, rows: [attempt.row], attempts });
      else known.rows.push(attempt.row);
    }
  }
  return [...survivors.values()];
}

function formatHeadline(isDetected: boolean, text: string, layout: TextLayout): string[] {
  const { good, bad, bold } = layout.palette;
  return wrapText(`${isDetected ? good(bold('DETECTED')) : bad(bold('SURVIVED'))}  `, 10, text, layout);
}

/** Formats the result, each checker's detection rate, and the mutations that survived, with the reason if it is known. */
export function formatMutationTest(report: MutationTestReport, program: readonly string[], layout: TextLayout): string {
  const { file, history, results, seed, seconds, again } = report;
  const { palette } = layout;
  const kinds = new Set(results.tried.map(({ mutation }) => mutation)).size;
  const summary = `${pluralize(results.tried.length, 'mutation')} of ${pluralize(kinds, 'kind')}, one per copy of the history`;
  const width = Math.max(...results.rates.map(({ checker }) => checker.length));
  const survivors = groupSurvivors(results);
  const unexplained = survivors
    .filter(({ detection }) => detection.excuse === undefined)
    .map(({ first, detection }) => `${first.mutation} (${detection.checker})`);
  const exception = survivors.length === 0 ? '' : ', or they reported why they could not check it';
  const headline =
    unexplained.length === 0
      ? `Every mutation was detected by the responsible checkers${exception}.`
      : `${joinWithAnd(unexplained)}.`;
  return [
    ...formatHeadline(unexplained.length === 0, headline, layout),
    '',
    palette.bold(escapeTerminal(file)),
    `${escapeTerminal(history.header.system)}, ${pluralize(history.length, 'event')}, seed ${seed}`,
    '',
    ...wrapText('  ', 2, `${summary}, in ${seconds.toFixed(1)} s`, layout),
    '',
    ...results.rates.map(({ checker, mutations: total, found, badEvidence }) => {
      const color = found === total ? palette.good : palette.bad;
      const rate = `${(Math.floor((found / total) * 1000) / 10).toFixed(1)}%`.padStart(6);
      const share = badEvidence === 0 ? '' : ` (${formatThousands(badEvidence)} as bad evidence)`;
      return `  ${checker.padEnd(width)}  ${color(rate)}  detected ${formatThousands(found)} of ${formatThousands(total)}${share}`;
    }),
    ...survivors.flatMap((survivor, k) => ['', ...formatSurvivor(survivor, k + 1, report, layout)]),
    ...formatCaveats(results, layout),
    '',
    `rerun    ${[...program, ...again].map(quoteShellWord).join(' ')}`,
    '',
  ].join('\n');
}

/**
 * Lists the mutations that caused no violation because they were detected as bad evidence or skipped as undetectable,
 * and the rules that this history cannot exercise.
 */
function formatCaveats({ tried, undetectable, unjudged }: MutationReport, layout: TextLayout): string[] {
  const badEvidence = tried.flatMap(({ mutation, detections }) =>
    detections.filter(({ isBadEvidence }) => isBadEvidence).map(({ checker }) => `${mutation} (${checker})`),
  );
  const skipped = (Object.keys(undetectable) as HistoryMutationName[]).map((name) => {
    const { undetectableWhen }: HistoryMutation = HISTORY_MUTATIONS[name];
    return `${name}, ${pluralize(undetectable[name]!, 'event')}: ${undetectableWhen}`;
  });
  const rules = Object.entries(unjudged).map(([rule, why]) => `${rule}: ${why}`);
  const block = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', `  ${title}`, ...lines.flatMap((line) => wrapText('     ', 7, line, layout))];
  return [
    ...block('Detected as bad evidence, not as a violation: the check becomes unknown', [...new Set(badEvidence)]),
    ...block('Skipped as undetectable', skipped),
    ...block('Not checked in this history', rules),
  ];
}

function formatSurvivor(
  { detection, first, rows, attempts }: Survivor,
  number: number,
  report: MutationTestReport,
  layout: TextLayout,
): string[] {
  const { says: description }: HistoryMutation = HISTORY_MUTATIONS[first.mutation];
  const [checker, rule] = detection.rules[0]!.split('/') as [string, string];
  const path = report.savedHistories.get(`${first.mutation} ${first.row}`);
  const why = detection.excuse ?? `unknown; ${checker}/${rule} requires that ${CHECKERS[checker]!.rules[rule]!.says}`;
  const title = `${detection.checker} missed ${first.mutation}`;
  return [
    `  ${layout.palette.bad(`${number}. ${title}`)}  ${rows.length} of ${attempts}`,
    ...wrapText('     ', 5, `${description}.`, layout),
    ...wrapText('     reason   ', 14, why, layout),
    ...rows
      .slice(0, MAX_EVENTS_SHOWN)
      .map((row) => `    ${formatEventLine(report.history, row, { ...layout, width: layout.width - 4 })}`),
    ...(path === undefined ? [] : [`     history  ${escapeTerminal(path)}`]),
  ];
}

/** Builds the `--json` document for a mutated history. */
export function mutationTestJson(report: MutationTestReport): object {
  const { file, history, results, seed, maxPerMutation, seconds, savedHistories } = report;
  return {
    version: VERSION,
    history: file,
    system: history.header.system,
    events: history.length,
    seed,
    max: maxPerMutation,
    seconds,
    checkers: results.rates,
    mutations: results.tried.map(({ mutation, row, detections }) => {
      const path = savedHistories.get(`${mutation} ${row}`);
      return { mutation, event: row, detections, ...(path !== undefined && { history: path }) };
    }),
    undetectable: results.undetectable,
    unjudged: results.unjudged,
  };
}

/** The results of running a system's mutants on `seeds` consecutive seeds, starting at `first`. */
export interface MutantCatalogReport {
  system: string;
  bugs: readonly MutantResult[];
  first: number;
  seeds: number;
}

/** Formats the result, followed by each mutant's violated rules and the number of seeds on which it was detected. */
export function formatMutantCatalog({ system, bugs, first, seeds }: MutantCatalogReport, layout: TextLayout): string {
  const { palette } = layout;
  const width = Math.max(...bugs.map(({ bug }) => bug.length), 0);
  const indent = width + 13;
  const survivors = bugs.filter((bug) => rulesNeverViolated(bug).length > 0);
  const scope = `${pluralize(bugs.length, 'mutant')}, each on ${pluralize(seeds, 'seed')} starting at ${first}`;
  const lines = bugs.flatMap((bug) => {
    const rules = Object.entries(bug.rules).map(([rule, seedCount]) => (seedCount === 0 ? `${rule} (never)` : rule));
    const others = bug.others.length === 0 ? '' : `; also ${bug.others.join(', ')}`;
    const color = rulesNeverViolated(bug).length === 0 ? palette.good : palette.bad;
    const rate = color(`${bug.found} of ${seeds}`.padEnd(7));
    return wrapText(`  ${bug.bug.padEnd(width)}  ${rate}  `, indent, `${rules.join(', ')}${others}`, layout);
  });
  const headline =
    survivors.length === 0
      ? `All mutants of ${system} were detected.`
      : `${survivors.map(formatSurvivingMutant).join('; ')}.`;
  const result = formatHeadline(survivors.length === 0, headline, layout);
  return `${[...result, '', `${palette.bold(system)}: ${scope}`, '', ...lines].join('\n')}\n`;
}

function formatSurvivingMutant(bug: MutantResult): string {
  return `${bug.bug} never violated ${joinWithAnd(rulesNeverViolated(bug))}`;
}

export function mutantCatalogJson(
  catalogs: readonly Pick<MutantCatalogReport, 'system' | 'bugs'>[],
  first: number,
  seeds: number,
): object {
  return { version: VERSION, seed: first, seeds, systems: catalogs };
}
