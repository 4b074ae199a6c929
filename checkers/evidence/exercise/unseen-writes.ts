import { harnessOf } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { declaresMeaning } from '../../../src/history/meaning.js';
import {
  OBJECT_KINDS,
  OBJECT_OP,
  type ObjectKind,
  type ObjectLog,
  objectLogOf,
} from '../../../src/history/object-log.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import { MICRO_OP, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { tokenText } from '../../../src/history/transactions/tokens.js';
import { MIN_ATTEMPTS } from '../availability/thresholds.js';
import { clientOperationsOf, ENDED_OK } from '../calls/operations.js';
import { finalDisagreementsOf } from '../replicas/final-disagreements.js';
import { unchangedStateOf } from '../replicas/unchanged-state.js';
import { readRecordedObjects } from '../workloads/recorded-objects.js';

/**
 * A run with writes and reads in which no read saw a write, so that a node that stores nothing gives the same results.
 * Either the guarantee allows reads of any age, as weak isolation levels do, or no read could have shown a write.
 */
export interface UnseenWrites {
  of: 'transactions' | 'offsets' | 'objects' | 'state';
  /** The reads that began after a write to their key was acknowledged. A write of the initial value does not count. */
  reads: number;
  /** How many of `reads` were final reads. */
  finalReads: number;
}

type Key = string | number;

/** An operation that may have taken effect. `end` is -1 if it was not acknowledged. */
interface Access {
  invoke: number;
  end: number;
  writes: Key[];
  /** True if it writes the initial value, so that no read can observe the write. */
  resets?: boolean;
  /** The keys that it read without seeing another operation's write. */
  misses: Key[];
}

const SAW_WRITE = 'saw a write';

/** An operation comes after all that were acknowledged before it began. */
type Accesses = Iterable<Access | typeof SAW_WRITE>;

/** `kinds` are the kinds of operation in the history. The search ends at the first read that saw a write. */
export function findUnseenWrites(history: History, kinds: readonly string[]): UnseenWrites | undefined {
  if (kinds.includes('txn') || declaresMeaning(history.header.spec, 'begin'))
    return countMisses(history, 'transactions', accessesOfTransactions(history));
  if (kinds.some((kind) => OFFSET_KINDS.includes(kind))) {
    // Offsets are a side of the workload, whose polls show what was stored.
    const unseen = countMisses(history, 'offsets', accessesOfOffsets(history));
    return unseen?.reads ? unseen : undefined;
  }
  const log = objectLogOf(history) ?? readCheckedObjects(history);
  if (log === undefined) return findUnchangedReplicas(history);
  // Every operation on a lock depends on its state, and none returns it.
  return log.kind !== 'mutex' ? countMisses(history, 'objects', accessesOfObjects(log)) : undefined;
}

/** With few reads, updates may have undone each other unseen. That only leaves the check itself unexercised. */
function findUnchangedReplicas(history: History): UnseenWrites | undefined {
  const isCompared = history.header.checks.some(({ name }) => name === 'replica-agreement');
  const { reads = 0 } = (isCompared && finalDisagreementsOf(history).compared > 0 && unchangedStateOf(history)) || {};
  return reads >= MIN_ATTEMPTS ? { of: 'state', reads, finalReads: 0 } : undefined;
}

function countMisses(history: History, of: UnseenWrites['of'], accesses: Accesses): UnseenWrites | undefined {
  const firstWritten = new Map<Key, number>();
  const unseen: UnseenWrites = { of, reads: 0, finalReads: 0 };
  let hasRead = false;
  let hasWrite = false;
  for (const access of accesses) {
    if (access === SAW_WRITE) return undefined;
    const { invoke, end, writes, resets = false, misses } = access;
    hasRead ||= misses.length > 0;
    hasWrite ||= writes.length > 0 || resets;
    if (end < 0) continue;
    const missed = misses.filter((key) => (firstWritten.get(key) ?? Infinity) < invoke).length;
    unseen.reads += missed;
    if (history.processes[history.process[invoke]].participant === harnessOf(history.header))
      unseen.finalReads += missed;
    for (const key of writes) firstWritten.set(key, Math.min(end, firstWritten.get(key) ?? Infinity));
  }
  return hasRead && hasWrite ? unseen : undefined;
}

