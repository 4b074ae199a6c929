import type { History } from '../../src/history/history.js';
import { UserError } from '../../src/support/user-error.js';
import type { MissedHazard } from './hazards.js';
import type { Obligation } from './obligation.js';
import type { LoadedModel } from './user-model.js';
import type { Coverage, CoverageFacts, UncheckedRule, Verdict, Violation } from './verdict.js';

/** Checks one property of a history. `check` must be deterministic and must not modify its arguments. */
export interface Checker {
  name: string;
  /** One-line description, printed by `touchstone list checkers`. */
  says: string;
  /** The rules that this checker can report as violated, by name. */
  rules: Record<string, Rule>;
  /**
   * Counters in `Findings.counts` that must all be above zero; otherwise the check was not exercised. Each value
   * describes what is counted, as a noun phrase that completes "requires ...".
   */
  needs: Readonly<Record<string, string>>;
  /**
   * What nodes must report for the check to reach a verdict, as a clause that completes "this could be checked if ...".
   * By default the remedy asks for local events or the Ts-Seen header.
   */
  evidence?: string;
  /**
   * True if the checker may report a violation just because nodes report no local events. Built-in checkers never do.
   * Such a checker is not run again without the events when some of them are bad.
   */
  mayAssumeEvents?: boolean;
  /** True if a user wrote it. */
  isCustom?: boolean;
  /** True if the checker validates the events itself. It gets the history as it was recorded, whatever is wrong with it. */
  readsRecordedEvents?: boolean;
  /** True if it reads operations in the user's own words, and not in the vocabulary of the checks. */
  readsOwnFields?: boolean;
  /** True if it groups requests by operation, whatever that means. Operations then keep the user's names. */
  readsAnyOperation?: boolean;
  /** True if a crash that lost state is never the cause of its violations. */
  ignoresLostState?: boolean;
  /** True if its violations get no general advice on the errors that were returned to clients. */
  omitsErrorAdvice?: boolean;
  /** True if its pass holds whatever a `raw` request has done. Such a request may still excuse a violation. */
  passesDespiteUnknownEffects?: boolean;
  /** It holds a member to what its earlier incarnations reported, so it cannot check a run in which one was wiped. */
  assumesStableStorage?: boolean;
  /** True if a result that omits one of its changes, such as a leg of a transfer, would cause false violations. */
  needsCompleteResults?: boolean;
  /** JSON Schema of the checker's options. Absent if it takes none. */
  options?: { type: 'object'; additionalProperties: false; properties: Readonly<Record<string, CheckerOption>> };
  /** Present if the evidence in the history decides how the property is checked. `check` uses the first that applies. */
  methods?: readonly Method[];
  /** The method for a system whose operations no other can read. `bindModel` makes a checker that uses it. */
  modelMethod?: ModelMethod;
  /** True for such a checker. */
  usesModel?: boolean;
  check(history: History, options: Record<string, unknown>, budget?: TimeBudget): Findings;
  /**
   * Present if the checker has its own kind of run, which has no workload. Its obligations replace those of a workload in every
   * such history, whichever checks are selected.
   */
  ownRuns?: {
    includes(history: History): boolean;
    listObligations(history: History): Obligation[];
    /** Returns a clause if such a run has tested nothing at all. */
    whyEmpty(check: Verdict, obligations: readonly Obligation[]): string | undefined;
  };
  /** Present for a user's rules. The harness repeats its final reads until this returns true, or patience ends. */
  acceptsFinalReads?(round: readonly RecordedOperation[], operations: readonly RecordedOperation[]): boolean;
  /** Present for a user's rules. Returns the completion rows of the final reads whose results an `eventually` rule examines. */
  findReadRows?(history: History): Set<number>;
  /** Present for a user's rules. Whether one of them asserts on the results of these operations, which came with `status`. */
  assertsOnRefusals?(history: History, operations: readonly number[], status: number): boolean;
}

