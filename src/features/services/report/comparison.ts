import { listFindingIds } from '../../../../checkers/base/finding-id.js';
import { isNote } from '../../../../checkers/base/obligation.js';
import { type ComparisonFacts, SERVER_ERROR_NOTE } from '../../../../checkers/base/verdict.js';
import type { ConformanceRun } from '../../../app/run/conformance-run.js';
import type { FurtherCause, SummaryAdditions, SummarySection } from '../../../conform/report/summary.js';
import type { CompareSettings } from '../../../history/trial-events.js';
import type { Report } from '../../../report/report.js';
import { sum } from '../../../support/numbers.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { COMPARISON_NOTES } from '../compare/checker.js';
import { findComparisonFinding } from '../compare/findings/explain-finding.js';
import { FINDING_REPEATS } from '../compare/obligations.js';
import { formatWaiver } from '../compare/trial-results.js';
import { findWaiver, matchesIgnored } from '../model/trials.js';
import { groupFindingsByCause, type Symptom, toSymptom } from './causes.js';
import { confirmingFileOf } from './finding-section.js';
import type { ServerError } from './server-errors.js';
import { SERVER_ERRORS_ID, serverErrorsOf } from './server-errors.js';

const WAIVER_KEYS = ['ignore', 'allow', 'repeatable'] as const;

/** What the trials of a suite have found, let pass and left out. */
export interface ComparisonSummary extends Omit<ComparisonFacts, 'usedWaivers'> {
  /** Whether the suite consists of trials only. */
  isWholeSuite: boolean;
  trials: number;
  serialRuns: number;
  findings: SuiteFinding[];
  /** The violations of other checks during the trials, such as an exit. Absent if there are none. */
  otherFindings?: string[];
  /** Sentences on the failures that did not repeat on new members, and therefore do not count. */
  unrepeated: string[];
  /** One serial run for each operation with a warning about a server error. */
  serverErrors: ServerError[];
  /** `matched` is absent if it matched nothing, but a trial that it may match did not run. */
  waivers: { key: (typeof WAIVER_KEYS)[number]; entry: string; matched?: boolean }[];
}

declare module '../../../conform/report/summary.js' {
  interface ConformanceSummary {
    /** Present if the suite has trials. */
    comparison?: ComparisonSummary;
  }
}

export interface SuiteFinding extends Symptom {
  /** Numbers the causes from 1. Within a cause, the confirmed findings come first. */
  cause: number;
  trial: string;
  /** The title of the scenario that shows it. */
  scenario?: string;
  /** The file of the scenario that shows it. */
  file: string;
}

export interface ComparisonPlan {
  settings: CompareSettings;
  /** The scenarios with trials, including those that will not run, and the pairs and operations that each tries. */
  scenarios: { name: string; subjects: string[] }[];
  isWholeSuite: boolean;
}

/** `passed` names the scenarios that passed with every seed. Any other may have ended before some of its trials. */
export function summarizeComparison(
  { settings, scenarios, isWholeSuite }: ComparisonPlan,
  runs: readonly ConformanceRun[],
  passed: readonly string[],
): ComparisonSummary {
  const coverages = runs.flatMap(({ report }) =>
    report.checks.flatMap(({ coverage }) => (coverage.comparison ? coverage : [])),
  );
  const collect = (pick: (facts: ComparisonFacts) => string[]) => [
    ...new Set(coverages.flatMap(({ comparison }) => pick(comparison!))),
  ];
  const used = collect((facts) => facts.usedWaivers);
  const untried = scenarios.flatMap(({ name, subjects }) => (passed.includes(name) ? [] : subjects));
  const notes = Object.keys(COMPARISON_NOTES).map(
    (kind) => [kind, collect((facts) => facts.notes[kind] ?? [])] as const,
  );
  const errors = runs.flatMap(({ report }) => serverErrorsOf(report));
  const otherFindings = listFindingIds(
    runs.flatMap(({ report, interrupted }) =>
      interrupted || !isWholeSuite ? [] : report.checks.filter(({ checker }) => checker !== 'compare'),
    ),
  );
  return {
    isWholeSuite,
    trials: sum(coverages.map(({ counts }) => counts.trials ?? 0)),
    serialRuns: sum(coverages.map(({ counts }) => (counts.serialRuns ?? 0) - (counts.borrowedRuns ?? 0))),
    findings: listSuiteFindings(runs),
    ...(otherFindings.length > 0 && { otherFindings }),
    unrepeated: runs.flatMap(({ number, report: { obligations = [] } }) =>
      obligations.flatMap((one) =>
        isNote(one) && one.what === FINDING_REPEATS.met().what ? `In scenario ${number}, ${one.why}` : [],
      ),
    ),
    // The first scenario has the log of a serial run that later ones borrow.
    serverErrors: Array.from(
      Map.groupBy(errors, ({ kind, subject }) => `${kind} ${subject}`).values(),
      ([first]) => first,
    ),
    waivers: WAIVER_KEYS.flatMap((key) =>
      (settings[key] ?? []).map((entry) => {
        const matched = used.includes(entry);
        const mayMatch = untried.some((subject) => key !== 'allow' || findWaiver({ allow: [entry] }, subject));
        return { key, entry, ...((matched || !mayMatch) && { matched }) };
      }),
    ),
    notes: Object.fromEntries(notes.filter(([, subjects]) => subjects.length > 0)),
    jobQueues: Array.from(
      Map.groupBy(
        coverages.flatMap(({ comparison }) => comparison!.jobQueues ?? []),
        ({ library }) => library,
      ),
      ([library, uses]) => ({ library, paths: [...new Set(uses.flatMap(({ paths }) => paths))].sort() }),
    ),
    bookkeeping: collect((facts) => facts.bookkeeping),
    varying: collect((facts) => facts.varying),
    omissions: collect((facts) => facts.omissions),
  };
}

