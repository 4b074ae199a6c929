import { randomBytes, randomInt } from 'node:crypto';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { NodeExtras } from '../../../hosts/process/node-launcher.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import { guardFolder, removeGuardedFolder } from '../../../support/processes/process-groups.js';
import type { AdapterSettings } from '../adapter/adapter-main.js';
import { openNoticesFile } from '../adapter/adapter-process.js';
import { listGroupStates } from '../adapter/api/group-state.js';
import { requestLoopbackPorts, requestMemberPorts } from '../adapter/api/member-ports.js';
import type { Cluster, MembersPlan } from '../adapter/api/members.js';
import {
  assembleCluster,
  expandAdapterVariables,
  listGroupHosts,
  listTerminalMembers,
  NO_PROXY,
  planMembers,
} from '../members/cluster-layout.js';
import { createEventFiles } from '../members/event-files.js';
import { listTakenPorts } from '../members/listening-ports.js';
import { keepMemberFiles } from '../members/member-files.js';
import type { MemberLine } from '../members/member-host.js';
import { memberSearchPath } from '../members/requirements.js';
import { createMemberTerminals, type MemberTerminals } from '../terminal/member-terminals.js';
import { serveConsoles } from './console-server.js';
import {
  ForeignServerError,
  findForeignAddress,
  findForeignStateUrl,
  listUsualPorts,
  type UsualPort,
} from './foreign-servers.js';
import { buildLossyDisk, type LossyDisk, mountLossyDisk } from './lossy-disk.js';
import { UNPRIVILEGED_ID } from './member-process.js';
import { type MemberProxies, type ProxyUse, startMemberProxies } from './member-proxies.js';
import { createMemberServer, type MemberServer } from './member-server.js';
import { type MemberNetwork, openLoopbackNetwork, openNamespaceNetwork } from './network.js';
import { createStoreGuard, type StoreGuard } from './ownership/store-guard.js';

/** The machines of a cluster: its network, and each member's server and disk. No server has been started. */
export interface MemberMachines {
  network: MemberNetwork;
  proxies: MemberProxies | undefined;
  usualPorts: UsualPort[];
  storeGuard: StoreGuard;
  servers: MemberServer[];
  terminals: MemberTerminals;
  /** What a process needs to run the adapter. */
  forAdapters: NodeExtras;
  /** See MemberHost.pollAdapters. */
  readAdapterEvents(): Iterable<string>;
  readAdapterNotices(): string[];
  /** Mounts the disks of the installed servers, and returns them by member. */
  mountDisks(): Promise<Map<string, LossyDisk>>;
}

export interface MachineOptions {
  hasNamespaces: boolean;
  /** Proxies rule out namespaces. */
  proxyUse?: ProxyUse | undefined;
  hasLossyDisks: boolean;
  requestTimeoutMs: number;
  /** The fields that a reply must have, by its type. */
  replyFields: Record<string, string[]>;
  readOnly: Record<string, boolean>;
  ownCodes: number[];
  requestConventions: AdapterSettings['requestConventions'];
  config: Record<string, unknown>;
  /** The run's folder. */
  logFolder: string;
  now(): number;
  onExit(member: string, why: string): void;
  onPrintedEvent(line: MemberLine): void;
  /** Called if the run cannot continue, or cannot be trusted. */
  onFailure(problem: string): void;
  /** Called if the run must end because of a mistake in the system file. */
  onRefusal(error: Error): void;
  /** Registers the last step of the cleanup, which must run when the members are closed and the verdict is known. */
  afterVerdict(cleanup: (needsEvidence: boolean) => Promise<void>): void;
  /** Registers a step of the cleanup. Later steps run first. */
  defer(cleanup: () => unknown): void;
}

