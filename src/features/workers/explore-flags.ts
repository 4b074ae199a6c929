import { UsageError } from '../../app/usage-error.js';
import type { CommandExtension } from '../../cli/command-extension.js';
import type { ExploreFlags } from '../search/commands/explore.js';
import { addWorkersFlags, hasWorkersFlag, parseWorkersFlags, type WorkersFlags } from './queue-flags.js';

interface DistributionFlags extends ExploreFlags, WorkersFlags {
  shard?: string;
  merge?: string[];
}

export const exploreOnSeveralMachines: CommandExtension<DistributionFlags> = {
  name: 'explore --workers',
  command: 'explore',
  addFlags(command) {
    command
      .option('--shard <I/N>', 'run only part I of N of the seeds, and write the result to shard-I-of-N.json in --out')
      .option('--merge <path...>', 'report the combined result of these shard files, or of those in these directories');
    addWorkersFlags(command);
  },
  applies: (flags) => (flags.shard ?? flags.merge) !== undefined || hasWorkersFlag(flags),
  async run([file], flags, console) {
    const { contextOf } = await import('../../cli/console.js');
    const { exploreFile } = await import('../search/commands/explore.js');
    const { createDistributedSearch } = await import('./executors/distribute-search.js');
    validateWorkersFlag(flags);
    const distribution = { shard: flags.shard, merge: flags.merge, workers: parseWorkersFlags(flags, console) };
    return exploreFile(file, flags, console, createDistributedSearch(distribution, contextOf(console)));
  },
};

/** Throws UsageError if `--workers` comes with a flag that would have no effect. */
function validateWorkersFlag({ workers, nats, jobs, merge }: DistributionFlags): void {
  if (workers === undefined) return;
  if (nats !== undefined)
    throw new UsageError('--workers cannot be combined with --nats, because workers only simulate.');
  if (jobs !== undefined) throw new UsageError('--jobs has no effect with --workers. Pass it to "touchstone worker".');
  if (merge !== undefined) throw new UsageError('--workers cannot be combined with --merge, which runs no seeds.');
}
