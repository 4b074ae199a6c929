/** A user's command that looks into a simulated cluster halfway through its run. */
export interface InspectionRequest {
  /** A shell command, with the placeholders of `members`. */
  command: string;
  /** The member whose address, variables and files the command gets. */
  on?: string | undefined;
}

export interface Inspection {
  stdout: string;
  stderr: string;
  /** Undefined if the command was stopped at a limit. */
  code: number | undefined;
  /** Whether the members were let to talk to each other, because the command was still waiting. */
  hasReleasedMembers: boolean;
  /** The members that could not have answered. */
  unavailable: { name: string; state: 'down' | 'paused' }[];
}
