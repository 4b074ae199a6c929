import { type Command, Option } from 'commander';
import type { CommandAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';

/** What a round of `--watch` runs: what failed last and then everything, or only the former. */
export type RoundScope = 'all' | 'failed';

export interface WatchFlags {
  watch?: boolean;
  lastFailed?: boolean;
  /** Set in the process of one round. */
  watchRound?: RoundScope;
}

export function addWatchFlags(command: Command): void {
  const watch = new Option(
    '--watch',
    'run again whenever a source file, system file or scenario changes, beginning with what failed',
  );
  const lastFailed = new Option(
    '--last-failed',
    'run only the scenarios that did not pass last time, with the same seeds',
  );
  // A baseline that followed every edit would excuse each new bug.
  command
    .addOption(watch.conflicts(['updateBaseline', 'external']))
    .addOption(lastFailed.conflicts(['updateBaseline', 'dryRun', 'input']))
    .addOption(
      new Option('--watch-round <scope>', 'run one round for the process that watches')
        .choices(['all', 'failed'])
        .hideHelp(),
    );
}

/** Returns the action of a command that has those flags. */
export function withWatchMode(command: Command, action: CommandAction<never>): CommandAction<WatchFlags> {
  return async (args, flags, console) => {
    const { watch, watchRound } = flags;
    if (watchRound !== undefined)
      return action(args, { ...flags, lastFailed: watchRound === 'failed' } as never, silenceWhenStopped(console));
    if (watch !== true) return action(args, flags as never, console);
    return (await import('./watch-loop.js')).watchCommand(command, args, console);
  };
}

/** The report of a round that an edit has stopped would only push the next one off the screen. */
function silenceWhenStopped(console: CliConsole): CliConsole {
  let isStopped = false;
  return {
    ...console,
    out: (text) => void (isStopped || console.out(text)),
    err: (text) => void (isStopped || console.err(text)),
    interruptible: (work) =>
      console.interruptible((signal) => {
        signal.addEventListener('abort', () => (isStopped = true));
        return work(signal);
      }),
  };
}
