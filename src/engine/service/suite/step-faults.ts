import { nameMembersByGroup } from '../../../runtime/members/api/members.js';
import { CAPTURE_LIMITS } from '../../../runtime/network/capture/traffic-capture.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import { groupByKey } from '../../../support/collections.js';
import { truncateText } from '../../../support/format-text.js';
import { pluralize } from '../../../support/pluralize.js';
import { toDuration } from '../../explore/generate/draws.js';
import { LEASE_MS } from '../../explore/generate/generate.js';
import { hasFinalRead } from '../../explore/generate/load.js';
import { listSparedMembers } from '../../scenario/conditions.js';
import type { ScriptInputs } from '../observe/operation-scripts.js';
import { type TracedSteps, type TraceProblem, traceSteps } from '../observe/trace-steps.js';
import { chooseSteps } from '../plan/choose-steps.js';
import type { StepBreak } from '../plan/step-breaks.js';
import { chooseComparisonUse } from './comparison.js';
import {
  createSuiteScenario,
  type DerivedSuite,
  isToleratedAt,
  MAX_DERIVED_TITLE,
  type ScriptTracer,
  type SuiteInputs,
} from './suite.js';

/** Writes a scenario for each fault at each step of the operations. */

/** Bounds the cost of waiting for a lease, if idle members poll often. */
const MAX_IDLE_EXCHANGES = 5000;
const FORMER_MAX_STEPS = 40;

export async function breakEveryStep(
  inputs: SuiteInputs,
  scriptInputs: ScriptInputs,
  trace: ScriptTracer,
): Promise<DerivedSuite & { traced?: TracedSteps; lagMs?: number; leaseMs?: number }> {
  const groups = Object.entries(nameMembersByGroup(inputs.pilot.members!.members));
  const groupOf = (member: string) => groups.find(([, members]) => members.includes(member))?.[0];
  const isServing = (machine: string) => inputs.pilot.nodes.some(({ id }) => id === machine);
  const record = (title: string, steps: object[]) =>
    trace(createSuiteScenario(inputs, title, title, { steps }).scenario);
  const traced = await traceSteps(scriptInputs, record, groupOf);
  if (typeof traced === 'string')
    return {
      scenarios: [],
      omissions: [`The steps of all operations: a run without requests ${TRACE_PROBLEMS[traced].what}.`],
      whyUnknown: TRACE_PROBLEMS[traced].why,
    };
  const { found, idle, incomplete, preparations } = traced;
  // Trials see in the state itself whether an update has done anything.
  if (chooseComparisonUse(inputs.pilot, inputs.hasAddedCheckers) === 'alone') preparations.ineffective.clear();
  const waitedMs = parseDuration(scriptInputs.waits.last)! / 1e6;
  const leaseWaitMs = limitLeaseWait(traced, waitedMs);
  const worker = found.find(({ isLeased }) => isLeased)?.exchange.from;
  // More patience costs time only while a job is missing, so every scenario with a fault gets it.
  const leaseMs = worker === undefined ? 0 : LEASE_MS - waitedMs;
  const omissions = [
    `Work that a timer begins more than ${waitedMs / 1000} s after its request (limits.patience).`,
    ...(worker === undefined ? [] : [describeLongLeases(worker, leaseWaitMs)]),
    ...incomplete.map(({ title, problem }) => `The steps of "${title}": its run ${TRACE_PROBLEMS[problem].what}.`),
    ...[...preparations.ineffective].map(
      ([name, why]) => `The work of "${name}", which never did anything: ${why}. It may need "given" or "from".`,
    ),
  ];
  const whyUnknown = explainUnknownSteps(traced);
  // A search in real time loses no replies, but a step can.
  const faultKinds = [...(inputs.profile.faultKinds ?? []), 'lose-reply'];
  const withLostReplies = idle.isRealTime ? { ...inputs, profile: { ...inputs.profile, faultKinds } } : inputs;
  const isAllowed = ({ kind, member }: StepBreak): boolean => {
    if (kind === 'restart') return isToleratedAt(inputs, 'crash', member) && isToleratedAt(inputs, kind, member);
    if (isToleratedAt(withLostReplies, kind, member)) return true;
    const isSpared = listSparedMembers(inputs.pilot.definition, kind).includes(member);
    omissions.push(
      isSpared ? `The fault ${kind} at the steps of ${member}: its group has "withoutFaults".` : UNTOLERATED[kind],
    );
    return false;
  };
  const canAim = ({ exchange, route }: TracedSteps['found'][number]): boolean => {
    if (!idle.isRealTime || exchange.message !== undefined) return true;
    omissions.push(
      `Faults at the steps from ${route.replace(' ', ' to ')}, which are not decoded: that needs rules and --sim.`,
    );
    return false;
  };
  const allowed = found.map((step) => ({ ...step, breaks: canAim(step) ? step.breaks.filter(isAllowed) : [] }));
  const furtherMs = leaseWaitMs - parseDuration(traced.waits.last)! / 1e6;
  const { total, chosen, omissions: leftOut } = chooseSteps(allowed, inputs.maxSteps);
  // The paths of an operation used to share the steps that have one name.
  const byName = groupByKey(found, ({ name }) => name);
  const makeDistinct = createTitleNumbering();
  const ordered = chosen.toSorted((a, b) => Number(a.isRead) - Number(b.isRead));
  const scenarios = [...ordered, ...(hasFinalRead(inputs.pilot) ? ordered.flatMap(withoutRepeats) : [])].flatMap(
    ({ id, name, operation, script, breaks, isLeased, mayBeNew }) =>
      breaks.map(({ kind, member, title, aim }) => {
        const probed = groupOf(member) ? inputs.pilot.nodes[0].id : member;
        const lease = isLeased && furtherMs > 0 ? [{ wait: toDuration(furtherMs) }] : [];
        const paced = script.steps.flatMap((one) =>
          idle.isRealTime && 'wait' in one ? [one, { until: 'settled' }] : one,
        );
        const steps = [...paced, ...lease, ...(hasFinalRead(inputs.pilot) ? [] : script.probe!(probed))];
        const distinct = makeDistinct(`${operation}: ${title}`);
        const created = createSuiteScenario(inputs, `${kind} ${name}`, distinct, { steps, faults: [aim()] }, leaseMs);
        return {
          ...created,
          step: id,
          mayBeNew: mayBeNew || lease.length > 0 || total > FORMER_MAX_STEPS || byName.get(name)?.[0].id !== id,
        };
      }),
  );
  // Periodic messages may carry an operation and still look idle.
  const periodic = idle.exchanges.find(
    ({ from, to, start }) => start >= idle.start && from !== to && [from, to].every(isServing),
  );
  const lagMs = [...groupByKey(found, ({ id }) => id).values()].reduce(
    (most, [step]) => Math.max(most, step.lagMs),
    periodic ? (periodic.start - idle.start) / 1e6 : 0,
  );
  return {
    scenarios,
    lagMs,
    leaseMs,
    steps: total,
    omissions: [...new Set([...omissions, ...leftOut])],
    whyUnknown,
    traced,
  };
}

