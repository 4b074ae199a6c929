import { type ConformanceRun, hasOnlyWarning } from '../../app/run/conformance-run.js';
import { escapeTerminal } from '../../report/escape.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { addIfAbsent } from '../../support/collections.js';

/** Prints the results of `conform` as they arrive. */
export interface RunLinePrinter {
  add(run: ConformanceRun): void;
  /** Prints the line of a scenario whose run does not count, as when the programs lack an optional feature. */
  addSkipped(run: ConformanceRun, why: string): void;
  /** Prints the line of a scenario whose remaining seeds will not run. */
  flush(): void;
}

const MAX_BRIEF_LINES = 3;

/** Prints only the first few scenarios that do not pass, so that a long suite shows early that it will fail. */
export function createBriefLinePrinter(print: (text: string) => void): RunLinePrinter {
  const printed = new Set<number>();
  return {
    flush() {},
    addSkipped() {},
    add(run) {
      const label = labelOf(run);
      if (run.report.asExpected || label === 'stopped' || printed.size >= MAX_BRIEF_LINES) return;
      if (addIfAbsent(printed, run.number)) print(formatColumns(run.number, label, run.report.scenario ?? ''));
    },
  };
}

/** On a broker, each run gets a line. Simulated runs are many and short, so all seeds of a scenario share one. */
export function createRunLinePrinter(isSimulated: boolean, print: (text: string) => void): RunLinePrinter {
  let pending: ConformanceRun[] = [];
  function flush(): void {
    if (pending.length > 0) print(formatLine(pending, pending[0].seeds ?? 1));
    pending = [];
  }
  return {
    flush,
    addSkipped({ number, report }, why) {
      flush();
      print(formatColumns(number, 'skipped', `${report.scenario} (${why})`));
    },
    add(run) {
      if (pending[0]?.number !== run.number) flush();
      pending.push(run);
      if (!isSimulated || pending.length === run.seeds) flush();
    },
  };
}

/** The labels of a run, most important first. */
const LABELS = ['fail', 'missed', 'unreadable', 'broken', 'stopped', 'unknown', 'warning', 'pass'] as const;

function labelOf(run: ConformanceRun): (typeof LABELS)[number] {
  if (hasOnlyWarning(run)) return 'warning';
  return run.interrupted === true ? 'stopped' : deriveReportOutcome(run.report).kind;
}

/** Formats the most important result among some runs of one scenario. */
function formatLine(runs: readonly ConformanceRun[], seeds: number): string {
  const label = LABELS.find((candidate) => runs.some((run) => labelOf(run) === candidate))!;
  const matching = runs.filter((run) => labelOf(run) === label);
  const { number, report } = matching[0]!;
  const share = `${matching.length} of ${runs.length} seeds${label === 'pass' ? '' : `, first on seed ${report.seed}`}`;
  const which = seeds === 1 ? '' : ` (${runs.length === 1 ? `seed ${report.seed}` : share})`;
  const cause = label === 'broken' ? `: ${report.broken!.split('\n')[0]}` : '';
  return formatColumns(number, label, `${report.scenario}${which}${cause}`);
}

function formatColumns(number: number, label: string, text: string): string {
  return `${String(number).padStart(3)}  ${label.padEnd(8)} ${escapeTerminal(text)}\n`;
}