/** Lists the findings by cause. Several seeds, or several starting states, may show one finding, which is listed once. */
function listSuiteFindings(runs: readonly ConformanceRun[]): SuiteFinding[] {
  const confirmedFirst = runs.toSorted(
    (a, b) => Number(!confirmingFileOf(a.report)) - Number(!confirmingFileOf(b.report)),
  );
  const all = confirmedFirst.flatMap(({ report, interrupted }) => {
    const { checks, scenario } = report;
    const file = confirmingFileOf(report) ?? report.file!;
    const found = findComparisonFinding(checks);
    if (found === undefined || interrupted) return [];
    return { ...toSymptom(found), trial: found.details.test.name, ...(scenario && { scenario }), file };
  });
  return groupFindingsByCause(all).flatMap((own, i) =>
    Array.from(Map.groupBy(own, ({ name }) => name).values(), ([first]) => ({ ...first, cause: i + 1 })),
  );
}

export function describeComparison(comparison: ComparisonSummary, runs: readonly ConformanceRun[]): SummaryAdditions {
  const { isWholeSuite, trials, serialRuns } = comparison;
  const hasOtherFailure = runs.some(({ report }) =>
    report.checks.some(({ checker, verdict }) => verdict === 'fail' && checker !== 'compare'),
  );
  return {
    lead: countCauses(comparison),
    extent: ` Compared ${pluralize(trials, 'trial')} with ${pluralize(serialRuns, 'serial run')}.`,
    sections: listComparisonSections(comparison),
    untested: listUncompared(comparison),
    warnings: listBriefWarnings(comparison),
    causes: {
      covers: ({ checks }) => findComparisonFinding(checks) !== undefined,
      listOthers: (explained) => listOtherCauses(comparison.findings, explained),
    },
    isWholeSuite,
    // The summary lists the findings, and says why scenarios are undecided.
    replacesTable: isWholeSuite && !hasOtherFailure,
  };
}

function listOtherCauses(findings: readonly SuiteFinding[], { checks }: Report): FurtherCause[] {
  const found = findComparisonFinding(checks);
  const explained = found && findings.find(({ name }) => name === toSymptom(found).name);
  const others = findings.filter(({ cause }) => cause !== explained?.cause);
  return Array.from(Map.groupBy(others, ({ cause }) => cause).values(), ([{ name, paths }]) => ({
    name,
    summary: `in ${paths.join(', ') || 'the replies'}`,
  }));
}

function listBriefWarnings({ serverErrors, unrepeated, notes, waivers }: ComparisonSummary): string[] {
  return [
    ...serverErrors.map(({ subject, summary }) => `${subject}: ${summary}`),
    ...unrepeated,
    ...waivers.flatMap(({ key, entry, matched }) =>
      matched === false ? `compare.${key} has "${entry}", which matched nothing.` : [],
    ),
    ...Object.entries(notes).flatMap(([kind, subjects]) =>
      kind === SERVER_ERROR_NOTE && serverErrors.length > 0 ? [] : `${subjects.join(', ')}: ${COMPARISON_NOTES[kind]}.`,
    ),
  ];
}

/** Returns a sentence with a trailing space, or '' if there is no finding. */
function countCauses({ findings, otherFindings = [] }: ComparisonSummary): string {
  const count = (findings.at(-1)?.cause ?? 0) + otherFindings.length;
  const total = findings.length + otherFindings.length;
  if (count === 0) return '';
  const others = otherFindings.length > 0 ? `, including ${joinWithAnd(otherFindings)}` : '';
  return `Found ${pluralize(count, 'cause')}${total > count ? ` of ${total} findings` : ''}${others}. `;
}

