import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import { type MigrationEvent, type ObservedMigration, reportsStep } from '../../evidence/protocols/migrations.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import { formatMigration } from '../../evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { untrackedAccountsOf } from '../../evidence/replicas/unreported-moves.js';
import { firstChangesOf, reportsChanges } from './changes.js';

/** An account's version and balance, as one event shows them. */
interface AccountState {
  version: number;
  balance: number;
  /** The event, or undefined for the initial state. */
  row: number | undefined;
  /** The subject and verb of "n1 froze account 7 with balance 5", in the past and the present tense. */
  past: string;
  present: string;
}

const VERBS = { freeze: ['froze', 'freezes'], stage: ['staged', 'stages'], move: ['moved', 'moves'] } as const;

/**
 * An account must have one version and balance throughout a migration: when the source last changed it, in every report
 * of the migration, and when the target first changes it or lists it. Reports each migration once.
 */
export function checkMovedState(findings: FindingsBuilder, migration: ObservedMigration): void {
  const { history, reportedKeys, violation, unjudged } = findings;
  // A change to a frozen account also makes the states differ.
  if (reportedKeys.has(`frozen ${migration.tx}`)) return;
  const hasState = ({ kind, version, balance }: MigrationEvent) =>
    kind !== 'rollback' && !Number.isNaN(version + balance);
  const reports = Map.groupBy(migration.events.filter(hasState), ({ account }) => account);
  for (const account of migration.accounts) {
    const events = reports.get(account) ?? [];
    const move = migration.moves.get(account);
    const before = stateBefore(history, migration, account, events);
    const after = move === undefined ? [] : statesAfter(history, migration, move);
    const [first, ...others] = [...before, ...events.map(toState), ...after];
    const other = others.find(({ version, balance }) => version !== first.version || balance !== first.balance);
    if (other !== undefined) {
      const format = (verb: string, { version, balance }: AccountState) =>
        `${verb} with balance ${balance} at version ${version}`;
      const [was, became] = [first, other].map((state) => format(`${state.past} it`, state));
      return violation(
        'state',
        `account ${formatAccount(history, account)} did not keep its state in ${formatMigration(migration)}: ${was}, but ${became}.`,
        ...[first, other].map((state) =>
          step(format(`${state.present} account ${formatAccount(history, account)}`, state), state.row),
        ),
      );
    }
    const hasMoved = move !== undefined || migration.success !== undefined;
    const isReportedBy = (group: number) => events.some((event) => event.group === group);
    const isSourceKnown = before.length > 0 || isReportedBy(migration.source);
    const isTargetKnown = after.length > 0 || isReportedBy(migration.target);
    if (hasMoved && !(isSourceKnown && isTargetKnown))
      unjudged(
        'state',
        'unsupported',
        `the history does not show account ${formatAccount(history, account)} both before and after ${migration.tx}`,
      );
  }
}

function toState({ kind, node, version, balance, row }: MigrationEvent): AccountState {
  const [past, present] = VERBS[kind as keyof typeof VERBS];
  return { version, balance, row, past: `${node} ${past}`, present: `${node} ${present}` };
}

/** The balance changes of each account that a migration names, in history order. */
const postsOf = oncePerHistory(
  (history) =>
    new Map(
      Array.from(firstChangesOf(history), ([account, { changes }]) => {
        const posts = changes.filter(({ action, balance }) => action === 'post' && !Number.isNaN(balance));
        return [account, { posts, rows: posts.map(({ row }) => row) }];
      }),
    ),
);

/** Whether every change to an account is reported in time, in whichever cluster it is made. */
const areChangesReported = oncePerHistory((history) =>
  ownershipTimelineOf(history).names.every((_, group) => reportsChanges(history, group)),
);

/** Returns the account's state when the source first reported the migration, if the balance changes show it. */
function stateBefore(
  history: History,
  { source, from, moves }: ObservedMigration,
  account: string,
  [first]: readonly MigrationEvent[],
): AccountState[] {
  const start = first ?? moves.get(account);
  if (start?.group !== source || !reportsStep(history, source, start.kind) || !areChangesReported(history)) return [];
  const { posts, rows } = postsOf(history).get(account)!;
  const last = posts[firstAbove(rows, start.row) - 1];
  if (last !== undefined)
    return [{ ...last, past: `${last.tx} on ${last.node} left`, present: `${last.tx} on ${last.node} leaves` }];
  const balance = history.header.accounts[account];
  return balance === undefined ? [] : [{ version: 0, balance, row: undefined, past: `${from} had`, present: '' }];
}

/** Returns the state from which the target went on: the one before its first change, or else those in its final dumps. */
function statesAfter(
  history: History,
  { target }: ObservedMigration,
  { account, row }: MigrationEvent,
): AccountState[] {
  if (untrackedAccountsOf(history).has(account) || !areChangesReported(history)) return [];
  const { lastMoveOf, ofNode } = ownershipTimelineOf(history);
  const { posts, rows } = postsOf(history).get(account)!;
  const next = posts[firstAbove(rows, row)];
  // If the account moves on unchanged, the next migration is checked against the same last change.
  if (lastMoveOf(account, next?.row)?.row !== row) return [];
  if (next !== undefined) {
    const version = next.version - 1;
    const balance = next.balance - next.change;
    const [past, present] = ['found', 'finds'].map((verb) => `the next transfer (${next.tx} on ${next.node}) ${verb}`);
    return next.group === target ? [{ version, balance, row: next.row, past, present }] : [];
  }
  if (!isFinalOf(history)) return [];
  return finalReadsOf(history).dumps.flatMap(({ node, accounts }) => {
    const entry = ofNode(node) === target ? accounts.get(account) : undefined;
    if (entry === undefined || Number.isNaN(entry.version) || entry.row < runMilestonesOf(history).settled) return [];
    return [{ ...entry, past: `the final read of ${node} listed`, present: `the final read of ${node} lists` }];
  });
}

const isFinalOf = oncePerHistory((history) => (whyNoFinalState(history) ?? whyNoQuorum(history)) === undefined);
