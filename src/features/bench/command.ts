import { Option } from 'commander';
import { EXTERNAL_OPTIONS, PROGRAM_OPTIONS } from '../../app/options/option-table.js';
import type { AddCommand } from '../../cli/command.js';
import { addOptions, addRequirementFlags, declareOption } from '../../cli/flags/option-flags.js';
import { addReportFlags } from '../../cli/output/report-files.js';
import { BENCHMARK_OPTIONS } from './options.js';
import type { BenchCommandFlags } from './report/benchmark-results.js';
import { BENCH_PRESETS } from './run/build-workload.js';

/** `touchstone bench`. */
export const addBenchCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('bench')
    .description('measure throughput and latency under load, and check the history')
    .argument('<system>', 'the system to measure, such as paxos-bank, or the path of a system file');
  addOptions(command, [
    ...(['preset', 'transactions', 'duration', 'clients', 'tps', 'crossShard', 'readOnly', 'distribution'] as const),
    ...([
      'zipfExponent',
      'reshard',
      'imbalance',
      'maxMoves',
      'minGain',
      'warmup',
      'nodes',
      'config',
      'faults',
    ] as const),
    ...(['minTps', 'maxP99'] as const),
    ...PROGRAM_OPTIONS,
    ...BENCHMARK_OPTIONS,
    'nats',
    declareOption('sim', 'run in the deterministic simulator, where all times are virtual and computation takes none'),
    'seed',
    new Option('--print-scenario', 'print the scenario that the flags describe, and do not run it'),
    new Option('--save-scenario <file>', 'also write that scenario to a file'),
    declareOption('out', 'the directory in which the run gets a subdirectory for its history, verdict and node logs'),
    new Option('--html <file>', 'also write an HTML report, with throughput and latency over time'),
    ...EXTERNAL_OPTIONS,
  ]);
  addReportFlags(addRequirementFlags(command))
    .addHelpText('after', HELP)
    .action(async (system: string, flags: BenchCommandFlags) => {
      // Help and completion load every command, and should not load the histogram library.
      const results = await import('./report/benchmark-results.js');
      finish(await results.printBenchmark(system, flags, console));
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
