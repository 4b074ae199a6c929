import * as fc from 'fast-check';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { causalPastsOf, playTinyRun, type TinyRun, tinyRunChoices } from '../../../test/support/checkers/tiny-runs.js';
import { vectorClock } from './checker.js';

type Clock = Record<string, number>;

/** Ways to merge a received clock: the first two are correct, the rest are bugs. */
const MERGES: ((own: Clock, received: Clock) => Clock)[] = [
  merged,
  merged,
  (own) => own,
  (_, received) => ({ ...received }),
  (own, received) =>
    Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [node, Math.min(own[node] ?? 0, received[node] ?? 0)])),
];

function merged(own: Clock, received: Clock): Clock {
  return Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [node, Math.max(own[node] ?? 0, received[node] ?? 0)]));
}

/** Computes each node's clock at each event. Nodes tick by 1 or 2, and event number `off` gets a wrong component. */
function claimsOf(run: TinyRun, merge: (typeof MERGES)[number], off: number): Clock[][] {
  const claims: Clock[][] = run.own.map(() => []);
  const clocks: Clock[] = run.nodes.map(() => ({}));
  let event = 0;
  for (const line of run.lines) {
    const node = run.nodes.indexOf(line.node!);
    if (line.k === 'deliver') continue;
    const position = claims[node]!.length;
    for (const message of run.own[node]![position]!.consumed) {
      const { from, position: sent } = run.messages[message]!;
      clocks[node] = { ...merge(clocks[node]!, claims[from]![sent]!), [line.node!]: clocks[node]![line.node!] ?? 0 };
    }
    const clock = { ...clocks[node], [line.node!]: (clocks[node]![line.node!] ?? 0) + 1 + (event % 2) };
    const other = run.nodes[(node + 1) % 3]!;
    if (event++ === off) clock[other] = (clock[other] ?? 0) + 1;
    clocks[node] = clock;
    claims[node]!.push({ ...clock });
  }
  return claims;
}

/** The definition: each component equals the own component of that node's latest event in the clock's causal past. */
function isExact(run: TinyRun, claims: Clock[][]): boolean {
  const past = causalPastsOf(run);
  return claims.every((list, node) =>
    list.every((claim, position) =>
      run.nodes.every((name, other) => {
        const known = [...past[node]![position]!].map((event) => event.split(':').map(Number) as [number, number]);
        const latest = Math.max(-1, ...known.filter(([n]) => n === other).map(([, p]) => p));
        return (claim[name] ?? 0) === (latest < 0 ? 0 : (claims[other]![latest]![name] ?? 0));
      }),
    ),
  );
}

test('accepts exactly the runs in which every clock matches its causal past', async () => {
  let wrong = 0;
  await fc.assert(
    fc.property(
      tinyRunChoices(16, 8),
      fc.nat(MERGES.length - 1),
      fc.oneof({ weight: 4, arbitrary: fc.constant(-1) }, fc.nat(10)),
      (script, kind, off) => {
        const run = playTinyRun(script, { evidence: true, kindOf: () => 'step', clockOf: () => 0 });
        const claims = claimsOf(run, MERGES[kind]!, off);
        const positions = run.nodes.map(() => 0);
        const lines = run.lines.map((line) => {
          const node = run.nodes.indexOf(line.node!);
          if (line.k === 'deliver') return line;
          return { ...line, body: JSON.stringify({ vclock: claims[node]![positions[node]!++] }) };
        });
        const exact = isExact(run, claims);
        wrong += Number(!exact);
        const history = historyFromEvents({ spec: minimalHeader().spec, nodes: run.nodes, clients: [] }, lines);
        const { violations, unjudged } = vectorClock.check(history, {});
        expect({ exact: violations.length === 0, unjudged }).toEqual({ exact, unjudged: [] });
      },
    ),
    { seed: 1, numRuns: 1000 },
  );
  expect(wrong > 150 && wrong < 850).toBe(true);
});
