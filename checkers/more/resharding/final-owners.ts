/**
 * A migration moves accounts from a source cluster to a target. A `group` is the index of a cluster, and a dump is a node's final
 * list of its accounts. Two clusters that list an account, or none, are a violation. If one does, it must be the right one:
 *
 * - For a tracked account, the nodes report each move, so the owner is known.
 * - For an untracked account they do not, and the owner follows from the outcomes of its migrations. If it starts in A, A → B
 *   succeeded, and B → C has no known outcome, then B or C may list it. Which of them does shows whether B → C took effect, and all
 *   untracked accounts of that migration must agree on that.
 */

import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import {
  failureOf,
  hasMigrationFailed,
  migrationStep,
  migrationsByAccountOf,
  type ObservedMigration,
} from '../../evidence/protocols/migrations.js';
import { type FinalDump, finalReadsOf } from '../../evidence/replicas/final-reads.js';
import { formatMigration } from '../../evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { untrackedAccountsOf } from '../../evidence/replicas/unreported-moves.js';

const RULES = ['single-owner', 'lost', 'rollback'];

/** A dump that lists an account, and the dump's cluster. */
interface Listing {
  node: string;
  group: number;
  step: ViolationStep;
}

/** For each undecided migration of untracked accounts: an account that moved (true), and one that did not (false). */
type ObservedEffects = Map<ObservedMigration, Map<boolean, Listing & { account: string }>>;

/**
 * Once the system has settled, exactly one cluster must list each account in its final dumps: the one to which the
 * migrations took it. O(accounts of all migrations x nodes).
 */
export function checkFinalOwners(findings: FindingsBuilder): void {
  const { history, reportedKeys, unjudged } = findings;
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  const isUntracked = untrackedAccountsOf(history).size > 0;
  const rules = isUntracked ? [...RULES, 'atomic', 'unapplied', 'ghost'] : RULES;
  if (notFinal !== undefined) return unjudged(rules, ...notFinal);
  const { names, ofNode } = ownershipTimelineOf(history);
  const { settled } = runMilestonesOf(history);
  const dumps = finalReadsOf(history).dumps.filter(({ isComplete, rows }) => isComplete && rows[0] > settled);
  const unread = names.find((_, group) => !dumps.some(({ node }) => ofNode(node) === group));
  if (unread !== undefined) unjudged(rules, 'unsupported', `no node of ${unread} returned complete final balances`);
  const effects: ObservedEffects = new Map();
  for (const account of migrationsByAccountOf(history).keys()) {
    if (!Object.hasOwn(history.header.accounts, account) || reportedKeys.has(`owner ${account}`)) continue;
    const listings = dumps.flatMap(({ node, accounts }) => {
      const row = accounts.get(account)?.row;
      return row === undefined
        ? []
        : { node, group: ofNode(node), step: step(`${node} lists account ${formatAccount(history, account)}`, row) };
    });
    const [first] = listings;
    const second = listings.find(({ group }) => group !== first.group);
    if (second !== undefined) reportTwoOwners(findings, account, first, second);
    else if (first === undefined) {
      if (unread === undefined) reportLost(findings, account, dumps);
    } else if (untrackedAccountsOf(history).has(account)) checkUntrackedOwner(findings, account, first, effects);
    else checkTrackedOwner(findings, account, first);
  }
  for (const [migration, sides] of effects) {
    const moved = sides.get(true);
    const stayed = sides.get(false);
    if (moved === undefined || stayed === undefined) continue;
    const summary = `${formatMigration(migration)} moved account ${formatAccount(history, moved.account)}, but not account ${formatAccount(history, stayed.account)}. Only part of the migration took effect.`;
    findings.violation('atomic', summary, moved.step, stayed.step);
  }
}

/** The last migration of the account that may have taken effect, or else the last one. */
function lastMigrationOf(history: History, account: string): ObservedMigration {
  const migrations = migrationsByAccountOf(history).get(account)!;
  const tx = ownershipTimelineOf(history).lastMoveOf(account)?.tx;
  return (
    migrations.find((one) => one.tx === tx) ??
    migrations.findLast((one) => !hasMigrationFailed(one)) ??
    migrations.at(-1)!
  );
}

/** Reports a cluster that lists an account only because of a migration that failed. Returns false if that is not so. */
function reportKeptCopy(findings: FindingsBuilder, account: string, listing: Listing, rule: string): boolean {
  const { history, reportedKeys, violation } = findings;
  const { group, node } = listing;
  const isRelated = (one: ObservedMigration) =>
    one.target === group || (one.source === group && !hasMigrationFailed(one));
  const migration = migrationsByAccountOf(history).get(account)!.findLast(isRelated);
  const failure = migration?.target === group && migration.moves.size === 0 ? failureOf(history, migration) : undefined;
  if (migration === undefined || failure === undefined || mayOwn(history, account, group)) return false;
  if (addIfAbsent(reportedKeys, `${rule} ${migration.tx}`))
    violation(
      rule,
      `the final read of ${node} lists account ${formatAccount(history, account)} from ${formatMigration(migration)}, but ${failure.clause}.`,
      failure.step,
      listing.step,
    );
  return true;
}

function mayOwn(history: History, account: string, group: number): boolean {
  if (!untrackedAccountsOf(history).has(account)) return ownershipTimelineOf(history).ofAccount(account) === group;
  return possibleOwnersOf(history, account).owners.includes(group);
}

