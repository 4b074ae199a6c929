import {
  generateWorkload,
  type RandomObject,
  type RandomOperation,
} from '../../../test/support/checkers/random-workloads.js';
import { growOnlySet } from './checker.js';

type Operation = RandomOperation<number[]>;

const FLAKY_SET: RandomObject<number[]> = {
  field: 'element',
  nextAdd: (random) => random(5),
  read: (applied, random) => [
    ...[...new Set(applied)].filter(() => random(10) > 0),
    ...(random(15) === 0 ? [random(5)] : []),
  ],
};

/** The definitions, applied to every pair of a read and an element. */
function findViolations(adds: Operation[], reads: Operation[], isStrong: boolean): string[] {
  const rules = new Set<string>();
  for (let element = 0; element < 5; element++) {
    const possible = adds.filter(({ added, outcome }) => added === element && outcome !== 'fail');
    const mayContain = (read: Operation) => possible.some(({ invoke }) => invoke < read.end);
    const proofs = [
      ...possible.filter(({ outcome }) => outcome === 'ok'),
      ...reads.filter((read) => read.result!.includes(element) && mayContain(read)),
    ];
    for (const read of reads) {
      const times = read.result!.filter((one) => one === element).length;
      if (times > 0 && (!mayContain(read) || times > possible.length)) rules.add('contents');
      if (times > 0) continue;
      const isProven = proofs.some(({ end }) => end < read.invoke);
      if (isProven && read.isFinal) rules.add('lost');
      else if (isProven && isStrong) rules.add('stale-read');
      else if (read.isFinal && proofs.length > 0) rules.add('diverged');
    }
  }
  return [...rules];
}

/** The checker reports one rule for each element and for each final read, so some rules can hide others. */
function normalize(rules: readonly string[]): string[] {
  const merged = rules.map((rule) => (['unexpected', 'failed-add', 'duplicate'].includes(rule) ? 'contents' : rule));
  return [...new Set(merged)].filter((rule) => rule !== 'diverged' || !rules.includes('lost')).sort();
}

test.each(['eventual', 'strong'])('agrees with the definitions on random histories: %s', (consistency) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 500; seed++) {
    const { adds, reads, violatedRules } = generateWorkload(seed, FLAKY_SET);
    if (adds.length === 0) continue;
    const found = violatedRules(growOnlySet, consistency);
    const expected = findViolations(adds, reads, consistency === 'strong');
    expect([seed, normalize(found)]).toEqual([seed, normalize(expected)]);
    for (const rule of found.length === 0 ? ['pass'] : found) seen.add(rule);
  }
  const rules = Object.keys(growOnlySet.rules).filter((rule) => rule !== 'stale-read' || consistency === 'strong');
  expect(seen).toEqual(new Set(['pass', ...rules]));
});
