import { ADMIN_CLIENT, GIVEN_CLIENT } from '../../history/event.js';
import { traitsOf } from '../../history/traits.js';
import { findMigrationOperation } from '../../system/clients/migration.js';
import type { Resharder } from '../../system/resharding.js';
import { createProbeInterpreter } from '../drivers/calm-replies.js';
import { classifyCompletion } from '../drivers/completion-class.js';
import type { DriverContext, RunPorts } from '../drivers/driver.js';
import { describeGivenFailure, runGiven } from '../drivers/given.js';
import { hasAdminClient, isAuxiliaryClient, listProbeClients, stdioNodesOf } from '../header.js';
import { patienceOf } from '../patience.js';
import { meetsExpectation } from '../step-results.js';
import { createUnsupportedFeatureEvent } from '../unsupported-features.js';
import { type ActiveRun, awaitRunSettled, type PhaseHandler, recordSettled } from './active-run.js';
import { isNodeUnresponsive } from './components.js';
import type { RunComponents } from './dispatch.js';
import { finalReadPhase } from './final-read-phase.js';
import type { RunPhase } from './phase.js';

/** Starts all nodes and client processes, and waits until they have replied to `init`. */
const starting: PhaseHandler = {
  enter: ({ components }) => components.participants.start(),
  onAllReady: ({ run }) => run.advanceTo('working'),
  isWaitingFor: ({ supervisor }, id) => supervisor.isUnavailable(id),
};

/** Injects the faults while the driver issues operations. */
const working: PhaseHandler = {
  enter(active) {
    active.components.participants.begin();
    if (skipIfUnsupported(active)) return;
    const ports = createRunPorts(active);
    if (active.driver.takeOver) active.driver.takeOver(ports, () => endWithoutFinalReads(active));
    else ports.sendGiven(() => startDriver(active, ports));
  },
  leave({ driver, isDriverDone }) {
    if (!isDriverDone) driver.cancel?.();
  },
  isWaitingFor: (components, id) => isNodeUnresponsive(components, id) || components.supervisor.isUnavailable(id),
};

function createRunPorts(active: ActiveRun): RunPorts {
  const { run } = active;
  const { participants, clients, relay } = active.components;
  const context = createDriverContext(active);
  const session = clients.sessions.get(GIVEN_CLIENT);
  return {
    run,
    context,
    participants,
    givenSession: session,
    startFaults: () => relay.startFaults(),
    sendGiven(then, undo) {
      if (run.scenario.given === undefined) return then();
      const waits = participants.planGiven(context.awaitSettled);
      runGiven(run.scenario, { session: session!, context, waits, undo }, (why) => {
        if (run.phase() !== 'working') return;
        run.record({ v: 'run', k: 'given', why: why && describeGivenFailure(why) });
        // Rules about the final state may rely on what `given` creates.
        if (why === undefined) then();
        else run.advanceTo('stopping');
      });
    },
  };
}

function startDriver(active: ActiveRun, { run, context, startFaults }: RunPorts): void {
  const { episodes, awaitService } = run.scenario.workload ?? {};
  if (episodes === undefined && !awaitService) startFaults();
  active.driver.start(context, () => {
    active.isDriverDone = true;
    awaitPlannedFaults(active, () => run.advanceTo('settling'));
  });
}

/** A driver that has taken over settles the system and reads its state by itself. */
function endWithoutFinalReads(active: ActiveRun): void {
  recordSettled(active, true);
  active.run.advanceTo('stopping');
}

/** A script may end just before the message that its fault aims at. A workload, in contrast, sets the length of its run. */
function awaitPlannedFaults({ run, components }: ActiveRun, then: () => void): void {
  const { scenario, host } = run;
  const end = Math.min(components.relay.lastPlannedEnd(), host.now() + scenario.limits.settle);
  if (scenario.workload !== undefined || end <= host.now()) then();
  else host.schedule(end, () => run.phase() === 'working' && then());
}

/** Skips the operations if a node or a user's client lacks a feature that they need, so that it gets nothing new. */
function skipIfUnsupported({ run, components, driver }: ActiveRun): boolean {
  for (const feature of driver.requiredFeatures ?? []) {
    const lacking = findLacking(components, feature);
    if (lacking.length === 0) continue;
    run.record(createUnsupportedFeatureEvent(feature, lacking, run.header.nodes));
    run.advanceTo('settling');
    return true;
  }
  return false;
}

