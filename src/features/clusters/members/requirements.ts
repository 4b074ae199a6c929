import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { type FaultKind, listFaultKinds } from '../../../history/fault-kinds.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { utilityOptions } from '../../../support/processes/child-processes.js';
import { searchPathFolders, whyNotRunnable } from '../../../support/processes/executable-check.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import type { PlannedFault } from '../../../system/faults/fault.js';
import {
  findGroupWithHosts,
  listMemberGroups,
  listRequiredPrograms,
  type MembersDefinition,
  type SetupPlace,
} from '../adapter/api/members.js';
import { outsideOf } from '../outside/section.js';
import { membersOf } from './section.js';

/** What a cluster and its faults need from this machine. Each problem is a clause, followed by the remedy. */

/** Returns the PATH of a cluster's programs. Debian has servers and `ip` in folders that only root searches. */
export function memberSearchPath(definition?: SetupPlace): string {
  const own = definition ? ownFolders.getOrInsertComputed(definition.members, () => findOwnFolders(definition)) : [];
  const inherited = searchPathFolders(process.env).map((folder) => resolve(folder));
  return [...own, ...inherited, '/usr/local/sbin', '/usr/sbin', '/sbin'].join(delimiter);
}

/** A run asks about ten times. Loading the system file again forgets the answer. */
const ownFolders = new WeakMap<object, string[]>();

function findOwnFolders({ members, folder }: SetupPlace): string[] {
  const patterns = listMemberGroups(members).flatMap(({ group }) => group.path ?? []);
  return patterns.flatMap((pattern) => findPathFolders(pattern, folder));
}

/** Returns the folders that an entry of `path` names, with the newest version first. */
export function findPathFolders(pattern: string, folder: string): string[] {
  return globSync(resolve(folder, pattern.replace(/^\{folder\}/, '.')), {
    onlyDirectories: true,
    expandDirectories: false,
    absolute: true,
  }).sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
}

/** Returns the first version number that a command prints. A missing server has none, and is reported when a run starts. */
export function readServerVersion(command: string, definition: SetupPlace): string | undefined {
  const env = { ...inheritForMember(definition.members.inheritEnv), PATH: memberSearchPath(definition) };
  const options = { ...utilityOptions(env), cwd: definition.folder };
  const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', command], options);
  return status === 0 ? /\d+(\.\d+)+/.exec(`${stdout}\n${stderr}`)?.[0] : undefined;
}

export function findMissingServer(definition: SetupPlace): string | undefined {
  const PATH = memberSearchPath(definition);
  for (const [program, install] of Object.entries(listRequiredPrograms(definition.members))) {
    const why = whyNotRunnable(program, { PATH });
    if (why !== undefined) return `${program} ${why}. To install it: ${install}`;
  }
  return undefined;
}

/** Returns an error message if the members must not run in real time. */
export function whyOnlySimulated({ members }: MembersDefinition): string | undefined {
  const group = findGroupWithHosts(members);
  if (group === undefined) return undefined;
  return `the group ${group} has "hosts", which only the simulator supports. In real time, requests could reach the real ${members.groups![group]!.hosts![0]}. Run with --sim.`;
}

/** The parts of a scenario that decide what its members can do in real time. */
type RealTimePlan = Pick<Scenario, 'plans'>;

/** Returns why the members of a plan cannot run in namespaces, if they cannot. */
export function whyNoNamespaces(plan: RealTimePlan): string | undefined {
  if (Object.keys(outsideOf(plan)?.proxies ?? {}).length > 0)
    return 'the members listen on loopback, so that the proxies under "outside" can reach them. Remove the proxies';
  const PATH = memberSearchPath();
  if (namespaceProbe?.PATH !== PATH) namespaceProbe = { PATH, problem: probeNamespaces(PATH) };
  return namespaceProbe.problem;
}

/** Returns why the members of a plan cannot be partitioned, if they cannot. */
function whyNoPartitions(plan: RealTimePlan): string | undefined {
  if (membersOf(plan)?.members.network !== 'shared') return whyNoNamespaces(plan);
  return 'the members share one address. Remove "network: shared", and let each listen on {host}';
}

let namespaceProbe: { PATH: string; problem: string | undefined } | undefined;

/** Does each thing that network.ts and member-process.ts do. */
const PROBE = `set -e
ip link add name probe0 type veth peer name probe1
echo 1 >/proc/sys/net/ipv4/ip_forward
ip rule add from 10.77.0.2 table 1000
unshare --pid --fork --mount-proc --ipc unshare --user --map-user=1 --map-group=1 true`;

function probeNamespaces(PATH: string): string | undefined {
  if (process.platform !== 'linux') return 'only Linux has namespaces. Use a Linux machine or virtual machine';
  const missing = ['unshare', 'nsenter', 'ip'].find((program) => whyNotRunnable(program, { PATH }) !== undefined);
  if (missing !== undefined) return `${missing} is missing. To install it: apt-get install util-linux iproute2`;
  const flags = ['--map-root-user', '--net', '--mount'];
  const { status, stderr } = spawnSync('unshare', [...flags, '/bin/sh', '-c', PROBE], utilityOptions({ PATH }));
  if (status === 0) return undefined;
  const cause = stderr.trim().split('\n')[0];
  return `this machine does not let you create namespaces (${cause}). On Ubuntu, run "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0". Start a container with --privileged`;
}

/** Returns why the members of a plan cannot have disks that lose power, if they cannot. */
export function whyNoLossyDisk(plan: RealTimePlan): string | undefined {
  const noNamespaces = whyNoNamespaces(plan);
  if (noNamespaces !== undefined) return noNamespaces;
  if (
    whyNotRunnable('cc') !== undefined ||
    spawnSync('pkg-config', ['--exists', 'fuse3'], utilityOptions()).status !== 0
  )
    return 'its file system cannot be built. Install GCC 16, and run: apt-get install pkg-config libfuse3-dev';
  try {
    accessSync('/dev/fuse', constants.R_OK | constants.W_OK);
    return undefined;
  } catch {
    return 'you may not open /dev/fuse. Ask for the usual mode with "sudo chmod 666 /dev/fuse", or start a container with --device /dev/fuse';
  }
}

/** Returns whether a fault is of this kind, or generates faults of this kind. */
export function injectsFault({ fault, options }: PlannedFault, kind: string): boolean {
  const { of } = options as { of?: unknown };
  return fault === kind || of === kind || Object.hasOwn(Object(of), kind);
}

/** The kinds of fault that real members can suffer only on some machines. */
const FAULT_REQUIREMENTS: Partial<Record<FaultKind, (plan: RealTimePlan) => string | undefined>> = {
  partition: whyNoPartitions,
  'power-loss': whyNoLossyDisk,
};

/** Returns why this machine cannot inject a kind of fault into real members, if it cannot. */
export function whyNotInjectable(kind: FaultKind, plan: RealTimePlan): string | undefined {
  return FAULT_REQUIREMENTS[kind]?.(plan);
}

/** Returns an error message for a fault that the members of a plan cannot suffer on this machine. */
export function findUnsupportedMemberFault(plan: RealTimePlan, faults: readonly PlannedFault[]): string | undefined {
  for (const kind of listFaultKinds()) {
    const fault = faults.find((one) => injectsFault(one, kind));
    const why = fault && whyNotInjectable(kind, plan);
    if (why !== undefined)
      return `fault ${fault!.number} (${kind}) cannot act on the members, because ${why}. Crashes and pauses work without that.`;
  }
  return undefined;
}
