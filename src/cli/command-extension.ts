import type { Command } from 'commander';
import { UsageError } from '../app/usage-error.js';
import type { CliConsole } from './console.js';

/** The flags that a feature adds to a command of the core or of an earlier feature, and what they do. */
export interface CommandExtension<Flags = never> {
  /** The command and the main flag, such as `run --input`. */
  name: string;
  command: string;
  /** Uses `command.createOption`, so that the library, which also loads the row, need not load commander. */
  addFlags(command: Command): void;
  /** Whether one of its flags was given. It then runs in place of the command, and excludes other extensions. */
  applies(flags: Flags, args: readonly string[]): boolean;
  /** Returns the exit code. It should import its code here, because every start of the command loads the row. */
  run(args: readonly string[], flags: Flags, console: CliConsole): Promise<number>;
}

export const COMMAND_EXTENSIONS: Readonly<Record<string, CommandExtension>> = {};

/** Returns the exit code. */
export type CommandAction<Flags> = (
  args: readonly string[],
  flags: Flags,
  console: CliConsole,
) => number | Promise<number>;

/** Adds the flags of the command's extensions, and sets its action. `usual` runs unless one of them applies. `wrap` surrounds either. */
export function setExtensibleAction<Flags>(
  command: Command,
  console: CliConsole,
  finish: (code: number) => void,
  usual: CommandAction<Flags>,
  wrap: (command: Command, action: CommandAction<never>) => CommandAction<never> = (_, action) => action,
): void {
  const extensions = Object.values(COMMAND_EXTENSIONS).filter((one) => one.command === command.name());
  for (const extension of extensions) extension.addFlags(command);
  command.action(async () => {
    const args: string[] = command.processedArgs.flat().filter((arg) => arg !== undefined);
    const flags = command.opts() as never;
    const [chosen, other] = extensions.filter((one) => one.applies(flags, args));
    if (other !== undefined) throw new UsageError(`${other.name} cannot be combined with ${chosen.name}.`);
    finish(await wrap(command, chosen?.run ?? usual)(args, flags, console));
  });
}

/** The parser of a flag that may be given several times. */
export function collectFlagValues(value: string, previous: string[] = []): string[] {
  return [...previous, value];
}
