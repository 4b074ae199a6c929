import { join } from 'node:path';
import { openScenario } from '../../../src/run/open-scenario.js';
import { withNodeCommand, withSeed } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/**
 * An amount of evidence that nodes provide, and the checkers that cannot pass with it. All other checkers must pass.
 */
export interface EvidenceLevel {
  scenario(seed: number): Scenario;
  /** Checkers that may return `unknown`. */
  sometimesUnknown?: readonly string[];
  /** Checkers that must never pass. */
  alwaysUnknown?: readonly string[];
  /** True if the nodes report no local events, so the run needs `--black-box` to pass. */
  blackBox?: true;
}

const ORDER_AND_CLOCKS = ['mutual-exclusion', 'lamport-clock'];

const EVENTS = ['mutual-exclusion', 'hash-chain', 'exactly-once'];
const CONTENTION = 'scenarios/mutex-ledger/reference-contention.yaml';
const ROUGH = 'test/campaigns/evidence/rough-links.yaml';

/** Ordered from full evidence to none. */
export const EVIDENCE_LEVELS: Readonly<Record<string, EvidenceLevel>> = {
  everything: { scenario: withEvidence(CONTENTION, 'events', 'seq', 'seen', 'clock') },
  'recv events instead of Ts-Seen': { scenario: withEvidence(CONTENTION, 'events', 'seq', 'recv', 'clock') },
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
  'only local events': { scenario: withEvidence(CONTENTION, 'events'), alwaysUnknown: ORDER_AND_CLOCKS },
  'only local events, unreliable links': { scenario: withEvidence(ROUGH, 'events'), alwaysUnknown: ORDER_AND_CLOCKS },
  'only local events from one of three nodes': {
    scenario: fromFile('scenarios/harness/example-without-evidence.yaml'),
    alwaysUnknown: ORDER_AND_CLOCKS,
  },
  'no local events': {
    scenario: withEvidence(CONTENTION, 'seq', 'seen', 'clock'),
    alwaysUnknown: EVENTS,
    blackBox: true,
  },
  'no evidence': { scenario: withEvidence(CONTENTION), alwaysUnknown: [...EVENTS, 'lamport-clock'], blackBox: true },
  'no evidence, unreliable links': {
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
