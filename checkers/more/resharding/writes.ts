import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import {
  failureOf,
  hasTakenEffect,
  type MigrationEvent,
  migrationStep,
  migrationsByAccountOf,
  type ObservedMigration,
  observedMigrationsOf,
  possibleEndsOf,
  reportsStep,
} from '../../evidence/protocols/migrations.js';
import { formatMigration } from '../../evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { untrackedAccountsOf } from '../../evidence/replicas/unreported-moves.js';
import { type AccountChange, firstChangesOf, reportsChanges } from './changes.js';

/**
 * A migration moves accounts from a source cluster to a target. The source freezes each account, the target stages a copy
 * of it, and then either the accounts move or the migration is rolled back. This file checks that no cluster locks or
 * changes an account that it does not own, or that it has frozen.
 *
 * A `group` is the index of a cluster, or -1 if there is no such cluster.
 */

function formatChange(history: History, { node, action, account, tx }: AccountChange): string {
  return `${node} ${action === 'hold' ? 'locked' : 'changed'} account ${formatAccount(history, account)} for ${tx}`;
}

function changeStep(history: History, { node, action, account, tx, row }: AccountChange): ViolationStep {
  return step(
    `${node} ${action === 'hold' ? 'locks' : 'changes'} account ${formatAccount(history, account)} for ${tx}`,
    row,
  );
}

/** Only the cluster that owns an account may lock or change it. Reports each account once. */
export function checkWritesByOwner(findings: FindingsBuilder): void {
  const { history, unjudged } = findings;
  const { ofAccount: ownerOf, names } = ownershipTimelineOf(history);
  for (const [account, { changes }] of firstChangesOf(history)) {
    if (untrackedAccountsOf(history).has(account)) {
      unjudged(
        'non-owner',
        'unsupported',
        `the nodes do not report when account ${formatAccount(history, account)} moves`,
      );
      continue;
    }
    const isForeign = ({ group, row }: AccountChange) => group !== ownerOf(account, row);
    const change = changes.find((one) => isForeign(one) && reportsChanges(history, one.group));
    const hasFinalOwner = ownerOf(account) >= 0;
    if (change !== undefined && hasFinalOwner) reportForeignWrite(findings, change);
  }
  // A cluster that took part in a move could hide a violation by not reporting its changes.
  for (const { source, target, moves } of observedMigrationsOf(history).migrations.values()) {
    if (moves.size === 0) continue;
    for (const group of [source, target])
      if (group >= 0 && !reportsChanges(history, group))
        unjudged('non-owner', 'unsupported', `not every node of ${names[group]} reports its balance changes`);
  }
}

/** The cause is the last migration that was to bring the account to the cluster, or that had taken it away. */
function reportForeignWrite({ history, lazyViolation }: FindingsBuilder, change: AccountChange): void {
  const { account, group, row } = change;
  const { ofAccount: ownerOf, names } = ownershipTimelineOf(history);
  const hasMovedAway = (one: ObservedMigration) => one.source === group && (one.moves.get(account)?.row ?? row) < row;
  const migration = migrationsByAccountOf(history)
    .get(account)!
    .findLast((one) => one.row < row && (one.target === group || hasMovedAway(one)));
  const observation = `${formatChange(history, change)}, but ${names[ownerOf(account, row)]} owned the account.`;
  const failure = migration?.target === group ? failureOf(history, migration) : undefined;
  lazyViolation(failure === undefined ? 'non-owner' : 'rollback', () => {
    if (migration === undefined) return [observation, changeStep(history, change)];
    const name = formatMigration(migration);
    if (migration.source === group)
      return [
        `${observation} ${names[group]} had given it up in ${name}.`,
        migrationStep(history, migration.moves.get(account)),
        changeStep(history, change),
      ];
    const staged = migrationStep(
      history,
      migration.events.find((one) => one.kind === 'stage' && one.account === account),
    );
    return failure === undefined
      ? [
          `${observation} ${names[group]} used its copy before ${name} had committed.`,
          staged,
          changeStep(history, change),
        ]
      : [
          `${observation} ${names[group]} used its copy from ${name}, but ${failure.clause}.`,
          staged,
          failure.step,
          changeStep(history, change),
        ];
  });
}

/** The source must not lock or change an account from its freeze until it moves or the migration is rolled back. */
export function checkFrozenAccounts(findings: FindingsBuilder, migration: ObservedMigration): void {
  const { history, reportedKeys, violation, unjudged } = findings;
  const { tx, from, source, events, moves } = migration;
  const freezes = new Map<string, MigrationEvent>();
  for (const event of events)
    if (event.kind === 'freeze' && event.group === source) freezes.getOrInsertComputed(event.account, () => event);
  if (freezes.size === 0 && !hasTakenEffect(migration)) return;
  if (!reportsStep(history, source, 'freeze') || !reportsChanges(history, source))
    return unjudged('frozen', 'unsupported', `not every node of ${from} reports its freezes and balance changes`);
  const rollback = events.find(({ kind, group }) => kind === 'rollback' && group === source);
  for (const [account, freeze] of freezes) {
    const end = moves.get(account) ?? rollback;
    const { changes = [], rows = [] } = firstChangesOf(history).get(account) ?? {};
    const change = changes[firstAbove(rows, freeze.row)];
    // Only the first change after the freeze matters. One by another cluster is left to `checkWritesByOwner`.
    if (change?.group !== source) continue;
    const wasFrozen = change.row <= (end?.row ?? history.length);
    if (!wasFrozen) continue;
    const unreported = possibleEndsOf(migration).find((kind) => !reportsStep(history, source, kind));
    if (unreported !== undefined)
      unjudged('frozen', 'unsupported', `not every node of ${from} reports "${unreported}" events`);
    else if (addIfAbsent(reportedKeys, `frozen ${tx}`))
      violation(
        'frozen',
        `${formatChange(history, change)} while it was frozen for ${formatMigration(migration)}.`,
        migrationStep(history, freeze),
        changeStep(history, change),
        migrationStep(history, end),
      );
  }
}
