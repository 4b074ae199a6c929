import { channel } from 'node:diagnostics_channel';

/** What `conform` spends its time on. `findings` are the runs that confirm one, and `repetition` is the test of determinism. */
export type WorkStage = 'tracing' | 'races' | 'faults' | 'findings' | 'repetition' | 'other';

/** A stage begins, or a member starts. A stage lasts until the next begins. */
export type WorkEvent = { stage: WorkStage } | { started: string };

/** A profiler in the same process can subscribe to this channel, as the benchmark does. */
export const WORK_CHANNEL = 'touchstone:work';

const work = channel(WORK_CHANNEL);

export function publishWork(event: WorkEvent): void {
  work.publish(event);
}
