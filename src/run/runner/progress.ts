import type { Scenario } from '../../scenario/scenario.js';

/** The order of a run. */
export type RunPhase = 'starting' | 'working' | 'settling' | 'final reads' | 'stopping';

/** How far a run is. */
export interface RunProgress {
  phase: RunPhase;
  /** Operations of clients: how many have ended, are still open, and are to be done in all. */
  completed: number;
  open: number;
  planned: number;
  /** Nodes that the run waits for. */
  awaited: readonly string[];
  /** Messages that are on their way or held. */
  inFlight: number;
}

/** What a run is at and what it waits for, for somebody who waits for the run. */
export function formatRunProgress({ phase, completed, open, planned, awaited, inFlight }: RunProgress): string {
  const nodes = awaited.join(', ');
  switch (phase) {
    case 'starting':
      return `waiting for ${nodes} to start`;
    case 'working':
      return `${completed} of ${planned} operations${nodes === '' ? '' : `, waiting for ${nodes}`}`;
    case 'settling': {
      const reasons = [
        nodes !== '' && `${nodes} to answer`,
        open > 0 && `${open} open operation${open === 1 ? '' : 's'}`,
        inFlight > 0 && `${inFlight} message${inFlight === 1 ? '' : 's'} on the way`,
      ].filter((reason) => reason !== false);
      return `${completed} of ${planned} operations, waiting for ${reasons.join(', ') || 'the system to stay quiet'}`;
    }
    case 'final reads':
      return `reading the last balances${nodes === '' ? '' : ` at ${nodes}`}`;
    case 'stopping':
      return `waiting for ${nodes} to end`;
  }
}

/** How many operations a scenario has its clients do. */
export function countPlannedOperations({ workload, steps = [] }: Pick<Scenario, 'workload' | 'steps'>): number {
  if (workload !== undefined) return workload.operations;
  return steps.reduce((sum, step) => sum + ('together' in step ? step.together.length : 'client' in step ? 1 : 0), 0);
}
