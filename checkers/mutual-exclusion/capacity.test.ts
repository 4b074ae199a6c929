/** Semaphores and shared locks. Each way to describe sections is compared with a search of all sets of sections. */

import * as fc from 'fast-check';
import type { SystemSpec } from '../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { testMemberCases } from '../../test/support/checkers/member-cases.js';
import { inTimeOrder, type MemberReport } from '../../test/support/checkers/member-histories.js';
import { printedSection, writtenSection } from '../../test/support/checkers/section-reports.js';
import { hasHeld } from '../base/hazards.js';
import { runChecker } from '../verdict/run-checker.js';
import { createChainCover } from './chain-cover.js';
import { mutualExclusion } from './checker.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const EVENTS = { enter: 'enter', leave: 'leave' };
const CAPACITIES: MutualExclusionSpec[] = [
  { permits: 2 },
  { permits: 3 },
  { shared: 'r' },
  { permits: 2, shared: 'r' },
];

/**
 * Checks steps such as `n1 enter {"r":true}`, which are a millisecond apart. `n1 sends n2` is a message that arrives at once, `wait`
 * takes a second, and `c1 acquire` and `c1 ok` are the events of a client. A node in `vague` does not say which messages it has seen.
 */
function check(steps: string, lock: MutualExclusionSpec, { vague = [] as string[], crashes = false } = {}) {
  const counters = new Map<string, { seq: number; seen: number }>();
  const countersOf = (node: string) => counters.getOrInsert(node, { seq: 0, seen: 0 });
  let t = 0;
  const events = steps.split(', ').flatMap((text): object[] => {
    const [node, action, rest = '{}'] = text.split(' ');
    t += node === 'wait' ? 1e9 : 1e6;
    if (node === 'wait') return [];
    if (action === 'crashes') return [{ t, v: 'run', k: 'crash', node }];
    if (action === 'pauses' || action === 'resumes') {
      const body = JSON.stringify({ name: 'pause', options: { nodes: [node] } });
      return [{ t, v: 'fault', k: action === 'pauses' ? 'begin' : 'end', fault: 1, body }];
    }
    if (action === 'ok' || action === 'info') return [{ t, v: 'client', k: action, node, body: rest }];
    if (node.startsWith('c'))
      return [
        { t, v: 'client', k: 'invoke', node, body: JSON.stringify({ do: action, at: 'n1', ...JSON.parse(rest) }) },
      ];
    const own = { t, node, seq: ++countersOf(node).seq, ...(!vague.includes(node) && { seen: countersOf(node).seen }) };
    if (action !== 'sends') return [{ ...own, v: 'node', k: action, body: rest }];
    countersOf(rest).seen++;
    return [
      { ...own, v: 'relay', k: 'send', to: rest, type: 'note' },
      { t, v: 'relay', k: 'deliver', node: rest, from: node, fromSeq: own.seq },
    ];
  });
  const base = minimalHeader().spec;
  const spec = { ...base, open: true as const, mutualExclusion: lock, tolerates: { ...base.tolerates, crashes } };
  const header = { spec, nodes: NODES, host: 'sim' as const, scenario: {} };
  return runChecker(mutualExclusion, historyFromEvents(header, events as HandWrittenEvent[]));
}

function summarize(result: ReturnType<typeof check>): string {
  const [first] = result.violations;
  return first ? `${first.rule}: ${first.summary}` : `${result.verdict} ${result.why ?? ''}`.trim();
}

const R = '{"r":true}';
const W = '{"r":false}';
const TWO = { ...EVENTS, permits: 2 };
const SHARED = { ...EVENTS, shared: 'r' };
const HANDOVER = 'n1 enter, n2 enter, n1 leave, n1 sends n3, n3 enter, n2 leave, n3 leave';
const HOLDERS = 'c1 acquire, c1 ok, c2 acquire, c2 ok';

