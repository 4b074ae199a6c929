import type { FaultKind } from '../../../history/fault-kinds.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { truncateText } from '../../../support/text/format-text.js';
import type { SearchSetup } from '../../../system/system.js';
import { listSparedMembers } from '../../clusters/members/section.js';
import { toDuration } from '../../search/generate/draws.js';
import { selectFaultKinds } from '../../search/generate/fault-model.js';
import { chooseRequirements } from '../../search/generate/generate.js';
import type { SystemProfile } from '../../search/generate/profile.js';
import { deriveScenario } from '../../search/generate/setups.js';
import type { ScriptContext } from '../../search/scripts/script-context.js';
import type { OperationRow } from '../model/operation-row.js';
import type { TracedRun, TraceSettings } from '../model/traced-run.js';
import { scriptClosingReads } from './closing-reads.js';

/**
 * The types and helpers that all parts of a derived suite share. A derived suite is the set of scenarios that is
 * written for a service from runs without faults. Its checks are the user's rules, the comparison with serial runs, or
 * both.
 */

/**
 * Whether the comparison runs.
 * - `alone`: it runs, and the system has no other safety check.
 * - `added`: it runs beside the user's checks.
 * - `possible`: it does not run, but `compare: true` would turn it on.
 * - `off`: it is turned off, or there is no state to compare.
 */
export type ComparisonUse = 'alone' | 'added' | 'possible' | 'off';

/** The conformance suite of a system with members. It depends only on the system file and on runs with a fixed seed. */
export interface DerivedSuite {
  /** In the order of the report. For rules, the smallest come first, so that the first failure is easy to read. */
  scenarios: DerivedScenario[];
  /** The comparisons whose operations were not observed, because the user did not ask for them. */
  unobserved?: { name: string; title: string; subject: string }[];
  /** The number of steps that the operations cause. Absent if no traffic is captured. */
  steps?: number;
  /** Sentences on what the suite leaves out. */
  omissions: string[];
  /** Why the verdict can be unknown at best, with the remedy. For example, an operation's steps could not be traced. */
  whyUnknown?: string | undefined;
  comparison?: ComparisonUse;
  /** Whether runs have shown the members' traffic. */
  isTraced?: boolean;
  /** Set if --for has ended the tracing, so that the suite is brief. */
  isOutOfTime?: boolean;
  /** Set if no trials could be derived, and its one scenario only shows why. */
  isDiagnostic?: boolean;
  /** The titles of the comparisons that are left out because their pair shares no data. */
  unsharedTitles?: string[] | undefined;
}

export interface DerivedScenario {
  /** Identifies it in file names and baselines. */
  name: string;
  scenario: Scenario;
  /** The ID of the step at which it injects a fault. */
  step?: string;
  /** Scenarios run in the order of this number, by default 0. */
  priority?: number;
  /** For a race: the tables and keys that both of its operations write. */
  contested?: string[] | undefined;
  /** For an estimate of its time: about how many trials and serial runs it has, and how many of those start a member. */
  size?: { trials: number; starts: number };
}

export interface SuiteInputs {
  /** A scenario that serves as the template. It names the system, its members and its mix of operations. */
  pilot: Scenario;
  /** The number of members that serve clients, their configuration, and the kind of load that suits them. */
  setup: SearchSetup;
  /** What is known about the system's behavior, such as the events that it reports and what an operator can do to it. */
  profile: SystemProfile;
  /** Whether the caller adds checkers to those of the system file. */
  hasAddedCheckers?: boolean;
  /** Whether the user has asked for the scenario with this title. */
  isWanted?: ((title: string) => boolean) | undefined;
  /** Whether the traces share their members. */
  sharesMembers?: boolean;
  /** Set for `conform --dry-run`, which only shows what each operation does. */
  isDryRun?: boolean | undefined;
  /** Set for a baseline. All scripts are then traced, and no trial is skipped after a finding, which could hide a new one. */
  needsAllFindings?: boolean;
  /** Leaves out the scenarios that take further traces, such as races near a limit. */
  isBrief?: boolean;
  /** If the system has no rules, only these operations are traced. It replaces those that `isWanted` needs. */
  operations?: string[] | undefined;
  /** Gets each operation's row for the report, as soon as the operation has been observed. */
  onOperation?: ((row: OperationRow) => void) | undefined;
  /** The limits that the user has set. */
  maxSteps?: number | undefined;
  maxPairs?: number | undefined;
}

