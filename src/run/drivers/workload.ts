import type { Timer } from '../../hosts/node-api/program.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import type { OperationRequest } from '../../system/clients/session.js';
import type { DriverContext, WorkloadContext } from './driver.js';
import { BETWEEN_EPISODES, type EpisodePorts, type RunningEpisodes, runEpisodes } from './episodes.js';
import { createRandomPace, evenPace } from './pace.js';
import { sampleThinkTime } from './periods.js';
import { createRequestGenerator } from './requests.js';

export type WorkloadPorts = WorkloadContext &
  EpisodePorts &
  Pick<DriverContext, 'clients' | 'resharder' | 'recordWarmedUp' | 'recordSkipped' | 'isRealTime'>;

export interface RunningWorkload {
  /** Describes how far a timed workload is, or that it is resharding. Returns undefined otherwise. */
  stage(): string | undefined;
  cancel(): void;
}

interface WorkloadClient {
  name: string;
  index: number;
  /** The number of operations that it has started. */
  ordinal: number;
  /** In a closed loop: how many more it may start after the warm-up. */
  quota: number;
}

/**
 * A simulated operation can take no time. A closed loop then pauses for this many ns, because otherwise it would never
 * reach the end of its warm-up or duration.
 */
const MIN_PAUSE = 1e6;

/** Returns whether the clock decides which operations start. Such a workload records those that it skips. */
export function isTimedWorkload({ rate, duration, warmup, episodes }: ScenarioWorkload): boolean {
  return (rate ?? duration ?? warmup ?? episodes) !== undefined;
}

/**
 * Runs a workload, and calls `done` when it is over and all operations have completed.
 *
 * In a closed loop, a client starts its next operation after its think time. With a `rate`, operation n is due about
 * n / rate seconds after the warm-up, whose operations have negative numbers, and goes to the client that has been idle longest.
 * The backlog is the range from `next` to the last operation that is due, so it takes no memory.
 */
