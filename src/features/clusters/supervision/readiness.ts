import type { RunContext } from '../../../run/runner/run-context.js';
import type { AdapterCall, AdapterReply } from '../adapter/api/adapter-protocol.js';
import { memberTimeoutOf, readyPatternOf } from '../adapter/api/members.js';
import { listTerminalMembers, planMembers } from '../members/cluster-layout.js';
import type { MemberHost } from '../members/member-host.js';
import { membersOf } from '../members/section.js';
import type { LeaderWatch, LeaderWatchPorts } from './leader-watch.js';
import type { MemberStates } from './member-states.js';
import type { StartWatch } from './start-watch.js';
import { chooseProbeRequest, listObservableMembers } from './startup-plan.js';
import { createWaitingClock } from './waiting-clock.js';

/** Waits until the members serve requests, at the start and after a fault. */
export interface MemberReadiness {
  whenListening(members: string[], isWanted: () => boolean, then: () => void): void;
  waitForStart(needsLeader: boolean, then: OnWaited): void;
  /** Called before a fault, so that the recovery can wait for as many members to listen again. */
  noteListeners(): void;
  /** `extraTime` is added to `members.timeout`, in ns. */
  waitForRecovery(isPointless: () => boolean, then: OnWaited, extraTime: number): void;
  /** Waits until a restarted member listens, for at most `members.timeout`. The wait for the recovery has the verdict. */
  waitForMember(member: string, then: () => void): void;
  /** See RestartPolicyPorts. Clients do not notice that a worker is down. */
  isServing(member: string, uptime: number): boolean;
  /** Waits for the steps of one of the operator's faults. */
  waitForOperation(isDone: () => boolean, isPointless: () => boolean, then: OnWaited): void;
}

/** `problem` says what did not happen in time, and `member` to whom, if that is known. */
type OnWaited = (problem?: string, member?: string) => void;

export interface MemberReadinessPorts extends Pick<LeaderWatchPorts, 'call'>, Pick<StartWatch, 'haveAllStarted'> {
  states: MemberStates;
  /** See HealthWatch.findProblem. */
  findHealthProblem(member: string): string | undefined;
  leaders: readonly LeaderWatch[];
  /** Returns which of these functions the adapter has. */
  hooks(): { leader: boolean; recovered: boolean };
  hasStarted(): boolean;
  /** See RestartPolicy.listPending. */
  listRestarting(): string[];
  hasActiveFault(): boolean;
  /** See Operator.findUnfinished. */
  findUnfinished(): { member: string; observed: string } | undefined;
  /** Once this is true, `after` and `whenApplied` drop their actions. */
  isOver(): boolean;
  after(delay: number, action: () => void): void;
  whenApplied(action: () => void): void;
}

/** One attempt at a condition. `remaining` is the time left of `members.timeout`, in ns. `observed` is a failure that the host has seen. */
type Condition = (remaining: number, then: (reply: AdapterReply & { observed?: string }) => void) => void;

const RETRY_INTERVAL = 100e6;
/** A query to a member that is paused or cut off may never return. */
const CALL_TIMEOUT = 5e9;
/** The last call may overrun `members.timeout` by this much, so that its real error is reported. */
const LAST_CALL = 2e9;
const LISTEN_TIMEOUT = 3e9;
/** A simulated program loads in no time, and needs only a few round trips. */
const SIMULATED_SUBSCRIBE_TIME = 300e6;

/** A recovery is not timed while a fault is active. A fault may wait for a step that waits for the recovery, so that has a limit. */
const MAX_EXTENSIONS = 10;

/** Returns the pause before the next attempt at a condition. Attempts cost CPU time, so a long wait gets fewer per second. */
export const pauseAfter = (waited: number) => Math.max(RETRY_INTERVAL, Math.floor(waited / 10));

