import { UsageError } from '../../../app/usage-error.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { courseOf } from '../../courses/banks/courses.js';
import { readTextArgument } from '../../courses/inputs/read-text.js';
import type { ShellSession } from '../prompt/session.js';
import { parseFileArgument, type ShellCommand } from './shell-command.js';

/** The commands that run an assignment input one set at a time. */
export const INPUT_SET_COMMANDS: readonly ShellCommand[] = [
  {
    name: 'load',
    usage: 'load FILE',
    description: 'Read an assignment input, without running it.',
    example: 'load input.csv',
    argument: 'required',
    completes: 'files',
    run: (session, argument) => loadInputSets(session, parseFileArgument(argument)),
  },
  {
    name: 'next',
    usage: 'next',
    description: 'Run the next set of the loaded input.',
    example: 'next',
    argument: 'none',
    run: (session) => runSet(session, takeNextSet(session)),
  },
  {
    name: 'skip',
    usage: 'skip',
    description: 'Skip the next set.',
    example: 'skip',
    argument: 'none',
    run(session) {
      const index = takeNextSet(session);
      session.screen.print(`Skipped set ${session.loaded!.sets[index]!.name}.`);
    },
  },
  {
    name: 'repeat',
    usage: 'repeat',
    description: 'Run the last set again.',
    example: 'repeat',
    argument: 'none',
    run(session) {
      const index = session.loaded?.last;
      if (index === undefined) throw new UsageError('no set has run yet. Use "load FILE" and "next" first.');
      return runSet(session, index);
    },
  },
  {
    name: 'flush',
    usage: 'flush',
    description: 'Print the verdict, and start a new cluster with the initial balances.',
    example: 'flush',
    argument: 'none',
    async run(session) {
      await session.perform(session.reader.flush());
      if (session.deployment.run.endReason() !== undefined) return;
      const { scenario, setup } = session.deployment.plan;
      const hasAccounts = Object.keys(session.system.accounts(scenario.config, setup.nodes)).length > 0;
      session.screen.print(hasAccounts ? 'All accounts have their initial balances.' : 'A new cluster is running.');
    },
  },
];

/** Reads an assignment input, whose sets `next` then runs. Throws UsageError or AssignmentInputError. */
export function loadInputSets(session: ShellSession, path: string): void {
  if (courseOf(session.system) === undefined)
    throw new UsageError(`${session.system.name} has no input format. Pipe the commands into the shell instead.`);
  const { file, text } = readTextArgument('load', path, 'a file');
  const sets = session.reader.load(text, file);
  session.loaded = { file, sets, next: 0 };
  session.screen.print(`Loaded ${pluralize(sets.length, 'set')} from ${file}. Type "next" to run the first.`);
}

/** Returns the index of the next set, and advances past it. */
function takeNextSet({ loaded }: ShellSession): number {
  if (loaded === undefined) throw new UsageError('no input is loaded. Use "load FILE" first.');
  if (loaded.next === loaded.sets.length)
    throw new UsageError(`${loaded.file} has no more sets. Use "repeat", or "load FILE" to start again.`);
  return loaded.next++;
}

function runSet(session: ShellSession, index: number): Promise<void> {
  session.loaded!.last = index;
  // An `exit` in the file ends the file, not the session.
  return session.perform({ ...session.loaded!.sets[index]!.start(), isEnd: false });
}
