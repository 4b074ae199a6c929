import { ERROR_CODES } from '../../history/error-codes.js';
import { canonicalJson } from '../../history/json/exact-json.js';
import { integerIn } from '../../hosts/node-api/random.js';

/** The body of a request to a service, or of its reply. */
export type ServiceBody = Readonly<Record<string, unknown>>;

/** A deterministic state machine. Returns the reply without `in_reply_to`, or undefined if it does not know the request's type. */
export type ServiceMachine = (request: ServiceBody, sender: string) => ServiceBody | undefined;

/** The services that the harness provides to nodes, as Maelstrom does. A system's traits list the ones that it has. */
export const KEY_VALUE_SERVICES: Readonly<Record<string, (random: () => number) => ServiceMachine>> = {
  'lin-kv': createLinKvService,
  'seq-kv': createSeqKvService,
  'lww-kv': createLwwKvService,
  'lin-tso': createLinTsoService,
};

/** A linearizable timestamp oracle. */
export function createLinTsoService(): ServiceMachine {
  let next = 0;
  return ({ type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : undefined);
}

/** A linearizable key-value store. */
export function createLinKvService(): ServiceMachine {
  const values = new Map<string, StoredValue>();
  return (request) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const { reply, written } = applyToRegister(request, values.get(key));
    if (written !== undefined) values.set(key, written);
    return reply;
  };
}

/** The number of recent states from which a request may be answered. */
export const SEQ_KV_STATES = 32;

/**
 * A sequentially consistent key-value store. The whole store goes through one numbered sequence of states. A request is
 * tried on a random state that is no older than the last one that its sender used. If it changes nothing there, it is
 * answered from that state. Otherwise it runs on the newest state.
 */
export function createSeqKvService(random: () => number): ServiceMachine {
  /** For each key: its values, oldest first, each with the number of the first state that has it. */
  const versions = new Map<string, { since: number; stored: StoredValue }[]>();
  /** For each sender: the last state that it used. */
  const floors = new Map<string, number>();
  let newest = 0;

  return (request, sender) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const ofKey = versions.get(key) ?? [];
    const state = integerIn(random(), Math.max(floors.get(sender) ?? 0, newest - SEQ_KV_STATES + 1), newest);
    const seen = ofKey.findLast(({ since }) => since <= state)?.stored;
    const attempt = applyToRegister(request, seen);
    if (attempt.written === undefined || attempt.written.text === seen?.text) {
      floors.set(sender, state);
      return attempt.reply;
    }
    const { reply, written } = applyToRegister(request, ofKey.at(-1)?.stored);
    floors.set(sender, ++newest);
    if (written !== undefined) versions.set(key, [...ofKey.slice(-SEQ_KV_STATES), { since: newest, stored: written }]);
    return reply;
  };
}

const REPLICAS = 5;

interface LwwReplica {
  /** A logical clock. It counts writes, and catches up with the replicas that this one merges from. */
  clock: number;
  entries: Map<string, LwwEntry>;
}

interface LwwEntry {
  stored: StoredValue;
  /** The clock of the write, with the replica's index to break ties. */
  timestamp: number;
}

/**
 * An eventually consistent key-value store. Each request goes to a random replica, which first merges the key from another
 * random one. The write with the higher timestamp wins, so an acknowledged write may be lost.
 */
export function createLwwKvService(random: () => number): ServiceMachine {
  const replicas = Array.from({ length: REPLICAS }, (): LwwReplica => ({ clock: 0, entries: new Map() }));
  const pick = () => integerIn(random(), 0, REPLICAS - 1);

  return (request) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const index = pick();
    const replica = replicas[index]!;
    mergeKey(replica, replicas[pick()]!, key);
    const { reply, written } = applyToRegister(request, replica.entries.get(key)?.stored);
    if (written !== undefined)
      replica.entries.set(key, { stored: written, timestamp: ++replica.clock * REPLICAS + index });
    return reply;
  };
}

function mergeKey(target: LwwReplica, source: LwwReplica, key: string): void {
  target.clock = Math.max(target.clock, source.clock);
  const entry = source.entries.get(key);
  if (entry !== undefined && entry.timestamp > (target.entries.get(key)?.timestamp ?? 0))
    target.entries.set(key, entry);
}

/** What a key holds. `text` is equal for values that are equal by structure. */
interface StoredValue {
  value: unknown;
  text: string;
}

/** The effect of a request on one key. */
interface RegisterStep {
  reply: ServiceBody;
  /** Present if the request stores a value, which may equal the current one. */
  written?: StoredValue;
}

function isRegisterRequest({ type }: ServiceBody): boolean {
  return type === 'read' || type === 'write' || type === 'cas';
}

/** Applies `read`, `write` or `cas` to a key. `current` is undefined if the key does not exist. */
function applyToRegister(request: ServiceBody, current: StoredValue | undefined): RegisterStep {
  if (request.type === 'write') return store('write_ok', request.value);
  if (current === undefined) {
    if (request.type === 'cas' && request.create_if_not_exists === true) return store('cas_ok', request.to);
    return { reply: { type: 'error', code: ERROR_CODES.keyDoesNotExist.code, text: 'key does not exist' } };
  }
  if (request.type === 'read') return { reply: { type: 'read_ok', value: current.value } };
  const expected = canonicalJson(request.from);
  if (expected === current.text) return store('cas_ok', request.to);
  const text = `current value ${current.text} is not ${expected}`;
  return { reply: { type: 'error', code: ERROR_CODES.preconditionFailed.code, text } };
}

function store(type: string, value: unknown): RegisterStep {
  return { reply: { type }, written: { value, text: canonicalJson(value) } };
}
