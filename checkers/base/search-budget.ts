/**
 * Searches count their work in steps instead of seconds, so the same history always gets the same verdict. A step examines an
 * edge, a list element or a state. Each engine weighs its own steps, so their limits cannot be compared.
 */

/** The work that a search may still do. It subtracts its steps, and gives up when they run out. */
export interface WorkLeft {
  steps: number;
}

/** The work that a search has done. It adds to these, and pauses now and then, so that its caller can decide when to stop. */
export interface WorkDone {
  steps: number;
  /** An estimate of the memory that the search holds. */
  bytes: number;
}

/** Limits the work, the memory and the time of a whole check. */
export interface SearchBudget extends WorkLeft {
  /** The maximum number of integers in auxiliary tables, not counting the history's columns and the graph's edges. */
  readonly cells: number;
  /** Returns true once the user's time limit has passed. It is polled periodically. */
  readonly isTimeUp?: () => boolean;
  /** Steps until `isTimeUp` is polled again. */
  stepsUntilTimeCheck?: number;
}

/** Thrown when a budget runs out. The caller that started the search catches it and reports `unknown (budget)`. */
export class BudgetExhaustedError extends Error {
  constructor(activity: string) {
    super(activity);
    this.name = 'BudgetExhaustedError';
  }
}

/** For work that only explains a verdict, which must not be lost if a slow model runs out of budget. Returns undefined then. */
export function unlessOutOfBudget<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof BudgetExhaustedError) return undefined;
    throw error;
  }
}

/** The defaults allow about a minute of work and 512 MiB. */
export function createSearchBudget(steps = 4e9, cells = 1 << 27, isTimeUp?: () => boolean): SearchBudget {
  return { steps, cells, ...(isTimeUp && { isTimeUp }) };
}

/** A separate step budget for part of the work. It shares the parent's memory and time limits. */
export function createSubBudget({ cells, isTimeUp }: SearchBudget, steps: number): SearchBudget {
  return createSearchBudget(steps, cells, isTimeUp);
}

/** This many steps take a few milliseconds. */
const STEPS_PER_TIME_CHECK = 1e5;

/** Throws BudgetExhaustedError if the time limit has passed. For loops whose steps were charged in advance. */
export function checkTimeLimit({ isTimeUp }: SearchBudget, activity: string): void {
  if (isTimeUp?.() === true) throw new BudgetExhaustedError(activity);
}

/** Charges `steps` to the budget. If it runs out, throws BudgetExhaustedError with `activity` as the message. */
export function spendSteps(budget: SearchBudget, steps: number, activity: string): void {
  budget.steps -= steps;
  if (budget.steps < 0) throw new BudgetExhaustedError(activity);
  if (budget.isTimeUp === undefined) return;
  budget.stepsUntilTimeCheck = (budget.stepsUntilTimeCheck ?? 0) - steps;
  if (budget.stepsUntilTimeCheck > 0) return;
  budget.stepsUntilTimeCheck = STEPS_PER_TIME_CHECK;
  if (budget.isTimeUp()) throw new BudgetExhaustedError(activity);
}
