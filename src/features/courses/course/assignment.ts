import type { EventLine } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { UserError } from '../../../support/user-error.js';

/** An assignment input or output: its file name, for use in messages, and its content. */
export interface AssignmentFile {
  file: string;
  text: string;
}

/** The nodes and configuration of a cluster. */
export interface DeploymentSetup {
  nodes: string[];
  /** The same as a scenario's `config`. `System.configure` fills in the defaults. */
  config: Record<string, unknown>;
}

/** An assignment input, converted to operations and print commands. */
export interface AssignmentInput extends DeploymentSetup {
  /** Executed sequentially. */
  commands: AssignmentCommand[];
  /** What the report must mention: a likely mistake in the input, an assumption, or sets that were left out. */
  warning?: string;
}

/** Valid configuration values that take precedence over what an assignment input implies, and the sets to use. */
export type InputSettings = Readonly<Record<string, unknown>> & {
  /** Ranges of set numbers. Absent for all sets. */
  readonly sets?: readonly (readonly [first: number, last: number])[];
};

/** Reports what the check of an output ignored or assumed. If the verdict is `rulesOut`, it becomes unknown for that reason. */
export type OutputWarning = (text: string, rulesOut?: 'pass' | 'fail') => void;

export type AssignmentCommand =
  | { do: AssignmentOperation; line: number }
  /** Waits for this many nanoseconds. */
  | { wait: number; line: number }
  /** Runs different clients concurrently. The operations of each client run in the order given. */
  | { together: AssignmentOperation[]; line: number }
  /** Waits until no message is in flight. */
  | { settle: true; line: number }
  /** `fault` starts a fault, given in scenario syntax. `heal` ends the fault with that name. */
  | { fault: Record<string, unknown>; as: string; line: number }
  | { heal: string; line: number }
  /** A scenario's `reshard` step. */
  | { reshard: Record<string, unknown>; line: number }
  | AssignmentPrint;

/** Prints assignment output, based on what the nodes have reported so far. */
export interface AssignmentPrint {
  print: string;
  node?: string;
  line: number;
  /** Whether the command was typed at a prompt, so that the output need not repeat it. */
  isTyped?: true;
  /** Whether a live run must pass its history to the printer, because the events alone are not enough. */
  needsHistory?: true;
}

export interface AssignmentOperation {
  /** The client that sends the request. Defaults to the target node's own client. */
  client?: string;
  at: string;
  /** Whether accounts may have moved. The client then chooses the node itself, and `at` is ignored. */
  followsMoves?: boolean;
  /** Whether the command was typed at a prompt. Its result is then printed at once, and so is a failure. */
  isTyped?: true;
  /** Whether the input did not ask for the operation, so that its result is not printed. */
  isSilent?: true;
  /** A node of a cluster that the operation needs, and in which the input leaves no majority connected. */
  noQuorumAt?: string;
  operation: string;
  arguments: Record<string, unknown>;
}

/** The result of the final read, for each node that returned all of its accounts. */
export type FinalBalancesByNode = ReadonlyMap<string, ReportedAccounts>;

/** Balances by account. `version` counts the account's changes. */
export type ReportedAccounts = ReadonlyMap<string, { version: number; balance: number }>;

/**
 * The result of a successful operation, or the reason why there is none. `isOpen` means that it may still take effect.
 */
export type AssignmentReply = { result: Record<string, unknown> } | { why: string; isOpen?: boolean };

/** Produces assignment output, as lines of text, from the events of a run. */
export interface AssignmentPrinter {
  /** Returns the lines to print at startup. */
  onStart(): string[];
  /** Observes the next event of the history, with its time in ns. Prints nothing. */
  onEvent(event: EventLine, time?: number): void;
  /** Returns the lines to print when an operation completes. */
  onReply(operation: AssignmentOperation, reply: AssignmentReply): string[];
  /**
   * Returns the final state as a user of the assignment would view it. Omits what neither events nor replies reveal.
   */
  finalOutput(finalBalances: FinalBalancesByNode): string[];
  /** Returns the lines for a `print` command. */
  print(target: string, node?: string, recorded?: RecordedEvents, isTyped?: boolean): string[];
}

/** The events that precede a `print` command: the first `length` events of the run's history. */
export interface RecordedEvents {
  history: History;
  length: number;
}

/** An error in an assignment input or output. The message starts with file:line. */
export class AssignmentInputError extends UserError {
  constructor(
    readonly file: string,
    readonly line: number,
    readonly reason: string,
  ) {
    super(`${file}:${line}: ${reason}`);
    this.name = 'InputError';
  }
}

/** A mistake in a pattern file. The message starts with file:line:column. */
export class OutputPatternError extends Error {}

/** Generates inputs of an assignment. They use only commands whose result the assignment prescribes. */
export interface InputGenerator {
  generate(seed: number): string;
  /** Builds a valid input from a subset of another's lines, without those that depend on a removed line. Returns undefined if it cannot. */
  repair(lines: readonly string[]): string | undefined;
}
