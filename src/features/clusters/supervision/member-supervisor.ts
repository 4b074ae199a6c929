import { isPhaseBefore } from '../../../run/runner/phase.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import type { WireMessage } from '../../simulators/network/wire.js';
import { ADAPTER_LOAD_TIMEOUT, type AdapterFeatures } from '../adapter/api/adapter-protocol.js';
import { memberTimeoutOf } from '../adapter/api/members.js';
import { tracksBackgroundWork } from '../capture/run-tap.js';
import type { MemberFaults } from '../faults/outside-plan.js';
import type { MemberHost } from '../members/member-host.js';
import { membersOf } from '../members/section.js';
import { type AdapterCalls, createAdapterCalls } from './adapter-calls.js';
import { captureMessage, createReplyCapture } from './captured-messages.js';
import { createEventOrder } from './event-order.js';
import { createEventTiming, type EventTiming } from './event-timing.js';
import { createFirstAnswerWatch, type FirstAnswerWatch } from './first-answer.js';
import { createHealthWatch } from './health-watch.js';
import { createLeaderPolling, type LeaderPollingPorts } from './leader-polling.js';
import { createMemberEventReader } from './member-events.js';
import { createMemberExitHandler } from './member-exits.js';
import { createExecutableRecorder, recordOutputGaps } from './member-records.js';
import { createMemberStates, type MemberStates } from './member-states.js';
import { createOperator, type Operator } from './operator.js';
import { createPacketLimit } from './packet-limit.js';
import { createMemberReadiness } from './readiness.js';
import { createRecoveryTracker, type RecoveryTracker } from './recovery-tracker.js';
import { createRestartPolicy, type RestartPolicy } from './restart-policy.js';
import { createSettling, type Settling } from './settling/settling.js';
import { createWorkTracker } from './settling/work-tracker.js';
import { createStartWatch } from './start-watch.js';
import { aimsAtLeader, findUndeclaredOperation, listStartStages, planMigration } from './startup-plan.js';
import { createWireWatch, type WireWatch } from './wire-watch.js';

/**
 * Manages the servers of a cluster on any host. It uses only the host's clock, so a simulation of it is deterministic.
 *
 *     load the adapter -> install -> migrate -> start in order -> prepare -> recovered -> first answer -> ports and workers -> leader
 */
export interface MemberSupervisor extends MemberFaults, Pick<MemberStates, 'has' | 'apply'> {
  /** Calls `then` once the members serve requests, or else aborts the run. */
  startAll(then: () => void): void;
  /** Kills all members, and starts them and the adapter as if for the first time. */
  restartAll(then: () => void): void;
  callAdapter: AdapterCalls['call'];
  wire: WireWatch;
  firstAnswer: FirstAnswerWatch;
  /** See Participants. */
  takeResponders(): string[];
  hasStarted(): boolean;
  /** Returns whether a member has exited on its own. */
  hasExit(): boolean;
  holdsRequests: RestartPolicy['holdsRequests'];
  listRunning(): string[];
  /** Without decoded traffic, it sees no work. */
  settling: Settling;
  /** Reports the leaders from now on. */
  watchLeaders(): void;
  /** Counts a packet of the simulated network, and aborts the run if the members flood it. */
  countPacket(route: { from: string; to: string }): void;
  /** Follows the members' work, and records a message on one of `delivery.subjects`. */
  observeMessage(message: WireMessage, hasArrived: boolean): void;
  stalled: EventTiming['stalled'];
  /** Called before an adapter's reply is recorded. As with a node, the events that led to it must come first. */
  beforeReply(): void;
  /** Reads the members' last events, records those that are missing, and aborts the run if its requests have shown a mistake in the adapter. Shared members are reviewed `again` for each scenario. */
  reviewAdapter(again?: boolean): void;
}

interface SupervisorPorts extends Pick<LeaderPollingPorts, 'report' | 'clients'> {
  /** Whether a fault is active, including one such as `delay` that acts on no member. */
  hasActiveFault(): boolean;
}

