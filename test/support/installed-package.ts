import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry } from '../../src/support/package-root.js';
import { externalCommandsOf } from './docs/commands.js';
import { createShell, runCommands } from './docs/page-runner.js';

const projectShell = createShell('node_modules/.bin/touchstone');

/** Installs the release tarball into the empty project `home` before the tests of a file. Further projects go into `top`. */
export function useInstalledPackage() {
  const top = mkdtempSync(join(tmpdir(), 'package-'));
  const home = join(top, 'project');
  const shell = (command: string, cwd = home) => projectShell(command, cwd);
  beforeAll(async () => {
    mkdirSync(home);
    writeFileSync(join(home, 'package.json'), '{}');
    await shell(`node ${compiledEntry('tools/build/tarball.ts')} .`);
    await runCommands(externalCommandsOf('docs/setup.md'), home, shell);
  });
  afterAll(() => rmSync(top, { recursive: true }));
  return { top, home, shell };
}
