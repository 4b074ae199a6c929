import '../src/features/index.js';
import { Command, Option } from 'commander';
import { parseIntegerOption } from '../test/campaigns/integer-option.js';
import { benchComparing, COMPARING_ROWS, type ComparingOptions } from './comparing.js';
import { benchConforming } from './conforming.js';
import { benchDistributed } from './distributed.js';
import { benchFinding, type FindingOptions } from './finding.js';
import { benchGrowth, type GrowthOptions } from './growth.js';
import { benchLedgers } from './ledgers.js';
import { benchLinearizability } from './linearizability.js';
import { benchModels } from './models.js';
import { benchNodeLibrary } from './node-library.js';
import { benchOutputs } from './outputs.js';
import { benchReading } from './reading.js';
import { benchRealBugs, type RealBugOptions } from './real-bugs.js';
import { benchRejecting } from './rejecting.js';
import { benchRelaying } from './relaying.js';
import { benchReportPage } from './report-page.js';
import { benchReshard } from './reshard.js';
import { benchRuns } from './runs.js';
import { benchSearching } from './searching.js';
import { benchServices } from './services.js';
import { benchSessions } from './sessions.js';
import { benchSharded } from './sharded.js';
import { benchShrinking } from './shrinking.js';
import { benchSimulating } from './simulating.js';
import { benchSimulatingGo } from './simulating-go.js';
import { benchSimulatingPrograms } from './simulating-programs.js';
import { benchSimulatingServers } from './simulating-servers.js';
import { benchSnapshots } from './snapshots.js';
import { benchStores } from './stores.js';
import { benchTransactions, type TransactionBenchOptions } from './transactions.js';
import { rerunAsSubreaper } from './tree-cpu.js';
import { benchWaiting, type WaitingOptions } from './waiting.js';
import { benchWatching } from './watching.js';

/** The command-line options. Each benchmark uses only those that apply to it. */
type Options = TransactionBenchOptions &
  ComparingOptions &
  GrowthOptions &
  RealBugOptions &
  WaitingOptions &
  Pick<FindingOptions, 'rates' | 'ingredient'> & { beside?: string; seeds?: number };

/** All benchmarks, keyed by the name given to `npm run bench -- NAME`. */
const BENCHES: Readonly<Record<string, (options: Options) => Promise<void>>> = {
  comparing: benchComparing,
  conforming: ({ only, beside }) => benchConforming(only, beside),
  distributed: ({ seeds }) => benchDistributed(seeds),
  finding: benchFinding,
  growth: benchGrowth,
  ledgers: ({ beside }) => benchLedgers(50_000, beside),
  linearizability: benchLinearizability,
  models: benchModels,
  'node-library': ({ rounds }) => benchNodeLibrary(rounds),
  outputs: ({ only }) => benchOutputs(only),
  reading: () => benchReading(1_000_000),
  'real-bugs': benchRealBugs,
  rejecting: ({ rounds }) => benchRejecting(rounds),
  relaying: benchRelaying,
  'report-page': () => benchReportPage(1_000_000),
  reshard: benchReshard,
  runs: ({ beside }) => benchRuns(beside),
  searching: benchSearching,
  services: benchServices,
  sessions: ({ beside }) => benchSessions(1_000_000, beside),
  sharded: ({ only, beside }) => benchSharded(only, beside),
  shrinking: benchShrinking,
  simulating: benchSimulating,
  'simulating-go': benchSimulatingGo,
  'simulating-programs': benchSimulatingPrograms,
  'simulating-servers': benchSimulatingServers,
  snapshots: ({ beside }) => benchSnapshots(1_000_000, beside),
  stores: ({ only }) => benchStores(only),
  transactions: benchTransactions,
  waiting: benchWaiting,
  watching: ({ rounds }) => benchWatching(rounds),
};

/** A search that ends kills its workers, whose programs become orphans. These benchmarks must count their CPU time too. */
const BENCHES_WITH_ORPHANS = ['comparing', 'conforming', 'finding', 'real-bugs', 'searching', 'services', 'waiting'];