/** One way to check a property, for the histories that have a certain kind of evidence. */
export interface Method {
  /** What the history must have, such as "balances in replies". The table in checkers/README.md quotes it. */
  evidence: string;
  /** May assume that no earlier method of the checker applies. */
  applies(history: History, options: Record<string, unknown>): boolean;
  check: Checker['check'];
}

export interface ModelMethod extends Pick<Method, 'evidence'> {
  check(history: History, model: LoadedModel, options: Record<string, unknown>, budget?: TimeBudget): Findings;
}

/** Returns a check that uses the first method that applies. `otherwise` explains what the history lacks if none does. */
export function checkByMethods(methods: readonly Method[], otherwise?: Checker['check']): Checker['check'] {
  return (history, options, budget) => {
    const check = methods.find((method) => method.applies(history, options))?.check ?? otherwise;
    if (check === undefined) throw new Error('a checker without `otherwise` needs a method that always applies');
    return check(history, options, budget);
  };
}

/** An operation as the runner or a history has it. */
export interface RecordedOperation {
  name: string;
  arguments: Record<string, unknown>;
  /** `fail` means that the operation had no effect, and `info` that it may have had one. */
  kind: 'ok' | 'fail' | 'info';
  result: Record<string, unknown>;
  /** The result in the user's words, if the runner has translated `result`. */
  ownResult?: Record<string, unknown>;
  /** The code of the error with which it ended, if any. */
  code?: number | string | undefined;
  client: string;
  /** The node or member to which the client sent the request. */
  at: string;
  /** In ns. `end` is Infinity if the operation never completed. */
  start: number;
  end: number;
}

/** A checker option: one of the strings in `enum`, or a boolean if `enum` is absent. */
interface CheckerOption {
  description: string;
  type?: 'boolean';
  enum?: readonly string[];
  default?: string;
}

/** A time limit for searches that may take exponential time. */
export interface TimeBudget {
  isOver(): boolean;
  /** The total limit, for use in messages. */
  seconds?: number;
}

export interface Rule {
  /** One-line description of what the rule requires. */
  says: string;
  /** An unchecked safety rule makes the verdict unknown. An unchecked liveness rule is only listed in the coverage. */
  kind: 'safety' | 'liveness';
}

/** Build a table of safety or liveness rules from a map of rule names to descriptions. */
export const [safetyRules, livenessRules] = (['safety', 'liveness'] as const).map(
  (kind) =>
    (rules: Readonly<Record<string, string>>): Record<string, Rule> =>
      Object.fromEntries(Object.entries(rules).map(([name, says]) => [name, { says, kind }])),
);

/** What a checker found. `runChecker` derives the verdict from it, in the same way for every checker. */
export interface Findings {
  violations: Violation[];
  /** What the checker examined, by counter name. Must include the counters in `Checker.needs`. */
  counts: Coverage['counts'];
  /** Replaces `Checker.needs`, for a history that by its nature exercises the checker in another way. */
  needs?: Checker['needs'];
  /** What the run lacked besides `needs`, so that a wrong implementation could not have shown. */
  missedHazard?: MissedHazard;
  warnings?: string[];
  facts?: CoverageFacts;
  /** Rules that could not be checked on this history. */
  unjudged?: UncheckedRule[];
  certificate?: unknown;
  /** True if the checker does not apply to this system at all. */
  misplaced?: boolean;
}

/** An invalid check request: an unknown checker, an invalid option, or a custom checker of the wrong shape. */
export class CheckerError extends UserError {
  /** The error without its list of fields. */
  readonly problem: string;
  /** The fields of a custom checker that must be fixed, each as `name: description`. */
  readonly fields: readonly string[];

  constructor(problem: string, fields: readonly string[] = []) {
    super(fields.length === 0 ? problem : `${problem}:\n  ${fields.join('\n  ')}`);
    this.problem = problem;
    this.fields = fields;
    this.name = 'CheckerError';
  }
}
