import type { BenchFlags } from '../../app/bench/bench-flags.js';
import { NATS_OPTION } from '../../app/run/run-one.js';
import { BENCH_PRESETS } from '../bench/build-workload.js';
import type { AddCommand } from '../command.js';
import { addExternalFlags } from '../flags/external-flags.js';
import { CLIENT_OPTION, MIX_OPTION, NODE_OPTION, TRANSPORT_OPTION } from '../flags/program-flags.js';
import { collectFlagValues } from '../flags/repeatable.js';
import { addExtraCheckerFlag, addRequirementFlags } from '../flags/requirement-flags.js';
import { addReportFlags } from '../output/report-files.js';

/** `touchstone bench`. */
export const addBenchCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('bench')
    .description('measure throughput and latency under load, and check the history')
    .argument('<system>', 'the system to measure, such as paxos-bank, or the path of a system file')
    .option('--preset <name>', 'default, high-throughput (ht), cross-shard (cs) or stress; other flags override it')
    .option('--transactions <N>', 'the number of operations to measure')
    .option(
      '--duration <time>',
      'measure for this long, such as 30s, instead of a number of operations (default unit: s)',
    )
    .option('--clients <N>', 'the number of clients, each with one operation at a time')
    .option('--tps <N>', 'the target number of operations per second over all clients, or 0 for no limit')
    .option(
      '--cross-shard <percent>',
      'the percentage of all operations that are transfers between clusters, such as 20%',
    )
    .option('--read-only <percent>', 'the percentage of all operations that are reads, such as 10%')
    .option('--distribution <name>', 'how accounts are chosen: uniform (the default), zipf, hotspot or clustered')
    .option('--zipf-exponent <S>', 'the skew of the Zipf distribution (default: 1); implies --distribution zipf')
    .option(
      '--reshard',
      'move accounts halfway through, and compare before and after (defaults: --distribution clustered --tps 0)',
    )
    .option('--imbalance <share>', 'with --reshard: how far a cluster may exceed the average size (default: 0.05)')
    .option('--max-moves <N>', 'with --reshard: move at most this many accounts')
    .option('--min-gain <N>', 'with --reshard: the number of cross-shard transfers that a move must save (default: 0)')
    .option('--warmup <time>', 'apply load for this long before measuring, such as 5s or 0 (default unit: s)')
    .option('--nodes <N>', 'the number of nodes (default: 9 for a sharded system, otherwise 3)')
    .option(
      '--config <key=value>',
      "set a key of the system's configuration, such as items=1000 (repeatable)",
      collectFlagValues,
    )
    .option(
      '--fault <fault>',
      'inject a fault, in scenario syntax; its "at" includes the warm-up (repeatable)',
      collectFlagValues,
    )
    .option('--min-tps <N>', 'exit with 1 if fewer operations per second succeed')
    .option(
      '--max-p99 <time>',
      'exit with 1 if the 99th percentile of latency is higher, such as 50ms (default unit: ms)',
    )
    .option(...NODE_OPTION)
    .option(...TRANSPORT_OPTION)
    .option(...MIX_OPTION)
    .option(...CLIENT_OPTION)
    .option('--mutant <name>', 'run this mutant instead of the reference implementation')
    .option(...NATS_OPTION)
    .option('--sim', 'run in the deterministic simulator, where all times are virtual and computation takes none')
    .option('--seed <N>', 'the seed for all random choices (default: 1)')
    .option('--print-scenario', 'print the scenario that the flags describe, and do not run it')
    .option('--save-scenario <file>', 'also write that scenario to a file')
    .option(
      '--out <dir>',
      'the directory in which the run gets a subdirectory for its history, verdict and node logs',
      'runs',
    )
    .option('--html <file>', 'also write an HTML report, with throughput and latency over time');
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(addExternalFlags(command))))
    .addHelpText('after', HELP)
    .action(async (system: string, flags: BenchFlags) => {
      // Help and completion load every command, and should not load the histogram library.
      const { runBenchmark } = await import('../../app/bench/run-benchmark.js');
      finish(await runBenchmark(system, flags, console));
    });
};

const PRESET_LINES = Object.entries(BENCH_PRESETS).map(
  ([name, { transactions, tps, clients, crossShard, readOnly, warmup }]) =>
    `  ${name.padEnd(17)}--transactions ${transactions} --tps ${tps} --clients ${clients} --cross-shard ${crossShard} --read-only ${readOnly} --warmup ${warmup}`,
);

const HELP = `
Presets:
${PRESET_LINES.join('\n')}

Examples:
  touchstone bench paxos-bank
  touchstone bench shard-bank --preset cs --duration 30s --html bench.html
  touchstone bench paxos-bank --node "python3 my_node.py" --tps 200 --transactions 2000
  touchstone bench ./lock.yaml --clients 4 --duration 10s
  touchstone bench paxos-bank --zipf-exponent 1.2 --config items=1000
  touchstone bench paxos-bank --distribution clustered --reshard
  touchstone bench paxos-bank --fault "at: 8s, for: 2s, crash: leader of g1"
  touchstone bench paxos-bank --preset ht --min-tps 500 --max-p99 200ms --junit bench.xml

Exit codes: 0 the checks passed and the gates were met, 1 a violation or a missed gate, 2 bad usage, 3 undecided,
4 the run could not complete, 130 interrupted. Missing the --tps target does not change the exit code.
`;
