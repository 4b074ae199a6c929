import type { AssignmentCommand, DeploymentSetup, InputSettings } from './assignment.js';

/** The commands that a system's assignment accepts at a prompt. */
export interface Prompt {
  commands: readonly PromptCommand[];
  /** The cluster to start if the user chooses none. */
  defaultDeployment: DeploymentSetup;
  /** Returns the usual number of nodes for some settings, which may be invalid. Absent if inputs take no settings. */
  countNodes?(settings: InputSettings): number;
  /** Whether inputs consist of numbered sets. */
  hasSets?: true;
  /** Returns the reader for one session, which starts on `cluster`. It stays valid when the cluster is replaced. */
  open(cluster: DeploymentSetup): PromptReader;
}

/** Describes a command, for help and completion. */
export interface PromptCommand {
  /** In lower case, like the aliases. */
  name: string;
  aliases?: readonly string[];
  usage: string;
  description: string;
  /** A sample line. */
  example: string;
  /** What Tab completes after the name, besides `@NODE`. By default, the lower-case words of `usage`. */
  keywords?: readonly string[];
}

/** Translates typed lines and input files. The caller must carry out every action that it gets, in order. */
export interface PromptReader {
  /** Throws AssignmentInputError for an invalid line, which leaves the reader as it was. */
  parse(line: string): PromptAction;
  /** Parses an input file and changes nothing. Throws AssignmentInputError. */
  load(text: string, file: string): InputSet[];
  /** Starts again from the initial balances, on a cluster like the current one. */
  flush(): PromptAction;
  /** Tells the reader that the caller has healed all faults, including those that the reader started. */
  onHealed?(): void;
}

export interface PromptAction {
  /** Replace the running cluster with this one, and create a new printer, before the commands run. */
  restart?: DeploymentSetup;
  commands: AssignmentCommand[];
  /** Whether the session ends after the commands. */
  isEnd?: boolean;
}

/** A part of an input file that runs as a whole. A format without sets has one. */
export interface InputSet {
  name: string;
  /** The number of commands that the file has for the set. */
  size: number;
  /** Call this each time the set is to run, because the action depends on what ran before. */
  start(): PromptAction;
}
