/**
 * Saves, compares and restores the streams and key-value buckets of a NATS JetStream server. A saved state is a copy of each stream in
 * this process, and later reads fetch only the messages that the copy lacks.
 *
 * A restore never recreates a stream or rewinds its sequence, so consumers keep their positions. In a stream, it deletes the new
 * messages: if ORDERS had messages 1 to 3 and a trial adds 4, that one is deleted, and the next trial publishes number 5. In a
 * bucket, it writes the saved values again, so that watchers learn of them.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { JetStreamManager, NatsConnection, StoredMsg, StreamInfo } from 'nats';
import type { StoreChange } from '../../../history/trial-events.js';
import { connectToNatsMember } from '../requests/nats.js';
import {
  diffStoredRows,
  formatStoredBytes,
  MAX_SAVED_BYTES,
  requireWithinLimit,
  type Store,
  StoreError,
} from './store.js';

const MAX_MESSAGES = 20_000;
const FETCH_BATCH = 500;
const NO_MESSAGE_FOUND = 10037;
/** The shortest duplicate window that servers accept. */
const MIN_DUPLICATE_WINDOW_MS = 100;
/** The time for what a server does after its reply: delivering to watchers, and running a timer that is due. */
const SERVER_DELAY_MS = 20;

interface StreamCopy {
  info: StreamInfo;
  messages: StoredMsg[];
}

/** A stream now, and how it differs from the latest save or restore. */
interface StreamChange extends StreamCopy {
  saved: StoredMsg[];
  added: StoredMsg[];
  /** Without the messages that have merely expired. */
  removed: StoredMsg[];
  /** The number of new messages, including those that are gone again, as in a work queue. */
  publishedCount: number;
}

interface Session {
  connection: NatsConnection;
  streams: JetStreamManager['streams'];
}

export function createJetStreamStore(url: string): Store {
  let session: Session | undefined;
  const stack: Map<string, StreamCopy>[] = [];
  let latest = new Map<string, StreamCopy>();

  /** Updates `latest`, and returns the names of all streams. */
  async function refresh(): Promise<string[]> {
    session ??= await openSession(url);
    const all: StreamInfo[] = [];
    for await (const info of session.streams.list()) all.push(info);
    // Mirrors and object stores are not compared. `save` lists them as omissions.
    const compared = all.filter(({ config }) => !config.mirror && !config.name.startsWith('OBJ_'));
    const total = (key: 'messages' | 'bytes') => compared.reduce((sum, { state }) => sum + state[key], 0);
    requireWithinLimit(total('messages'), MAX_MESSAGES, 'messages');
    requireWithinLimit(total('bytes'), MAX_SAVED_BYTES, 'bytes');
    const copies = new Map<string, StreamCopy>();
    for (const info of compared)
      copies.set(info.config.name, await updateCopy(session, info, latest.get(info.config.name)));
    latest = copies;
    return all.map(({ config }) => config.name);
  }

  async function listChanges(): Promise<StreamChange[]> {
    const saved = stack.at(-1)!;
    await refresh();
    for (const [name, { info }] of saved)
      if ((latest.get(name)?.info.state.last_seq ?? -1) < info.state.last_seq)
        throw new StoreError(`the stream ${name} was deleted. Delete streams only in "prepare" or "given"`);
    return [...latest].flatMap(([name, copy]) =>
      copy === saved.get(name) ? [] : compareCopies(saved.get(name), copy),
    );
  }

  return {
    async save({ level }) {
      const names = await refresh();
      stack[level] = new Map(latest);
      return names.filter((name) => !latest.has(name)).map((name) => `the stream ${name}`);
    },
    read: async () => (await listChanges()).flatMap((change) => (isBucket(change) ? readBucket : readStream)(change)),
    async restore({ level }) {
      stack.length = level + 1;
      for (const change of await listChanges()) {
        const messages = await (isBucket(change) ? restoreBucket : restoreStream)(session!, change);
        stack[level]!.set(change.info.config.name, { info: change.info, messages });
      }
    },
    async redeliver(subjects) {
      session ??= await openSession(url);
      for (const subject of subjects) session.connection.publish(subject, '-NAK');
      await session.connection.flush();
    },
    disconnect() {
      session?.connection.close().catch(() => {});
      session = undefined;
    },
  };
}

