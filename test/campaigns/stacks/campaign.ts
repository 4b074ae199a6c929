import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { startCliProcess } from '../../support/cli/cli-process.js';
import { probeProgram } from '../../support/external-programs.js';
import type { Campaign } from '../campaign.js';
import { requireAllPass, tallyProblems } from '../require-all-pass.js';
import { inTempDir } from '../temp-dir.js';
import { SCENARIOS_OF_BUGS, STACKS, type Stack } from './catalog.js';

/** One run of `conform` on a copy of a folder of testdata/. */
interface StackCase extends Pick<Stack, 'probes' | 'install'> {
  folder: string;
  args: string[];
  env?: Record<string, string>;
  code: number;
  report: RegExp;
}

const SIMULATED = ['--sim', '--jobs', '1'];
const HOSTS = { 'in simulation': SIMULATED, 'in real time': [] };

function* listCases(): Generator<[string, StackCase]> {
  for (const [folder, stack] of Object.entries(STACKS)) {
    const shop = { ...stack, folder };
    for (const [host, flags] of Object.entries(HOSTS)) {
      const args = ['system.yaml', ...flags];
      yield [`${folder} ${host}`, { ...shop, args, code: 0, report: /Ran (\d+) of \1 scenarios .* \1 passed/ }];
      for (const bug of ['race', 'job'] as const) {
        const narrowed = [...args, '--only', SCENARIOS_OF_BUGS[bug], '--fail-fast'];
        const failure = { args: narrowed, env: { SHOP_BUG: bug }, code: 1, report: stack.findings[bug] };
        yield [`${folder} with the bug "${bug}" ${host}`, { ...shop, ...failure }];
      }
    }
    if (stack.smallService === undefined) continue;
    const args = [join(stack.smallService, 'system.yaml'), ...SIMULATED];
    yield [`${folder}/${stack.smallService} in simulation`, { ...shop, args, code: 0, report: /All scenarios passed/ }];
  }
  // PHP's built-in server has a time limit by default.
  const dryRun = { args: ['system.yaml', '--dry-run', ...SIMULATED], code: 0, report: /INSERT visits/ };
  yield ['php-default in simulation', { folder: 'php-default', probes: ['php --ri pgsql'], ...dryRun }];
}

const CASES = new Map(listCases());

export const stacksCampaign: Campaign = {
  description: 'a shop in each stack passes on both hosts, and fails with a race or with a lost or repeated job',
  seeds: 1,
  shortCase: { name: 'php-default in simulation', seeds: 1 },
  cases: () => [...CASES.keys()],
  runSeed: (name) => async (seed) => tallyProblems(seed, 1, await inTempDir((copy) => tryCase(CASES.get(name)!, copy))),
  findProblems: requireAllPass,
};

/** Returns what went wrong. */
async function tryCase(
  { folder, probes, install, args, env, code, report }: StackCase,
  cwd: string,
): Promise<string[]> {
  const missing = probes.flatMap((probe) => probeProgram(probe.split(' ')[0]!, cwd, 'sh', '-c', probe) ?? []);
  if (missing.length > 0) return [`${missing.join('; ')}. Run .ci/install FOLDER --campaigns.`];
  cpSync(join(PACKAGE_ROOT, 'test/campaigns/stacks/testdata', folder), cwd, { recursive: true });
  const installed = spawnSync('sh', ['-ec', install ?? ''], { cwd, encoding: 'utf8' });
  if (installed.status !== 0) return [`cannot install ${folder}:\n${installed.stdout}${installed.stderr}`];

  const ended = await inTempDir(
    (out) => startCliProcess(['conform', ...args, '--verbose', '--out', out], { cwd, env }).ended,
  );
  const printed = ended.out + ended.err;
  if (ended.code === code && report.test(printed.replace(/\s+/g, ' '))) return [];
  return [`expected exit code ${code} and ${report}, but got ${ended.code} and:\n${printed}`];
}
