import { configureClusterBank, createClusterLookup } from '../../../../banks/common/cluster/config.js';
import type { LayoutFlags, ProblemOfFile } from '../../../../banks/reshard/problem-of-file.js';
import { pluralize } from '../../../../support/text/pluralize.js';
import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';
import { BankLayoutError, inferBankLayouts } from './bank-layout.js';
import { parseTransferSets, type TransferSet } from './input-parser.js';

export const DEFAULT_INPUT_ITEMS = 9000;

/** Takes the transfers of all sets of an assignment input, and the initial placement: one range per cluster. */
export function problemOfInput(input: AssignmentFile, flags: LayoutFlags): ProblemOfFile {
  const sets = parseTransferSets(input.text, input.file);
  const clusters = flags.clusters ?? countClusters(sets, input.file);
  const items = flags.items ?? DEFAULT_INPUT_ITEMS;
  const nodes = Array.from({ length: clusters }, (_, i) => `n${i + 1}`);
  const config = configureClusterBank({ clusters, items }, nodes);
  const rangeOf = (cluster: string) => config.groups[cluster].accounts[0].split('..').map(Number);

  const transactions: string[][] = [];
  const invalidLines: number[] = [];
  for (const command of sets.flatMap(({ commands }) => commands)) {
    if (command.kind !== 'transfer') continue;
    const transfer = [command.from, command.to];
    const unknown = transfer.find((account) => Number(account) < 1 || Number(account) > items);
    if (unknown !== undefined)
      throw new AssignmentInputError(
        input.file,
        command.line,
        `there is no account ${unknown}: the accounts are 1 to ${items}. Correct the row, or set their number with --items`,
      );
    if (command.from === command.to || command.amount <= 0) invalidLines.push(command.line);
    else transactions.push(transfer);
  }
  const ignored = `ignoring ${pluralize(invalidLines.length, 'transfer')} that no node accepts: the amount must be positive and the accounts must differ.`;
  const names = Object.keys(config.groups);
  return {
    clusters: names,
    ownerOf: createClusterLookup(config),
    *accountsOf(cluster) {
      const [first, last] = rangeOf(cluster);
      for (let account = first; account <= last; account++) yield String(account);
    },
    sizes: Object.fromEntries(names.map((cluster) => [cluster, rangeOf(cluster)[1] - rangeOf(cluster)[0] + 1])),
    transactions,
    warnings: invalidLines.length > 0 ? [`${input.file}:${invalidLines[0]}: ${ignored}`] : [],
  };
}

function countClusters(sets: readonly TransferSet[], file: string): number {
  try {
    const banks = inferBankLayouts(DEFAULT_INPUT_ITEMS, sets, file);
    return banks.find(({ isAssumed }) => !isAssumed)!.config.clusters;
  } catch (error) {
    if (!(error instanceof BankLayoutError) || error.fitting === undefined) throw error;
    // This command has no --config.
    const hint = `Pass the number of clusters, as in --clusters ${error.fitting.clusters}`;
    throw new AssignmentInputError(file, error.line, `${error.problem}. ${hint}`);
  }
}
