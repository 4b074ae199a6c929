import { dirname } from 'node:path';
import { newTally, type Tally } from '../../src/explore/tally.js';
import { type Break, drawBreak } from '../breaks/draw.js';
import { noticedBy } from '../breaks/notice.js';
import type { Campaign } from './campaign.js';

/** Of fewer breaks, the share that is noticed says little. */
const ENOUGH = 100;
/** Nine of ten are to be noticed of those that make a difference; some make none, which only a reader can tell. */
const LEAST_SHARE = 0.8;

const NOTICED = 'noticed';
const SURVIVED = 'survived';

/** Whether the checkers' tests notice when a checker is wrong: each seed is one small mistake in their code. */
export const checkers: Campaign = {
  says: "the checkers' tests notice small mistakes in the checkers' code",
  seeds: 200,
  cases: () => ['mistakes noticed'],
  once: () => async (seed) => tallyOf(seed, drawBreak(seed)),
  judge(_, { runs, pass }) {
    return runs < ENOUGH || pass >= runs * LEAST_SHARE ? [] : [`only ${pass} of ${runs} mistakes were noticed`];
  },
  whole(tallies) {
    const [{ counts = {}, unmet }] = [...tallies.values()] as [Tally];
    const folders = [...new Set(Object.keys(counts).map((key) => key.split(' ')[0]!))].sort();
    const byFolder = folders.map((folder) => {
      const [noticed, survived] = [NOTICED, SURVIVED].map((outcome) => counts[`${folder} ${outcome}`] ?? 0);
      return [folder, `${noticed} of ${noticed! + survived!}`];
    });
    const survivors = Object.entries(unmet).map(([where, { seeds, summary }]) => [
      `${where}, seed ${seeds[0]}`,
      summary,
    ]);
    const figures = { [NOTICED]: Object.fromEntries(byFolder), [SURVIVED]: Object.fromEntries(survivors) };
    return { problems: [], figures };
  },
};

async function tallyOf(seed: number, broken: Break): Promise<Tally> {
  const { file, line, kind, before, after } = broken;
  const by = await noticedBy(broken);
  const isNoticed = by !== 'nobody';
  const summary = `${kind}: ${inShort(before)} => ${inShort(after)}`;
  process.stderr.write(`seed ${seed}, noticed by ${by}: ${file}:${line} ${summary}\n`);
  const tally = newTally();
  tally.runs = 1;
  tally.counts = { [`${dirname(file)} ${isNoticed ? NOTICED : SURVIVED}`]: 1 };
  if (isNoticed) tally.pass = 1;
  else tally.unmet[`${file}:${line}`] = { runs: 1, seeds: [seed], summary };
  return tally;
}

function inShort(code: string): string {
  return code.replace(/\s+/g, ' ').slice(0, 100);
}
