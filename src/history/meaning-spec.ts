/** The section `meanings` of a spec. meaning.ts explains it. */

/** Maps the checks' name of a field to the user's, which may be a path. `legs.account` is a field of each leg. */
export type Rename = Record<string, string>;

export const OUTCOME_WORDS = ['applied', 'refused', 'unknown'] as const;
export type OutcomeWord = (typeof OUTCOME_WORDS)[number];

export interface OperationMeaning {
  /**
   * The name under which checks see it. The default is its own name. It is one of the vocabulary, except for an operation
   * that has such a name only by coincidence.
   */
  means?: string;
  /** The type of its request, if that is not its name. */
  request?: string;
  rename?: Rename;
  /** Maps the user's values of `result`, written as text. Every operation that moves money has this, if only empty. */
  results?: Record<string, OutcomeWord>;
  /** If true, the operation is an HTTP or NATS request to a service, so a result may be `{status, body}`. */
  isService?: boolean;
}

/** Lists only what needs a translation. */
export interface Meanings {
  operations?: Record<string, OperationMeaning>;
  /** By type of message between nodes. */
  messages?: Record<string, Rename>;
  /** By kind of local event. */
  events?: Record<string, Rename>;
}
