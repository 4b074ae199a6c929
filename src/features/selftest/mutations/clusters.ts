import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import {
  completionsWithResult,
  eventsOfKind,
  groupIndexed,
  type HistoryIndex,
  successiveEventPairs,
} from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { editReply, type FindMutationSites, mutationSiteAt } from './sites.js';

/** Mutations of Paxos logs, locks and cross-cluster transfers. */
export const CLUSTER_MUTATIONS = {
  'entry-replaced': (index) =>
    entriesOf(index).flatMap((event) => {
      const other = entriesOf(index).find((one) => one.process === event.process && one.body.tx !== event.body.tx);
      if (other === undefined) return [];
      return [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, { tx: other.body.tx }))];
    }),

  'entries-exchanged': (index) =>
    successiveEventPairs(entriesOf(index)).map(([one, next]) =>
      mutationSiteAt(one.id, (editor) => editor.move(one.id, next.id)),
    ),

  'share-given-up': (index) => {
    const { post, release } = index.spec.postings ?? {};
    if (release === undefined) return [];
    const postsByTx = groupIndexed(eventsOfKind(index, 'node', post), ({ body }) => body.tx);
    return [...postsByTx.values()].flatMap((posts) => {
      const [first] = posts;
      const clusterPosts = posts.filter(({ node }) => groupOf(index, node) === groupOf(index, first.node));
      if (clusterPosts.length === posts.length) return [];
      const abort = (editor: HistoryEditor) => {
        for (const { id } of clusterPosts) {
          editor.set(id, { k: release });
          editor.setBody(id, { kind: release, change: undefined, version: undefined, balance: undefined });
        }
      };
      return [mutationSiteAt(first.id, abort)];
    });
  },

  'lock-ignored': (index) =>
    eventsOfKind(index, 'node', index.spec.postings?.hold).flatMap((event) => {
      const other = [...index.transfers.keys()].find((tx) => tx !== event.body.tx);
      if (other === undefined) return [];
      return [
        mutationSiteAt(event.id, (editor) => void editor.add(event, { body: { ...event.body, tx: other } }, event.id)),
      ];
    }),

  'vote-before-sync': (index) => {
    const { messages } = index.spec.consensus ?? {};
    const proposed = eventsOfKind(index, 'relay', 'deliver').flatMap(({ id, process, ref }) => {
      const { type = '', body } = index.events[ref];
      return messages?.propose.includes(type) ? instancesIn(body, 'entries').map((key) => ({ id, process, key })) : [];
    });
    const syncs = eventsOfKind(index, 'disk', 'sync');
    return eventsOfKind(index, 'relay', 'send').flatMap((vote) => {
      const { process } = vote;
      const proposalRows = (vote.type === messages?.vote ? instancesIn(vote.body, 'accepted') : []).map(
        (key) => proposed.find((one) => one.process === process && one.key === key)?.id ?? vote.id,
      );
      const since = Math.max(...proposalRows);
      const between = syncs.filter((sync) => sync.process === process && sync.id > since && sync.id < vote.id);
      return proposalRows.length > 0 && between.length === 1
        ? [mutationSiteAt(vote.id, (editor) => editor.move(between[0].id, vote.id))]
        : [];
    });
  },

  'read-outdated': (index) => {
    const { latest = [] } = index.spec.recency ?? {};
    return completionsWithResult(index, 'read').flatMap((read) => {
      const { account, version } = read.body;
      const invoke = index.events[read.ref];
      const isKnown = index.balances.some(
        (earlier) =>
          earlier.id < invoke.id &&
          index.events[earlier.id].v === 'client' &&
          earlier.account === account &&
          earlier.version === version,
      );
      if (!latest.includes(String(invoke.body.do)) || !(Number(version) > 0) || !isKnown) return [];
      return [
        mutationSiteAt(read.id, (editor) =>
          editReply(index, editor, read.id, () => ({ version: Number(version) - 1 })),
        ),
      ];
    });
  },
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

/** Returns the events at which nodes execute a transaction in the ordered phase of the log. */
function entriesOf(index: HistoryIndex): readonly EditableEvent[] {
  const { events, ordered } = index.spec.consensus ?? {};
  const all = eventsOfKind(index, 'node', events?.execute).filter(({ body }) => typeof body.tx === 'string');
  return all.filter(({ body }) => ordered === undefined || body.phase === ordered);
}

/** Returns a key of ballot, slot number and phase for each entry that a message proposes or votes for. */
function instancesIn(body: BodyFields, list: string): string[] {
  const entries = Array.isArray(body[list]) ? (body[list] as BodyFields[]) : [];
  return entries.map(({ number, phase }) => `${body.ballot} ${number} ${phase}`);
}

function groupOf({ header }: HistoryIndex, node: string | undefined): string | undefined {
  return Object.entries(header.groups ?? {}).find(([, { nodes }]) => nodes.includes(node!))?.[0];
}
