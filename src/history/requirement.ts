/** A sentence of a specification that a node can break. */
export interface Requirement {
  name: string;
  /** Breaking a `must` fails `conform`. Breaking a `should` gives a warning. */
  level: 'must' | 'should';
  sentence: string;
  /** The specification's path in the package, and the sentence's anchor. */
  link: string;
  /** The rules, or whole checkers, whose violation shows that it is broken. */
  rules: readonly string[];
  /** Set if it applies only to nodes with this transport. */
  transport?: string;
  /** Set if no run can observe it: a clause that says why. */
  whyUntested?: string;
}
