import { firstAbove } from '../numbers.js';
import { hasExtraWrite, unpackWriteId } from '../write-set.js';
import type { SessionAnalysis, SessionReadState, SessionStep, WriteId } from './log.js';

/** What a session may expect of the states it meets: its own writes, or what it was shown before. */
export type SessionDependency = 'own' | 'shown';

/** What is due of one stream: all writes up to a number, and single ones beyond, ascending. Of versions the newest says it all. */
export interface RequiredWrites {
  upTo: number;
  extra: number[];
}

/** What has become due in a session so far. */
export interface SessionState {
  byStream: RequiredWrites[];
  /** The node of the last step by which something became due; undefined: nothing has. */
  at: number | undefined;
  /** The stream of its last own write, or -1. */
  last: number;
  /** Whether something is due that nobody can name. */
  hasUnknownWrites: boolean;
}

export interface SessionCoverage {
  /** Steps of the kind judged before which something had become due in their session. */
  pairs: number;
  /** Of these, those for which the session had moved to another node. */
  moved: number;
  /** Of these, those about which nothing certain can be said. */
  unclear: number;
  sessions: number;
}

/**
 * Follows every session from step to step and compares what is due with the states that its reads meet, or its writes. In
 * the words of D. Terry, A. Demers, K. Petersen, M. Spreitzer, M. Theimer, B. Welch, "Session Guarantees for Weakly
 * Consistent Replicated Data" (1994): read your writes (own, reads), monotonic reads (shown, reads), monotonic writes (own,
 * writes), writes follow reads (shown, writes), as far as the session itself can see them. The result of a write is a read
 * of the state that it was applied to. `onMiss` hears of writes that were due and are not there. O(steps x streams of a state).
 */
export function followSessions(
  { history, model, steps }: SessionAnalysis,
  dependency: SessionDependency,
  at: 'reads' | 'writes',
  onMiss: (step: SessionStep, missing: WriteId) => void,
  onWrites?: (step: SessionStep, before: SessionState) => void,
): SessionCoverage {
  const sessions = new Array<SessionState>(history.processes.length);
  const coverage: SessionCoverage = { pairs: 0, moved: 0, unclear: 0, sessions: 0 };
  for (const step of steps) {
    const { state } = step;
    const session = (sessions[step.session] ??= { byStream: [], at: undefined, last: -1, hasUnknownWrites: false });
    // What shows no state at all is no read.
    if ((step.outcome === 'applied') === (at === 'writes') && state !== 'silent') {
      const isUnclear = state === 'unclear' ? session.at !== undefined : session.hasUnknownWrites;
      const isPair = compareState(step, session, onMiss) || isUnclear;
      coverage.pairs += Number(isPair);
      coverage.moved += Number(isPair && session.at !== step.at);
      coverage.unclear += Number(isUnclear);
    }
    if (step.writes.length > 0 && !step.isRepeated) onWrites?.(step, session);
    if (dependency === 'shown') requireObservedWrites(session, step, model === 'chain');
    else if (step.outcome === 'applied') requireOwnWrites(session, step, model);
  }
  return { ...coverage, sessions: Object.keys(sessions).length };
}

/** Compares a state, where it was told, with what is due of it. Answers whether anything was. */
function compareState(
  step: SessionStep,
  { byStream }: SessionState,
  onMiss: (step: SessionStep, missing: WriteId) => void,
): boolean {
  if (typeof step.state === 'string') return false;
  const { streams, upTo, extra: stateExtra } = step.state;
  let isPair = false;
  for (let k = 0; k < streams.length; k++) {
    const required = byStream[streams[k]];
    if (required === undefined) continue;
    isPair ||= highestRequired(required) > 0;
    if (highestRequired(required) <= upTo[k]) continue;
    const seq = firstMissingWrite(required, streams[k], upTo[k], stateExtra);
    if (seq > 0) onMiss(step, { stream: streams[k], seq });
  }
  return isPair;
}

export function highestRequired({ upTo, extra }: RequiredWrites): number {
  return extra.length > 0 ? extra[extra.length - 1] : upTo;
}

/** The first of these writes that a state lacks which holds those up to `reach`, and single ones beyond; 0 if none. */
export function firstMissingWrite(
  { upTo, extra }: RequiredWrites,
  stream: number,
  stateUpTo: number,
  stateExtra: SessionReadState['extra'],
): number {
  for (let seq = stateUpTo + 1; seq <= upTo; seq++) if (!hasExtraWrite(stateExtra, stream, seq)) return seq;
  for (let k = firstAbove(extra, stateUpTo); k < extra.length; k++)
    if (!hasExtraWrite(stateExtra, stream, extra[k])) return extra[k];
  return 0;
}

function requireOwnWrites(session: SessionState, { writes, at }: SessionStep, model: SessionAnalysis['model']): void {
  for (const { stream, seq } of writes) {
    add(session, stream, seq, model === 'chain');
    session.last = stream;
  }
  session.hasUnknownWrites ||= writes.length === 0 && model !== 'balance-only';
  session.at = at;
}

function requireObservedWrites(session: SessionState, { state, at }: SessionStep, isVersion: boolean): void {
  if (state === 'silent') return;
  session.at = at;
  if (state === 'unclear') {
    session.hasUnknownWrites = true;
    return;
  }
  const { streams, upTo, extra: stateExtra } = state;
  for (let k = 0; k < streams.length; k++) {
    if (isVersion) add(session, streams[k], upTo[k], true);
    else {
      const required = requiredIn(session, streams[k]);
      if (required.extra.length > 0 && upTo[k] > required.upTo)
        required.extra.splice(0, firstAbove(required.extra, upTo[k]));
      required.upTo = Math.max(required.upTo, upTo[k]);
    }
  }
  if (stateExtra !== undefined)
    for (const { stream, seq } of stateExtra.map(unpackWriteId)) add(session, stream, seq, false);
}

function add(session: SessionState, stream: number, seq: number, isVersion: boolean): void {
  const { upTo, extra } = requiredIn(session, stream);
  const index = firstAbove(extra, seq);
  if (seq <= upTo || (index > 0 && extra[index - 1] === seq)) return;
  if (index === extra.length) extra[isVersion ? 0 : index] = seq;
  else if (!isVersion) extra.splice(index, 0, seq);
}

function requiredIn({ byStream }: SessionState, stream: number): RequiredWrites {
  return (byStream[stream] ??= { upTo: 0, extra: [] });
}
