import type { FileData, FrozenContents } from '../../../hosts/sim/disk-contents.js';
import { splitStamp } from '../../../hosts/sim/stamped-log.js';
import { withActivity } from '../../../support/activity.js';
import { createCommandMemo } from '../../../support/files/command-cache.js';
import { createMachineSimulator, type MachineSimulator } from '../../simulators/machine-simulator.js';
import { leftoversOf } from '../../simulators/native/leftovers.js';
import type { NetworkLayout } from '../../simulators/network/layout.js';
import type { MembersSection } from '../adapter/api/members.js';
import { MIGRATION_PROBLEMS, type Migration } from '../adapter/api/migration.js';
import { createMemberTerminals } from '../terminal/member-terminals.js';
import { explainDeadEnds } from './dead-ends.js';
import { freezeDisk, readDisk } from './disk-copy.js';
import { createExitListener, findInstallation, formatMemberExit, type Installation, installOnce } from './install.js';
import { keepResult, type LookupObserver, type Recipe } from './install-cache.js';
import { createSimulatedMember, type SimulatedMember } from './member.js';
import { createCommandProgram, createMemberProgram, type MemberSetup } from './programs.js';

/** Like `install`, a migration runs in a simulation of its own, all runs begin with its result, and later commands may too. */

interface MigrationResult<File = FileData> {
  installations: [member: string, installation: Installation<File>][];
  /** In ns. The servers have stored times up to this one. */
  duration: number;
  /** What the commands of each member have printed, without the times of this simulation. */
  outputs: Record<string, string>;
}

/** A run with the same seed would generate the IDs of the migration's rows again. */
const SEED = 0x6d696772;
const POLL_INTERVAL = 50e6;
const MAX_RESULTS = 4;

const migrated = createCommandMemo<MembersSection, Map<string, MigrationResult<FrozenContents>>>();
const ignore = () => {};

/** Returns a message for the user if it fails. Throws NotSimulableError. */
export function migrateOnce(
  migration: Migration,
  setups: readonly MemberSetup[],
  layout: NetworkLayout,
): MigrationResult<FrozenContents> | string {
  const { plan, scope, epoch } = setups[0]!;
  const results = migrated().getOrInsertComputed(
    plan.members,
    () => new Map<string, MigrationResult<FrozenContents>>(),
  );
  const key = JSON.stringify([scope.cluster, epoch]);
  if (results.has(key)) return results.get(key)!;
  const result = installOnce([plan.folder, plan.members, key], () =>
    keepResult(
      () => describeMigration(migration, setups, layout),
      (observer) => simulateMigration(migration, setups, layout, observer),
    ),
  );
  if (typeof result === 'string') return result;
  if (results.size === MAX_RESULTS) results.delete(results.keys().next().value!);
  results.set(key, {
    ...result,
    installations: result.installations.map(([name, one]) => [name, { ...one, disk: freezeDisk(one.disk) }]),
  });
  return results.get(key)!;
}

function findSetup(setups: readonly MemberSetup[], member: string): MemberSetup {
  return setups.find(({ scope }) => scope.member.name === member)!;
}

/** It must cover all that `simulateMigration` takes from the system file. Returns undefined if an installation has no version. */
function describeMigration(
  migration: Migration,
  setups: readonly MemberSetup[],
  layout: NetworkLayout,
): Recipe | undefined {
  const servers = migration.servers.flat().map((name) => findSetup(setups, name));
  const jobs = migration.jobs.map(({ member, command }) => ({ setup: findSetup(setups, member), command }));
  const programs: Recipe['programs'] = [
    ...servers.map((setup) => [setup, createMemberProgram(setup.group.command, setup, {})] as const),
    ...jobs.map(({ setup, command }) => [setup, createCommandProgram(command, setup, {})] as const),
  ];
  const versions = programs
    .filter(([{ group }]) => group.install !== undefined)
    .map(([setup]) => findInstallation(setup, migration.timeout))
    .map((installation) => (typeof installation === 'string' ? undefined : installation.version));
  if (versions.includes(undefined)) return undefined;
  // A server's group also says when it is ready, and how it stops.
  return { programs, details: [migration, layout, versions, servers.map(({ group, scope }) => [group, scope.member])] };
}

