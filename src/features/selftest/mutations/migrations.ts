import { isAlive, lastRestoresOf } from '../../../../checkers/evidence/events/incarnations.js';
import {
  type MigrationEvent,
  type ObservedMigration,
  observedMigrationsOf,
} from '../../../../checkers/evidence/protocols/migrations.js';
import { finalReadsOf } from '../../../../checkers/evidence/replicas/final-reads.js';
import { ownershipTimelineOf } from '../../../../checkers/evidence/replicas/ownership.js';
import { ERROR_CODES } from '../../../history/error-codes.js';
import type { BodyFields } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import type { HistoryIndex } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations of migrations between clusters. */
export const MIGRATION_MUTATIONS = {
  'moved-account-kept': (index) => finalMovesOf(index).flatMap(({ account, from }) => listAlsoIn(index, from, account)),

  'moved-account-dropped': (index) =>
    finalMovesOf(index).map(({ account, row }) => {
      const dumps = finalReadsOf(index.history).dumps.filter(({ accounts }) => accounts.has(account));
      const site = mutationSiteAt(row, (editor) => {
        for (const { accounts } of dumps)
          editPage(editor, accounts.get(account)!.row, (entries) => entries.filter((one) => one.account !== account));
      });
      // To money-conservation, an empty dump is missing evidence.
      return dumps.every(({ accounts }) => accounts.size === 1) ? { ...site, hiddenFrom: 'money-conservation' } : site;
    }),

  'copy-altered': (index) =>
    committedOf(index).flatMap(({ events }) =>
      events
        .filter(({ kind, balance }) => kind === 'stage' && !Number.isNaN(balance))
        .map(({ row, balance }) => mutationSiteAt(row, (editor) => editor.setBody(row, { balance: balance + 1 }))),
    ),

  'frozen-account-locked': (index) =>
    committedOf(index).flatMap(({ events }) =>
      lockAfter(
        index,
        events.find(({ kind }) => kind === 'freeze'),
      ),
    ),

  'old-owner-locks': (index) =>
    committedOf(index).flatMap(({ source, moves }) =>
      [...moves.values()].flatMap((move) => (move.group === source ? lockAfter(index, move) : [])),
    ),

  'staged-copy-kept': (index) => {
    const { ofAccount } = ownershipTimelineOf(index.history);
    return failedOf(index).flatMap(({ accounts, target }) =>
      [...accounts].flatMap((account) => (ofAccount(account) === target ? [] : listAlsoIn(index, target, account))),
    );
  },

  'migration-split': (index) => {
    const rollback = index.spec.migration?.rollback;
    return committedOf(index).flatMap(({ tx, events, target }) => {
      const move = events.find(({ kind, group }) => kind === 'move' && group === target);
      if (move === undefined || rollback === undefined) return [];
      const change = { k: rollback, body: { kind: rollback, tx }, text: undefined };
      return [mutationSiteAt(move.row, (editor) => editor.set(move.row, change))];
    });
  },

  'migration-denied': (index) =>
    committedOf(index).flatMap(({ acknowledged }) =>
      replaceCompletion(index, acknowledged, 'fail', { code: ERROR_CODES.abort.code }),
    ),

  'migration-feigned': (index) =>
    failedOf(index).flatMap(({ tx, rejected }) => replaceCompletion(index, rejected, 'ok', { result: 'moved', tx })),

  'move-invented': (index) =>
    committedOf(index).flatMap(({ accounts, moves }) => {
      const [{ row }] = moves.values();
      const account = Object.keys(index.header.accounts).find((name) => !accounts.has(name));
      const change = { body: { ...index.events[row].body, account }, text: undefined };
      return account === undefined
        ? []
        : [mutationSiteAt(row, (editor) => void editor.add(index.events[row], change, row))];
    }),

  'freeze-left': (index) => {
    const restores = lastRestoresOf(index.history);
    return committedOf(index).flatMap(({ events }) => {
      const freeze = events.find(({ kind }) => kind === 'freeze');
      const end = events.findLast(({ kind, process }) => kind === 'move' && process === freeze?.process);
      if (freeze === undefined || end === undefined) return [];
      const { body, k } = index.events[freeze.row];
      const repeat = (editor: HistoryEditor) =>
        void editor.add(index.events[end.row], { k, body, text: undefined }, end.row);
      return [mutationSiteAt(end.row, repeat, restores.has(end.process) || !isAlive(index.history, end.process))];
    });
  },
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

function migrationsOf({ history }: HistoryIndex): ObservedMigration[] {
  return [...observedMigrationsOf(history).migrations.values()];
}

function committedOf(index: HistoryIndex): ObservedMigration[] {
  return migrationsOf(index).filter(({ moves }) => moves.size > 0);
}

function failedOf(index: HistoryIndex): ObservedMigration[] {
  return migrationsOf(index).filter(({ rejected }) => rejected !== undefined);
}

/** Returns the last move of each account. */
function finalMovesOf({ history }: HistoryIndex) {
  const { moves, lastMoveOf } = ownershipTimelineOf(history);
  return moves.filter((move) => lastMoveOf(move.account) === move);
}

function editPage(editor: HistoryEditor, row: number, change: (entries: BodyFields[]) => BodyFields[]): void {
  editor.setBody(row, { accounts: change(editor.at(row).body.accounts as BodyFields[]) });
}

/** Returns a site at which the final dumps of a cluster also list an account, as its owner does. */
function listAlsoIn({ history }: HistoryIndex, group: number, account: string): MutationSite[] {
  const { dumps } = finalReadsOf(history);
  const entry = dumps.find(({ accounts }) => accounts.has(account))?.accounts.get(account);
  const pages = dumps.flatMap(({ node, rows }) =>
    ownershipTimelineOf(history).ofNode(node) === group ? rows.slice(-1) : [],
  );
  if (entry === undefined || pages.length === 0) return [];
  const { version, balance } = entry;
  const list = (editor: HistoryEditor) => {
    for (const row of pages) editPage(editor, row, (entries) => [...entries, { account, version, balance }]);
  };
  return [mutationSiteAt(pages[0], list)];
}

/** Returns a site at which a node locks the account of an event right after that event. */
function lockAfter({ spec, events }: HistoryIndex, event: MigrationEvent | undefined): MutationSite[] {
  const hold = spec.postings?.hold;
  if (event === undefined || hold === undefined) return [];
  const { row, account } = event;
  const tx = 'intruder';
  const change = { k: hold, tx, body: { kind: hold, tx, account, change: 1 }, text: undefined };
  return [mutationSiteAt(row, (editor) => void editor.add(events[row], change, row))];
}

/** Returns a site that changes how an operation ended. A result that came only in a late reply has none. */
function replaceCompletion(
  { events }: HistoryIndex,
  row: number | undefined,
  k: string,
  body: BodyFields,
): MutationSite[] {
  if (row === undefined || events[row].v !== 'client') return [];
  return [mutationSiteAt(row, (editor) => editor.set(row, { k, body, text: undefined, why: undefined }))];
}