export async function createMemberMachines(plan: MembersPlan, options: MachineOptions): Promise<MemberMachines> {
  const { hasNamespaces, hasLossyDisks, requestTimeoutMs, replyFields, config, defer } = options;
  const { members: section, adapter } = plan;
  // Data folders are large and may hold the password, so the run's folder gets at most a masked copy.
  const folder = mkdtempSync(resolve(tmpdir(), 'touchstone-cluster-'));
  guardFolder(folder);
  let keepFiles = () => {};
  options.afterVerdict(async (needsEvidence) => {
    if (needsEvidence) keepFiles();
    // A database has a thousand files, and this thread may serve the proxies of other runs.
    await rm(folder, { recursive: true, force: true });
    removeGuardedFolder(folder);
  });
  const planned = planMembers(plan);
  const isRoot = !hasNamespaces && process.getuid?.() === 0;
  const owners = planned.map(({ group }) =>
    isRoot && (group.nonRoot ?? section.nonRoot) ? UNPRIVILEGED_ID : undefined,
  );
  if (owners.includes(UNPRIVILEGED_ID)) chmodSync(folder, 0o711);

  const requests = planned.map(({ group, index }) =>
    (hasNamespaces ? requestMemberPorts : requestLoopbackPorts)(group, index),
  );
  const network = await (hasNamespaces
    ? openNamespaceNetwork(requests, folder, section.network === 'shared')
    : openLoopbackNetwork(requests));
  defer(network.close);
  const members = planned.map(({ name, index }, i) => {
    const { host, ports } = network.places[i]!;
    return { name, index, host, ports, dir: join(folder, name) };
  });
  const password = randomBytes(16).toString('hex');
  const inherited = inheritForMember(section.inheritEnv);
  const direct = assembleCluster(plan, members, config, password);
  const storeGuard = await createStoreGuard(plan, direct, network.clientPrefix, options.onRefusal);
  await network.ensureFree?.();
  const usualPorts = hasNamespaces ? [] : await ruleOutForeignAddresses(plan, direct, inherited);
  const { isUnproven } = storeGuard;
  const proxies = options.proxyUse && (await startMemberProxies(plan, members, options.proxyUse, isUnproven));
  defer(() => proxies?.close());
  const viewFrom = (caller: string) => proxies?.viewFrom(caller) ?? members;
  const clusterOf = (caller: string) => assembleCluster(plan, viewFrom(caller), config, password);
  const cluster = clusterOf(ADAPTER_NAME);
  await network.addHostNames?.(listGroupHosts(cluster));
  const settingsFile = join(folder, 'adapter.json');
  const noticesFile = join(folder, 'adapter-notices.jsonl');
  const adapterEvents = createEventFiles(join(folder, 'adapter-events'), undefined);
  const terminals = createMemberTerminals(plan, {
    requestTimeoutMs,
    now: options.now,
    schedule(time, action) {
      const timer = setTimeout(action, Math.max(0, time - options.now()) / 1e6).unref();
      return { cancel: () => clearTimeout(timer) };
    },
    onEvent: options.onPrintedEvent,
  });
  const withTerminal = listTerminalMembers(plan);
  const consoleSocket = join(folder, 'consoles');
  if (withTerminal.length > 0) defer(await serveConsoles(consoleSocket, terminals.serve));
  const settings: AdapterSettings = {
    adapter,
    requests: plan.requests,
    sessionsFile: join(folder, 'sessions.jsonl'),
    cluster,
    requestTimeoutMs,
    replyFields,
    readOnly: options.readOnly,
    requestConventions: options.requestConventions,
    ownCodes: options.ownCodes,
    callsFile: join(folder, 'state-calls'),
    states: listGroupStates(plan.members),
    noticesFile,
    eventFiles: adapterEvents.environment,
    ...(withTerminal.length > 0 && { terminals: withTerminal, consoleSocket }),
  };
  writeFileSync(settingsFile, JSON.stringify(settings), { mode: 0o600 });

  const environment = { ...inherited, ...NO_PROXY, PATH: memberSearchPath(plan) };
  keepFiles = () => keepMemberFiles(members, options.logFolder);
  const disks = new Map<string, LossyDisk>();
  defer(() => Promise.all([...disks.values()].map((disk) => disk.close())));
  const servers = members.map((member, i) =>
    createMemberServer({
      ...options,
      group: planned[i]!.group,
      scope: {
        member: viewFrom(member.name)[i]!,
        cluster: clusterOf(member.name),
        folder: plan.folder,
        hasHostNames: hasNamespaces,
        isProxied: proxies !== undefined,
      },
      prefix: network.places[i]!.prefix,
      environment,
      owner: owners[i],
      mark: randomInt(2 ** 30, 2 ** 31),
      isUnproven,
      findWrapper: () => disks.get(member.name)?.wrapper ?? [],
      terminals,
      onExit: (why) => options.onExit(member.name, why),
    }),
  );
  defer(() =>
    Promise.all(servers.map((server) => server.close().catch((error: Error) => options.onFailure(error.message)))),
  );
  storeGuard.watch(servers);
  defer(storeGuard.close);

  return {
    network,
    storeGuard,
    proxies,
    servers,
    usualPorts,
    terminals,
    forAdapters: {
      environment: { ...environment, ...expandAdapterVariables(plan, cluster), TOUCHSTONE_CLUSTER: settingsFile },
      prefix: network.clientPrefix,
    },
    readAdapterEvents: adapterEvents.readLines,
    readAdapterNotices: openNoticesFile(noticesFile),
    async mountDisks() {
      if (!hasLossyDisks) return disks;
      await buildLossyDisk(folder);
      for (const { name, dir } of members) disks.set(name, await mountLossyDisk(folder, dir, network.mountPrefix!));
      return disks;
    },
  };
}

/** Rejects if the system file or the sources lead to another server of this machine. Returns the ports that must stay unused. */
async function ruleOutForeignAddresses(plan: MembersPlan, cluster: Cluster, inherited: Record<string, string>) {
  const wrongUrl = findForeignStateUrl(plan, cluster);
  if (wrongUrl !== undefined) throw new ForeignServerError(wrongUrl);
  const usualPorts = listUsualPorts(plan, cluster);
  const taken = usualPorts.length === 0 ? [] : await listTakenPorts();
  const danger = await findForeignAddress(plan, cluster, taken, inherited);
  if (danger !== undefined) throw new Error(danger);
  return usualPorts;
}
