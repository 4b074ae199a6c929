import { setMaxListeners } from 'node:events';
import type { ExploreTask, ExploreTaskResult } from '../../src/features/search/explore/worker.js';
import { connectToQueue } from '../../src/features/workers/queue/connection.js';
import type { AdmittedWork } from '../../src/features/workers/queue/job-session.js';
import { runQueueWorker } from '../../src/features/workers/queue/queue-worker.js';
import { admitSeedRanges } from '../../src/features/workers/seeds/admit-seeds.js';
import { startCliProcess } from '../../test/support/cli/cli-process.js';
import type { JetStreamServers } from '../../test/support/nats/jetstream.js';
import { treeCpuSeconds } from '../tree-cpu.js';

/** The shares of the job between which the cost is measured. This leaves out startup and the report. */
const WINDOW = [0.2, 0.9];

export interface CoordinatorLoad {
  coordinatorMsPerSeed: number;
  serverMsPerSeed: number;
  seedsPerSecond: number;
}

/** Measures a real coordinator whose worker returns results without simulating. */
export async function loadCoordinator(
  servers: JetStreamServers,
  scenario: string,
  seeds: number,
): Promise<CoordinatorLoad> {
  const stopper = new AbortController();
  const { signal } = stopper;
  setMaxListeners(0, signal);
  const connection = await connectToQueue({ servers: servers.urls, credentials: undefined, tls: {} }, signal, () => {});
  const coordinator = startCliProcess(['explore', scenario, '--seeds', String(seeds), '--workers', servers.url]);
  const samples: { done: number; seconds: number; coordinator: number; servers: number }[] = [];
  let done = 0;

  const toOutput = (result: ExploreTaskResult) => {
    done += result.tally.runs;
    if (done >= seeds * (WINDOW[samples.length] ?? Infinity))
      samples.push({
        done,
        seconds: performance.now() / 1000,
        coordinator: treeCpuSeconds(coordinator.child.pid),
        servers: serverCpuSeconds(servers),
      });
    return { result };
  };
  const working = runQueueWorker(connection, {
    name: 'instant',
    cores: 2,
    signal,
    notify: () => {},
    onProgress: () => {},
    admit({ description, plan }) {
      const work = admitSeedRanges(description, plan, {});
      if ('refusal' in work) return work;
      const entry = 'bench/distributed/instant-results.ts';
      return { ...work, entry, toOutput } satisfies AdmittedWork<ExploreTask, ExploreTaskResult>;
    },
  });
  const { code, out, err } = await coordinator.ended;
  stopper.abort();
  await working;
  await connection.close();
  if (code !== 0) throw new Error(`touchstone explore exited with code ${code}\n${out}${err}`);

  const growth = (key: keyof (typeof samples)[number]) => samples[1]![key] - samples[0]![key];
  return {
    coordinatorMsPerSeed: (1000 * growth('coordinator')) / growth('done'),
    serverMsPerSeed: (1000 * growth('servers')) / growth('done'),
    seedsPerSecond: growth('done') / growth('seconds'),
  };
}

function serverCpuSeconds({ urls, pid }: JetStreamServers): number {
  return urls.reduce((sum, _, index) => sum + treeCpuSeconds(pid(index)), 0);
}
