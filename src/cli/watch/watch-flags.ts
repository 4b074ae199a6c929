import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import { EXIT } from '../../app/exit-code.js';
import type { CommandAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';

export interface WatchFlags {
  watch?: boolean;
  lastFailed?: boolean;
  /** Set in the process of one round. */
  watchRound?: boolean;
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
    .addOption(new Option('--watch-round', 'run one round for the process that watches').hideHelp());
}

/** A round that is due already has its scope by then. */
const IDLE_MS = 20;

/** Returns the action of a command that has those flags. */
export function withWatchMode(command: Command, action: CommandAction<never>): CommandAction<WatchFlags> {
  return async (args, flags, console) => {
    const { watch, watchRound } = flags;
    if (watch !== true) return action(args, flags as never, console);
    if (watchRound !== true) return (await import('./watch-loop.js')).watchCommand(command, args, console);
    // Until the round is due, this process must read none of the user's files.
    const arrival = text(console.openInput!().stream);
    const isIdle = (await Promise.race([arrival, setTimeout(IDLE_MS)])) === undefined;
    if (isIdle) (await import('./warm-up.js')).warmUpRound();
    const scope = await arrival;
    if (scope === '') return EXIT.interrupted;
    // The wait was no silence that a progress line should break.
    console.err('');
    return action(args, { ...flags, lastFailed: scope === 'failed' } as never, silenceWhenStopped(console));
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
