import type { RunExplainer } from '../../app/run/run-report.js';
import type { Header } from '../../history/header.js';
import { findSection, type Report, type ReportSection } from '../../report/report.js';
import { pluralize } from '../../support/text/pluralize.js';
import { finalAssignmentOutput } from './inputs/input-scenario.js';
import { comparedValuesOf } from './program/output-notes.js';

interface OutputSection extends ReportSection {
  name: 'assignment output';
  /** How many of the output's balances, outcomes and other values were compared. */
  json: { valuesCompared: number };
}

/** A whole program has no operations, and a violation may quote its last lines. */
const PROGRAM_SECTION: ReportSection = { name: 'whole program', omits: ['statistics'], quotesOutput: true };

const isWholeProgram = ({ scenario }: Header) => Object(scenario).program !== undefined;

/** Reports on an assignment output, whether it was read from a file or printed by a whole program. */
export const outputExplainer: RunExplainer = {
  name: 'assignment output',
  appliesTo: (header) => header.host === 'import' || isWholeProgram(header),
  listSections(history) {
    const count = comparedValuesOf(history);
    return [
      ...(isWholeProgram(history.header) ? [PROGRAM_SECTION] : []),
      ...(count === undefined ? [] : [createOutputSection(count)]),
    ];
  },
};

/** Prints the final state of a bank as the assignment's program would. */
export const finalStateExplainer: RunExplainer = {
  name: 'final state',
  appliesTo: ({ scenario }) => Object(scenario).steps !== undefined,
  formatFinalState: finalAssignmentOutput,
};

/** An output has no operations of its own to account for, and `show` cannot read it. */
function createOutputSection(valuesCompared: number): OutputSection {
  return {
    name: 'assignment output',
    caveats: [`Compared ${pluralize(valuesCompared, 'value')} of the output.`],
    omits: ['exercise', 'inspect'],
    json: { valuesCompared },
  };
}

export function countComparedValues(report: Report): number {
  return findSection<OutputSection>(report, 'assignment output')?.json.valuesCompared ?? 0;
}
