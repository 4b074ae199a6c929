import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { explore } from '../src/features/search/explore/explore.js';
import { openScenario } from '../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { SIMULATION_V8_FLAGS } from '../src/support/processes/v8-flags.js';
import { quantile, startCheckoutWorker } from './compare-checkouts.js';
import type { SimulationCost, SimulationRequest } from './simulating/worker.js';

const SCENARIO = 'mutex-ledger/reference-contention.yaml';
/**
 * Runs per turn. Short turns spread other load on the machine evenly over the checkouts. The first turns are warm-up.
 */
const RUNS = 10;
const WARM_UP = 10;
const TURNS = 40;
const PARALLEL_RUNS = 1000;

/**
 * Measures how many runs of the reference workload one core simulates and checks per second of CPU time, as `explore`
 * does. `beside` is the folder of another built checkout to compare with.
 */
export async function benchSimulating({ beside }: { beside?: string }): Promise<void> {
  const checkouts = [startCheckout('this checkout', PACKAGE_ROOT, SIMULATION_V8_FLAGS)];
  if (beside !== undefined) checkouts.push(startCheckout(beside, resolve(beside), []));
  for (let turn = 0; turn < WARM_UP + TURNS; turn++) {
    for (const worker of checkouts) {
      const { cost, events } = await worker.request({ first: turn * RUNS, count: RUNS });
      if (turn >= WARM_UP) worker.costs.push(cost / RUNS);
      worker.events = events / RUNS;
    }
  }
  console.log(`${SCENARIO}: ${Math.round(checkouts[0]!.events)} events per run`);
  for (const { name, close, costs } of checkouts) {
    console.log(`  ${name}: ${rate(1, quantile(costs))} runs/s on one core`);
    close();
  }
  const [ours, theirs] = checkouts;
  if (theirs !== undefined) {
    const ratios = ours!.costs.map((cost, turn) => theirs.costs[turn]! / cost);
    console.log(`  this checkout is ${quantile(ratios).toFixed(2)} times as fast (median of ${TURNS} turns)`);
  }

  const t0 = performance.now();
  await explore(openScenario(resolve(PACKAGE_ROOT, 'scenarios', SCENARIO)), { firstSeed: 1, seeds: PARALLEL_RUNS });
  const wall = performance.now() - t0;
  console.log(
    `  ${availableParallelism()} processes: ${rate(PARALLEL_RUNS, wall)} runs/s of wall-clock time, including startup`,
  );
}

function startCheckout(name: string, folder: string, execArgv: string[]) {
  const worker = startCheckoutWorker<SimulationRequest, SimulationCost>(
    'bench/simulating/worker.ts',
    [folder, SCENARIO],
    execArgv,
  );
  // `costs` holds the CPU milliseconds per run for each turn.
  return { ...worker, name, costs: [] as number[], events: 0 };
}

function rate(count: number, ms: number): string {
  return Math.round((count * 1000) / ms).toLocaleString('en-US');
}
