import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberAction } from '../../faults/fault.js';
import type { EndOutsideFault, MemberObserver, MembersPlan } from '../../faults/outside-plan.js';
import type { NodeExtras } from '../../hosts/process/node-launcher.js';
import { parseDuration } from '../../node-api/duration.js';
import type { AdapterHook } from './adapter.js';
import { type AdapterHooks, startAdapterHooks } from './adapter-hooks.js';
import type { LossyDisk } from './lossy-disk.js';
import { createMemberMachines, type MachineOptions, type MemberMachines } from './machines.js';
import { adviseOnEarlyExit, type MemberState } from './member-server.js';
import { findMissingServer } from './requirements.js';

/** The servers of a system with `members`, during one run. */
export interface RunningMembers {
  /** Starts the members and waits until they serve requests. Rejects with a message for the user. */
  open(signal: AbortSignal | undefined): Promise<void>;
  forAdapters(): NodeExtras;
  /** Returns the address of each port, as variables for the `outside` section. */
  addresses(): Record<string, string>;
  /** Reports the leader and the members that exit, from now on. */
  observe(observer: MemberObserver): void;
  /** See OutsideFaults.begin. The last active fault ends only when the cluster has recovered. */
  begin(action: MemberAction, onBegun: () => void): EndOutsideFault;
  /** Must be called after `open`, whatever happens. */
  close(): Promise<void>;
}

export interface RunningMembersOptions extends Omit<MachineOptions, 'now' | 'onExit' | 'defer'> {
  /** Whether a fault of the scenario has the leader or a follower as its target. */
  needsLeader: boolean;
  /** Called if the run cannot continue. */
  onFailure(problem: string): void;
}

const DEFAULT_TIMEOUT = '30s';
const LOG_LINES = 5;
const RETRY_INTERVAL_MS = 100;
const WATCH_INTERVAL_MS = 200;
/** The limits of one call. A query to a member that is paused or cut off may never return. */
const CALL_TIMEOUTS_MS = { leader: 2000, recovered: 5000 };
/** The last call may overrun `members.timeout` by this much, so that its real error is reported. */
const LAST_CALL_MS = 2000;