function findLacking({ nodes, clientProcesses, supervisor }: RunComponents, feature: string): string[] {
  return [...nodes, ...clientProcesses.keys()].filter((id) => !supervisor.supports(id, feature));
}

/** Heals all faults and waits until the system is quiescent, or until the settle timeout expires. */
const settling: PhaseHandler = {
  enter(active) {
    const { run } = active;
    const { work, listRunning } = active.components.participants;
    function beginSettling(): void {
      work.begin();
      settle(active);
    }
    endFaults(active, 'healed', () =>
      active.invariants.awaitCatchUp(run, listRunning, () => {
        const { recovery } = run.scenario.limits;
        if (recovery === undefined) beginSettling();
        else run.scheduleTimeout(run.host.now() + recovery, beginSettling);
      }),
    );
  },
  isWaitingFor(components, id) {
    const { supervisor } = components;
    return isNodeUnresponsive(components, id) || (supervisor.isAlive(id) && supervisor.isUnavailable(id));
  },
};

/** Records `event` and calls `then` once all faults are over, unless the run has left its phase by then. */
function endFaults({ run, components: { relay } }: ActiveRun, event: 'calm' | 'healed', then: () => void): void {
  const phase = run.phase();
  relay.heal();
  relay.whenSteady(() => {
    if (run.phase() !== phase) return;
    run.host.endStalls?.();
    run.record({ v: 'run', k: event });
    then();
  });
}

/** Background messages do not keep a system from settling, but those that a fault has delayed must arrive first. */
function findLastArrival({ run: { scenario, host }, components }: ActiveRun): number {
  if (scenario.faults.length === 0) return 0;
  return Math.min(components.relay.latestDue(), host.kind === 'sim' ? Infinity : host.now() + scenario.limits.settle);
}

/** Returns until when to wait for the replies that a queue may owe. A fault excuses them anyway, and so do some systems. */
function findQueueEnd({ run, components }: ActiveRun): number {
  const { hasAdapterErrors, toleratesErrors } = traitsOf(run.system.spec);
  return run.firedFaults.size > 0 || hasAdapterErrors || toleratesErrors ? 0 : components.clients.queue.idleAt();
}

function settle(
  active: ActiveRun,
  lastArrival = findLastArrival(active),
  queueDeadline = active.run.host.now() + active.run.scenario.limits.settle,
): void {
  const { host } = active.run;
  awaitRunSettled(active, (inTime) => {
    if (active.run.phase() !== 'settling') return;
    const resumeAt = Math.max(lastArrival, Math.min(findQueueEnd(active), queueDeadline));
    if (inTime && host.now() < resumeAt) return void host.schedule(resumeAt, () => settle(active, 0, queueDeadline));
    const proceed = () => {
      recordSettled(active, inTime);
      active.run.advanceTo('final reads');
    };
    if (inTime) active.components.participants.work.wait(() => active.members.awaitOpenWork(active.run, proceed));
    else proceed();
  });
}

/** How long to wait for processes to exit, in ns. It exceeds the time after which a host kills them. */
const STOP_TIMEOUT = 10e9;

/** The history mentions machine lag that adds up to this many ns. */
const NOTABLE_LAG = 1e9;

/** Stops all processes and waits until they have exited. */
const stopping: PhaseHandler = {
  enter({ run, components: { supervisor } }) {
    const lag = run.host.lagTime?.() ?? 0;
    const why = `timeouts were extended because the machine stalled for ${(lag / 1e9).toFixed(1)} s in total`;
    run.host.flushTraffic?.();
    run.record({ v: 'run', k: 'done', ...(lag >= NOTABLE_LAG && { why }) });
    supervisor.stopAll();
    if (supervisor.allExited()) return run.advanceTo('finished');
    // Finish even if the host cannot confirm the exits, for example because its broker is down.
    run.host.schedule(run.host.now() + STOP_TIMEOUT, () => run.advanceTo('finished'));
  },
  onAllExited: ({ run }) => run.advanceTo('finished'),
  isWaitingFor: ({ supervisor }, id) => supervisor.isAlive(id),
};

