import type { History } from '../../src/history/history.js';
import type { Coverage, UncheckedRule, Violation } from './verdict.js';

/** One property. Pure: the same history and options give the same findings, and neither is changed. */
export interface Checker {
  name: string;
  /** One line for `touchstone list checkers`. */
  says: string;
  rules: Record<string, Rule>;
  /** Counters of which each must be above zero, or the check was vacuous; and what they count, as the rest of "it takes ...". */
  needs: Readonly<Record<string, string>>;
  /** What has to be told where too little is, if not local events or Ts-Seen: as the rest of "it would show if ...". */
  evidence?: string;
  /** JSON Schema of the options; absent: it takes none. */
  options?: { type: 'object'; additionalProperties: false; properties: Readonly<Record<string, CheckerOption>> };
  check(history: History, options: Record<string, unknown>, budget?: TimeBudget): Findings;
}

/** One of some texts or, where these are not listed, true or false. */
interface CheckerOption {
  description: string;
  type?: 'boolean';
  enum?: readonly string[];
  default?: string;
}

/** How long a user waits for what can take for ever. */
export interface TimeBudget {
  isOver(): boolean;
  /** How long it is in all. */
  seconds?: number;
}

export interface Rule {
  says: string;
  /** A safety rule that cannot be judged makes the verdict unknown; a liveness rule is only listed as unjudged. */
  kind: 'safety' | 'liveness';
}

/** Rules of one kind, by what each says. */
export const [safetyRules, livenessRules] = (['safety', 'liveness'] as const).map(
  (kind) =>
    (rules: Readonly<Record<string, string>>): Record<string, Rule> =>
      Object.fromEntries(Object.entries(rules).map(([name, says]) => [name, { says, kind }])),
);

/** What a checker found. The verdict follows from it by the same rules for all: see judge.ts. */
export interface Findings {
  violations: Violation[];
  counts: Coverage['counts'];
  warnings?: string[];
  unjudged?: UncheckedRule[];
  certificate?: unknown;
  /** The system has nothing that the checker is about. */
  misplaced?: boolean;
}

/** A check that cannot be made: nobody knows its name or an option of it, or what is given as a checker is none. */
export class CheckerError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'CheckerError';
  }
}
