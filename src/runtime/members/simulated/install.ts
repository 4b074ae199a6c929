import { constants } from 'node:fs';
import { posix } from 'node:path';
import { getOrCreate } from '../../../support/collections.js';
import type { ExitStatus, HostListener } from '../../hosts/host.js';
import { EPOCH_SECONDS } from '../../hosts/sim/clock.js';
import type { SimulatedDisk } from '../../hosts/sim/disk.js';
import type { Inode } from '../../hosts/sim/disk-tree.js';
import { copyInstallLeftovers, leftoversOf } from '../../hosts/sim/native/leftovers.js';
import { createSimulator } from '../../hosts/sim/simulator.js';
import { expandMemberTemplate } from '../api/member-template.js';
import type { MemberGroupSection } from '../api/members.js';
import { expandMemberFiles, expandMemberVariables } from '../cluster-layout.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

/** `install` runs in a simulation of its own, with a fixed seed, so that all runs can begin with a copy of one result. */

type MemberFiles = readonly (readonly [path: string, text: string])[];

/**
 * The latest results for each member, by their inputs. Loading a system file again forgets them, because the command may read
 * other files.
 */
const installed = new WeakMap<MemberGroupSection, Map<string, Map<string, SimulatedDisk>>>();
/** A member is installed as one of the first or as joining, and before or after its upgrade. */
const MAX_INSTALLATIONS = 4;

const ignore = () => {};
const mountDirectly = (disk: SimulatedDisk) => disk.mount(0, () => true, ignore);

/** Fills a member's empty disk. Returns a message for the user if that fails. Throws NotSimulableError. */
export function installMember(setup: MemberSetup, disk: SimulatedDisk, timeout: number): string | undefined {
  const { group, scope, machine } = setup;
  const { epoch = EPOCH_SECONDS } = machine;
  const { name } = scope.member;
  const files = expandMemberFiles(group, scope);
  if (group.install === undefined) return void writeFiles(disk, files, epoch);
  const key = JSON.stringify([
    files,
    expandMemberTemplate(group.install, scope),
    expandMemberVariables(group, scope),
    machine,
  ]);
  if (!installed.has(group)) installed.set(group, new Map());
  const results = getOrCreate(installed.get(group)!, name, () => new Map<string, SimulatedDisk>());
  if (!results.has(key)) {
    const result = simulateInstall(setup, files, timeout);
    if (result.status === undefined) return `the install command of ${name} (members.timeout) timed out`;
    if (result.status.code !== 0)
      return `the install command of ${name} exited with ${formatMemberExit(result.status)}`;
    if (results.size === MAX_INSTALLATIONS) results.delete(results.keys().next().value!);
    results.set(key, result.disk);
  }
  copyDisk(results.get(key)!, disk, epoch);
  copyInstallLeftovers(results.get(key)!, disk);
  return undefined;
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

function simulateInstall(
  setup: MemberSetup,
  files: MemberFiles,
  timeout: number,
): { disk: SimulatedDisk; status: ExitStatus | undefined } {
  const { name, host } = setup.scope.member;
  let status: ExitStatus | undefined;
  const program = createCommandProgram(setup.group.install!, setup, {});
  const simulator = createSimulator(
    { ...setup.machine, seed: 0, inbox: 0, programs: { [name]: program }, layout: { addresses: { [name]: host } } },
    createExitListener(name, (exit) => (status = exit)),
  );
  const { disk, clock } = simulator.machineOf(name);
  writeFiles(disk, files, clock.epoch);
  try {
    simulator.start(name, 1);
    simulator.run(() => status !== undefined || simulator.now() > timeout);
  } finally {
    simulator.close();
  }
  return { disk, status };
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

export function copyDisk(source: SimulatedDisk, disk: SimulatedDisk, modifiedAt: number): void {
  const mounted = mountDirectly(disk);
  const firstNames = new Map<Inode, string>();
  for (const { path, inode } of source.listing()) {
    if (firstNames.has(inode)) mounted.link(firstNames.get(inode)!, path);
    else if (inode.target !== undefined) mounted.symlink(path, inode.target);
    else if (inode.contents === undefined) mounted.mkdir(path);
    else {
      mounted.open(0, path);
      mounted.truncate(0, inode.contents.length());
      for (const { at, bytes } of inode.contents.extents()) mounted.write(0, at, bytes);
    }
    firstNames.set(inode, path);
  }
  for (const { path, name, value } of source.listExtendedAttributes()) {
    mounted.open(0, path);
    mounted.setAttribute(0, name, value);
  }
  for (const [path, { mode }] of source.attributes) disk.attributes.set(path, { modifiedAt, mode });
  disk.writeBack();
  disk.end('none', 'exit');
}
