import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { listFindingIds } from '../../../../checkers/base/finding-id.js';
import { obligate } from '../../../../checkers/base/obligation.js';
import type { Verdict } from '../../../../checkers/base/verdict.js';
import type { AppContext } from '../../../app/context.js';
import { EXIT, exitCodeOf } from '../../../app/exit-code.js';
import { asPathArgument } from '../../../app/options/command-line.js';
import { parseSettings } from '../../../app/options/deployment-settings.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { withObligations } from '../../../app/reports/decide-again.js';
import { describeEarlyStop, formatDivergence } from '../../../app/run/early-stop-text.js';
import { hostChoiceFlags } from '../../../app/run/host-choice.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { runAndReport } from '../../../app/run/run-one.js';
import { ensureTransportHasNode, type RunOverrides } from '../../../app/run/scenario-overrides.js';
import { splitCommand } from '../../../app/split-command.js';
import { UsageError } from '../../../app/usage-error.js';
import type { Header } from '../../../history/header.js';
import type { History } from '../../../history/history.js';
import { isFromOtherRelease } from '../../../history/revision.js';
import { escapeTerminal, quoteShellWord } from '../../../report/escape.js';
import type { Report } from '../../../report/report.js';
import { repeatThoroughly } from '../../../run/determinism.js';
import { parseRecordedScenario } from '../../../run/open-scenario.js';
import { isDefinedCommand } from '../../../run/open-system.js';
import { testbedOf } from '../../../run/testbed.js';
import { listInheritedNames, withClientCommand, withNodeCommand } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import type { System } from '../../../system/system.js';
import { whyConfigUntrusted } from '../../clusters/supervision/foreign-config.js';
import { programOf } from '../../courses/program/section.js';
import { compareEvents, type ReplayResult } from './replay.js';

/** A history to replay. */
export interface RecordedRun {
  file: string;
  bytes: Uint8Array;
  history: History;
  /** The results of checking it. */
  checks: readonly Verdict[];
  /** Whether it missed an expectation of its scenario, which no check reports. */
  hasUnmetExpectation: boolean;
  /** The user's system, from the file named on the command line. */
  system?: System | undefined;
}

type ReplayOverrides = RunOverrides & Pick<RunRequest, 'config'>;

export interface ProgramReplay {
  /** The report of the new run. */
  report: Report;
  history: History | undefined;
  /** How the new run compares with the recorded one. Absent unless both were simulated, and their events must be equal. */
  comparison?: ReplayResult;
  /** Sentences that say what the new run shows about the recorded violations. */
  conclusion: string[];
  code: number;
}

const VIOLATION_GONE = obligate('search', 'the recorded violation is gone', 'replay');

const OTHER_RELEASE_NOTE =
  'Another release recorded this history, and the events of this one may differ. The scenario was run again, and the verdicts were compared instead of the events.';

/**
 * Runs a history's scenario and seed again with the programs that the user named, if any. The commands in the history are never
 * run, because a history may come from anyone. Throws UsageError if one of them has no replacement.
 */
