import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { FOR_MANY_RUNS } from '../src/explore/pool.js';
import { PACKAGE_ROOT } from '../src/package-root.js';
import { spread } from './campaign/spread.js';
import { openSide, quantile } from './in-turns.js';
import type { Measured, Seeds } from './simulating/seeds.js';

const SCENARIO = 'mutex-ledger/reference-contention.yaml';
/** Runs at a time, so that what else the machine does strikes all sides alike; the first turns warm up. */
const RUNS = 10;
const WARM_UP = 10;
const TURNS = 40;
const SPREAD_RUNS = 1000;

/**
 * Runs of the reference workload that one core simulates and judges in a second, as `explore` does it; `beside`: another
 * checkout, built, which takes turns with this one. Counted is the processor's time, not the clock's.
 */
export async function benchSimulating({ beside }: { beside?: string }): Promise<void> {
  const sides = [sideOf('this checkout', PACKAGE_ROOT, FOR_MANY_RUNS)];
  if (beside !== undefined) sides.push(sideOf(beside, resolve(beside), []));
  for (let turn = 0; turn < WARM_UP + TURNS; turn++) {
    for (const side of sides) {
      const { cost, events } = await side.ask({ first: turn * RUNS, count: RUNS });
      if (turn >= WARM_UP) side.costs.push(cost / RUNS);
      side.events = events / RUNS;
    }
  }
  console.log(`${SCENARIO}: ${Math.round(sides[0]!.events)} events a run`);
  for (const { name, close, costs } of sides) {
    console.log(`  ${name}: ${rate(1, quantile(costs))} runs/s of one core`);
    close();
  }
  const [ours, theirs] = sides;
  if (theirs !== undefined) {
    const ratios = ours!.costs.map((cost, turn) => theirs.costs[turn]! / cost);
    console.log(`  in the middle of ${TURNS} turns: ${quantile(ratios).toFixed(2)} times as many`);
  }

  const t0 = performance.now();
  await spread('reference', [SCENARIO], 1, SPREAD_RUNS, () => {});
  const wall = performance.now() - t0;
  console.log(
    `  ${availableParallelism()} processes, their start included: ${rate(SPREAD_RUNS, wall)} runs/s by the clock`,
  );
}

function sideOf(name: string, folder: string, execArgv: string[]) {
  const side = openSide<Seeds, Measured>('bench/simulating/seeds.ts', [folder, SCENARIO], execArgv);
  /** `costs`: milliseconds of a core for a run, by turn. */
  return { ...side, name, costs: [] as number[], events: 0 };
}

function rate(count: number, ms: number): string {
  return Math.round((count * 1000) / ms).toLocaleString('en-US');
}