function reportTwoOwners(findings: FindingsBuilder, account: string, ...listings: [Listing, Listing]): void {
  const { history, reportedKeys, violation } = findings;
  if (listings.some((listing) => reportKeptCopy(findings, account, listing, 'rollback'))) return;
  const migration = lastMigrationOf(history, account);
  if (!addIfAbsent(reportedKeys, `single-owner ${migration.tx}`)) return;
  const [one, other] = listings.map(({ node, group }) => `${node} (${ownershipTimelineOf(history).names[group]})`);
  violation(
    'single-owner',
    `account ${formatAccount(history, account)} has two owners after ${formatMigration(migration)}: the final reads of ${one} and ${other} both list it.`,
    migrationStep(history, migration.moves.get(account)),
    ...listings.map((listing) => listing.step),
  );
}

function reportLost(findings: FindingsBuilder, account: string, dumps: readonly FinalDump[]): void {
  const { history, reportedKeys, violation } = findings;
  const migration = lastMigrationOf(history, account);
  if (!addIfAbsent(reportedKeys, `lost ${migration.tx}`)) return;
  const { ofNode } = ownershipTimelineOf(history);
  const involved = [migration.source, migration.target].flatMap(
    (group) => dumps.find(({ node }) => ofNode(node) === group) ?? [],
  );
  violation(
    'lost',
    `account ${formatAccount(history, account)} has no owner after ${formatMigration(migration)}: no final read lists it.`,
    step(`${migration.client} requests ${migration.tx}`, migration.row),
    migrationStep(history, migration.moves.get(account) ?? migration.rollback),
    ...involved.map(({ node, rows }) =>
      step(`${node} returns its final balances without account ${formatAccount(history, account)}`, rows.at(-1)),
    ),
  );
}

/** The only cluster that lists an account must be the one to which the `move` events took it. */
function checkTrackedOwner(findings: FindingsBuilder, account: string, listing: Listing): void {
  const { history, reportedKeys, violation } = findings;
  const { names, ofAccount } = ownershipTimelineOf(history);
  if (listing.group === ofAccount(account) || reportKeptCopy(findings, account, listing, 'ghost')) return;
  const migration = lastMigrationOf(history, account);
  if (!addIfAbsent(reportedKeys, `single-owner ${migration.tx}`)) return;
  violation(
    'single-owner',
    `the final read of ${listing.node} (${names[listing.group]}) lists account ${formatAccount(history, account)}. Expected it in ${names[ofAccount(account)]}, based on the reported moves.`,
    migrationStep(history, migration.moves.get(account)),
    listing.step,
  );
}

/**
 * Derives the final owner from the outcomes alone. Whatever their order, the migrations that took effect enter the final
 * owner once more than they leave it, counting the start as an entry. With two or more undecided migrations, any cluster
 * that the account may have entered is accepted.
 */
function possibleOwnersOf(history: History, account: string) {
  const { names, ofAccount } = ownershipTimelineOf(history);
  const migrations = migrationsByAccountOf(history).get(account)!;
  const applied = migrations.filter(({ success, moves }) => success !== undefined || moves.has(account));
  const undecided = migrations.filter((one) => !one.success && !one.moves.has(account) && !hasMigrationFailed(one));
  const initial = ofAccount(account, -1);
  const ownerAfter = (all: readonly ObservedMigration[]) => {
    const entries = names.map((_, group) => Number(group === initial));
    for (const { source, target } of all.filter((one) => one.source >= 0 && one.target >= 0)) {
      entries[source]--;
      entries[target]++;
    }
    return entries.some((count) => count < 0) ? -1 : entries.indexOf(1);
  };
  const owners =
    undecided.length > 1
      ? [initial, ...[...applied, ...undecided].map(({ target }) => target)]
      : [ownerAfter(applied), ownerAfter([...applied, ...undecided])];
  return { owners, applied, undecided };
}

function checkUntrackedOwner(
  findings: FindingsBuilder,
  account: string,
  listing: Listing,
  effects: ObservedEffects,
): void {
  const { history, reportedKeys, violation, unjudged } = findings;
  const { owners, applied, undecided } = possibleOwnersOf(history, account);
  if (owners.includes(listing.group)) {
    const [only] = undecided;
    if (undecided.length > 1)
      unjudged(
        ['atomic', 'unapplied'],
        'ambiguous',
        `several migrations of account ${formatAccount(history, account)} have no known outcome`,
      );
    else if (only !== undefined && owners[0] !== owners[1])
      effects.getOrInsertComputed(only, () => new Map()).set(listing.group === owners[1], { ...listing, account });
    return;
  }
  if (reportKeptCopy(findings, account, listing, 'ghost')) return;
  const unapplied = applied.findLast(({ source, success }) => source === listing.group && success !== undefined);
  const migration = unapplied ?? lastMigrationOf(history, account);
  const observation = `the final read of ${listing.node} lists account ${formatAccount(history, account)}`;
  if (!addIfAbsent(reportedKeys, `${unapplied === undefined ? 'single-owner' : 'unapplied'} ${migration.tx}`)) return;
  if (unapplied?.success === undefined)
    violation('single-owner', `${observation}, but no order of its migrations takes it to that cluster.`, listing.step);
  else
    violation(
      'unapplied',
      `${formatMigration(unapplied)} did not move account ${formatAccount(history, account)}, but ${unapplied.success.clause}. The final read of ${listing.node} still lists the account.`,
      unapplied.success.step,
      listing.step,
    );
}
