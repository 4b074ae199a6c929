import { faultModelOf, listSparedMembers } from '../../scenario/conditions.js';
import type { OperationStep, Scenario } from '../../scenario/scenario.js';
import {
  createGroupLookup,
  estimateLagMs,
  findWireSteps,
  formatStepLabel,
  mayWrite,
  type WireStep,
  type WireTrace,
} from '../model/wire-steps.js';
import { aimWithMatcher, type GroupLookup } from '../plan/aim.js';
import { chooseSteps } from '../plan/choose-steps.js';
import { type LoneRequest, planHolds } from '../plan/holds.js';
import type { StepBreak } from '../plan/step-breaks.js';
import { serviceWaitsOf } from '../waits.js';
import type { AimedFault } from './trial-faults.js';

/** Turns holds and breaks into named trials. Their steps come from the serial runs, so that a scenario outlasts a change of the code. */

/** One way to run a test. */
export interface TrialPlan {
  /** A second request is sent when the fault hits, or else `offset` ns after the first. */
  requests: OperationStep[];
  offset?: number;
  /** Keeps the first request from reaching the service before the adapter has sent the second. */
  awaitsSecond?: boolean;
  fault?: AimedFault;
  /** Whether the fault hits work that goes on after the reply. */
  isInBackground?: boolean;
  isLeased?: boolean;
}

export interface PlannedTest {
  name: string;
  plans: TrialPlan[];
}

export interface StudiedRequest extends LoneRequest {
  request: OperationStep;
  idle: WireTrace;
  groupOf: GroupLookup;
  /** The labels of the writes that only some of its serial runs had. */
  irregular: string[];
  /** How long its work may go on after its reply. */
  backgroundMs: number;
}

export interface LoneTrace extends WireTrace {
  latencyMs: number;
}

/** A step must be in each of the request's traces. Any other is an unrelated poll, or fills a cache. */
export function studyRequest(
  request: OperationStep,
  traces: readonly LoneTrace[],
  idle: WireTrace,
  scenario: Scenario,
): StudiedRequest {
  const groupOf = createGroupLookup(scenario);
  const found = traces.map((trace) => findWireSteps(trace, idle, groupOf));
  const names = found.map((steps) => new Set(steps.map(({ name }) => name)));
  const isRegular = ({ name }: WireStep) => names.every((all) => all.has(name));
  const fewest = found.reduce((best, one) => (one.length <= best.length ? one : best));
  return {
    request,
    backgroundMs: Math.max(
      Math.min(...found.map((steps) => estimateLagMs(steps, idle))),
      ...found.map((steps) => steps.at(-1)?.afterReplyMs ?? 0),
    ),
    irregular: [
      ...new Set(found.flat().flatMap((step) => (step.effect === 'lasting' && !isRegular(step) ? labelOf(step) : []))),
    ],
    steps: fewest.filter((step) => step.exchange.message && isRegular(step)),
    latencyMs: traces.at(-1)!.latencyMs,
    idle,
    groupOf,
  };
}

const labelOf = ({ label, ordinal }: WireStep) => formatStepLabel(label, ordinal);

export function planRace(a: StudiedRequest, b: StudiedRequest, scenario: Scenario, omit: (text: string) => void) {
  const [slow, fast] = a.latencyMs >= b.latencyMs ? [a, b] : [b, a];
  const [requests, lead] = [[slow.request, fast.request], (slow.latencyMs - fast.latencyMs) * 1e6];
  // Each attempt gets other delays from the network. The last two meet in the middle and at the end.
  const plans = [
    ...[requests, requests.toReversed(), requests].map((order) => ({ requests: order })),
    ...[lead / 2, lead].map((offset) => ({ requests, offset: Math.round(offset) })),
  ];
  const orders =
    a.request.operation === b.request.operation
      ? [[a, b]]
      : [
          [a, b],
          [b, a],
        ];
  const holds = orders.flatMap(([held, other]) => {
    const waits = serviceWaitsOf(held.idle.isRealTime);
    const planned = planHolds(held, other, waits, 2 * other.latencyMs + waits.backgroundHold / 1e6);
    const steps = planned.map(({ step }) => step);
    return limitSteps(steps, scenario, omit).map((step): PlannedTest => {
      const { kind, limitMs, endsEarly } = planned[steps.indexOf(step)];
      if (endsEarly)
        omit(
          `races of ${step.operation} with background work of ${other.request.operation} that outlasts a hold in real time`,
        );
      const fault = { kind, limit: Math.round(1e6 * limitMs), matches: aimWithMatcher(step, false, held) };
      const name = `${step.operation} held at ${labelOf(step)}`;
      return { name, plans: [{ requests: [held.request, other.request], fault }] };
    });
  });
  return [{ name: 'at once', plans }, ...holds];
}

/** Crashes come first, because a member that exits at a lost reply ends the run. */
export function planBreaks(studied: StudiedRequest, scenario: Scenario, omit: (text: string) => void): PlannedTest[] {
  const { crashes, loss } = faultModelOf(scenario);
  const steps = limitSteps(studied.steps, scenario, omit);
  if (studied.irregular.length > 0)
    omit(`faults at ${studied.irregular.join(', ')}, which not every serial run of ${studied.request.operation} had`);
  // The request has changed the state, so one of its reads must have called a function.
  const hasUnseenWrite = !steps.some(({ accesses }) => accesses.some(mayWrite));
  const plan = (kind: 'crash' | 'lose-reply', step: WireStep): PlannedTest[] =>
    step.breaks
      .filter((one) => one.kind === kind && !listSparedMembers(scenario.definition, kind).includes(one.member))
      .map(({ member, moment }) => {
        const victim = member === step.exchange.from ? 'from' : 'to';
        const fault = { kind, victim, matches: aimWithMatcher(step, moment === 'reply', studied) } as const;
        const name = `${kind === 'crash' ? CRASH_NAMES[moment] : 'lost reply to'} ${labelOf(step)}`;
        return {
          name,
          plans: [
            {
              requests: [studied.request],
              fault,
              isInBackground: step.lagMs > studied.latencyMs,
              isLeased: step.isLeased,
            },
          ],
        };
      });
  return [
    ...steps.flatMap((step) => (crashes && (hasUnseenWrite || isCrashPoint(step)) ? plan('crash', step) : [])),
    ...steps.flatMap((step) => (loss ? plan('lose-reply', step) : [])),
  ];
}

const CRASH_NAMES: Record<StepBreak['moment'], string> = {
  request: 'crash after',
  delivery: 'crash at',
  reply: 'crash at the reply to',
};

/** A crash after a read or within a transaction leaves what one after the last lasting write leaves. */
function isCrashPoint({ effect, breaks }: WireStep): boolean {
  return effect === 'lasting' || effect === 'repeated' || breaks.some(({ moment }) => moment !== 'request');
}

function limitSteps(steps: readonly WireStep[], { trials }: Scenario, omit: (text: string) => void): WireStep[] {
  const { chosen, omissions } = chooseSteps(steps, trials!.maxSteps);
  for (const sentence of omissions) omit(sentence.slice(0, -1));
  return chosen;
}