test.each<[string, MutualExclusionSpec, string, RegExp, Parameters<typeof check>[2]?]>([
  ['a permit is handed over', TWO, HANDOVER, /^pass$/],
  [
    'a handover is not shown',
    TWO,
    HANDOVER,
    /^unknown cannot determine whether the sections of n1, n2 and n3/,
    { vague: ['n3'] },
  ],
  [
    'three nodes have two permits',
    TWO,
    'n1 enter, n2 enter, n3 enter, n1 leave',
    /^physical-overlap: n1, n2 and n3 were .* only 2 permits/,
  ],
  [
    'one node has two sections',
    TWO,
    'n1 enter, n1 enter, n2 enter, n1 leave',
    /^physical-overlap: n1 \(2 sections\) and n2 were/,
  ],
  [
    'a permit is free only by chance',
    TWO,
    HANDOVER.replace('n1 sends n3, ', ''),
    /^overlap: n1, n2 and n3 could have been/,
  ],
  [
    'a node misses a handover of the other permit',
    TWO,
    'n1 enter, n1 leave, n1 sends n2, n2 enter, n3 enter, n2 leave, n3 leave',
    /^pass$/,
  ],
  [
    'a crashed holder loses its permit',
    TWO,
    'n1 enter, n2 enter, n1 crashes, n3 enter, n2 leave',
    /^pass$/,
    { crashes: true },
  ],
  ['a crash is not tolerated', TWO, 'n1 enter, n2 enter, n1 crashes, n3 enter, n2 leave', /^overlap/],
  [
    'each lock has its own permits',
    { ...TWO, key: 'k' },
    'n1 enter {"k":1}, n2 enter {"k":1}, n3 enter {"k":2}, n1 leave {"k":1}',
    /^unknown the lock never had 3 contenders/,
  ],
  [
    'requests queue at nodes with one section each',
    { ...TWO, request: 'want' },
    'n1 want, n1 want, n2 want, n1 enter, n2 enter, n1 leave, n1 enter',
    /^unknown the lock never had 3/,
  ],
  [
    'readers overlap, and a writer follows',
    SHARED,
    `n1 enter ${R}, n2 enter ${R}, n1 leave, n2 leave, n1 sends n3, n2 sends n3, n3 enter`,
    /^pass$/,
  ],
  [
    'a writer waits for only one reader',
    SHARED,
    `n1 enter ${R}, n2 enter ${R}, n1 leave, n2 leave, n2 sends n3, n3 enter ${W}`,
    /^overlap: n1 and n3 .* n3 had exclusive access/,
  ],
  [
    'a writer joins two readers',
    SHARED,
    `n1 enter ${R}, n2 enter ${R}, n3 enter ${W}, n1 leave`,
    /^physical-overlap: n1, n2 and n3 were/,
  ],
  [
    'there are only readers',
    SHARED,
    `n1 enter ${R}, n2 enter ${R}, n1 leave`,
    /^unknown no shared section and exclusive/,
  ],
  ['no section has the field', SHARED, 'n1 enter, n2 enter, n1 leave', /^unknown .*correct mutualExclusion.shared/],
  [
    'the field is no Boolean',
    SHARED,
    'n1 enter {"r":"read"}, n2 enter {"r":"read"}, n1 leave',
    /^unknown .*must name a field that is true or false/,
  ],
  ['a lease runs out', { ...TWO, lease: '1s' }, 'n1 enter, n2 enter, wait, n3 enter, n4 enter', /^pass$/],
  ['a renewal takes no permit', { ...TWO, lease: '1s' }, 'n1 enter, n1 enter, n2 enter, n1 leave, n3 enter', /^pass$/],
  [
    'a node has two leases',
    { ...TWO, lease: '1s' },
    'n1 enter {"request":1}, n1 enter {"request":2}, n2 enter',
    /^physical-overlap/,
  ],
  [
    'a paused holder loses its lease',
    { ...TWO, lease: true },
    'n1 enter, n2 enter, n1 pauses, wait, n3 enter, n1 resumes, n1 leave',
    /^pass$/,
  ],
  [
    'it still works',
    { ...TWO, lease: true, guards: { events: ['use'] } },
    'n1 enter, n2 enter, n1 pauses, wait, n3 enter, n2 use, n1 resumes, n1 use, n1 leave',
    /^outside: n1/,
  ],
  ['a third client is refused', { permits: 2 }, `${HOLDERS}, c3 acquire, c3 ok {"ok":false}`, /^pass$/],
  [
    'a third client gets a permit',
    { permits: 2 },
    `${HOLDERS}, c3 acquire, c3 ok`,
    /^physical-overlap: c1, c2 and c3 were/,
  ],
  ['a release is under way', { permits: 2 }, `${HOLDERS}, c3 acquire, c1 release, c3 ok`, /^pass$/],
  ['a client acquires again', { permits: 2 }, `${HOLDERS}, c2 acquire, c2 ok`, /^unknown the lock never had 3/],
  [
    'a client releases for another',
    { permits: 2 },
    `${HOLDERS}, c4 release, c4 ok, c3 acquire, c3 ok`,
    /^unknown .*c4 may have released/,
  ],
])('%s', (_, lock, steps, expected, options = {}) => {
  expect(summarize(check(steps, lock, options))).toMatch(expected);
});

