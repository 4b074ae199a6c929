import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../external-programs.js';
import { replaceInFile } from './copy-example.js';

interface Edit {
  text: string;
  replacement: string;
}

interface CompiledStarter {
  language: string;
  buildTool: string;
  /** Arguments that are added to each `conform`, to limit its cost. */
  realTimeScope: string;
  simulatedScope: string;
  /** The node's main file, in which the edits are made. */
  file: string;
  /** Makes the node ignore the clocks of other nodes. */
  clockBug: Edit;
  /** Makes a timer fail with the text "planted failure". */
  failingTimer: Edit;
}

/** Cargo omits debug information, and Maven omits the optimizing compiler, which a short build does not need. */
const FAST_BUILD = { CARGO_PROFILE_DEV_DEBUG: 'false', MAVEN_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };

/** Runs the commands that `init` prints for mutex-ledger. Each test builds on the folder that the previous one left. */
export function testCompiledStarter(starter: CompiledStarter): void {
  const { language, buildTool } = starter;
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

  function rebuildWith({ text, replacement }: Edit): void {
    replaceInFile(join(folder, starter.file), text, replacement);
    expectExit(steps.build, 0);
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

  testStarter('conforms in real time', async () => {
    const output = expectExit(`${steps.conform.replace(' --sim', '')} ${starter.realTimeScope} --jobs 1`, 0, 'passed');
    expect(output).not.toMatch(WARNING_ROW);
  });

  testStarter('conforms in the native simulator', async () => {
    const output = expectExit(`${steps.conform} ${starter.simulatedScope} --seeds 1 --jobs 1`, 0, 'in simulation');
    expect(output).not.toMatch(WARNING_ROW);
  });

  testStarter('fails if it ignores the clocks of other nodes', async () => {
    rebuildWith(starter.clockBug);
    expectExit(`${steps.conform} --first 1 --seeds 1 --no-shrink`, 1, 'lamport-clock/receive');
  });

  testStarter('exits if a timer fails, and the error is reported', async () => {
    rebuildWith(starter.failingTimer);
    expect(expectExit(steps.run, 1, 'protocol/died')).toContain('planted failure');
  });
}

/** A scenario that shows a broken `should`, which does not change the exit code. */
const WARNING_ROW = /^ *\d+ +warn/im;
