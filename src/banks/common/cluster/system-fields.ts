import { createPatternCompiler } from '../../../features/courses/banks/common/output-patterns.js';
import { PLAIN_PATTERN_KINDS } from '../../../features/courses/banks/common/pattern-kinds.js';
import {
  type AssignmentVariant,
  createClusterInputReader,
  withoutLastSummary,
} from '../../../features/courses/banks/sharded/input.js';
import { createClusterOutputReader } from '../../../features/courses/banks/sharded/output.js';
import { createClusterPrompt } from '../../../features/courses/banks/sharded/prompt.js';
import type { Bank } from '../../system/bank.js';
import { readSystemSpec } from '../../system/spec-file.js';
import { createCourseStarter } from '../starter.js';
import { type ClusterBankConfig, clusterBankBalances, clusterBankMaxSilence, configureClusterBank } from './config.js';

/** Returns the fields that the banks of Paxos clusters have in common. */
export function createClusterFields(name: string, assignment: AssignmentVariant) {
  return {
    name,
    // The log and its messages are specified once, in paxos-bank.
    specifications: [...new Set(['paxos-bank', name])],
    spec: readSystemSpec(name),
    configure: configureClusterBank,
    accounts: clusterBankBalances,
    groups: ({ groups }) => groups,
    maxIdleMs: clusterBankMaxSilence,
    standardMix: { read: 'balance', others: { transfer: 1 } },
    readInput: createClusterInputReader(assignment),
    prompt: createClusterPrompt(assignment),
    readOutput: createClusterOutputReader(name, assignment),
    compilePatterns: createPatternCompiler(PLAIN_PATTERN_KINDS),
    withoutOpenEnd: withoutLastSummary,
    starter: createCourseStarter(name, '{transfer: 4, balance: 1}', { usesPaxos: true }),
  } satisfies Partial<Bank<ClusterBankConfig>>;
}
