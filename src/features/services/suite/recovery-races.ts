import { isDeepStrictEqual } from 'node:util';
import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import { toDuration } from '../../search/generate/draws.js';
import { listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { chooseMembers } from '../../search/scripts/script-writer.js';
import { actorOf, listHandovers, listLaterSteps, mayOwnShortLease, shapeOf } from '../model/recovery-steps.js';
import { formatStepLabel, requestTimeOf, type WireStep } from '../model/wire-steps.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import type { FaultedScript, FaultedTrace, RecoveryTracer } from '../observe/trace-recovery.js';
import { listConflictingSteps } from '../plan/background-work.js';
import { serviceWaitsOf } from '../waits.js';
import type { HeldRace } from './pair-holds.js';
import type { FoundStep } from './step-fault-scenarios.js';
import { isToleratedAt, type SuiteInputs } from './suite.js';

/**
 * Writes the races of one write of a recovery. The write is held while a rival runs: a further request, or another member that recovers by
 * itself. That run is traced, to learn the rival's steps.
 *
 * It is not enough to let the rival finish. If two members take over a lock, harm is done only if the first goes on while the second has
 * the lock. So the hold also ends before each write of the rival, which is then held in turn:
 *
 *   n1   GET lock   DEL lock is held ................................   SET lock   GET count   SET count
 *   n2                  GET lock   DEL lock   SET lock   GET count   SET count is held ..................
 *
 * A request may recover only after it has waited, as when it takes over a lock that has not changed for 3 s. A rival that is sent during the
 * hold would then still be waiting when it ends. So the request is also raced with a rival that began to wait just after it.
 *
 * A hold must not make a lease expire, because a correct service would then have two owners too. So it lasts only as long as the other side
 * needs if nothing blocks it, like the hold of an ordinary race. Only the wait for a timer or a waiting rival is longer. That is a pause, so the
 * held member must tolerate pauses, and it must not own a lease.
 */

export interface Recovery {
  /** Its only fault is the crash. */
  crash: FoundStep;
  trace: FaultedTrace;
  /** The steps of `trace` that belong to the recovery. */
  steps: WireStep[];
  /** The recovery if another member of the same kind crashes too. */
  withPeer?: Recovery | undefined;
}

export interface RecoveryContext {
  inputs: SuiteInputs;
  scripts: ScriptInputs;
  model: ServiceModel;
  tracer: RecoveryTracer;
  /** Collects sentences on what is not tested. */
  omissions: string[];
}

/** A broker may pass a request to the member that is held, where it waits. Of several, one probably reaches another member. */
const RIVAL_COUNTS = [1, 4];
/** The steps of one piece of work follow each other within this time. */
const WORK_MS = 1000;

/** A waiting rival must reach the step second, although both poll at random, and soon enough that the held statement does not time out. */
const HEAD_STARTS_MS = [100, 300, 1000];

/** The further requests of a race. They are sent when the hold has begun, or else `headStartMs` after the request that will be held. */
interface Rivals {
  operations: string[];
  headStartMs?: number | undefined;
}

/** Returns whether the step's request has been waiting for its data, as one does that polls a lock until it takes the holder for dead. */
function hasWaitedFor(step: WireStep, { trace }: Recovery): boolean {
  const isOwn = (one: WireStep) => requestTimeOf(one) === requestTimeOf(step) && actorOf(one) === actorOf(step);
  const first = trace.steps.filter((one) => isOwn(one) && one.lagMs < step.lagMs - HEAD_STARTS_MS[0]);
  return listConflictingSteps(first, [step]).length > 0;
}

/** Returns the races of `step`, the likeliest to find a bug first. */
export async function raceRecovery(context: RecoveryContext, recovery: Recovery, step: WireStep): Promise<HeldRace[]> {
  const races: HeldRace[] = [];
  const isInBackground = step.afterReplyMs >= 0;
  if (isInBackground) {
    const same = recovery.withPeer?.steps.find(({ exchange }) => shapeOf(exchange) === shapeOf(step.exchange));
    races.push(...(await raceWith(context, same ? recovery.withPeer! : recovery, same ?? step, { operations: [] })));
  }
  /** Keeps the races of the first attempt in which a rival meets the held step. */
  async function tryRivals(operation: string, headStartsMs: readonly (number | undefined)[]): Promise<void> {
    for (const headStartMs of headStartsMs)
      for (const count of context.scripts.pilot.nodes.length > 1 ? RIVAL_COUNTS : [1]) {
        const found = await raceWith(context, recovery, step, {
          operations: Array(count).fill(operation),
          headStartMs,
        });
        races.push(...found);
        if (found.length > 0) return;
      }
  }
  for (const operation of listRivalOperations(context, recovery, step)) await tryRivals(operation, [undefined]);
  if (hasWaitedFor(step, recovery) && !context.scripts.setup.serialOperations?.includes(step.operation))
    await tryRivals(step.operation, HEAD_STARTS_MS);
  if (races.length === 0)
    context.omissions.push(
      `A race at ${step.label} in the recovery of ${recovery.crash.operation}: nothing else used its data while it was held.`,
    );
  return races;
}

/** Returns the operations that use the step's data. The request in which it has occurred may do so only during a recovery. */
function listRivalOperations({ scripts, model }: RecoveryContext, { crash }: Recovery, step: WireStep): string[] {
  const { updates } = listScriptedOperations(scripts);
  const conflicting = listConflictingSteps(model.found, [step]).map(({ operation }) => operation);
  const own = step.afterReplyMs < 0 ? step.operation : crash.operation;
  const names = new Set([own, ...conflicting.filter((name) => updates.includes(name))]);
  return [...names].filter((name) => !scripts.setup.serialOperations?.includes(name));
}

/** Returns nothing if no request meets the held step. */
async function raceWith(
  context: RecoveryContext,
  recovery: Recovery,
  step: WireStep,
  rivals: Rivals,
): Promise<HeldRace[]> {
  const { title, faults } = recovery.trace.script;
  const when = step.toTrigger();
  const { briefHold, limit } = limitHold(context, recovery, step, rivals);
  const held: FaultedScript = {
    title: `${title}, then ${actorOf(step)} is held at ${step.label}`,
    entries: scriptRivals(context, recovery, step, rivals),
    faults: [...faults, { when, hold: formatScenarioDuration(limit) }],
  };
  const trace = await context.tracer.trace(held);
  const again = trace?.steps.find(
    (one) =>
      one.exchange.from === step.exchange.from && one.label === step.label && isDeepStrictEqual(one.toTrigger(), when),
  );
  if (trace === undefined || again === undefined) return [];
  return listHandovers(again, trace.steps).map(({ after, before }, i, all) => {
    const { replied, arrival } = after.exchange;
    const release = { when, hold: formatScenarioDuration(Math.min(limit, (replied ?? arrival!) - again.time)) };
    const next = before && { when: before.toTrigger(), hold: formatScenarioDuration(briefHold), optional: true };
    const ordinal = all.slice(0, i + 1).filter((one) => one.before?.label === before?.label).length;
    const place = before ? `reaches ${formatStepLabel(before.label, ordinal)}` : 'has written';
    const [operation = actorOf(after)] = rivals.operations;
    const rival = rivals.headStartMs === undefined ? operation : `a waiting ${operation}`;
    return {
      name: `recovery hold ${step.label} until ${rival} ${place} after ${recovery.crash.name}`,
      title: `${held.title} until ${rival} ${place}`,
      entries: held.entries,
      faults: [...faults, release, ...(next ? [next] : [])],
    };
  });
}

/** Returns the longest holds in ns: `limit` for the step, and `briefHold` for a write of its rival. */
function limitHold(
  { inputs, model }: RecoveryContext,
  { trace }: Recovery,
  step: WireStep,
  { operations: [rival], headStartMs }: Rivals,
) {
  const { backgroundHold, connecting } = serviceWaitsOf();
  const restMs = listLaterSteps(step, trace.steps).map(({ lagMs }) => lagMs - step.lagMs);
  const rivalMs = model.found.filter(({ operation }) => operation === rival).map(({ lagMs }) => lagMs);
  const workMs = Math.max(0, ...[...restMs, ...rivalMs].filter((ms) => ms < WORK_MS));
  const briefHold = Math.min(backgroundHold, 2 * (1e6 * Math.ceil(workMs) + connecting));
  const mayAwaitTimer =
    (rival === undefined || headStartMs !== undefined) &&
    isToleratedAt(inputs, 'pause', step.exchange.from) &&
    !mayOwnShortLease(step, trace.exchanges, backgroundHold);
  return { briefHold, limit: mayAwaitTimer ? backgroundHold : briefHold };
}

/** Cuts the script after the last request before the step. The rivals are timed from that request, and have clients of their own. */
function scriptRivals(context: RecoveryContext, recovery: Recovery, step: WireStep, rivals: Rivals): object[] {
  const { scripts } = context;
  const { script, requests } = recovery.trace;
  const { index, time } = requests.findLast((one) => one.time <= step.time)!;
  const members = chooseMembers(scripts);
  const others = members.filter((name) => name !== actorOf(step));
  const after = toDuration(rivals.headStartMs ?? Math.ceil((step.time - time) / 1e6) + 1);
  const { request } = recovery.crash.script.writer!;
  const further = rivals.operations.map((name, i) => ({
    ...request(name, others[i % others.length] ?? members[0], `c${scripts.pilot.nodes.length + i + 1}`),
    after,
  }));
  const last = further.length > 0 ? { together: [script.entries[index], ...further] } : script.entries[index];
  return [
    ...script.entries.slice(0, index),
    last,
    ...scriptEnd(context, recovery, further.length > 0 && rivals.headStartMs === undefined ? undefined : step),
  ];
}

/** Outlasts late work, the lease of a job and the warm-up of a restarted member. The first entry is the last wait of any script. */
export function scriptLongWait({ inputs, model }: RecoveryContext): object[] {
  const leaseWaitMs = model.leaseWaitMs - parseDuration(model.waits.last)! / 1e6;
  const furtherMs = Math.max(model.leaseMs > 0 ? leaseWaitMs : 0, inputs.profile.warmUpMs ?? 0);
  return [{ wait: model.waits.last }, ...(furtherMs > 0 ? [{ wait: toDuration(furtherMs) }] : [])];
}

/** The second fault may hit the first request, and the next may time out while it recovers. The third shows that the service works. */
const PROBES = 3;

/**
 * Ends a script that was cut after a request. It waits for the `step` that follows that request, and then for another recovery, which may
 * need a request. That recovery may outlast its client's timeout, so each request then waits as long as the first recovery took.
 */
export function scriptEnd(context: RecoveryContext, { crash, steps }: Recovery, step: WireStep | undefined): object[] {
  const untilStep = step !== undefined && step.afterReplyMs >= 0 ? [{ wait: toDuration(Math.ceil(step.lagMs)) }] : [];
  const [first] = chooseMembers(context.scripts);
  const { between } = context.model.waits;
  const recoveryMs = Math.max(...steps.map(({ lagMs }) => lagMs)) + parseDuration(between)! / 1e6;
  const probes = [...crash.script.probe!(first), ...crash.script.probe!(first)].slice(0, PROBES);
  const pause = { wait: toDuration(Math.ceil(recoveryMs)) };
  return [...untilStep, ...scriptLongWait(context), ...probes.flatMap((probe) => [probe, pause])];
}
