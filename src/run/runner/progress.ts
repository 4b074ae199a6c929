import type { RunPhase } from './phase.js';

/** A snapshot of a run's progress. */
export interface RunProgress {
  phase: RunPhase;
  /** The time on the run's clock, in ns. */
  time: number;
  /** The numbers of client operations that have completed and that are in progress. */
  completed: number;
  open: number;
  /** Undefined if the driver does not know the total in advance. */
  planned: number | undefined;
  /** See ClientDriver.stage and Participants.describePreparation. */
  stage?: string | undefined;
  /** The nodes that the run is waiting for. */
  awaited: readonly string[];
  /** The number of messages in flight or held. */
  inFlight: number;
}

/** Formats a one-line status for the terminal. */
export function formatRunProgress({ phase, completed, open, planned, stage, awaited, inFlight }: RunProgress): string {
  const nodes = awaited.join(', ');
  const operations =
    planned === undefined
      ? `${completed} operation${completed === 1 ? '' : 's'}`
      : `${completed} of ${planned} operations`;
  switch (phase) {
    case 'starting':
      return nodes === '' ? (stage ?? 'starting') : `waiting for ${nodes} to start`;
    case 'working':
      return `${operations}${stage === undefined ? '' : ` (${stage})`}${nodes === '' ? '' : `, waiting for ${nodes}`}`;
    case 'settling': {
      const reasons = [
        nodes !== '' && `${nodes} to respond`,
        open > 0 && `${open} open operation${open === 1 ? '' : 's'}`,
        inFlight > 0 && `${inFlight} message${inFlight === 1 ? '' : 's'} in flight`,
      ].filter((reason) => reason !== false);
      return `${operations}, waiting for ${reasons.join(', ') || 'the system to settle'}`;
    }
    case 'final reads':
      return `reading the final state${nodes === '' ? '' : ` at ${nodes}`}`;
    case 'stopping':
      return `waiting for ${nodes} to exit`;
    case 'finished':
      return 'finished';
  }
}

export function reportProgress(
  progress: RunProgress,
  onProgress?: (text: string, progress: RunProgress) => void,
): void {
  onProgress?.(formatRunProgress(progress), progress);
}
