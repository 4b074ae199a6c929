import { UsageError } from '../../app/usage-error.js';
import type { CommandExtension } from '../../cli/command-extension.js';
import type { ConformFlags } from '../../cli/commands/conform.js';
import { addWorkersFlags, hasWorkersFlag, parseWorkersFlags, type WorkersFlags } from './queue-flags.js';

export const conformOnWorkers: CommandExtension<ConformFlags & WorkersFlags> = {
  name: 'conform --workers',
  command: 'conform',
  addFlags: addWorkersFlags,
  applies: hasWorkersFlag,
  async run([system], flags, console) {
    const { printConformance } = await import('../../cli/commands/conform.js');
    const { distributeConformance } = await import('./executors/run-on-workers.js');
    // It throws if only a flag that goes with --workers was given.
    const workers = parseWorkersFlags(flags, console)!;
    if (flags.sim !== true) throw new UsageError('--workers requires --sim, because workers only simulate.');
    if (flags.jobs !== undefined)
      throw new UsageError('--jobs cannot be combined with --workers. Pass it to each "touchstone worker" instead.');
    return printConformance(system, flags, console, (request, context) =>
      distributeConformance(workers, request, context),
    );
  },
};