export function runWorkload(
  workload: ScenarioWorkload,
  ports: WorkloadPorts,
  done: () => void,
  requests = createRequestGenerator(workload, ports),
): RunningWorkload {
  const { rate, warmup = 0, duration = Infinity, operations = Infinity } = workload;
  const start = ports.now();
  const warmupEnd = start + warmup;
  /** With episodes, it is known only when it has come. */
  let end = warmupEnd + duration;
  /** The number of operations after the warm-up. It is infinite for a closed loop with a duration. */
  const total = rate === undefined ? operations : Math.min(operations, Math.ceil((duration * rate) / 1e9));
  const first = rate === undefined ? 0 : -Math.floor((warmup * rate) / 1e9);
  const pace = workload.pace === 'even' ? evenPace : createRandomPace(ports.seed, first, total - 1);
  const dueTime = (operation: number): number => Math.floor(warmupEnd + (pace(operation) * 1e9) / rate!);

  let period: 'warm-up' | 'measured' | 'over' = warmup > 0 ? 'warm-up' : 'measured';
  /** The number of the next operation. A closed loop does not count those of the warm-up. */
  let next = first;
  /** Measured operations that were given to a client that is permanently down. It gets no further ones. */
  let lost = 0;
  let downClients = 0;
  /** The clients that wait for an operation to become due. */
  const idle: WorkloadClient[] = [];
  /** The number of clients that are thinking or performing an operation. */
  let busy = 0;
  let dueTimer: Timer | undefined;
  let periodTimer: Timer | undefined;
  let isStopped = false;
  let resharding: 'pending' | 'running' | 'over' = workload.reshard === undefined ? 'over' : 'pending';
  let episodes: RunningEpisodes | undefined;
  let reshardTimer: Timer | undefined;
  const reshardAt = workload.reshard?.at ?? { operations: Infinity };

  const position = () => episodes?.position() ?? ports.now() - start;

  function startResharding(): void {
    if (resharding !== 'pending') return;
    resharding = 'running';
    ports.resharder!.reshard(workload.reshard!, () => {
      resharding = 'over';
      // An empty plan is done at once, possibly in the middle of starting an operation.
      ports.schedule(ports.now(), finishIfDone);
    });
  }

  function onFree(client: WorkloadClient, wasInstant = false): void {
    if (rate !== undefined) {
      idle.push(client);
      awaitDue();
    } else if (client.quota > 0 || period === 'warm-up') think(client, wasInstant);
  }

  function think(client: WorkloadClient, wasInstant: boolean): void {
    const load = position() === BETWEEN_EPISODES ? { think: workload.think } : workload;
    const usual = sampleThinkTime(load, client.index, position(), () =>
      keyedRandom(ports.seed, 'think', client.name)(client.ordinal),
    );
    const pause = Math.max(usual, episodes?.shortestPause() ?? 0);
    const time = ports.now() + (pause === 0 && wasInstant && isTimedWorkload(workload) ? MIN_PAUSE : pause);
    if (time >= end) return;
    busy++;
    ports.schedule(time, () => {
      busy--;
      if (period === 'warm-up') perform(client);
      else if (period === 'measured' && client.quota-- > 0) {
        next++;
        perform(client);
      }
      finishIfDone();
    });
  }

  const canStartPaced = (): boolean =>
    idle.length > 0 && period !== 'over' && next < (period === 'warm-up' ? 0 : total);

  function awaitDue(): void {
    if (dueTimer !== undefined || !canStartPaced()) return;
    dueTimer = ports.schedule(Math.max(ports.now(), dueTime(next)), () => {
      startDue();
      dueTimer = undefined;
      awaitDue();
    });
  }

  function startDue(): void {
    while (canStartPaced() && dueTime(next) <= ports.now()) perform(idle.shift()!, dueTime(next++));
  }

  function perform(client: WorkloadClient, intended?: number): void {
    if ('operations' in reshardAt && period === 'measured' && next > reshardAt.operations) startResharding();
    const request = requests.generate(client.name, client.index, client.ordinal++, position());
    send(client, intended === undefined ? request : { ...request, intended }, []);
  }

  /** The nodes in `refusers` have turned the operation away before. */
  function send(client: WorkloadClient, request: OperationRequest, refusers: readonly string[]): void {
    const started = { time: ports.now(), period };
    busy++;
    ports.clients.get(client.name)!.perform(request, (completion) => {
      busy--;
      if (completion !== undefined) {
        requests.observe(client.name, request, completion);
        episodes?.observe(request, completion, started.time);
        const tried = [...refusers, request.at];
        const target = period === 'over' ? undefined : requests.findRedirect(request, completion, tried);
        // The operation gets new arguments, because checkers may need each written value to be unique.
        const again = target && requests.generate(client.name, client.index, client.ordinal++, position(), target);
        if (again !== undefined && again.at === target!.at) return send(client, again, tried);
        onFree(client, ports.now() === started.time);
        // A real timer takes at least 1 ms, which would keep a few clients from working off a backlog.
        if (rate !== undefined && ports.isRealTime) startDue();
      } else {
        downClients++;
        if (started.period === 'measured') lost++;
      }
      finishIfDone();
    });
  }

  /** Records the operations before `limit` that have not started, and gives up on them. */
  function skipUntil(limit: number): void {
    const missed = Number.isFinite(limit) ? limit - next : 0;
    const isOverloaded = rate !== undefined && downClients < ports.clients.size;
    const down = lost + (isOverloaded ? 0 : missed);
    if (isOverloaded && missed > 0) ports.recordSkipped(missed, 'the rate was not reached');
    if (down > 0) ports.recordSkipped(down, 'their clients were down');
    next += missed;
  }

  /** The backlog of the warm-up is dropped, so that it does not delay the measured operations. */
  function endWarmup(): void {
    // A timer may be late, and an operation that an idle client can take is no backlog.
    startDue();
    if (isStopped) return;
    skipUntil(0);
    ports.recordWarmedUp();
    period = 'measured';
    awaitEnd();
    awaitDue();
  }

  function awaitEnd(): void {
    if (end === Infinity) return;
    periodTimer = ports.schedule(end, () => {
      startDue();
      period = 'over';
      finishIfDone();
    });
  }

  function finishIfDone(): void {
    if (isStopped || busy > 0) return;
    const areAllDown = downClients === ports.clients.size;
    const isComplete = end === Infinity ? period === 'measured' && !canStartPaced() : period === 'over';
    if (!isComplete && !areAllDown) return;
    // A workload that ends before the time for resharding still reshards.
    if (resharding !== 'over') return startResharding();
    stop();
    if (isTimedWorkload(workload)) skipUntil(total);
    done();
  }

  function stop(): void {
    isStopped = true;
    period = 'over';
    dueTimer?.cancel();
    periodTimer?.cancel();
    reshardTimer?.cancel();
  }

  function stage(): string | undefined {
    if (resharding === 'running') return 'resharding';
    if (!isTimedWorkload(workload) || isStopped) return undefined;
    const seconds = (from: number, length: number) =>
      `${Math.floor(Math.min(ports.now() - from, length) / 1e9)} of ${length / 1e9} s`;
    if (episodes !== undefined) return episodes.stage();
    if (period === 'warm-up') return `warm-up: ${seconds(start, warmup)}`;
    return end === Infinity ? `${next} of ${total} started` : seconds(warmupEnd, duration);
  }

  if (period === 'warm-up') periodTimer = ports.schedule(warmupEnd, endWarmup);
  else awaitEnd();
  if ('after' in reshardAt) reshardTimer = ports.schedule(warmupEnd + reshardAt.after, startResharding);
  if (workload.episodes !== undefined)
    episodes = runEpisodes(workload, ports, () => {
      end = ports.now();
      awaitEnd();
    });
  const { size } = ports.clients;
  for (const [index, name] of [...ports.clients.keys()].entries())
    onFree({ name, index, ordinal: 0, quota: Math.ceil((operations - index) / size) });
  finishIfDone();
  return { stage, cancel: stop };
}
