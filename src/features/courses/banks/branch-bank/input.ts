import {
  type AssignmentCommand,
  type AssignmentInput,
  AssignmentInputError,
  type AssignmentOperation,
} from '../../course/assignment.js';
import { type BankFile, readBankFile } from './bank-file.js';

/** The maximum number of nodes in a run. */
const MAX_BRANCHES = 100;

/**
 * Converts an assignment input to commands. Branches become n1, n2, ... and customers c1, c2, ... in file order. In phases
 * 1 and 3, customers run one after another, and all writes propagate before the next customer starts. In phase 3 a
 * customer also moves between branches without waiting. In phase 2 all customers run concurrently. The output is printed
 * at the end. Throws AssignmentInputError.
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
    throw new AssignmentInputError(file, firstExcess.line, `too many branches: the limit is ${MAX_BRANCHES}`);
  let maxBalance = branches[0]!.balance;
  for (const event of customers.flatMap(({ events }) => events)) {
    if (event.interface === 'deposit') maxBalance += event.amount!;
    if (Number.isSafeInteger(maxBalance)) continue;
    throw new AssignmentInputError(
      file,
      event.line,
      'this deposit makes the total too large to represent exactly: keep it below 2^53 minor units',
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
