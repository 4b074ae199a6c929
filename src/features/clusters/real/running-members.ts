import { once } from 'node:events';
import { ADAPTER_NAME } from '../../../history/event.js';
import { isMessageLoss } from '../../../history/lost-replies.js';
import type { NodeExtras } from '../../../hosts/process/node-launcher.js';
import { sum } from '../../../support/numbers.js';
import { signalGroup } from '../../../support/processes/process-groups.js';
import { type AdapterProcess, startAdapterProcess } from '../adapter/adapter-process.js';
import type { MemberFault, MembersPlan } from '../adapter/api/members.js';
import { adviseOnFailedInstall } from '../adapter/api/migration.js';
import { planMembers } from '../members/cluster-layout.js';
import { findEmptyEventFiles } from '../members/event-files.js';
import { readNetworkUse } from '../members/listening-ports.js';
import { createReplyLosses, type ReplyLosses } from '../members/lost-replies.js';
import type { MemberHost, MemberLine, MemberListener } from '../members/member-host.js';
import { createPrintedErrorSearch } from '../members/printed-errors.js';
import { findMissingServer, whyOnlySimulated } from '../members/requirements.js';
import { adviseOnMemberAddress } from './foreign-servers.js';
import type { LossyDisk } from './lossy-disk.js';
import { createMemberMachines, type MachineOptions, type MemberMachines } from './machines.js';
import { adviseOnEarlyExit, adviseOnLogin, explainSilentServers } from './member-server.js';
import { runRealMigration } from './migration.js';
import { listOpenFiles, readCpuWaits } from './process-tree.js';
import type { WireObserver } from './proxied-connection.js';
import { type ConnectionWatch, watchConnections } from './stray-connections.js';

/** The servers of a system with `members` as real processes, during one run. */
export interface RunningMembers {
  /** Creates the machines, but starts no server. Rejects with a message for the user. */
  open(): Promise<void>;
  /** Returns the interface for the run. Its callbacks are called through `dispatch`. */
  attach(dispatch: (callback: () => void) => void, observer: WireObserver): MemberHost;
  forAdapters(): NodeExtras;
  /** Returns the address of each port, as variables for the `outside` section. */
  addresses(): Record<string, string>;
  /** Must be called after `open`, whatever happens. */
  close(): Promise<void>;
}

export interface RunningMembersOptions extends Omit<MachineOptions, 'now' | 'onExit' | 'onPrintedEvent' | 'defer'> {
  /** Called once the members serve requests. The run waits for it. */
  onServing(): Promise<void>;
}

/** The systems that were seen at a foreign server. No later run starts them, until their file is loaded again. */
const strays = new WeakMap<object, string>();

const NETWORK = 'the network';
/** Only the simulator sees a failed connection itself. */
const ADDRESS_ERROR =
  /ECONNREFUSED|connection.refused|ENOTFOUND|EAI_AGAIN|no such host|name resolution|not known|UnknownHost/i;

