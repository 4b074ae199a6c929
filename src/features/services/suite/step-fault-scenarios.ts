import { parseDuration } from '../../../hosts/node-api/duration.js';
import { faultModelOf } from '../../../scenario/conditions.js';
import { joinWithAnd, truncateText } from '../../../support/text/format-text.js';
import { listSparedMembers } from '../../clusters/members/section.js';
import { toDuration } from '../../search/generate/draws.js';
import { hasFinalRead } from '../../search/generate/load.js';
import type { StepFault } from '../model/step-faults.js';
import { createGroupLookup, type WireStep } from '../model/wire-steps.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import type { TracedSteps } from '../observe/trace-steps.js';
import { chooseSteps } from '../plan/choose-steps.js';
import { isVisibleWrite } from '../plan/unseen-writes.js';
import {
  createScriptScenario,
  type DerivedScenario,
  isToleratedAt,
  MAX_DERIVED_TITLE,
  type SuiteInputs,
} from './suite.js';

/**
 * Writes a scenario for each fault at each step, for a system that has rules of its own. A step is a statement, command
 * or message that a request causes. The scenario repeats the script in which the step was found, with one fault, such
 * as "book: crash of n1 after COMMIT and before PUBLISH".
 *
 * The script of `book` has these parts:
 * - `entries`: `book` at n1, wait, `book` at n2, wait, a read. A step is found in one of the two bookings, and its fault hits that one.
 *   If that is the first, the second shows whether the service does its work twice.
 * - `unrepeated`: the same without the second booking, which might redo work that the fault has lost. A crash is tried with this too.
 * - `probe`: two more bookings, which show whether the service works again. They are not needed if the system file has a final read,
 *   which ends every run.
 */

export type FoundStep = TracedSteps['found'][number];

/** Keeps the faults that the system tolerates and the host can inject. For the others, it returns sentences for the report. */
export function selectStepFaults<Step extends WireStep>(
  inputs: SuiteInputs,
  { found, idle: { isRealTime } }: Pick<ServiceModel, 'idle'> & { found: readonly Step[] },
) {
  const omissions: string[] = [];
  const untolerated = new Set<keyof typeof UNTOLERATED>();
  // The profile lists the kinds of fault that a random search may use. In real time it lacks lost replies, because those need a known
  // step. Here the step is known, so they are added.
  const faultKinds = [...(inputs.profile.faultKinds ?? []), 'lose-reply'];
  const withLostReplies = isRealTime ? { ...inputs, profile: { ...inputs.profile, faultKinds } } : inputs;
  const isAllowed = ({ kind, member }: StepFault): boolean => {
    // A graceful restart is an extra for systems that declare one, so its absence is not reported.
    if (kind === 'restart') return isToleratedAt(inputs, 'crash', member) && isToleratedAt(inputs, kind, member);
    if (isToleratedAt(withLostReplies, kind, member)) return true;
    const isSpared = listSparedMembers(inputs.pilot.definition, kind).includes(member);
    if (isSpared) omissions.push(`The fault ${kind} at the steps of ${member}: its group has "withoutFaults".`);
    else untolerated.add(kind);
    return false;
  };
  const isRecognizable = ({ exchange, route }: WireStep): boolean => {
    if (!isRealTime || exchange.message !== undefined) return true;
    omissions.push(
      `Faults at the steps from ${route.replace(' ', ' to ')}, which are not decoded: that needs rules and --sim.`,
    );
    return false;
  };
  const allowed = found.map((step) => ({ ...step, faults: isRecognizable(step) ? step.faults.filter(isAllowed) : [] }));
  return { allowed, omissions: [...new Set(omissions), ...describeUntolerated(untolerated)] };
}

/** Names the updates that have no step at which a crash could divide their work. The comparison knows more, and says so itself. */
export function describeUnseenWrites(inputs: SuiteInputs, updates: readonly string[], model: ServiceModel): string[] {
  const written = new Set(model.found.filter(isVisibleWrite).map(({ operation }) => operation));
  const traced = new Set(model.found.map(({ operation }) => operation));
  const unseen = updates.filter((name) => traced.has(name) && !written.has(name));
  return unseen.length > 0 && faultModelOf(inputs.pilot).crashes
    ? [`A crash between the writes of ${joinWithAnd(unseen)}: no traffic shows those writes.`]
    : [];
}

