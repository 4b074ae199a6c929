import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { inTempDir } from '../../test/campaigns/temp-dir.js';
import { quantile, startCheckoutWorker } from '../compare-checkouts.js';
import type { CheckingCosts, CheckingRequest } from './worker.js';

const TURNS = 15;

const STEPS: Record<string, (costs: CheckingCosts) => number> = {
  reading: ({ reading }) => reading,
  judging: ({ checking: judging }) => judging,
  both: ({ reading, checking: judging }) => reading + judging,
};

/**
 * What this checkout takes to read and judge a history, as a share of what another one takes. Each turn has new processes, as a
 * user's command has: the time in which the engine warms up counts.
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
  console.log(`  beside ${other}, in the middle of ${TURNS} turns (and in their middle half):`);
  for (const [step, cost] of Object.entries(STEPS)) {
    const ratios = ours.turns.map((costs, turn) => cost(costs) / cost(theirs.turns[turn]));
    const [low, median, high] = [0.25, 0.5, 0.75].map((share) => quantile(ratios, share).toFixed(2));
    const time = `${Math.round(quantile(ours.turns.map(cost)))} ms`;
    console.log(`  ${step.padEnd(26)} ${time.padStart(16)}   ${median} of its time (${low} to ${high})`);
  }
}
