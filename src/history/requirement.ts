/** A sentence of a specification that a node can break. */
export interface Requirement {
  name: string;
  /** Breaking a `must` fails `conform`. Breaking a `should` gives a warning. */
  level: 'must' | 'should';
  sentence: string;
  /** The specification's path, and the sentence's anchor. A relative path begins at the root of this package. */
  link: string;
  /** The rules, or whole checkers, whose violation shows that it is broken. */
  rules: readonly string[];
  /** The kinds of derived edge scenario that test it, each as KIND or KIND:DETAIL. */
  edges?: readonly string[];
  /** The error codes that it requires. */
  codes?: readonly number[];
  /** Set if it applies only to nodes with this transport. */
  transport?: string;
  /** Set if no run can observe it: a clause that says why. */
  whyUntested?: string;
}