export async function replayWithPrograms(
  recorded: RecordedRun,
  request: RunRequest,
  context: AppContext,
): Promise<ProgramReplay> {
  const wasSimulated = recorded.history.header.host === 'sim';
  const { out, pcap, nats, simulator, sim = wasSimulated && nats === undefined } = request;
  // The programs replace only the recorded ones, so the plan gets no overrides.
  const { scenario, withheld } = openReplayedScenario(recorded, request);
  const [planned] = planRuns([scenario], { out, pcap, nats, sim, simulator }, context);
  const { hostChoice } = planned;
  const hostFlags = wasSimulated && hostChoice.kind === 'sim' ? [] : hostChoiceFlags(hostChoice);
  const again = [
    'replay',
    asPathArgument(recorded.file),
    ...formatOptions(request.flags, ['system', 'config']),
    ...hostFlags,
    ...formatOptions(request.flags),
  ];
  const run = await runAndReport(planned, again, request, context);
  const { history: path, log: history } = run.result;
  const areBothSimulated = wasSimulated && hostChoice.kind === 'sim';
  const comparesVerdicts = isFromOtherRelease(recorded.history.header);
  const comparison =
    areBothSimulated && !comparesVerdicts
      ? compareEvents(recorded.history, recorded.bytes, readFileSync(path!))
      : undefined;
  const before = listFindingIds(recorded.checks);
  const isRecurring = listFindingIds(run.report.checks).some((rule) => before.includes(rule));
  const was = recorded.history.header.native;
  const is = history?.header.native;
  const isSame = isSameProgram(was, is);
  const hasDiverged = comparison?.difference !== undefined;
  // Trials try the same races and faults in every release. Any other scenario of another release has lost its schedule.
  const hasOtherSchedule = !areBothSimulated || (comparesVerdicts && !isDrivenBySection(scenario));
  // With another schedule, or one that the same program has left, a bug that does not show may just have been lucky.
  const mayBeLuck = hasOtherSchedule || ((hasDiverged || comparesVerdicts) && (isSame || withheld.length > 0));
  const isInconclusive = mayBeLuck && (before.length > 0 || recorded.hasUnmetExpectation) && !isRecurring;
  // A changed program diverges too, so only another replay shows whether this one is deterministic.
  const divergence =
    hasDiverged && !run.report.isNative && run.report.broken === undefined && !run.interrupted
      ? repeatThoroughly(planned.scenario, readFileSync(path!))
      : undefined;
  const own = { ...run.report, file: recorded.file };
  if (divergence !== undefined) {
    const broken = describeEarlyStop({ seed: divergence.seed, reason: 'nondeterministic', divergence });
    const report = { ...own, asExpected: false, broken };
    return { report, history, conclusion: formatDivergence(planned.scenario, divergence), code: exitCodeOf(report) };
  }
  const absence = before.length > 0 ? `${before.join(', ')} did not occur` : 'the missed expectation was met this time';
  const doubt = VIOLATION_GONE.open(`${absence}, but the schedule differs from the recorded one`);
  const report = isInconclusive && own.asExpected ? withObligations(own, [doubt, ...own.obligations!]) : own;
  const changes = comparison && history ? describeNativeChanges(recorded.history.header, history.header, isSame) : [];
  const conclusion = comparesVerdicts
    ? [OTHER_RELEASE_NOTE, ...describeWithheld(withheld), ...describeVerdicts(before, own, mayBeLuck)]
    : [
        ...describeSchedule(comparison),
        ...changes,
        ...(hasDiverged || !areBothSimulated ? describeWithheld(withheld) : []),
        ...(hasDiverged ? describeChangedVariables(was?.variables, is?.variables) : []),
        ...describeViolations(before, own, comparison, mayBeLuck),
      ];
  return {
    report,
    history,
    ...(comparison && { comparison }),
    conclusion,
    code: run.interrupted ? EXIT.interrupted : exitCodeOf(report),
  };
}

/** Returns what the user must pass to replay a history, or undefined if the flags replace all of its external programs. */
export function describeMissingPrograms(
  { history, file, system }: Pick<RecordedRun, 'history' | 'file' | 'system'>,
  request: ReplayOverrides,
): string | undefined {
  const scenario = parseRecordedScenario(history, file, system);
  const { nodes, definition } = scenario;
  if (programOf(scenario) !== undefined)
    return 'replay never runs a command from a history. To repeat a whole program, use the "rerun" command of its report.';
  const untrusted = whyConfigUntrusted(scenario, withoutConfirmed(scenario.config, request.config));
  if (untrusted !== undefined)
    return `replay never runs a command from a history: ${untrusted}. If you trust its value, repeat it with --config KEY=VALUE.`;
  if (testbedOf(scenario).needsRecordedCommands(scenario, history.header.host === 'sim'))
    return 'replay never runs a command from a history. To test the outside system again, run the scenario file.';
  const [command] = nodes.flatMap(({ run }) =>
    'command' in run && !isDefinedCommand(definition, run) ? [run.command.map(quoteShellWord).join(' ')] : [],
  );
  const missing = [
    ...(command !== undefined && request.node === undefined
      ? [`--node with the command that starts your node (the history names: ${command})`]
      : []),
    ...(hasClientProcesses(history) && request.client === undefined
      ? ['--client with the command that starts your client']
      : []),
  ];
  return missing.length === 0
    ? undefined
    : `replay never runs a command from a history. Pass ${missing.join(', and ')}.`;
}