/** Whether some `size` elements are pairwise unordered. */
function hasAntichain<T>(elements: readonly T[], size: number, precedes: (a: T, b: T) => boolean): boolean {
  const othersAfter = (i: number) =>
    elements.slice(i + 1).filter((b) => !precedes(elements[i], b) && !precedes(b, elements[i]));
  return size === 0 || elements.some((_, i) => hasAntichain(othersAfter(i), size - 1, precedes));
}

test('a cover has room for an element exactly if that leaves no antichain that is too large', async () => {
  const choices = fc.noBias(fc.array(fc.uniqueArray(fc.nat(5), { maxLength: 3 }), { minLength: 25, maxLength: 25 }));
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), choices, (width, distances) => {
      // Each element is the set of its predecessors.
      const kept: Set<unknown>[] = [];
      const precedes = (a: Set<unknown>, b: Set<unknown>) => b.has(a);
      const cover = createChainCover(width, precedes);
      for (const own of distances) {
        const element = new Set(
          own.flatMap((distance) => kept.at(-1 - distance) ?? []).flatMap((one) => [one, ...one]),
        );
        const rivals = cover.add(element);
        if (rivals === undefined) kept.push(element);
        else expect(hasAntichain([...rivals, element], width + 1, precedes)).toBe(true);
      }
      expect(hasAntichain(kept, width + 1, precedes)).toBe(false);
    }),
    { seed: 1, numRuns: 300 },
  );
});

interface Section {
  node: string;
  isShared: boolean;
  /** The index of the step at which it ended. */
  left: number;
  entered: number;
  /** The sections whose leave its node had certainly, and possibly, learned of when it entered. */
  must: Set<Section>;
  may: Set<Section>;
}

function isBroken(
  sections: Section[],
  { permits, shared }: MutualExclusionSpec,
  precedes: (a: Section, b: Section) => boolean,
) {
  const hasRival = (a: Section) => sections.some((b) => a !== b && !precedes(a, b) && !precedes(b, a));
  if (shared !== undefined && sections.some((one) => !one.isShared && hasRival(one))) return true;
  return permits !== undefined && hasAntichain(sections, permits + 1, precedes);
}

const inTime = (a: Section, b: Section) => a.left < b.entered;
type Choice = [action: number, node: number, pick: number];

/** Nodes seldom enter if the lock is full, but otherwise act at random. With `ofClients`, each stands for a client. */
function play(lock: MutualExclusionSpec, choices: readonly Choice[], vague: readonly string[], ofClients: boolean) {
  const steps: string[] = [];
  const sections: Section[] = [];
  const known = new Map(NODES.map((node) => [node, { must: new Set<Section>(), may: new Set<Section>() }]));
  function leave(section: Section): void {
    const { node } = section;
    const client = node.replace('n', 'c');
    section.left = steps.push(
      ofClients ? `${client} release, ${client} ok` : `${node} leave {"request":${section.entered}}`,
    );
    for (const set of Object.values(known.get(node)!)) set.add(section);
  }
  for (const [action, index, pick] of [[0, 0, 1], ...choices]) {
    const node = NODES[index];
    const client = node.replace('n', 'c');
    const { must, may } = known.get(node)!;
    const open = sections.filter(({ left }) => left === Infinity);
    const section = {
      node,
      isShared: pick % 4 > 0,
      left: Infinity,
      entered: steps.length + 1,
      must: new Set(must),
      may: new Set(may),
    };
    if (action < 2) {
      const isFull = isBroken([...open, section], lock, inTime);
      if ((isFull && pick > 1) || (ofClients && open.some((one) => one.node === node))) continue;
      const fields = JSON.stringify({ r: section.isShared, request: section.entered });
      steps.push(ofClients ? `${client} acquire ${fields}, ${client} ok` : `${node} enter ${fields}`);
      sections.push(section);
    } else if (action < 4 && open.length > 0) leave(open[pick % open.length]);
    else if (!ofClients)
      for (const to of NODES.filter((other, i) => other !== node && i !== pick % 8)) {
        steps.push(`${node} sends ${to}`);
        const theirs = known.get(to)!;
        known.set(to, { must: vague.includes(to) ? theirs.must : theirs.must.union(must), may: theirs.may.union(may) });
      }
  }
  for (const section of sections) if (section.left === Infinity) leave(section);
  return { steps: steps.join(', '), sections };
}

