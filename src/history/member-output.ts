/** The body of a `member-output` event: the evidence that the members of a run were expected to give, and did not. */
export interface MemberOutputGaps {
  unmatched: UnmatchedPattern[];
  emptyFiles: EmptyEventFile[];
}

/** A pattern of `prints` that matched no line. */
export interface UnmatchedPattern {
  /** Its place in the system file, such as `members.prints.locked`. */
  key: string;
  pattern: string;
  /** The printed lines that resemble it most. */
  closest: string[];
}

/** An event file that a member opened, and to which none of its incarnations wrote. */
export interface EmptyEventFile {
  member: string;
  variable: string;
}
