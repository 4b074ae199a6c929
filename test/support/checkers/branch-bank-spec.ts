import { minimalHeader } from '../../../src/history/io/hand-written.js';

/** The header spec of a bank whose branches replicate writes and return write sets. */
export const BRANCH_BANK_SPEC = {
  ...minimalHeader().spec,
  observation: 'set',
  writeSets: { apply: 'apply' },
  changes: { deposit: 1, withdraw: -1 },
} as const;
