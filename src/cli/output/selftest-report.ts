import { CHECKERS } from '../../../checkers/registry.js';
import type { History } from '../../history/history.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { joinWithAnd } from '../../report/format.js';
import { formatEventLine } from '../../report/terminal/event-line.js';
import { type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { HISTORY_MUTATIONS, type HistoryMutation, type HistoryMutationName } from '../../selftest/mutations/catalog.js';
import { type MutantResult, rulesNeverViolated } from '../../selftest/run-mutants.js';
import type { DetectionResult, MutationAttempt, MutationReport } from '../../selftest/run-mutations.js';
import { VERSION } from '../../support/package-root.js';
import { formatThousands, pluralize } from '../../support/pluralize.js';

/** A history whose checkers were tested, and how. */
export interface MutationTestReport {
  file: string;
  history: History;
  trial: MutationReport;
  seed: number;
  maxPerMutation: number;
  seconds: number;
  /** The words that do it again. */
  again: readonly string[];
  /** Paths of histories that were kept, by mistake and row. */
  savedHistories: ReadonlyMap<string, string>;
}

/** So many places of one survivor. */
const MAX_EVENTS_SHOWN = 3;

/** What a checker missed, everywhere where it missed the same. */
interface Survivor {
  expectation: DetectionResult;
  first: MutationAttempt;
  rows: number[];
  tried: number;
}

function groupSurvivors({ tried }: MutationReport): Survivor[] {
  const survivors = new Map<string, Survivor>();
  for (const one of tried) {
    for (const duty of one.duties.filter(({ isFound }) => !isFound)) {
      const key = `${one.mutation} ${duty.checker} ${duty.excuse !== undefined}`;
      const known = survivors.get(key);
      const count = tried.filter(({ mutation: mistake }) => mistake === one.mutation).length;
      if (known === undefined) survivors.set(key, { expectation: duty, first: one, rows: [one.row], tried: count });
      else known.rows.push(one.row);
    }
  }
  return [...survivors.values()];
}

/** Whose business how many mistakes were, what was found, and what survived, with the reason as far as it is known. */
export function formatMutationTest(report: MutationTestReport, program: readonly string[], layout: TextLayout): string {
  const { file, history, trial, seed, seconds, again } = report;
  const { palette } = layout;
  const kinds = new Set(trial.tried.map(({ mutation: mistake }) => mistake)).size;
  const summary = `${pluralize(trial.tried.length, 'mistake')} of ${pluralize(kinds, 'kind')}, one in each copy`;
  const width = Math.max(...trial.rates.map(({ checker }) => checker.length));
  const survivors = groupSurvivors(trial);
  const unexplained = survivors.filter(({ expectation: duty }) => duty.excuse === undefined);
  const result =
    unexplained.length === 0
      ? wrapText(`${palette.good(palette.bold('NOTICED'))}  `, 9, formatAllDetected(survivors.length), layout)
      : wrapText(`${palette.bad(palette.bold('SURVIVED'))}  `, 10, `${joinWithAnd(unexplained.map(nameOf))}.`, layout);
  return [
    palette.bold(escapeTerminal(file)),
    `${escapeTerminal(history.header.system)}, ${pluralize(history.length, 'event')}, seed ${seed}`,
    '',
    ...wrapText('  ', 2, `${summary}, in ${seconds.toFixed(1)} s`, layout),
    '',
    ...trial.rates.map(({ checker, mistakes, found }) => {
      const color = found === mistakes ? palette.good : palette.bad;
      const rate = `${(Math.floor((found / mistakes) * 1000) / 10).toFixed(1)}%`.padStart(6);
      return `  ${checker.padEnd(width)}  ${color(rate)}  found ${formatThousands(found)} of ${formatThousands(mistakes)}`;
    }),
    ...survivors.flatMap((survivor, k) => ['', ...formatSurvivor(survivor, k + 1, report, layout)]),
    ...formatSkipped(trial, layout),
    '',
    ...result,
    `again    ${[...program, ...again].map(quoteShellWord).join(' ')}`,
    '',
  ].join('\n');
}

/** Where a mistake was not made, for no history could show it; and rules that cannot be judged in this one. */
function formatSkipped({ unseen, unjudged }: MutationReport, layout: TextLayout): string[] {
  const skipped = (Object.keys(unseen) as HistoryMutationName[]).map((name) => {
    const { undetectableWhen: why }: HistoryMutation = HISTORY_MUTATIONS[name];
    return `${name}, ${pluralize(unseen[name]!, 'place')}: ${why}`;
  });
  const rules = Object.entries(unjudged).map(([rule, why]) => `${rule}: ${why}`);
  const block = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', `  ${title}`, ...lines.flatMap((line) => wrapText('     ', 7, line, layout))];
  return [...block('Not made where no history could show it', skipped), ...block('Not judged in this history', rules)];
}

const nameOf = ({ first, expectation: duty }: Survivor) => `${first.mutation} (${duty.checker})`;

function formatAllDetected(excused: number): string {
  return excused === 0
    ? 'Every mistake was found by all whose business it was.'
    : 'Every mistake was found by all whose business it was, or they say why they cannot judge it.';
}

function formatSurvivor(
  { expectation: duty, first, rows, tried }: Survivor,
  number: number,
  report: MutationTestReport,
  layout: TextLayout,
): string[] {
  const { says: description }: HistoryMutation = HISTORY_MUTATIONS[first.mutation];
  const [checker, rule] = duty.rules[0]!.split('/') as [string, string];
  const path = report.savedHistories.get(`${first.mutation} ${first.row}`);
  const why = duty.excuse ?? `nobody knows; ${checker}/${rule} promises that ${CHECKERS[checker]!.rules[rule]!.says}`;
  const title = `${duty.checker} missed ${first.mutation}`;
  return [
    `  ${layout.palette.bad(`${number}. ${title}`)}  ${rows.length} of ${tried}`,
    ...wrapText('     ', 5, `${description}.`, layout),
    ...wrapText('     why  ', 10, why, layout),
    ...rows
      .slice(0, MAX_EVENTS_SHOWN)
      .map((row) => `    ${formatEventLine(report.history, row, { ...layout, width: layout.width - 4 })}`),
    ...(path === undefined ? [] : [`     see  ${escapeTerminal(path)}`]),
  ];
}

/** The one document of `--json` for a history. */
export function mutationTestJson({
  file,
  history,
  trial,
  seed,
  maxPerMutation: most,
  seconds,
  savedHistories: kept,
}: MutationTestReport): object {
  return {
    version: VERSION,
    history: file,
    system: history.header.system,
    events: history.length,
    seed,
    most,
    seconds,
    checkers: trial.rates,
    mistakes: trial.tried.map(({ mutation: mistake, row, duties }) => {
      const path = kept.get(`${mistake} ${row}`);
      return { mistake, event: row, duties, ...(path !== undefined && { history: path }) };
    }),
    unseen: trial.unseen,
    unjudged: trial.unjudged,
  };
}

export interface MutantCatalogReport {
  system: string;
  bugs: readonly MutantResult[];
  first: number;
  seeds: number;
}

/** Every planted bug of a system with the rules that it breaks, and on how many seeds it was found. */
export function formatMutantCatalog({ system, bugs, first, seeds }: MutantCatalogReport, layout: TextLayout): string {
  const { palette } = layout;
  const width = Math.max(...bugs.map(({ bug }) => bug.length), 0);
  const indent = width + 13;
  const survivors = bugs.filter((bug) => rulesNeverViolated(bug).length > 0);
  const scope = `${pluralize(bugs.length, 'planted bug')}, each on ${pluralize(seeds, 'seed')} from ${first} on`;
  const lines = bugs.flatMap((bug) => {
    const rules = Object.entries(bug.rules).map(([rule, seedCount]) => (seedCount === 0 ? `${rule} (never)` : rule));
    const others = bug.others.length === 0 ? '' : `; also ${bug.others.join(', ')}`;
    const color = rulesNeverViolated(bug).length === 0 ? palette.good : palette.bad;
    const rate = color(`${bug.found} of ${seeds}`.padEnd(7));
    return wrapText(`  ${bug.bug.padEnd(width)}  ${rate}  `, indent, `${rules.join(', ')}${others}`, layout);
  });
  const result =
    survivors.length === 0
      ? wrapText(`${palette.good(palette.bold('NOTICED'))}  `, 9, `All bugs of ${system} were found.`, layout)
      : wrapText(
          `${palette.bad(palette.bold('SURVIVED'))}  `,
          10,
          `${survivors.map(formatSurvivingMutant).join('; ')}.`,
          layout,
        );
  return `${[`${palette.bold(system)}: ${scope}`, '', ...lines, '', ...result].join('\n')}\n`;
}

function formatSurvivingMutant(bug: MutantResult): string {
  return `${bug.bug} never broke ${joinWithAnd(rulesNeverViolated(bug))}`;
}

export function mutantCatalogJson(
  catalogs: readonly Pick<MutantCatalogReport, 'system' | 'bugs'>[],
  first: number,
  seeds: number,
): object {
  return { version: VERSION, seed: first, seeds, systems: catalogs };
}
