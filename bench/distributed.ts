import { availableParallelism } from 'node:os';
import { startCliProcess } from '../test/support/cli/cli-process.js';
import { type JetStreamServers, MISSING_NATS_SERVER, startJetStream } from '../test/support/nats/jetstream.js';
import { quantile } from './compare-checkouts.js';
import { loadCoordinator } from './distributed/load-coordinator.js';
import { measureCommand } from './measure-command.js';
import { treeCpuSeconds } from './tree-cpu.js';

const SCENARIO = 'mutex-ledger/reference-contention';
const DEFAULT_SEEDS = 10_000;
/** The coordinator alone is measured on this many times as many seeds. */
const LOAD_FACTOR = 100;
const ROUNDS = 3;
const JOBS = String(availableParallelism());

/**
 * Compares `explore --workers` with `explore --jobs` on the same seeds and cores, in alternating runs. The servers and
 * the worker run on this machine too, so their cost counts as overhead. Then measures what a seed costs the coordinator.
 */
export async function benchDistributed(seeds = DEFAULT_SEEDS): Promise<void> {
  if (process.platform !== 'linux') return console.log('  skipped: it reads the CPU time of processes from /proc');
  if (MISSING_NATS_SERVER !== undefined) return console.log(`  skipped: it ${MISSING_NATS_SERVER}`);
  console.log(`${SCENARIO}: ${seeds} seeds on ${JOBS} cores, median of ${ROUNDS} rounds`);
  for (const count of [1, 3] as const) {
    console.log(`  ${count === 1 ? 'one server' : 'three servers'}`);
    const servers = await startJetStream({ servers: count });
    try {
      const simulationMs = await compareWithLocal(servers, seeds);
      const load = await loadCoordinator(servers, SCENARIO, LOAD_FACTOR * seeds);
      console.log(
        `    CPU per seed: ${simulationMs.toFixed(2)} ms to simulate it, ${load.coordinatorMsPerSeed.toFixed(4)} ms in ` +
          `the coordinator, ${load.serverMsPerSeed.toFixed(4)} ms in the servers`,
      );
      const cores = (seedsPerSecond: number) => Math.floor((seedsPerSecond * simulationMs) / 1000);
      console.log(
        `    one coordinator can feed ${cores(1000 / load.coordinatorMsPerSeed)} cores by its CPU time, and collected ` +
          `${Math.round(load.seedsPerSecond)} seeds/s, the output of ${cores(load.seedsPerSecond)} cores`,
      );
    } finally {
      await servers.stop();
    }
  }
}

/** Prints the overhead, and returns the CPU milliseconds that simulating one seed takes. */
async function compareWithLocal(servers: JetStreamServers, seeds: number): Promise<number> {
  const worker = startCliProcess(['worker', servers.url, '--jobs', JOBS]);
  try {
    await worker.waitFor(/Waiting for jobs/);
    const rounds = Array.from({ length: ROUNDS }, () => ({
      local: measureExploration(seeds, '--jobs', JOBS),
      remote: measureExploration(seeds, '--workers', servers.url),
    }));
    const ratio = (cost: 'wall' | 'cpu') => quantile(rounds.map(({ local, remote }) => remote[cost] / local[cost]));
    console.log(
      `    --workers / --jobs: ${ratio('wall').toFixed(2)} in wall-clock time (aim: under 1.10), ` +
        `${ratio('cpu').toFixed(2)} in CPU time of all processes`,
    );
    return (1000 * quantile(rounds.map(({ local }) => local.cpu))) / seeds;
  } finally {
    worker.child.kill('SIGKILL');
    await worker.ended;
  }
}

/** Returns seconds. The CPU time includes the servers and the worker. */
function measureExploration(seeds: number, ...flags: string[]): { wall: number; cpu: number } {
  const startedAt = performance.now();
  const cpuBefore = treeCpuSeconds();
  const command = ['explore', SCENARIO, '--first-seed', '1', '--seeds', String(seeds), '--json', ...flags];
  const { status, stdout, stderr } = measureCommand(command);
  const wall = (performance.now() - startedAt) / 1000;
  if (status !== 0 || (JSON.parse(stdout) as { passed: number }).passed !== seeds)
    throw new Error(`touchstone explore did not pass all ${seeds} seeds (exit code ${status})\n${stderr}`);
  return { wall, cpu: treeCpuSeconds() - cpuBefore };
}
