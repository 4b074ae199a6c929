import { setImmediate } from 'node:timers/promises';
import { hasHostablePrograms } from '../../../run/launcher.js';
import { isBuiltInSystem, toPortableScenario } from '../../../run/open-system.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import { runWorkerPool } from '../../../run/worker-pool.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { simulateVariant, type Variant, type VariantResult } from './variant.js';
import type { VariantTask } from './worker.js';

/** A variant that is built only if it gets to run. Equal keys mean equal variants. */
export interface VariantRequest {
  key: string;
  /** Returns undefined if the variant is not a valid scenario. */
  build(): Variant | undefined;
}

/**
 * Simulates variants for a sequential search. Idle workers run the variants that the search expects to need next. A wrong
 * guess only wastes their time, so the search takes the same path with any number of workers.
 */
export interface VariantRunner {
  /** Returns undefined if the variant is invalid, or if the signal is aborted. Calls must not overlap. */
  run(request: VariantRequest, upcoming?: Iterable<VariantRequest>): Promise<VariantResult | undefined>;
  close(): Promise<void>;
}

export interface VariantRunnerOptions {
  /** The number of workers. By default, variants run in this process. */
  jobs?: number | undefined;
  signal?: AbortSignal | undefined;
}

/** Variants must have the system and the programs of `original`. */
export function openVariantRunner(original: Scenario, { jobs, signal }: VariantRunnerOptions): VariantRunner {
  const isHostable = hasHostablePrograms(original);
  const isLoadable = original.definition.file !== undefined || isBuiltInSystem(original.definition);
  // A native run can take minutes, and an interrupt ends it at once only in a worker.
  const needsWorker = isHostable || hasNativeNodes(original);
  if (jobs === undefined || !isLoadable || (jobs === 1 && !needsWorker)) return createLocalRunner(signal);
  return isHostable ? openHostingRunner(jobs, signal) : openPooledRunner(jobs, undefined, signal);
}

/** The first variant runs here, in the programs' own processes. Each worker must reproduce it before it hosts others. */
function openHostingRunner(jobs: number, signal: AbortSignal | undefined): VariantRunner {
  const local = createLocalRunner(signal);
  let pooled: VariantRunner | undefined;
  return {
    async run(request, upcoming) {
      if (pooled !== undefined) return pooled.run(request, upcoming);
      const variant = request.build();
      if (variant === undefined) return undefined;
      const needsDigest = !variant.skipsSettling && hasUserPrograms(variant.scenario);
      const result = await local.run({ ...request, build: () => ({ ...variant, needsDigest }) });
      if (result?.digest !== undefined)
        pooled = openPooledRunner(
          jobs,
          { scenario: toPortableScenario(variant.scenario), digest: result.digest },
          signal,
        );
      return result;
    },
    close: async () => pooled?.close(),
  };
}

function createLocalRunner(signal: AbortSignal | undefined): VariantRunner {
  return {
    async run({ build }) {
      // A simulation blocks the event loop, so an abort can arrive only here.
      await setImmediate();
      const variant = signal?.aborted ? undefined : build();
      return variant && simulateVariant(variant);
    },
    async close() {},
  };
}

/** While one worker has a long run, the others go on with this many guesses each. */
const GUESSES_PER_WORKER = 4;

function openPooledRunner(jobs: number, hosting: VariantTask['hosting'], signal?: AbortSignal): VariantRunner {
  const closer = new AbortController();
  const stopped = signal === undefined ? closer.signal : AbortSignal.any([signal, closer.signal]);
  /** By key. The error of a guess counts only if the search gets to it. */
  const outcomes = new Map<string, VariantResult | Error | 'running' | 'invalid'>();
  const idleWorkers: (() => void)[] = [];
  let wanted: Iterator<VariantRequest> = [].values();
  let onOutcome = (): void => {};
  let poolError: unknown;

  function settle(key: string, outcome: VariantResult | Error | 'invalid'): void {
    outcomes.set(key, outcome);
    onOutcome();
  }

  function takeTask(): VariantTask | undefined {
    for (let next = wanted.next(); !next.done; next = wanted.next()) {
      const { key, build } = next.value;
      if (outcomes.has(key)) continue;
      const variant = build();
      if (variant === undefined) {
        settle(key, 'invalid');
        continue;
      }
      outcomes.set(key, 'running');
      const scenario = toPortableScenario(variant.scenario);
      return { ...variant, key, scenario, hosting };
    }
    return undefined;
  }

  async function awaitTask(): Promise<VariantTask | undefined> {
    // The search must first react to the last result, which may outdate its guesses.
    await setImmediate();
    while (!stopped.aborted) {
      const task = takeTask();
      if (task !== undefined) return task;
      // The most recent worker goes first, so that no more processes start than there is work for.
      await new Promise<void>((wake) => idleWorkers.unshift(wake));
    }
    return undefined;
  }

  function wakeWorkers(): void {
    for (const wake of idleWorkers.splice(0)) wake();
  }

  stopped.addEventListener('abort', () => {
    wakeWorkers();
    onOutcome();
  });
  const pool = runWorkerPool<VariantTask, VariantResult>({
    entry: 'src/features/search/variants/worker.ts',
    jobs,
    isHosting: hosting !== undefined,
    signal: stopped,
    next: awaitTask,
    onResult: (result, { key }) => settle(key, result),
    onTaskError: ({ key }, problem) => settle(key, new Error(problem)),
    onWorkerExit: ({ key }, cause) =>
      settle(key, new Error(`a worker process that runs scenarios exited with ${cause}`)),
  }).catch((error) => {
    poolError = error;
    closer.abort();
  });

  return {
    async run(request, upcoming = []) {
      wanted = withGuesses(request, upcoming, (jobs - 1) * GUESSES_PER_WORKER);
      wakeWorkers();
      while (!stopped.aborted) {
        const outcome = outcomes.get(request.key) ?? 'running';
        if (outcome instanceof Error) throw outcome;
        if (outcome === 'invalid') return undefined;
        if (outcome !== 'running') {
          // Evidence includes a history, which is too large to keep for a request that is seldom repeated.
          if (outcome.evidence !== undefined) outcomes.delete(request.key);
          return outcome;
        }
        await new Promise<void>((resolve) => (onOutcome = resolve));
      }
      if (poolError !== undefined) throw poolError;
      return undefined;
    },
    close() {
      closer.abort();
      return pool;
    },
  };
}

function* withGuesses(request: VariantRequest, guesses: Iterable<VariantRequest>, max: number) {
  yield request;
  let count = 0;
  for (const guess of guesses) {
    if (count++ === max) return;
    yield guess;
  }
}