/** Leaves out the recorded settings that the user has repeated on the command line. Throws UsageError for any other. */
function withoutConfirmed(config: Scenario['config'], flags: readonly string[] = []): Scenario['config'] {
  const confirmed = new Map(flags.flatMap(parseSettings));
  for (const [key, value] of confirmed)
    if (!isDeepStrictEqual(config[key], value))
      throw new UsageError(
        `--config only confirms the history's settings, and its ${key} is ${JSON.stringify(config[key]) ?? 'not set'}.`,
      );
  return Object.fromEntries(Object.entries(config).filter(([key]) => !confirmed.has(key)));
}

/** Whether a node runs the command from the system file. The user named that file, so the command may be run. */
export function runsSystemCommand({ history, file, system }: RecordedRun): boolean {
  if (system === undefined) return false;
  return parseRecordedScenario(history, file, system).nodes.some(({ run }) => isDefinedCommand(system, run));
}

function hasClientProcesses(history: History): boolean {
  const { kind, process, processes } = history;
  const start = history.kindOf('run', 'start');
  return kind.some((eventKind, row) => eventKind === start && processes[process[row]!]?.role === 'client');
}

/** A history may come from anyone, so the programs inherit only what the system file lists. `withheld` has the other names that are set. */
function withoutRecordedInheritance(scenario: Scenario): { scenario: Scenario; withheld: string[] } {
  const inheritEnv = listInheritedNames(scenario, []);
  const withheld = listInheritedNames(scenario).filter((name) => !inheritEnv.includes(name) && name in process.env);
  if (withheld.length === 0) return { scenario, withheld };
  const nodes = scenario.nodes.map(({ id, run }) => ({ id, run: 'command' in run ? { ...run, inheritEnv } : run }));
  const client = scenario.client && { ...scenario.client, inheritEnv };
  return { scenario: { ...scenario, nodes, ...(client && { client }) }, withheld };
}

function describeWithheld(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  return [
    `The recorded nodes inherited ${joinWithAnd(names)}, but a history cannot choose among your secrets. If your node needs that, replay the scenario file with --seed.`,
  ];
}

/** Returns a history's scenario with the programs that the user named. Throws UsageError if one of the recorded ones has no replacement. */
export function openReplayedScenario(
  recorded: Pick<RecordedRun, 'history' | 'file' | 'system'>,
  request: ReplayOverrides,
) {
  return withoutRecordedInheritance(withNamedPrograms(recorded, request));
}

function withNamedPrograms(
  recorded: Pick<RecordedRun, 'history' | 'file' | 'system'>,
  request: ReplayOverrides,
): Scenario {
  const missing = describeMissingPrograms(recorded, request);
  if (missing !== undefined)
    throw new UsageError(`${recorded.file} was recorded with external programs, and ${missing}`);
  let scenario = parseRecordedScenario(recorded.history, recorded.file, recorded.system);
  ensureTransportHasNode(request);
  if (request.node !== undefined) {
    // Built-in nodes that ran beside the user's, as with --mix, stay as they were.
    const external = scenario.nodes.filter(({ run }) => 'command' in run).map(({ id }) => id);
    scenario = withNodeCommand(
      scenario,
      splitCommand(request.node),
      external.length === 0 ? undefined : external,
      request.transport,
    );
  }
  if (request.client !== undefined) scenario = withClientCommand(scenario, splitCommand(request.client, '--client'));
  // The question is whether the violation is gone, even if the scenario was written to show it.
  return 'fail' in scenario.expect ? { ...scenario, expect: { verdict: 'pass' } } : scenario;
}

function describeSchedule(comparison: ReplayResult | undefined): string[] {
  if (comparison !== undefined) return [];
  return [
    'A run on a broker depends on real timing, so it cannot be repeated exactly. The recorded scenario and seed were run again, with a different schedule.',
  ];
}

