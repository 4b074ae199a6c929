import { Command } from 'commander';
import { parseIntegerOption } from '../test/campaigns/integer-option.js';
import { benchLinearizability } from './linearizability.js';
import { benchReading } from './reading.js';
import { benchRelaying } from './relaying.js';
import { benchRuns } from './runs.js';
import { benchSessions } from './sessions.js';
import { benchSharded } from './sharded.js';
import { benchSimulating } from './simulating.js';
import { benchSnapshots } from './snapshots.js';
import { benchTransactions, type TransactionBenchOptions } from './transactions.js';

/** What may be chosen; each benchmark takes what is its own. */
type Options = TransactionBenchOptions & { beside?: string };

/** Every benchmark, by the name that `npm run bench -- NAME` takes. */
const BENCHES: Readonly<Record<string, (options: Options) => Promise<void>>> = {
  linearizability: benchLinearizability,
  reading: () => benchReading(1_000_000),
  relaying: benchRelaying,
  runs: ({ beside }) => benchRuns(beside),
  sessions: ({ beside }) => benchSessions(1_000_000, beside),
  sharded: () => benchSharded(),
  simulating: benchSimulating,
  snapshots: ({ beside }) => benchSnapshots(1_000_000, beside),
  transactions: benchTransactions,
};

const HELP = `
The rows of transactions go by words, of which --only takes any:
  append, versioned, register; 10k, 100k, 1M; the levels; aims: what an aim speaks of
  hostile, and the names of the hostile logs
Examples:
  npm run bench -- simulating --beside ../touchstone-before
  npm run bench -- transactions
  npm run bench -- transactions --only aims
  npm run bench -- transactions --only 1M register causal
  npm run bench -- transactions --only hostile
Only a whole run writes bench/results/transactions-bench.json.
`;

/** `npm run bench [-- NAME...]`: every benchmark, or those named. What is compared is measured side by side in one run. */
await new Command('npm run bench --')
  .argument('[names...]', `any of: ${Object.keys(BENCHES).join(', ')} (all, unless named)`)
  .option('--only <words...>', 'of transactions: the rows that go by all of these words')
  .option(
    '--beside <folder>',
    'of runs, sessions, simulating, snapshots: another checkout, built, that takes turns with this one',
  )
  .option('--seed <n>', 'of transactions: the seed of the generated logs', parseIntegerOption, 1)
  .addHelpText('after', HELP)
  .action(async (names: string[], options: Options, program: Command) => {
    const unknown = names.filter((name) => !Object.hasOwn(BENCHES, name));
    if (unknown.length > 0)
      program.error(`no benchmark is named ${unknown.join(', ')}; there are ${Object.keys(BENCHES).join(', ')}`, {
        exitCode: 2,
      });
    for (const name of names.length === 0 ? Object.keys(BENCHES) : names) {
      console.log(`\n${name}`);
      await BENCHES[name]!(options);
    }
  })
  .parseAsync();
