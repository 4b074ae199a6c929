import { AssignmentInputError, type InputSettings } from '../../course/assignment.js';
import { numberedNodes } from '../common/numbered-nodes.js';
import type { InputCommand, TransferSet } from './input-parser.js';

const CLUSTERS = 3;
const CLUSTER_SIZE = 3;
const INITIAL_BALANCE = 10;
/** The limits of a scenario. */
const MAX_NODES = 100;
const MAX_ITEMS = 100_000;
/** An input that names accounts by letters is for one cluster of five nodes with ten accounts. */
const LETTER_LAYOUT = { nodes: 5, items: 10 };

/** The nodes and configuration of the bank that an assignment input is for. */
export interface BankLayout {
  nodes: string[];
  config: { clusters: number; items: number; accountLetters?: boolean };
  initialBalance: number;
  /** Whether the input is of the edition that names accounts by letters. Its balances carry over from set to set. */
  hasLetters: boolean;
  /** Present for an extra set that does not fit the bank of the others, so that its own is a guess. */
  isAssumed?: true;
  /**
   * Present if the input can be read in two ways, and the settings do not say which: its small sets are for a bank of
   * this shape, or they have many nodes of a larger one down.
   */
  usualShape?: BankShape;
}

interface LayoutSettings {
  clusters?: number;
  clusterSize?: number;
  items?: number;
  initialBalance?: number;
}

/** How the nodes are divided. */
interface BankShape {
  clusters: number;
  size: number;
}

/** An input that does not fit its bank. `fitting` is a division of the nodes that it would fit. */
export class BankLayoutError extends AssignmentInputError {
  constructor(
    file: string,
    line: number,
    readonly problem: string,
    readonly fitting: BankShape | undefined,
  ) {
    super(file, line, fitting ? `${problem}. Describe the bank, as in ${formatShapeFlags(fitting)}` : problem);
  }
}

/**
 * Returns the bank of each set. The input's node lists supply whatever `settings` leave open, and `usualItems` is the
 * assignment's account count. All sets share a bank if one fits them. Otherwise those that do not fit the usual bank
 * are extra sets for a larger one. Throws BankLayoutError.
 */
export function inferBankLayouts(
  usualItems: number,
  sets: readonly TransferSet[],
  file: string,
  settings: InputSettings = {},
): BankLayout[] {
  const { sets: _selection, ...config } = settings;
  const given: LayoutSettings = config;
  const hasLetters = sets.some((set) => set.hasLetters);
  const items = given.items ?? (hasLetters ? Math.max(LETTER_LAYOUT.items, highestAccountOf(sets)) : usualItems);
  const layoutOf = ({ clusters, size }: BankShape, accounts = items): BankLayout => ({
    nodes: numberedNodes(clusters * size),
    config: {
      ...config,
      ...(given.clusterSize !== undefined && { clusterSize: size }),
      clusters,
      items: accounts,
      ...(hasLetters && { accountLetters: true }),
    },
    initialBalance: given.initialBalance ?? INITIAL_BALANCE,
    hasLetters,
  });
  const { usual, whole, misfit } = inferShapes(sets, given, hasLetters);
  const usualCount = usual.clusters * usual.size;
  const fits = (set: TransferSet) => highestNodeOf([set]) <= usualCount && !contradicts(set, given);
  if (misfit !== undefined && (hasLetters || !sets.some(fits)))
    throw new BankLayoutError(file, misfit.line, misfit.why, guessShape(sets));
  const shared = layoutOf(misfit === undefined ? whole : usual);
  if (given.clusterSize === undefined && !hasLetters) {
    const listed = sets.filter(({ live }) => live !== undefined);
    const small = listed.filter(fits);
    // In a bank of 12 nodes, a set may list only the first 8. It seldom lists exactly the 9 of the usual bank.
    const looksUsual = 2 * small.length > listed.length || small.some(({ live }) => new Set(live).size === usualCount);
    if (misfit !== undefined || (whole.size > usual.size && looksUsual)) shared.usualShape = usual;
  }
  const assumed = new Map<string, BankLayout>();
  return sets.map((set) => {
    if (misfit === undefined || fits(set)) return shared;
    const shape = guessShape([set]);
    const highest = highestNodeOf([set]);
    if (shape === undefined)
      throw new BankLayoutError(
        file,
        set.line,
        `there is no node n${highest}: a bank has at most ${MAX_NODES} nodes`,
        shape,
      );
    const accounts = Math.max(
      shape.clusters,
      given.items ?? fitItems(items, CLUSTERS, highestAccountOf([set])) ?? items,
    );
    return assumed.getOrInsertComputed(`${shape.clusters} ${shape.size} ${accounts}`, () => ({
      ...layoutOf(shape, accounts),
      isAssumed: true,
    }));
  });
}

