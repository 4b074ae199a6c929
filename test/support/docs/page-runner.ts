import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'expect';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from './code-blocks.js';
import type { Command } from './commands.js';

const INSTALLED_COMMAND = 'node_modules/.bin/touchstone';

export type Shell = (command: string, cwd: string) => Promise<{ code: number; out: string; err: string }>;

/**
 * Creates the folder in which a page's commands run. It looks like a checkout, and has the two files that the guides
 * assume: `my_node.py` is the Python example of mutex-ledger, and `my-scenario.yaml` is the page's first scenario.
 */
export function createPageFolder(parent: string, page: string): string {
  const folder = join(parent, page.replaceAll('/', '-'));
  mkdirSync(folder);
  for (const part of ['specs', 'scenarios', 'examples', 'node_modules'])
    symlinkSync(join(PACKAGE_ROOT, part), join(folder, part));
  copyFileSync(join(PACKAGE_ROOT, 'examples/mutex-ledger/python/node.py'), join(folder, 'my_node.py'));
  copyFileSync(join(PACKAGE_ROOT, 'examples/link.py'), join(folder, 'link.py'));
  const scenario = parseCodeBlocks(readRepositoryFile(page)).find(({ info }) => /^yaml( undecided)?$/.test(info));
  if (scenario !== undefined) writeFileSync(join(folder, 'my-scenario.yaml'), scenario.text);
  return folder;
}

/** Returns a shell in which `npx touchstone` stands for the given command, because npx is slow to start. */
export function createShell(touchstone: string): Shell {
  return (command, cwd) => {
    // Keep the settings of the enclosing npm and Jest run out of the command.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cache)$)|TOUCHSTONE(?!_PROGRESS$)|JEST|NODE_ENV|GITHUB)/.test(name),
    );
    const env = { ...Object.fromEntries(inherited), npm_config_prefer_offline: 'true', npm_config_audit: 'false' };
    return new Promise((resolve) => {
      execFile('bash', ['-c', command.replaceAll('npx touchstone', touchstone)], { cwd, env }, (error, out, err) =>
        resolve({ code: error === null ? 0 : Number(error.code), out, err }),
      );
    });
  };
}

export const checkoutShell = createShell(`node '${compiledEntry('src/cli/main.ts')}'`);

/** A shell for a reader who starts in a checkout, and goes on in a project that has its own copy of the package. */
export const readerShell: Shell = (command, cwd) =>
  (existsSync(join(cwd, INSTALLED_COMMAND)) ? createShell(INSTALLED_COMMAND) : checkoutShell)(command, cwd);

/** Runs the commands in turn as a reader would, and returns the folder in which the last `cd` has left them. */
export async function runCommands(commands: readonly Command[], start: string, shell = checkoutShell): Promise<string> {
  expect(commands).not.toEqual([]);
  let folder = start;
  for (const command of commands) {
    if (command.line.startsWith('cd ')) folder = join(folder, command.line.slice('cd '.length));
    else expectResult(command, await shell(command.line, folder));
  }
  return folder;
}

export function expectResult(command: Command, { code, out, err }: Awaited<ReturnType<Shell>>): void {
  if (code !== command.code) throw new Error(`${command.line} exited with code ${code}:\n${out}${err}`);
  for (const excerpt of command.excerpts) expect(collapseSpace(out)).toContain(collapseSpace(excerpt));
  // The numbers of rows and connections depend on the servers' versions.
  const maskNumbers = (text: string) => collapseSpace(text).replace(/\d+/g, 'N');
  for (const part of command.abridged) expect(maskNumbers(out)).toContain(maskNumbers(part));
}

function collapseSpace(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
