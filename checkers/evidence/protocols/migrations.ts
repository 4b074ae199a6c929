import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import type { ViolationStep } from '../../base/verdict.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { nodesNeverReporting } from '../events/omitted-events.js';
import { finalReadsOf } from '../replicas/final-reads.js';
import { type MigrationRequest, migrationRequestsOf } from '../replicas/migration-requests.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';

const EVENT_KINDS = ['freeze', 'stage', 'move', 'rollback'] as const;

/** A node's report of one step of a migration. Numbers that the node omits are NaN. */
export interface MigrationEvent {
  kind: (typeof EVENT_KINDS)[number];
  tx: string;
  row: number;
  process: number;
  node: string;
  /** The node's cluster. */
  group: number;
  /** '' for a rollback, which applies to all accounts. */
  account: string;
  version: number;
  balance: number;
  /** For a move: the name of the new owner. */
  to: string;
}

/** An event which shows that a migration took effect, or that it did not. */
export interface OutcomeEvidence {
  /** What happened, as a clause in the past tense. */
  clause: string;
  step: ViolationStep;
}

/** Everything that the history says about one requested migration. */
export interface ObservedMigration extends MigrationRequest {
  /** The clusters `from` and `to`, or -1 if there is no such cluster. */
  source: number;
  target: number;
  /** The reports of all nodes, in history order. Replicas and restarted nodes repeat them. */
  events: MigrationEvent[];
  /** The first report of each account's move. */
  moves: Map<string, MigrationEvent>;
  /** The first report of a rollback. */
  rollback?: MigrationEvent;
  /** The client's result or a node's final `outcome` reply, if it says that the accounts moved, or that they never will. */
  success?: OutcomeEvidence;
  failure?: OutcomeEvidence;
}

/** The requested migrations by transaction id, and the events that belong to none of them. */
export const observedMigrationsOf = oncePerHistory((history) => {
  const { names } = ownershipTimelineOf(history);
  const migrations = new Map<string, ObservedMigration>();
  for (const request of migrationRequestsOf(history).values()) {
    const [source, target] = [request.from, request.to].map((name) => names.indexOf(name));
    const migration: ObservedMigration = { ...request, source, target, events: [], moves: new Map() };
    const { tx, client, acknowledged, rejected } = request;
    if (acknowledged !== undefined)
      migration.success = {
        clause: 'the migration was acknowledged',
        step: step(`${tx} is acknowledged to ${client}`, acknowledged),
      };
    if (rejected !== undefined)
      migration.failure = {
        clause: 'the migration was reported as failed',
        step: step(`${tx} is reported to ${client} as failed`, rejected),
      };
    migrations.set(tx, migration);
  }
  for (const { tx, node, outcome, row } of migrations.size === 0 ? [] : finalReadsOf(history).outcomes) {
    const migration = migrations.get(tx);
    if (migration === undefined || outcome === 'unknown') continue;
    migration[outcome === 'applied' ? 'success' : 'failure'] ??= {
      clause: `${node} reported at the end that the migration was ${outcome === 'applied' ? 'applied' : 'never applied'}`,
      step: step(`${node} replies "${outcome}" to the final outcome query`, row),
    };
  }
  const unrequested: MigrationEvent[] = [];
  for (const event of readEvents(history)) {
    const migration = migrations.get(event.tx);
    (migration?.events ?? unrequested).push(event);
    if (migration === undefined) continue;
    if (event.kind === 'move') migration.moves.getOrInsertComputed(event.account, () => event);
    if (event.kind === 'rollback') migration.rollback ??= event;
  }
  return { migrations, unrequested };
});

/** The migrations that name each account, in order of request. */
export const migrationsByAccountOf = oncePerHistory((history): ReadonlyMap<string, readonly ObservedMigration[]> => {
  const byAccount = new Map<string, ObservedMigration[]>();
  for (const migration of observedMigrationsOf(history).migrations.values())
    for (const account of migration.accounts) byAccount.getOrInsertComputed(account, () => []).push(migration);
  return byAccount;
});

