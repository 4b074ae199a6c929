/** The phases of a run, in order. A run only moves forward, and an aborted run skips to `stopping`. */
const RUN_PHASES = ['starting', 'working', 'settling', 'final reads', 'stopping', 'finished'] as const;

export type RunPhase = (typeof RUN_PHASES)[number];

export function isPhaseBefore(phase: RunPhase, other: RunPhase): boolean {
  return RUN_PHASES.indexOf(phase) < RUN_PHASES.indexOf(other);
}