export function createMemberReadiness(run: RunContext, host: MemberHost, ports: MemberReadinessPorts): MemberReadiness {
  const { states, leaders, hooks, hasStarted, hasActiveFault, isOver, after, whenApplied } = ports;
  const plan = membersOf(run.scenario)!;
  const { now } = run.host;
  const timeout = memberTimeoutOf(plan.members);
  const isRealTime = run.host.kind !== 'sim';
  const leastWait = isRealTime ? LISTEN_TIMEOUT : SIMULATED_SUBSCRIBE_TIME;
  let probeRequest = chooseProbeRequest(run);
  /** The most members that were seen to listen at once. */
  let listeners: string[] = [];

  function whenListening(members: string[], isWanted: () => boolean, then: () => void): void {
    whenApplied(() => {
      if (!isWanted()) return;
      if (members.every(states.isRunning) && areListening(members)) then();
      else after(RETRY_INTERVAL, () => whenListening(members, isWanted, then));
    });
  }

  /** This makes no connection, because a program may take its first one for a peer's. */
  function areListening(members: readonly string[]): boolean {
    const listening = host.listListening().filter((name) => ports.findHealthProblem(name) === undefined);
    return listObservableMembers(plan).every((name) => !members.includes(name) || listening.includes(name));
  }

  /** Nothing shows when a member without a port has subscribed at its broker. An answer to a probe may come from another. */
  function mayStillSubscribe(waited: number): boolean {
    if ((!isRealTime || host.hasProxies) && waited >= SIMULATED_SUBSCRIBE_TIME) return false;
    const all = planMembers(plan);
    return all.some(({ group }) => group.exports) && listObservableMembers(plan).length < all.length;
  }

  // A console opens before its member listens, and without a probe the first request may come before a real process is up.
  // Some members never listen, so the wait ends after LISTEN_TIMEOUT.
  const haveHadTimeToListen: Condition = (remaining, then) => {
    const awaited = isRealTime && probeRequest === undefined ? plan.nodes : listTerminalMembers(plan);
    const isReady = hooks().recovered || (areListening(awaited) && !mayStillSubscribe(timeout - remaining));
    then(isReady || remaining <= Math.max(0, timeout - LISTEN_TIMEOUT) ? {} : { observed: 'It does not listen' });
  };

  const succeeds =
    (call: AdapterCall, limit: number): Condition =>
    (remaining, then) =>
      ports.call(call, Math.min(limit, Math.max(remaining, LAST_CALL)), then);
  // A call that timed out keeps running, and a late `prepare` would change the data during the workload.
  const isPrepared: Condition = (remaining, then) =>
    succeeds({ hook: 'prepare' }, Infinity)(remaining, (reply) =>
      then(plan.adapter === undefined && reply.error !== undefined ? { observed: reply.error } : reply),
    );
  const isRecovered = succeeds({ hook: 'recovered' }, CALL_TIMEOUT);

  const areAllStarted: Condition = (_remaining, then) => {
    const awaited = states.awaited();
    if (awaited.length === 0) return whenApplied(() => then({}));
    if (plan.members.startOrder)
      return then({ observed: `${awaited.join(', ')} must listen first (members.startOrder)` });
    const member = awaited.find((name) => !areListening([name])) ?? awaited[0]!;
    const problem = ports.findHealthProblem(member) ?? `${member} is not ready`;
    then({ member, observed: `${problem}, and the other members wait for it` });
  };

  const isUpOrRestarting = (name: string) => states.isRunning(name) || ports.listRestarting().includes(name);

  const areHealthy: Condition = (_remaining, then) => {
    for (const { name: member } of planMembers(plan)) {
      const observed = ports.findHealthProblem(member);
      if (observed !== undefined && isUpOrRestarting(member)) return then({ member, observed });
    }
    then({});
  };

  const havePrintedReady: Condition = (_remaining, then) => {
    const late = planMembers(plan).find(
      ({ name, group }) => readyPatternOf(group) && isUpOrRestarting(name) && !areListening([name]),
    );
    then(
      late
        ? {
            member: late.name,
            observed: `${late.name} must print "${late.group.ready}" (ready), and listen for TCP if it has "ports"`,
          }
        : {},
    );
  };

  const areStoresProven: Condition = (_remaining, then) => {
    const [member] = host.listUnproven?.() ?? [];
    then(
      member === undefined
        ? {}
        : { member, observed: `No server answers at the "url" of ${member}. Its "command" must start one` },
    );
  };

  // This follows `prepare`, which may create what a worker waits for. It never fails, because a port may stay unused.
  const haveFinishedStarting: Condition = (remaining, then) => {
    if (remaining <= 0) return then({});
    if (ports.listRestarting().length > 0) return then({ observed: 'It is restarting' });
    const areNodesServing = hooks().recovered || (probeRequest !== undefined && !host.hasProxies);
    then(ports.haveAllStarted(timeout - remaining, areNodesServing) ? {} : { observed: 'It is starting' });
  };

  const areAllReplaced: Condition = (_remaining, then) => then(ports.findUnfinished() ?? {});

  // The numbers are compared, because a standby may take the place of the only member that listened.
  const listenAgain: Condition = (_remaining, then) => {
    const current = host.listListening();
    if (current.length >= listeners.length) return then({});
    const member = listeners.find((one) => !current.includes(one))!;
    then({ member, observed: 'It no longer listens on any of its ports' });
  };

  const answers: Condition = (remaining, then) => {
    if (probeRequest === undefined) return then({});
    ports.call({ hook: 'probe', request: probeRequest }, run.scenario.limits.timeout + LAST_CALL, (reply) => {
      if (hasStarted() || !reply.isReachable || remaining > 0) return then(reply);
      // This adapter may throw until something has been written, so the workload starts anyway.
      probeRequest = undefined;
      then({});
    });
  };

  /** The last error may have a passing cause, such as a stall. */
  function formatUsualError(errors: readonly string[]): string {
    const [usual] = [...Map.groupBy(errors, String)].find(([, { length }]) => 2 * length > errors.length) ?? [];
    const isNew = usual !== undefined && usual !== errors.at(-1);
    return isNew ? `. Most attempts failed ${usual}` : '';
  }

  /** Waits for each condition in turn, for `members.timeout` each. */
  function waitFor(
    [condition, ...rest]: readonly Condition[],
    isPointless: () => boolean,
    then: OnWaited,
    limit = timeout,
  ): void {
    if (condition === undefined) return then();
    const clock = createWaitingClock(run.host, host);
    let deadline = clock() + limit;
    const latest = deadline + MAX_EXTENSIONS * limit;
    const errors: string[] = [];
    const attempt = (): void => {
      if (isPointless()) return then();
      if (hasStarted() && hasActiveFault()) deadline = Math.min(latest, clock() + limit);
      const remaining = deadline - clock();
      condition(remaining, ({ error, observed, member }) => {
        if (isOver()) return;
        if (error !== undefined && !hasActiveFault()) errors.push(error);
        if ((error ?? observed) === undefined) waitFor(rest, isPointless, then, limit);
        else if (remaining > 0 || isPointless()) after(pauseAfter(limit - remaining), attempt);
        // Faults have used up all extensions, so the members have not had a whole timeout without one.
        else if (deadline === latest) then();
        else
          then(
            `within ${limit / 1e9} s (members.timeout${limit > timeout ? ', plus time for a back-off or a keepalive' : ''}). ${observed ?? `The adapter last failed ${error}${formatUsualError(errors)}`}`,
            member,
          );
      });
    };
    attempt();
  }

  function waitForStart(needsLeader: boolean, then: OnWaited): void {
    const haveLeaders = (hooks().leader ? leaders : []).map(
      ({ ask }): Condition =>
        (_remaining, done) =>
          ask((error) => done(needsLeader && error ? { error } : {})),
    );
    const haveClaims: Condition = (remaining, done) => {
      if (hooks().leader || !needsLeader || leaders.every((leader) => leader.isKnown())) return done({});
      if (remaining > 0) return done({ error: 'to name a leader' });
      run.abort(
        `a fault is aimed at the leader or a follower, but the adapter has no function "leader", and no member reported a "lead" event within ${timeout / 1e9} s (members.timeout)`,
      );
    };
    const isUp = [areAllStarted, havePrintedReady, areStoresProven, haveHadTimeToListen];
    // A health check may fail until `prepare` has created the schema.
    const isServing = [isPrepared, areHealthy, isRecovered, answers];
    waitFor([...isUp, ...isServing, haveFinishedStarting, ...haveLeaders, haveClaims], () => false, then);
  }

  return {
    whenListening,
    waitForStart,
    noteListeners() {
      const listening = host.listListening();
      if (listening.length >= listeners.length) listeners = listening;
    },
    waitForMember(member, then) {
      const since = now();
      const isUp = () => states.isRunning(member) && areListening([member]);
      const check = () => (isUp() || now() - since >= timeout ? then() : after(RETRY_INTERVAL, check));
      after(listObservableMembers(plan).includes(member) ? RETRY_INTERVAL : leastWait, check);
    },
    isServing: (member, uptime) =>
      listObservableMembers(plan).includes(member)
        ? areListening([member])
        : uptime >= leastWait || !plan.nodes.includes(member),
    waitForRecovery: (isPointless, then, extraTime) =>
      waitFor(
        [areAllReplaced, areAllStarted, listenAgain, areHealthy, isRecovered, ...(hooks().recovered ? [] : [answers])],
        isPointless,
        then,
        timeout + extraTime,
      ),
    waitForOperation(isDone, isPointless, then) {
      const unfinished = () => ports.findUnfinished() ?? { observed: 'It has not restarted' };
      waitFor([(_remaining, done) => done(isDone() ? {} : unfinished())], isPointless, then);
    },
  };
}
