import { formatAccount } from '../../../src/history/account-names.js';
import { type FindingsBuilder, step, withCause } from '../../base/findings.js';
import { explainStuckTransaction } from '../../diagnosis/stuck-transaction.js';
import { formatIncarnation, isAlive, lastRestoresOf, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import {
  hasMigrationFailed,
  hasTakenEffect,
  type MigrationEvent,
  migrationStep,
  nodesOmittingStepsOf,
  type ObservedMigration,
  observedMigrationsOf,
  possibleEndsOf,
} from '../../evidence/protocols/migrations.js';
import { formatMigration } from '../../evidence/replicas/migration-requests.js';

const isEnd = ({ kind }: MigrationEvent) => kind === 'move' || kind === 'rollback';

/**
 * Once the system has settled, no live node may have a frozen account or a staged copy. A node that restored its state may
 * have skipped the end of a migration, so it is enough that a peer reported it. Reports each migration once.
 */
export function checkLeftovers(findings: FindingsBuilder): void {
  const { history, unjudged } = findings;
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  if (notFinal !== undefined) return unjudged('left', ...notFinal);
  const restores = lastRestoresOf(history);
  for (const migration of observedMigrationsOf(history).migrations.values()) {
    const ended = new Set(migration.events.filter(isEnd).map(({ group }) => group));
    const openSteps = Array.from(Map.groupBy(migration.events, ({ process }) => process).values(), findOpenStep);
    const open = openSteps.find(
      (event) =>
        event !== undefined &&
        isAlive(history, event.process) &&
        !(ended.has(event.group) && restores.has(event.process)),
    );
    if (open !== undefined) reportLeftover(findings, migration, open);
  }
}

/** Returns a freeze or stage that none of the later events of its process ends. */
function findOpenStep(events: readonly MigrationEvent[]): MigrationEvent | undefined {
  return events[events.findLastIndex(isEnd) + 1];
}

function reportLeftover(findings: FindingsBuilder, migration: ObservedMigration, open: MigrationEvent): void {
  const { history, lazyViolation, unjudged } = findings;
  const omitted = possibleEndsOf(migration).find((kind) => nodesOmittingStepsOf(history)[kind].has(open.node));
  if (omitted !== undefined) return unjudged('left', 'unsupported', `${open.node} does not report "${omitted}" events`);
  const what =
    open.kind === 'freeze'
      ? `account ${formatAccount(history, open.account)} frozen`
      : `a staged copy of account ${formatAccount(history, open.account)}`;
  const outcome = hasTakenEffect(migration)
    ? 'had committed'
    : hasMigrationFailed(migration)
      ? 'had been rolled back'
      : 'was never decided';
  lazyViolation('left', () =>
    withCause(
      explainStuckTransaction(history, migration.tx),
      `${formatIncarnation(history, open.process)} still had ${what} for ${formatMigration(migration)} after the system settled. The migration ${outcome}.`,
      migrationStep(history, open),
      migrationStep(history, migration.events.find(isEnd)),
      step('the system settles', runMilestonesOf(history).settled),
    ),
  );
}
