import { formatOptions } from '../../../app/options/run-request.js';
import type { RunExplainer } from '../../../app/run/run-report.js';
import { traitsOf } from '../../../history/traits.js';
import { quoteShellWord } from '../../../report/escape.js';
import type { ExplanationStep } from '../../../report/explanation/step.js';
import { findSection, type Report, type ReportSection, withSections } from '../../../report/report.js';
import { systemReference } from '../../../run/open-system.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { formatFlow } from '../../../scenario/yaml/writer.js';
import { findUntrustedSettings } from '../../clusters/supervision/foreign-config.js';

interface ReplaySection extends ReportSection {
  name: 'replay';
  /** The arguments with which `touchstone replay` repeats the run. */
  replayArguments: readonly string[];
}

export const replayExplainer: RunExplainer = {
  name: 'replay',
  appliesTo: ({ spec, host }) => host === 'sim' && traitsOf(spec).allowsInspection,
  amendRunReport(report, { history, scenario }) {
    if (history === undefined) return report;
    const replayArguments = [history, ...listReplayFlags(scenario)];
    const commands = formatStateCommand(report.program, replayArguments, report.explanations?.[0]?.steps ?? []);
    const section: ReplaySection = { name: 'replay', replayArguments, commands };
    return withSections(report, section);
  },
};

export function replayArgumentsOf(report: Report): readonly string[] | undefined {
  return findSection<ReplaySection>(report, 'replay')?.replayArguments;
}

/** Offers to look inside a simulated cluster at the last event of the evidence. */
export function formatStateCommand(
  program: readonly string[],
  replayArguments: readonly string[] | undefined,
  steps: readonly ExplanationStep[],
): string[] {
  const event = Math.max(...steps.flatMap(({ proves, events }) => (proves.length > 0 ? events : [])));
  if (replayArguments === undefined || event < 0) return [];
  const command = [
    ...program,
    'replay',
    ...replayArguments,
    '--at',
    String(event),
    '--on',
    'MEMBER',
    '--exec',
    'COMMAND',
  ];
  return [`state    ${command.map(quoteShellWord).join(' ')}`];
}

function listReplayFlags(scenario: Scenario): string[] {
  const config = Object.entries(findUntrustedSettings(scenario, scenario.config)).map(
    ([key, value]) => `${key}=${formatFlow(value)}`,
  );
  return formatOptions({ system: systemReference(scenario.definition), config }, ['system', 'config']);
}
