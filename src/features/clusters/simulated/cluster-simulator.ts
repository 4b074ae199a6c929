import { summarizeExit } from '../../../../checkers/more/protocol/exit-summary.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { AdapterSimulator } from '../../../history/header.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { bindToCurrentCore } from '../../../support/processes/shared-core.js';
import {
  createMachineSimulator,
  type MachineSimulator,
  type MachineSimulatorOptions,
} from '../../simulators/machine-simulator.js';
import type { NativeServer } from '../../simulators/native/program.js';
import { NATIVE_DATA_FOLDER } from '../../simulators/native/settings.js';
import type { NetworkLayout, PortForward } from '../../simulators/network/layout.js';
import type { NetworkListener } from '../../simulators/network/network-listener.js';
import { joinTaps, type TappedPacket } from '../../simulators/network/tap.js';
import type { AdapterSettings } from '../adapter/adapter-main.js';
import { parseConsoleCall } from '../adapter/api/console-protocol.js';
import { listFailoverGroups } from '../adapter/api/failover.js';
import type { Inspection, InspectionRequest } from '../adapter/api/inspection.js';
import { assignMemberPorts, requestMemberPorts } from '../adapter/api/member-ports.js';
import { type Cluster, MEMBER_EVENT_VARIABLES, type MembersPlan, mapMemberGroups } from '../adapter/api/members.js';
import { KNOWN_PROTOCOLS } from '../capture/live-decoding.js';
import { assembleCluster, listGroupHosts, listTerminalMembers, planMembers } from '../members/cluster-layout.js';
import { createEventSplitter, findEmptyEventFiles } from '../members/event-files.js';
import { createReplyLosses } from '../members/lost-replies.js';
import type { MemberHost, MemberLine, MemberListener } from '../members/member-host.js';
import { createPrintedErrorSearch } from '../members/printed-errors.js';
import { findMissingServer } from '../members/requirements.js';
import { adviseOnEarlyExit, explainSilentServers } from '../real/member-server.js';
import { createMemberTerminals } from '../terminal/member-terminals.js';
import { createAdapterNodes } from './adapter-nodes.js';
import { explainDeadEnds } from './dead-ends.js';
import { createFailoverMachines } from './failover-machines.js';
import { MACHINE_EFFECTS, startCountingHits } from './fault-effects.js';
import { inspectCluster } from './inspection.js';
import { copyInstallation, emptyDisk, formatMemberExit } from './install.js';
import { createSimulatedMember } from './member.js';
import { migrateOnce } from './migration.js';
import { createAdapterProgram, type MemberSetup } from './programs.js';

export interface SimulatedClusterOptions extends Omit<AdapterSettings, 'adapter' | 'cluster' | 'eventFiles'> {
  plan: MembersPlan;
  config: Cluster['config'];
  adapterSimulator: AdapterSimulator;
  machine: Pick<NativeServer, 'timerSlack' | 'snapshots'>;
}

export interface ClusterSimulator extends MachineSimulator {
  readonly members: MemberHost;
  /** Runs a command beside the members. It ends the run. */
  inspect(request: InspectionRequest): Inspection;
}

/** Nothing can reach a simulated member, and with one password all seeds share the result of `install`. */
const SIMULATED_PASSWORD = 'c0ffee00'.repeat(4);

function withSimulatedPasswords(plan: MembersPlan): MembersPlan {
  const members = mapMemberGroups(plan.members, ({ password, simulatedPassword }) => ({
    password: password ?? simulatedPassword,
  }));
  return { ...plan, members };
}

