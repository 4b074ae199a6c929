import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../external-programs.js';

interface CompiledStarter {
  language: string;
  buildTool: string;
  /** Arguments that are added to `conform`. They choose the host, and limit the cost. */
  conformFlags: string;
}

/** Cargo omits debug information, and Maven omits the optimizing compiler, which a short build does not need. */
const FAST_BUILD = { CARGO_PROFILE_DEV_DEBUG: 'false', MAVEN_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };

/** Runs the commands that `init` prints for mutex-ledger. Each test builds on the folder that the previous one left. */
export function testCompiledStarter(starter: CompiledStarter): void {
  const { language, buildTool, conformFlags } = starter;
  const folder = mkdtempSync(join(tmpdir(), `${language}-starter-`));
  afterAll(() => rmSync(folder, { recursive: true }));
  const testStarter = testUnlessMissing(probeProgram(buildTool, folder, buildTool, '--version'));
  const steps = { build: '', run: '', conform: '' };

  function runInFolder(command: string): { code: number | null; output: string } {
    // Other test files run at the same time.
    const env = { ...process.env, CARGO_BUILD_JOBS: '1', ...FAST_BUILD };
    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], { cwd: folder, env, encoding: 'utf8' });
    return { code: status, output: stdout + stderr };
  }

  function expectExit(command: string, code: number, text = ''): string {
    const result = runInFolder(command);
    expect(result).toEqual({ code, output: expect.stringContaining(text) });
    return result.output;
  }

  testStarter('builds, and passes its scenario', async () => {
    const program = [process.execPath, join(PACKAGE_ROOT, 'dist/src/cli/main.js')];
    const { out } = await runCli(['init', folder, '--language', language], { program });
    const findStep = (pattern: string) => new RegExp(`^  (${pattern}.*)`, 'm').exec(out)![1]!;
    steps.build = findStep(`${buildTool} `);
    steps.run = findStep('.* run scenario.yaml ');
    steps.conform = findStep('.* conform ');
    expectExit(steps.build, 0);
    expectExit(steps.run, 0, 'PASS');
  });

  testStarter(`conforms with ${conformFlags}`, async () => {
    const output = expectExit(`${steps.conform.replace(' --sim', '')} ${conformFlags} --jobs 1`, 0, 'passed');
    expect(output).not.toMatch(WARNING_ROW);
  });
}

/** A scenario that shows a broken `should`, which does not change the exit code. */
const WARNING_ROW = /^ *\d+ +warn/im;
