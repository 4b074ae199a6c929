import {
  type AssignmentCommand,
  type AssignmentInput,
  AssignmentInputError,
  type AssignmentOperation,
} from '../../system.js';
import { type BankFile, readBankFile } from './bank-file.js';

/** As many nodes as a run can have. */
const MAX_BRANCHES = 100;

/**
 * An original input as a run of ours: branches are n1, n2, ... and customers c1, c2, ... in the order of the file. Phase
 * 1: one customer after the other, everything passed on in between. Phase 2: all at once. Phase 3: as in phase 1, from
 * branch to branch without waiting. All is printed at the end. Throws InputError.
 */
export function readBranchInput(text: string, file: string): AssignmentInput {
  const bank = readBankFile({ file, text });
  const { phase, decimals, customers, branches } = bank;
  checkLimits(bank, file);
  return {
    nodes: branches.map((_branch, index) => `n${index + 1}`),
    config: {
      initialBalance: branches[0]!.balance,
      decimals,
      original: { phase, customers: customers.map(({ id }) => id), branches: branches.map(({ id }) => id) },
    },
    commands: [
      ...(phase === 2 ? concurrentCommands(bank) : sequentialCommands(bank)),
      { print: `phase ${phase}`, line: branches.at(-1)!.line },
    ],
  };
}

function checkLimits({ customers, branches }: BankFile, file: string): void {
  const firstExcess = branches[MAX_BRANCHES];
  if (firstExcess !== undefined)
    throw new AssignmentInputError(file, firstExcess.line, `at most ${MAX_BRANCHES} branches can be run`);
  let maxBalance = branches[0]!.balance;
  for (const event of customers.flatMap(({ events }) => events)) {
    if (event.interface === 'deposit') maxBalance += event.amount!;
    if (Number.isSafeInteger(maxBalance)) continue;
    throw new AssignmentInputError(
      file,
      event.line,
      'with this deposit there is more money than can be counted exactly',
    );
  }
}

function sequentialCommands(bank: BankFile): AssignmentCommand[] {
  return bank.customers.flatMap((customer, index) => [
    ...operationsOf(bank, index).map(
      (operation, i): AssignmentCommand => ({ do: operation, line: customer.events[i]!.line }),
    ),
    { settle: true as const, line: customer.line },
  ]);
}

function concurrentCommands(bank: BankFile): AssignmentCommand[] {
  const { line } = bank.customers[0]!;
  const together = bank.customers.flatMap((_customer, index) => operationsOf(bank, index));
  return [...(together.length === 0 ? [] : [{ together, line }]), { settle: true, line }];
}

function operationsOf({ phase, customers, branches }: BankFile, index: number): AssignmentOperation[] {
  return customers[index]!.events.map((event) => ({
    client: `c${index + 1}`,
    at: `n${branches.findIndex(({ id }) => id === event.branch) + 1}`,
    operation: event.interface,
    arguments: {
      ...(event.amount !== undefined && { amount: event.amount }),
      ...(phase === 2 && { request: event.id }),
    },
  }));
}
