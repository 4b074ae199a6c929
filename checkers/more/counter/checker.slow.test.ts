import { sum } from '../../../src/support/numbers.js';
import {
  generateWorkload,
  type RandomObject,
  type RandomOperation,
} from '../../../test/support/checkers/random-workloads.js';
import { counter } from './checker.js';

type Operation = RandomOperation<number>;

const FLAKY_COUNTER: RandomObject<number> = {
  field: 'delta',
  nextAdd: (random) => random(10) - 4,
  read: (applied, random) => sum(applied.filter(() => random(10) > 0)) + Number(random(15) === 0),
};

/** Enumerates the sums of all required adds and any subset of the others. */
function enumerateSums(adds: Operation[], isRequired: (add: Operation) => boolean): number[] {
  return adds.reduce(
    (sums, add) => [...(isRequired(add) ? [] : sums), ...sums.map((total) => total + add.added!)],
    [0],
  );
}

function findViolations(allAdds: Operation[], reads: Operation[], isStrong: boolean): string[] {
  const rules = new Set<string>();
  const finalValues = new Set<number>();
  for (const read of reads) {
    const value = read.result!;
    const adds = allAdds.filter(({ outcome, invoke }) => outcome !== 'fail' && invoke < read.end);
    const possible = enumerateSums(adds, () => false);
    const current = enumerateSums(adds, ({ outcome, end }) => outcome === 'ok' && end < read.invoke);
    const isOutside = (sums: number[]) => value < Math.min(...sums) || value > Math.max(...sums);
    if (read.isFinal && !current.includes(value)) rules.add('final-value');
    else if (read.isFinal) finalValues.add(value);
    else if (isOutside(possible)) rules.add('impossible-value');
    else if (isStrong && isOutside(current)) rules.add('stale-read');
  }
  if (finalValues.size > 1) rules.add('diverged');
  return [...rules].sort();
}

test.each(['eventual', 'strong'])('agrees with an enumeration of subsets on random histories: %s', (consistency) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 500; seed++) {
    const { adds, reads, violatedRules } = generateWorkload(seed, FLAKY_COUNTER);
    if (adds.length === 0) continue;
    const found = violatedRules(counter, consistency);
    expect([seed, found]).toEqual([seed, findViolations(adds, reads, consistency === 'strong')]);
    for (const rule of found.length === 0 ? ['pass'] : found) seen.add(rule);
  }
  const rules = Object.keys(counter.rules).filter((rule) => rule !== 'stale-read' || consistency === 'strong');
  expect(seen).toEqual(new Set(['pass', ...rules]));
});
