import { locateExecutable } from '../../../support/processes/executable-check.js';
import { mapStackTrace, openRunnerCompiler, runnerFormatOf } from '../../../support/typescript/compiler.js';
import { parseRunnerCommand, type TypeScriptRunner } from '../../../support/typescript/runner-command.js';
import { isTypeScriptFile } from '../../../support/typescript/user-modules.js';

/** How to start a program without the tsx or ts-node that its command names. */
export interface TypeScriptLaunch {
  command: string[];
  runner: TypeScriptRunner;
}

export function findTypeScriptLaunch(command: readonly string[]): TypeScriptLaunch | undefined {
  const parsed = parseRunnerCommand(command, locateExecutable);
  return parsed && { command: [parsed.node, ...parsed.nodeFlags, ...parsed.args], runner: parsed.runner };
}

/** Node.js prints the stack of a hung program from native code, where the link cannot apply source maps. */
export function mapHungStack(output: string, { runner }: TypeScriptLaunch): string {
  try {
    const { compile } = openRunnerCompiler(runner);
    return mapStackTrace(output, (file) => (isTypeScriptFile(file) ? compile(file, runnerFormatOf(file)) : undefined));
  } catch {
    // The functions' names are still useful.
    return output;
  }
}
