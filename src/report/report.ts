import { basename, extname } from 'node:path';
import { isBlocking, type Obligation, type ObligationKind, sortObligations } from '../../checkers/base/obligation.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import type { RunExercise } from '../../checkers/evidence/exercise/exercise.js';
import type { MaelstromStatistics } from '../../checkers/evidence/workloads/maelstrom-statistics.js';
import type { ExpectedVerdict } from '../../checkers/verdict/expected-verdict.js';
import { fileOfScenarioPath, joinScenarioPath, splitScenarioPath } from '../support/scenario-path.js';
import { quoteShellWord } from './escape.js';
import type { ViolationExplanation } from './explanation/step.js';
import type { NodeStates } from './node-states.js';

/**
 * Everything known about one checked history, whether it was just recorded or read from a file. Every reporter is a
 * pure function of a report, plus the history if it prints events. Fields that also appear in `--json` output have the
 * same names here.
 */
export interface Report {
  /** The scenario's title. Undefined if the history did not come from a scenario. */
  scenario?: string;
  system: string;
  nodes: readonly string[];
  seed: number;
  /** The host as a phrase, such as "in simulation" or "on the embedded broker". */
  where: string;
  /** Path of the history. Undefined if it was only kept in memory. */
  history?: string;
  /** The file that the user named: a scenario, a log or an assignment output. */
  file?: string;
  /** The line of `file` that contains the first violation or error. */
  line?: number;
  /** Duration of the run in seconds. Absent if nothing was run. */
  seconds?: number;
  /** The flags that `touchstone show` needs to find the same violations as this report. */
  showFlags?: readonly string[];
  /** Whether a node or client is the user's program, whose output is saved next to the history. */
  hasUserPrograms?: boolean;
  /** Whether the native simulator ran a node. */
  isNative?: boolean;
  /** A history that is checked without being run is expected to pass. */
  expected: ExpectedVerdict;
  asExpected: boolean;
  verdict: 'pass' | 'fail' | 'unknown';
  /** The reason for the verdict. */
  because: string;
  checks: readonly Verdict[];
  /** What led to the first violations. Absent if there are none, or if there is no history. */
  explanations?: readonly ViolationExplanation[];
  /** Present if the nodes of a simulated failure offer their state. */
  nodeStates?: NodeStates | undefined;
  /** What was asked for, and what became of it. Absent if the input was unreadable. */
  obligations?: readonly Obligation[];
  /** Names of the checkers that ran by default and found nothing to check. */
  notExercised: readonly string[];
  /** Warnings that do not affect the verdict, such as a fault that affected nothing. */
  remarks?: readonly string[];
  /** Quotes an exception that a member printed, for a search, which omits the warnings of its failing run. */
  printedException?: string | undefined;
  /** Properties that `--black-box` assumes, because only the nodes' local events could confirm them. */
  onTrust?: readonly string[];
  /** What the run exercised. Absent if there is no history. */
  exercise?: RunExercise | undefined;
  /** Set for Maelstrom's workloads and for scenarios with targets. */
  statistics?: MaelstromStatistics | undefined;
  /** The expectations about steps and final state that were not met. */
  unmet: readonly { where: string; summary: string; events: readonly number[]; requirement?: string }[];
  /** Why the run could not complete: the harness or broker failed, or a node never replied to `init`. */
  broken?: string;
  /** True if the input was invalid, so nothing was checked. `broken` then holds the error message. */
  isUnreadable?: boolean;
  /** If the run ended early because nodes stopped responding, a sentence that names them. */
  silent?: string;
  /** True if `because` begins with that sentence. */
  blamesSilence?: boolean;
  /** What features add. */
  sections?: readonly ReportSection[];
  /** The command that starts Touchstone from the user's directory, such as `npx touchstone`. */
  program: readonly string[];
  /** The arguments to `program` that reproduce this report. */
  again: readonly string[];
}

/** What a feature adds to a report, as plain data, so that it can come from a worker. The feature may keep further fields in it. */
export interface ReportSection {
  name: string;
  /** Sentences on the extent of the result. */
  caveats?: readonly string[];
  /** Lines that a full report prints below its statistics. */
  output?: readonly string[];
  /** They do not affect the verdict, but even a passing run gets a page for them. */
  warnings?: readonly ReportWarning[];
  /** Lines that the screen of a violation offers before the usual commands. */
  commands?: readonly string[];
  /** The parts of the terminal's report that do not apply. With `inspect`, the screen of a failure offers a rerun instead. */
  omits?: readonly ('statistics' | 'exercise' | 'throughput' | 'inspect')[];
  /** Whether the reason for the verdict may go on with lines of a program's output, which must not be wrapped. */
  quotesOutput?: boolean;
  /** For a baseline: the findings with their data, if the run has shown more of them than its violations do. */
  findings?: readonly string[];
  /** Whether the command that reruns the report shows its failure even in real time. */
  isRepeatable?: boolean;
  /** Further keys of the run in `--json`. */
  json?: Readonly<Record<string, unknown>>;
  /** Further CSV columns and JUnit properties. */
  columns?: Readonly<Record<string, string>>;
}

