import type { SequentialModel } from '../order/model.js';

/** Values are strings, and null means that the register is unset. */
export type RegisterValue = string | null;

/** An operation on a register, a lock or a text. */
export interface RegisterOp {
  /** The register must equal `expected` (read, cas) and must differ from `unexpected` (failed cas). */
  expected?: RegisterValue;
  unexpected?: RegisterValue;
  /** `written` replaces the value, and `appended` is added to its end. A delete writes null. */
  written?: RegisterValue;
  appended?: string;
}

/** A single value with read, write, compare-and-set and append. */
export function createRegisterModel(
  initialStates: readonly RegisterValue[],
): SequentialModel<RegisterValue, RegisterOp> {
  const isRead = ({ written, appended }: RegisterOp) => written === undefined && appended === undefined;
  return {
    initialStates,
    isRead,
    step(value, { expected, unexpected, written, appended }) {
      if ((expected !== undefined && expected !== value) || unexpected === value) return [];
      if (appended !== undefined) return [`${value ?? ''}${appended}`];
      return [written === undefined ? value : written];
    },
    /**
     * A write hides all earlier ones. So an indeterminate write is needed only to supply the value that `op` expects,
     * or when `op` appends to it.
     */
    precedes(_, pending, { expected, unexpected, appended }, isPossible) {
      if (isRead(pending)) return false;
      if (isPossible) return appended !== undefined;
      return (
        pending.appended !== undefined ||
        (unexpected === undefined ? pending.written === expected : pending.written !== unexpected)
      );
    },
  };
}