/** Returns the scenarios, the number of steps that were found, and what is not tested. */
export function faultEachStep(
  inputs: SuiteInputs,
  scripts: ScriptInputs,
  model: ServiceModel,
): { scenarios: DerivedScenario[]; steps: number; omissions: string[] } {
  const { allowed, omissions } = selectStepFaults(inputs, model);
  const { total, chosen, omissions: leftOut } = chooseSteps(allowed, inputs.maxSteps);
  const makeDistinct = createTitleNumbering();
  const readsLast = chosen.toSorted((a, b) => Number(a.isRead) - Number(b.isRead));
  // Without a second request, only a final read can show what a crash has left.
  const unrepeated = hasFinalRead(inputs.pilot) ? readsLast.flatMap(withoutRepeats) : [];
  const scenarios = [...readsLast, ...unrepeated].flatMap((step) => {
    const { id, name, operation } = step;
    // A queue redelivers the job of a crashed worker when its lease expires. The script's own last wait counts toward that.
    const leaseWaitMs = step.isLeased ? model.leaseWaitMs - parseDuration(model.waits.last)! / 1e6 : 0;
    return step.faults.map(({ kind, member, title, toFaultEntry }) => {
      const warmUpMs = (kind !== 'lose-reply' && inputs.profile.warmUpMs) || 0;
      const entries = scriptFault(inputs, step.script, member, Math.max(leaseWaitMs, warmUpMs), model.idle.isRealTime);
      const distinctTitle = makeDistinct(`${operation}: ${title}`);
      const script = { name: `${kind} ${name}`, title: distinctTitle, entries, faults: [toFaultEntry()] };
      return { ...createScriptScenario(inputs, scripts, script, model.leaseMs), step: id };
    });
  });
  return { scenarios, steps: total, omissions: [...omissions, ...leftOut] };
}

/**
 * Extends a script for a fault at `member`. It waits for a leased job to be retried, or a restarted member to warm up. Unless a final
 * read will do so, it then sends requests that show whether the service works again.
 */
function scriptFault(
  { pilot }: SuiteInputs,
  script: FoundStep['script'],
  member: string,
  waitMs: number,
  isRealTime: boolean | undefined,
): object[] {
  const paced = script.entries.flatMap((one) => (isRealTime && 'wait' in one ? [one, { until: 'settled' }] : one));
  const wait = waitMs > 0 ? [{ wait: toDuration(waitMs) }] : [];
  // A member of a group, such as a database, serves no clients.
  const probed = createGroupLookup(pilot)(member) ? pilot.nodes[0].id : member;
  return [...paced, ...wait, ...(hasFinalRead(pilot) ? [] : script.probe!(probed))];
}

/** A repeated request shows work that is done twice, but hides work that is lost. So a crash is also tried without it. */
function withoutRepeats(step: FoundStep): FoundStep[] {
  const { name, script, effect, isOfFirstRequest } = step;
  if (script.unrepeated === undefined || !isOfFirstRequest || effect === 'none') return [];
  const crashes = step.faults
    .filter(({ kind }) => kind === 'crash')
    .map((one) => ({ ...one, title: `${one.title}, with no second request` }));
  return [
    {
      ...step,
      name: `${name} once`,
      script: { ...script, entries: script.unrepeated },
      faults: crashes,
    },
  ];
}

/** Steps on different paths of an operation may have the same title, and so may two titles that are cut. */
export function createTitleNumbering(): (title: string) => string {
  const taken = new Set<string>();
  return (title) => {
    const stem = truncateText(title, MAX_DERIVED_TITLE - 10);
    let distinct = stem;
    for (let count = 2; taken.has(distinct); count++) distinct = `${stem} (${count})`;
    taken.add(distinct);
    return distinct;
  };
}

const UNTOLERATED = {
  crash: { fault: 'crash', setting: 'crashes: false' },
  'lose-reply': { fault: 'lost reply', setting: 'loss: false' },
};

function describeUntolerated(kinds: ReadonlySet<keyof typeof UNTOLERATED>): string[] {
  const rows = [...kinds].sort().map((kind) => UNTOLERATED[kind]);
  const faults = rows.map(({ fault }) => fault).join(' or ');
  const settings = rows.map(({ setting }) => setting).join(', ');
  return rows.length === 0 ? [] : [`A ${faults} at each step: the system has "tolerates: {${settings}}".`];
}
