import type { PlannedOperation, ScenarioFields, ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** A way to make a case plainer, to be tried on its own. */
export type Simplification = (candidate: ShrinkCandidate) => ShrinkCandidate;

/** Plainer networks and faults. */
export function networkSimplifications({ network, faults }: ShrinkCandidate): Simplification[] {
  return [
    ...(faults.length > 0 ? [override({ faults: [] })] : []),
    ...(faults.length > 1 && faults.length <= 6 ? faults.map((fault) => override({ faults: [fault] })) : []),
    ...withoutEachKey(network).map((reduced) => override({ network: reduced })),
  ];
}

/**
 * What the scenario says of the system and of its own patience, with one thing left out. It comes last: it often says less than is
 * usual, so that runs are short.
 */
export function configSimplifications({
  limits,
  config,
}: Pick<ShrinkCandidate, 'limits' | 'config'>): Simplification[] {
  return [
    ...withoutEachKey(limits).map((reduced) => override({ limits: reduced })),
    ...withoutEachKey(config).map((reduced) => override({ config: reduced })),
  ];
}

function override(part: Partial<ShrinkCandidate>): Simplification {
  return (candidate) => ({ ...candidate, ...part });
}

/** The map without one of its keys, for each of them. */
function withoutEachKey(map: ScenarioFields): ScenarioFields[] {
  return Object.keys(map).map((removed) => Object.fromEntries(Object.entries(map).filter(([key]) => key !== removed)));
}

/** Plainer forms of all operations together. */
export function operationSimplifications({
  inSequence,
  operations,
  tailNs: linger,
}: ShrinkCandidate): Simplification[] {
  const last = Math.max(...operations.map(({ after }) => after));
  const first = Math.min(...operations.map(({ after }) => after));
  return [
    ...(linger ? [override({ tailNs: 0 })] : []),
    ...(inSequence ? [] : [(candidate: ShrinkCandidate) => ({ ...candidate, inSequence: true })]),
    ...(last > 0
      ? [(candidate: ShrinkCandidate) => mapOperations(candidate, (operation) => ({ ...operation, after: 0 }))]
      : []),
    ...(first > 0
      ? [
          (candidate: ShrinkCandidate) =>
            mapOperations(candidate, (operation) => ({ ...operation, after: operation.after - first })),
        ]
      : []),
    (candidate) => mapOperations(candidate, (operation) => ({ ...operation, client: `c${operation.at.slice(1)}` })),
  ];
}

/** The case with its clients called c1, c2, ... in the order in which they come up. */
export function renumberClients({ operations, faults, ...rest }: ShrinkCandidate): ShrinkCandidate {
  const clients = [...new Set(operations.map(({ client }) => client))];
  const renamed = new Map(clients.map((client, i) => [client, `c${i + 1}`]));
  return {
    ...rest,
    operations: operations.map((operation) => ({ ...operation, client: renamed.get(operation.client)! })),
    faults: substituteNames(faults, renamed),
  };
}

/** The case on far fewer nodes: each of these does what several did. */
export function foldOntoFewerNodes(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): ShrinkCandidate | undefined {
  for (let count = 1; count <= candidate.nodes.length / 2; count++) {
    const nodes = candidate.nodes.slice(0, count);
    const names = new Map(candidate.nodes.map(({ id }, i) => [id, nodes[i % count]!.id]));
    const { operations, faults } = candidate;
    const smaller = {
      ...candidate,
      nodes,
      operations: substituteNames(operations, names),
      faults: substituteNames(faults, names),
    };
    const found = tester.search(smaller, seeds);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The case without the nodes that nobody asks, pays, or aims at, the others numbered anew. */
export function removeUnusedNodes(candidate: ShrinkCandidate, tester: CandidateTester): ShrinkCandidate | undefined {
  let best: ShrinkCandidate | undefined;
  for (let index = candidate.nodes.length - 1; index >= 0 && (best ?? candidate).nodes.length > 1; index--) {
    const smaller = withoutNode(best ?? candidate, index);
    const found = smaller && tester.search(smaller, 4);
    if (found !== undefined) best = found;
  }
  return best;
}

/** Undefined where something still names the node. */
function withoutNode(candidate: ShrinkCandidate, index: number): ShrinkCandidate | undefined {
  const removed = candidate.nodes[index]!.id;
  const { nodes, operations, faults } = candidate;
  if (JSON.stringify(faults).includes(`"${removed}"`) || operations.some(({ at }) => at === removed)) return undefined;
  const kept = nodes.filter(({ id }) => id !== removed);
  const retargeted = operations.map((operation) => {
    const other = kept.find(({ id }) => id !== operation.at)?.id ?? operation.at;
    const args = Object.entries(operation.arguments).map(([name, value]) => [name, value === removed ? other : value]);
    return { ...operation, arguments: Object.fromEntries(args) };
  });
  const renamed = new Map(kept.map(({ id }, i) => [id, `n${i + 1}`]));
  return {
    ...candidate,
    nodes: kept.map(({ run }, i) => ({ id: `n${i + 1}`, run })),
    operations: substituteNames(retargeted, renamed),
    faults: substituteNames(faults, renamed),
  };
}

/** A part of a document with other names wherever one of these stands alone. */
function substituteNames<Part>(part: Part, names: ReadonlyMap<string, string>): Part {
  return JSON.parse(JSON.stringify(part), (_key, value) => names.get(value as string) ?? value);
}

/** An aimed fault that strikes every such message on its link; all on its link; all that its sender sends. */
export function broadenFault({ when, ...effect }: ScenarioFields): ScenarioFields[] {
  const { message, from, to } = (when ?? {}) as ScenarioFields;
  if (from === undefined || to === undefined) return [];
  return [
    { when: { message, from, to }, ...effect },
    { at: '0ms', ...effect, only: { from, to } },
    { at: '0ms', ...effect, only: { from } },
  ];
}

/** Plainer numbers, from the plainest on: times and amounts of single operations, and times of single faults. */
export function valueSimplifications({ operations, faults }: ShrinkCandidate): Simplification[] {
  return [
    ...operations.flatMap((_, i) => [
      ...TIME_ROUNDINGS.map((round) => (candidate: ShrinkCandidate) => {
        const operation = candidate.operations[i]!;
        return operation.after > round(operation.after)
          ? updateOperation(candidate, i, { after: round(operation.after) })
          : candidate;
      }),
      ...AMOUNTS.map((amount) => (candidate: ShrinkCandidate) => {
        const { arguments: args } = candidate.operations[i]!;
        const smaller = Object.entries(args).map(([name, value]) => [
          name,
          typeof value === 'number' && value > amount ? amount : value,
        ]);
        return updateOperation(candidate, i, { arguments: Object.fromEntries(smaller) });
      }),
    ]),
    ...faults.flatMap((_, i) =>
      ['at', 'for', 'delay'].flatMap((key) =>
        [...DURATIONS.map((duration) => () => duration), ...DURATION_ROUNDINGS].map(
          (simplify) => (candidate: ShrinkCandidate) => {
            const value = candidate.faults[i]![key];
            const ms = /^([\d.]+)ms$/.exec(String(value))?.[1];
            if (ms === undefined || Number(ms) === 0 || DURATIONS.includes(String(value))) return candidate;
            const faults = candidate.faults.map((fault, j) =>
              j === i ? { ...fault, [key]: simplify(Number(ms)) } : fault,
            );
            return { ...candidate, faults };
          },
        ),
      ),
    ),
    (candidate) => ({ ...candidate, seed: 1 }),
  ];
}

/** Ascending, so that the smallest that will do is taken and the rest leave it alone. */
const AMOUNTS = [1, 2, 5, 10];
const TIME_ROUNDINGS = [0, 1e8, 1e7, 1e6, 1e5].map(
  (unit) => (ns: number) => (unit === 0 ? 0 : Math.floor(ns / unit) * unit),
);
const DURATION_ROUNDINGS = [100, 10, 1].map((unit) => (ms: number) => `${Math.floor(ms / unit) * unit}ms`);
const DURATIONS = ['1ms', '2ms', '5ms', '10ms', '20ms', '50ms', '100ms', '200ms', '500ms', '1s'];

function mapOperations(
  candidate: ShrinkCandidate,
  change: (operation: PlannedOperation) => PlannedOperation,
): ShrinkCandidate {
  return { ...candidate, operations: candidate.operations.map(change) };
}

function updateOperation(
  candidate: ShrinkCandidate,
  index: number,
  change: Partial<PlannedOperation>,
): ShrinkCandidate {
  return {
    ...candidate,
    operations: candidate.operations.map((operation, i) => (i === index ? { ...operation, ...change } : operation)),
  };
}