function simulateMigration(
  migration: Migration,
  setups: readonly MemberSetup[],
  layout: NetworkLayout,
  observer: LookupObserver,
): MigrationResult | string {
  const { jobs, timeout } = migration;
  const { plan, epoch } = setups[0]!;
  const servers = migration.servers.flat();
  const setupOf = (member: string) => findSetup(setups, member);
  // A machine runs one program at a time.
  const machineOfJobs = (member: string) => (servers.includes(member) ? `${member}.migrate` : member);
  let problem: string | undefined;
  let finishedJobs = 0;
  const simulator: MachineSimulator = createMachineSimulator(
    { epoch, seed: SEED, inbox: 0, programs: {}, layout: { ...layout }, powerLoss: false, keepsCache: true },
    {
      ...createExitListener('', ignore),
      broken: (why) => (problem ??= `during "migrate", ${why}`),
      exited(name, _incarnation, status) {
        if (servers.includes(name)) members.get(name)!.exited(status);
        else if (status.code === 0) finishedJobs++;
        else problem ??= MIGRATION_PROBLEMS.failed(migration, finishedJobs, formatMemberExit(status));
      },
    },
  );
  const { now, schedule, machineOf, network } = simulator;
  const terminals = createMemberTerminals(plan, { now, schedule, onEvent: ignore });
  const createMember = (name: string): SimulatedMember =>
    createSimulatedMember(setupOf(name), {
      simulator: () => simulator,
      machine: observer,
      terminals,
      onEvent: ignore,
      onLoss: ignore,
      onDiskError: ignore,
      onExit: (why) => (problem ??= MIGRATION_PROBLEMS.serverExited(name, why)),
    });
  const members = new Map([...servers, ...jobs.map(({ member }) => member)].map((name) => [name, createMember(name)]));

  function runUntil(isDone: () => boolean, explainTimeout: () => string): void {
    const deadline = now() + timeout;
    while (problem === undefined && !isDone()) {
      if (now() >= deadline) problem = explainTimeout();
      let isDue = false;
      schedule(now() + POLL_INTERVAL, () => (isDue = true));
      simulator.run(() => isDue || problem !== undefined);
    }
  }

  function startServers(stage: readonly string[]): void {
    for (const name of stage) members.get(name)!.start();
    for (const { name, isListening, tail } of stage.map((name) => members.get(name)!))
      runUntil(isListening, () => MIGRATION_PROBLEMS.notReady(name, tail()));
  }

  function runJob(index: number): void {
    const { member, command } = jobs[index]!;
    const name = machineOfJobs(member);
    if (name !== member) network.addGuest(name, member);
    simulator.start(name, index + 1, createCommandProgram(command, setupOf(member), observer));
    const explain = () =>
      MIGRATION_PROBLEMS.timedOut(migration, index, machineOf(name).latestCode?.outputTail?.() ?? '');
    withActivity('migrating', member, () => runUntil(() => finishedJobs > index, explain));
  }

  function stopServer(name: string): void {
    const { stop, hasProcess } = members.get(name)!;
    stop({ signal: setupOf(name).group.stopSignal ?? 'SIGTERM', timeout: 2 * timeout }, ignore);
    runUntil(
      () => !hasProcess(),
      () => MIGRATION_PROBLEMS.notStopped(name),
    );
  }

  try {
    for (const member of members.values()) problem ??= member.install(timeout);
    for (const stage of migration.servers) if (problem === undefined) startServers(stage);
    for (const index of jobs.keys()) if (problem === undefined) runJob(index);
    // A primary that stops first passes all its writes on to its replicas.
    for (const name of servers) if (problem === undefined) stopServer(name);
  } finally {
    simulator.close();
  }
  if (problem !== undefined) return [problem, ...explainDeadEnds(network.listDeadEnds(), setups, servers)].join('\n');
  return {
    installations: [...members.keys()].map((name) => {
      const { disk } = machineOf(name);
      return [name, { disk: readDisk(disk), leftovers: leftoversOf(disk) }];
    }),
    duration: now(),
    outputs: Object.fromEntries(jobs.map(({ member }) => [member, readOutputOf(simulator, machineOfJobs(member))])),
  };
}

function readOutputOf({ output }: MachineSimulator, machine: string): string {
  const lines = output.flatMap(({ node, text }) => (node === machine && text ? text.trimEnd().split('\n') : []));
  return lines.map((line) => `${splitStamp(line).text}\n`).join('');
}
