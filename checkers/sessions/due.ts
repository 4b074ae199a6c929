import { firstAbove } from '../evidence/numbers.js';
import { holds, writeOf } from '../evidence/told-set.js';
import type { SessionLog, State, Step, Write } from './log.js';

/** What a session may expect of the states it meets: its own writes, or what it was shown before. */
export type Claim = 'own' | 'shown';

/** What is due of one stream: all writes up to a number, and single ones beyond, ascending. Of versions the newest says it all. */
export interface Due {
  upTo: number;
  single: number[];
}

/** What has become due in a session so far. */
export interface Session {
  byStream: Due[];
  /** The node of the last step by which something became due; undefined: nothing has. */
  at: number | undefined;
  /** The stream of its last own write, or -1. */
  last: number;
  /** Whether something is due that nobody can name. */
  isHazy: boolean;
}

export interface Compared {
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
  { history, model, steps }: SessionLog,
  claim: Claim,
  at: 'reads' | 'writes',
  onMiss: (step: Step, missing: Write) => void,
  onWrites?: (step: Step, before: Session) => void,
): Compared {
  const sessions = new Array<Session>(history.processes.length);
  const compared: Compared = { pairs: 0, moved: 0, unclear: 0, sessions: 0 };
  for (const step of steps) {
    const { state } = step;
    const session = (sessions[step.session] ??= { byStream: [], at: undefined, last: -1, isHazy: false });
    // What shows no state at all is no read.
    if ((step.does === 'applied') === (at === 'writes') && state !== 'silent') {
      const isUnclear = state === 'unclear' ? session.at !== undefined : session.isHazy;
      const isPair = compareState(step, session, onMiss) || isUnclear;
      compared.pairs += Number(isPair);
      compared.moved += Number(isPair && session.at !== step.at);
      compared.unclear += Number(isUnclear);
    }
    if (step.writes.length > 0 && !step.isRepeated) onWrites?.(step, session);
    if (claim === 'shown') takeShown(session, step, model === 'chain');
    else if (step.does === 'applied') takeOwn(session, step, model);
  }
  return { ...compared, sessions: Object.keys(sessions).length };
}

/** Compares a state, where it was told, with what is due of it. Answers whether anything was. */
function compareState(step: Step, { byStream }: Session, onMiss: (step: Step, missing: Write) => void): boolean {
  if (typeof step.state === 'string') return false;
  const { streams, upTo, beyond } = step.state;
  let isPair = false;
  for (let k = 0; k < streams.length; k++) {
    const due = byStream[streams[k]];
    if (due === undefined) continue;
    isPair ||= highest(due) > 0;
    if (highest(due) <= upTo[k]) continue;
    const seq = firstMissing(due, streams[k], upTo[k], beyond);
    if (seq > 0) onMiss(step, { stream: streams[k], seq });
  }
  return isPair;
}

export function highest({ upTo, single }: Due): number {
  return single.length > 0 ? single[single.length - 1] : upTo;
}

/** The first of these writes that a state lacks which holds those up to `reach`, and single ones beyond; 0 if none. */
export function firstMissing({ upTo, single }: Due, stream: number, reach: number, beyond: State['beyond']): number {
  for (let seq = reach + 1; seq <= upTo; seq++) if (!holds(beyond, stream, seq)) return seq;
  for (let k = firstAbove(single, reach); k < single.length; k++)
    if (!holds(beyond, stream, single[k])) return single[k];
  return 0;
}

function takeOwn(session: Session, { writes, at }: Step, model: SessionLog['model']): void {
  for (const { stream, seq } of writes) {
    add(session, stream, seq, model === 'chain');
    session.last = stream;
  }
  session.isHazy ||= writes.length === 0 && model !== 'balance-only';
  session.at = at;
}

function takeShown(session: Session, { state, at }: Step, isVersion: boolean): void {
  if (state === 'silent') return;
  session.at = at;
  if (state === 'unclear') {
    session.isHazy = true;
    return;
  }
  const { streams, upTo, beyond } = state;
  for (let k = 0; k < streams.length; k++) {
    if (isVersion) add(session, streams[k], upTo[k], true);
    else {
      const due = dueOf(session, streams[k]);
      if (due.single.length > 0 && upTo[k] > due.upTo) due.single.splice(0, firstAbove(due.single, upTo[k]));
      due.upTo = Math.max(due.upTo, upTo[k]);
    }
  }
  if (beyond !== undefined) for (const { stream, seq } of beyond.map(writeOf)) add(session, stream, seq, false);
}

function add(session: Session, stream: number, seq: number, isVersion: boolean): void {
  const { upTo, single } = dueOf(session, stream);
  const place = firstAbove(single, seq);
  if (seq <= upTo || (place > 0 && single[place - 1] === seq)) return;
  if (place === single.length) single[isVersion ? 0 : place] = seq;
  else if (!isVersion) single.splice(place, 0, seq);
}

function dueOf({ byStream }: Session, stream: number): Due {
  return (byStream[stream] ??= { upTo: 0, single: [] });
}
