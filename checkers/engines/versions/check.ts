/**
 * The versions engine checks the session guarantees of a system whose replies show which writes they reflect. log.ts decodes each
 * reply into that set of writes: from a list of them, from an account's version, or from a balance that only one set gives
 * (from-balances.ts). No search for an order is needed. Each session collects the writes that it requires, and every later reply
 * must contain them:
 *
 *     c1 deposits, which creates version 4     c1 requires version 4 as its own write
 *     c1 reads version 6                       c1 requires version 6 as an observed write
 *     c1 reads version 5                       read-your-writes holds, but monotonic-reads is violated
 *
 * This file follows the sessions. write-order.ts also checks what other sessions see: a state that contains a write must contain
 * what the writer required before it.
 */

import { firstAbove } from '../../../src/support/numbers.js';
import { lacksWriteOnArrival } from '../../evidence/versions/lag.js';
import type { SessionReadState, SessionStep, WriteId } from '../../evidence/versions/steps.js';
import { hasExtraWrite, unpackWriteId } from '../../evidence/versions/write-set.js';
import { type SessionAnalysis, writerOf } from './log.js';

/**
 * The writes that every later state of a session must contain: the session's `own` writes, or the writes that it has
 * `observed` in earlier results.
 */
export type SessionDependency = 'own' | 'observed';

/**
 * The required writes of one stream: a prefix, and extra sequence numbers, ascending. For versions, only the newest is
 * kept.
 */
export interface RequiredWrites {
  upTo: number;
  extra: number[];
}

/** The writes that a session requires so far. */
export interface SessionState {
  byStream: RequiredWrites[];
  /** The node that served the last operation to add a required write, or undefined if there is none. */
  at: number | undefined;
  /** The stream of the session's last write, or -1. */
  last: number;
  /** True if the session requires a write that cannot be identified. */
  hasUnknownWrites: boolean;
}

export interface SessionCoverage {
  /** The number of checked steps whose session already required some write. */
  pairs: number;
  /** How many of those went to a different node than the step that last added a requirement. */
  moved: number;
  /** How many of those could not be decided. */
  unclear: number;
  sessions: number;
  /** Whether one of those reached a node that may have lacked a required write. */
  hasLag: boolean;
}

/**
 * Follows each session and compares its required writes with the state that each read or write observed. `onMiss` is
 * called for a required write that is missing. A write's result counts as a read of the state that it was applied to.
 * O(steps x streams per state).
 *
 * The combinations of `dependency` and `at` are the four guarantees of Terry, Demers, Petersen, Spreitzer, Theimer and
 * Welch, "Session Guarantees for Weakly Consistent Replicated Data" (1994), as far as the session itself can observe
 * them:
 *
 *                reads              writes
 *     own        read your writes   monotonic writes
 *     observed   monotonic reads    writes follow reads
 */
export function followSessions(
  log: SessionAnalysis,
  dependency: SessionDependency,
  at: 'reads' | 'writes',
  onMiss: (step: SessionStep, missing: WriteId) => void,
  onWrites?: (step: SessionStep, before: SessionState) => void,
): SessionCoverage {
  const { history, model, steps } = log;
  const sessions = new Array<SessionState>(history.processes.length);
  const coverage: SessionCoverage = {
    pairs: 0,
    moved: 0,
    unclear: 0,
    sessions: 0,
    hasLag: history.header.host === 'import',
  };
  for (const step of steps) {
    const { state } = step;
    const session = (sessions[step.session] ??= { byStream: [], at: undefined, last: -1, hasUnknownWrites: false });
    // A step that exposes no state cannot be compared.
    if ((step.outcome === 'applied') === (at === 'writes') && state !== 'silent') {
      const isUnclear = state === 'unclear' ? session.at !== undefined : session.hasUnknownWrites;
      const isPair = compareState(step, session, onMiss) || isUnclear;
      coverage.pairs += Number(isPair);
      coverage.moved += Number(isPair && session.at !== step.at);
      coverage.unclear += Number(isUnclear);
      coverage.hasLag ||= isPair && mayLackRequiredWrite(log, step, session);
    }
    if (step.writes.length > 0 && !step.isRepeated) onWrites?.(step, session);
    if (dependency === 'observed') requireObservedWrites(session, step, model === 'chain');
    else if (step.outcome === 'applied') requireOwnWrites(session, step, model);
  }
  return { ...coverage, sessions: Object.keys(sessions).length };
}

function mayLackRequiredWrite(log: SessionAnalysis, step: SessionStep, { byStream, at }: SessionState): boolean {
  const hasMoved = at !== step.at;
  const streams = typeof step.state === 'string' ? [...byStream.keys()] : step.state.streams;
  const newest = streams
    .map((stream) => ({ stream, seq: byStream[stream] ? highestRequired(byStream[stream]) : 0 }))
    .filter(({ seq }) => seq > 0);
  if (newest.length === 0) return hasMoved;
  return newest.some((write) => {
    const writer = writerOf(log, write, step);
    const isLacking = writer && lacksWriteOnArrival(log.history, step.operation, writer.operation);
    return isLacking ?? (hasMoved && writer?.at !== step.at);
  });
}

/**
 * Compares a step's state, if it is known, with the required writes. Returns true if any of its streams had a
 * requirement.
 */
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

/**
 * Returns the first required sequence number that is missing from a state with this prefix and these extra writes, or
 * 0.
 */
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