const EVENT_INTERVAL = 50e6;
const WATCH_INTERVAL = 200e6;

export function createMemberSupervisor(run: RunContext, host: MemberHost, ports: SupervisorPorts): MemberSupervisor {
  const { hasActiveFault } = ports;
  const plan = membersOf(run.scenario)!;
  const { now } = run.host;
  const timeout = memberTimeoutOf(plan.members);
  let hooks: AdapterFeatures = { leader: false, recovered: false };
  let hasStarted = false;
  let isWatching = false;
  let hasExit = false;
  let hasReviewed = false;
  let hasHadFault = false;
  /** When a fault last began or ended. */
  let changedAt = -Infinity;

  const lastFaultAt = () => changedAt;
  const isOver = () => !isPhaseBefore(run.phase(), 'stopping');
  const after = (delay: number, action: () => void) =>
    void run.host.schedule(now() + delay, () => isOver() || action());
  const whenApplied = (then: () => void) => host.whenApplied(() => isOver() || then());
  const adapter = createAdapterCalls({
    now,
    schedule: run.scheduleTimeout,
    send: host.sendToAdapter,
    isDisturbed: () => faults.isDisturbed() || hasExit,
    onMistake: blameAdapter,
    giveUp: run.giveUp,
    notify: run.notify,
  });
  const states: MemberStates = createMemberStates(host, listStartStages(plan), {
    whenListening: (...args) => readiness.whenListening(...args),
    onStart: (member) => health.noteStart(member),
  });
  const health = createHealthWatch(plan, {
    ...states,
    listListening: host.listListening,
    call: adapter.call,
    now,
    after,
  });
  const firstAnswer = createFirstAnswerWatch(run.scenario);
  const { leaders, keepWatching } = createLeaderPolling(run, {
    ...ports,
    call: adapter.call,
    isRunning: states.isRunning,
    isImpaired: (member, peers) => faults.isImpaired(member, peers),
    abort: run.abort,
    after,
    lastFaultAt,
    canAsk: () => hooks.leader,
  });
  const isRealTime = run.host.kind !== 'sim';
  const watchStart = () => createStartWatch(plan, host, now, isRealTime, isDrivenBySection(run.scenario));
  let starts = watchStart();
  const wire = createWireWatch();
  const hasNatsRequests = Object.values(plan.requests ?? {}).some(({ method }) => method === undefined);
  const replies = createReplyCapture();
  const tracksWork = tracksBackgroundWork(run.scenario);
  const work = createWorkTracker(now);
  const { quiet, settle, patience = settle } = run.scenario.limits;
  const isRestarting = () => starts.listResubscribing().some(states.isRunning);
  const readActivity = () => (hasActiveFault() ? undefined : `${changedAt} ${ports.clients().completedCount()}`);
  const readiness = createMemberReadiness(run, host, {
    haveAllStarted: (...args) => starts.haveAllStarted(...args),
    listRestarting: (): string[] => restarts.listPending(),
    states,
    findHealthProblem: health.findProblem,
    leaders,
    call: adapter.call,
    isOver,
    after,
    whenApplied,
    hasActiveFault: () => hasActiveFault() || operator.failovers?.isAdvancing() === true,
    hooks: () => hooks,
    hasStarted: () => hasStarted,
    findUnfinished: () => operator.findUnfinished(),
  });
  const restarts = createRestartPolicy({ ...readiness, states, now, after, readActivity, lastFaultAt, timeout });
  const operator: Operator = createOperator(run, host, {
    states,
    call: adapter.call,
    after,
    whenChanged,
    isOver,
    features: () => hooks,
    waitForMember: readiness.waitForMember,
    hasOtherFault: () => faults.countFaults().current > 1 || hasExit,
    hasHadOtherFault: () => faults.countFaults().total > 1,
  });
  const faults: RecoveryTracker = createRecoveryTracker(run, host, {
    ...readiness,
    operator,
    blameAdapter,
    hasExit: () => hasExit,
    whenChanged,
    pollAdapters,
  });

  const floodLimit = limitPackets(run);
  const recordExecutables = createExecutableRecorder(run, host, operator.isUpgraded);
  const lock = run.header.spec.mutualExclusion;
  const timing = createEventTiming(now, host.exchanges, lock);
  const reportsLocalEvents = Object.keys(run.header.spec.events).some((kind) => kind !== 'lead' && kind !== 'resign');
  const readEvents = createMemberEventReader({
    earliestOf: timing.earliestOf,
    ...(isRealTime && { order: createEventOrder(run.header) }),
    record: run.record,
    ownKinds: Object.keys(run.header.spec.events),
    sectionKinds: [lock?.enter, lock?.leave],
    onRoleChange(member, isLeader) {
      if (!hooks.leader) for (const leader of leaders) leader.claim(member, isLeader);
    },
  });

  function pollEvents(): void {
    timing.beginPoll();
    readEvents(host.pollEvents());
  }

  function keepReadingEvents(): void {
    pollEvents();
    after(EVENT_INTERVAL, keepReadingEvents);
  }

  function blameAdapter(text: string): void {
    const file = plan.adapter?.split(/[\\/]/).at(-1);
    run.abort(`${file ? `the adapter ${file}` : 'the system file'} has a mistake: ${text}`);
  }

  function pollAdapters(): void {
    for (const line of host.pollAdapters?.() ?? []) adapter.receive(line);
  }

  function keepPolling(): void {
    pollAdapters();
    after(WATCH_INTERVAL, keepPolling);
  }

  function migrate(then: () => void): void {
    const migration = planMigration(plan);
    if (migration === undefined) return then();
    host.migrate(migration);
    whenApplied(then);
  }

  function startServers(needsLeader: boolean, then: () => void): void {
    states.startAll();
    keepReadingEvents();
    awaitService(needsLeader, then);
  }

  function restartAll(then: () => void): void {
    const all = listStartStages(plan).flat();
    for (const node of all) states.apply({ do: 'kill', node });
    let installing = all.length;
    for (const node of all)
      host.reinstall(node, { isJoining: false, timeout }, () => --installing === 0 && migrate(start));
    function start(): void {
      starts = watchStart();
      Object.assign(work, createWorkTracker(now));
      adapter.call({ hook: 'reset-state' }, timeout, ({ error }) => {
        if (error !== undefined) return run.abort(error);
        for (const node of all) states.apply({ do: 'start', node });
        awaitService(false, then);
      });
    }
  }

  function awaitService(needsLeader: boolean, then: () => void): void {
    readiness.waitForStart(needsLeader, (problem, member) => {
      // The wait for the recovery from a fault during the first start has the verdict.
      if (problem !== undefined && faults.isDisturbed()) return awaitService(needsLeader, then);
      if (problem !== undefined)
        return run.abort(`the cluster did not become ready ${problem}\n${host.explainNoService(member)}`);
      host.finishStartup();
      whenApplied(() => {
        hasStarted = true;
        firstAnswer.expect();
        starts.finish();
        work.begin();
        recordExecutables();
        then();
      });
    });
  }

  const exited = createMemberExitHandler(run, host, {
    operator,
    pollEvents,
    restart(member, why) {
      starts.forget(member);
      return restarts.restart(member, why);
    },
    isEarly: () => !hasStarted && !hasHadFault,
    onDeath(member) {
      hasExit = true;
      states.exited(member);
      if (!hasStarted) after(0, () => run.advanceTo('stopping'));
    },
  });

  /** The injector applies a fault's actions after this call, so the wait for them begins a moment later. */
  function whenChanged(then: () => void): void {
    changedAt = now();
    hasHadFault = true;
    after(0, () => {
      pollEvents();
      for (const leader of leaders) leader.report();
      whenApplied(then);
    });
  }

  return {
    has: states.has,
    apply(action) {
      if (action.do === 'start') firstAnswer.expect();
      states.apply(action);
    },
    firstAnswer,
    takeResponders: replies.takeResponders,
    begin: faults.begin,
    restartAll,
    callAdapter: adapter.call,
    wire,
    hasExit: () => hasExit,
    holdsRequests: restarts.holdsRequests,
    settling: createSettling(work, { now, after, isRestarting, isUnstable: restarts.isUnstable, quiet, patience }),
    hasStarted: () => hasStarted,
    listRunning: () => listStartStages(plan).flat().filter(states.isRunning),
    countPacket({ from, to }) {
      if (from !== to && states.has(to)) floodLimit(from, states.has(from));
    },
    observeMessage(message, hasArrived) {
      if (tracksWork) work.observe(message, hasArrived);
      if (tracksWork && !hasArrived) starts.observe(message);
      if (isDrivenBySection(run.scenario) && !hasArrived) wire.observe(message);
      const reply = hasNatsRequests && !hasArrived ? replies.capture(message) : undefined;
      if (reply !== undefined) run.record({ v: 'run', k: 'member-reply', body: JSON.stringify(reply) });
      const captured = captureMessage(run.header.spec.delivery ?? {}, message, hasArrived);
      if (captured !== undefined) host.addCapturedEvent?.(captured.member, JSON.stringify(captured.event));
    },
    startAll(then) {
      host.open({
        exited,
        adapterWrote: adapter.receive,
        wroteEvents() {
          if (isOver()) return;
          pollEvents();
          if (isWatching) for (const leader of leaders) leader.report();
        },
        diskFailed: (error) => run.record({ v: 'run', k: 'member-disk-error', body: JSON.stringify(error) }),
        lostReply(reply) {
          wire.noteLostReply();
          run.record({ v: 'run', k: 'lost-reply', body: JSON.stringify(reply) });
        },
        isAdapterCalled: adapter.isWaiting,
        connectionClosed: (connection) => work.close(connection),
        refusedLogin: (why) => run.record({ v: 'run', k: 'member-output', body: JSON.stringify({ deadEnds: [why] }) }),
        bypassedProxy: (bypass) => run.record({ v: 'run', k: 'member-output', body: JSON.stringify({ bypass }) }),
        wentDown(loss) {
          work.forget(loss.member);
          starts.wentDown(loss.member);
          run.record({ v: 'run', k: 'member-loss', body: JSON.stringify(loss) });
        },
      });
      if (host.pollAdapters !== undefined) keepPolling();
      adapter.call(
        { hook: 'load', ...(isDrivenBySection(run.scenario) && { hasTrials: true }) },
        ADAPTER_LOAD_TIMEOUT,
        ({ value, error }) => {
          if (error !== undefined) return run.abort(error);
          hooks = value as AdapterFeatures;
          const undeclared = findUndeclaredOperation(run.scenario.faults, hooks);
          if (undeclared !== undefined) return run.abort(undeclared);
          host.install(timeout);
          whenApplied(() => migrate(() => startServers(aimsAtLeader(run), then)));
        },
      );
    },
    watchLeaders() {
      isWatching = true;
      for (const leader of leaders) keepWatching(leader);
    },
    stalled: timing.stalled,
    beforeReply() {
      if (isRealTime && reportsLocalEvents && !isOver()) pollEvents();
    },
    reviewAdapter(again = false) {
      pollEvents();
      // The second poll records the receipts that still wait for their sends.
      pollEvents();
      if (hasStarted) recordExecutables();
      if (hasStarted && (again || !hasReviewed)) recordOutputGaps(run, host, hooks);
      hasReviewed = true;
      pollAdapters();
      const text = adapter.findPersistentError() ?? operator.findPersistentError();
      if (text !== undefined) blameAdapter(text);
    },
  };
}

function limitPackets(run: RunContext) {
  const memberCount = membersOf(run.scenario)!.nodes.length + run.header.spec.members!.others.length;
  return createPacketLimit(memberCount, run.scenario.limits.traffic ?? 1, run.host.now, run.abortOnFlood);
}
