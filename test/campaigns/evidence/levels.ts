import { join } from 'node:path';
import { openScenario } from '../../../src/run/open-scenario.js';
import { withNodeCommand, withSeed } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** What nodes tell of themselves, and which checks cannot pass without the rest. Every other check has to pass. */
export interface EvidenceLevel {
  scenario(seed: number): Scenario;
  /** Checks that some runs leave unknown, and checks that no run can decide. */
  sometimesUnknown?: readonly string[];
  alwaysUnknown?: readonly string[];
  /** Nodes that report no events: what only those could show is taken on trust. */
  blackBox?: true;
}

const ORDER_AND_CLOCKS = ['mutual-exclusion', 'lamport-clock'];

const EVENTS = ['mutual-exclusion', 'hash-chain', 'exactly-once'];
const CONTENTION = 'scenarios/mutex-ledger/reference-contention.yaml';
const ROUGH = 'test/campaigns/evidence/rough-links.yaml';

/** From all the evidence down to none. */
export const EVIDENCE_LEVELS: Readonly<Record<string, EvidenceLevel>> = {
  everything: { scenario: withEvidence(CONTENTION, 'events', 'seq', 'seen', 'clock') },
  'recv events in place of Ts-Seen': { scenario: withEvidence(CONTENTION, 'events', 'seq', 'recv', 'clock') },
  'no Ts-Seq': { scenario: withEvidence(CONTENTION, 'events', 'seen', 'clock') },
  'no Ts-Seen': {
    scenario: withEvidence(CONTENTION, 'events', 'seq', 'clock'),
    alwaysUnknown: ['mutual-exclusion'],
    sometimesUnknown: ['lamport-clock'],
  },
  'no Ts-Seq, no Ts-Seen': {
    scenario: withEvidence(CONTENTION, 'events', 'clock'),
    alwaysUnknown: ['mutual-exclusion'],
    sometimesUnknown: ['lamport-clock'],
  },
  'no clocks': { scenario: withEvidence(CONTENTION, 'events', 'seq', 'seen'), alwaysUnknown: ORDER_AND_CLOCKS },
  'local events alone': { scenario: withEvidence(CONTENTION, 'events'), alwaysUnknown: ORDER_AND_CLOCKS },
  'local events alone, rough links': { scenario: withEvidence(ROUGH, 'events'), alwaysUnknown: ORDER_AND_CLOCKS },
  'local events alone from one of three': {
    scenario: fromFile('scenarios/harness/example-without-evidence.yaml'),
    alwaysUnknown: ORDER_AND_CLOCKS,
  },
  'no local events': {
    scenario: withEvidence(CONTENTION, 'seq', 'seen', 'clock'),
    alwaysUnknown: EVENTS,
    blackBox: true,
  },
  'nothing at all': { scenario: withEvidence(CONTENTION), alwaysUnknown: [...EVENTS, 'lamport-clock'], blackBox: true },
  'nothing at all, rough links': {
    scenario: withEvidence(ROUGH),
    alwaysUnknown: [...EVENTS, 'lamport-clock'],
    blackBox: true,
  },
};

function withEvidence(file: string, ...evidence: string[]): EvidenceLevel['scenario'] {
  const base = fromFile(file);
  return (seed) =>
    withNodeCommand(base(seed), [
      'python3',
      join(PACKAGE_ROOT, 'test/campaigns/evidence/partial_evidence_node.py'),
      ...evidence,
    ]);
}

function fromFile(file: string): EvidenceLevel['scenario'] {
  return (seed) => withSeed(openScenario(join(PACKAGE_ROOT, file)), seed);
}
