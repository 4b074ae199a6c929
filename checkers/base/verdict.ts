import type { EventSourceName } from '../../src/history/event.js';
import type { ViolationDetails } from './violation-details.js';

/** The result of one checker on one history. The field names are stable, because users' scripts read them. */
export interface Verdict {
  checker: string;
  options: Record<string, unknown>;
  verdict: 'pass' | 'fail' | 'unknown';
  /** If the verdict is unknown: the category of the reason. */
  reason?: UnknownReason;
  /** If the verdict is unknown: the reason, as a clause. */
  why?: string;
  /** If the verdict is unknown: how to get a verdict, as a clause. */
  remedy?: string;
  /** If the check held, but the run could not have broken it: the lines of a scenario that would exercise it. */
  exerciseWith?: string[];
  /** If the verdict is unknown: true if the checker does not apply to this system at all. */
  misplaced?: true;
  violations: Violation[];
  coverage: Coverage;
  /** A proof of the verdict that an independent verifier can check. Its format depends on the checker. */
  certificate?: unknown;
}

export type UnknownReason = (typeof UNKNOWN_REASONS)[number];

/** specs/verdict.schema.json defines each reason. `broken-checker` applies only to custom checkers. */
export const UNKNOWN_REASONS = [
  'vacuous',
  'incomplete-history',
  'ambiguous',
  'precondition',
  'budget',
  'unsupported',
  'broken-checker',
  'bad-evidence',
  'missing-checker',
] as const;

export interface Violation {
  /** Name of the violated rule, without the checker's name. */
  rule: string;
  /** The name of a reported invariant, or the exception of a crash. */
  name?: string;
  /** What was observed, what was expected, and the cause if it is known. */
  summary: string;
  /** The least trusted source among the witness events. The violation is only as reliable as that source. */
  vantage: EventSourceName;
  /** The witness: indices of the events that prove the violation, ascending. */
  events: number[];
  /** The proof, step by step. */
  steps: ViolationStep[];
  /** The dependency cycle or the operations without an order, as data for a picture. */
  details?: ViolationDetails;
  /** The cause that the summary names. */
  cause?: ViolationCause;
  /** The accounts whose balances are wrong. */
  accounts?: string[];
  /** True if the violation only restates the effect of one that another checker reports. It is listed after that. */
  isConsequence?: boolean;
}

export interface ViolationCause {
  /** The cause, as a clause. */
  text: string;
  /** True for a guess, and false if the steps prove it. */
  isLikely: boolean;
  /** The index in the summary at which the sentence about the cause begins. */
  offset: number;
}

export interface ViolationStep {
  /** A statement of what happened. */
  why: string;
  /** Indices of the events that show it. */
  events: number[];
  /** Marks the operation whose result is impossible. Without such a step, the last one concludes the proof. */
  isFailing?: boolean;
}

/** What some of a check's warnings say, as data. */
export interface CoverageFacts {
  /** The number of violations of each rule that has more than are listed. */
  totals?: Record<string, number>;
  /** After an anomaly: the weakest isolation levels that it violates, and the strongest that still hold. */
  levels?: { ruledOut: string[]; holding: string[] };
  /** The money at the end of the run, if a reported violation has made it differ from the initial total. */
  finalTotal?: { held: number; inFlight: number; initial: number };
  /** What the verdict assumes, although the history does not prove it. Each is also a warning. */
  assumptions?: string[];
  /** For a user's rules that held, by ID: whether the run reached an assertion. A rule that it need not reach is absent. */
  testedRules?: Record<string, boolean>;
  /** For a model with `anytime`: whether the history can only be explained with one of its moves. */
  usedAnytime?: boolean;
  comparison?: ComparisonFacts;
}

/** What `compare` has left out or let pass. */
export interface ComparisonFacts {
  /** The entries of `ignore`, `allow` and `repeatable` that have matched something. */
  usedWaivers: string[];
  /** The known job queues that the service uses, with the tables and keys that each stores for itself. */
  jobQueues: { library: string; paths: string[] }[];
  /** The tables and columns that change without any update. */
  bookkeeping: string[];
  /** The columns whose generated values are masked. */
  varying: string[];
  omissions: string[];
  /** The operations and pairs that each key of COMPARISON_NOTES applies to. */
  notes: Record<string, string[]>;
}

/** The kind of note that is a warning, because a request of a serial run ended with a server error. */
export const SERVER_ERROR_NOTE = 'error-in-serial-run';

export function hasServerErrorNote(checks: readonly Verdict[]): boolean {
  return checks.some(({ coverage }) => coverage.comparison?.notes[SERVER_ERROR_NOTE] !== undefined);
}

export interface Coverage extends CoverageFacts {
  /** What the checker examined, by counter name. Printed with every pass. */
  counts: Record<string, number>;
  /** Warnings, such as "no contention". They do not affect the verdict. */
  warnings: string[];
  /** Rules that could not be checked on this history. */
  unjudged: UncheckedRule[];
}

export interface UncheckedRule {
  rule: string;
  reason: UnknownReason;
  why: string;
  code?: UncheckedCode;
  /** The kind of local event that the rule needs, and that some node never reported. */
  missingEvent?: string;
}

export type UncheckedCode = (typeof UNCHECKED_CODES)[number];

/** The special cases of a reason that need other advice. specs/verdict.schema.json defines them. */
export const UNCHECKED_CODES = [
  'memory-limit',
  'unstated-assumption',
  'unread-line',
  'not-settled',
  'untolerated-fault',
  'only-errors',
  'idle-rule',
  'long-queue',
  'too-many-choices',
  'unfinished',
] as const;

/** Whether a check gave up on a search, which a smaller history would let it finish. */
export function isTooHard({ verdict, coverage }: Pick<Verdict, 'verdict' | 'coverage'>): boolean {
  const hasGivenUp = ({ reason, code }: UncheckedRule) => reason === 'budget' || code === 'too-many-choices';
  return verdict === 'unknown' && coverage.unjudged.some(hasGivenUp);
}
