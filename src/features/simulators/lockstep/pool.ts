import type { LinkCommand } from './environment.js';
import { type LinkProcess, startLinkProcess } from './link-process.js';
import { type ProcessMonitor, startProcessMonitor } from './monitor.js';

/**
 * Keeps the processes of the user's programs between incarnations and between runs, because starting an interpreter takes
 * longer than most simulated runs. Idle processes do not keep this process alive, and they are killed when it ends.
 */

let idle: LinkProcess[] = [];
let monitor: ProcessMonitor | undefined;

/** Returns a process that serves no incarnation. Its link may not be ready yet. Throws NotSimulableError. */
export function acquireProcess(command: LinkCommand): LinkProcess {
  // The process that has been idle longest is the most likely to have finished its reset.
  const index = idle.findIndex((candidate) => candidate.command.key === command.key);
  if (index >= 0) return idle.splice(index, 1)[0]!;
  if (monitor === undefined) {
    monitor = startProcessMonitor();
    // A process that is killed but not waited for would be missing from what `time` reports.
    process.prependListener('exit', discardPooledProcesses);
  }
  return startLinkProcess(command, monitor);
}

/** Ends the incarnation that a process serves, and makes the process available again. */
export function releaseProcess(link: LinkProcess): void {
  if (!link.isUsable()) return;
  link.endIncarnation();
  if (link.isUsable()) idle.push(link);
}

/** Kills the idle processes, so that the next run starts new ones. The monitor stays while a paused run has processes. */
export function discardPooledProcesses(): void {
  for (const link of idle) link.terminate();
  idle = [];
  if (monitor?.hasChildren()) return;
  process.off('exit', discardPooledProcesses);
  monitor?.stop();
  monitor = undefined;
}
