import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FINDING_FOLDER, protocolCommand } from '../../bench/finding/protocols.js';
import { EXIT } from '../../src/app/exit-code.js';
import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { runCli } from '../support/cli/run-cli.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

const WITNESSES = join(FINDING_FOLDER, 'witnesses');

/** A case is named PROTOCOL/BUG. Its scenario has a seed of its own, so it runs once. */
export const bugWitnessesCampaign: Campaign = {
  description: 'each witness in bench/finding fails with its bug and passes without it',
  seeds: 1,
  shortCase: { name: 'flush/never-resends', seeds: 1 },
  cases: () =>
    readdirSync(WITNESSES).flatMap((protocol) =>
      readdirSync(join(WITNESSES, protocol)).map((file) => `${protocol}/${basename(file, '.yaml')}`),
    ),
  async runRange(name, seed) {
    const withBug = await runWitness(name, '--bug', basename(name));
    const without = await runWitness(name);
    const tally = { ...createSeedTally(), runs: 1 };
    if (withBug === EXIT.notAsExpected && without === EXIT.asExpected) return { ...tally, pass: 1 };
    const because = `the exit code is ${withBug} with the bug and ${without} without it`;
    return { ...tally, firstNonPass: { seed, because } };
  },
  findProblems: requireAllPass,
};

function runWitness(name: string, ...flags: string[]): Promise<number> {
  const node = protocolCommand(dirname(name), ...flags).map((word) => `"${word}"`);
  const args = ['run', join(WITNESSES, `${name}.yaml`), '--node', node.join(' '), '--transport', 'stdio'];
  return inTempDir(async (out) => (await runCli([...args, '--out', out])).code);
}
