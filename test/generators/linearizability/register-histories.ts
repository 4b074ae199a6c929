import type { TimedOp } from '../../../checkers/engines/order/model.js';
import { createRegisterModel, type RegisterOp, type RegisterValue } from '../../../checkers/engines/registers/model.js';

export const REGISTER_KINDS = ['register', 'lock', 'text'] as const;
export type RegisterKind = (typeof REGISTER_KINDS)[number];

export interface RegisterHistory {
  /** Ordered by invocation. */
  tasks: TimedOp<RegisterOp>[];
  /** The first is the value from which the history was generated. */
  initialStates: RegisterValue[];
}

/** Returns an integer from 0 up to, but not including, `bound`. */
export type RandomBelow = (bound: number) => number;

/** Short strings that can be confused with each other's concatenations. */
const OVERLAPPING_TEXTS = ['a', 'b', 'ab', 'a', '', 'ba', 'aa'];

/**
 * Executes `size` random operations in sequence, and stretches each into a random interval around its instant. The
 * history is linearizable unless `staleCount` is positive: about that many operations then see an earlier state.
 */
export function generateRegisterHistory(
  kind: RegisterKind,
  size: number,
  staleCount: number,
  below: RandomBelow,
): RegisterHistory {
  const { step, isRead } = createRegisterModel([]);
  const { nextOp, initialStates } = createWorkload(kind, below);
  const timeoutPercent = 12 * below(3);
  const longSpan = 2 + below(12);
  const longOneIn = 2 + below(3);
  const span = () => ((1 + below(1000)) / 1001) * (below(longOneIn) === 0 ? longSpan : 1);
  const states = [initialStates[0]!];
  const calls = Array.from({ length: size }, (_, instant) => {
    const lag = below(size) < staleCount ? 1 + below(4) : 0;
    const seen = states[Math.max(0, states.length - 1 - lag)]!;
    const op = nextOp(seen);
    const timesOut = !isRead!(op) && below(100) < timeoutPercent;
    if (!isRead!(op) && !(timesOut && below(3) === 0)) states.push(step(seen, op)[0]!);
    return { op, from: instant - span(), to: timesOut ? undefined : instant + span() };
  }).sort((a, b) => a.from - b.from);
  const tasks = calls.map(({ op }, operation): TimedOp<RegisterOp> => ({ operation, op, invoke: 0 }));
  const events = calls.flatMap(({ from, to }, index) => [
    { index, time: from, field: 'invoke' as const },
    ...(to === undefined ? [] : [{ index, time: to, field: 'end' as const }]),
  ]);
  for (const [event, { index, field }] of events.sort((a, b) => a.time - b.time).entries())
    tasks[index]![field] = event;
  return { tasks, initialStates };
}

/** `nextOp` returns an operation that is possible in the given state. */
function createWorkload(kind: RegisterKind, below: RandomBelow) {
  const distinctValues = 2 + below(6);
  const freshPercent = 50 * below(3);
  const writeWeight = 1 + below(4);
  let fresh = 10;
  function nextValue(): RegisterValue {
    if (below(100) < freshPercent) return kind === 'text' ? `${fresh++},` : String(fresh++);
    const value = below(distinctValues);
    return kind === 'text' ? OVERLAPPING_TEXTS[value]! : value === 0 ? null : String(value);
  }
  function nextOp(state: RegisterValue): RegisterOp {
    if (kind === 'lock') return { expected: state, written: state === 'free' ? 'held' : 'free' };
    const choice = below(8 + writeWeight);
    if (choice < 3) return { expected: state };
    const value = nextValue();
    if (choice >= 8) return { written: value };
    if (kind === 'text') return { appended: value! };
    return choice === 3 && value !== state ? { unexpected: value } : { expected: state, written: value };
  }
  if (kind === 'lock') return { nextOp, initialStates: ['free'] };
  const initialStates = below(3) === 0 ? [nextValue(), nextValue()] : [kind === 'text' ? '' : null];
  return { nextOp, initialStates };
}
