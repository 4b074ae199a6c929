import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../../src/package-root.js';
import { inFolder } from '../in-folder.js';
import { openSide, quantile } from '../in-turns.js';
import type { Asked, Costs } from './once.js';

const TURNS = 15;

const STEPS: Record<string, (costs: Costs) => number> = {
  reading: ({ reading }) => reading,
  judging: ({ judging }) => judging,
  both: ({ reading, judging }) => reading + judging,
};

/**
 * What this checkout takes to read and judge a history, as a share of what another one takes. Each turn has new processes, as a
 * user's command has: the time in which the engine warms up counts.
 */
export async function benchBeside(other: string, bytes: Uint8Array, checkers: string[]): Promise<void> {
  const [ours, theirs] = [PACKAGE_ROOT, resolve(other)].map((folder) => ({ folder, turns: [] as Costs[] }));
  await inFolder(async (temporary) => {
    const file = join(temporary, 'history.jsonl');
    writeFileSync(file, bytes);
    for (let turn = 0; turn < TURNS; turn++) {
      for (const { folder, turns } of turn % 2 === 0 ? [ours, theirs] : [theirs, ours]) {
        const side = openSide<Asked, Costs>('bench/judging/once.ts', [folder, file]);
        turns.push(await side.ask({ checkers }));
        side.close();
      }
    }
  });
  console.log(`  beside ${other}, in the middle of ${TURNS} turns (and in their middle half):`);
  for (const [step, cost] of Object.entries(STEPS)) {
    const ratios = ours.turns.map((costs, turn) => cost(costs) / cost(theirs.turns[turn]));
    const [low, middle, high] = [0.25, 0.5, 0.75].map((share) => quantile(ratios, share).toFixed(2));
    const time = `${Math.round(quantile(ours.turns.map(cost)))} ms`;
    console.log(`  ${step.padEnd(26)} ${time.padStart(16)}   ${middle} of its time (${low} to ${high})`);
  }
}
