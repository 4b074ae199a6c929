import { createHash } from 'node:crypto';
import { integerIn, keyedRandom } from '../../../hosts/node-api/random.js';
import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import type { Frame } from '../lockstep/frames.js';
import type { LinkedNode } from '../lockstep/link-kind.js';
import type { Answerer } from '../lockstep/link-process.js';
import { leftoversOf } from './leftovers.js';
import { noteStartupCost, type StartupEnd } from './slow-startups.js';
import { chooseSnapshot } from './snapshots.js';

/** Makes the start-up of a member the same in many runs. See "Start-ups" in links/native/README.md. */

/** The start-up of one incarnation. */
export interface Startup {
  /** Further settings of the link. */
  records: string[];
  /** Returns undefined if the question is about something else. */
  answer(question: Frame): ReturnType<Answerer> | undefined;
  /** Called when the member's cluster is ready. */
  finish(): void;
}

/** This many consecutive seeds have the same start-ups. */
const SEEDS_PER_BLOCK = 64;
const UPTIME_MS = { min: 1_000_000, max: 86_400_000, perIncarnation: 3_600_000 };
/**
 * A restart after a long outage begins at the last multiple of this many ns, and its process is then held until the true time. A
 * real machine could do the same, and the runs that crash a member at each step of one operation then share a snapshot.
 */
const RESTART_INTERVAL = 250e6;
const SHORTEST_ALIGNED_OUTAGE = 4 * RESTART_INTERVAL;
const RECORD = '';
const START_NORMALLY = '-';
const NOTHING = Buffer.alloc(0);

/** `settings` are all others that the program can see, but for the `inodes` of its data folder. */
export function planStartup(
  { command, context, readCpuMs }: LinkedNode,
  settings: readonly string[],
  inodes: readonly string[],
  allowsSnapshot: boolean,
): Startup {
  const { seed, node, incarnation, clock, disk } = context;
  const { snapshots, programId = '' } = command.server!;
  const block = Math.floor(seed / SEEDS_PER_BLOCK);
  const draw = keyedRandom(block, 'start-up', node);
  // No two incarnations of a run share random bytes, and the monotonic clock never goes back.
  const uptime = integerIn(draw(0), UPTIME_MS.min, UPTIME_MS.max) + incarnation * UPTIME_MS.perIncarnation;
  const seeded = [`startup-seed=${integerIn(draw(incarnation), 0, 2 ** 32 - 1)}`, `uptime=${uptime}000000`];
  const outage = context.now() - (leftoversOf(disk).endedAt ?? Infinity);
  const isAligned = outage >= SHORTEST_ALIGNED_OUTAGE;
  // Members that restart together must not see the same time, from which they may make their IDs.
  const phase = integerIn(keyedRandom(block, 'restart', node)(0), 0, RESTART_INTERVAL - 1);
  const headStart = isAligned ? (((clock.wall() + phase) % RESTART_INTERVAL) + RESTART_INTERVAL) % RESTART_INTERVAL : 0;
  const isInstalled = isAsInstalled(disk);
  const identifyMachine = () => digest([...settings, ...(isInstalled ? [...inodes, ...describeFiles(disk)] : [])]);
  const snapshot =
    snapshots && allowsSnapshot
      ? chooseSnapshot(snapshots, {
          programId,
          machine: identifyMachine(),
          seeded,
          block,
          incarnation,
          wall: clock.wall() - headStart,
          isAligned,
        })
      : undefined;
  const parts: Buffer[] = [];
  /** Set if this incarnation has tried to record the snapshot. */
  let recording: { end: StartupEnd; cpuMs?: number | undefined } | undefined;

  function locateSnapshot(): string {
    // The link has reaped the recorded process by now.
    if (recording !== undefined) recording.cpuMs = readCpuMs();
    return snapshot!.take() ?? (recording === undefined && snapshot!.canBeSaved() ? RECORD : START_NORMALLY);
  }

  return {
    records: [
      ...seeded,
      `head-start=${headStart}`,
      ...(isInstalled ? ['installed=1'] : []),
      ...(snapshot ? ['snapshots=1'] : []),
      ...(snapshot?.isDated ? ['dated=1'] : []),
    ],
    answer({ words: [, topic, cause], payload }) {
      if (topic === 'progress') return { payload: NOTHING, isProgress: true };
      if (topic === 'snapshot') return { payload: Buffer.from(locateSnapshot()) };
      if (topic === 'part') parts.push(Buffer.from(payload));
      else if (topic === 'keep') {
        snapshot!.keep(Buffer.concat(parts.splice(0)));
        recording = { end: { cause: cause!, detail: payload.toString() } };
      } else return undefined;
      return { payload: NOTHING, isProgress: true };
    },
    finish() {
      if (recording?.cpuMs === undefined) return;
      noteStartupCost(node, programId, (readCpuMs() ?? 0) - recording.cpuMs, recording.end);
    },
  };
}

/** Whether a disk has only what `install` has left, with fixed times, so that a start-up may read it. */
function isAsInstalled(disk: SimulatedDisk): boolean {
  const isFixed = (path: string) => disk.attributes.has(path);
  return (
    isFixed('.') &&
    disk.listing().every(({ path, inode }) => isFixed(path) && (!inode.contents || inode.contents.origin())) &&
    disk.listExtendedAttributes().length === 0
  );
}

function describeFiles(disk: SimulatedDisk): string[] {
  return [{ path: '.', inode: disk.find('.')! }, ...disk.listing()].map(({ path, inode }) =>
    JSON.stringify([path, inode.contents?.origin()?.digest(), inode.target, disk.attributes.get(path)]),
  );
}

function digest(records: readonly string[]): string {
  return createHash('sha256').update(records.join('\0')).digest('hex');
}
