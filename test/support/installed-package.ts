import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry } from '../../src/support/package-root.js';

/** Installs the release tarball into the empty project `home` before the tests of a file. Further projects go into `top`. */
export function useInstalledPackage() {
  const top = mkdtempSync(join(tmpdir(), 'package-'));
  const home = join(top, 'project');
  const shell = (command: string, cwd = home) => runInShell(command, cwd);
  beforeAll(async () => {
    mkdirSync(home);
    writeFileSync(join(home, 'package.json'), '{}');
    await shell(`node ${compiledEntry('tools/build/tarball.ts')} .`);
    const { code, out, err } = await shell('npm install --prefer-offline --no-audit --no-fund ./touchstone-*.tgz');
    if (code !== 0) throw new Error(`the package cannot be installed:\n${out}${err}`);
  });
  afterAll(() => rmSync(top, { recursive: true }));
  return { top, home, shell };
}

function runInShell(command: string, cwd: string): Promise<{ code: number; out: string; err: string }> {
  // Keep the settings of the enclosing npm and Jest run out of the test project.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cache)$)|TOUCHSTONE(?!_PROGRESS$)|JEST|NODE_ENV|GITHUB)/.test(name),
    ),
  );
  // Call the binary directly, because npx is slow to start.
  const direct = command.replaceAll('npx touchstone', 'node_modules/.bin/touchstone');
  return new Promise((resolve) => {
    execFile(
      'bash',
      ['-c', direct],
      { cwd, env: { ...env, npm_config_prefer_offline: 'true', npm_config_audit: 'false' } },
      (error, out, err) => resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}
