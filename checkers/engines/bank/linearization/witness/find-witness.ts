import type { PartitionSearch } from '../../../order/partition.js';
import { type AccountGroup, isExactBalance } from '../model.js';
import { chooseOutcomes } from './choose-outcomes.js';
import { createBankReplay, type ExactGroup } from './replay.js';
import { type BankWitness, scheduleBankTasks } from './schedule.js';

/** The work for all attempts at repair on one group: a fixed part, and a part that grows with its transfers. */
const REPAIR_STEPS = { base: 2000, perTransfer: 3000, max: 2e7 };
const MAX_ATTEMPTS = 20;

/**
 * Tries the order of the invocations, and the order in which an assignment output prints the transfers. Both take about
 * linear time, so they decide outputs whose transfers are too many and too concurrent for a search.
 */
export function tryGivenOrders(group: AccountGroup<number>): BankWitness | undefined {
  const exact = toExactGroup(group);
  if (exact === undefined) return undefined;
  const inOrder = (rankOf: (task: number) => number) => scheduleBankTasks(exact, { rankOf, outcomes: new Map() });
  return inOrder((task) => task) ?? (isPrinted(exact) ? inOrder(printedRank(exact)) : undefined);
}

/**
 * Looks for a witness near the given orders: it chooses the outcomes that the history leaves open, and moves the
 * transfers that get stuck. The search is local, so finding nothing proves nothing.
 */
export function* repairGivenOrder(group: AccountGroup<number>): PartitionSearch<BankWitness | undefined> {
  const exact = toExactGroup(group);
  if (exact === undefined) return undefined;
  const transfers = [...exact.tasks.entries()].filter(([, { op, end }]) => op.is === 'transfer' && end !== undefined);
  const hasOpenOutcomes = transfers.some(([, { op }]) => op.is === 'transfer' && op.result === 'unknown');
  const random = createFixedSequence();
  const inInputOrder = createBankReplay(exact, new Map());
  if (hasOpenOutcomes) for (const [task] of transfers) inInputOrder.offer(task);
  let stepsLeft = Math.min(REPAIR_STEPS.max, REPAIR_STEPS.base + REPAIR_STEPS.perTransfer * transfers.length);
  for (let attempt = 0; attempt < (hasOpenOutcomes ? MAX_ATTEMPTS : 1) && stepsLeft > 0; attempt++) {
    const choosing = chooseOutcomes(exact, (task) => inInputOrder.applied.has(task), random);
    let next = choosing.next();
    for (; !next.done; next = choosing.next()) {
      stepsLeft -= next.value;
      if (stepsLeft < 0) return undefined;
      yield { steps: next.value, linearized: 0, bytes: 0 };
    }
    if (next.value === undefined) continue;
    const repair = { steps: hasOpenOutcomes ? stepsLeft / 8 : stepsLeft, random };
    const witness = scheduleBankTasks(exact, { rankOf: printedRank(exact), outcomes: next.value, repair });
    if (witness !== undefined) return witness;
    stepsLeft -= repair.steps;
    yield { steps: repair.steps, linearized: 0, bytes: 0 };
  }
  return undefined;
}

/** Park and Miller's generator with a fixed seed, so that a history always gets the same verdict. */
function createFixedSequence(): () => number {
  const modulus = 2 ** 31 - 1;
  let state = 1;
  return () => {
    state = (state * 48_271) % modulus;
    return state / modulus;
  };
}

function toExactGroup({ accounts, initial, allowsOverdraft, tasks }: AccountGroup<number>): ExactGroup | undefined {
  if (!initial.every(isExactBalance)) return undefined;
  return { initial: new Map(accounts.map((account, i) => [account, initial[i]])), allowsOverdraft, tasks };
}

const isPrinted = ({ tasks }: ExactGroup) => tasks.some(({ line }) => line !== undefined);

/** Transfers without a line keep the order of their invocations, because sorting is stable. */
function printedRank({ tasks }: ExactGroup): (task: number) => number {
  return (task) => tasks[task].line ?? Number.MAX_SAFE_INTEGER;
}
