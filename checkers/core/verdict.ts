import type { EventSourceName } from '../../src/history/event.js';

/** The answer of one checker about one history. The field names are fixed: users' scripts read them. */
export interface Verdict {
  checker: string;
  options: Record<string, unknown>;
  verdict: 'pass' | 'fail' | 'unknown';
  /** Why unknown: in a word, in a clause, and what would decide it, in another one. */
  reason?: UnknownReason;
  why?: string;
  remedy?: string;
  violations: Violation[];
  coverage: Coverage;
  certificate?: unknown;
}

export type UnknownReason = (typeof UNKNOWN_REASONS)[number];

/** `broken-checker` is said of checkers that are not ours. */
export const UNKNOWN_REASONS = [
  'vacuous',
  'incomplete-history',
  'ambiguous',
  'precondition',
  'budget',
  'unsupported',
  'broken-checker',
] as const;

export interface Violation {
  /** Name of the broken rule, without the checker's. */
  rule: string;
  /** One sentence that a bank clerk would understand. */
  summary: string;
  /** Whose word the proof rests on: the weakest vantage among the events. */
  vantage: EventSourceName;
  /** Rows of the history, ascending: the witness. */
  events: number[];
  /** The argument, step by step. */
  steps: ViolationStep[];
}

export interface ViolationStep {
  why: string;
  events: number[];
}

export interface Coverage {
  /** What was observed, printed with every pass. */
  counts: Record<string, number>;
  /** Remarks that change no verdict ("no contention"). */
  warnings: string[];
  /** Rules that could not be decided on this history. */
  unjudged: UncheckedRule[];
}

export interface UncheckedRule {
  rule: string;
  reason: UnknownReason;
  why: string;
}
