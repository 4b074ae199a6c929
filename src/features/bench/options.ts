import type { OptionSpec } from '../../app/options/option-table.js';
import { OPTION_VALUES as VALUES } from '../../app/options/option-values.js';

/** The options that only `bench` has. */
export const LOAD_OPTIONS = {
  preset: {
    flag: '--preset <name>',
    help: 'default, high-throughput (ht), cross-shard (cs) or stress; other flags override it',
    value: VALUES.text,
  },
  transactions: {
    flag: '--transactions <N>',
    help: 'the number of operations to measure',
    value: VALUES.quantity,
  },
  duration: {
    flag: '--duration <time>',
    help: 'measure for this long, such as 30s, instead of a number of operations (default unit: s)',
    value: VALUES.quantity,
  },
  clients: {
    flag: '--clients <N>',
    help: 'the number of clients, each with one operation at a time',
    value: VALUES.quantity,
  },
  tps: {
    flag: '--tps <N>',
    help: 'the target number of operations per second over all clients, or 0 for no limit',
    value: VALUES.quantity,
  },
  crossShard: {
    flag: '--cross-shard <percent>',
    help: 'the percentage of all operations that are transfers between clusters, such as 20%',
    value: VALUES.quantity,
  },
  readOnly: {
    flag: '--read-only <percent>',
    help: 'the percentage of all operations that are reads, such as 10%',
    value: VALUES.quantity,
  },
  distribution: {
    flag: '--distribution <name>',
    help: 'how accounts are chosen: uniform (the default), zipf, hotspot or clustered',
    value: VALUES.text,
  },
  zipfExponent: {
    flag: '--zipf-exponent <S>',
    help: 'the skew of the Zipf distribution (default: 1); implies --distribution zipf',
    value: VALUES.quantity,
  },
  warmup: {
    flag: '--warmup <time>',
    help: 'apply load for this long before measuring, such as 5s or 0 (default unit: s)',
    value: VALUES.quantity,
  },
  imbalance: {
    flag: '--imbalance <share>',
    help: 'with --reshard: how far a cluster may exceed the average size (default: 0.05)',
    value: VALUES.quantity,
  },
  maxMoves: {
    flag: '--max-moves <N>',
    help: 'with --reshard: move at most this many accounts',
    value: VALUES.quantity,
  },
  minGain: {
    flag: '--min-gain <N>',
    help: 'with --reshard: the number of cross-shard transfers that a move must save (default: 0)',
    value: VALUES.quantity,
  },
  minTps: {
    flag: '--min-tps <N>',
    help: 'exit with 1 if fewer operations per second succeed',
    value: VALUES.quantity,
  },
  maxP99: {
    flag: '--max-p99 <time>',
    help: 'exit with 1 if the 99th percentile of latency is higher, such as 50ms (default unit: ms)',
    value: VALUES.quantity,
  },
  faults: {
    flag: '--fault <fault>',
    help: 'inject a fault, in scenario syntax; its "at" includes the warm-up (repeatable)',
    value: VALUES.list,
  },
  reshard: {
    flag: '--reshard',
    help: 'move accounts halfway through, and compare before and after (defaults: --distribution clustered --tps 0)',
    value: VALUES.switch,
  },
} as const satisfies Record<string, OptionSpec>;

declare module '../../app/options/option-table.js' {
  interface OptionTable extends Readonly<typeof LOAD_OPTIONS> {}
}

/** The options that describe the cluster, the load or the gates of `bench`. */
export const BENCHMARK_OPTIONS = [
  'nodes',
  'mutant',
  'config',
  ...(Object.keys(LOAD_OPTIONS) as (keyof typeof LOAD_OPTIONS)[]),
] as const;
