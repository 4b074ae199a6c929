import { createFieldScanner, type FieldScanner } from '../../src/history/body-scan.js';
import { createByteNames } from '../../src/history/byte-names.js';
import type { History } from '../../src/history/history.js';
import { firstAbove } from '../evidence/numbers.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { OK, type Operations, operationsOf } from '../evidence/operations.js';
import { holds } from '../evidence/told-set.js';
import { tellBalances } from './by-balances.js';
import { tellVersions } from './by-versions.js';
import { tellWriteSets } from './by-write-sets.js';

/**
 * An operation that ended `ok`, and what it told. Writes stand in streams, numbered from 1: in the model `set` a stream is
 * what one node accepted, in `chain` the versions of one account, in `balance-only` what the only session that writes an
 * account wrote there.
 */
export interface Step {
  operation: number;
  /** The life of its client: it ends with an `info`. */
  session: number;
  at: number;
  /** A refusal is a read. */
  does: 'read' | 'refused' | 'applied';
  /** Whether it was answered before: then its answer is that of old, and shows no state of now. */
  isRepeated: boolean;
  /**
   * The state that it met: of a write that to which it was applied. `silent`: it showed none, and there is nothing to compare;
   * `unclear`: it showed something from which the state does not follow.
   */
  state: State | 'silent' | 'unclear';
  writes: readonly Made[];
  /** Whether its balance cannot reflect all own writes, whatever else it reflects. */
  isShort?: boolean;
}

/** How far a state reaches in each of some streams; and single writes beyond, as `singleOf` numbers them. */
export interface State {
  streams: readonly number[];
  upTo: readonly number[];
  beyond?: readonly number[];
}

export interface Write {
  stream: number;
  seq: number;
}

/** A write that a client was told of, and its place among the known ones of its stream, once it has one; else -1. */
export interface Made extends Write {
  maker: Step;
  place: number;
}

/** Reads what an operation told; `result` has the places of these fields. */
export type Teller = (step: Step, result: FieldScanner) => Pick<Step, 'state' | 'writes' | 'isShort'>;
const FIELDS = ['result', 'write', 'seen', 'also'];

const NONE: readonly Made[] = [];

const TELLERS = { set: tellWriteSets, chain: tellVersions, 'balance-only': tellBalances };

export type SessionLog = ReturnType<typeof sessionLog>;

/** Reads what clients did and were told, once for all checkers of sessions: in the order in which it ended. O(operations). */
export const sessionLog = oncePerHistory((history: History) => {
  const operations = operationsOf(history);
  const model = history.header.spec.observation;
  const streams: string[] = [];
  const steps: Step[] = [];
  const tell = TELLERS[model](history, streams);
  const result = createFieldScanner(history, FIELDS);
  const whatWas = createOutcomeReader(operations, result);
  for (const operation of operations.byEnd) {
    if (operations.ending[operation] !== OK || operations.isHarness(operation)) continue;
    result.scan(operations.end[operation]);
    const does = whatWas(operation);
    if (does === undefined) continue;
    const session = operations.session[operation];
    const at = operations.at[operation];
    const isRepeated = operations.isRepeated[operation] === 1;
    const step: Step = { operation, session, at, does, isRepeated, state: 'silent', writes: NONE, isShort: false };
    const { state, writes, isShort = false } = tell(step, result);
    if (writes.length > 0) step.writes = writes;
    step.state = isRepeated ? 'silent' : state;
    step.isShort = isShort && !isRepeated;
    steps.push(step);
  }
  const known = knownWrites(history, streams, steps);
  return { history, operations, model, streams, steps, known };
});

/** By stream: the numbers of the writes that clients were told of, ascending, and which step made each. */
function knownWrites(history: History, streams: readonly string[], steps: readonly Step[]) {
  const { invoke } = operationsOf(history);
  const txOf = ({ maker }: Made) => history.tx[invoke[maker.operation]];
  const known = streams.map((): Made[] => []);
  for (const { writes } of steps) for (const write of writes) known[write.stream].push(write);
  return known.map((all) => {
    all.sort((a, b) => a.seq - b.seq);
    // In sets a write has a name of its own: of one that several transactions were given nobody can say which a state contains.
    const clashes = all.filter((one, k) => k > 0 && one.seq === all[k - 1].seq && txOf(one) !== txOf(all[k - 1]));
    const shared = new Set(history.header.spec.observation === 'set' ? clashes.map(({ seq }) => seq) : []);
    const writes = all.filter(({ seq }) => !shared.has(seq));
    for (let place = 0; place < writes.length; place++) writes[place].place = place;
    return { seqs: writes.map(({ seq }) => seq), makers: writes.map(({ maker }) => maker) };
  });
}

const WORDS: readonly (string | undefined)[] = ['applied', 'read', 'refused'];

function createOutcomeReader(operations: Operations, result: FieldScanner) {
  const words = createByteNames();
  return (operation: number): Step['does'] | undefined => {
    const place = result.places[0];
    const word = place < 0 ? undefined : words.list[words.at(result.bytes(), place)];
    if (WORDS.includes(word)) return word as Step['does'];
    const { tx, amount, change } = operations.asked(operation);
    if (tx !== undefined && (amount !== undefined || change !== undefined)) return 'applied';
    return operations.result(operation).balance === undefined ? undefined : 'read';
  };
}

/** Whether the state that an operation met contained a write, as far as it told. */
function contains({ state }: Step, { stream, seq }: Write): boolean {
  if (typeof state === 'string') return false;
  return state.upTo[state.streams.indexOf(stream)] >= seq || holds(state.beyond, stream, seq);
}

/** The last step before this one in its session whose state contained a write; itself where there was none. */
export function lastShown({ steps }: SessionLog, step: Step, write: Write): Step {
  const before = steps.slice(0, steps.indexOf(step));
  return before.findLast((one) => one.session === step.session && contains(one, write)) ?? step;
}

/**
 * The step that made a write, if a client was told of it. Versions may fork: of several writes of one name the one is meant
 * that `step` followed, and rather its own session's.
 */
export function makerOf({ known }: SessionLog, { stream, seq }: Write, step: Step): Step | undefined {
  const { seqs, makers } = known[stream];
  const made = makers.slice(firstAbove(seqs, seq - 1), firstAbove(seqs, seq));
  const earlier = made.filter(({ operation }) => operation < step.operation);
  return earlier.findLast(({ session }) => session === step.session) ?? earlier.at(-1) ?? made.at(-1);
}
