import { OBJECT_OP, type ObjectKind, type ObjectLog } from '../../../src/history/object-log.js';
import { tokenText, type ValueToken } from '../../../src/history/transactions/tokens.js';
import type { RegisterOp, RegisterValue } from './model.js';

/** A key of a map holds text, and an absent key reads as the empty text. */
export function registerValueOf({ kind, tokens }: ObjectLog, token: ValueToken): RegisterValue {
  if (Number.isNaN(token)) return kind === 'map' ? '' : null;
  const text = tokenText(tokens, token);
  return kind === 'map' && text.startsWith('"') ? (JSON.parse(text) as string) : text;
}

/** A lock is a register that is either "free" or "held". */
export function registerOpAt(log: ObjectLog, index: number): RegisterOp {
  const value = registerValueOf(log, log.value[index]);
  switch (log.operation[index]) {
    case OBJECT_OP.read:
      return { expected: value };
    case OBJECT_OP.write:
      return { written: value };
    case OBJECT_OP.cas:
      return { expected: value, written: registerValueOf(log, log.newValue[index]) };
    case OBJECT_OP['failed-cas']:
      return { unexpected: value };
    case OBJECT_OP.append:
      return { appended: value ?? '' };
    case OBJECT_OP.acquire:
      return { expected: 'free', written: 'held' };
    default:
      return { expected: 'held', written: 'free' };
  }
}

/** A text grows with every append. Its end is the part that matters most. */
const SHOWN_TEXT = { max: 80, head: 15, tail: 40 };

export function formatRegisterValue(kind: ObjectKind, value: RegisterValue): string {
  if (value === null || kind !== 'map') return value ?? 'nil';
  if (value.length <= SHOWN_TEXT.max) return JSON.stringify(value);
  const ends = `${value.slice(0, SHOWN_TEXT.head)}…${value.slice(-SHOWN_TEXT.tail)}`;
  return `${JSON.stringify(ends)} (${value.length} characters)`;
}

/** Formats an operation as a predicate, such as "reads 3". */
export function formatRegisterOp(kind: ObjectKind, { expected, unexpected, written, appended }: RegisterOp): string {
  const format = (value: RegisterValue) => formatRegisterValue(kind, value);
  if (kind === 'mutex') return `${written === 'held' ? 'acquires' : 'releases'} the lock`;
  if (unexpected !== undefined) return `fails a compare-and-set that expects ${format(unexpected)}`;
  if (appended !== undefined) return `appends ${format(appended)}`;
  if (written === undefined) return `reads ${format(expected!)}`;
  if (expected !== undefined) return `replaces ${format(expected)} with ${format(written)}`;
  return written === null ? 'deletes the value' : `writes ${format(written)}`;
}
