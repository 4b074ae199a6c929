import { pluralize } from '../../../support/text/pluralize.js';
import { planMembers } from '../../clusters/members/cluster-layout.js';
import { membersOf } from '../../clusters/members/section.js';
import { listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { chooseMembers } from '../../search/scripts/script-writer.js';
import {
  actorOf,
  changesDurableState,
  isEffectiveWrite,
  leavesWorkUndone,
  summarizeRecovery,
} from '../model/recovery-steps.js';
import type { StepFault } from '../model/step-faults.js';
import { createGroupLookup, requestTimeOf, type WireStep } from '../model/wire-steps.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { createRecoveryTracer, type FaultedTrace } from '../observe/trace-recovery.js';
import { chooseSteps } from '../plan/choose-steps.js';
import { serviceWaitsOf } from '../waits.js';
import { type HeldRace, limitHolds } from './pair-holds.js';
import { type Recovery, type RecoveryContext, raceRecovery, scriptEnd, scriptLongWait } from './recovery-races.js';
import { createTitleNumbering, type FoundStep, selectStepFaults } from './step-fault-scenarios.js';
import {
  createScriptScenario,
  createSuiteScenario,
  type DerivedSuite,
  isToleratedAt,
  type ScriptTracer,
  type SuiteInputs,
} from './suite.js';

/**
 * Writes the scenarios that disturb the recovery from a crash, for a system that has rules of its own. Code that takes over a lock, sweeps
 * up abandoned jobs or replays a journal never runs without a fault, so the steps of the operations miss it.
 *
 * Each crash that leaves work half done is traced, with further requests after any lease has expired. Most show no new step, and cost only
 * that run. Otherwise the steps of the recovery are treated like any other: each gets a second crash and a lost reply, and each write is
 * held while a rival runs (see recovery-races.ts). A simulated run is identical to its trace up to the second fault, which is how that
 * fault finds its step. Real time has no such guarantee, and is left out.
 */

type RecoveryStep = WireStep & { recovery: Recovery; traced: WireStep };

/** `trace` is absent if the suite must do without further runs. */
export async function disturbRecoveries(
  inputs: SuiteInputs,
  scripts: ScriptInputs,
  model: ServiceModel,
  trace: ScriptTracer | undefined,
): Promise<Pick<DerivedSuite, 'scenarios' | 'omissions'>> {
  const crashes = listInterruptingCrashes(inputs, model);
  if (crashes.length === 0) return { scenarios: [], omissions: [] };
  if (model.idle.isRealTime || trace === undefined) {
    const need = model.idle.isRealTime ? '--sim' : 'the whole suite';
    return { scenarios: [], omissions: [`Races and faults during the recovery from a crash: that needs ${need}.`] };
  }
  const makeDistinct = createTitleNumbering();
  const toScenario = (race: HeldRace) =>
    createScriptScenario(inputs, scripts, { ...race, title: makeDistinct(race.title) }, model.leaseMs);
  const tracer = createRecoveryTracer(inputs, model, ({ title, entries, faults }) =>
    trace(createSuiteScenario(inputs, title, title, { steps: entries, faults }, model.leaseMs).scenario),
  );
  const context: RecoveryContext = { inputs, scripts, model, tracer, omissions: [] };
  const found = (await traceRecoveries(context, crashes)).flatMap((recovery) => listStepsOf(context, recovery));
  const selected = selectStepFaults(inputs, { ...model, found });
  const { chosen, omissions } = chooseSteps(selected.allowed, inputs.maxSteps);
  const secondFaults = chosen.flatMap((step) =>
    step.faults.map((fault) => toScenario(scriptSecondFault(context, step, fault))),
  );
  const races: (HeldRace & { position: number })[] = [];
  // A write can be held whichever faults the system tolerates.
  const writes = found.flatMap((step) =>
    isEffectiveWrite(step.traced) ? { ...step, faults: step.traced.faults } : [],
  );
  const raced = chooseSteps(writes, inputs.maxSteps);
  for (const { recovery, traced } of raced.chosen)
    races.push(...(await raceRecovery(context, recovery, traced)).map((race, position) => ({ ...race, position })));
  const holds = limitHolds(races, inputs.maxSteps);
  return {
    scenarios: [...secondFaults, ...holds.chosen.map(toScenario)],
    omissions: [...new Set([...context.omissions, ...omissions, ...raced.omissions, ...holds.omissions])],
  };
}

/** Returns the steps at which the suite crashes a member that has more to write, each with that crash as its only fault. */
function listInterruptingCrashes(inputs: SuiteInputs, model: ServiceModel): FoundStep[] {
  const { allowed } = selectStepFaults(inputs, model);
  const byScript = Map.groupBy(allowed, ({ script }) => script);
  return chooseSteps(allowed, inputs.maxSteps).chosen.flatMap((step) => {
    const ofRequest = byScript.get(step.script)!.filter((one) => requestTimeOf(one) === requestTimeOf(step));
    const faults = step.faults.filter(({ kind }) => kind === 'crash');
    return faults.length > 0 && leavesWorkUndone(step, ofRequest) ? { ...step, faults } : [];
  });
}

/** Returns the distinct recoveries from these crashes. */
async function traceRecoveries(context: RecoveryContext, crashes: readonly FoundStep[]): Promise<Recovery[]> {
  const { tracer, omissions } = context;
  const extended = new Map<FoundStep['script'], object[]>();
  const recoveries = new Map<string, Recovery>();
  const untraced: string[] = [];

  /** `peer` crashes at the same moment. */
  async function traceRecovery(crash: FoundStep, peer?: string): Promise<Recovery | undefined> {
    const [{ member, title, toFaultEntry }] = crash.faults;
    const trace = await tracer.trace({
      title: `${crash.operation}: ${title}${peer ? `, and of ${peer}` : ''}`,
      entries: extended.getOrInsertComputed(crash.script, () => extendScript(context, crash)),
      faults: [{ ...toFaultEntry(), crash: peer ? [member, peer] : member }],
    });
    if (trace === undefined) return void untraced.push(`${crash.operation}: ${title}`);
    return { crash, trace, steps: await tracer.findRecovery(trace, crash.time) };
  }

  for (const crash of crashes) {
    const recovery = await traceRecovery(crash);
    if (recovery === undefined || recovery.steps.length === 0) continue;
    const summary = summarizeRecovery(recovery.steps, recovery.trace.steps);
    if (recoveries.has(summary)) continue;
    // Members that start together run their start-up code together, and their timers then fire together.
    const peer = findPeer(context.inputs, crash.faults[0].member);
    const isInBackground = recovery.steps.some(({ afterReplyMs }) => afterReplyMs >= 0);
    recoveries.set(summary, {
      ...recovery,
      withPeer: peer && isInBackground ? await traceRecovery(crash, peer) : undefined,
    });
  }
  if (untraced.length > 0)
    omissions.push(
      `The recovery from ${pluralize(untraced.length, 'crash', 'crashes')}, whose runs did not complete: ${untraced.join('; ')}.`,
    );
  return [...recoveries.values()];
}

/** Any update may find what the crash has left, so each is sent after the longest wait. The crashed one comes first. */
function extendScript(context: RecoveryContext, { script, operation }: FoundStep): object[] {
  const { scripts } = context;
  const { prepare, request } = script.writer!;
  const { serialOperations = [] } = scripts.setup;
  const [first, second] = chooseMembers(scripts);
  const updates = [...new Set([operation, ...listScriptedOperations(scripts).updates])].flatMap((name) => [
    ...prepare([name]),
    request(name, serialOperations.includes(name) ? first : second),
    { wait: scripts.waits.between },
  ]);
  return [...script.entries, ...scriptLongWait(context).slice(1), ...updates];
}

/** Returns another member of the same kind that may crash. */
function findPeer(inputs: SuiteInputs, member: string): string | undefined {
  const groupOf = createGroupLookup(inputs.pilot);
  return listMembers(inputs)
    .map(({ name }) => name)
    .find((name) => name !== member && groupOf(name) === groupOf(member) && isToleratedAt(inputs, 'crash', name));
}

function listMembers({ pilot }: SuiteInputs) {
  return planMembers(membersOf(pilot)!);
}

/** Names the steps after their crash, and keeps the faults that can show something new. */
function listStepsOf({ inputs, model, omissions }: RecoveryContext, recovery: Recovery): RecoveryStep[] {
  const { crash } = recovery;
  const [{ member: victim }] = crash.faults;
  const startedBy = estimateEndOfStart(recovery, model);
  const isSupervised = listMembers(inputs).find(({ name }) => name === victim)?.group.supervised;
  return recovery.steps.map((traced) => {
    // A program may rightly exit if it cannot start.
    const mayExit = !isSupervised && actorOf(traced) === victim && traced.time < startedBy;
    if (mayExit) omissions.push(`Lost replies while ${victim} starts again: that needs "supervised: true".`);
    const isUseful = ({ kind }: StepFault) =>
      kind === 'crash' ? changesDurableState(traced) : kind === 'lose-reply' && !mayExit;
    const faults = traced.faults.filter(isUseful);
    const id = `${crash.id} ${traced.id} ${traced.time}`;
    return { ...traced, id, operation: `the recovery of ${crash.operation}`, faults, recovery, traced };
  });
}

/** From its first exchange on, the crashed member takes about as long to start as it did the first time. */
function estimateEndOfStart({ crash, trace }: Recovery, { idle }: ServiceModel): number {
  const { downtime, betweenRequests } = serviceWaitsOf();
  const findFirst = (exchanges: FaultedTrace['exchanges'], since: number) =>
    exchanges.find(({ from, start }) => from === crash.faults[0].member && start >= since)?.start;
  const firstStartNs = Math.max(0, idle.start - (findFirst(idle.startup ?? [], 0) ?? idle.start));
  return (findFirst(trace.exchanges, crash.time + downtime) ?? Infinity) + firstStartNs + betweenRequests;
}

function scriptSecondFault(context: RecoveryContext, { recovery, traced }: RecoveryStep, fault: StepFault): HeldRace {
  const { script, requests } = recovery.trace;
  const { index } = requests.findLast(({ time }) => time <= traced.time)!;
  return {
    name: `recovery ${fault.kind} ${traced.label} after ${recovery.crash.name}`,
    title: `${script.title}, then ${fault.title}`,
    entries: [...script.entries.slice(0, index + 1), ...scriptEnd(context, recovery, traced)],
    faults: [...script.faults, fault.toFaultEntry()],
  };
}
