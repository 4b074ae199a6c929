import type { AppContext } from '../../../app/context.js';
import { escapeTerminal } from '../../../report/escape.js';
import { openCacheEntry } from '../../../support/files/command-cache.js';

/** Explains to the user why a member starts slowly in every run. */

/** Why a start-up ended, or could not be saved. See `ask keep` in links/native/README.md. */
export interface StartupEnd {
  cause: string;
  /** The name of a system call, and its path if it has one. */
  detail: string;
}

/** PostgreSQL and a small Node.js service need less than half of this. */
const SLOW_STARTUP_MS = 1500;

const CAUSES: Readonly<Record<string, (detail: string) => string>> = {
  call: (call) => `its snapshot ends at the system call ${call}`,
  unsaved: (call) => `it has no snapshot, because the system call ${call} cannot be saved`,
  memory: () => 'it has no snapshot, because its memory is too large or maps a file that cannot be saved',
  length: () => 'its snapshot ends at the limit on the number of system calls',
  threads: () => 'its snapshot ends where one of several threads computes for long',
  wait: () => 'its snapshot ends where it first waits',
};

const measured: { member: string; programId: string; cpuMs: number; end: StartupEnd }[] = [];

/** `cpuMs` is what the member has needed until its cluster was ready. */
export function noteStartupCost(member: string, programId: string, cpuMs: number, end: StartupEnd): void {
  measured.push({ member, programId, cpuMs, end });
}

/** Explains the slow start-ups since the last call. Each program gets one note in a command. */
export function takeStartupNotes(minCpuMs = SLOW_STARTUP_MS): string[] {
  return measured
    .splice(0)
    .filter(({ cpuMs, programId }) => cpuMs >= minCpuMs && openCacheEntry('slow start-up', programId).write(''))
    .map(
      ({ member, cpuMs, end }) =>
        `Note: each start of ${member} takes ${(cpuMs / 1000).toFixed(1)} CPU seconds: ${CAUSES[end.cause]!(end.detail)}. ` +
        'A single process that loads its code first starts fastest (see docs/reference/native.md#start-ups).',
    );
}

/** Call this after runs in this process that may have recorded a snapshot. */
export function reportSlowStartups({ onNotice }: AppContext): void {
  for (const note of takeStartupNotes()) onNotice(escapeTerminal(note));
}
