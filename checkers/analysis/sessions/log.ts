import type { History } from '../../../src/history/history.js';
import { createFieldScanner, type FieldScanner } from '../../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../../src/history/json/interner.js';
import { firstAbove } from '../numbers.js';
import { oncePerHistory } from '../once-per-history.js';
import { type ClientOperations, clientOperationsOf, ENDED_OK } from '../operations.js';
import { hasExtraWrite } from '../write-set.js';
import { createBalanceDecoder } from './from-balances.js';
import { createVersionDecoder } from './from-versions.js';
import { createWriteSetDecoder } from './from-write-sets.js';

/**
 * An operation that ended `ok`, and what it told. Writes stand in streams, numbered from 1: in the model `set` a stream is
 * what one node accepted, in `chain` the versions of one account, in `balance-only` what the only session that writes an
 * account wrote there.
 */
export interface SessionStep {
  operation: number;
  /** The life of its client: it ends with an `info`. */
  session: number;
  at: number;
  /** A refusal is a read. */
  outcome: 'read' | 'refused' | 'applied';
  /** Whether it was answered before: then its answer is that of old, and shows no state of now. */
  isRepeated: boolean;
  /**
   * The state that it met: of a write that to which it was applied. `silent`: it showed none, and there is nothing to compare;
   * `unclear`: it showed something from which the state does not follow.
   */
  state: SessionReadState | 'silent' | 'unclear';
  writes: readonly AcknowledgedWrite[];
  /** Whether its balance cannot reflect all own writes, whatever else it reflects. */
  lacksOwnWrites?: boolean;
}

/** How far a state reaches in each of some streams; and single writes beyond, as `singleOf` numbers them. */
export interface SessionReadState {
  streams: readonly number[];
  upTo: readonly number[];
  extra?: readonly number[];
}

export interface WriteId {
  stream: number;
  seq: number;
}

/** A write that a client was told of, and its place among the known ones of its stream, once it has one; else -1. */
export interface AcknowledgedWrite extends WriteId {
  writer: SessionStep;
  index: number;
}

/** Reads what an operation told; `result` has the places of these fields. */
export type ResultDecoder = (
  step: SessionStep,
  result: FieldScanner,
) => Pick<SessionStep, 'state' | 'writes' | 'lacksOwnWrites'>;
const FIELDS = ['result', 'write', 'seen', 'also'];

const NONE: readonly AcknowledgedWrite[] = [];

const DECODERS = { set: createWriteSetDecoder, chain: createVersionDecoder, 'balance-only': createBalanceDecoder };

export type SessionAnalysis = ReturnType<typeof sessionAnalysisOf>;

/** Reads what clients did and were told, once for all checkers of sessions: in the order in which it ended. O(operations). */
export const sessionAnalysisOf = oncePerHistory((history: History) => {
  const operations = clientOperationsOf(history);
  const model = history.header.spec.observation;
  const streams: string[] = [];
  const steps: SessionStep[] = [];
  const decode = DECODERS[model](history, streams);
  const result = createFieldScanner(history, FIELDS);
  const readOutcome = createOutcomeReader(operations, result);
  for (const operation of operations.byEnd) {
    if (operations.ending[operation] !== ENDED_OK || operations.isHarness(operation)) continue;
    result.scan(operations.end[operation]);
    const outcome = readOutcome(operation);
    if (outcome === undefined) continue;
    const session = operations.session[operation];
    const at = operations.at[operation];
    const isRepeated = operations.isRepeated[operation] === 1;
    const step: SessionStep = {
      operation,
      session,
      at,
      outcome,
      isRepeated,
      state: 'silent',
      writes: NONE,
      lacksOwnWrites: false,
    };
    const { state, writes, lacksOwnWrites = false } = decode(step, result);
    if (writes.length > 0) step.writes = writes;
    step.state = isRepeated ? 'silent' : state;
    step.lacksOwnWrites = lacksOwnWrites && !isRepeated;
    steps.push(step);
  }
  const known = knownWrites(history, streams, steps);
  return { history, operations, model, streams, steps, known };
});

/** By stream: the numbers of the writes that clients were told of, ascending, and which step made each. */
function knownWrites(history: History, streams: readonly string[], steps: readonly SessionStep[]) {
  const { invoke } = clientOperationsOf(history);
  const txOf = ({ writer }: AcknowledgedWrite) => history.tx[invoke[writer.operation]];
  const known = streams.map((): AcknowledgedWrite[] => []);
  for (const { writes } of steps) for (const write of writes) known[write.stream].push(write);
  return known.map((all) => {
    all.sort((a, b) => a.seq - b.seq);
    // In sets a write has a name of its own: of one that several transactions were given nobody can say which a state contains.
    const clashes = all.filter((one, k) => k > 0 && one.seq === all[k - 1].seq && txOf(one) !== txOf(all[k - 1]));
    const shared = new Set(history.header.spec.observation === 'set' ? clashes.map(({ seq }) => seq) : []);
    const writes = all.filter(({ seq }) => !shared.has(seq));
    for (let index = 0; index < writes.length; index++) writes[index].index = index;
    return { seqs: writes.map(({ seq }) => seq), writers: writes.map(({ writer }) => writer) };
  });
}

const OUTCOMES: readonly (string | undefined)[] = ['applied', 'read', 'refused'];

function createOutcomeReader(operations: ClientOperations, result: FieldScanner) {
  const words = createNameInterner();
  return (operation: number): SessionStep['outcome'] | undefined => {
    const offset = result.offsets[0];
    const word = offset < 0 ? undefined : words.list[words.at(result.bytes(), offset)];
    if (OUTCOMES.includes(word)) return word as SessionStep['outcome'];
    const { tx, amount, change } = operations.args(operation);
    if (tx !== undefined && (amount !== undefined || change !== undefined)) return 'applied';
    return operations.result(operation).balance === undefined ? undefined : 'read';
  };
}

/** Whether the state that an operation met contained a write, as far as it told. */
function contains({ state }: SessionStep, { stream, seq }: WriteId): boolean {
  if (typeof state === 'string') return false;
  return state.upTo[state.streams.indexOf(stream)] >= seq || hasExtraWrite(state.extra, stream, seq);
}

/** The last step before this one in its session whose state contained a write; itself where there was none. */
export function lastStepObserving({ steps }: SessionAnalysis, step: SessionStep, write: WriteId): SessionStep {
  const before = steps.slice(0, steps.indexOf(step));
  return before.findLast((one) => one.session === step.session && contains(one, write)) ?? step;
}

/**
 * The step that made a write, if a client was told of it. Versions may fork: of several writes of one name the one is meant
 * that `step` followed, and rather its own session's.
 */
export function writerOf(
  { known }: SessionAnalysis,
  { stream, seq }: WriteId,
  step: SessionStep,
): SessionStep | undefined {
  const { seqs, writers } = known[stream];
  const candidates = writers.slice(firstAbove(seqs, seq - 1), firstAbove(seqs, seq));
  const earlier = candidates.filter(({ operation }) => operation < step.operation);
  return earlier.findLast(({ session }) => session === step.session) ?? earlier.at(-1) ?? candidates.at(-1);
}
