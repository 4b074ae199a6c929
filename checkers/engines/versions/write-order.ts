/**
 * Checks monotonic writes and writes-follow-reads. Before each write, a session requires its own earlier writes or those that it
 * has observed, depending on `dependency`. If c1 writes n1:1 and then n2:1, monotonic writes can fail in two ways:
 *
 *     order       n2 applies n2:1 to a state that lacks n1:1
 *     elsewhere   any reply or final read shows a state with n2:1 but without n1:1
 *
 * A write is identified by a stream, such as the node n1, and a sequence number. For each of its `streams`, a state has all writes
 * `upTo` some number. It has gaps if it also has `extra` writes beyond that. A write is known if it was acknowledged.
 */

import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import type { Findings } from '../../base/checker.js';
import { step } from '../../base/findings.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import type { SessionReadState, SessionStep, WriteId } from '../../evidence/versions/steps.js';
import { parseWriteSet, unpackWriteId, withExtraWrite } from '../../evidence/versions/write-set.js';
import {
  firstMissingWrite,
  followSessions,
  highestRequired,
  type RequiredWrites,
  type SessionDependency,
  type SessionState,
} from './check.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionRequest,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from './findings.js';
import { lastStepObserving, type SessionAnalysis, sessionAnalysisOf } from './log.js';

export const ORDER_RULE = 'order';
export const ELSEWHERE_RULE = 'elsewhere';

/**
 * Checks that a write never appears without the writes that its session required before it: in the state that it was
 * applied to (rule `order`), and in every observed state that contains it (rule `elsewhere`).
 */
export function checkSessionWriteOrder(history: History, dependency: SessionDependency): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const stateChecker = createStateChecker(log, dependency, (observed, writer, missing) =>
    findings.reportMissing(ELSEWHERE_RULE, writer, missing, () => {
      const { missingText, steps } = describeMissing(log, dependency, writer, missing);
      const where = formatState(log, observed);
      const write = formatOwnWrite(log, writer);
      return [
        `${where} contains ${write}, but is missing ${missingText}.`,
        ...steps,
        step(`${sessionNodeOf(log, writer)} applies ${write}`, end[writer.operation]),
        step(`${where} contains only the later write`, observed.row),
      ];
    }),
  );
  const onMiss = (writer: SessionStep, missing: WriteId) =>
    findings.reportMissing(ORDER_RULE, writer, missing, () => {
      const { missingText, steps } = describeMissing(log, dependency, writer, missing);
      const node = sessionNodeOf(log, writer);
      const write = formatOwnWrite(log, writer);
      return [
        `${node} applied ${write} to a state that was missing ${missingText}.`,
        ...steps,
        step(`${node} applies ${write} without the earlier write`, end[writer.operation]),
      ];
    });
  const coverage = followSessions(log, dependency, 'writes', onMiss, stateChecker.noteWrites);
  const { states, abandoned } = stateChecker.checkAll();
  if (abandoned > 0) {
    const why = `replicas lag so far behind that ${abandoned} searches for missing writes were abandoned`;
    findings.unjudged(ELSEWHERE_RULE, 'budget', why);
  }
  findings.markUnclear(ORDER_RULE, coverage.unclear);
  if (coverage.pairs > 0)
    findings.markUnclear(ELSEWHERE_RULE, log.steps.filter(({ state }) => state === 'unclear').length);
  return findings.done(coverage, { states });
}

function formatOwnWrite(log: SessionAnalysis, writer: SessionStep): string {
  return `${sessionClientOf(log, writer)}'s ${formatSessionRequest(log, writer)}`;
}

function formatState(log: SessionAnalysis, { by }: ObservedState): string {
  if (typeof by === 'string') return `${by}'s final state`;
  const hasBalance = typeof log.operations.result(by.operation).balance === 'number';
  const detail = hasBalance ? ` (${formatSessionResult(log, by)})` : '';
  return `the state that ${sessionClientOf(log, by)} observed at ${sessionNodeOf(log, by)}${detail}`;
}

