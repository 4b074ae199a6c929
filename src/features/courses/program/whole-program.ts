/** A program that reads an assignment input, starts its own processes, prints and exits. */
export interface WholeProgram {
  /** `{input}` in a word stands for the path of a copy of the input. */
  command: readonly string[];
  inheritEnv?: readonly string[] | undefined;
  /** `name` is a file name without a folder. */
  input: { name: string; text: string };
  /** The file that it writes instead of printing. */
  output?: string | undefined;
}
