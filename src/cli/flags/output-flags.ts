import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Command } from 'commander';
import { ensureOutputFile, type OutputKind } from '../../app/reports/output-kinds.js';
import { UsageError } from '../../app/usage-error.js';
import { isStream } from '../../support/files/replace-file.js';

/** The flags that name a file to write, in whichever command has them. */
export const OUTPUT_FLAGS: Readonly<Record<string, OutputKind>> = {
  '--junit': 'junit',
  '--csv': 'csv',
  '--markdown': 'markdown',
  '--html': 'html',
  '-o': 'html',
  '--badge': 'badge',
  '--certificate': 'certificate',
  '--pcap': 'pcap',
  '--save-scenario': 'benchmark',
};

/**
 * Throws UsageError unless each output of a parsed command has a file of its own, which can be written without destroying
 * anything.
 */
export function guardOutputFlags(command: Command): void {
  const given = command.options.flatMap((option) =>
    [command.getOptionValue(option.attributeName())]
      .flat()
      .filter((value) => typeof value === 'string')
      .map((file) => ({ flag: option.long ?? option.short!, file })),
  );
  const outputs = given.filter(({ flag }) => flag in OUTPUT_FLAGS);
  // Any other word that names a file may be an input.
  const inputs = [...command.args, ...given.filter((word) => !outputs.includes(word)).map(({ file }) => file)];
  const flagByFile = new Map<string, string>();
  for (const { flag, file } of outputs) {
    const identity = identifyFile(file);
    if (identity !== undefined && inputs.some((input) => identifyFile(input) === identity))
      throw new UsageError(
        `${flag} would overwrite ${file}, which this command reads. Give it the name of a new file.`,
      );
    ensureOutputFile(flag, file, OUTPUT_FLAGS[flag]!);
    // A device such as /dev/stdout can take several reports.
    if (isStream(file)) continue;
    const key = identity ?? join(realpathSync(dirname(file)), basename(file));
    const other = flagByFile.get(key);
    if (other !== undefined && OUTPUT_FLAGS[other] !== OUTPUT_FLAGS[flag])
      throw new UsageError(`${other} and ${flag} both name ${file}. Give each report its own file.`);
    flagByFile.set(key, flag);
  }
}

/** Returns a text that is the same for all names of a regular file, or undefined if the word names none. */
function identifyFile(word: string): string | undefined {
  try {
    const stats = statSync(word, { bigint: true });
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    return undefined;
  }
}