async function openSession(url: string): Promise<Session> {
  const connection = await connectToNatsMember(url);
  return { connection, streams: (await connection.jetstreamManager({ checkAPI: false })).streams };
}

/** Returns `known` itself if the stream has not changed. */
async function updateCopy(session: Session, listed: StreamInfo, known: StreamCopy | undefined): Promise<StreamCopy> {
  const { config, state } = listed;
  if (known?.info.state.last_seq === state.last_seq && known.messages.length === state.messages) return known;
  const info = state.num_deleted ? await session.streams.info(config.name, { deleted_details: true }) : listed;
  const { first_seq: first, last_seq: last } = info.state;
  const deleted = new Set(info.state.deleted);
  const messages = known?.messages.filter(({ seq }) => seq >= first && !deleted.has(seq)) ?? [];
  const start = Math.max(first, (known?.info.state.last_seq ?? 0) + 1);
  const missing = Array.from({ length: last - start + 1 }, (_, i) => start + i).filter((seq) => !deleted.has(seq));
  while (missing.length > 0) {
    const batch = missing.splice(0, FETCH_BATCH).map((seq) => fetchMessage(session, config.name, seq));
    messages.push(...(await Promise.all(batch)).flat());
  }
  return { info, messages };
}

async function fetchMessage({ streams }: Session, stream: string, seq: number): Promise<StoredMsg[]> {
  try {
    return [await streams.getMessage(stream, { seq })];
  } catch (error) {
    if (Object(error).api_error?.err_code === NO_MESSAGE_FOUND) return [];
    throw error;
  }
}

function compareCopies(before: StreamCopy | undefined, after: StreamCopy): StreamChange {
  const { config, state } = after.info;
  const saved = before?.messages ?? [];
  const hasExpired = ({ time }: StoredMsg) => config.max_age > 0 && Date.now() - time.getTime() >= config.max_age / 1e6;
  return {
    ...after,
    saved,
    added: subtractMessages(after.messages, saved),
    removed: subtractMessages(saved, after.messages).filter((message) => !hasExpired(message)),
    publishedCount: state.last_seq - (before?.info.state.last_seq ?? 0),
  };
}

function subtractMessages(messages: StoredMsg[], others: StoredMsg[]): StoredMsg[] {
  const excluded = new Set(others.map(({ seq }) => seq));
  return messages.filter(({ seq }) => !excluded.has(seq));
}

// Streams

const messageIdOf = ({ header }: StoredMsg) => header.get('Nats-Msg-Id');

function readStream({ info: { config }, saved, added, removed }: StreamChange): StoreChange[] {
  // Without the restores, the server would have dropped a message that repeats the ID of a saved one.
  const isDuplicate = (later: StoredMsg) =>
    saved.some(
      (one) => messageIdOf(one) === messageIdOf(later) && +later.time - +one.time < config.duplicate_window / 1e6,
    );
  if (added.filter(messageIdOf).some(isDuplicate))
    throw new StoreError(
      `a restore made the stream ${config.name} forget a Nats-Msg-Id of "given". Use other IDs in "given"`,
    );
  const toRow = ({ subject, data }: StoredMsg) => ({ subject, data: formatStoredBytes(data) });
  return diffStoredRows({ name: config.name, kind: 'stream' }, removed.map(toRow), added.map(toRow));
}

/** Returns the messages that now stand for the saved state. */
async function restoreStream(session: Session, change: StreamChange): Promise<StoredMsg[]> {
  const { info, saved, added, publishedCount } = change;
  const { name, deny_purge } = info.config;
  const canPurge = saved.length === 0 && !deny_purge;
  const obstacle = findObstacle(change, canPurge);
  if (obstacle !== undefined) throw new StoreError(`the stream ${name} ${obstacle}. Only a new start restores it`);
  if (canPurge && added.length > 0) await session.streams.purge(name);
  else await Promise.all(added.map(({ seq }) => session.streams.deleteMessage(name, seq, false)));
  await requireLastMessages(session, change);
  if (publishedCount > added.length || added.some(messageIdOf)) await forgetMessageIds(session, info);
  return saved;
}

