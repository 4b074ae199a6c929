/** The body of a `member-output` event: the evidence that the members of a run did not give, and the errors that they printed. */
export interface MemberOutputGaps {
  unmatched: UnmatchedPattern[];
  emptyFiles: EmptyEventFile[];
  /** At most one for each member. */
  exceptions: PrintedException[];
  /** Likewise. Only stored histories of an earlier release have it. */
  repeatedErrors?: RepeatedError[];
  /** The first `assert` event with `ok: false` that each member printed, as a node would, instead of writing it to its event file. */
  falseAssertions?: { member: string; line: string }[];
  /** The failed lookups, refused connections and refused logins that no fault explains, as sentences with a remedy. */
  deadEnds?: string[];
  misspelledExports?: MisspelledExport[];
}

/** An export of the adapter that is never called, and the missing optional one that it resembles. */
export interface MisspelledExport {
  name: string;
  intended: string;
}

/** An error that a member printed again and again. `line` is its last occurrence. */
export interface RepeatedError {
  member: string;
  line: string;
  count: number;
}

/** An exception whose stack trace a member printed. */
export interface PrintedException {
  member: string;
  message: string;
  /** The innermost frame of the program's own code, such as `client.py:83`. */
  location: string;
  isLostConnection?: boolean;
}

/** A pattern of `prints` that matched no line. */
export interface UnmatchedPattern {
  /** Its place in the system file, such as `members.prints.locked`. */
  key: string;
  pattern: string;
  /** The printed lines that resemble it most. */
  closest: string[];
}

/** Returns a pattern in lower case, without its escapes, classes and group names. */
export function literalTextOf(pattern: string): string {
  return pattern.toLowerCase().replace(/\(\?p?<\w+>|\\.|\[[^\]]*\]|\{[\d,]*\}/g, ' ');
}

/** An event file that a member opened, and to which none of its incarnations wrote. */
export interface EmptyEventFile {
  member: string;
  variable: string;
}
