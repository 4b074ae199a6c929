import type { History } from '../../../src/history/history.js';
import type { Findings } from '../../core/checker.js';
import { step } from '../../core/findings.js';
import { finalReadsOf } from '../final-reads.js';
import { firstAbove } from '../numbers.js';
import { parseWriteSet, unpackWriteId, withExtraWrite } from '../write-set.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionRequest,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from './findings.js';
import {
  lastStepObserving,
  type SessionAnalysis,
  type SessionReadState,
  type SessionStep,
  sessionAnalysisOf,
  type WriteId,
} from './log.js';
import {
  firstMissingWrite,
  followSessions,
  highestRequired,
  type RequiredWrites,
  type SessionDependency,
  type SessionState,
} from './required-writes.js';

export const ORDER_RULE = 'order';
export const ELSEWHERE_RULE = 'elsewhere';

/**
 * Judges what every state must hold along with a session's write: at the node that accepts it (`order`), and wherever
 * anybody is told of a state that contains it (`elsewhere`).
 */
export function checkSessionWriteOrder(history: History, dependency: SessionDependency): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const stateChecker = createStateChecker(log, dependency, (observed, writer, missing) =>
    findings.reportMissing(ELSEWHERE_RULE, writer, missing, () => {
      const { missingText, steps } = describeMissing(log, dependency, writer, missing);
      const [where, write] = [formatState(log, observed), formatOwnWrite(log, writer)];
      return [
        `${where} contains ${write} but lacks ${missingText}`,
        ...steps,
        step(`${sessionNodeOf(log, writer)} applied ${write}`, end[writer.operation]),
        step(`${where} contains that only`, observed.row),
      ];
    }),
  );
  const onMiss = (writer: SessionStep, missing: WriteId) =>
    findings.reportMissing(ORDER_RULE, writer, missing, () => {
      const { missingText, steps } = describeMissing(log, dependency, writer, missing);
      const applied = `${sessionNodeOf(log, writer)} applied ${formatOwnWrite(log, writer)} without`;
      return [`${applied} ${missingText}`, ...steps, step(`${applied} it`, end[writer.operation])];
    });
  const coverage = followSessions(log, dependency, 'writes', onMiss, stateChecker.noteWrites);
  const { states, abandoned } = stateChecker.checkAll();
  if (abandoned > 0) {
    const why = `states lag so far behind that ${abandoned} searches for what they lack were cut short`;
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
  if (typeof by === 'string') return `${by}'s state at the end`;
  return `the state shown to ${sessionClientOf(log, by)}, ${formatSessionResult(log, by)} at ${sessionNodeOf(log, by)},`;
}

function describeMissing(log: SessionAnalysis, dependency: SessionDependency, writer: SessionStep, missing: WriteId) {
  const { name, node, row } = describeSessionWrite(log, missing, writer);
  const client = sessionClientOf(log, writer);
  const made = node === '' ? name : `${name} made at ${node}`;
  if (dependency === 'own')
    return { missingText: `its earlier ${made}`, steps: [step(`${client} was told that it was applied`, row)] };
  const shown = log.operations.end[lastStepObserving(log, writer, missing).operation];
  const steps = [step('it was made', row), step(`${client} was shown it`, shown)];
  return { missingText: `the ${made} that ${client} had seen before`, steps };
}

/** A state that somebody was told: by a step, with its own writes in it, or by a node at the end. */
interface ObservedState {
  state: SessionReadState;
  row: number;
  by: SessionStep | string;
}

/** Looks at so many writes in all for what states with gaps lack; beyond that the search is cut short. */
const MAX_SEARCH_STEPS = 5_000_000;

/**
 * Judges every state that anybody was told: one that contains a write contains what was due in its session before it. How
 * far that reaches with a whole beginning of a stream is reckoned once, so that a state in order costs O(streams^2). `onTorn`
 * hears of a state that holds a write of `holder`, and not one that was due before it.
 */
function createStateChecker(
  log: SessionAnalysis,
  dependency: SessionDependency,
  onViolation: (observed: ObservedState, writer: SessionStep, missing: WriteId) => void,
) {
  const { known } = log;
  const relatedStreams = findRelatedStreams(log);
  /** By stream and partner: how far what was due reaches with each known write; in the end, with it and all before it. */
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
          // Where there are no gaps, the first write with which so much is due says it all.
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
    /** Judges what operations left, and what nodes tell of their sets at the end. Answers how many states, and searches cut short. */
    checkAll() {
      for (const max of bounds.flatMap((reach, stream) => relatedStreams[stream].map((other) => reach[other])))
        for (let index = 1; index < max.length; index++) max[index] = Math.max(max[index], max[index - 1]);
      forEachState(log, checkState);
      return { states, abandoned };
    },
  };
}

/** The place of the last known write up to this number, or -1. Mostly clients were told of each. */
function lastUpTo(seqs: readonly number[], seq: number): number {
  const isDense = seq > 0 && seq < seqs.length && seqs[seq - 1] === seq && seqs[seq] > seq;
  return (isDense ? seq : firstAbove(seqs, seq)) - 1;
}

/** What a state must hold of a stream with a session's next write. Where states tell of all streams, its last own write brings the rest. */
function requiredIn(
  { model }: SessionAnalysis,
  dependency: SessionDependency,
  { byStream, last }: SessionState,
  stream: number,
): RequiredWrites {
  return dependency === 'own' && model === 'set' && stream !== last ? NO_WRITES : (byStream[stream] ?? NO_WRITES);
}

/** By operation that wrote, and stream: what was due before; of own writes the last. Only a state that is not in order asks. */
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

/** By stream: those of which some state tells along with it; with sets, at the latest one that a node tells at the end. */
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