/** Returns the shape that the assignment and the settings suggest, the one that all sets need, and why that fails. */
function inferShapes(sets: readonly TransferSet[], given: LayoutSettings, hasLetters: boolean) {
  const highest = maxOf(sets.flatMap(listedNodesOf));
  const withContacts = hasLetters ? undefined : sets.find(({ contacts = [] }) => contacts.length > 0);
  const contactCount = withContacts?.contacts?.length;
  const bySize = given.clusterSize === undefined || highest === 0 ? undefined : Math.ceil(highest / given.clusterSize);
  const clusters = given.clusters ?? contactCount ?? bySize ?? (hasLetters ? 1 : CLUSTERS);
  const usualSize = given.clusterSize ?? (hasLetters && clusters === 1 ? LETTER_LAYOUT.nodes : CLUSTER_SIZE);
  const size = given.clusterSize ?? Math.max(usualSize, Math.ceil(highest / clusters));
  const shapes = { usual: { clusters, size: usualSize }, whole: { clusters, size } };
  const misfit = (line: number, why: string) => ({ ...shapes, misfit: { line, why } });
  const hasMoreClusters = (set: TransferSet) =>
    (set.contacts?.length ?? 0) > clusters && highestNodeOf([set]) > clusters * usualSize;
  const contradicting = contactCount === clusters ? sets.find(hasMoreClusters) : withContacts;
  if (contradicting !== undefined)
    return misfit(
      contradicting.line,
      `the row names ${contradicting.contacts!.length} contact servers, one per cluster, but the bank has ${clusters} clusters`,
    );
  // If the number of clusters is only a default, a node that fills no cluster is more likely a sign that it is wrong.
  const isUneven = given.clusters === undefined && size > usualSize && highest % clusters !== 0;
  const count = Math.min(clusters * size, MAX_NODES);
  const node = isUneven ? highest : highestNodeOf(sets);
  if (!isUneven && node <= count) return { ...shapes, misfit: undefined };
  const { line } =
    sets.find((set) => listedNodesOf(set).includes(node)) ??
    sets.flatMap(({ commands }) => commands).find((command) => 'node' in command && command.node === node)!;
  const why = isUneven ? `${node} nodes cannot form ${clusters} clusters of equal size` : `the bank has ${count} nodes`;
  return misfit(line, `there is no node n${node}: ${why}`);
}

function contradicts({ contacts = [] }: TransferSet, { clusters }: LayoutSettings): boolean {
  return contacts.length > 0 && clusters !== undefined && contacts.length !== clusters;
}

/** Returns a shape that has all nodes of the sets: if possible one in which every cluster has a majority, and a small one. */
function guessShape(sets: readonly TransferSet[]): BankShape | undefined {
  const highest = highestNodeOf(sets);
  const contactCount = sets.find(({ contacts = [] }) => contacts.length > 0)?.contacts?.length;
  const counts = contactCount === undefined ? [3, 4, 5, 6, 7, 8, 9, 10] : [contactCount];
  const shapes = counts.flatMap((clusters) => {
    const least = Math.max(CLUSTER_SIZE, Math.ceil(highest / clusters));
    return [least, least + 1].map((size) => ({ clusters, size }));
  });
  const hasMajorities = ({ clusters, size }: BankShape) =>
    sets.every(({ live }) =>
      Array.from(
        { length: clusters },
        (_, i) => live?.filter((node) => Math.ceil(node / size) === i + 1).length ?? size,
      ).every((connected) => 2 * connected > size),
    );
  const bySize = shapes
    .filter(({ clusters, size }) => clusters * size <= MAX_NODES)
    .sort((a, b) => a.clusters * a.size - b.clusters * b.size);
  return bySize.find(hasMajorities) ?? bySize[0];
}

/** Adds the accounts of whole clusters until `account` exists. Returns undefined if that is too many. */
function fitItems(items: number, clusters: number, account: number): number | undefined {
  const share = Math.ceil(items / clusters);
  if (account > MAX_ITEMS) return undefined;
  return account <= items ? items : Math.min(MAX_ITEMS, Math.ceil(account / share) * share);
}

const maxOf = (numbers: readonly number[]) => numbers.reduce((a, b) => Math.max(a, b), 0);
const listedNodesOf = ({ live = [], contacts = [] }: TransferSet) => [...live, ...contacts];

/** Returns the highest node that the sets list, fail or recover. */
export function highestNodeOf(sets: readonly TransferSet[]): number {
  const nodeOf = (command: InputCommand) => ('node' in command && command.node !== 'leader' ? command.node : 0);
  return maxOf(sets.flatMap((set) => [...listedNodesOf(set), ...set.commands.map(nodeOf)]));
}

function highestAccountOf(sets: readonly TransferSet[]): number {
  return maxOf(sets.flatMap(({ commands }) => commands.flatMap(accountsOfCommand)).map(Number));
}

export function shapeOfBank({ nodes, config: { clusters } }: BankLayout): BankShape {
  return { clusters, size: nodes.length / clusters };
}

export function formatShapeFlags({ clusters, size }: BankShape): string {
  return `--config clusters=${clusters} --config clusterSize=${size}`;
}

/** Returns the number of nodes of a bank without an input. `settings` may be invalid. */
export function countBankNodes({ clusters, clusterSize }: InputSettings): number {
  const orDefault = (value: unknown, usual: number) =>
    Number.isInteger(value) && Number(value) > 0 ? Number(value) : usual;
  return orDefault(clusters, CLUSTERS) * orDefault(clusterSize, CLUSTER_SIZE);
}

/** Returns a warning if the input names an account above the last. That may be a test, so it is not an error. */
export function warnOfUnknownAccount(
  { config: { items, clusters } }: BankLayout,
  sets: readonly TransferSet[],
): string[] {
  for (const command of sets.flatMap(({ commands }) => commands)) {
    const account = accountsOfCommand(command).find((name) => Number(name) > items);
    if (account === undefined) continue;
    const enough = fitItems(items, clusters, highestAccountOf(sets));
    const hint =
      enough === undefined ? '' : `. If the bank has more, pass their number, as in --config items=${enough}`;
    return [`line ${command.line} of the input names account ${account}, but the last account is ${items}${hint}`];
  }
  return [];
}

export function accountsOfCommand(command: InputCommand): string[] {
  if (command.kind === 'transfer') return [command.from, command.to];
  return command.kind === 'read' ? [command.account] : [];
}

/** An account that does not exist maps to the nearest cluster, whose nodes will reject it. */
export function clusterIndexOf(account: string, { config: { clusters, items } }: BankLayout): number {
  return Math.max(0, Math.min(clusters - 1, Math.ceil((Number(account) * clusters) / items) - 1));
}
