import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatKindFindings, parseKindResult } from '../../../../bench/comparing/kinds/catalog.js';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

// Services on a real Redis or PostgreSQL that have broken a law of the comparison.

interface Case {
  /** Its folder in `testdata`. */
  name: string;
  title: string;
  /** For a bug, the pair whose race must fail, and the data that the finding must name. A service without one must pass. */
  bug?: { race: string; data: string };
}

const CASES: Case[] = [
  {
    name: 'wrong-refund',
    title: 'a refund of the only charge is found',
    bug: { race: 'checkout + checkout', data: '/refunds' },
  },
  {
    name: 'large-balance',
    title: 'a lost update of eight digits is found',
    bug: { race: 'deposit + withdraw', data: 'balance' },
  },
  {
    name: 'metered-read',
    title: 'a lost top-up is found although a read spends credits',
    bug: { race: 'top-up + top-up', data: 'credits' },
  },
  {
    name: 'wrong-thread',
    title: 'a wrong reference in the JSON items of a list is found',
    bug: { race: 'open + open', data: 'messages' },
  },
  { name: 'incr-ids', title: 'a crash may skip an ID from INCR' },
  { name: 'letter-ids', title: 'a random ID may have no digit' },
];

const out = mkdtempSync(join(tmpdir(), 'comparison-laws-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(out, { recursive: true, force: true }));

for (const { name, title, bug } of CASES) {
  const system = join(PACKAGE_ROOT, 'test/features/services/comparison-laws/testdata', name, 'system.yaml');
  const testIfInstalled = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(system))!));

  testIfInstalled(`${name}: ${title}`, async () => {
    const only = bug ? ['--only', bug.race] : [];
    const output = await runCli([
      'conform',
      system,
      '--verbose',
      ...only,
      '--sim',
      '--jobs',
      '1',
      '--json',
      '--out',
      out,
    ]);
    const result = parseKindResult(output.code, output.out);
    const isRight = bug ? output.code === 1 && JSON.stringify(result.findings).includes(bug.data) : output.code === 0;
    if (!isRight)
      throw new Error(`exit code ${output.code}, ${formatKindFindings(result) || 'no finding'}\n${output.err}`);
  });
}