/** Seals the history. */
const finished: PhaseHandler = {
  enter({ recorder, isSettled, onFinish }) {
    recorder.seal({ settled: isSettled });
    onFinish();
  },
  isWaitingFor: () => false,
};

export const PHASE_HANDLERS: Readonly<Record<RunPhase, PhaseHandler>> = {
  starting,
  working,
  settling,
  'final reads': finalReadPhase,
  stopping,
  finished,
};

function createRunResharder({ run, components: { clients } }: ActiveRun): Resharder {
  const migration = findMigrationOperation(run.system.operations)!;
  return run.system.createResharder!({
    seed: run.header.seed,
    accounts: Object.keys(run.header.accounts),
    placement: run.placement,
    transfers: clients.migrations.transfers,
    migrate: (at, args, done) =>
      clients.sessions.get(ADMIN_CLIENT)!.perform({ at, ...migration, arguments: args }, done),
    wait: (ns, then) => void run.host.schedule(run.host.now() + ns, then),
    record: run.record,
  });
}

function createDriverContext(active: ActiveRun): DriverContext {
  const { run, components, recorder } = active;
  const hasAdmin = hasAdminClient(run.scenario);
  return {
    seed: run.header.seed,
    nodes: run.header.nodes,
    accounts: Object.keys(run.header.accounts),
    placement: run.placement,
    operations: run.system.operations,
    config: run.scenario.config,
    now: run.host.now,
    schedule: run.host.schedule,
    isRealTime: run.host.kind !== 'sim',
    clients: new Map([...components.clients.sessions].filter(([client]) => !isAuxiliaryClient(run.scenario, client))),
    probeClients: new Map(listProbeClients(run.scenario).map((id) => [id, components.clients.sessions.get(id)!])),
    classify: (operation, completion) => classifyCompletion(run.header.spec, operation, completion),
    startFaults: () => components.relay.startFaults(),
    results: components.clients.results,
    firstOrdinal: run.scenario.given?.length,
    resharder: hasAdmin ? createRunResharder(active) : undefined,
    awaitSettled: (then) => components.participants.work.waitForRestarts(() => awaitRunSettled(active, then)),
    awaitCondition(condition, then) {
      const { host } = run;
      // The driver continues outside the relay's call stack, and only while the workload is running.
      const resume = (node?: string) => host.schedule(host.now(), () => run.phase() === 'working' && then(node));
      const timeout = run.scheduleTimeout(host.now() + run.scenario.limits.settle, () => {
        cancel();
        resume();
      });
      const cancel = components.relay.watch(condition, (node) => {
        timeout.cancel();
        resume(node);
      });
    },
    probe(node) {
      if (!stdioNodesOf(run.scenario).has(node)) components.supervisor.ping(node);
    },
    recordStuck: (why, limit) =>
      void run.record({ v: 'run', k: 'stalled', why, ...(limit && { body: JSON.stringify({ limit }) }) }),
    meetsExpectation: (step, completion) => meetsExpectation(step, completion, run.header.spec),
    recordRetry: (client) => void run.record({ v: 'run', k: 'retry', body: JSON.stringify({ client }) }),
    patience: patienceOf(run.scenario),
    interpretProbe: createProbeInterpreter(run.header),
    beginEpisode(episode) {
      run.record({ v: 'run', k: 'episode', body: JSON.stringify(episode) });
      components.relay.startFaults(episode);
    },
    endEpisode(then) {
      if (run.phase() === 'working') components.relay.stopFaults(() => run.phase() === 'working' && then());
    },
    stopIfViolated() {
      if (run.phase() === 'working' && active.invariants.hasViolation()) {
        run.record({ v: 'run', k: 'unsettled', why: 'an episode had violated an invariant, or a member had exited' });
        run.advanceTo('stopping');
      }
      return run.phase() !== 'working';
    },
    beginCalm: (then) => endFaults(active, 'calm', then),
    recordWarmedUp: () => void run.record({ v: 'run', k: 'warmed-up' }),
    recordSkipped: (operations, why) =>
      void run.record({ v: 'run', k: 'skipped', why, body: JSON.stringify({ operations }) }),
    toggleFault: components.relay.step,
    awaitFaults: (then) => components.relay.whenSteady(() => run.phase() === 'working' && then()),
    addFault: components.relay.addFault,
    findLacking: (feature) => findLacking(components, feature),
    eventCount: () => recorder.count,
  };
}
