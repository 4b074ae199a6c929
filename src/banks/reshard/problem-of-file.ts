import type { ReshardProblem } from './problem.js';

/** A problem with every transfer of a file, and warnings about what was left out. */
export interface ProblemOfFile extends Required<ReshardProblem> {
  transactions: (readonly string[])[];
  warnings: string[];
}

/** The values of `--clusters` and `--items`. */
export interface LayoutFlags {
  clusters: number | undefined;
  items: number | undefined;
}