function describeMissing(log: SessionAnalysis, dependency: SessionDependency, writer: SessionStep, missing: WriteId) {
  const { name, node, row } = describeSessionWrite(log, missing, writer);
  const client = sessionClientOf(log, writer);
  const acceptedBy = node === '' ? '' : ` from ${node}`;
  if (dependency === 'own')
    return {
      missingText: `${client}'s earlier ${name}${acceptedBy}`,
      steps: [step(`${node} acknowledges ${client}'s ${name}`, row)],
    };
  const observedAt = log.operations.end[lastStepObserving(log, writer, missing).operation];
  const steps = [step(`${node} applies ${name}`, row), step(`${client} observes ${name}`, observedAt)];
  return { missingText: `${name}${acceptedBy}, which ${client} had observed before writing`, steps };
}

/** A state observed by a session step (including the step's own writes), or returned by a node in the final read. */
interface ObservedState {
  state: SessionReadState;
  row: number;
  by: SessionStep | string;
}

/** The budget for searching states with gaps, in writes examined. Searches beyond it are abandoned. */
const MAX_SEARCH_STEPS = 5_000_000;

/**
 * Checks every observed state: if it contains a write, it must contain what that write's session required before it.
 * The requirements of each stream prefix are computed once, so a correct state costs O(streams^2). `onViolation` is
 * called for a state that contains a write of `writer` but lacks a write that it required.
 */
function createStateChecker(
  log: SessionAnalysis,
  dependency: SessionDependency,
  onViolation: (observed: ObservedState, writer: SessionStep, missing: WriteId) => void,
) {
  const { known } = log;
  const relatedStreams = findRelatedStreams(log);
  /**
   * `bounds[stream][other][i]` is the highest sequence number of stream `other` that the i-th known write of `stream`
   * requires. `checkAll` turns it into a running maximum, which covers that write and all before it.
   */
  const bounds = known.map(({ seqs }, stream) => {
    const reach: Int32Array[] = [];
    for (const other of relatedStreams[stream]) reach[other] = new Int32Array(seqs.length);
    return reach;
  });
  let requiredBefore: RequiredWrites[][] | undefined;
  let budget = MAX_SEARCH_STEPS;
  let abandoned = 0;
  let states = 0;

  function checkState(observed: ObservedState): void {
    states++;
    const { streams: all, upTo, extra = NO_WRITES.extra } = observed.state;
    for (let k = 0; k < all.length; k++) {
      const { seqs, writers } = known[all[k]];
      const last = lastUpTo(seqs, upTo[k]);
      const reach = bounds[all[k]];
      for (let other = 0; last >= 0 && other < all.length; other++) {
        const max = reach[all[other]];
        for (let index = last; index >= 0 && max[index] > upTo[other]; index--) {
          // If the state has no gaps, it is enough to check the first write that has this requirement.
          if (extra.length === 0) index = firstAbove(max, max[index] - 1);
          else if (--budget < 0) return void abandoned++;
          checkWrite(observed, writers[index], other);
        }
      }
    }
    for (const id of extra) {
      const { stream, seq } = unpackWriteId(id);
      const { seqs, writers } = known[stream];
      const index = lastUpTo(seqs, seq);
      if (seqs[index] !== seq) continue;
      for (let other = 0; other < all.length; other++) checkWrite(observed, writers[index], other);
    }
  }

  function checkWrite(observed: ObservedState, writer: SessionStep, k: number): void {
    const stream = observed.state.streams[k];
    requiredBefore ??= copyRequired(log, dependency, relatedStreams);
    const required = requiredBefore[writer.operation]?.[stream];
    if (writer === observed.by || required === undefined) return;
    const seq = firstMissingWrite(required, stream, observed.state.upTo[k], observed.state.extra);
    if (seq > 0) onViolation(observed, writer, { stream, seq });
  }

  return {
    noteWrites(step: SessionStep, session: SessionState): void {
      for (const { stream, index } of step.writes) {
        if (index < 0) continue;
        for (const other of relatedStreams[stream])
          bounds[stream][other][index] = highestRequired(requiredIn(log, dependency, session, other));
      }
    },
    /**
     * Checks the state after each operation and each final write set. Returns the number of states and of abandoned
     * searches.
     */
    checkAll() {
      for (const max of bounds.flatMap((reach, stream) => relatedStreams[stream].map((other) => reach[other])))
        for (let index = 1; index < max.length; index++) max[index] = Math.max(max[index], max[index - 1]);
      forEachState(log, checkState);
      return { states, abandoned };
    },
  };
}

