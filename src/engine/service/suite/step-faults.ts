import { parseDuration } from '../../../runtime/node-api/duration.js';
import { groupByKey } from '../../../support/collections.js';
import { truncateText } from '../../../support/format-text.js';
import { toDuration } from '../../explore/generate/draws.js';
import { hasFinalRead } from '../../explore/generate/load.js';
import { listSparedMembers } from '../../scenario/conditions.js';
import { createGroupLookup } from '../model/wire-steps.js';
import type { ServiceModel } from '../observe/service-model.js';
import type { TracedSteps } from '../observe/trace-steps.js';
import { chooseSteps } from '../plan/choose-steps.js';
import type { StepBreak } from '../plan/step-breaks.js';
import {
  createSuiteScenario,
  type DerivedScenario,
  isToleratedAt,
  MAX_DERIVED_TITLE,
  type SuiteInputs,
} from './suite.js';

/** Writes a scenario for each fault at each step of the operations. */

const FORMER_MAX_STEPS = 40;

/** Returns the steps with only the breaks that the system tolerates and the host can aim, and sentences on the others. */
export function selectBreaks(inputs: SuiteInputs, { found, idle }: ServiceModel) {
  const omissions: string[] = [];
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
  return { allowed, omissions: [...new Set(omissions)] };
}

export function breakEveryStep(
  inputs: SuiteInputs,
  model: ServiceModel,
): { scenarios: DerivedScenario[]; steps: number; omissions: string[] } {
  const { found, idle, leaseMs, leaseWaitMs } = model;
  const groupOf = createGroupLookup(inputs.pilot);
  const { allowed, omissions } = selectBreaks(inputs, model);
  const furtherMs = leaseWaitMs - parseDuration(model.waits.last)! / 1e6;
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
        const isLater = mayBeNew || lease.length > 0 || total > FORMER_MAX_STEPS || byName.get(name)?.[0].id !== id;
        return { ...created, step: id, since: isLater ? 2 : 1 };
      }),
  );
  return { scenarios, steps: total, omissions: [...omissions, ...leftOut] };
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