export interface ReportWarning {
  /** An overview lists the warnings of its runs by topic. `id` is that of the topic's section on a run's page. */
  topic: { id: string; title: string };
  /** One sentence for that list. */
  brief: string;
  /** The terminal prints `text`, and then `lines` without wrapping them. */
  text: string;
  lines: readonly string[];
}

export function findSection<Section extends ReportSection>(
  { sections = [] }: Pick<Report, 'sections'>,
  name: Section['name'],
): Section | undefined {
  return sections.find((one): one is Section => one.name === name);
}

export function withSections(report: Report, ...added: ReportSection[]): Report {
  return { ...report, sections: [...(report.sections ?? []), ...added] };
}

type SectionList = 'caveats' | 'output' | 'warnings' | 'commands' | 'omits';

/** Concatenates one list of all sections. */
export function listInSections<List extends SectionList>({ sections = [] }: Report, list: List) {
  return sections.flatMap<NonNullable<ReportSection[List]>[number]>((one) => one[list] ?? []);
}

export function mergeSections<Table extends 'json' | 'columns'>(
  { sections = [] }: Report,
  table: Table,
): NonNullable<ReportSection[Table]> {
  return Object.assign({}, ...sections.map((one) => one[table]));
}

/** Returns the sentences that qualify a result without changing it: its extent, assumed properties and warnings. */
export function caveatsOf(report: Report): string[] {
  const { onTrust = [], remarks = [], obligations = [], broken, exercise, verdict, where } = report;
  // What a run has not exercised only distracts from the reason why it never began.
  if (broken !== undefined && exercise && exercise.operations.due === exercise.operations.neverStarted) return [];
  const assumed = onTrust.length === 0 ? [] : [`Assumed, not checked: ${onTrust.join('; ')}.`];
  const extent = listInSections(report, 'caveats');
  const isUndecided = verdict === 'unknown' && broken === undefined && where !== IMPORTED_WHERE;
  const notes = remarks.map((text) => `Note: ${text}.`);
  return [...(isUndecided ? formatOpenObligations(obligations) : []), ...extent, ...assumed, ...notes];
}

const MAX_OPEN_OBLIGATIONS = 3;
const FAULT_OBLIGATIONS: readonly ObligationKind[] = ['action', 'fault', 'fault-effect'];

/** Names the required obligations that are open, each with the line that asks for it. */
export function formatOpenObligations(obligations: readonly Obligation[]): string[] {
  const open = sortObligations(obligations.filter(isBlocking));
  // A run that has not ended explains all others.
  if (open.some(({ kind }) => kind === 'completion')) return [];
  // One cause often leaves several obligations of a line open.
  const lines = [
    ...Map.groupBy(open, ({ source, kind }) => `${source} ${FAULT_OBLIGATIONS.includes(kind)}`).values(),
  ].map(
    ([first], i) => `${i > 0 && first!.group ? `Also: ${first!.group}` : `Open: ${first!.what}`} (${first!.source}).`,
  );
  const more = lines.splice(MAX_OPEN_OBLIGATIONS).length;
  return more > 0 ? [...lines, `--json lists ${more} more.`] : lines;
}

export function formatExpectedVerdict(expected: ExpectedVerdict): string {
  return typeof expected === 'string' ? expected : `fail: ${expected.fail.join(', ')}`;
}

/** Formats an unmet expectation. A bare `line:column` looks like a time of day, so it gets the file name in front. */
export function formatUnmetExpectation({ file }: Report, { where, summary }: Report['unmet'][number]): string {
  return `${file !== undefined && /^\d+:/.test(where) ? `${fileOfScenarioPath(file).split(/[/\\]/).at(-1)}:` : ''}${where}: ${summary}`;
}

/** Returns the scenario's title, or else the history's path, or else the system's name. */
export function reportTitle({ scenario, history, system }: Report): string {
  return scenario ?? history ?? system;
}

/** The `where` of a log or an assignment output, which Touchstone did not run. */
export const IMPORTED_WHERE = '(imported)';

/** Returns `, seed 7`, or nothing if no seed was involved. */
export function formatSeedSuffix({ where, seed, isUnreadable }: Report): string {
  return where === IMPORTED_WHERE || isUnreadable === true ? '' : `, seed ${seed}`;
}

/** Returns the system, the host and the seed, such as `paxos-bank in simulation, seed 7`. */
export function describeOrigin(report: Report): string {
  return `${report.system} ${report.where}${formatSeedSuffix(report)}`.trim();
}

/** Returns a shell command that reproduces the report. */
export function rerunCommandOf(report: Report): string {
  return [...report.program, ...report.again].map(quoteShellWord).join(' ');
}

/** Returns a scenario's file name without its extension, and its combination. Unlike the title, it is never reworded. */
export function scenarioNameOf(path: string): string {
  const { file, combination } = splitScenarioPath(path);
  return joinScenarioPath(basename(file, extname(file)), combination);
}
