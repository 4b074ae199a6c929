import { createCondition } from '../../../src/features/workers/queue/condition.js';
import { namesOfJob, TASK_CONSUMER } from '../../../src/features/workers/queue/names.js';
import { countRanges, type RangePlan } from '../../../src/features/workers/seeds/range-plan.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { type JetStreamServers, startJetStream } from '../../support/nats/jetstream.js';
import { type CommandEnding, createFleet, type Fleet } from './fleet.js';
import { watchQueue } from './watch-queue.js';

const WORKERS = 3;
const SEEDS_PER_WORKER_KILL = 1000;
const MIN_WORKER_KILLS = 3;
/** A job is considered hung after this long without an acknowledgement. Shrinking must also fit in. */
const STUCK_MS = 600_000;

/** The shares of the job at which faults happen. They follow the job's progress, so the machine's speed is irrelevant. */
const AT = { firstWorkerKill: 0.1, serverKill: 0.2, serverRestart: 0.4, coordinatorKill: 0.55, lastWorkerKill: 0.7 };

const FAULT_NAMES = ['worker kills', 'server kills', 'server restarts', 'coordinator kills'] as const;

interface ClusterFault {
  at: number;
  name: (typeof FAULT_NAMES)[number];
  inject(jobId: string): Promise<void>;
}

export interface FaultyExploration {
  /** How the last coordinator ended. */
  ended: CommandEnding;
  /** A fault counts only if the workers went on to finish new ranges after it. */
  faults: Record<string, number>;
  problems: string[];
}

/**
 * Runs `touchstone explore` on three workers and three clustered servers, while workers, a server and the coordinator are
 * killed with SIGKILL and restarted. `plan` times the faults, so it must resemble the plan that `args` leads to.
 * Without `hasEveryFault`, there is one server and one worker, which is killed once.
 */
export async function exploreWithFaults(
  args: readonly string[],
  plan: RangePlan,
  hasEveryFault: boolean,
): Promise<FaultyExploration> {
  const servers = await startJetStream({ servers: hasEveryFault ? 3 : 1 });
  const changed = createCondition();
  const fleet = createFleet(servers.urls, args, changed.notify);
  let isStuck = false;
  const stuckTimer = setTimeout(() => {
    isStuck = true;
    changed.notify();
  }, STUCK_MS);
  const isOver = (): boolean => isStuck || fleet.ending() !== undefined;
  try {
    const queue = await watchQueue(servers, () => {
      stuckTimer.refresh();
      changed.notify();
    });
    await Promise.all(
      Array.from({ length: hasEveryFault ? WORKERS : 1 }, () => fleet.startWorker().waitFor(/Waiting for jobs/)),
    );
    fleet.startCoordinator();
    const injected: { name: string; position: number }[] = [];
    const oneKill: ClusterFault = {
      at: AT.firstWorkerKill,
      name: 'worker kills',
      inject: () => fleet.replaceWorker(0),
    };
    for (const { at, name, inject } of hasEveryFault ? planFaults(plan, servers, fleet) : [oneKill]) {
      await changed.until(() => isOver() || (queue.position >= at * countRanges(plan) && fleet.serving.length > 0));
      if (isOver()) break;
      await inject(queue.jobId!);
      injected.push({ name, position: queue.position });
    }
    await changed.until(isOver);
    const ended = fleet.ending();
    if (ended === undefined)
      throw new Error(`the job hangs at range ${queue.position} after ${JSON.stringify(injected)}`);

    const duringJob = injected.filter(({ position }) => position < queue.position).map(({ name }) => name);
    const counts = FAULT_NAMES.map((name) => [name, duringJob.filter((other) => other === name).length]);
    const problems = fleet.crashed.map(({ code, err }) => `a worker exited by itself with code ${code}:\n${err}`);
    if (duringJob.includes('coordinator kills') && !ended.err.includes('Resuming job'))
      problems.push('the restarted coordinator did not resume the job');
    // The workers are still running, so this also notices a stream that one of them creates too late.
    const left = await servers.listStreams();
    if (left.length > 0) problems.push(`the job left streams on the servers: ${left.join(', ')}`);
    return { ended, faults: { ...Object.fromEntries(counts), 'redelivered ranges': queue.redelivered.size }, problems };
  } finally {
    clearTimeout(stuckTimer);
    await fleet.killAll();
    await servers.stop();
  }
}

function planFaults({ firstSeed, seeds }: RangePlan, servers: JetStreamServers, fleet: Fleet): ClusterFault[] {
  const random = randomSequence(keyedRandom(firstSeed, 'faults', 'cluster'));
  const kills = Math.max(MIN_WORKER_KILLS, Math.floor(seeds / SEEDS_PER_WORKER_KILL));
  const planWorkerKill = (): ClusterFault => ({
    at: AT.firstWorkerKill + random() * (AT.lastWorkerKill - AT.firstWorkerKill),
    name: 'worker kills',
    inject: () => fleet.replaceWorker(integerIn(random(), 0, fleet.serving.length - 1)),
  });
  let stoppedServer = 0;
  async function killServer(jobId: string): Promise<void> {
    stoppedServer = await chooseLeader(servers, jobId, random());
    await servers.stopServer(stoppedServer);
  }
  const faults: ClusterFault[] = [
    ...Array.from({ length: kills }, planWorkerKill),
    { at: AT.serverKill, name: 'server kills', inject: killServer },
    { at: AT.serverRestart, name: 'server restarts', inject: () => servers.startServer(stoppedServer) },
    { at: AT.coordinatorKill, name: 'coordinator kills', inject: fleet.replaceCoordinator },
  ];
  return faults.sort((a, b) => a.at - b.at);
}

/** Returns the server that leads the workers' consumer, the work queue or the results. Killing it forces an election. */
async function chooseLeader(servers: JetStreamServers, jobId: string, sample: number): Promise<number> {
  const { taskStream, reportStream } = namesOfJob(jobId);
  const { consumers, streams } = await (await servers.connect()).jetstreamManager({ checkAPI: false });
  const lookups = [
    () => consumers.info(taskStream, TASK_CONSUMER),
    () => streams.info(taskStream),
    () => streams.info(reportStream),
  ];
  // On an overloaded machine, an election may be under way already. Any server will do then.
  const info = await lookups[integerIn(sample, 0, lookups.length - 1)]!().catch(() => undefined);
  return Number(info?.cluster?.leader?.slice(1) || 0);
}
