import type { Scenario } from '../../scenario/scenario.js';

/** The phases of a run, in order. */
export type RunPhase = 'starting' | 'working' | 'settling' | 'final reads' | 'stopping';

/** A snapshot of a run's progress. */
export interface RunProgress {
  phase: RunPhase;
  /** The numbers of client operations that have completed, are in progress, and are planned in total. */
  completed: number;
  open: number;
  planned: number;
  /** The nodes that the run is waiting for. */
  awaited: readonly string[];
  /** The number of messages in flight or held. */
  inFlight: number;
}

/** Formats a one-line status for the terminal. */
export function formatRunProgress({ phase, completed, open, planned, awaited, inFlight }: RunProgress): string {
  const nodes = awaited.join(', ');
  switch (phase) {
    case 'starting':
      return `waiting for ${nodes} to start`;
    case 'working':
      return `${completed} of ${planned} operations${nodes === '' ? '' : `, waiting for ${nodes}`}`;
    case 'settling': {
      const reasons = [
        nodes !== '' && `${nodes} to respond`,
        open > 0 && `${open} open operation${open === 1 ? '' : 's'}`,
        inFlight > 0 && `${inFlight} message${inFlight === 1 ? '' : 's'} in flight`,
      ].filter((reason) => reason !== false);
      return `${completed} of ${planned} operations, waiting for ${reasons.join(', ') || 'the system to settle'}`;
    }
    case 'final reads':
      return `reading the final balances${nodes === '' ? '' : ` at ${nodes}`}`;
    case 'stopping':
      return `waiting for ${nodes} to exit`;
  }
}

/** Returns the number of client operations in a scenario. */
export function countPlannedOperations({ workload, steps = [] }: Pick<Scenario, 'workload' | 'steps'>): number {
  if (workload !== undefined) return workload.operations;
  return steps.reduce((sum, step) => sum + ('together' in step ? step.together.length : 'client' in step ? 1 : 0), 0);
}