function* accessesOfTransactions(history: History): Accesses {
  const log = transactionsOf(history);
  if ('unsupported' in log) return;
  const { count, outcome, first, micro, key, version, list, lists, invoked, completed } = log;
  for (let t = 0; t < count; t++) {
    if (outcome[t] === TX_OUTCOME.fail) continue;
    const isOk = outcome[t] === TX_OUTCOME.ok;
    const ownVersions = new Set<number>();
    const ownKeys = new Set<number>();
    const misses: number[] = [];
    for (let op = first[t]; op < first[t + 1]; op++) {
      if (micro[op] === MICRO_OP.write) {
        ownVersions.add(version[op]);
        ownKeys.add(key[op]);
      } else if (isOk) {
        const seen = list && lists ? lists.subarray(list[op], list[op + 1]) : version.subarray(op, op + 1);
        if (seen.some((one) => one >= 0 && !ownVersions.has(one))) yield SAW_WRITE;
        if (!ownKeys.has(key[op])) misses.push(key[op]);
      }
    }
    yield { invoke: invoked[t], end: isOk && log.hasRealTime ? completed[t] : -1, writes: [...ownKeys], misses };
  }
}

function readCheckedObjects(history: History): ObjectLog | undefined {
  const { checks, spec } = history.header;
  const check = checks.find(({ name }) => name === 'linearizability');
  const model = check && String(check.options.model ?? spec.checkOptions?.linearizability?.model);
  if (model === undefined || !Object.hasOwn(OBJECT_KINDS, model)) return undefined;
  const log = readRecordedObjects(history, model as ObjectKind);
  return 'unsupported' in log ? undefined : log;
}

function* accessesOfObjects(log: ObjectLog): Accesses {
  const { kind, count, object, operation, value, newValue, invoke, end, start, tokens } = log;
  const orAbsent = (token: number) =>
    kind === 'map' && !Number.isNaN(token) && tokenText(tokens, token) === '""' ? Number.NaN : token;
  const initial = start.is === 'known' && kind !== 'queue' ? orAbsent(start.value) : Number.NaN;
  const isInitial = (token: number) => Object.is(orAbsent(token), initial);
  for (let i = 0; i < count; i++) {
    const isCas = operation[i] === OBJECT_OP.cas;
    const isFailedCas = operation[i] === OBJECT_OP['failed-cas'];
    const isRead = operation[i] === OBJECT_OP.read || operation[i] === OBJECT_OP.dequeue;
    const observes = end[i] >= 0 && (isRead || isCas || isFailedCas);
    // A read or a cas saw a write if it found another value than the initial one. A failed cas did if it expected that one.
    if (observes && isInitial(value[i]) === isFailedCas) yield SAW_WRITE;
    const isWrite = !isRead && !isFailedCas;
    const resets = isWrite && isInitial(isCas ? newValue[i] : value[i]);
    const keys = [object[i]];
    yield {
      invoke: invoke[i],
      end: end[i],
      writes: isWrite && !resets ? keys : [],
      resets,
      misses: observes ? keys : [],
    };
  }
}

const LISTINGS = ['assign', 'list_committed_offsets'];
const OFFSET_KINDS = [...LISTINGS, 'commit_offsets'];

function* accessesOfOffsets(history: History): Accesses {
  const { count, invoke, end, ending, args, result } = clientOperationsOf(history);
  // A node may list 0 for a key without a commit.
  const keysIn = (offsets: unknown) =>
    Object.entries(offsets ?? {}).flatMap(([key, at]) => (Number(at) > 0 ? key : []));
  for (let i = 0; i < count; i++) {
    if (ending[i] !== ENDED_OK) continue;
    const request = args(i);
    const reply = result(i);
    const times = { invoke: invoke[i], end: end[i] };
    if (!LISTINGS.includes(String(request.do)))
      yield {
        ...times,
        writes: keysIn(request.do === 'commit_offsets' ? request.offsets : reply.committed),
        misses: [],
      };
    else if (keysIn(reply.offsets).length > 0) yield SAW_WRITE;
    else yield { ...times, writes: [], misses: Array.isArray(request.keys) ? request.keys.map(String) : [] };
  }
}
