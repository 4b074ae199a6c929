import { maySkipChange } from '../../../../checkers/evidence/bank/transfer-groups.js';
import { migrationRequestsOf } from '../../../../checkers/evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../../../checkers/evidence/replicas/ownership.js';
import type { BodyFields } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import {
  balancesReportedFrom,
  eventsOfKind,
  type HistoryIndex,
  type IndexedBalance,
  type IndexedPosting,
} from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import {
  type BalanceDeviation,
  bodyEditSites,
  deviationSites,
  editReply,
  type FindMutationSites,
  type MutationSite,
  mutationSiteAt,
} from './sites.js';

/** Mutations for systems whose nodes replicate the same accounts, in ledgers or write sets. */
export const REPLICA_MUTATIONS = {
  'booking-forgotten': (index) => wrongBalanceSites(index, (change) => -change),
  'booking-doubled': (index) => wrongBalanceSites(index, (change) => change),
  'booking-altered': (index) => wrongBalanceSites(index, (change) => Math.sign(change)),
  'booking-misplaced': (index) =>
    replicatedPostings(index)
      .filter(({ change }) => change > 0)
      .flatMap(({ id, node, account, change }) => {
        const { from } = index.events[id].body;
        const other = Object.keys(index.header.accounts).find((name) => name !== account && name !== from);
        if (other === undefined) return [];
        return deviationSitesIfObserved(index, id, [
          { node, account, from: id, by: -change },
          { node, account: other, from: id, by: change },
        ]);
      }),

  'end-misstated': (index) =>
    index.balances
      .filter(({ id, list }) => list === 'accounts' && index.events[id].v === 'client')
      .map(({ id, position, balance }) => {
        const change = ({ accounts }: BodyFields) => ({
          accounts: (accounts as BodyFields[]).map((entry, k) =>
            k === position ? { ...entry, balance: balance + 1 } : entry,
          ),
        });
        return mutationSiteAt(id, (editor) => editReply(index, editor, id, change));
      }),

  'posting-forgotten': (index) => {
    const last = new Map(replicatedPostings(index).map(({ node, id }) => [node, id]));
    return postingsByNodeAndTransfer(index, replicatedPostings(index))
      .filter(
        ([{ node, tx, id }]) => index.transfers.get(tx)?.at !== node && (!hasLedger(index) || last.get(node) === id),
      )
      .flatMap((parts) => {
        const [{ id }] = parts;
        const deviations = parts.map(({ id: from, node, account, change }) => {
          return { node, account, from, by: -change, versions: -1 };
        });
        return deviationSites(
          index,
          id,
          deviations,
          (editor) => dropAll(editor, parts),
          isOmissionHidden(index, parts),
        );
      });
  },

  'posting-doubled': (index) => appliedTwice(index, true),
  'message-doubled': (index) => appliedTwice(index, false),

  'posting-unreported': (index) =>
    postingsByNodeAndTransfer(index, index.postings).map((parts) =>
      mutationSiteAt(parts[0].id, (editor) => dropAll(editor, parts), isOmissionHidden(index, parts)),
    ),

  'write-renamed': (index) => {
    const applies = eventsOfKind(index, 'node', index.spec.writeSets?.apply);
    const seq = 1 + Math.max(...applies.map(({ body }) => Number(body.seq)));
    return bodyEditSites(applies, ({ node, body }) => (body.by === node ? undefined : { seq }));
  },
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const hasLedger = ({ spec }: HistoryIndex) => spec.hashChain !== undefined;

/** Returns the postings to replicated accounts. Systems with money in transit have none. */
function replicatedPostings({ postings, spec }: HistoryIndex): readonly IndexedPosting[] {
  return spec.transit === undefined ? postings : [];
}

/** Groups postings by node and transfer, across incarnations. */
function postingsByNodeAndTransfer(
  { postingsByTxOrRow }: HistoryIndex,
  postings: readonly IndexedPosting[],
): (readonly IndexedPosting[])[] {
  const firsts = new Map(postings.toReversed().map((posting) => [`${posting.node} ${posting.tx}`, posting]));
  return [...firsts.values()].map(({ node, tx }) => postingsByTxOrRow.get(tx)!.filter((part) => part.node === node));
}

function dropAll(editor: HistoryEditor, parts: readonly IndexedPosting[]): void {
  for (const { id } of parts) editor.drop(id);
}

function isOmissionHidden(index: HistoryIndex, parts: readonly IndexedPosting[]): boolean {
  return (
    !reportsMore(index, parts) ||
    parts.every(({ node, tx, account }) => maySkipChange(index.history, node, tx, account))
  );
}

/** Whether the node reports any other event of the same kind as these postings. */
function reportsMore({ events }: HistoryIndex, parts: readonly IndexedPosting[]): boolean {
  const [{ node: reporter, id: first }] = parts;
  const isOther = (id: number) => !parts.some((part) => part.id === id);
  return events.some(({ id, v, k, node }) => v === 'node' && k === events[first].k && node === reporter && isOther(id));
}

function appliedTwice(index: HistoryIndex, isOwn: boolean): MutationSite[] {
  return (index.spec.writeSets === undefined ? [] : replicatedPostings(index))
    .filter(({ id, node }) => (index.events[id].body.by === node) === isOwn)
    .flatMap(({ id, node, account, change }) => {
      const event = index.events[id];
      const body = { ...event.body, balance: Number(event.body.balance) + change };
      const repeat = (editor: HistoryEditor) => void editor.add(event, { body }, id);
      return deviationSites(index, id, [{ node, account, from: id + 1, by: change }], repeat);
    });
}

/** Returns a site for each posting, from which the node's balance is off by `error(change)`. */
function wrongBalanceSites(index: HistoryIndex, error: (change: number) => number): MutationSite[] {
  return replicatedPostings(index).flatMap(({ id, node, account, change }) =>
    deviationSitesIfObserved(index, id, [{ node, account, from: id, by: error(change) }]),
  );
}

/** Like `deviationSites`, but marks the site as undetectable if the node never reports one of the wrong balances. */
function deviationSitesIfObserved(
  index: HistoryIndex,
  row: number,
  deviations: readonly BalanceDeviation[],
): MutationSite[] {
  // The balances in the events of a migration are left to the mutations of migrations.
  const isMigrationEvent = ({ tx = '' }: IndexedBalance) => migrationRequestsOf(index.history).has(tx);
  const isUndetectable = deviations.every((one) => balancesReportedFrom(index, one, row).every(isMigrationEvent));
  const sites = deviationSites(index, row, deviations, undefined, isUndetectable);
  // Replicas are compared by their final balances, which do not include an account that has left the node's cluster.
  const { ofNode, ofAccount, lastMoveOf } = ownershipTimelineOf(index.history);
  const hasLeft = ({ node, account }: BalanceDeviation) =>
    lastMoveOf(account) !== undefined && ofAccount(account) !== ofNode(node);
  return deviations.every(hasLeft) ? sites.map((site) => ({ ...site, hiddenFrom: 'replica-agreement' })) : sites;
}