/**
 * Returns the index of the last known write up to `seq`, or -1. The fast path covers streams whose writes are all
 * known.
 */
function lastUpTo(seqs: readonly number[], seq: number): number {
  const isDense = seq > 0 && seq < seqs.length && seqs[seq - 1] === seq && seqs[seq] > seq;
  return (isDense ? seq : firstAbove(seqs, seq)) - 1;
}

/**
 * Returns the writes of a stream that the session's next write requires. With write sets, a state covers all streams,
 * so the session's last own write is enough: it requires the earlier ones in turn.
 */
function requiredIn(
  { model }: SessionAnalysis,
  dependency: SessionDependency,
  { byStream, last }: SessionState,
  stream: number,
): RequiredWrites {
  return dependency === 'own' && model === 'set' && stream !== last ? NO_WRITES : (byStream[stream] ?? NO_WRITES);
}

/**
 * Returns the required writes for each write operation and stream; for own writes, only the last one. This takes a
 * second pass, so it runs only when a state may be in violation.
 */
function copyRequired(
  log: SessionAnalysis,
  dependency: SessionDependency,
  relatedStreams: readonly number[][],
): RequiredWrites[][] {
  const requiredBefore: RequiredWrites[][] = [];
  const copy = ({ operation, writes }: SessionStep, session: SessionState) => {
    requiredBefore[operation] = [];
    for (const other of writes.flatMap(({ stream }) => relatedStreams[stream])) {
      const { upTo, extra: requiredExtra } = requiredIn(log, dependency, session, other);
      requiredBefore[operation][other] = { upTo, extra: requiredExtra.slice(dependency === 'own' ? -1 : 0) };
    }
  };
  followSessions(log, dependency, 'writes', () => {}, copy);
  return requiredBefore;
}

/** For each stream: the streams that appear with it in some state. With write sets, every state covers all streams. */
function findRelatedStreams({ steps, streams, model }: SessionAnalysis): number[][] {
  const relatedStreams = streams.map(() => new Set(model === 'set' ? streams.keys() : []));
  let together: readonly number[] = [];
  for (const { state } of steps) {
    if (typeof state === 'string' || state.streams === together) continue;
    together = state.streams;
    for (const a of together) for (const b of together) relatedStreams[a].add(b);
  }
  return relatedStreams.map((some) => [...some]);
}

function forEachState(
  { history, operations, steps, streams, model }: SessionAnalysis,
  visit: (observed: ObservedState) => void,
): void {
  for (const step of steps) {
    const { state, writes, operation } = step;
    if (typeof state === 'string' || (state.streams.length < 2 && state.extra === undefined)) continue;
    visit({ state: stateAfter(state, writes), row: operations.end[operation], by: step });
  }
  for (const { node, accounts } of model === 'set' ? finalReadsOf(history).dumps : []) {
    for (const entry of accounts.values()) {
      const set = parseWriteSet(history, entry);
      if (set !== undefined) visit({ state: { streams: [...streams.keys()], ...set }, row: entry.row, by: node });
    }
  }
}

const NO_WRITES: RequiredWrites = { upTo: 0, extra: [] };

function stateAfter(state: SessionReadState, writes: readonly WriteId[]): SessionReadState {
  if (writes.length === 0) return state;
  const { streams, upTo, extra } = state;
  const reach = upTo.slice();
  let newExtra = extra;
  for (const { stream, seq } of writes) {
    const k = streams.indexOf(stream);
    if (reach[k] === seq - 1) reach[k] = seq;
    else if (reach[k] < seq) newExtra = withExtraWrite(newExtra, stream, seq);
  }
  return { streams, upTo: reach, extra: newExtra };
}