function describeNativeChanges({ native: before }: Header, { native: after }: Header, isSame: boolean): string[] {
  if (!before && !after) return [];
  if (!before || !after)
    return [`Only the ${before ? 'recorded run' : 'replay'} used the native simulator, so the schedules differ.`];
  const changes = [];
  if (!isSame) changes.push('The program differs from the recorded one, so the schedule may differ.');
  else if (!hasSameExecutables(before, after))
    changes.push('An interpreter differs from the recorded one, so the schedule may differ.');
  if (before.cpu !== after.cpu)
    changes.push(
      escapeTerminal(
        `The run was recorded on the CPU ${JSON.stringify(before.cpu)}, and this is "${after.cpu}", so the schedule may differ.`,
      ),
    );
  return changes;
}

/** A file that was found by two paths, such as /bin/node and /usr/bin/node, is listed twice. */
function hasSameExecutables(before: { executables: string[] }, after: { executables: string[] }): boolean {
  return isDeepStrictEqual(new Set(before.executables), new Set(after.executables));
}

function isSameProgram(before: Header['native'], after: Header['native']): boolean {
  if (!before || !after) return false;
  return before.sources === undefined ? hasSameExecutables(before, after) : before.sources === after.sources;
}

function describeChangedVariables(before: string[] | undefined, after: string[] | undefined): string[] {
  if (!before || !after) return [];
  const changed = [...before, ...after].filter((entry) => before.includes(entry) !== after.includes(entry));
  const names = [...new Set(changed.map((entry) => entry.split(' ')[0]))].sort();
  if (names.length === 0) return [];
  return [
    escapeTerminal(`These environment variables differ from the recorded run: ${names.join(', ')}.`),
    'Even an unused variable can change the schedule.',
  ];
}

/** Compares the report of a new run with the findings in a history of another release. */
function describeVerdicts(before: readonly string[], report: Report, mayBeLuck: boolean): string[] {
  const after = listFindingIds(report.checks);
  const newViolations = describeNewViolations(before, after);
  const hasPassed = report.verdict === 'pass' && report.asExpected;
  if (before.length === 0 && after.length > 0) return newViolations;
  if (before.length === 0) return [`Neither run has a violation${hasPassed ? '' : ', but the replay did not pass'}.`];
  const remaining = before.filter((rule) => after.includes(rule));
  if (remaining.length > 0) return [`The violation is still there: ${remaining.join(', ')}.`, ...newViolations];
  const rules = before.join(', ');
  if (hasPassed && !mayBeLuck) return [`The violation is gone: the trials no longer violate ${rules}.`];
  const doubt = hasPassed ? 'the schedule differs from the recorded one' : 'the replay did not pass';
  return [`It is unknown whether the violation is gone: ${rules} did not occur, but ${doubt}.`, ...newViolations];
}

function describeNewViolations(before: readonly string[], after: readonly string[]): string[] {
  const added = after.filter((rule) => !before.includes(rule));
  return added.length === 0 ? [] : [`The replay violates ${added.join(', ')}, which the recorded run did not.`];
}

function describeViolations(
  before: readonly string[],
  report: Report,
  comparison: ReplayResult | undefined,
  mayBeLuck: boolean,
): string[] {
  const after = listFindingIds(report.checks);
  const difference = comparison?.difference;
  const remaining = before.filter((rule) => after.includes(rule));
  const newViolations = describeNewViolations(before, after);
  if (before.length === 0) return newViolations;
  if (remaining.length > 0) {
    const what = comparison !== undefined && difference === undefined ? 'reproduced' : 'still there';
    return [`The violation is ${what}: ${remaining.join(', ')}.`, ...newViolations];
  }
  const rules = before.join(', ');
  if (report.verdict !== 'pass' || !report.asExpected)
    return [
      `It is unknown whether the violation is gone: ${rules} did not occur, but the replay did not pass.`,
      ...newViolations,
    ];
  if (comparison === undefined)
    return [
      `It is unknown whether the violation is gone: ${rules} did not occur this time. Use explore to try many seeds.`,
    ];
  if (mayBeLuck)
    return [
      `It is unknown whether the violation is gone: ${rules} did not occur, but the schedule differs and no change of the program was found. Use explore to try many seeds.`,
    ];
  return [
    `The violation is gone: this scenario and seed no longer violate ${rules}.`,
    `The schedule differs after event ${difference?.row ?? 0}, so the replay may have avoided the bug by chance. Use explore to try other seeds.`,
  ];
}
