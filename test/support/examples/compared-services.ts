import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { PERFORMERS, type Performer } from '../../../src/app/run/performer.js';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import type { TrialHooks } from '../../../src/features/services/perform/sessions/trial-hooks.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';
import { testUnlessMissing } from '../external-programs.js';
import { probeNativeLink } from '../native-link.js';

/** Small services whose `config` selects a bug or a correct habit. */
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
export const WALLET = join(TESTDATA, 'compare/wallet/system.yaml');
export const MEMORY_WALLET = join(TESTDATA, 'compare/wallet/memory.yaml');
export const BIKES = join(TESTDATA, 'compare/bikes/system.yaml');
export const SHELF = join(TESTDATA, 'compare/shelf/system.yaml');
export const QUOTES = join(TESTDATA, 'compare/quotes/system.yaml');

/** Matches a suite that passed with restored stores. If a restore did nothing, fresh members would give the same verdict. */
export const PASSED_WITH_RESTORES = /^(?!.*fresh members).*All scenarios (that ran )?passed/;

export type ConformCase = [system: string, setting: string, only: string, code: number, text: RegExp];

export const payFrom = (client: string) => ({ client, at: 'n1', do: 'pay' });

/**
 * Lets the simulated commands of `work` start their members only once. They would start them again to confirm a finding, and to test
 * that they are deterministic, which doubles the cost of a small suite. This affects only commands that run in this process.
 */
export async function withoutRepetitions<Result>(work: () => Promise<Result>): Promise<Result> {
  const performers = PERFORMERS as Record<string, Performer>;
  performers.unrepeated = {
    name: 'unrepeated',
    appliesTo: ({ isSimulated }) => isSimulated,
    confirm: async ({ hooks }, performed) => {
      const { sessions }: TrialHooks = hooks;
      if (sessions) sessions.repeatFirstTraces = async () => undefined;
      return { ...performed, isConfirmed: true };
    },
  };
  try {
    return await work();
  } finally {
    delete performers.unrepeated;
  }
}

/** Returns what a test file needs to run services on one host, and cleans up after it. */
export function useServices(host: 'simulated' | 'real time', otherMissing?: string) {
  const out = mkdtempSync(join(tmpdir(), 'services-'));
  afterAll(discardPooledProcesses);
  afterAll(() => rmSync(out, { recursive: true, force: true }));
  const isSimulated = host === 'simulated';

  const testWith = (system: string) =>
    testUnlessMissing(
      isSimulated ? probeNativeLink() : undefined,
      findMissingServer(clusterOf(openSystemFile(system))!),
      otherMissing,
    );

  /** Returns the exit code, and the output on one line. A simulation is not repeated. */
  async function touchstone(...args: string[]): Promise<[number, string]> {
    const result = await withoutRepetitions(() => runCli([...args, ...(isSimulated ? ['--sim'] : []), '--out', out]));
    return [result.code, (result.out + result.err).replace(/\s+/g, ' ')];
  }

  const conform = (system: string, ...flags: string[]) =>
    touchstone('conform', system, '--verbose', ...(isSimulated ? ['--jobs', '1'] : []), ...flags);

  function runOnWallet(mode: string, fields: object, ...flags: string[]) {
    const file = join(out, 'scenario.yaml');
    writeFileSync(file, JSON.stringify({ system: WALLET, config: { mode }, ...fields }));
    return touchstone('run', file, ...flags);
  }

  function testCases(cases: readonly ConformCase[]): void {
    for (const [system, setting, only, code, text] of cases)
      testWith(system)(`${basename(dirname(system))} exits with ${code} for ${setting} in "${only}"`, async () => {
        expect(await conform(system, '--only', only, '--config', setting)).toEqual([code, expect.stringMatching(text)]);
      });
  }

  return { out, testWith, touchstone, conform, runOnWallet, testCases };
}
