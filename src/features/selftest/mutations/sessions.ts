import type { BodyFields, EditableEvent } from '../editable-event.js';
import {
  accountStateBefore,
  completionsWithResult,
  eventsOfKind,
  groupIndexed,
  type HistoryIndex,
} from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { editReply, type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations that break a session guarantee by removing one write from the state that a client observes. */
export const SESSION_MUTATIONS = {
  'own-write-unread': (index) => withoutOwn(index, 'read'),
  'refusal-outdated': (index) => withoutOwn(index, 'refused'),
  'write-out-of-order': (index) => withoutOwn(index, 'applied'),
  'read-goes-back': (index) => withoutObserved(index, 'read'),
  'write-before-read': (index) => withoutObserved(index, 'applied'),

  'earlier-write-missing': (index) =>
    readsOfOtherSessions(index, 'applied').flatMap(({ read, earlier }) =>
      omitWriteSites(index, read, writesOf(index, earlier)),
    ),
  'earlier-read-missing': (index) =>
    readsOfOtherSessions(index, 'read').flatMap(({ read, earlier }) =>
      omitWriteSites(index, read, writesIn(index, earlier).slice(-1)),
    ),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

/** A write id: the accepting node and its sequence number or, for versioned accounts, the account and its version. */
type Write = readonly [by: string, seq: number];

/** Returns sites that remove the session's own last write from a result. */
function withoutOwn(index: HistoryIndex, result: string): MutationSite[] {
  return observations(index, result).flatMap(({ read, before }) => {
    const own = before.findLast(({ body }) => body.result === 'applied');
    return own === undefined ? [] : omitWriteSites(index, read, writesOf(index, own));
  });
}

/** Returns sites that remove from a result the last write of another session that this session had observed. */
function withoutObserved(index: HistoryIndex, result: string): MutationSite[] {
  const own = new Set(
    completionsWithResult(index, 'applied').flatMap((writer) =>
      writesOf(index, writer).map((write) => `${writer.process} ${write}`),
    ),
  );
  return observations(index, result).flatMap(({ read, before }) => {
    const othersIn = (earlier: EditableEvent) =>
      earlier.body.result === 'applied' || earlier.body.balance === undefined
        ? []
        : writesIn(index, earlier).filter((write) => !own.has(`${read.process} ${write}`));
    const last = before.findLast((earlier) => othersIn(earlier).length > 0);
    return last === undefined ? [] : omitWriteSites(index, read, othersIn(last).slice(-1));
  });
}

/** Returns each client completion with the given result, along with the earlier completions of its session. */
function observations(
  index: HistoryIndex,
  result: string,
): { read: EditableEvent; before: readonly EditableEvent[] }[] {
  const answered = eventsOfKind(index, 'client', 'ok').filter(({ node }) => index.header.clients.includes(node!));
  return [...groupIndexed(answered, ({ process }) => process).values()].flatMap((session) =>
    session.flatMap((read, position) => {
      // A retry gets the original reply again, so it does not observe the current state.
      const isTarget = read.body.result === result && !isRetry(index, read.ref);
      return isTarget ? [{ read, before: session.slice(0, position) }] : [];
    }),
  );
}

const isRetry = ({ transfers, events }: HistoryIndex, invoke: number) =>
  (transfers.get(events[invoke]?.tx ?? '')?.invokes[0] ?? invoke) !== invoke;

/**
 * Finds reads that include another session's write, each with the write or read that preceded it in that session. Only a
 * write set can include the later write without the earlier one.
 */
function readsOfOtherSessions(
  index: HistoryIndex,
  result: 'applied' | 'read',
): { read: EditableEvent; earlier: EditableEvent }[] {
  if (index.spec.writeSets === undefined) return [];
  return completionsWithResult(index, 'read').flatMap((read) => {
    const earlier = earlierResultOfWriter(index, read, result);
    return earlier === undefined ? [] : [{ read, earlier }];
  });
}

/**
 * Finds the last write of another session that `read` includes, and returns that session's previous matching result.
 */
function earlierResultOfWriter(
  index: HistoryIndex,
  read: EditableEvent,
  result: 'applied' | 'read',
): EditableEvent | undefined {
  const earlier = (later: EditableEvent) =>
    completionsWithResult(index, result).findLast(({ id, process }) => id < later.id && process === later.process);
  const later = completionsWithResult(index, 'applied').findLast(
    (one) =>
      one.id < read.id &&
      one.process !== read.process &&
      writesOf(index, one).every((write) => isIn(index, read, write)) &&
      earlier(one) !== undefined,
  );
  return later && earlier(later);
}

/** Returns the writes that a result acknowledges. */
function writesOf({ spec }: HistoryIndex, { body }: EditableEvent): Write[] {
  if (spec.writeSets !== undefined) return Array.isArray(body.write) ? [body.write as unknown as Write] : [];
  if (!Array.isArray(body.legs)) return [];
  return body.legs.map(({ account, version }) => [account, version] as const);
}

/** Returns the last write of each stream that a read includes. */
function writesIn({ spec }: HistoryIndex, { body }: EditableEvent): Write[] {
  if (spec.writeSets !== undefined) return Object.entries((body.seen ?? {}) as Record<string, number>);
  return Number(body.version) > 0 ? [[String(body.account), Number(body.version)]] : [];
}

function isIn(index: HistoryIndex, read: EditableEvent, [by, seq]: Write): boolean {
  return writesIn(index, read).some((last) => last[0] === by && last[1] >= seq);
}

/** Returns a site that removes one write from a result. With versioned accounts, all later versions are removed too. */
function omitWriteSites(index: HistoryIndex, read: EditableEvent, writes: readonly Write[]): MutationSite[] {
  const write = writes.find((one) => isIn(index, read, one));
  if (write === undefined) return [];
  const [by, seq] = write;
  const { body } = read;
  const siteWith = (change: BodyFields) => [
    mutationSiteAt(read.id, (editor) => editReply(index, editor, read.id, () => change)),
  ];
  if (index.spec.writeSets === undefined) {
    const at = String(index.events[read.ref].body.at);
    const posting = index.postingsByAccount.get(`${at} ${by}`)?.[seq - 1];
    return posting === undefined
      ? []
      : siteWith({ version: seq - 1, balance: accountStateBefore(index, posting, posting.id).balance });
  }
  const apply = eventsOfKind(index, 'node', index.spec.writeSets.apply).find(
    (event) => event.body.by === by && event.body.seq === seq,
  );
  const amount = index.transfers.get(String(body.tx))?.amount ?? 0;
  // A refusal must remain justified by the balance that it reports.
  if (apply === undefined || (body.result === 'refused' && Number(body.balance) - Number(apply.body.change) >= amount))
    return [];
  const { [by]: last, ...others } = body.seen as Record<string, number>;
  const single = Array.from({ length: last - seq }, (_, k) => [by, seq + 1 + k]);
  const also = [...((body.also as unknown[]) ?? []), ...single];
  return siteWith({
    seen: seq > 1 ? { ...others, [by]: seq - 1 } : others,
    also: also.length > 0 ? also : undefined,
    balance: Number(body.balance) - Number(apply.body.change),
  });
}
