import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { externalCommandsOf } from '../support/docs/commands.js';
import { checkoutShell } from '../support/docs/page-runner.js';
import type { Campaign } from './campaign.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';

/** The stored scenarios of these bugs do not depend on exact timing, so they fail on any processor. */
const REPLAYS = ['pysyncobj/201', 'etcd/14370'];
const SEARCH = 'the search of the guide';

/** What a search finds depends on the machine. If it misses the bug, some of its runs must have passed. */
const SEARCH_REPORT = / [1-9]\d* seeds +\d+ CPU s {2}(seed \d+: |not found\n +passed [1-9])/;

/** Returns a case's command from the guide, and what it must print. */
function planCase(name: string): { line: string; expected: RegExp } {
  const [search, replay] = externalCommandsOf('docs/real-bugs.md');
  if (name === SEARCH) return { line: `${search.line} --minutes 1`, expected: SEARCH_REPORT };
  return { line: replay.line.replace(/--only \S+/, `--only ${name}`), expected: /fails again/ };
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
    return tallyProblems(seed, 1, code === 0 && expected.test(out) ? [] : [`exit code ${code}\n${out}${err}`]);
  },
  findProblems: requireAllPass,
};
