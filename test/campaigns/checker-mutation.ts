import { dirname } from 'node:path';
import { createSeedTally, type SeedTally } from '../../src/engine/explore/tally.js';
import type { Campaign } from './campaign.js';
import { detectMutation } from './checker-mutation/detect.js';
import { type SourceMutation, sampleSourceMutation } from './checker-mutation/sample.js';

/** With fewer mutations, the detection rate is too noisy to enforce. */
const MIN_SAMPLE = 100;
/**
 * The goal is 90% of the mutations that change behavior. The threshold is lower because some mutations are equivalent.
 */
const MIN_DETECTION_RATE = 0.8;

const DETECTED = 'detected';
const SURVIVED = 'survived';

/** Mutation testing of the checkers. Each seed makes one small change to their source code and runs their tests. */
export const checkerMutationCampaign: Campaign = {
  description: "the checkers' tests detect small mutations of the checkers' source code",
  seeds: 200,
  cases: () => ['source mutations'],
  runSeed: () => async (seed) => tallyOf(seed, sampleSourceMutation(seed)),
  findProblems(_, { runs, pass }) {
    return runs < MIN_SAMPLE || pass >= runs * MIN_DETECTION_RATE
      ? []
      : [`only ${pass} of ${runs} mutations were detected`];
  },
  summarize(tallies) {
    const [{ counts = {}, unmet }] = [...tallies.values()] as [SeedTally];
    const folders = [...new Set(Object.keys(counts).map((key) => key.split(' ')[0]!))].sort();
    const byFolder = folders.map((folder) => {
      const [detected, survived] = [DETECTED, SURVIVED].map((outcome) => counts[`${folder} ${outcome}`] ?? 0);
      return [folder, `${detected} of ${detected! + survived!}`];
    });
    const survivors = Object.entries(unmet).map(([where, { seeds, summary }]) => [
      `${where}, seed ${seeds[0]}`,
      summary,
    ]);
    const figures = { [DETECTED]: Object.fromEntries(byFolder), [SURVIVED]: Object.fromEntries(survivors) };
    return { problems: [], figures };
  },
};

async function tallyOf(seed: number, mutation: SourceMutation): Promise<SeedTally> {
  const { file, line, kind, before, after } = mutation;
  const detector = await detectMutation(mutation);
  const isDetected = detector !== undefined;
  const summary = `${kind}: ${abbreviate(before)} => ${abbreviate(after)}`;
  process.stderr.write(
    `seed ${seed}, ${isDetected ? `detected by the ${detector}` : SURVIVED}: ${file}:${line} ${summary}\n`,
  );
  const tally = createSeedTally();
  tally.runs = 1;
  tally.counts = { [`${dirname(file)} ${isDetected ? DETECTED : SURVIVED}`]: 1 };
  if (isDetected) tally.pass = 1;
  else tally.unmet[`${file}:${line}`] = { runs: 1, seeds: [seed], summary };
  return tally;
}

function abbreviate(code: string): string {
  return code.replace(/\s+/g, ' ').slice(0, 100);
}
