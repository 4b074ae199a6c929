import type { Command } from 'commander';
import { loadCheckers } from '../../app/checker-files.js';
import { UsageError } from '../../app/usage-error.js';
import type { CheckOverrides } from '../../run/check-run.js';

/** Flags by which a user says what a run has to show, whatever its scenario expects. */
export interface RequirementFlags {
  blackBox?: boolean;
  minOk?: string;
  checker?: readonly string[];
}

export function addRequirementFlags(command: Command): Command {
  return command
    .option('--black-box', "take on trust what only the nodes' own events could show")
    .option('--min-ok <share>', 'the least share of operations that have to succeed, such as 0.9 or 90%');
}

/** For who runs something: what it is judged by besides the checks of its scenario. */
export function addExtraCheckerFlag(command: Command): Command {
  const collect = (word: string, before: string[] = []): string[] => [...before, word];
  return command.option(
    '--checker <name>',
    'judge by this checker, too; one of your own is named by its file',
    collect,
  );
}

/** Somebody's own checkers are read from their files. Throws UsageError. */
export async function parseRequirementFlags({
  blackBox,
  minOk,
  checker = [],
}: RequirementFlags): Promise<CheckOverrides> {
  const fraction = minOk === undefined ? undefined : parseFraction(minOk);
  return { blackBox, minOk: fraction, checkers: await loadCheckers(checker) };
}

/** The same as words of a command line. */
export function formatRequirementFlags({ blackBox, minOk }: RequirementFlags): string[] {
  return [...(blackBox === true ? ['--black-box'] : []), ...(minOk === undefined ? [] : ['--min-ok', minOk])];
}

function parseFraction(text: string): number {
  const [, digits, percent] = /^(\d+(?:\.\d+)?|\.\d+)(%?)$/.exec(text.trim()) ?? [];
  const fraction = Number(digits) / (percent === '%' ? 100 : 1);
  if (fraction >= 0 && fraction <= 1) return fraction;
  throw new UsageError(
    `--min-ok ${text} is no share: it takes a number from 0 to 1, or a percentage, such as 0.9 or 90%.`,
  );
}
