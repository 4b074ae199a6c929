import { formatAccount } from '../../../src/history/account-names.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import {
  type MigrationEvent,
  migrationStep,
  type ObservedMigration,
  observedMigrationsOf,
  reportsStep,
} from '../../evidence/protocols/migrations.js';
import { formatMigration } from '../../evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { untrackedAccountsOf } from '../../evidence/replicas/unreported-moves.js';

/** Every move must be part of a migration that a client had requested, and take place in one of its two clusters. */
export function checkMovesRequested({ history, reportedKeys, violation }: FindingsBuilder): void {
  const { migrations, unrequested } = observedMigrationsOf(history);
  const report = (move: MigrationEvent, problem: string, migration?: ObservedMigration) => {
    if (move.kind !== 'move' || !addIfAbsent(reportedKeys, `unrequested ${move.tx}`)) return;
    violation(
      'unrequested',
      `${move.node} moved account ${formatAccount(history, move.account)} to ${move.to} for ${move.tx}, but ${problem}.`,
      step(`${migration?.client} requests ${move.tx}`, migration?.row),
      migrationStep(history, move),
    );
  };
  for (const event of unrequested) report(event, 'no client requested that migration');
  for (const migration of migrations.values()) {
    for (const event of migration.events) {
      if (event.row < migration.row) report(event, 'no client had requested that migration yet', migration);
      else if (!migration.accounts.has(event.account))
        report(event, 'the request does not list that account', migration);
      else if (event.to !== migration.to) report(event, `the request names the target ${migration.to}`, migration);
    }
  }
}

/** Compares what the nodes did with each other, and with the replies to the client and to the final read. */
export function checkMigrationOutcome(findings: FindingsBuilder, migration: ObservedMigration): void {
  const { history, violation } = findings;
  const { moves, rollback, success, failure } = migration;
  const [move] = moves.values();
  const name = formatMigration(migration);
  if (move !== undefined && rollback !== undefined)
    return violation(
      'atomic',
      `${move.node} moved account ${formatAccount(history, move.account)} for ${name}, but ${rollback.node} rolled the migration back.`,
      ...[move, rollback].sort((a, b) => a.row - b.row).map((event) => migrationStep(history, event)),
    );
  if (move !== undefined && failure !== undefined)
    return violation(
      'ghost',
      `${move.node} moved account ${formatAccount(history, move.account)} for ${name}, but ${failure.clause}.`,
      migrationStep(history, move),
      failure.step,
    );
  // The final read need not report the same contradiction again.
  if (success !== undefined && (rollback ?? failure) !== undefined)
    findings.reportedKeys.add(`unapplied ${migration.tx}`);
  if (success !== undefined && rollback !== undefined)
    return violation(
      'unapplied',
      `${rollback.node} rolled back ${name}, but ${success.clause}.`,
      migrationStep(history, rollback),
      success.step,
    );
  if (success !== undefined && failure !== undefined)
    return violation(
      'atomic',
      `${name} has two outcomes: ${success.clause}, but ${failure.clause}.`,
      success.step,
      failure.step,
    );
  // Without move events, `checkFinalOwners` decides.
  if ((move ?? success) === undefined || !reportsStep(history, migration.source, 'move')) return;
  const unmoved = [...migration.accounts].find((account) => !moves.has(account));
  if (unmoved !== undefined) reportUnmoved(findings, migration, unmoved);
}

/** A node may acknowledge a migration before it reports the moves, so a move is missing only after the system settles. */
function reportUnmoved(findings: FindingsBuilder, migration: ObservedMigration, account: string): void {
  const { history, violation, unjudged } = findings;
  const [move] = migration.moves.values();
  const rule = move === undefined ? 'unapplied' : 'atomic';
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  if (notFinal !== undefined) return unjudged(rule, ...notFinal);
  const name = formatMigration(migration);
  const settled = step(
    `the system settles without account ${formatAccount(history, account)} moving`,
    runMilestonesOf(history).settled,
  );
  if (move === undefined)
    return violation(
      rule,
      `no node moved an account for ${name}, but ${migration.success!.clause}.`,
      migration.success!.step,
      settled,
    );
  violation(
    rule,
    `${name} moved account ${formatAccount(history, move.account)}, but not account ${formatAccount(history, account)}. Only part of the migration took effect.`,
    migrationStep(history, move),
    settled,
  );
}

/** Only the owner can give an account away. Otherwise both the owner and the target have it afterwards. */
export function checkSourcesOwned({ history, reportedKeys, violation }: FindingsBuilder): void {
  const { migrations } = observedMigrationsOf(history);
  const { moves, names, lastMoveOf } = ownershipTimelineOf(history);
  for (const { tx = '', account, from, row } of moves) {
    const migration = migrations.get(tx);
    if (migration === undefined || migration.source === from || !migration.accounts.has(account)) continue;
    if (untrackedAccountsOf(history).has(account) || !addIfAbsent(reportedKeys, `source ${tx}`)) continue;
    reportedKeys.add(`owner ${account}`);
    violation(
      'single-owner',
      `${formatMigration(migration)} moved account ${formatAccount(history, account)}, which belonged to ${names[from] ?? 'no cluster'} at that time.`,
      step(`account ${formatAccount(history, account)} moves to ${names[from]}`, lastMoveOf(account, row - 1)?.row),
      migrationStep(history, migration.moves.get(account)),
    );
  }
}