/** A repeated request shows work that is done twice, but hides work that is lost. So a crash is also tried without it. */
function withoutRepeats(step: TracedSteps['found'][number]): TracedSteps['found'] {
  const { name, script, effect, isOfFirstRequest } = step;
  if (script.unrepeated === undefined || !isOfFirstRequest || effect === 'none') return [];
  const breaks = step.breaks
    .filter(({ kind }) => kind === 'crash')
    .map((one) => ({ ...one, title: `${one.title}, with no second request` }));
  return [{ ...step, name: `${name} once`, script: { ...script, steps: script.unrepeated }, breaks, mayBeNew: true }];
}

function describeLongLeases(worker: string, waitMs: number): string {
  return `A job that ${worker} takes from a queue, and that comes back only after more than ${Math.floor(waitMs / 1000)} s. If the queue has leases, limits.patience must outlast them.`;
}

function explainUnknownSteps({ incomplete, preparations }: TracedSteps): string | undefined {
  const [[name, why] = []] = preparations.ineffective;
  const { unservedRead: read } = preparations;
  if (name === undefined && read !== undefined)
    return `"${read.name}" never succeeded, alone or after the updates: ${read.why}. Check its path or subject, list the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}.`;
  if (name === undefined) return incomplete[0] && TRACE_PROBLEMS[incomplete[0].problem].why;
  return `"${name}" never did anything, alone or after the other updates: ${why}. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}. If it is not meant to change anything, set "readOnly: true".`;
}

const TRACE_PROBLEMS: Record<TraceProblem, { what: string; why: string }> = {
  unfinished: {
    what: 'did not complete',
    why: 'some steps got no faults, because the run that looks for them was too long. Lower limits.patience, or make idle members poll less often.',
  },
  'too-much-traffic': {
    what: 'had more traffic than can be captured',
    why: `some steps got no faults, because the run that looks for them exceeded the capture limit of ${pluralize(CAPTURE_LIMITS.exchanges, 'exchange')} or ${CAPTURE_LIMITS.jsonBytes / 2 ** 20} MiB of their text. Make the members send less, also while they start, or lower limits.patience.`,
  },
};

/** Steps on different paths of an operation may have the same title, and so may two titles that are cut. */
function createTitleNumbering(): (title: string) => string {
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
  crash: 'A crash at each step: that needs "tolerates: {crashes: true}".',
  'lose-reply': 'A lost reply at each step: that needs "tolerates: {loss: true}".',
};

/** Returns how long a script waits for a job whose worker has lost it, in case it then runs twice. */
function limitLeaseWait({ idle }: TracedSteps, waitedMs: number): number {
  if (idle.isRealTime) return waitedMs;
  const affordableMs = (MAX_IDLE_EXCHANGES * (idle.end - idle.start)) / 1e6 / idle.exchanges.length;
  return Math.max(waitedMs, Math.min(LEASE_MS, affordableMs));
}