/** Returns the name that the system's spec gives to a kind of event, if it has one. */
function eventNameOf({ header: { spec } }: History, kind: MigrationEvent['kind']): string | undefined {
  return kind === 'move' ? spec.postings?.move : spec.migration?.[kind];
}

function readEvents(history: History): MigrationEvent[] {
  const { ofNode } = ownershipTimelineOf(history);
  const toNumber = (value: unknown) => (typeof value === 'number' ? value : Number.NaN);
  const events = EVENT_KINDS.flatMap((kind) =>
    Array.from(rowsOfKind(history, 'node', eventNameOf(history, kind)), (row): MigrationEvent => {
      const { account = '', version, balance, to = '' } = history.body(row);
      const node = nodeAt(history, row);
      return {
        kind,
        tx: String(txAt(history, row)),
        row,
        process: history.process[row],
        node,
        group: ofNode(node),
        account: String(account),
        version: toNumber(version),
        balance: toNumber(balance),
        to: String(to),
      };
    }),
  );
  return events.sort((a, b) => a.row - b.row);
}

/** For each kind of event: the nodes whose program never reports it. For the others, a missing event is a missing step. */
export const nodesOmittingStepsOf = oncePerHistory((history) => {
  const omitting = (kind: MigrationEvent['kind']) => nodesNeverReporting(history, eventNameOf(history, kind));
  return {
    freeze: omitting('freeze'),
    stage: omitting('stage'),
    move: omitting('move'),
    rollback: omitting('rollback'),
  };
});

/** Returns true if every node of the cluster reports this kind of event, so that the first report is not late. */
export function reportsStep(history: History, group: number, kind: MigrationEvent['kind']): boolean {
  const omitting = nodesOmittingStepsOf(history)[kind];
  return ownershipTimelineOf(history).nodes[group]?.every((node) => !omitting.has(node)) ?? false;
}

export function hasMigrationFailed({ failure, rollback }: ObservedMigration): boolean {
  return failure !== undefined || rollback !== undefined;
}

/** Returns the evidence that a migration did not take effect, if there is any. */
export function failureOf(history: History, { failure, rollback }: ObservedMigration): OutcomeEvidence | undefined {
  return (
    failure ??
    (rollback && { clause: `${rollback.node} rolled the migration back`, step: migrationStep(history, rollback) })
  );
}

/** Returns true if a node reported a move, or the migration is known to have succeeded. */
export function hasTakenEffect({ moves, success }: ObservedMigration): boolean {
  return moves.size > 0 || success !== undefined;
}

/** Returns the kinds of event that may end a migration, given what is known of its outcome. */
export function possibleEndsOf(migration: ObservedMigration): ('move' | 'rollback')[] {
  if (hasTakenEffect(migration)) return ['move'];
  return hasMigrationFailed(migration) ? ['rollback'] : ['move', 'rollback'];
}

/** Returns the freeze that a node had on an account at the given event, if any. */
export function freezeHeldAt(history: History, node: string, account: string, row: number): MigrationEvent | undefined {
  const isOwn = (event: MigrationEvent) =>
    event.node === node && event.row < row && [account, ''].includes(event.account);
  return (migrationsByAccountOf(history).get(account) ?? [])
    .map(({ events }) => events.findLast(isOwn))
    .findLast((event) => event?.kind === 'freeze');
}

/** Formats an event as a violation step. Without an event the step is empty and gets dropped. */
export function migrationStep(history: History, event: MigrationEvent | undefined): ViolationStep {
  if (event === undefined) return step('', undefined);
  const { kind, tx, node, account, to, row } = event;
  const action = {
    freeze: `freezes account ${formatAccount(history, account)} for`,
    stage: `stages account ${formatAccount(history, account)} for`,
    move: `moves account ${formatAccount(history, account)} to ${to} for`,
    rollback: 'rolls back',
  }[kind];
  return step(`${node} ${action} ${tx}`, row);
}
