import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { type CliProcess, startCliProcess } from '../../../support/cli/cli-process.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

/**
 * The folders of testdata/ have the same shop in several stacks, each with its default settings and no waiver. An order takes an
 * item from the stock, and a background job awards its points. The shop is correct, unless SHOP_BUG selects a bug.
 */
export interface Stack {
  /** The folder in testdata/. */
  name: string;
  /** Commands that succeed if the stack's tools are installed, such as `go version`. */
  probes: readonly string[];
  /** A shell command that installs the packages into a copy of the folder, and builds the shop there. */
  install?: string;
  /** A subfolder with a smaller correct service, which uses the same packages. */
  smallService?: string;
  /** `race` saves the stock without a lock, and `job` loses or repeats a job. */
  bugs: Record<'race' | 'job', Bug>;
}

interface Bug {
  /** The scenarios that show it, for `--only`. */
  only: string;
  /** Matches the report, whose lines are joined by spaces. It must name the wrong data. */
  finding: RegExp;
}

// A run in real time mostly waits, for several minutes, so those runs and their scenarios overlap. Other test files need the second core.
const HOSTS = [
  { host: 'in simulation', flags: ['--sim', '--jobs', '1'], probeHost: probeNativeLink, isConcurrent: false },
  { host: 'in real time', flags: [], probeHost: () => undefined, isConcurrent: true },
] as const;
const TIMEOUT_MS = 25 * 60_000;

/** Tests that the correct shop passes, and that each bug is found, on both hosts unless one is named. */
export function testStack(
  { name, probes, install, smallService, bugs }: Stack,
  onlyHost?: (typeof HOSTS)[number]['host'],
): void {
  const source = join(PACKAGE_ROOT, 'test/features/services/stacks/testdata', name);
  const scratch = mkdtempSync(join(tmpdir(), `${name}-`));
  const shop = join(scratch, 'shop');
  const runs: CliProcess[] = [];
  afterAll(async () => {
    // After SIGKILL, a server that has left its process group would keep running, as php-fpm does.
    for (const { child } of runs) child.kill('SIGTERM');
    await Promise.all(runs.map(({ ended }) => ended));
    rmSync(scratch, { recursive: true, force: true });
  });
  const missing = [
    findMissingServer(clusterOf(openSystemFile(join(source, 'system.yaml')))!),
    ...probes.map((probe) => probeProgram(probe.split(' ')[0]!, scratch, 'sh', '-c', probe)),
  ];

  let isInstalled = false;
  function installOnce(): void {
    if (isInstalled) return;
    cpSync(source, shop, { recursive: true });
    const { status, stdout, stderr } = spawnSync('sh', ['-ec', install ?? ''], { cwd: shop, encoding: 'utf8' });
    if (status !== 0) throw new Error(`cannot install ${name}:\n${stdout}${stderr}`);
    isInstalled = true;
  }

  async function conform(env: Record<string, string>, flags: readonly string[], folder = '.') {
    installOnce();
    const args = [
      'conform',
      join(folder, 'system.yaml'),
      '--verbose',
      ...flags,
      '--out',
      mkdtempSync(join(scratch, 'runs-')),
    ];
    const run = startCliProcess(args, { cwd: shop, env });
    runs.push(run);
    const { code, out, err } = await run.ended;
    return { code, report: (out + err).replace(/\s+/g, ' ') };
  }

  for (const { host, flags, probeHost, isConcurrent } of HOSTS) {
    if (onlyHost !== undefined && host !== onlyHost) continue;
    const testShop = (title: string, body: () => Promise<void>) =>
      testUnlessMissing(...missing, probeHost())(title, body, { isConcurrent, timeoutMs: TIMEOUT_MS });

    testShop(`the correct shop passes ${host}`, async () => {
      const report = expect.stringMatching(/Ran (\d+) of \1 scenarios .* \1 passed/);
      expect(await conform({}, flags)).toEqual({ code: 0, report });
    });

    if (smallService !== undefined && host === 'in simulation')
      testShop(`${smallService} passes ${host}`, async () => {
        const report = expect.stringContaining('All scenarios passed');
        expect(await conform({}, flags, smallService)).toEqual({ code: 0, report });
      });

    for (const [bug, { only, finding }] of Object.entries(bugs))
      testShop(`the bug "${bug}" is found ${host}`, async () => {
        const report = expect.stringMatching(finding);
        expect(await conform({ SHOP_BUG: bug }, [...flags, '--only', only, '--fail-fast'])).toEqual({
          code: 1,
          report,
        });
      });
  }
}
