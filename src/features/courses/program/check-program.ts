import type { TimeBudget } from '../../../../checkers/base/checker.js';
import type { Verdict, Violation } from '../../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { concludeIncomplete, concludeRun, type RunVerdict } from '../../../../checkers/verdict/obligations/conclude.js';
import { createCheckerRequest, runCheckers } from '../../../../checkers/verdict/run-checkers.js';
import type { History } from '../../../history/history.js';
import { earlyStopReason } from '../../../run/expectations.js';
import { qualifyImportedChecks } from '../../../run/imported-checks.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { truncateText } from '../../../support/text/format-text.js';
import { AssignmentInputError, OutputPatternError } from '../course/assignment.js';
import { PROGRAM_OUTPUT_FILE } from './hosts/program-io.js';
import { convertOutput } from './output-history.js';
import { comparedValuesOf, setComparedValues } from './output-notes.js';
import { programOf } from './section.js';

const QUOTED_LINES = 8;
const QUOTED_WIDTH = 100;
const CONTEXT = { before: 3, after: 1 };

export interface CheckedProgram {
  checks: Verdict[];
  verdict: RunVerdict;
}

/** Checks the run of a whole program: that it exited normally, and then its output, as `check --output` does. */
export function checkProgramRun(scenario: Scenario, history: History, budget?: TimeBudget): CheckedProgram {
  const [row] = rowsOfKind(history, 'run', 'output');
  const { text, tail } = row === undefined ? {} : (history.body(row) as { text?: unknown; tail?: unknown });
  const requests = [createCheckerRequest('protocol')];
  const [protocol] = runCheckers(history, requests);
  if (protocol!.verdict === 'fail') {
    const checks = [{ ...protocol!, violations: protocol!.violations.map((one) => withLastLines(one, tail)) }];
    return { checks, verdict: withoutExercise(concludeRun(checks, requests, history), []) };
  }
  const stopped = earlyStopReason(history);
  if (stopped !== undefined || typeof text !== 'string') return undecided(stopped ?? 'the program did not finish');
  const { input, output: file, settings, patterns } = programOf(scenario)!;
  if (file !== undefined && text === '') return undecided(`the program exited without writing anything to ${file}`);
  let printed: History;
  try {
    const outputs = [{ file: PROGRAM_OUTPUT_FILE, text }];
    const inputText = { file: input.name, text: input.text };
    const system = scenario.definition;
    const described = patterns ? [{ file: 'program.patterns', text: patterns }] : [];
    printed = convertOutput({ system, inputText, outputs, settings, displayName: PROGRAM_OUTPUT_FILE }, described);
  } catch (error) {
    if (error instanceof AssignmentInputError || error instanceof OutputPatternError)
      return undecided(`the output cannot be read: ${error.message}`);
    throw error;
  }
  setComparedValues(history, comparedValuesOf(printed)!);
  return checkOutput(printed, text, row!, budget);
}

/** `row` is the event of the run that holds the output. A violation cites it, because `printed` is not saved. */
function checkOutput(printed: History, text: string, row: number, budget: TimeBudget | undefined): CheckedProgram {
  const requests = printed.header.checks;
  const lines = text.trimEnd().split('\n');
  const checks = qualifyImportedChecks(printed, runCheckers(printed, requests, undefined, budget)).map((check) => ({
    ...check,
    violations: check.violations.map((violation) => withCitedLines(violation, printed, lines)),
  }));
  const verdict = concludeRun(checks, requests, printed);
  const cite = ({ details: _details, steps, ...violation }: Violation): Violation => ({
    ...violation,
    events: [row],
    steps: steps.map((step) => ({ ...step, events: [row] })),
  });
  return {
    checks: checks.map(({ certificate: _certificate, ...check }) => ({
      ...check,
      violations: check.violations.map(cite),
    })),
    verdict: withoutExercise(verdict, verdict.remarks),
  };
}

/** Quotes the output around the violation's last line. If it has none, as when a line is missing, the one before stands in. */
function withCitedLines(violation: Violation, printed: History, lines: readonly string[]): Violation {
  const findLastLine = (events: readonly number[]) =>
    events.map((event) => printed.body(event).line).findLast((line) => typeof line === 'number');
  const cited = findLastLine(violation.events);
  const anchor = cited ?? findLastLine([...Array(violation.events.at(-1) ?? 0).keys()]);
  if (anchor === undefined) return violation;
  const first = Math.max(1, anchor - CONTEXT.before);
  const quoted = lines.slice(first - 1, anchor + CONTEXT.after).map((line, index) => {
    const number = first + index;
    return `${number === cited ? '>' : ' '} output line ${number}: ${truncateText(line, QUOTED_WIDTH)}`;
  });
  if (anchor >= lines.length) quoted.push('  end of the output');
  return { ...violation, summary: [violation.summary, ...quoted].join('\n') };
}

/** The harness performs no operations, so there are none to account for. */
function withoutExercise({ exercise: _exercise, ...verdict }: RunVerdict, remarks: string[]): RunVerdict {
  return { ...verdict, remarks };
}

function withLastLines(violation: Violation, tail: unknown): Violation {
  if (typeof tail !== 'string' || tail === '') return violation;
  const lines = tail.split('\n').slice(-QUOTED_LINES);
  return { ...violation, summary: [`${violation.summary} Its last output:`, ...lines].join('\n') };
}

function undecided(because: string): CheckedProgram {
  return { checks: [], verdict: concludeIncomplete(because) };
}
