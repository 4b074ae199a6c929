import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sum } from '../../../../support/numbers.js';
import { guardFolder, removeGuardedFolder } from '../../../../support/process-groups.js';
import { integerIn, keyedRandom } from '../../../node-api/random.js';
import type { IncarnationContext } from '../incarnation.js';
import type { Frame } from '../lockstep/frames.js';

/**
 * Makes the start-up of a member the same in many runs, and keeps the snapshots that save repeating it. See "Start-ups" in
 * links/native/README.md.
 */

/** The start-up of one incarnation. */
export interface Startup {
  /** Further settings of the link. */
  records: string[];
  /** Answers `ask snapshot` and `ask keep`. */
  answer(question: Frame): Uint8Array;
}

/** This many consecutive seeds have the same start-ups. */
const SEEDS_PER_BLOCK = 64;
const UPTIME_MS = { min: 1_000_000, max: 86_400_000, perIncarnation: 3_600_000 };
const MAX_KEPT_BYTES = 2 ** 30;
const [RECORD, START_NORMALLY] = ['', '-'];

let usesSnapshots = false;
let hasUsedSnapshots = false;
/** By the digest of their settings. `answer` is the path of the file, or START_NORMALLY. */
const snapshots = new Map<string, { block: number; size: number; answer: string }>();
/** The digests of the settings with which a start-up could not be saved, or was too short. Another seed is unlikely to change that. */
const unsaved = new Set<string>();
let folder: string | undefined;

/**
 * Lets the members that `work` starts use snapshots. Their start-ups then see an earlier time of day, so a failure counts
 * only once a run without snapshots has shown it. `isExact` is true if no member was affected.
 */
export function withSnapshots<Result>(work: () => Result): { result: Result; isExact: boolean } {
  [usesSnapshots, hasUsedSnapshots] = [true, false];
  try {
    return { result: work(), isExact: !hasUsedSnapshots };
  } finally {
    usesSnapshots = false;
  }
}

export function discardSnapshots(): void {
  snapshots.clear();
  unsaved.clear();
  if (folder !== undefined) removeGuardedFolder(folder);
  folder = undefined;
}

/** The first incarnations are the most frequent, so only the snapshots of other blocks make room for a new one. */
function keepSnapshot(key: string, block: number, image: Uint8Array): void {
  const fits = () => sum([...snapshots.values()].map(({ size }) => size)) + image.length <= MAX_KEPT_BYTES;
  for (const [oldKey, old] of snapshots) {
    if (old.block === block || old.size === 0 || fits()) continue;
    snapshots.delete(oldKey);
    rmSync(old.answer, { force: true });
  }
  snapshots.set(key, { block, size: 0, answer: START_NORMALLY });
  if (!fits()) return;
  try {
    if (folder === undefined) guardFolder((folder = mkdtempSync(join(tmpdir(), 'touchstone-snapshots-'))));
    writeFileSync(join(folder, key), image);
    snapshots.set(key, { block, size: image.length, answer: join(folder, key) });
  } catch {
    // On a full disk, the member only starts more slowly.
    if (folder !== undefined) rmSync(join(folder, key), { force: true });
  }
}

/** `settings` are all others that the program can see. Without `allowsSnapshot`, it starts normally. */
export function planStartup(
  { seed, node, incarnation }: Pick<IncarnationContext, 'seed' | 'node' | 'incarnation'>,
  settings: readonly string[],
  allowsSnapshot: boolean,
): Startup {
  const block = Math.floor(seed / SEEDS_PER_BLOCK);
  const draw = keyedRandom(block, 'start-up', node);
  // No two incarnations of a run share random bytes, and the monotonic clock never goes back.
  const uptime = integerIn(draw(0), UPTIME_MS.min, UPTIME_MS.max) + incarnation * UPTIME_MS.perIncarnation;
  const records = [
    `startup-seed=${integerIn(draw(incarnation), 0, 2 ** 32 - 1)}`,
    `uptime=${uptime}000000`,
    ...(usesSnapshots && allowsSnapshot ? ['snapshots=1'] : []),
  ];
  return {
    records,
    answer({ words, payload }) {
      const program = digest(settings);
      const key = digest([program, ...records]);
      if (words[1] === 'snapshot') {
        const { size = 0, answer = unsaved.has(program) ? START_NORMALLY : RECORD } = snapshots.get(key) ?? {};
        hasUsedSnapshots ||= size > 0;
        return Buffer.from(answer);
      }
      if (payload.length === 0) unsaved.add(program);
      else keepSnapshot(key, block, payload);
      return Buffer.alloc(0);
    },
  };
}

function digest(records: readonly string[]): string {
  return createHash('sha256').update(records.join('\0')).digest('hex');
}
