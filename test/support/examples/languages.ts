import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { probeProgram, testUnlessMissing } from '../external-programs.js';

/** The languages of the example nodes. Their toolchains are optional locally but required in CI. */
export type ExampleLanguage = 'javascript' | 'python' | 'go';

const GO_EXAMPLE = join(PACKAGE_ROOT, 'examples/mutex-ledger/go');

/**
 * The path of the real interpreter. `python3` may be a launcher, such as pyenv's, which doubles a node's startup time.
 */
export const PYTHON =
  spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim() || 'python3';

const missingReasons = {
  javascript: undefined,
  python: probeProgram('python3 with nats-py', PACKAGE_ROOT, PYTHON, '-c', 'import nats'),
  /** Enough for a stdio node, and in the simulator, whose link replaces nats-py. */
  'python without nats-py': probeProgram('python3', PACKAGE_ROOT, PYTHON, '-c', ''),
  go: probeProgram('go and its modules', GO_EXAMPLE, 'go', 'mod', 'download'),
};

export function buildGoNode(folder = GO_EXAMPLE): void {
  execFileSync('go', ['build', '-o', 'mutex-ledger'], { cwd: folder });
}

/** Returns for each language why it is unavailable, or undefined. */
export function probeLanguages(...languages: (keyof typeof missingReasons)[]): (string | undefined)[] {
  return languages.map((language) => missingReasons[language]);
}

/** Returns a `test` function that skips the test if a language is unavailable, or fails it in CI. */
export function testWithLanguages(...languages: (keyof typeof missingReasons)[]) {
  return testUnlessMissing(...probeLanguages(...languages));
}
