import type { System } from '../../../system/system.js';
import { type Course, type CourseBank, findCourseBank } from '../course/course.js';
import { readBranchInput } from './branch-bank/input.js';
import { readBranchOutput } from './branch-bank/output.js';
import { BRANCH_PATTERN_KINDS } from './branch-bank/pattern-kinds.js';
import { createBranchPrinter } from './branch-bank/printer.js';
import { BRANCH_PROMPT } from './branch-bank/prompt.js';
import { createPatternCompiler } from './common/output-patterns.js';
import { PLAIN_PATTERN_KINDS } from './common/pattern-kinds.js';
import { readLedgerInput } from './mutex-ledger/input.js';
import { readLedgerOutput } from './mutex-ledger/output.js';
import { createLedgerPrinter } from './mutex-ledger/printer.js';
import { LEDGER_PROMPT } from './mutex-ledger/prompt.js';
import { type AssignmentVariant, createClusterInputReader, withoutLastSummary } from './sharded/input.js';
import { createClusterOutputReader } from './sharded/output.js';
import { createClusterPrinter } from './sharded/printer.js';
import { createClusterPrompt } from './sharded/prompt.js';
import { readSnapshotInput, withoutLastCreations } from './snapshot-bank/input.js';
import { SNAPSHOT_INPUT_GENERATOR } from './snapshot-bank/input-generator.js';
import { readSnapshotOutput } from './snapshot-bank/output.js';
import { SNAPSHOT_PATTERN_KINDS } from './snapshot-bank/pattern-kinds.js';
import { createSnapshotPrinter } from './snapshot-bank/printer.js';
import { SNAPSHOT_PROMPT } from './snapshot-bank/prompt.js';

const PAXOS_ASSIGNMENT: AssignmentVariant = {
  items: 9000,
  resetsBetweenSets: true,
  canReshard: true,
  reads: {
    // A plain read in an assignment input must reflect all completed transfers, including cross-cluster ones.
    leader: 'balance-linearizable',
    linearizable: 'balance-linearizable',
    eventual: 'balance-eventual',
    'own-writes': 'balance-own-writes',
  },
  prints: ['PrintDB', 'PrintView', 'Performance'],
};

const SHARD_ASSIGNMENT: AssignmentVariant = {
  items: 3000,
  resetsBetweenSets: false,
  canReshard: false,
  reads: { leader: 'balance', linearizable: 'balance', eventual: 'balance-copy', 'own-writes': 'balance' },
  via: 'via',
  prints: ['PrintDB', 'PrintDatastore', 'Performance'],
};

function createShardedCourse(name: CourseBank, assignment: AssignmentVariant) {
  return {
    readInput: createClusterInputReader(assignment),
    prompt: createClusterPrompt(assignment),
    readOutput: createClusterOutputReader(name, assignment),
    compilePatterns: createPatternCompiler(PLAIN_PATTERN_KINDS),
    withoutOpenEnd: withoutLastSummary,
  };
}

// biome-ignore lint/suspicious/noExplicitAny: each bank has its own configuration type.
const COURSES: Readonly<Record<CourseBank, Course<any>>> = {
  'branch-bank': {
    readInput: (text, file) => [readBranchInput(text, file)],
    prompt: BRANCH_PROMPT,
    createPrinter: createBranchPrinter,
    readOutput: readBranchOutput,
    compilePatterns: createPatternCompiler(BRANCH_PATTERN_KINDS),
  },
  'mutex-ledger': {
    readInput: (text, file, settings) => [readLedgerInput(text, file, settings)],
    prompt: LEDGER_PROMPT,
    createPrinter: createLedgerPrinter,
    readOutput: readLedgerOutput,
    compilePatterns: createPatternCompiler(PLAIN_PATTERN_KINDS),
  },
  'paxos-bank': {
    ...createShardedCourse('paxos-bank', PAXOS_ASSIGNMENT),
    createPrinter: createClusterPrinter('n'),
  },
  'shard-bank': {
    ...createShardedCourse('shard-bank', SHARD_ASSIGNMENT),
    createPrinter: createClusterPrinter('S'),
  },
  'snapshot-bank': {
    readInput: (text, file) => [readSnapshotInput(text, file)],
    inputGenerator: SNAPSHOT_INPUT_GENERATOR,
    prompt: SNAPSHOT_PROMPT,
    createPrinter: createSnapshotPrinter,
    readOutput: readSnapshotOutput,
    compilePatterns: createPatternCompiler(SNAPSHOT_PATTERN_KINDS),
    withoutOpenEnd: withoutLastCreations,
  },
};

/** Returns undefined for a system without an assignment. One that extends a bank has that bank's. */
export function courseOf(system: Pick<System, 'specifications'>): Course | undefined {
  const bank = findCourseBank(system);
  return bank && COURSES[bank];
}
