import { constants } from 'node:fs';
import { posix } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { ExitStatus, HostListener } from '../../../hosts/host.js';
import { EPOCH_SECONDS } from '../../../hosts/sim/clock.js';
import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import type { FileData, FrozenContents } from '../../../hosts/sim/disk-contents.js';
import { withActivity } from '../../../support/activity.js';
import { createCommandMemo, openCacheEntry, withCacheLock } from '../../../support/files/command-cache.js';
import { createMachineSimulator } from '../../simulators/machine-simulator.js';
import { copyInstallLeftovers, type Leftovers, leftoversOf } from '../../simulators/native/leftovers.js';
import { expandMemberTemplate } from '../adapter/api/member-template.js';
import type { MemberGroupSection } from '../adapter/api/members.js';
import { adviseOnFailedInstall } from '../adapter/api/migration.js';
import {
  expandMemberFiles,
  expandMemberVariables,
  listInitialFiles,
  type MemberFiles,
} from '../members/cluster-layout.js';
import { type DiskCopy, fillDisk, freezeDisk, mountDirectly, readDisk } from './disk-copy.js';
import { keepResult, type LookupObserver, type Versioned } from './install-cache.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

/**
 * `install` runs in a simulation of its own, with a fixed seed, so that all runs can begin with one result. The first process of
 * a command that needs the result passes it on to the others. install-cache.ts keeps it for later commands.
 */

export interface Installation<File = FileData> extends Versioned {
  disk: DiskCopy<File>;
  leftovers: Leftovers;
}

/** The latest results for each member, by their inputs. */
const installed = createCommandMemo<MemberGroupSection, Map<string, Map<string, Installation<FrozenContents>>>>();
/** A member is installed as one of the first or as joining, and before or after its upgrade. */
const MAX_INSTALLATIONS = 4;

const ignore = () => {};

/** Fills a member's empty disk. Returns a message for the user if that fails. Throws NotSimulableError. */
export function installMember(setup: MemberSetup, disk: SimulatedDisk, timeout: number): string | undefined {
  const { group, scope, epoch = EPOCH_SECONDS } = setup;
  if (group.install === undefined) return void writeFiles(disk, expandMemberFiles(group, scope), epoch);
  const installation = findInstallation(setup, timeout);
  return typeof installation === 'string' ? installation : void copyInstallation(installation, disk, epoch);
}

/** Returns the result of a member's `install`, or a message for the user. Throws NotSimulableError. */
export function findInstallation(setup: MemberSetup, timeout: number): Installation<FrozenContents> | string {
  const { plan, group, scope, epoch } = setup;
  const { name } = scope.member;
  const key = JSON.stringify([
    expandMemberFiles(group, scope),
    expandMemberTemplate(group.install!, scope),
    expandMemberVariables(group, scope),
    epoch,
  ]);
  const ofGroup = installed().getOrInsertComputed(group, () => new Map());
  const results = ofGroup.getOrInsertComputed(name, () => new Map<string, Installation<FrozenContents>>());
  if (!results.has(key)) {
    const result = installOnce([plan.folder, plan.members, name, key], () =>
      keepResult(
        () => ({ programs: [[setup, createCommandProgram(group.install!, setup, {})]], details: timeout }),
        (observer) => simulateInstall(setup, timeout, observer),
      ),
    );
    if (typeof result === 'string') return result + adviseOnFailedInstall(plan.members, group);
    if (results.size === MAX_INSTALLATIONS) results.delete(results.keys().next().value!);
    results.set(key, { ...result, disk: freezeDisk(result.disk) });
  }
  return results.get(key)!;
}

export function copyInstallation(from: Installation<FrozenContents>, disk: SimulatedDisk, epoch: number): void {
  fillDisk(disk, from.disk, epoch);
  copyInstallLeftovers(from.leftovers, disk);
}

/** Shares a result, but no failure, with the command's other processes. */
export function installOnce<Result>(key: unknown, install: () => Result | string): Result | string {
  return withCacheLock(key, () => {
    const entry = openCacheEntry('installation', key);
    const saved = entry.read();
    if (saved !== undefined) return deserialize(saved);
    const result = install();
    if (typeof result !== 'string') entry.write(serialize(result));
    return result;
  });
}

export function emptyDisk(disk: SimulatedDisk): void {
  const mounted = mountDirectly(disk);
  for (const { path } of disk.listing().reverse()) mounted.remove(path);
  disk.attributes.clear();
  leftoversOf(disk).pipes.clear();
}

/** Replaces some files durably, and leaves the unsynced writes to all others as they are. */
export function replaceFiles(disk: SimulatedDisk, files: MemberFiles): void {
  const mounted = mountDirectly(disk);
  for (const [path, text] of files) {
    const { contents } = disk.listing().find((entry) => entry.path === path)?.inode ?? {};
    // The member has removed the file, and so does not need it.
    if (contents === undefined) continue;
    mounted.open(0, path);
    mounted.truncate(0, 0);
    mounted.write(0, 0, Buffer.from(text));
    contents.markSynced(Number.POSITIVE_INFINITY);
  }
}

export function formatMemberExit({ code, stderrTail }: ExitStatus): string {
  return [`code ${code}`, stderrTail || []].flat().join(': ');
}

/** Returns a listener that ignores everything but the end of one machine's program. */
export function createExitListener(machine: string, onExit: (status: ExitStatus) => void): HostListener {
  return {
    started: ignore,
    published: ignore,
    reported: ignore,
    broken: ignore,
    exited: (name, _incarnation, status) => name === machine && onExit(status),
  };
}

/** Returns a message for the user if the command fails. */
function simulateInstall(setup: MemberSetup, timeout: number, observer: LookupObserver): Installation | string {
  const { name, host } = setup.scope.member;
  let status: ExitStatus | undefined;
  const program = createCommandProgram(setup.group.install!, setup, observer);
  const simulator = createMachineSimulator(
    { epoch: setup.epoch, seed: 0, inbox: 0, programs: { [name]: program }, layout: { addresses: { [name]: host } } },
    createExitListener(name, (exit) => (status = exit)),
  );
  const { disk, clock } = simulator.machineOf(name);
  writeFiles(disk, listInitialFiles(setup.group, setup.scope), clock.epoch);
  try {
    simulator.start(name, 1);
    withActivity('installing', name, () => simulator.run(() => status !== undefined || simulator.now() > timeout));
  } finally {
    simulator.close();
  }
  if (status === undefined) return `the install command of ${name} (members.timeout) timed out`;
  if (status.code !== 0) return `the install command of ${name} exited with ${formatMemberExit(status)}`;
  return { disk: readDisk(disk), leftovers: leftoversOf(disk) };
}

function writeFiles(disk: SimulatedDisk, files: MemberFiles, modifiedAt: number): void {
  const mounted = mountDirectly(disk);
  const folders = new Set(['.']);
  function createFolder(path: string): void {
    if (folders.has(path)) return;
    createFolder(posix.dirname(path));
    mounted.mkdir(path);
    folders.add(path);
  }
  for (const [path, text] of files) {
    createFolder(posix.dirname(path));
    mounted.open(0, path);
    mounted.write(0, 0, Buffer.from(text));
  }
  disk.attributes.set('.', { modifiedAt, mode: constants.S_IFDIR | 0o700 });
  disk.writeBack();
  disk.end('none', 'exit');
}
