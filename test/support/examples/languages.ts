import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** The languages of the example nodes. Their toolchains are optional locally but required in CI. */
export type ExampleLanguage = keyof typeof missingReasons;

const GO_EXAMPLE = join(PACKAGE_ROOT, 'examples/mutex-ledger/go');

/**
 * The path of the real interpreter. `python3` may be a launcher, such as pyenv's, which doubles a node's startup time.
 */
export const PYTHON =
  spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim() || 'python3';

const missingReasons = {
  javascript: undefined,
  python: probe('python3 with nats-py', PACKAGE_ROOT, PYTHON, '-c', 'import nats'),
  go: probe('go and its modules', GO_EXAMPLE, 'go', 'mod', 'download'),
};

export function buildGoNode(folder = GO_EXAMPLE): void {
  execFileSync('go', ['build', '-o', 'mutex-ledger'], { cwd: folder });
}

/** Runs a command that needs a toolchain. Returns why the toolchain is unavailable, or undefined if it works. */
function probe(what: string, cwd: string, program: string, ...args: string[]): string | undefined {
  const { error, status, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  if (status === 0) return undefined;
  return `needs ${what}: ${error?.message ?? stderr.trim().split('\n').at(-1)}`;
}

/** Returns a `test` function that skips the test if a language is unavailable, or fails it in CI. */
export function testWithLanguages(...languages: ExampleLanguage[]) {
  const reasons = languages.flatMap((language) => missingReasons[language] ?? []).join('; ');
  return (name: string, body: () => Promise<void>): void => {
    if (reasons === '') test(name, body, 120_000);
    else if (process.env.CI !== 'true') test.skip(`${name} (${reasons})`, () => {});
    else {
      test(name, () => {
        throw new Error(reasons);
      });
    }
  };
}