/** Simulates a system with `members`. Each member is a machine under the native link, and the adapter has one more. */
export function createClusterSimulator(
  { plan, config, adapterSimulator, machine, ...settings }: SimulatedClusterOptions,
  options: MachineSimulatorOptions,
  listener: NetworkListener,
): ClusterSimulator {
  if (plan.nodes.includes(ADAPTER_NAME) || ADAPTER_NAME in options.programs)
    throw new NotSimulableError(
      `the simulator uses the name "${ADAPTER_NAME}" for the adapter's machine. Rename the member or client in the scenario.`,
    );
  const { cluster, setups, layout } = placeMembers(plan, config, options);
  const events: MemberLine[] = [];
  let memberListener: MemberListener;
  let unbind: (() => void) | undefined;
  let isInspected = false;
  /** The members start no earlier, because their clocks would go back. */
  let migratedAt = 0;
  /** For what the scenario and the harness do, which an inspection ends. */
  const schedule: MachineSimulator['schedule'] = (time, action) =>
    simulator.schedule(time, () => isInspected || action());
  function onEvent(line: MemberLine): void {
    if (events.push(line) === 1) soon(() => memberListener.wroteEvents?.());
  }
  const terminals = createMemberTerminals(plan, {
    requestTimeoutMs: settings.requestTimeoutMs,
    now: () => simulator.now(),
    schedule,
    onEvent,
  });
  function onAdapterLine(line: string): void {
    const call = parseConsoleCall(line);
    if (call === undefined) memberListener.adapterWrote(line);
    else terminals.serve(call, (reply) => members.sendToAdapter(JSON.stringify(reply)));
  }
  const findPrintedErrors = createPrintedErrorSearch();
  const withTerminal = listTerminalMembers(plan);
  const canStall = options.stalls !== undefined && options.stalls.listed?.length !== 0;
  const all = setups.map((setup) =>
    createSimulatedMember(setup, {
      simulator: () => simulator,
      machine: { ...machine, sharesStartup: true, canStall },
      terminals,
      onEvent,
      onLoss: (loss) => memberListener.wentDown(loss),
      onDiskError: (error) => memberListener.diskFailed(error),
      onExit: (why) => memberListener.exited(setup.scope.member.name, why),
    }),
  );
  const byName = new Map(all.map((member) => [member.name, member]));
  const { send, readStdout, ...nodes } = createAdapterNodes(plan.nodes, () => simulator, listener, onAdapterLine);
  const splitters = MEMBER_EVENT_VARIABLES.map(createEventSplitter);
  const programs = {
    ...Object.fromEntries(all.map(({ name, program }) => [name, program])),
    [ADAPTER_NAME]: createAdapterProgram(
      plan,
      {
        ...settings,
        adapter: plan.adapter,
        requests: plan.requests,
        cluster,
        ...(withTerminal.length > 0 && { terminals: withTerminal }),
      },
      {
        onStdout: readStdout,
        onOutput(index, bytes) {
          for (const text of splitters[index]!(bytes)) onEvent({ member: ADAPTER_NAME, life: 1, text });
        },
      },
      adapterSimulator,
    ),
  };
  const failover = createFailoverMachines(setups, () => simulator);
  const connected = new Set<string>();
  function followConnections({ connection, content: { kind }, from, to }: TappedPacket): void {
    if (kind === 'accepted' && from !== to) connected.add(from).add(to);
    else if (kind === 'fin' || kind === 'reset') memberListener.connectionClosed?.(connection!);
  }
  const tap = joinTaps(options.tap, options.decodesTraffic ? followConnections : undefined);
  const simulator: MachineSimulator = createMachineSimulator(
    {
      ...options,
      programs: { ...options.programs, ...programs },
      layout,
      tap,
      protocols: KNOWN_PROTOCOLS,
      powerLoss: false,
      keepsCache: true,
    },
    {
      ...listener,
      started: (name, incarnation) => name in programs || failover.has(name) || listener.started(name, incarnation),
      printed: (name, ...line) => failover.has(name) || listener.printed?.(name, ...line),
      stalled: (name, ...stall) => failover.has(name) || listener.stalled?.(name, ...stall),
      exited(name, incarnation, status) {
        if (name === ADAPTER_NAME) listener.broken(`the adapter exited (${summarizeExit(formatMemberExit(status))})`);
        else if (byName.has(name)) byName.get(name)!.exited(status);
        else if (failover.has(name)) failover.exited(name, status);
        else listener.exited(name, incarnation, status);
      },
      disk: (name, _incarnation, kind, fields) => byName.get(name)?.diskTrace.add(kind, fields),
    },
  );
  const soon = (action: () => void) => void schedule(simulator.now(), action);
  const replyLosses = createReplyLosses(
    simulator.network,
    () => memberListener.isAdapterCalled(),
    (reply) => memberListener.lostReply(reply),
  );
  const effectContext = { simulator, members: [...byName.keys()], replyLosses };

  const listDeadEnds = () => explainDeadEnds(simulator.network.listDeadEnds(), setups);

  const members: MemberHost = {
    open(given) {
      memberListener = given;
      unbind = bindToCurrentCore();
      simulator.start(ADAPTER_NAME, 1);
    },
    install(timeout) {
      let problem = findMissingServer(plan);
      for (const member of all) problem ??= member.install(timeout);
      if (problem !== undefined) soon(() => listener.broken(problem));
    },
    migrate(migration) {
      const result = migrateOnce(migration, setups, layout);
      if (typeof result === 'string') return soon(() => listener.broken(result));
      migratedAt = result.duration;
      for (const [name, installation] of result.installations) {
        const { disk, clock } = simulator.machineOf(name);
        emptyDisk(disk);
        copyInstallation(installation, disk, clock.epoch);
        byName.get(name)!.diskTrace.take();
      }
      for (const member of all) member.setMigrationOutput(result.outputs[member.name] ?? '');
    },
    start: (name) => byName.get(name)!.start(),
    end: (name, how, stream) => byName.get(name)!.end(how === 'power-loss', stream),
    stop: (name, request, then) => byName.get(name)!.stop(request, (isOverdue) => soon(() => then(isOverdue))),
    failover,
    reinstall(name, reinstallation, then) {
      const { life, problem } = byName.get(name)!.reinstall(reinstallation);
      soon(() => (problem === undefined ? then(life) : listener.broken(problem)));
    },
    upgrade: (name) => byName.get(name)!.upgrade(),
    pause: (name, paused) => byName.get(name)!.pause(paused),
    changeMachine: ({ node, kind, phase, options }) =>
      MACHINE_EFFECTS[kind][phase]?.(byName.get(node)!, effectContext, options),
    cut: simulator.network.cut,
    finishStartup() {
      for (const member of all) member.finishStartup();
    },
    whenApplied: (then) => void schedule(Math.max(simulator.now(), migratedAt), then),
    measure(fault) {
      const count = startCountingHits(
        fault,
        fault.members.map((name) => byName.get(name)!),
        effectContext,
      );
      return (then) => {
        const hits = count();
        soon(() => then(hits));
      };
    },
    sendToAdapter: (line) => send(Buffer.from(`${line}\n`)),
    exchanges: simulator.network.exchanges,
    pollEvents: () => events.splice(0),
    addCapturedEvent: (name, text) => byName.get(name)?.addCapturedEvent(text),
    findOutputGaps: () => ({
      unmatched: terminals.listUnmatched(),
      emptyFiles: findEmptyEventFiles(all.flatMap((member) => member.listEventFiles())),
      ...findPrintedErrors(all),
      ...(listDeadEnds().length > 0 && { deadEnds: listDeadEnds() }),
    }),
    listListening: () => all.filter((member) => member.isListening()).map(({ name }) => name),
    findNetworkUse: (name) => ({
      hasConnected: connected.has(name),
      hasUdpPort: simulator.network.listListeners(name, 'udp').length > 0,
    }),
    executables: () => Object.fromEntries(all.map((member) => [member.name, member.listExecutables()])),
    explainNoService: (member) => [...listDeadEnds(), explainSilentServers(all, member)].join('\n'),
    explainEarlyExit: (why) => [adviseOnEarlyExit(why), ...listDeadEnds()].join('\n'),
  };

  return {
    ...simulator,
    ...nodes,
    members,
    schedule,
    inspect(request) {
      isInspected = true;
      return inspectCluster(simulator, all, setups, request);
    },
    close() {
      unbind?.();
      simulator.close();
    },
    get output() {
      return [
        ...all.flatMap((member) => member.readLogs()),
        ...simulator.output.filter(({ node }) => !byName.has(node) && !failover.has(node)),
      ];
    },
  };
}

