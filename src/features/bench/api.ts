import { createRunResult, ensureSystemName, ensureTimersAdvance, performCall } from '../../api/call.js';
import type { BenchOptions } from '../../api/option-types.js';
import type { Result } from '../../api/result.js';
import { BENCHMARK_OPTIONS } from './options.js';
import type { BenchmarkFigures } from './report/figures.js';

/** The result of `bench`. A missed `minTps` or `maxP99` gives the verdict `fail`. */
export interface BenchResult extends Result {
  /** Throughput and latency, as in the key `benchmark` of `touchstone bench --json`. Undefined if the nodes got no load. */
  figures: BenchmarkFigures | undefined;
}

/**
 * Measures a system's throughput and latency under load, and checks the history.
 *
 * @param system The name of a built-in system, or the path of a system file.
 * @throws If the system or an option is invalid, or if the run cannot be started. If `signal` is aborted before the run
 * starts, there is no history to return, so its reason is thrown.
 * @example
 * const result = await bench('paxos-bank', { node: 'python3 my_node.py', transactions: 2000, maxP99: '200ms' });
 * console.log(result.verdict, result.figures?.tps);
 */
export async function bench(system: string, options: BenchOptions = {}): Promise<BenchResult> {
  const names = ['sim', 'seed', 'checkers', ...BENCHMARK_OPTIONS] as const;
  return await performCall(
    { apiFunction: bench, name: 'bench', subject: system, options, names },
    async (request, context) => {
      ensureSystemName(system, 'bench');
      // The other functions should not load the histogram library.
      const benchmarks = await import('./run/run-benchmark.js');
      const benchmark = benchmarks.describeBenchmark(system, request);
      if (request.sim !== true) await ensureTimersAdvance();
      const run = await benchmarks.runBenchmark(benchmark, request, context);
      if (run === undefined) throw options.signal?.reason;
      return Object.assign(createRunResult(run.report, run.history, benchmark.scenario), { figures: run.figures });
    },
  );
}
