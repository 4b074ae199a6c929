import { createSeedTally, type SeedTally } from '../../src/engine/explore/tally.js';
import { crossClusterNode } from '../support/paxos/cross-cluster-node.js';
import { CROSS_CLUSTER_BUGS, SINGLE_CLUSTER_BUGS } from '../support/paxos/planted-bugs.js';
import { contactServerNode, singleClusterNode } from '../support/paxos/single-cluster-node.js';
import { type PaxosTrialOutcome, runPaxosTrial } from '../support/paxos/trial.js';
import type { Campaign } from './campaign.js';

const CORRECT_CASES: Readonly<Record<string, (seed: number) => PaxosTrialOutcome>> = {
  'three nodes': (seed) => runPaxosTrial({ seed, program: singleClusterNode }),
  'two clusters': (seed) => runPaxosTrial({ seed, clusters: 2, program: crossClusterNode }),
  'contact servers': (seed) => runPaxosTrial({ seed, program: contactServerNode }),
  'five nodes': (seed) => runPaxosTrial({ seed, size: 5, program: singleClusterNode }),
};
const BUGGY_CASES: Readonly<Record<string, (seed: number) => PaxosTrialOutcome>> = Object.fromEntries([
  ...Object.entries(SINGLE_CLUSTER_BUGS).map(([name, program]) => [
    name,
    (seed: number) => runPaxosTrial({ seed, program }),
  ]),
  ...Object.entries(CROSS_CLUSTER_BUGS).map(([name, program]) => [
    name,
    (seed: number) => runPaxosTrial({ seed, clusters: 2, program }),
  ]),
]);
/** Each planted bug must be found within this many seeds. */
const MAX_SEEDS_TO_FIND = 200;

/**
 * Tests the Paxos log of paxos-bank and shard-bank under all faults, and checks that the same runs expose planted bugs.
 */
export const consensusCampaign: Campaign = {
  description: `the replicated log never loses an acknowledged entry, and planted bugs are found within ${MAX_SEEDS_TO_FIND} seeds`,
  seeds: 5000,
  minSeeds: MAX_SEEDS_TO_FIND,
  cases: () => [...Object.keys(CORRECT_CASES), ...Object.keys(BUGGY_CASES)],
  runSeed: (name) => (seed) => tallyOf(seed, (CORRECT_CASES[name] ?? BUGGY_CASES[name]!)(seed)),
  isDone: (name, { rules, runs }) =>
    !Object.hasOwn(CORRECT_CASES, name) && (Object.keys(rules).length > 0 || runs >= MAX_SEEDS_TO_FIND),
  findProblems(name, { rules, runs }) {
    const found = Object.values(rules);
    if (Object.hasOwn(CORRECT_CASES, name))
      return found.map(({ seeds, summary }) => `${name}: seed ${seeds[0]}: ${summary}`);
    return found.length > 0 ? [] : [`the planted bug "${name}" was not found in ${runs} seeds`];
  },
};

function tallyOf(seed: number, { problems, counts }: PaxosTrialOutcome): SeedTally {
  const tally = { ...createSeedTally(), runs: 1, counts };
  for (const problem of problems) {
    const rule = `consensus/${problem.split(':', 1)[0]!.replaceAll(' ', '-')}`;
    tally.rules[rule] = { runs: 1, seeds: [seed], summary: problem };
  }
  if (problems.length === 0) tally.pass = 1;
  else tally.firstNonPass = { seed, because: problems[0]! };
  return tally;
}
