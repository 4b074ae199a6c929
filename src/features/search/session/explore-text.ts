import { dirname } from 'node:path';
import { findingIdOf, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { quoteMemberError } from '../../../../checkers/evidence/members/member-output.js';
import { asPathArgument } from '../../../app/options/command-line.js';
import { describeHostChoice } from '../../../app/run/host-choice.js';
import { traitsOf } from '../../../history/traits.js';
import { escapeTerminal } from '../../../report/escape.js';
import { type ExplanationStep, isExplainedByTraffic } from '../../../report/explanation/step.js';
import { formatNodeStates } from '../../../report/node-states.js';
import { OUTCOME_LABELS } from '../../../report/outcome.js';
import { formatExpectedVerdict, type Report } from '../../../report/report.js';
import {
  type FailureScreen,
  formatFailureScreen,
  formatOtherFindings,
  formatTrafficCommand,
  SCREEN_HEIGHT,
} from '../../../report/terminal/failure-screen.js';
import { type TextLayout, wrapOnTerminal } from '../../../report/terminal/layout.js';
import { formatLabeledLine } from '../../../report/terminal/terminal-report.js';
import { firstViolationPerRule } from '../../../report/violations.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { splitMessageLines } from '../../../support/text/plain-text.js';
import { formatThousands, pluralize } from '../../../support/text/pluralize.js';
import { listViolatedRules, type SeedFinding } from '../explore/tally.js';
import { formatStateCommand, replayArgumentsOf } from '../replay/state-command.js';
import {
  type ExploreReport,
  formatExploreReport,
  formatOtherMessages,
  listUndecided,
  rerunSeedCommand,
  sortByRunCount,
} from './explore-report.js';
import { formatKnownFailures } from './known-failures.js';
import { formatRerun, formatShrunkFile, formatShrunkParts } from './shrink-report.js';
import { explainShrunkScenario, nodeStatesOfShrunk } from './shrunk-cause.js';

/** Leaves room for a notice, or for the progress that a slow search prints to a log. */
const HEIGHT = SCREEN_HEIGHT - 1;

/** Formats all that an exploration has found, including its shrunk scenarios. */
export function formatExploration(report: ExploreReport, layout: TextLayout): string {
  if (isSearchCutToScreen(report, layout)) return formatFailureScreen(buildScreen(report, layout), layout, HEIGHT);
  const shrunk = report.shrunk.map((file) => formatShrunkFile(file, report.flags, report.program, layout));
  return [formatExploreReport(report, layout), ...shrunk].join('\n');
}

/** Formats the first unexpected violation and its files in a few lines, for the time until the report. */
export function formatFindingNotice(report: ExploreReport, layout: TextLayout): string {
  const rule = listUnexpectedRules(report)[0]!;
  const { seeds, summary } = report.exploration.tally.rules[rule]!;
  const text = `${ruleOfFinding(rule)} on seed ${seeds[0]}: ${splitMessageLines(summary)[0]}`;
  const lines = [
    ...wrapOnTerminal('found    ', 9, text, layout),
    ...formatSavedFiles(report, seeds[0]!, true),
    `rerun    ${rerunSeedCommand(report, seeds[0]!)}`,
  ];
  return `${lines.join('\n')}\n`;
}

function formatSavedFiles(
  { histories, scenario, hasRemoteHistories }: ExploreReport,
  seed: number,
  wantsOutput: boolean,
): string[] {
  const history = histories.get(seed);
  if (history === undefined) return [];
  const showsOutput = wantsOutput && hasUserPrograms(scenario) && !hasRemoteHistories;
  return [`history  ${history}`, ...(showsOutput ? [`output   ${dirname(history)}/*.log`] : [])].map(escapeTerminal);
}

/** Whether a search has found an unexpected violation, and has no other problem that needs the full report. */
export function isSearchCutToScreen(report: ExploreReport, { isVerbose }: TextLayout): boolean {
  const { stop, notRun } = report.exploration;
  const isComplete = (stop?.reason ?? 'failure') === 'failure' && notRun.length === 0;
  return isVerbose !== true && isComplete && listUnexpectedRules(report).length > 0;
}

function listUnexpectedRules({ scenario: { expect }, exploration, alreadyKept }: ExploreReport): string[] {
  const isOld = (id: string) =>
    Number(alreadyKept !== undefined && (alreadyKept.has(id) || exploration.tally.rules[id]!.followsOthers === true));
  const expected: readonly string[] = 'fail' in expect ? expect.fail : [];
  return listViolatedRules(exploration.tally)
    .filter((rule) => !expected.includes(ruleOfFinding(rule)))
    .sort((a, b) => isOld(a) - isOld(b));
}

/** Explains the first unexpected violation that was shrunk, or else the first of all. */
function buildScreen(report: ExploreReport, layout: TextLayout): FailureScreen {
  const { scenario, hostChoice, exploration, shrunk, shard, flags, program } = report;
  const unexpected = listUnexpectedRules(report);
  const file = shrunk.filter((one) => 'shrunk' in one).find(({ rule }) => unexpected.includes(rule));
  const rule = file?.rule ?? unexpected[0]!;
  const finding = exploration.tally.rules[rule]!;
  const seed = finding.seeds[0]!;
  const share = `${formatThousands(finding.runs)} of ${pluralize(exploration.tally.runs, 'seed')}`;
  // The lines after the first are a program's output, such as a stack trace, and must not be wrapped.
  const [sentence, ...output] = splitMessageLines((file?.shrunk ?? finding).summary);
  const saved = report.savedRuns.get(seed);
  // What the members printed under the faults that shrinking has removed would only distract.
  const printedException = file ? quoteMemberError(file.shrunk.evidence.run.log!)?.text : saved?.printedException;
  const notes = printedException === undefined ? [] : [`Note: ${printedException}.`];
  const rerun = file ? formatRerun(file.path, flags, program) : rerunSeedCommand(report, seed);
  const steps = file ? explainShrunkScenario(file.shrunk).steps : findSteps(saved, rule);
  // The states of a run belong to its first violation.
  const savedStates = steps === saved?.explanations?.[0]?.steps ? saved.nodeStates : undefined;
  const { allowsInspection } = traitsOf(scenario.definition.spec);
  const replayArguments = file && allowsInspection ? [asPathArgument(file.path)] : saved && replayArgumentsOf(saved);
  return {
    head: [
      ...formatLabeledLine('fail', OUTCOME_LABELS.fail, `${ruleOfFinding(rule)}: ${sentence}`, layout),
      ...[...output, ...notes, ...listCaveats(report)].map((line) => `      ${escapeTerminal(line)}`),
      ...wrapOnTerminal(
        'found in ',
        9,
        `${scenario.name}: ${share} ${describeHostChoice(hostChoice, scenario)}, first on seed ${seed}`,
        layout,
      ),
      ...(file === undefined ? [] : formatShrunkParts(file, layout, steps)),
    ],
    steps,
    tail: [
      ...formatNodeStates(file ? nodeStatesOfShrunk(file.shrunk) : savedStates, layout),
      ...(report.needs?.get(rule) ?? []).flatMap(({ summary }) =>
        wrapOnTerminal('needs    ', 9, `${rule} ${summary}`, layout),
      ),
      ...formatOtherFindings(listOtherFindings(report, rule), layout),
      ...formatKnownFailures(report.review, exploration.tally).flatMap(([label, text]) =>
        wrapOnTerminal(label.padEnd(9), 9, text, layout),
      ),
      ...shrunk.filter((one) => 'problem' in one).map((one) => formatShrunkFile(one, flags, program, layout).trimEnd()),
      ...(shard === undefined ? [] : [`result   ${escapeTerminal(shard.file)}`]),
      ...(file === undefined || exploration.interrupted ? formatSavedFiles(report, seed, exploration.interrupted) : []),
      ...(isExplainedByTraffic(steps) ? [formatTrafficPointer(report, file ? undefined : saved?.history)] : []),
      ...formatStateCommand(program, replayArguments, steps),
      `rerun    ${rerun}`,
    ],
  };
}

/** The run of a shrunk scenario is not saved. */
function formatTrafficPointer({ program }: ExploreReport, history: string | undefined): string {
  return history === undefined
    ? 'traffic  the rerun saves all exchanges and logs, for "show HISTORY --traffic --logs"'
    : formatTrafficCommand(program, history);
}

function listCaveats({ exploration, hostChoice, scenario: { expect } }: ExploreReport): string[] {
  return [
    'fail' in expect && `The scenario expects ${formatExpectedVerdict(expect)}.`,
    exploration.interrupted && 'The command was interrupted.',
    hostChoice.kind === 'nats' && 'In real time, a seed does not fix the timing, so a rerun may differ.',
  ].filter((caveat) => typeof caveat === 'string');
}

function findSteps(run: Report | undefined, rule: string): ExplanationStep[] {
  const entry = firstViolationPerRule(run?.checks ?? []).find(
    (one) => findingIdOf(one.checker, one.violation) === rule,
  );
  return (
    run?.explanations?.find(({ violation, related }) => entry && [violation, ...related].includes(entry.number))
      ?.steps ?? []
  );
}

function listOtherFindings({ exploration: { tally }, shrunk, needs }: ExploreReport, explained: string) {
  const describe = (name: string, finding: SeedFinding) => ({
    name: `${name} on ${formatSeeds(finding)}`,
    summary: finding.summary,
  });
  const rules = listViolatedRules(tally)
    .filter((rule) => rule !== explained)
    .map((rule) => {
      const file = shrunk.filter((one) => 'shrunk' in one).find((one) => one.rule === rule);
      const kinds = (needs?.get(rule) ?? []).filter(({ conclusive }) => conclusive).map(({ kind }) => kind);
      const name = kinds.length === 0 ? rule : `${rule} (only with ${joinWithAnd(kinds)})`;
      return file === undefined ? describe(name, tally.rules[rule]!) : { name: `${name}, shrunk to ${file.path}` };
    });
  return [
    ...rules,
    ...listViolatedRules(tally).flatMap((rule) =>
      formatOtherMessages(rule, tally.rules[rule]!).map((name) => ({ name })),
    ),
    ...sortByRunCount(tally.unmet).map(([where, finding]) => describe(`unmet expectation at ${where}`, finding)),
    ...sortByRunCount(tally.broken).map(([, finding]) => describe('broken', finding)),
    ...listUndecided(tally).map(([, finding]) => describe('undecided', finding)),
  ];
}

function formatSeeds({ runs, seeds }: SeedFinding): string {
  return `seed ${seeds[0]}${runs > 1 ? ` and ${formatThousands(runs - 1)} more` : ''}`;
}
