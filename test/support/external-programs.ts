import { spawnSync } from 'node:child_process';

/** Runs a command that needs a toolchain. Returns why the toolchain is unavailable, or undefined if it works. */
export function probeProgram(what: string, cwd: string, program: string, ...args: string[]): string | undefined {
  const { error, status, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  if (status === 0) return undefined;
  return `needs ${what}: ${error?.message ?? stderr.trim().split('\n').at(-1)}`;
}

/** Returns a `test` function that skips the test if `probeProgram` gave a reason, or fails it in CI. */
export function testUnlessMissing(...missing: (string | undefined)[]) {
  const reasons = missing.flatMap((reason) => reason ?? []).join('; ');
  return (name: string, body: () => Promise<void>, { isConcurrent = false, timeoutMs = 120_000 } = {}): void => {
    if (reasons === '') (isConcurrent ? test.concurrent : test)(name, body, timeoutMs);
    else if (process.env.CI !== 'true') test.skip(`${name} (${reasons})`, () => {});
    else {
      test(name, () => {
        throw new Error(reasons);
      });
    }
  };
}