function findObstacle({ info, added, removed }: StreamChange, canPurge: boolean): string | undefined {
  if (removed.length > 0) return 'has lost saved messages, which its consumers would get again';
  if (added.length > 0 && !canPurge && info.config.deny_delete) return 'forbids deleting messages';
  if (added.some(({ header }) => header.has('Nats-Expected-Last-Sequence') || header.has('Nats-Expected-Last-Msg-Id')))
    return 'has a publisher that depends on its last sequence or ID';
  return undefined;
}

/**
 * Once the last message of a subject is deleted, older servers such as 2.9 do not find the one before it. Throws StoreError if that has
 * happened, and a publisher depends on the subject's last sequence.
 */
async function requireLastMessages(
  { streams }: Session,
  { info, saved, added, messages }: StreamChange,
): Promise<void> {
  const { name } = info.config;
  if (!messages.some(({ header }) => header.has('Nats-Expected-Last-Subject-Sequence'))) return;
  for (const subject of listSubjects(added)) {
    const last = await streams.getMessage(name, { last_by_subj: subject }).catch(() => undefined);
    if (last?.seq !== findLast(saved, subject)?.seq)
      throw new StoreError(
        `the stream ${name} has lost track of a subject's last sequence. Only a new start restores it`,
      );
  }
}

/**
 * The next trial may send the same message IDs, but a server remembers those of deleted messages until they leave the duplicate window.
 * So the window is shortened for a moment.
 */
async function forgetMessageIds({ streams }: Session, { config }: StreamInfo): Promise<void> {
  const { name, duplicate_window } = config;
  await sleep(MIN_DUPLICATE_WINDOW_MS);
  if (!(duplicate_window > MIN_DUPLICATE_WINDOW_MS * 1e6)) return;
  await streams.update(name, { duplicate_window: MIN_DUPLICATE_WINDOW_MS * 1e6 });
  await sleep(SERVER_DELAY_MS);
  await streams.update(name, { duplicate_window });
}

// Buckets

const isBucket = ({ info }: StreamCopy) => info.config.name.startsWith('KV_');
const hasValue = ({ header }: StoredMsg) => !header.has('KV-Operation') && !header.has('Nats-Marker-Reason');
const listSubjects = (messages: StoredMsg[]) => new Set(messages.map(({ subject }) => subject));
const findLast = (messages: StoredMsg[], subject: string) => messages.findLast((one) => one.subject === subject);

function readBucket({ saved, messages, added, removed }: StreamChange): StoreChange[] {
  const toRows = (last?: StoredMsg) => (last && hasValue(last) ? [{ value: formatStoredBytes(last.data) }] : []);
  return [...listSubjects([...added, ...removed])].flatMap((subject) =>
    diffStoredRows(
      { name: subject.slice('$KV.'.length), kind: 'key' },
      toRows(findLast(saved, subject)),
      toRows(findLast(messages, subject)),
    ),
  );
}

/** Returns the messages that now stand for the saved state. Keys that have expired come back too. */
async function restoreBucket(session: Session, { info, saved, messages, added }: StreamChange): Promise<StoredMsg[]> {
  const { headers } = await import('nats');
  const { name } = info.config;
  async function restoreKey(subject: string): Promise<StoredMsg[]> {
    const last = findLast(saved, subject);
    const header = headers();
    if (last === undefined || !hasValue(last)) header.set('KV-Operation', 'DEL');
    if (info.config.max_msgs_per_subject !== 1) header.set('Nats-Rollup', 'sub');
    const { seq } = await session.connection.jetstream().publish(subject, last?.data, { headers: header });
    if (last !== undefined) return fetchMessage(session, name, seq);
    // Clients can distinguish a deleted key from one that never existed, so the marker is purged once watchers have got it.
    await sleep(SERVER_DELAY_MS);
    await session.streams.purge(name, { filter: subject });
    return [];
  }
  const subjects = listSubjects([...added, ...subtractMessages(saved, messages)]);
  const written = await Promise.all([...subjects].map(restoreKey));
  return [...saved.filter(({ subject }) => !subjects.has(subject)), ...written.flat()];
}
