import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { externalCommandsOf } from '../support/docs/commands.js';
import { checkoutShell } from '../support/docs/page-runner.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

/** The stored scenarios of these bugs do not depend on exact timing, so they fail on any processor. */
const REPLAYS = ['pysyncobj/201', 'etcd/14370'];
const SEARCH = 'the search of the guide';

/** Returns a case's command from the guide, and what it must print. What a search finds depends on the machine. */
function planCase(name: string): { line: string; expected: string } {
  const [search, replay] = externalCommandsOf('docs/real-bugs.md');
  if (name === SEARCH) return { line: `${search.line} --minutes 1`, expected: 'CPU s' };
  return { line: replay.line.replace(/--only \S+/, `--only ${name}`), expected: 'fails again' };
}

export const realBugsCampaign: Campaign = {
  description: 'the commands of the guide search a real release, and replay the stored scenarios of published bugs',
  seeds: 1,
  seedsFor: () => 1,
  shortCase: { name: 'pysyncobj/201', seeds: 1 },
  // The search and a replay share the folder of a release.
  defaultJobs: 1,
  cases: () => [...REPLAYS, SEARCH],
  runSeed: (name) => async (seed) => {
    const { line, expected } = planCase(name);
    // The checkout is built already.
    const command = line.replace('npm run bench --', `node '${compiledEntry('bench/main.ts')}'`);
    const { code, out, err } = await checkoutShell(`${command} --release affected`, PACKAGE_ROOT);
    const tally = { ...createSeedTally(), runs: 1 };
    if (code === 0 && out.includes(expected)) return { ...tally, pass: 1 };
    return { ...tally, firstNonPass: { seed, because: `exit code ${code}\n${out}${err}` } };
  },
  findProblems: requireAllPass,
};
