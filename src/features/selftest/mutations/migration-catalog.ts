import type { HistoryMutation } from './mutation.js';

/** The part of the catalog for accounts that move between clusters. */
export const MIGRATION_CATALOG = {
  'moved-account-kept': {
    says: 'the source of a migration still lists an account in its final balances',
    detectedBy: ['resharding/single-owner', 'money-conservation/grand-total'],
  },
  'moved-account-dropped': {
    says: 'the target of a migration omits an account from its final balances',
    detectedBy: ['resharding/lost', 'money-conservation/grand-total'],
  },
  'copy-altered': { says: 'a node stages an account with the wrong balance', detectedBy: ['resharding/state'] },
  'frozen-account-locked': {
    says: 'the source of a migration locks a frozen account for a transfer',
    detectedBy: ['resharding/frozen'],
  },
  'old-owner-locks': {
    says: 'the source of a migration locks an account after it has moved',
    detectedBy: ['resharding/non-owner'],
  },
  'staged-copy-kept': {
    says: 'the target of a failed migration lists an account in its final balances',
    detectedBy: ['resharding/rollback'],
  },
  'migration-split': {
    says: 'the target rolls back a migration that the source has committed',
    detectedBy: ['resharding/atomic'],
  },
  'migration-denied': { says: 'a migration commits but is reported as failed', detectedBy: ['resharding/ghost'] },
  'migration-feigned': { says: 'a migration fails but is acknowledged', detectedBy: ['resharding/unapplied'] },
  'move-invented': { says: 'a node moves an account that no client named', detectedBy: ['resharding/unrequested'] },
  'freeze-left': {
    says: 'a node freezes an account again after the migration, and never unfreezes it',
    detectedBy: ['resharding/left'],
    undetectableWhen: 'the node has stopped or restored its state',
  },
} as const satisfies Record<string, HistoryMutation>;