/** The scenario is named only if its title adds something to the subject, as `compare book + book, near a limit` does. */
function describeFinding({ name, subject, trial, scenario = subject }: SuiteFinding): string {
  return `${name} (${trial}${scenario.endsWith(subject) ? '' : `, in "${scenario}"`})`;
}

/** The first finding is shown with its file, and the others with any further data in which they differ. */
function describeCause([first, ...others]: readonly SuiteFinding[]): SummarySection {
  const describeOther = (finding: SuiteFinding) => {
    const further = finding.paths.filter((path) => !first.paths.includes(path));
    return { text: `${describeFinding(finding)}${further.length > 0 ? `, also in ${abridgePaths(further)}` : ''}` };
  };
  return {
    heading: `Cause ${first.cause}, ${pluralize(others.length + 1, 'finding')} in ${abridgePaths(first.paths) || 'the replies'}`,
    items: [{ text: describeFinding(first), code: first.file }, ...others.map(describeOther)],
  };
}

/** Only so many errors have their statements. More would push the findings off the screen. */
const MAX_EXPLAINED_ERRORS = 3;

export function listComparisonSections({
  findings,
  unrepeated,
  serverErrors,
  waivers,
  jobQueues,
  notes,
}: ComparisonSummary): SummarySection[] {
  const allowed = waivers.flatMap(({ key, entry }) => (key === 'allow' ? entry : []));
  const code = formatWaiver('allow', [...new Set([...allowed, ...findings.map(({ subject }) => subject)])]);
  const minor = Object.entries(notes).filter(([kind]) => kind !== SERVER_ERROR_NOTE);
  const toNote = ([kind, subjects]: [string, string[]]) => ({
    text: `${subjects.join(', ')}: ${COMPARISON_NOTES[kind]}.`,
  });
  return [
    ...Array.from(Map.groupBy(findings, ({ cause }) => cause).values(), describeCause),
    {
      heading: 'WARNING, server errors in serial runs',
      items: [
        ...Object.entries(notes)
          .filter(([kind]) => kind === SERVER_ERROR_NOTE)
          .map(toNote),
        ...serverErrors.map(({ subject, summary, exception, statements }, i) => ({
          text: `${subject}: ${summary}`,
          lines: [exception, ...(i < MAX_EXPLAINED_ERRORS ? statements : [])],
        })),
      ],
      ...(serverErrors.length > 0 && { link: { id: SERVER_ERRORS_ID, text: 'All statements of these trials' } }),
    },
    { heading: 'WARNING, failures that did not repeat on new members', items: unrepeated.map((text) => ({ text })) },
    { heading: 'Notes', items: minor.map(toNote) },
    {
      heading: 'Waivers',
      items: [
        ...waivers.map(({ key, entry, matched }) => ({
          text: `compare.${key} has "${entry}"${matched === false ? ', which matched nothing. Correct or remove it' : ''}.`,
        })),
        ...jobQueues.map(({ library, paths }) => ({
          text: `What ${library} stores for itself is not compared, except for jobs that serial runs leave queued: ${abridgePaths(paths)}.`,
        })),
        ...(findings.length > 1
          ? [{ text: 'If all these findings are intended, put this in the system file:', code }]
          : []),
      ],
    },
  ].filter(({ items }) => items.length > 0);
}

/** A column that has a finding was compared, even if another scenario, or a part of its values, was not. So it is not listed. */
export function listUncompared({ bookkeeping, varying, omissions, findings }: ComparisonSummary): string[] {
  const differing = findings.flatMap(({ paths }) => paths);
  // A finding names a key by a pattern, as in `job:*.attempts`.
  const isUncompared = (path: string) =>
    !differing.some((one) => one === path || (one.includes('*') && matchesIgnored(one, path)));
  function describe(what: string, all: string[]): string[] {
    const paths = all.filter(isUncompared);
    return paths.length > 0 ? [`${what} (${abridgePaths(paths)})`] : [];
  }
  const data = [
    ...describe('generated values, apart from which rows share an ID', varying),
    ...describe('data that changes without any update', bookkeeping),
    'memory that no read shows',
  ];
  return [
    'A bug that serial runs share: they are taken to be right.',
    'Most combinations of arguments. To race certain values, list only those in the system file.',
    `Not compared: ${data.join('; ')}.`,
    "The members' own files, and a crash between writes to them, which no traffic shows.",
    ...(omissions.length > 0 ? [`Left out: ${omissions.join('; ')}.`] : []),
  ];
}

const MAX_PATHS = 6;

function abridgePaths(paths: readonly string[]): string {
  const more = paths.length - MAX_PATHS;
  return `${paths.slice(0, MAX_PATHS).join(', ')}${more > 0 ? ` and ${more} more (--json lists them)` : ''}`;
}
