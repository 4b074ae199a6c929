import { minimalHeader } from '../../../src/history/io/hand-written.js';

/** Fixture: what the header says of a bank whose branches pass their writes on in sets. */
export const BRANCH_BANK_SPEC = {
  ...minimalHeader().spec,
  observation: 'set',
  writeSets: { apply: 'apply' },
  changes: { deposit: 1, withdraw: -1 },
} as const;