function placeMembers(
  plan: MembersPlan,
  config: Cluster['config'],
  { epoch }: MachineSimulatorOptions,
): { cluster: Cluster; setups: MemberSetup[]; layout: NetworkLayout } {
  const sharesLocalhost = plan.members.network === 'shared';
  const planned = planMembers(plan);
  const ports = assignMemberPorts(
    planned.map(({ group, index }) => requestMemberPorts(group, index)),
    sharesLocalhost,
  );
  const machines = [...planned.map(({ name }) => name), ADAPTER_NAME];
  const addresses = Object.fromEntries(
    machines.map((name, i) => [name, sharesLocalhost ? '127.0.0.1' : `10.77.${i}.2`]),
  );
  const members = planned.map(({ name, index }, i) => ({
    name,
    index,
    host: addresses[name]!,
    ports: ports[i]!,
    dir: NATIVE_DATA_FOLDER,
  }));
  const primaryHosts = listFailoverGroups(plan.members).map((group, i) => [group, `10.77.${i}.3`] as const);
  const cluster = assembleCluster(
    withSimulatedPasswords(plan),
    members,
    config,
    SIMULATED_PASSWORD,
    Object.fromEntries(primaryHosts),
  );
  const floating = Object.fromEntries(primaryHosts.map(([group, host]) => [host, cluster.groups[group]![0]!.name]));
  const setups = planned.map(({ group }, i) => ({
    plan,
    group,
    scope: { member: members[i]!, cluster, folder: plan.folder, hasHostNames: true },
    epoch,
  }));
  const aliases = listGroupHosts(cluster);
  const forwards = listUsualPorts(setups);
  return {
    cluster,
    setups,
    layout: { addresses, floating, aliases, forwards, hasNameServer: true, sharesLocalhost },
  };
}

function listUsualPorts(setups: readonly MemberSetup[]): PortForward[] {
  const members = setups.map(({ scope }) => scope.member);
  return members.flatMap(({ host, ports }, i) => {
    const taken = members.flatMap((other) => (other.host === host ? Object.values(other.ports) : []));
    return Object.entries(setups[i]!.group.usualPorts ?? {}).flatMap(([name, port]) =>
      name in ports && !taken.includes(port) ? { host, port, target: ports[name]! } : [],
    );
  });
}
