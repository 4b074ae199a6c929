import { readFileSync } from 'node:fs';
import { sum } from '../../src/support/numbers.js';
import { pluralize } from '../../src/support/text/pluralize.js';
import type { WorkStage } from '../../src/support/work-channel.js';
import type { StageSample } from './stage-probe.js';

/** The member whose starts are counted. It serves the requests. */
const SERVER = 'n1';

/** Sums up the file that stage-probe.ts has written. Returns the lines to print. */
export function describeStages(file: string): string[] {
  const samples = readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line): StageSample => JSON.parse(line));
  const costs = new Map<WorkStage, { seconds: number; starts: number }>();
  let stage: WorkStage = 'other';
  for (const [i, sample] of samples.slice(0, -1).entries()) {
    if ('stage' in sample) stage = sample.stage;
    const cost = costs.getOrInsertComputed(stage, () => ({ seconds: 0, starts: 0 }));
    cost.seconds += samples[i + 1].seconds - sample.seconds;
    if ('started' in sample && sample.started === SERVER) cost.starts++;
  }
  const starts = sum([...costs.values()].map((cost) => cost.starts));
  const stages = Array.from(
    costs,
    ([name, cost]) =>
      `${name} ${cost.seconds.toFixed(0)} s${cost.starts > 0 ? ` (${pluralize(cost.starts, 'start')})` : ''}`,
  );
  return [
    `${pluralize(starts, 'start')}, and ${samples.at(-1)!.ownSeconds.toFixed(0)} CPU s in the command's own process`,
    stages.join(', '),
  ];
}
