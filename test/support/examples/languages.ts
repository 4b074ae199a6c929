import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** Languages that example nodes are written in. They may be missing here, but not in CI. */
export type ExampleLanguage = keyof typeof missingReasons;

const GO_EXAMPLE = join(PACKAGE_ROOT, 'examples/mutex-ledger/go');

/**
 * The interpreter itself: `python3` may be a launcher, as pyenv has one, which takes as long to start as a node does.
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

/** Why something cannot be had here, if so: the last words of a command that needs it. */
function probe(what: string, cwd: string, program: string, ...args: string[]): string | undefined {
  const { error, status, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  if (status === 0) return undefined;
  return `needs ${what}: ${error?.message ?? stderr.trim().split('\n').at(-1)}`;
}

/** A test that is skipped, with the reason, where a language is missing; in CI it fails. */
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
