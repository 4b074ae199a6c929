import { AssignmentInputError, type InputSettings } from '../../system-api/assignment.js';
import { numberedNodes } from '../numbered-nodes.js';
import type { InputCommand, TransferSet } from './input-parser.js';

const CLUSTERS = 3;
const CLUSTER_SIZE = 3;
const INITIAL_BALANCE = 10;
/** An input that names accounts by letters is for one cluster of five nodes with ten accounts. */
const LETTER_LAYOUT = { nodes: 5, items: 10 };

/** The nodes and configuration of the bank that an assignment input is for. */
export interface BankLayout {
  nodes: string[];
  config: { clusters: number; items: number; accountLetters?: boolean };
  initialBalance: number;
  /** Whether the input is of the edition that names accounts by letters. Its balances carry over from set to set. */
  hasLetters: boolean;
}

interface LayoutSettings {
  clusters?: number;
  clusterSize?: number;
  items?: number;
  initialBalance?: number;
}

/**
 * Infers from the input's node lists whatever `settings` leave open. `usualItems` is the assignment's account count.
 * Throws AssignmentInputError for an unknown node.
 */
export function inferBankLayout(
  usualItems: number,
  sets: readonly TransferSet[],
  file: string,
  settings: InputSettings = {},
): BankLayout {
  const given: LayoutSettings = settings;
  const hasLetters = sets.some((set) => set.hasLetters);
  const { clusters, size } = inferClusters(sets, file, given, hasLetters);
  const used = hasLetters ? sets.flatMap(({ commands }) => commands.flatMap(accountsOfCommand)).map(Number) : [];
  const items = given.items ?? used.reduce((a, b) => Math.max(a, b), hasLetters ? LETTER_LAYOUT.items : usualItems);
  const bank = {
    nodes: numberedNodes(clusters * size),
    config: { ...settings, clusters, items, ...(hasLetters && { accountLetters: true }) },
    initialBalance: given.initialBalance ?? INITIAL_BALANCE,
    hasLetters,
  };
  return checkNodeNumbers(bank, sets, file, `. ${LAYOUT_HINT}`);
}

const LAYOUT_HINT = 'Describe the bank with --config, as in --config clusters=5 --config clusterSize=3';

function inferClusters(sets: readonly TransferSet[], file: string, given: LayoutSettings, hasLetters: boolean) {
  const listedIn = ({ live = [], contacts = [] }: TransferSet) => [...live, ...contacts];
  const highest = sets.flatMap(listedIn).reduce((a, b) => Math.max(a, b), 0);
  const withContacts = hasLetters ? undefined : sets.find(({ contacts = [] }) => contacts.length > 0);
  const contactCount = withContacts?.contacts?.length;
  const bySize = given.clusterSize === undefined || highest === 0 ? undefined : Math.ceil(highest / given.clusterSize);
  const clusters = given.clusters ?? contactCount ?? bySize ?? (hasLetters ? 1 : CLUSTERS);
  if (withContacts !== undefined && contactCount !== clusters) {
    const why = `the row names ${contactCount} contact servers, one per cluster, but --config sets clusters=${clusters}`;
    throw new AssignmentInputError(file, withContacts.line, why);
  }
  const usualSize = hasLetters && clusters === 1 ? LETTER_LAYOUT.nodes : CLUSTER_SIZE;
  const size = given.clusterSize ?? Math.max(usualSize, Math.ceil(highest / clusters));
  // If the number of clusters is only a default, a node that fills no cluster is more likely a sign that it is wrong.
  const isGuess = given.clusters === undefined && given.clusterSize === undefined && size > usualSize;
  if (highest <= clusters * size && !(isGuess && highest % clusters !== 0)) return { clusters, size };
  const why = isGuess
    ? `${highest} nodes cannot form ${clusters} clusters of equal size`
    : `the bank has ${clusters * size} nodes`;
  const { line } = sets.find((set) => listedIn(set).includes(highest))!;
  throw new AssignmentInputError(file, line, `there is no node n${highest}: ${why}. ${LAYOUT_HINT}`);
}

/** Returns the number of nodes of a bank without an input. `settings` may be invalid. */
export function countBankNodes({ clusters, clusterSize }: InputSettings): number {
  const orDefault = (value: unknown, usual: number) =>
    Number.isInteger(value) && Number(value) > 0 ? Number(value) : usual;
  return orDefault(clusters, CLUSTERS) * orDefault(clusterSize, CLUSTER_SIZE);
}

/** Returns a warning if the input names an account above the last. That may be a test, so it is not an error. */
export function warnOfUnknownAccount(
  { config: { items } }: BankLayout,
  sets: readonly TransferSet[],
): string | undefined {
  for (const command of sets.flatMap(({ commands }) => commands)) {
    const account = accountsOfCommand(command).find((name) => Number(name) > items);
    if (account !== undefined)
      return `line ${command.line} of the input names account ${account}, but the last account is ${items}. If the bank has more, pass --config items=N`;
  }
  return undefined;
}

/** Returns `bank`. Throws AssignmentInputError if a command fails or recovers a node that the bank does not have. */
export function checkNodeNumbers(bank: BankLayout, sets: readonly TransferSet[], file: string, hint = ''): BankLayout {
  for (const command of sets.flatMap(({ commands }) => commands)) {
    if (!('node' in command) || command.node === 'leader' || command.node <= bank.nodes.length) continue;
    throw new AssignmentInputError(
      file,
      command.line,
      `there is no node n${command.node}: the bank has ${bank.nodes.length} nodes${hint}`,
    );
  }
  return bank;
}

export function accountsOfCommand(command: InputCommand): string[] {
  if (command.kind === 'transfer') return [command.from, command.to];
  return command.kind === 'read' ? [command.account] : [];
}

/** An account that does not exist maps to the nearest cluster, whose nodes will reject it. */
export function clusterIndexOf(account: string, { config: { clusters, items } }: BankLayout): number {
  return Math.max(0, Math.min(clusters - 1, Math.ceil((Number(account) * clusters) / items) - 1));
}
