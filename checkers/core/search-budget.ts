/** What a judgement may cost. Steps, not seconds, so that the same history always gets the same answer. */
export interface SearchBudget {
  /** Elementary steps left: a look at an edge, an element, a state. */
  steps: number;
  /** Numbers that tables beyond the columns and the edges may hold at a time. */
  readonly cells: number;
  /** Says when a user will wait no longer; asked now and then. */
  readonly isTimeUp?: () => boolean;
  /** Steps until it is asked again. */
  stepsUntilTimeCheck?: number;
}

/** Thrown inside loops when a budget is used up; whoever began the search answers `unknown (budget)`. */
export class BudgetExhaustedError extends Error {
  constructor(activity: string) {
    super(activity);
    this.name = 'OutOfBudget';
  }
}

/** About a minute of work, and 512 MiB. */
export function createSearchBudget(steps = 4e9, cells = 1 << 27, isTimeUp?: () => boolean): SearchBudget {
  return { steps, cells, ...(isTimeUp && { isTimeUp }) };
}

/** A budget of its own for a part of the work, which ends with the whole at the latest. */
export function createSubBudget({ cells, isTimeUp }: SearchBudget, steps: number): SearchBudget {
  return createSearchBudget(steps, cells, isTimeUp);
}

/** Steps between two looks at the clock: some milliseconds. */
const STEPS_PER_TIME_CHECK = 1e5;

/** For loops that have paid for all their steps beforehand. Throws OutOfBudget when a user will wait no longer. */
export function checkTimeLimit({ isTimeUp }: SearchBudget, activity: string): void {
  if (isTimeUp?.() === true) throw new BudgetExhaustedError(activity);
}

/** Takes steps off a budget. Throws OutOfBudget, with what was being done. */
export function spendSteps(budget: SearchBudget, steps: number, activity: string): void {
  budget.steps -= steps;
  if (budget.steps < 0) throw new BudgetExhaustedError(activity);
  if (budget.isTimeUp === undefined) return;
  budget.stepsUntilTimeCheck = (budget.stepsUntilTimeCheck ?? 0) - steps;
  if (budget.stepsUntilTimeCheck > 0) return;
  budget.stepsUntilTimeCheck = STEPS_PER_TIME_CHECK;
  if (budget.isTimeUp()) throw new BudgetExhaustedError(activity);
}
