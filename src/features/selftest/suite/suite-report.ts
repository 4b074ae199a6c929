/** Formats the test of a system file's suite. Each problem comes with the edit that removes it. */

import { EXIT, outcomeOfExitCode } from '../../../app/exit-code.js';
import { escapeTerminal } from '../../../report/escape.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { alignColumns } from '../../../support/text/display-width.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { splitMessageLines } from '../../../support/text/plain-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { RequirementGap } from './gaps.js';
import type { MutantOutcome } from './mutant-outcome.js';
import type { SuiteTest } from './test-suite.js';

interface Advice {
  text: string;
  command?: string;
}

export function formatSuiteTest(test: SuiteTest, layout: TextLayout): string {
  const { system, reference, mutants, gaps, code, formatCommand } = test;
  const { host, scenarios } = reference.summary;
  const suite = `the suite of ${system.name} ${host === 'sim' ? 'in simulation' : 'in real time'}`;
  const wrap = (text: string) => wrapText('', 0, text, layout);
  if (reference.code === EXIT.interrupted) return 'Interrupted during the test of the reference.\n';
  if (reference.code !== EXIT.asExpected) {
    const head = wrap(`The reference does not pass ${suite}, so no mutant was run.`);
    return [...head, '', reference.conclusion, '', 'For the whole report, run:', formatCommand(), ''].join('\n');
  }
  const section = (heading: string, items: readonly Advice[]) => {
    const lines = items.flatMap(({ text, command }) => [
      ...wrapText('- ', 2, text, layout),
      ...(command === undefined ? [] : [`  ${command}`]),
    ]);
    return items.length === 0 ? [] : [[`${heading}:`, ...lines]];
  };
  const unkilled = mutants.filter(({ status }) => status !== 'killed');
  const failures = gaps.filter(({ isFailure }) => isFailure);
  const paragraphs = [
    wrap(`The reference passes ${suite} (${pluralize(scenarios.started, 'scenario')}).`),
    ...(mutants.length === 0 ? [] : [formatMutantTable(mutants)]),
    ...section('Warnings, which do not affect the exit code', [
      ...listReferenceWarnings(test),
      ...mutants.filter(isMisquoted).map((one) => adviseOnQuote(one, test)),
    ]),
    ...section('Left untested', gaps.filter(({ isFailure }) => !isFailure).map(describeAllowedGap)),
    ...section('To fix', [...unkilled.map((one) => adviseOnSurvivor(one, test)), ...adviseOnGaps(failures)]),
    wrap(code === EXIT.interrupted ? 'Interrupted before all mutants had run.' : formatTotals(test)),
  ];
  return `${paragraphs.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

export function suiteTestJson({ system, reference, mutants, gaps, code }: SuiteTest): object {
  return {
    system: system.name,
    outcome: outcomeOfExitCode(code),
    asExpected: code === EXIT.asExpected,
    reference: { outcome: outcomeOfExitCode(reference.code), conformance: reference.summary },
    mutants,
    untested: gaps,
  };
}

function isMisquoted({ breaks, quoted }: MutantOutcome): boolean {
  return breaks !== undefined && quoted !== undefined && !quoted.includes(breaks);
}

function formatMutantTable(mutants: readonly MutantOutcome[]): string[] {
  const rows = mutants.map((mutant) => {
    const { name, status, breaks, scenario = 'the generated search', quoted = [] } = mutant;
    if (status !== 'killed') return [name, status.toUpperCase(), '-', '-'];
    const shown = breaks !== undefined && quoted.includes(breaks) ? breaks : (quoted[0] ?? 'nothing');
    return [name, status, scenario, isMisquoted(mutant) ? `${shown}, not ${breaks}` : shown];
  });
  return alignColumns([['mutant', 'result', 'by', 'quoted'], ...rows], 'left').map(escapeTerminal);
}

function listReferenceWarnings({ reference }: SuiteTest): Advice[] {
  return (reference.summary.requirements ?? []).flatMap(({ name, failedIn, why }) =>
    failedIn === undefined ? [] : { text: `The reference breaks ${name}. In ${failedIn[0]}, ${why}` },
  );
}

function adviseOnQuote(mutant: MutantOutcome, { formatCommand }: SuiteTest): Advice {
  const { name, breaks, scenario, quoted = [], violated: [rule] = [] } = mutant;
  const instead = quoted.length === 0 ? 'no requirement' : joinWithAnd(quoted);
  const edits = [
    ...(rule === undefined ? [] : [`list ${rule} in the data-rules of ${breaks}`]),
    rule === undefined
      ? `put "requirement: ${breaks}" on the step that fails in ${scenario}`
      : `add a step with "requirement: ${breaks}" whose expect the mutant fails`,
    ...(quoted.length === 0 ? [] : [`set "breaks: ${quoted[0]}"`]),
  ];
  const text = `For ${name}, an implementer would be shown ${instead} instead of ${breaks}. To correct that, ${edits.join(', or ')}.`;
  return { text, command: formatCommand(name) };
}

function adviseOnSurvivor({ name, breaks, status, why }: MutantOutcome, { formatCommand }: SuiteTest): Advice {
  const step = breaks === undefined ? 'an expect' : `an expect and "requirement: ${breaks}"`;
  const text =
    status === 'survived'
      ? `${name} passes the suite. Add a scenario that triggers its bug, and give the step that shows it ${step}. If there is one, check that the node turns the bug on.`
      : `${name} neither passes nor fails the suite: ${splitMessageLines(why!).join(' ')}`;
  return { text, command: formatCommand(name) };
}

/** A first draft has the same gap many times, so each remedy is given once. */
function adviseOnGaps(gaps: readonly RequirementGap[]): Advice[] {
  const byReason = Map.groupBy(
    gaps.filter(({ why }) => why !== undefined),
    ({ why }) => why,
  );
  const namesOf = (some: readonly RequirementGap[]) => joinWithAnd(some.map(({ name }) => name));
  const untested = [...byReason].map(([why, same]) => `${namesOf(same)} (${why})`);
  const unbroken = gaps.filter(({ lacks }) => lacks.includes('mutant'));
  const texts = [
    untested.length > 0 &&
      `No run tests ${untested.join('; ')}. Put "requirement: NAME" on a step with an expect, or give the mark data-rules that a scenario exercises. If no run can observe it, say why in data-untested.`,
    unbroken.length > 0 &&
      `No mutant breaks ${namesOf(unbroken)}. Plant a bug for each, and list it under "mutants", as in NAME: {config: {bug: NAME}, breaks: ${unbroken[0].name}}.`,
  ];
  return texts.flatMap((text) => (text === false ? [] : { text }));
}

function describeAllowedGap({ name, level, lacks, why, isExcused }: RequirementGap): Advice {
  return { text: isExcused ? `${name}: ${why}` : `${name}, a ${level}, has no ${lacks.join(' and no ')}.` };
}

function formatTotals({ system: { ownRequirements = [] }, mutants, gaps, code }: SuiteTest): string {
  const killed = mutants.filter(({ status }) => status === 'killed').length;
  const verdict = code === EXIT.asExpected ? 'PASS' : code === EXIT.undecided ? 'UNKNOWN' : 'FAIL';
  const covered = `${ownRequirements.length - gaps.length} of ${pluralize(ownRequirements.length, 'requirement')}`;
  const ofRequirements = ownRequirements.length === 0 ? '' : ` There is a scenario and a mutant for ${covered}.`;
  return `${verdict}: the suite kills ${killed} of ${pluralize(mutants.length, 'mutant')}.${ofRequirements}`;
}