export function createRunningMembers(plan: MembersPlan, options: RunningMembersOptions): RunningMembers {
  const timeoutMs = parseDuration(plan.members.timeout ?? DEFAULT_TIMEOUT)! / 1e6;
  const cleanups: (() => unknown)[] = [];
  const active = new Set<MemberAction>();
  /** The status and last output of each member that has exited by itself. */
  const exits = new Map<string, string>();
  let machines: MemberMachines;
  let hooks: AdapterHooks;
  let disks: Map<string, LossyDisk>;
  let observer: MemberObserver | undefined;
  let leader: string | undefined;
  let adapterFailure: string | undefined;
  let isClosed = false;
  /** Changes to the cluster happen one at a time. */
  let changes = Promise.resolve();

  function stateOf(member: string): MemberState {
    const kinds = [...active].flatMap((one) => ('members' in one && one.members.includes(member) ? one.kind : []));
    return kinds.length === 0 ? 'running' : kinds.every((kind) => kind === 'pause') ? 'paused' : 'down';
  }

  /** Brings the network and the servers to the state that the active faults describe. */
  function applyFaults(begun?: MemberAction): Promise<void> {
    // The state is taken now, so that a fault that has ended by its turn still happens.
    const states = machines.servers.map(({ name }) => stateOf(name));
    const channels = [...active].flatMap((action) => ('channels' in action ? action.channels : []));
    const hostOf = (name: string) => machines.network.places[machines.servers.findIndex((s) => s.name === name)]!.host;
    changes = changes
      .then(async () => {
        if (isClosed) return;
        await Promise.all(machines.servers.map((server, i) => server.setState(states[i]!)));
        await machines.network.cut(channels.map(([from, to]) => [hostOf(from), hostOf(to)]));
        if (begun?.kind === 'power-loss') for (const name of begun.members) await disks.get(name)!.discardUnsynced();
      })
      .catch((error: Error) => options.onFailure(error.message));
    return changes;
  }

  /** Repeats a hook until it succeeds, or until waiting is pointless. Rejects after `members.timeout`. */
  async function retry(hook: AdapterHook, isPointless = () => false): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    // A call that timed out keeps running, and a late `prepare` would change the data during the workload.
    const limitMs = hook === 'prepare' ? Infinity : CALL_TIMEOUTS_MS[hook];
    while (!isClosed && exits.size === 0 && adapterFailure === undefined && !isPointless()) {
      try {
        const remainingMs = Math.max(deadline - performance.now(), LAST_CALL_MS);
        const result = await hooks.call(hook, Math.min(limitMs, remainingMs));
        if (hook === 'leader' && result === undefined) throw new Error('in "leader": it returned no member');
        return;
      } catch (error) {
        if (performance.now() + RETRY_INTERVAL_MS > deadline)
          throw new Error(
            `within ${timeoutMs / 1000} s (members.timeout). The adapter last failed ${(error as Error).message}`,
          );
        await sleep(RETRY_INTERVAL_MS);
      }
    }
  }

  function setLeader(name: string | undefined): void {
    // The answer may be older than a crash.
    const alive = name !== undefined && stateOf(name) !== 'down' && !exits.has(name) ? name : undefined;
    if (alive !== leader) observer?.onLeader(alive);
    leader = alive;
  }

  async function askForLeader(): Promise<void> {
    const name = await hooks.call('leader', CALL_TIMEOUTS_MS.leader).catch(() => undefined);
    if (name === undefined || plan.nodes.includes(name as string)) return setLeader(name as string | undefined);
    const expected = `one of cluster.members, or its name (${plan.nodes.join(', ')})`;
    options.onFailure(`the adapter's "leader" returned ${JSON.stringify(name)}, but must return ${expected}`);
  }

  function failAdapter(problem: string): void {
    adapterFailure ??= problem;
    options.onFailure(adapterFailure);
  }

  function checkAdapter(): void {
    const mistake = adapterFailure === undefined ? machines.findAdapterMistake() : undefined;
    if (mistake !== undefined) failAdapter(`the adapter ${basename(plan.adapter)} has a mistake: ${mistake}`);
  }

  /** Repeats a check until the cluster is closed. */
  async function watch(check: () => unknown): Promise<void> {
    for (;;) {
      await sleep(WATCH_INTERVAL_MS);
      if (isClosed) return;
      await check();
    }
  }

  async function awaitService(signal: AbortSignal | undefined): Promise<void> {
    for (const hook of ['prepare', 'recovered', ...(options.needsLeader ? ['leader' as const] : [])] as const)
      await unlessInterrupted(retry(hook), signal).catch((error: Error) => {
        if (signal?.aborted) throw error;
        const [{ name, tail }] = machines.servers;
        const end = tail().trimEnd().split('\n').slice(-LOG_LINES).join('\n');
        const log = end === '' ? `${name} has printed nothing.` : `The log of ${name} ends with:\n${end}`;
        throw new Error(`the cluster did not become ready ${error.message}\n${log}`);
      });
    for (const [name, why] of exits) throw new Error(`the member ${name} exited with ${why}${adviseOnEarlyExit(why)}`);
    if (adapterFailure !== undefined) throw new Error(adapterFailure);
  }

  return {
    async open(signal) {
      const missing = findMissingServer(plan);
      if (missing !== undefined) throw new Error(missing);
      machines = await createMemberMachines(plan, {
        ...options,
        now: () => observer?.now() ?? 0,
        defer: (cleanup) => cleanups.unshift(cleanup),
        onExit(member, why) {
          exits.set(member, why);
          observer?.onExit(member, why);
          setLeader(leader);
        },
      });
      hooks = startAdapterHooks(plan.adapter, options.logFolder, machines.forAdapters, failAdapter);
      // A mistake in the last request must be found too.
      cleanups.unshift(hooks.close, checkAdapter);
      void watch(checkAdapter);
      const hasLeader = await unlessInterrupted(hooks.load(), signal);
      if (options.needsLeader && !hasLeader)
        throw new Error('a fault is aimed at the leader or a follower, but the adapter has no function "leader"');
      await unlessInterrupted(Promise.all(machines.servers.map((server) => server.install(timeoutMs))), signal);
      disks = await machines.mountDisks();
      await applyFaults();
      await awaitService(signal);
      // Real servers would have run for a long time before the first fault.
      for (const disk of disks.values()) await disk.keepUnsynced();
      if (hasLeader) await askForLeader().then(() => void watch(askForLeader));
    },
    forAdapters: () => machines.forAdapters,
    addresses: () =>
      Object.fromEntries(
        machines.network.places.flatMap(({ host, ports }, i) =>
          Object.entries(ports).map(([port, number]) => [
            `TOUCHSTONE_MEMBER_${machines.servers[i]!.name}_${port}`.toUpperCase().replaceAll('-', '_'),
            `${host}:${number}`,
          ]),
        ),
      ),
    observe(given) {
      observer = given;
      for (const [member, why] of exits) given.onExit(member, why);
      if (leader !== undefined) given.onLeader(leader);
    },
    begin(action, onBegun) {
      active.add(action);
      void applyFaults(action).then(() => {
        setLeader(leader);
        onBegun();
      });
      return (onEnded) => {
        active.delete(action);
        void applyFaults()
          .then(() => retry('recovered', () => active.size > 0))
          .catch((error: Error) => options.onFailure(`the cluster did not recover from a fault ${error.message}`))
          .then(() => onEnded());
      };
    },
    async close() {
      isClosed = true;
      await changes;
      for (const cleanup of cleanups) await cleanup();
    },
  };
}

/** Rejects as soon as `signal` is aborted. The work itself ends when the members are closed. */
function unlessInterrupted<Value>(work: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  return new Promise((resolve, reject) => {
    const interrupt = () => reject(new Error('interrupted'));
    if (signal?.aborted) interrupt();
    signal?.addEventListener('abort', interrupt);
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', interrupt));
  });
}