export function createRunningMembers(plan: MembersPlan, options: RunningMembersOptions): RunningMembers {
  const cleanups: (() => unknown)[] = [];
  /** The latest change of each member, and of the network. */
  const changes = new Map<string, Promise<unknown>>();
  const closing = new AbortController();
  const closed = once(closing.signal, 'abort');
  const executables: Record<string, string[]> = {};
  /** What each member had written to its disk by its latest power loss. */
  const writtenBytes = new Map<string, number>();
  const printedEvents: MemberLine[] = [];
  const findPrintedErrors = createPrintedErrorSearch();
  let machines: MemberMachines;
  let adapter: AdapterProcess;
  let disks: Map<string, LossyDisk>;
  let onExit: MemberListener['exited'];
  let onLoss: MemberListener['wentDown'];
  /** Only the first is reported, because a client keeps trying. */
  let refusedLogin: string | undefined;
  let replyLosses: ReplyLosses | undefined;
  let connections: ConnectionWatch | undefined;
  let clock = () => 0;

  const indexOf = (member: string) => machines.servers.findIndex(({ name }) => name === member);
  const serverOf = (member: string) => machines.servers[indexOf(member)]!;
  const hostOf = (member: string) => machines.network.places[indexOf(member)]!.host;

  const adviseOnAddresses = (output: string) =>
    plan.members.groups !== undefined && ADDRESS_ERROR.test(output)
      ? '\nOnly the simulator (--sim) gives every group its name and its usual port. In real time, pass the address in "env", as in "{first GROUP:{url}}".'
      : '';

  /** Runs `work` after the earlier changes of these parts, and before their later ones. */
  function change(parts: readonly string[], work: () => unknown): void {
    const done = Promise.all(parts.map((part) => changes.get(part)))
      .then(() => closing.signal.aborted || work())
      .catch((error: Error) => closing.signal.aborted || options.onFailure(error.message));
    for (const part of parts) changes.set(part, done);
  }

  function changeAll(work: () => unknown): void {
    change([NETWORK, ...machines.servers.map(({ name }) => name)], work);
  }

  function observeProxies(
    observer: WireObserver,
    listener: MemberListener,
    dispatch: (work: () => void) => void,
  ): void {
    machines.proxies?.observe(
      observer,
      (connection) => listener.connectionClosed?.(connection),
      (why) => {
        if (refusedLogin !== undefined) return;
        refusedLogin = why;
        dispatch(() => listener.refusedLogin?.(why));
      },
    );
  }

  function explainEarlyExit(why: string): string {
    return refusedLogin === undefined ? adviseOnEarlyExit(why) + adviseOnAddresses(why) : `\n${refusedLogin}`;
  }

  async function noteExecutables(member: string): Promise<void> {
    const current = await serverOf(member).listExecutables();
    executables[member] = [...new Set([...(executables[member] ?? []), ...current])];
  }

  function* readEvents(printed: readonly MemberLine[]): Iterable<MemberLine> {
    yield* printed;
    for (const server of machines.servers) yield* server.readEvents();
    for (const text of machines.readAdapterEvents()) yield { member: ADAPTER_NAME, life: 1, text };
  }

  /** Returns a function that counts a fault's hits: dropped packets, bytes on the disks, or else running members. */
  function startCounting({ kind, members, channels }: MemberFault): () => number {
    if (channels.length > 0)
      return machines.network.watchDrops(channels.map(([from, to]) => [hostOf(from), hostOf(to)]));
    if (kind === 'power-loss') return () => members.reduce((sum, member) => sum + (writtenBytes.get(member) ?? 0), 0);
    const listRunning = () => members.filter((member) => serverOf(member).hasProcess());
    const before = listRunning();
    // A member that restarts during a pause is paused too.
    return () => new Set([...before, ...listRunning()]).size;
  }

  /** A reply may be lost before the queue of changes gets its turn. */
  function measureLostReplies({ members, options = {} }: MemberFault): (then: (hits: number) => void) => void {
    const count = () => sum(members.map((member) => replyLosses?.count(member, options) ?? 0));
    const before = count();
    return (then) => then(count() - before);
  }

  return {
    async open() {
      const problem =
        whyOnlySimulated(plan) ??
        findMissingServer(plan) ??
        (options.hasNamespaces ? undefined : strays.get(plan.members));
      if (problem !== undefined) throw new Error(problem);
      machines = await createMemberMachines(plan, {
        ...options,
        now: () => clock(),
        defer: (cleanup) => cleanups.unshift(cleanup),
        onExit: (member, why) => onExit(member, why),
        onPrintedEvent: (line) => printedEvents.push(line),
      });
    },
    attach: (dispatch, observer) => ({
      hasProxies: machines.proxies !== undefined,
      open(listener) {
        clock = observer.now;
        observeProxies(observer, listener, dispatch);
        replyLosses =
          machines.proxies && createReplyLosses(machines.proxies, listener.isAdapterCalled, listener.lostReply);
        connections = watchStrayConnections(plan, options, machines, closing.signal, (why) =>
          dispatch(() => listener.bypassedProxy?.(why)),
        );
        onLoss = listener.wentDown;
        onExit = (member, why) => dispatch(() => listener.exited(member, why));
        const onLine = (line: string) => dispatch(() => listener.adapterWrote(line));
        adapter = startAdapterProcess(options.logFolder, machines.forAdapters, onLine, options.onFailure);
        cleanups.unshift(adapter.close);
      },
      install: (timeout) =>
        changeAll(async () => {
          // The commands themselves end when their servers are closed.
          const installs = planMembers(plan).map(({ name, group }) =>
            serverOf(name)
              .install(timeout / 1e6)
              .catch(({ message }: Error) => {
                throw new Error(message + adviseOnFailedInstall(plan.members, group));
              }),
          );
          await Promise.race([Promise.all(installs), closed]);
          if (!closing.signal.aborted) disks = await machines.mountDisks();
        }),
      migrate: (migration) =>
        changeAll(async () => {
          machines.proxies?.setHidden(true);
          await runRealMigration(migration, serverOf, machines.storeGuard, closing.signal).catch(
            ({ message }: Error) => {
              throw new Error(message + adviseOnLogin(message) + adviseOnAddresses(message));
            },
          );
          machines.proxies?.setHidden(false);
        }),
      start: (member) =>
        change([member], async () => {
          if (!(await machines.storeGuard.awaitStoresFor(member))) return;
          if (!serverOf(member).hasProcess()) await machines.network.ensureFree?.(indexOf(member));
          await serverOf(member).setState('running');
        }),
      end(member, cause) {
        const unblock = machines.proxies?.block(member);
        onLoss({ member, cause, dropped: [], calls: [], peers: [] });
        change([member], async () => {
          await serverOf(member).setState('down');
          unblock?.();
          if (cause === 'power-loss') writtenBytes.set(member, await disks.get(member)!.discardUnsynced());
        });
      },
      stop(member, request, then) {
        onLoss({ member, cause: 'stop', dropped: [], calls: [], peers: [] });
        change([member], () =>
          serverOf(member)
            .stop(request)
            .then(({ isOverdue }) => dispatch(() => then(isOverdue))),
        );
      },
      reinstall: (member, reinstallation, then) =>
        change([member], async () => {
          const done = serverOf(member).reinstall(reinstallation);
          await Promise.race([done.then((life) => dispatch(() => then(life))), closed]);
        }),
      upgrade: (member) => change([member], () => serverOf(member).upgrade(plan.members)),
      pause: (member, paused) => change([member], () => serverOf(member).setState(paused ? 'paused' : 'running')),
      changeMachine: ({ node, kind, phase, options }) => isMessageLoss(kind) && replyLosses?.[phase](node, options),
      cut: (channels) =>
        change([NETWORK], () => machines.network.cut(channels.map(([from, to]) => [hostOf(from), hostOf(to)]))),
      finishStartup: () =>
        changeAll(async () => {
          for (const disk of disks.values()) await disk.finishStartup();
          await Promise.all(machines.servers.map(({ name }) => noteExecutables(name)));
          await connections?.sample();
          await machines.storeGuard.reviewAssumed();
          await options.onServing();
        }),
      whenApplied: (then) => changeAll(() => dispatch(then)),
      measure(fault) {
        if (isMessageLoss(fault.kind)) return measureLostReplies(fault);
        let count: () => number;
        changeAll(() => (count = startCounting(fault)));
        return (then) => changeAll(() => dispatch(() => then(count())));
      },
      // The printed events are dropped even if the run reads no more.
      pollEvents: () => readEvents(printedEvents.splice(0)),
      findOutputGaps() {
        const openPaths = listOpenFiles(machines.servers.flatMap((server) => server.pid() ?? []));
        connections?.finish(openPaths);
        return {
          unmatched: machines.terminals.listUnmatched(),
          emptyFiles: findEmptyEventFiles(machines.servers.flatMap((server) => server.listEventFiles(openPaths))),
          ...findPrintedErrors(machines.servers),
        };
      },
      listListening: () => machines.servers.filter((server) => server.isListening()).map(({ name }) => name),
      readCpuWaits: () => readCpuWaits(machines.servers.flatMap((server) => server.listRoots())),
      listUnproven: () => machines.servers.map(({ name }) => name).filter(machines.storeGuard.isUnproven),
      findNetworkUse: (member) =>
        machines.proxies
          ? { hasConnected: machines.proxies.hasConnected(member), hasUdpPort: false }
          : readNetworkUse(serverOf(member).pid()),
      executables: () => executables,
      noteExecutables: (member) => change([member], () => noteExecutables(member)),
      sendToAdapter: (line) => adapter.send(line),
      pollAdapters: machines.readAdapterNotices,
      explainNoService(member) {
        const text = explainSilentServers(machines.servers, member);
        return [refusedLogin ?? [], text + adviseOnAddresses(text)].flat().join('\n');
      },
      explainEarlyExit,
    }),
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
    async close() {
      closing.abort();
      await Promise.all(changes.values());
      for (const cleanup of cleanups) await cleanup();
    },
  };
}

