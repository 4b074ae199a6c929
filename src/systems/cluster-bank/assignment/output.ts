import { createOutputHeader } from '../../assignments/output-header.js';
import { rejectOverlappingOutputs } from '../../assignments/overlapping-outputs.js';
import { readSystemSpec } from '../../spec-file.js';
import { type AssignmentFile, AssignmentInputError } from '../../system.js';
import { ASSIGNMENT_INITIAL_BALANCE } from './balance-recorder.js';
import { accountsOfCommand, inferBankLayout } from './bank-layout.js';
import { type InputCommand, parseTransferSets, type TransferSet } from './input-parser.js';
import { createOutputConverter } from './output-converter.js';
import { type ClusterOutputLine, parseClusterOutput, splitTables } from './output-parser.js';
import { isSameTransferTuple } from './transfer-tuple.js';

/**
 * Turns what somebody's program printed for an input into a history of payments and reads. Payments between two barriers (a read, a
 * failure, a print, a new set) went on at the same time, in any order; whoever was cut off holds what was so at some time until
 * then. `linearizability` says whether there is an order that explains all numbers.
 */
export function createClusterOutputReader(
  system: string,
  { items, resetsBetweenSets }: { items: number; resetsBetweenSets: boolean },
) {
  return (
    input: AssignmentFile,
    outputs: readonly AssignmentFile[],
    warn: (text: string) => void = () => {},
  ): string[] => {
    const sets = parseTransferSets(input.text, input.file);
    const bank = inferBankLayout(items, sets, input);
    const parts = outputs.map(parseClusterOutput);
    rejectOverlappingOutputs(
      outputs,
      parts.map((part) => part.flatMap(uniqueFactsOf)),
    );
    const printed = parts.flat();
    if (printed.length === 0) {
      const why =
        'nothing in it is a payment or a balance: expected lines such as "101→102: 4", or "Node 1: 101=6, 102=14"';
      throw new AssignmentInputError(outputs.map(({ file }) => file).join(', '), 1, why);
    }
    const unchecked = new Set(sets.flatMap(({ commands }) => commands.flatMap(uncheckedPrintsOf)));
    if (unchecked.size > 0)
      warn(`what ${[...unchecked].join(' and ')} should print is not judged, nor whether it is there`);
    const printedBySet = splitBySet(sets, printed);
    const printsReads = printed.some(({ says }) => says === 'payment' || says === 'read');
    const converter = createOutputConverter(bank, sets, { resetsBetweenSets, printsReads });
    for (const [i, set] of sets.entries()) converter.convertSet(set, printedBySet[i]!, i);
    converter.finish();
    return [formatHeader(system, sets, converter.clients()), ...converter.lines()];
  };
}

/** Prints that people give any form, and that say little of payments. */
function uncheckedPrintsOf(command: InputCommand): string[] {
  return command.does === 'print' ? (/^(?:PrintView|PrintStatus|Performance)/.exec(command.what) ?? []) : [];
}

/** What a file tells that no other part of the same output does. */
function uniqueFactsOf(item: ClusterOutputLine): string[] {
  if (item.says === 'payment') return [`the payment ${item.from} → ${item.to}: ${item.amount}`];
  return item.says === 'items' ? [`the items of node ${item.node}`] : [];
}

function formatHeader(system: string, sets: readonly TransferSet[], clients: string[]): string {
  const used = new Set(sets.flatMap(({ commands }) => commands.flatMap(accountsOfCommand)));
  const checks = [
    { name: 'linearizability', options: { model: 'bank' }, named: true },
    { name: 'protocol', options: {}, named: false },
  ];
  // What nobody prints is no promise that could be judged.
  const spec = { ...readSystemSpec(system), promises: [] };
  const accounts = Object.fromEntries([...used].map((account) => [account, ASSIGNMENT_INITIAL_BALANCE]));
  return JSON.stringify(createOutputHeader({ spec, accounts, nodes: [], clients, checks }));
}

/** What was printed for each set: by its headings and payments; tables alone are one for each set, or all for the last. */
function splitBySet(sets: readonly TransferSet[], printed: readonly ClusterOutputLine[]): ClusterOutputLine[][] {
  const printedBySet = sets.map((): ClusterOutputLine[] => []);
  if (!printed.some(({ says }) => says === 'set' || says === 'payment')) {
    const tables = splitTables(printed);
    if (tables.length === sets.length) return tables;
    printedBySet[sets.length - 1] = [...printed];
    return printedBySet;
  }
  const belongsTo = (item: ClusterOutputLine, { commands }: TransferSet) =>
    item.says !== 'payment' || commands.some((command) => command.does === 'pay' && isSameTransferTuple(command, item));
  let current = 0;
  for (const item of printed) {
    const next = item.says === 'set' ? sets.findIndex(({ name }) => name === item.name) : current;
    const later = belongsTo(item, sets[current]!)
      ? -1
      : sets.findIndex((set, i) => i > current && belongsTo(item, set));
    current = Math.max(current, next, later);
    if (item.says !== 'set') printedBySet[current]!.push(item);
  }
  return printedBySet;
}
