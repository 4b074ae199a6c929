import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import { createFindings, unsupportedFindings } from '../../base/findings.js';
import { hasMigrationFailed, hasTakenEffect, observedMigrationsOf } from '../../evidence/protocols/migrations.js';
import { checkFinalOwners } from './final-owners.js';
import { checkLeftovers } from './leftovers.js';
import { checkMigrationOutcome, checkMovesRequested, checkSourcesOwned } from './outcomes.js';
import { checkMovedState } from './state.js';
import { checkFrozenAccounts, checkWritesByOwner } from './writes.js';

/**
 * Checks the migration of accounts between clusters. Replicas report each step late and more than once, so a step takes
 * place at its first report. If nodes report no moves, the clients' results and the final dumps decide what they can.
 * O(events).
 */
export const resharding: Checker = {
  name: 'resharding',
  says: 'a migration moves all its accounts unchanged or none of them, and each account has exactly one owner',
  rules: {
    ...safetyRules({
      'single-owner': 'only the owner of an account gives it away, and only the last owner lists it in the final read',
      lost: 'after its migrations, some cluster lists the account in the final read',
      state: 'an account keeps its balance and version when it moves',
      frozen: 'the source neither locks nor changes an account between its freeze and the end of the migration',
      'non-owner': 'a cluster neither locks nor changes an account that it has given up or does not own yet',
      rollback: 'the target of a migration that was rolled back neither changes nor lists its accounts',
      atomic: 'a migration either moves all of its accounts or is rolled back, never both and never in part',
      unapplied: 'an acknowledged migration has moved its accounts',
      ghost: 'a migration that definitely failed has moved no account',
      unrequested: 'every move matches a client request in account and target',
    }),
    ...livenessRules({ left: 'no account is still frozen or staged after the system has settled' }),
  },
  needs: { decided: 'a migration that moved its accounts or failed' },
  evidence: 'every node reports its freezes, moves, rollbacks and balance changes as local events, and replies to dump',
  check,
};

function check(history: History): Findings {
  const { spec, groups } = history.header;
  if (spec.migration === undefined || groups === undefined)
    return unsupportedFindings(resharding, `the spec of ${spec.name} does not describe migrations between clusters`);
  const findings = createFindings(history);
  const { migrations } = observedMigrationsOf(history);
  const counts = { decided: 0, moved: 0, failed: 0, undecided: 0, accounts: 0 };
  checkMovesRequested(findings);
  if (migrations.size === 0) return findings.done(counts);
  for (const migration of migrations.values()) {
    checkMigrationOutcome(findings, migration);
    checkFrozenAccounts(findings, migration);
    checkMovedState(findings, migration);
    const hasMoved = hasTakenEffect(migration);
    counts[hasMoved ? 'moved' : hasMigrationFailed(migration) ? 'failed' : 'undecided']++;
    if (hasMoved) counts.accounts += migration.accounts.size;
  }
  counts.decided = counts.moved + counts.failed;
  checkSourcesOwned(findings);
  checkWritesByOwner(findings);
  checkFinalOwners(findings);
  checkLeftovers(findings);
  return findings.done(counts);
}
