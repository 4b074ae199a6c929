import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { inTempDir } from '../../test/campaigns/temp-dir.js';
import { quantile, startCheckoutWorker } from '../compare-checkouts.js';
import type { CheckingCosts, CheckingRequest } from './worker.js';

const TURNS = 15;

const STEPS: Record<string, (costs: CheckingCosts) => number> = {
  reading: ({ reading }) => reading,
  checking: ({ checking }) => checking,
  both: ({ reading, checking }) => reading + checking,
};

/**
 * Compares the time that this checkout and another one take to read and check a history. Each turn starts a new process,
 * as a user's command does, so JIT warm-up is included.
 */
export async function benchAgainstCheckout(other: string, bytes: Uint8Array, checkers: string[]): Promise<void> {
  const [ours, theirs] = [PACKAGE_ROOT, resolve(other)].map((folder) => ({ folder, turns: [] as CheckingCosts[] }));
  await inTempDir(async (temporary) => {
    const file = join(temporary, 'history.jsonl');
    writeFileSync(file, bytes);
    for (let turn = 0; turn < TURNS; turn++) {
      for (const { folder, turns } of turn % 2 === 0 ? [ours, theirs] : [theirs, ours]) {
        const worker = startCheckoutWorker<CheckingRequest, CheckingCosts>('bench/checking/worker.ts', [folder, file]);
        turns.push(await worker.request({ checkers }));
        worker.close();
      }
    }
  });
  console.log(`  compared with ${other}: median of ${TURNS} turns (interquartile range in parentheses)`);
  for (const [step, cost] of Object.entries(STEPS)) {
    const ratios = ours.turns.map((costs, turn) => cost(costs) / cost(theirs.turns[turn]));
    const [low, median, high] = [0.25, 0.5, 0.75].map((fraction) => quantile(ratios, fraction).toFixed(2));
    const time = `${Math.round(quantile(ours.turns.map(cost)))} ms`;
    console.log(
      `  ${step.padEnd(26)} ${time.padStart(16)}   ${median} of the other checkout's time (${low} to ${high})`,
    );
  }
}