/** Kills a member that connects to a foreign server, and reports the first that bypasses a proxy. */
function watchStrayConnections(
  plan: MembersPlan,
  options: Pick<MachineOptions, 'proxyUse' | 'onFailure'>,
  { usualPorts, network, servers }: MemberMachines,
  signal: AbortSignal,
  onBypass: (why: string) => void,
): ConnectionWatch {
  const indexOf = (member: string) => servers.findIndex(({ name }) => name === member);
  const planned = planMembers(plan);
  const realPorts = (options.proxyUse === 'required' ? network.places : []).flatMap(({ ports }, i) =>
    Object.entries(ports).map(([portName, port]) => ({ port, portName, member: planned[i]! })),
  );
  const watched = [...usualPorts, ...realPorts];
  let hasBypass = false;
  function onConnection(caller: string, port: number): void {
    const { member, portName } = watched.find((one) => one.port === port)!;
    const advice = adviseOnMemberAddress(plan, member.name, portName);
    if (usualPorts.some((one) => one.port === port)) {
      // An orderly shutdown would let it go on writing there.
      for (const root of servers[indexOf(caller)]!.listRoots()) signalGroup(root, 'SIGKILL');
      const why = `${caller} connected to localhost:${port}, which is not this run's ${member.name}, and was killed. It may have changed that server's data. ${advice}`;
      strays.set(plan.members, `nothing was started, because earlier ${why}`);
      options.onFailure(why);
    } else if (!hasBypass && planned[indexOf(caller)]!.group !== planned[indexOf(member.name)]!.group) {
      hasBypass = true;
      onBypass(
        `${caller} connected to ${member.name} without its proxy, so steps were neither seen nor broken. ${advice}. An address that is built in or advertised, as by Sentinel, needs --sim`,
      );
    }
  }
  return watchConnections(
    servers,
    watched.map(({ port }) => port),
    onConnection,
    signal,
  );
}
