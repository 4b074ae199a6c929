import type { AppContext } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import { createProgramPreparer } from '../../../app/run/launcher-fallback.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import type { History } from '../../../history/history.js';
import { isFromOtherRelease } from '../../../history/revision.js';
import { traitsOf } from '../../../history/traits.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { formatTimestamp } from '../../../report/format.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withActivity } from '../../../support/activity.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import type { Inspection } from '../../clusters/adapter/api/inspection.js';
import { TemplateError } from '../../clusters/adapter/api/member-template.js';
import { planMembers } from '../../clusters/members/cluster-layout.js';
import { membersOf } from '../../clusters/members/section.js';
import { type InspectedRun, inspectInSimulation, type RunMoment } from '../../clusters/setup/inspect.js';
import { INSPECTION_TIMEOUT } from '../../clusters/simulated/inspection.js';
import { prepareSimulatedMembers } from '../../clusters/testbed/members-setup.js';
import { debugNode } from './debug-node.js';
import { compareEvents } from './replay.js';
import type { RecordedRun } from './replay-with-programs.js';

export interface InspectionFlags {
  at?: string;
  exec?: string;
  on?: string;
  inspect?: string;
}

export interface InspectionReport extends Pick<Inspection, 'stdout' | 'stderr'> {
  /** Sentences about the moment and about how the command ended. They are not escaped. */
  notes: string[];
  code: number;
}

/** Repeats a run up to `--at` and runs `--exec` there. It writes no file. Throws UsageError or NotSimulableError. */
export function inspectRun(
  scenario: Scenario,
  recorded: Pick<RecordedRun, 'history' | 'bytes'> | undefined,
  { at, exec, on }: InspectionFlags,
  { onNotice }: AppContext,
): InspectionReport {
  if (at === undefined || exec === undefined || exec.trim() === '')
    throw new UsageError(
      "--at and --exec go together, as in --at 42 --exec 'ls -l' --on n1. For a node, use --at 42 --inspect n1.",
    );
  const moment = parseMoment(at);
  if (!traitsOf(scenario.definition.spec).allowsInspection)
    throw new UsageError(`--exec needs a system with members, and ${scenario.system} has none.`);
  ensureReachable(recorded?.history, moment, at, '--exec');
  const names = planMembers(membersOf(scenario)!).map(({ name }) => name);
  if (on !== undefined && !names.includes(on)) throw unknownValueError('member', on, names);

  prepareSimulatedMembers([scenario], onNotice);
  const prepared = createProgramPreparer(onNotice)(scenario, { kind: 'sim' });
  const run = withActivity('replaying', `up to ${at}`, () => {
    try {
      return inspectInSimulation(prepared, moment, { command: exec, on });
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      const known = error.unknown ? ` Available: ${error.unknown.known.join(', ')}.` : '';
      throw new UsageError(`--exec: ${error.message}.${known} Write \\{ for a brace that is text.`);
    }
  });
  const reached = `event #${run.events - 1}, at ${formatTimestamp(run.time)}`;
  if (run.inspection === undefined) {
    if (run.broken === undefined) throw new UsageError(`--at ${at}: the run ends before that, with ${reached}.`);
    return { stdout: '', stderr: '', notes: [`The run broke before ${at}: ${run.broken}`], code: EXIT.broken };
  }
  const { stdout, stderr } = run.inspection;
  const divergence = recorded && findDivergence(recorded, run);
  const notes = [
    `The command ran ${on === undefined ? 'beside the members' : `on ${on}`} after ${reached}.`,
    ...describeInspection(run.inspection),
    ...(divergence === undefined
      ? []
      : [`The replay differs from the history from event #${divergence} on, so this may not be the recorded state.`]),
  ];
  if (run.inspection.code !== 0) return { stdout, stderr, notes, code: EXIT.notAsExpected };
  return { stdout, stderr, notes, code: divergence === undefined ? EXIT.asExpected : EXIT.undecided };
}

/** Repeats a run, and stops the node of `--inspect` at `--at`. Returns the exit code. Throws UsageError or NotSimulableError. */
export function debugRun(
  scenario: Scenario,
  history: History | undefined,
  { at, inspect }: InspectionFlags,
  context: AppContext,
): number {
  if (at === undefined)
    throw new UsageError(`--inspect needs the event at which to stop, as in --at 42 --inspect ${inspect}.`);
  if (membersOf(scenario) !== undefined)
    throw new UsageError(`--inspect needs a system of nodes, and ${scenario.system} has members. Use --exec.`);
  const moment = parseMoment(at);
  ensureReachable(history, moment, at, '--inspect');
  const prepared = createProgramPreparer(context.onNotice)(scenario, { kind: 'sim' });
  return debugNode(prepared, history, moment, inspect!, context);
}

function ensureReachable(history: History | undefined, moment: RunMoment, at: string, flag: string): void {
  if (history === undefined) return;
  if (history.header.host !== 'sim')
    throw new UsageError(`${flag} needs a simulated run, because only that repeats. Run the scenario with --sim.`);
  if (isFromOtherRelease(history.header))
    throw new UsageError(
      'another release recorded this history, so its events would have other numbers and times. Run "replay" without --at, and inspect the history that it writes.',
    );
  if ('event' in moment && moment.event >= history.length)
    throw new UsageError(`--at ${at}: the last event of the history is #${history.length - 1}.`);
}

function parseMoment(text: string): RunMoment {
  if (/^#?\d{1,15}$/.test(text)) return { event: Number(text.replace('#', '')) };
  const time = parseDuration(text.replace(' ', ''));
  if (time === undefined)
    throw new UsageError(`--at takes the number of an event or a time, such as 42 or 1530.25ms, but got "${text}".`);
  return { time };
}

function findDivergence({ history, bytes }: Pick<RecordedRun, 'history' | 'bytes'>, run: InspectedRun) {
  const row = compareEvents(history, bytes, run.bytes).difference?.row;
  return row !== undefined && row < run.events ? row : undefined;
}

function describeInspection({ code, hasReleasedMembers, unavailable }: Inspection): string[] {
  const limits = `${INSPECTION_TIMEOUT / 1e9} s of virtual time, or printed too much`;
  return [
    unavailable.length > 0 &&
      `At that moment, ${joinWithAnd(unavailable.map((one) => `${one.name} is ${one.state}`))}.`,
    hasReleasedMembers &&
      'It had to wait, so the members went on with what they had begun. The output may show a later state.',
    code === undefined && `It was stopped, because it had run for ${limits}.`,
    Boolean(code) && `It exited with code ${code}.`,
  ].filter((note) => typeof note === 'string');
}
