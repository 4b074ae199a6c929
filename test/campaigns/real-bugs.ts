import { existsSync } from 'node:fs';
import { REAL_BUGS } from '../../bench/real-bugs/catalog.js';
import { failureFileOf } from '../../bench/real-bugs/replay.js';
import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { externalCommandsOf } from '../support/docs/commands.js';
import { checkoutShell } from '../support/docs/page-runner.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

const SEARCH = 'the search of the guide';

/** Returns a case's command from the guide, and what it must print. What a search finds depends on the machine. */
function planCase(name: string): { line: string; expected: string } {
  const [search, replay] = externalCommandsOf('docs/real-bugs.md');
  if (name === SEARCH) return { line: `${search.line} --minutes 1 --release affected`, expected: 'CPU s' };
  return { line: replay.line.replace(/--only \S+/, `--only ${name}`), expected: 'fails again' };
}

export const realBugsCampaign: Campaign = {
  description: 'the stored scenario of each published bug fails on the affected release, and passes on the fixed one',
  seeds: 1,
  seedsFor: () => 1,
  shortCase: { name: 'pysyncobj/201', seeds: 1 },
  // Several bugs share the folder of a release.
  defaultJobs: 1,
  cases: () => [...REAL_BUGS.filter((bug) => existsSync(failureFileOf(bug))).map(({ id }) => id), SEARCH],
  runSeed: (name) => async (seed) => {
    const { line, expected } = planCase(name);
    // The checkout is built already.
    const command = line.replace('npm run bench --', `node '${compiledEntry('bench/main.ts')}'`);
    const { code, out, err } = await checkoutShell(command, PACKAGE_ROOT);
    const tally = { ...createSeedTally(), runs: 1 };
    if (code === 0 && out.includes(expected)) return { ...tally, pass: 1 };
    return { ...tally, firstNonPass: { seed, because: `exit code ${code}\n${out}${err}` } };
  },
  findProblems: requireAllPass,
};
