/** The process host's handle on one incarnation of a node, whatever its transport. */
export interface IncarnationHandle {
  /** Undefined unless the process is running on this machine. */
  readonly pid: number | undefined;
  deliver(delivery: number, payload: Uint8Array): void;
  /** See Host.countUnread. */
  countUnread?(): number;
  end(how: 'stop' | 'kill'): void;
  /** Suspends or resumes the node's process group. */
  pause(paused: boolean): void;
  /** See Host.explainMissingReply. */
  explainMissingReply(): string | undefined;
  /** Resolves when the process has exited and the exit has been reported. */
  readonly ended: Promise<void>;
}
