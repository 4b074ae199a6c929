import type { Header } from '../../../history/header.js';
import type { System } from '../../../system/system.js';
import type {
  AssignmentCommand,
  AssignmentFile,
  AssignmentInput,
  AssignmentPrinter,
  InputGenerator,
  InputSettings,
  OutputWarning,
} from './assignment.js';
import type { Prompt } from './prompt.js';

/** The formats of the assignment that a bank comes from. */
export interface Course<Config = Record<string, unknown>> {
  /**
   * Parses an assignment input file. Each returned part is a separate run from the initial state. Throws
   * AssignmentInputError.
   */
  readInput(text: string, file: string, settings?: InputSettings): AssignmentInput[];
  /** For an input that is still being written: drops the last commands if they depend on what follows. */
  withoutOpenEnd?(commands: AssignmentCommand[]): AssignmentCommand[];
  /** The inputs for a whole program, if the user gives none. */
  inputGenerator?: InputGenerator;
  /** The assignment's commands at a prompt. They go through the same parser as its input files. */
  prompt: Prompt;
  /** Creates the printer for assignment output. */
  createPrinter(config: Config, nodes: readonly string[], host?: Header['host']): AssignmentPrinter;
  /**
   * Converts the output of a user's program for an assignment input to the lines of an unsealed history, header first. The
   * history contains only what is visible from outside. Deviations from the assignment's format become `misprint` events,
   * `warn` is called for ignored content, and `onCompared` with the number of printed values that the history contains,
   * the lines of a draft pattern file, and quotes of the lines in doubt. If a result that the input requires was not found,
   * the verdict is unknown. Throws AssignmentInputError if the output cannot be parsed at all.
   */
  readOutput(
    input: AssignmentFile,
    outputs: readonly AssignmentFile[],
    warn?: OutputWarning,
    onCompared?: (values: number, draft?: readonly string[], doubtfulLines?: readonly string[]) => void,
    settings?: InputSettings,
  ): string[];
  /** Parses pattern files, and returns what rewrites an output for `readOutput`. Throws OutputPatternError. */
  compilePatterns(files: readonly AssignmentFile[]): (output: AssignmentFile) => string;
}

/** The parser of scenarios needs only these names, so they are listed apart from `COURSES`, which is slow to load. */
const COURSE_BANKS = ['branch-bank', 'mutex-ledger', 'paxos-bank', 'shard-bank', 'snapshot-bank'] as const;
export type CourseBank = (typeof COURSE_BANKS)[number];

/** Returns the bank of a course that a system is, extends or has copied its fields from. */
export function findCourseBank({ specifications }: Pick<System, 'specifications'>): CourseBank | undefined {
  return COURSE_BANKS.find((name) => name === specifications?.at(-1));
}
