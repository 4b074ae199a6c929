import { mapJsonValues } from '../../../history/json/exact-json.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { ddminAsync } from '../../../support/ddmin.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** One way to simplify a candidate. Each is tried separately. */
export type Simplification = (candidate: ShrinkCandidate) => ShrinkCandidate;

/** Simplifications that drop one network setting. */
export function networkSimplifications({ network }: ShrinkCandidate): Simplification[] {
  // Without `order: fifo`, the run could fail through a reordering that the scenario rules out.
  return withoutEachKey(network)
    .filter(({ order }) => network.order !== 'fifo' || order === 'fifo')
    .map((reduced) => override({ network: reduced }));
}

/** Simplifications that drop `stream` from all faults, or else from one. Most faults make no random choices. */
export function streamSimplifications({ faults }: ShrinkCandidate): Simplification[] {
  const withoutStream = ({ stream: _stream, ...fault }: ScenarioFields): ScenarioFields => fault;
  return [undefined, ...faults.keys()].map((index) => (candidate) => ({
    ...candidate,
    faults: candidate.faults.map((fault, i) => ((index ?? i) === i ? withoutStream(fault) : fault)),
  }));
}

/**
 * Simplifications that drop one key of `limits` or `config`. They are tried last, because these keys often lower the
 * defaults and so keep runs short.
 */
export function configSimplifications({
  limits,
  config,
}: Pick<ShrinkCandidate, 'limits' | 'config'>): Simplification[] {
  return [
    // Without its patience, a run could fail only because it gave up too early.
    ...withoutEachKey(limits)
      .filter(({ patience }) => patience === limits.patience)
      .map((reduced) => override({ limits: reduced })),
    // Another consistency level would change what counts as a violation.
    ...withoutEachKey(config)
      .filter((reduced) => reduced.consistency === config.consistency)
      .map((reduced) => override({ config: reduced })),
  ];
}

function override(part: Partial<ShrinkCandidate>): Simplification {
  return (candidate) => ({ ...candidate, ...part });
}

/** Returns one copy of the map per key, each without that key. */
function withoutEachKey(map: ScenarioFields): ScenarioFields[] {
  return Object.keys(map).map((removed) => Object.fromEntries(Object.entries(map).filter(([key]) => key !== removed)));
}

/** Simplifications that change the timing or the clients of all operations at once. */
export function operationSimplifications({ inSequence, operations, tailNs }: ShrinkCandidate): Simplification[] {
  const last = Math.max(...operations.map(({ after }) => after));
  const first = Math.min(...operations.map(({ after }) => after));
  return [
    ...(tailNs ? [override({ tailNs: 0 })] : []),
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

/** Lists the operations by start time. Rounding may have changed their order. */
export function sortOperations(candidate: ShrinkCandidate): ShrinkCandidate {
  const { inSequence, operations } = candidate;
  return inSequence ? candidate : { ...candidate, operations: operations.toSorted((a, b) => a.after - b.after) };
}

/** Renames the clients to c1, c2, ... in order of first appearance. */
export function renumberClients({ operations, faults, ...rest }: ShrinkCandidate): ShrinkCandidate {
  const clients = [...new Set(operations.map(({ client }) => client))];
  const renamed = new Map(clients.map((client, i) => [client, `c${i + 1}`]));
  return {
    ...rest,
    operations: operations.map((operation) => ({ ...operation, client: renamed.get(operation.client)! })),
    faults: substituteNames(faults, renamed),
  };
}

/** Removes the accounts that the failure does not need from each migration. */
export async function minimizeMigrations(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate> {
  let best = candidate;
  for (const [index, { isMigration, arguments: args }] of candidate.operations.entries()) {
    if (!isMigration) continue;
    await ddminAsync(args.accounts as string[], async (accounts) => {
      const smaller = updateOperation(best, index, { arguments: { ...args, accounts } });
      const found = accounts.length === 0 ? undefined : await tester.search(smaller, 2);
      best = found ?? best;
      return found !== undefined;
    });
  }
  return best;
}

const allowsNodeCount = ({ nodeCounts }: CandidateTester, count: number) => nodeCounts?.includes(count) ?? true;

/** Tries the candidate on at most half as many nodes, each of which takes the place of several original ones. */
export async function foldOntoFewerNodes(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  for (let count = 1; count <= candidate.nodes.length / 2; count++) {
    if (!allowsNodeCount(tester, count)) continue;
    const nodes = candidate.nodes.slice(0, count);
    const names = new Map(candidate.nodes.map(({ id }, i) => [id, nodes[i % count]!.id]));
    const { operations, faults } = candidate;
    const smaller = {
      ...candidate,
      nodes,
      operations: substituteNames(operations, names),
      faults: substituteNames(faults, names),
    };
    const found = await tester.search(smaller, seeds);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Removes nodes that no request is sent to and no fault targets, and renumbers the rest. */
export async function removeUnusedNodes(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  let best: ShrinkCandidate | undefined;
  let current = candidate;
  for (let index = candidate.nodes.length - 1; index >= 0 && current.nodes.length > 1; index--) {
    const smaller = withoutNode(current, index);
    if (smaller === undefined) continue;
    // A size that the system does not support is only a step toward a smaller one, as from five nodes to three.
    if (allowsNodeCount(tester, smaller.nodes.length)) {
      best = (await tester.search(smaller, 4)) ?? best;
      current = best ?? candidate;
    } else current = smaller;
  }
  return best;
}

/**
 * Removes a node and redirects arguments that name it. Returns undefined if a request is sent to it or a fault names
 * it.
 */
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
  const renamed = new Map(kept.map(({ id }, i) => [id, nodes[i]!.id]));
  return {
    ...candidate,
    nodes: kept.map(({ run }, i) => ({ id: nodes[i]!.id, run })),
    operations: substituteNames(retargeted, renamed),
    faults: substituteNames(faults, renamed),
  };
}

/** Returns a deep copy in which every string that equals a key of `names` is replaced. */
function substituteNames<Part>(part: Part, names: ReadonlyMap<string, string>): Part {
  return mapJsonValues(part, (value) => names.get(value as string) ?? value) as typeof part;
}

/**
 * Returns broader versions of a single-message fault: for that message type on the link, for the whole link, and for
 * all messages of the sender.
 */
export function broadenFault({ when, ...effect }: ScenarioFields): ScenarioFields[] {
  const { message, from, to } = (when ?? {}) as ScenarioFields;
  if (from === undefined || to === undefined) return [];
  return [
    { when: { message, from, to }, ...effect },
    { at: '0ms', ...effect, only: { from, to } },
    { at: '0ms', ...effect, only: { from } },
  ];
}

/** Simplifications of single numbers, simplest first: the times and amounts of operations, and the times of faults. */
export function valueSimplifications(
  { operations, faults }: ShrinkCandidate,
  keepsArguments = false,
): Simplification[] {
  return [
    ...operations.flatMap((_, i) => [
      ...TIME_ROUNDINGS.map((round) => (candidate: ShrinkCandidate) => {
        const operation = candidate.operations[i]!;
        return operation.after > round(operation.after)
          ? updateOperation(candidate, i, { after: round(operation.after) })
          : candidate;
      }),
      ...(keepsArguments ? [] : AMOUNTS).map((amount) => (candidate: ShrinkCandidate) => {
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

/** In ascending order, so that the smallest amount that still fails is kept and larger ones leave it unchanged. */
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
