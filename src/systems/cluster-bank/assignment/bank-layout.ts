import { type AssignmentFile, AssignmentInputError } from '../../system.js';
import type { InputCommand, TransferSet } from './input-parser.js';

const CLUSTERS = 3;
const CLUSTER_SIZE = 3;
/** Where items are letters there is one cluster of five, with ten items. */
const LETTER_LAYOUT = { nodes: 5, items: 10 };

/** The bank that an input is for. */
export interface BankLayout {
  nodes: string[];
  config: { clusters: number; items: number };
}

/** As large as the lists of the input take it; `items`: as many as there usually are. Throws InputError at a node that there is not. */
export function inferBankLayout(
  items: number,
  sets: readonly TransferSet[],
  { text, file }: AssignmentFile,
): BankLayout {
  const listed = sets.flatMap(({ live = [], contacts = [] }) => [...live, ...contacts]);
  const highestNode = (minimum: number) => listed.reduce((a, b) => Math.max(a, b), minimum);
  const nodeNames = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);
  if (/\(\s*[a-z]\s*[,)]/i.test(text)) {
    const used = sets.flatMap(({ commands }) => commands.flatMap(accountsOfCommand)).map(Number);
    const config = { clusters: 1, items: used.reduce((a, b) => Math.max(a, b), LETTER_LAYOUT.items) };
    return checkNodeNumbers({ nodes: nodeNames(highestNode(LETTER_LAYOUT.nodes)), config });
  }
  const clusters = sets.find(({ contacts }) => contacts !== undefined)?.contacts?.length ?? CLUSTERS;
  const last = highestNode(CLUSTER_SIZE * clusters);
  if (last % clusters !== 0) {
    const set = sets.find(({ live = [], contacts = [] }) => [...live, ...contacts].includes(last))!;
    throw new AssignmentInputError(
      file,
      set.line,
      `there is no node n${last}: ${last} nodes are not ${clusters} clusters of one size`,
    );
  }
  return checkNodeNumbers({ nodes: nodeNames(last), config: { clusters, items } });

  function checkNodeNumbers(bank: BankLayout): BankLayout {
    for (const command of sets.flatMap(({ commands }) => commands)) {
      if (!('node' in command) || command.node === 'leader' || command.node <= bank.nodes.length) continue;
      throw new AssignmentInputError(
        file,
        command.line,
        `there is no node n${command.node}: there are ${bank.nodes.length}`,
      );
    }
    return bank;
  }
}

export function accountsOfCommand(command: InputCommand): string[] {
  if (command.does === 'pay') return [command.from, command.to];
  return command.does === 'read' ? [command.item] : [];
}

/** An item that there is not belongs to the last cluster, whose nodes will say so. */
export function clusterIndexOf(account: string, { config: { clusters, items } }: BankLayout): number {
  return Math.max(0, Math.min(clusters - 1, Math.floor(((Number(account) - 1) * clusters) / items)));
}