test.each<[string, MutualExclusionSpec, string[]]>([
  ['a lock', EVENTS, ['overlap', 'pass', 'physical-overlap', 'unknown']],
  ['a lease', { ...EVENTS, lease: true }, ['pass', 'physical-overlap']],
  ["clients' operations", {}, ['pass', 'physical-overlap']],
])('the verdict on %s agrees with a search of all sets of sections', async (_, evidence, outcomes) => {
  const seen = new Set<string>();
  const choices = fc.noBias(fc.array(fc.tuple(fc.nat(6), fc.nat(3), fc.nat(15)), { minLength: 20, maxLength: 30 }));
  await fc.assert(
    fc.property(fc.constantFrom(...CAPACITIES), choices, fc.subarray(['n1', 'n2']), (capacity, schedule, vague) => {
      const { steps, sections } = play(capacity, schedule, vague, evidence.enter === undefined);
      const breaks = (bound: 'must' | 'may') =>
        evidence === EVENTS && isBroken(sections, capacity, (a, b) => b[bound].has(a));
      const causal = breaks('may') ? 'overlap' : breaks('must') ? 'unknown' : 'pass';
      const expected = isBroken(sections, capacity, inTime) ? 'physical-overlap' : causal;
      const result = check(steps, { ...evidence, ...capacity }, { vague });
      const rules = result.violations.map(({ rule }) => rule).sort();
      seen.add(expected);
      expect(hasHeld(result) ? 'pass' : (rules.at(-1) ?? result.verdict)).toBe(expected);
    }),
    { seed: 1, numRuns: 150 },
  );
  expect([...seen].sort()).toEqual(outcomes);
});

const SEMAPHORE: Partial<SystemSpec> = { mutualExclusion: TWO };
const reader = (member: string, from: number, to: number): MemberReport[] => [
  [from, member, 'enter', { r: 'true' }, 0],
  [to, member, 'leave', {}, 0],
];

testMemberCases(mutualExclusion, 'capacity', [
  [
    'two members share two permits',
    inTimeOrder(writtenSection('n1', 0, 20), writtenSection('n2', 5, 40), writtenSection('n3', 25, 45)),
    /^pass$/,
    SEMAPHORE,
  ],
  [
    'three members share two permits',
    inTimeOrder(writtenSection('n1', 0, 30), writtenSection('n2', 5, 35), writtenSection('n3', 10, 40)),
    /^fail physical-overlap/,
    SEMAPHORE,
  ],
  [
    'one of them may have printed late',
    inTimeOrder(printedSection('n1', 0, 12, 5), printedSection('n2', 5, 35), printedSection('n3', 10, 40)),
    /^unknown n1 printed that it left/,
    SEMAPHORE,
  ],
  [
    'one of them seems to have waited',
    inTimeOrder(printedSection('n1', 0, 20), printedSection('n2', 1, 21), printedSection('n3', 2, 40)),
    /^unknown .* seems to have waited/,
    SEMAPHORE,
  ],
  [
    'printed readers overlap',
    inTimeOrder(reader('n1', 0, 20), reader('n2', 5, 25)),
    /^pass/,
    { mutualExclusion: SHARED },
  ],
]);