const HELP = `
For the transactions benchmark, --only selects rows by these keywords:
  append, versioned, register; 10k, 100k, 1M; an isolation level; aims (the rows that have a target)
  hostile, or the name of one adversarial log
For comparing, --only selects rows, which may also follow its name: ${COMPARING_ROWS.join(', ')}
For conforming, --only selects banks and languages (typescript, python, go)
For finding, --only selects rows by their beginning, such as raft/, raft+facts/figure-8, go/, bank or paxos-bank/vote
For growth, --only selects banks, axes (operations, clients, nodes, faults, steps, mistakes), passing or failing, or limits
For linearizability, --only selects a part: built-in, porcupine or porcupine-hard (users' models beside Porcupine, which needs Go)
For real-bugs, --only selects bugs by their beginning, such as pysyncobj or etcd/14370
For searching, --only selects programs (etcd, pysyncobj, shop, h2, sqlite) and parts (scenarios, search, short), or hosting
For services, --only selects rows: http-service, nats-service, django, gunicorn, explore, shrink, compare
For sharded, --only selects loads: within, 20%, 80%, reads
For shrinking, --only names bugs of bench/finding/bugs.json
For simulating-go, --only selects nodes: broadcast, hashicorp-bank, etcd-kv
For simulating-servers, --only selects databases: etcd, redis, nats, postgresql
For stores, --only selects a format (touchstone, renamed, jepsen) and a load, such as many-keys or short-processes
For outputs, --only selects rows by their words, such as shard-bank, accounts=10 or outcomes=none
For waiting, --only selects commands by their beginning, such as check, run, conform or test (npm ci && npm test in a fresh clone)
Examples:
  npm run bench -- comparing better-auth --beside ../touchstone-before
  npm run bench -- comparing kinds --cases deadlock renewal.fixed habits --logs runs/kinds
  npm run bench -- conforming --only typescript mutex-ledger --beside ../touchstone-before
  npm run bench -- finding --only raft --seeds 1000
  npm run bench -- finding --only raft+facts/figure-8 --rates
  npm run bench -- growth --only snapshot-bank operations failing --scale 5
  npm run bench -- real-bugs --only nats/4320 --release affected
  npm run bench -- searching --only etcd shop search --seeds 10 --beside ../touchstone-before
  npm run bench -- sharded --only within --beside ../touchstone-before
  npm run bench -- shrinking --beside ../touchstone-before
  npm run bench -- simulating --beside ../touchstone-before
  npm run bench -- simulating-programs --only paxos-bank python
  npm run bench -- transactions
  npm run bench -- transactions --only aims
  npm run bench -- transactions --only 1M register causal
  npm run bench -- transactions --only hostile
  npm run bench -- waiting --only check run --beside ../touchstone-before
Only a run without --only writes bench/results/transactions-bench.json.
`;

/**
 * `npm run bench [-- NAME...]` runs the named benchmarks, or all but the one that takes hours. Each baseline is measured in the same run.
 */
await new Command('npm run bench --')
  .argument('[names...]', `any of: ${Object.keys(BENCHES).join(', ')} (default: all but real-bugs)`)
  .option(
    '--only <keywords...>',
    'comparing, finding, growth, linearizability, outputs, real-bugs, searching, services, sharded, shrinking, simulating-go, simulating-programs, simulating-servers, stores, transactions, waiting: select rows by keyword',
  )
  .option(
    '--beside <folder>',
    'comparing, conforming, ledgers, runs, searching, services, sessions, sharded, shrinking, simulating, snapshots, waiting: compare with another built checkout (except for comparing, conforming, searching, services, sharded, shrinking and waiting, with the same source layout)',
  )
  .option(
    '--seed <n>',
    'finding, real-bugs, searching: the first seed; linearizability (porcupine), transactions: the seed for the generated logs',
    parseIntegerOption,
    1,
  )
  .option('--seeds <n>', 'distributed, finding, searching: the number of seeds in each exploration', parseIntegerOption)
  .option('--cases <names...>', 'comparing (kinds): run only these cases, versions (NAME.bug, NAME.fixed) or groups')
  .option('--logs <folder>', 'comparing (kinds): keep the output and the histories of each run in this folder')
  .option(
    '--rounds <n>',
    'node-library, rejecting, waiting: the number of measurements of each command',
    parseIntegerOption,
  )
  .option('--scale <n>', 'growth: multiply all sizes, as far as the limits of a scenario allow', parseIntegerOption)
  .option('--rates', 'finding: run all seeds, and print the failures per CPU second by ingredient')
  .option('--ingredient <names...>', 'finding: like --rates, but run only the seeds that have one of these ingredients')
  .option('--minutes <n>', 'real-bugs: the CPU time of each search (default: 10)', parseIntegerOption)
  .addOption(new Option('--release <which>', 'real-bugs: search only these releases').choices(['affected', 'fixed']))
  .option('--replay', 'real-bugs: run the stored failing scenarios instead of searching')
  .addHelpText('after', HELP)
  .action(async (words: string[], options: Options, program: Command) => {
    const rows = words.includes('comparing') ? words.filter((word) => COMPARING_ROWS.includes(word)) : [];
    if (rows.length > 0) options.only = [...rows, ...(options.only ?? [])];
    const names = words.filter((word) => !rows.includes(word));
    const unknown = names.filter((name) => !Object.hasOwn(BENCHES, name));
    if (unknown.length > 0)
      program.error(`unknown benchmark ${unknown.join(', ')}. Choose from: ${Object.keys(BENCHES).join(', ')}`, {
        exitCode: 2,
      });
    if (process.env.BENCH_AS_SUBREAPER !== undefined) return BENCHES[process.env.BENCH_AS_SUBREAPER]!(options);
    for (const name of names.length === 0 ? Object.keys(BENCHES).filter((one) => one !== 'real-bugs') : names) {
      console.log(`\n${name}`);
      if (!BENCHES_WITH_ORPHANS.includes(name)) await BENCHES[name]!(options);
      else process.exitCode = rerunAsSubreaper({ BENCH_AS_SUBREAPER: name }) || process.exitCode;
    }
  })
  .parseAsync();
