import { countInvokedBy, NEVER, type RegisterCall, type RegisterEffect } from '../graph.js';
import { isOptionalCall, type PlacementState, type RegisterSweep } from './state.js';

/**
 * Of the unplaced calls with one effect that were invoked before `time`, returns those worth placing. Equal calls can
 * swap places in an order, so it is enough to place the one that completes first and to keep the others for later.
 *
 *     a: write 1 |------|
 *     b: write 1   |-----------|     whatever b can do now, a can do, and b can then stand in for a
 *
 * The swap fails if only `a` was invoked early enough for a place in the past. `horizon` is the time of the earliest
 * such place, so all invocations before it are alike. It is NEVER if the difference cannot matter.
 */
export function listCandidateCalls(
  sweep: RegisterSweep,
  effect: RegisterEffect,
  state: PlacementState,
  time: number,
  horizon: number,
): RegisterCall[] {
  const calls: RegisterCall[] = [];
  for (const call of effect.open) if (call.invoke < time && (state.placed & call.bit) === 0n) calls.push(call);
  const hasStandIn = horizon === NEVER && calls.length > 0 && !isOptionalCall(sweep, calls[calls.length - 1]);
  if (effect.indeterminate.length > 0 && !hasStandIn) {
    const call = chooseIndeterminate(sweep, effect.indeterminate, state.used, time, horizon);
    if (call !== undefined) calls.push(call);
  }
  if (calls.length < 2) return calls;
  sweep.meter.steps += calls.length >> 3;
  const goesFirst = (a: RegisterCall, b: RegisterCall) =>
    a.end < b.end &&
    Math.max(a.invoke, horizon) >= Math.max(b.invoke, horizon) &&
    (!isOptionalCall(sweep, a) || isOptionalCall(sweep, b));
  return calls.filter((b) => !calls.some((a) => goesFirst(a, b)));
}

/** Takes the latest call after the horizon, which fits the fewest other places. Otherwise takes the earliest. */
function chooseIndeterminate(
  { reusesIndeterminate }: RegisterSweep,
  calls: readonly RegisterCall[],
  used: bigint,
  time: number,
  horizon: number,
): RegisterCall | undefined {
  if (reusesIndeterminate) return calls[0].invoke < time ? calls[0] : undefined;
  const count = countInvokedBy(calls, time);
  for (let i = count - 1; i >= 0 && calls[i].invoke > horizon; i--) if ((used & calls[i].bit) === 0n) return calls[i];
  for (let i = 0; i < count; i++) if ((used & calls[i].bit) === 0n) return calls[i];
  return undefined;
}
