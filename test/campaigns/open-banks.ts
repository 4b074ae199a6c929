import type { BankConfig } from '../../src/banks/bank/config.js';
import { program as raftBank } from '../../src/banks/bank/node.js';
import type { NodeProgram } from '../../src/hosts/node-api/program.js';
import { withSeed } from '../../src/scenario/overrides.js';
import { createPrimaryBank, gossipBank, withReplies } from '../support/open-bank/programs.js';
import { bankScenario, ROUGH_BANK_RUN } from '../support/open-bank/run-bank.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

interface BankCase {
  program: NodeProgram<BankConfig>;
  consistency?: string;
  /** Whether the evidence leaves nothing to a search, so that no run may be unknown. */
  isDecided?: true;
}

const CASES: Record<string, BankCase> = {
  'single-server': { program: createPrimaryBank() },
  'single-server/positions': { program: createPrimaryBank({ evidence: 'positions' }), isDecided: true },
  'single-server/journal': { program: createPrimaryBank({ evidence: 'journal' }), isDecided: true },
  'single-server/versions': { program: createPrimaryBank({ evidence: 'versions' }) },
  'primary-backup': { program: createPrimaryBank({ backups: 'redirect' }) },
  'primary-backup/positions': {
    program: createPrimaryBank({ backups: 'redirect', evidence: 'positions' }),
    isDecided: true,
  },
  raft: {
    program: Object.assign(
      withReplies(raftBank, (reply) => ({ ...reply, position: undefined })),
      { features: [] },
    ),
  },
  'raft/journal': { program: raftBank, isDecided: true },
  'read-replicas/serializable': { program: createPrimaryBank({ backups: 'stale' }), consistency: 'serializable' },
  'read-replicas/sequential': { program: createPrimaryBank({ backups: 'session' }), consistency: 'sequential' },
  'gossip/read-your-writes': { program: gossipBank, consistency: 'read-your-writes' },
  'gossip/eventual': { program: gossipBank, consistency: 'eventual' },
};

export const openBanksCampaign: Campaign = {
  description: 'correct implementations of the system bank never fail under partitions, crashes and message loss',
  seeds: 500,
  shortCase: { name: 'raft', seeds: 1 },
  cases: () => Object.keys(CASES),
  scenario(name) {
    const { program, consistency } = CASES[name]!;
    const scenario = bankScenario(program, { ...ROUGH_BANK_RUN, consistency });
    return (seed) => withSeed(scenario, seed);
  },
  findProblems(name, tally) {
    const isOnlyUnknown = tally.pass + tally.unknown === tally.runs;
    return isOnlyUnknown && !CASES[name]!.isDecided ? [] : requireAllPass(name, tally);
  },
};
