import { subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';
import { WORK_CHANNEL, type WorkEvent } from '../../src/support/work-channel.js';
import { treeCpuSeconds } from '../tree-cpu.js';

/** Is loaded into a command with `--import`, and appends a sample to the file BENCH_STAGES for each event of its work. */

export type StageSample = WorkEvent & {
  /** The CPU seconds so far of all processes below the benchmark, which adopts their orphans. */
  seconds: number;
  /** Those of the command's own process. */
  ownSeconds: number;
};

function record(file: string, event: WorkEvent): void {
  const { user, system } = process.cpuUsage();
  const sample: StageSample = { ...event, seconds: treeCpuSeconds(process.ppid), ownSeconds: (user + system) / 1e6 };
  appendFileSync(file, `${JSON.stringify(sample)}\n`);
}

const file = process.env.BENCH_STAGES;
// The command's children inherit its options.
delete process.env.BENCH_STAGES;
if (file !== undefined) {
  record(file, { stage: 'other' });
  subscribe(WORK_CHANNEL, (event) => record(file, event as WorkEvent));
  process.on('exit', () => record(file, { stage: 'other' }));
}
