/**
 * Turns each successful client operation into a step, which has the writes that it made and the state that it saw. A write is
 * identified by a stream and a sequence number in it. The system's `observation` says what a stream is:
 *
 *     set            the writes that one node has accepted; a reply lists the writes that it reflects
 *     chain          the versions of one account; a reply has one version, which includes all lower ones
 *     balance-only   the writes of one session to one account; from-balances.ts infers them from the balance
 *
 * A state is `silent` if the reply shows none, and `unclear` if it shows one that cannot be decoded.
 */

import type { History } from '../../../src/history/history.js';
import { createFieldScanner, type FieldScanner } from '../../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../../src/history/json/interner.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { type ClientOperations, clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { createVersionDecoder } from '../../evidence/versions/from-versions.js';
import { createWriteSetDecoder } from '../../evidence/versions/from-write-sets.js';
import {
  type AcknowledgedWrite,
  SESSION_RESULT_FIELDS,
  type SessionStep,
  type WriteId,
} from '../../evidence/versions/steps.js';
import { hasExtraWrite } from '../../evidence/versions/write-set.js';
import { createBalanceDecoder } from './from-balances.js';

const NONE: readonly AcknowledgedWrite[] = [];

const DECODERS = { set: createWriteSetDecoder, chain: createVersionDecoder, 'balance-only': createBalanceDecoder };

export type SessionAnalysis = ReturnType<typeof sessionAnalysisOf>;

/**
 * Decodes all successful client operations into steps, in completion order. Shared by the session checkers.
 * O(operations).
 */
export const sessionAnalysisOf = oncePerHistory((history: History) => {
  const operations = clientOperationsOf(history);
  const model = history.header.spec.observation;
  const streams: string[] = [];
  const steps: SessionStep[] = [];
  const decode = DECODERS[model](history, streams);
  const result = createFieldScanner(history, SESSION_RESULT_FIELDS);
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
    const { state, writes, lacksOwnWrites = false, matchesOwnWrites } = decode(step, result);
    if (writes.length > 0) step.writes = writes;
    step.state = isRepeated ? 'silent' : state;
    step.lacksOwnWrites = lacksOwnWrites && !isRepeated;
    if (matchesOwnWrites) step.matchesOwnWrites = true;
    steps.push(step);
  }
  const known = knownWrites(history, streams, steps);
  return { history, operations, model, streams, steps, known };
});

/** For each stream: the sequence numbers of its acknowledged writes, ascending, and the step that made each. */
function knownWrites(history: History, streams: readonly string[], steps: readonly SessionStep[]) {
  const { invoke } = clientOperationsOf(history);
  const txOf = ({ writer }: AcknowledgedWrite) => history.tx[invoke[writer.operation]];
  const known = streams.map((): AcknowledgedWrite[] => []);
  for (const { writes } of steps) for (const write of writes) known[write.stream].push(write);
  return known.map((all) => {
    all.sort((a, b) => a.seq - b.seq);
    // In a write set, ids must be unique. If several transactions share one, it is unknown which a state contains, so
    // drop it.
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

/** Returns true if the step's state is known to contain the write. */
function contains({ state }: SessionStep, { stream, seq }: WriteId): boolean {
  if (typeof state === 'string') return false;
  return state.upTo[state.streams.indexOf(stream)] >= seq || hasExtraWrite(state.extra, stream, seq);
}

/**
 * Returns the latest earlier step of the same session whose state contained the write, or `step` itself if there is
 * none.
 */
export function lastStepObserving({ steps }: SessionAnalysis, step: SessionStep, write: WriteId): SessionStep {
  const before = steps.slice(0, steps.indexOf(step));
  return before.findLast((one) => one.session === step.session && contains(one, write)) ?? step;
}

/**
 * Returns the step that made a write, if it was acknowledged. Versions may fork, so several writes can share an id.
 * Prefers one that was invoked before `step`, and among those one from the same session.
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