/** Runs a scenario's steps and captures their traffic. Returns undefined if the run did not reach their end. */
export type ScriptTracer = (scenario: Scenario, settings?: TraceSettings) => Promise<TracedRun | undefined>;

type ScenarioFields = Record<string, unknown>;

/** The longest title of a derived scenario, in characters. */
export const MAX_DERIVED_TITLE = 200;

/**
 * Returns a scenario with the settings of the pilot, a fixed seed, and `fields`, which are keys of a scenario file such as `steps` and
 * `faults`. Its patience is the time that the service may take to recover. `extraPatienceMs` extends that, as for the lease of a job.
 */
export function createSuiteScenario(
  inputs: SuiteInputs,
  name: string,
  title: string,
  fields: ScenarioFields,
  extraPatienceMs = 0,
): DerivedScenario {
  const { pilot, setup } = inputs;
  const scenario = deriveScenario(pilot, setup.nodes, {
    scenario: truncateText(title, MAX_DERIVED_TITLE),
    seed: 1,
    config: setup.config,
    ...delayUntilServing(fields, inputs.profile),
    // This gives the keys `limits` and `checks`. It adds `backoffMs` to `limits.patience`, whatever the reason for the delay is.
    ...chooseRequirements(inputs, { backoffMs: extraPatienceMs }),
  });
  return { name, scenario };
}

/** Lets a scenario wait for a service that warms up. The wait joins its first step, because traces identify steps by their positions. */
function delayUntilServing(fields: ScenarioFields, { warmUpMs }: SystemProfile): ScenarioFields {
  if (warmUpMs === undefined) return fields;
  if (fields.workload) return { ...fields, workload: { ...fields.workload, awaitService: true } };
  const [first = { wait: '0ms' }, ...rest] = (fields.steps ?? []) as ScenarioFields[];
  const extend = (span: unknown) => toDuration(warmUpMs + (parseDuration(span) ?? 0) / 1e6);
  const requests = (first.together ?? [first]) as ScenarioFields[];
  // A request in `together` cannot run in the background.
  const delay = ({ background: _, ...request }: ScenarioFields) => ({ ...request, after: extend(request.after) });
  const delayed = first.wait ? { wait: extend(first.wait) } : { together: requests.map(delay) };
  return { ...fields, steps: [delayed, ...rest] };
}

/** Returns the scenario of a script for the user's checks, which ends by reading what it has written. */
export function createScriptScenario(
  inputs: SuiteInputs,
  scripts: ScriptContext,
  { name, title, entries, faults }: { name: string; title: string; entries: readonly object[]; faults?: object[] },
  extraPatienceMs = 0,
): DerivedScenario {
  const breaksConnections = faults?.some((fault) => !('hold' in fault || 'delay' in fault));
  const steps = [...entries, ...scriptClosingReads(scripts, entries, breaksConnections)];
  return createSuiteScenario(inputs, name, title, { steps, ...(faults && { faults }) }, extraPatienceMs);
}

/** Returns whether the system claims to tolerate this kind of fault at this member. */
export function isToleratedAt({ pilot, setup, profile }: SuiteInputs, kind: FaultKind, member: string): boolean {
  if (kind === 'restart' && !profile.operator?.restartable?.includes(member)) return false;
  return (
    selectFaultKinds(pilot.definition, setup, { profile })(kind) &&
    !listSparedMembers(pilot.definition, kind).includes(member)
  );
}
