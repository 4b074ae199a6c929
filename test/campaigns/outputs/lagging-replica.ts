import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';

/** One step of a run on three accounts of the first cluster, in which only n3 fails. Accounts count from 0. */
export type ReplicaStep =
  | { is: 'batch'; transfers: PrintedTransfer[] }
  | { is: 'fail' | 'recover' }
  /** `latest` is the balance on n1 and n2. */
  | { is: 'print'; account: number; latest: number; onReplica: number };

interface PrintedTransfer {
  from: number;
  to: number;
  amount: number;
  isApplied: boolean;
}

type Balances = readonly number[];

const INITIAL: Balances = [10, 10, 10];

const applyTransfer = (balances: Balances, { from, to, amount }: PrintedTransfer): Balances =>
  balances.with(from, balances[from] - amount).with(to, balances[to] + amount);

/** Generates a run in which n3 fails and recovers. Now and then a print shows n3 at a random state of the past. */
export function generateReplicaRun(seed: number): ReplicaStep[] {
  const random = randomSequence(keyedRandom(seed, 'replica', 'outputs'));
  const below = (count: number) => integerIn(random(), 0, count - 1);
  const log = [INITIAL];
  const steps: ReplicaStep[] = [];
  let position = 0;
  let state: 'current' | 'down' | 'recovered' = 'current';

  function addBatch(): void {
    const transfers = Array.from({ length: 1 + below(3) }, () => {
      const from = below(3);
      const transfer = { from, to: (from + 1 + below(2)) % 3, amount: 1 + below(8), isApplied: false };
      transfer.isApplied = log.at(-1)![from] >= transfer.amount;
      if (transfer.isApplied) log.push(applyTransfer(log.at(-1)!, transfer));
      return transfer;
    });
    steps.push({ is: 'batch', transfers: below(2) === 0 ? transfers : transfers.reverse() });
    if (state === 'current') position = log.length - 1;
  }

  function addPrint(): void {
    if (state === 'recovered') position = Math.min(log.length - 1, position + below(6));
    const account = below(3);
    const shown = state !== 'current' && below(4) === 0 ? below(log.length) : position;
    steps.push({ is: 'print', account, latest: log.at(-1)![account], onReplica: log[shown][account] });
  }

  for (const next of ['fail', 'recover', undefined] as const) {
    addBatch();
    for (let prints = below(3); prints > 0; prints--) addPrint();
    if (next === undefined) break;
    steps.push({ is: next });
    state = next === 'fail' ? 'down' : 'recovered';
    addPrint();
  }
  return steps;
}

/** Returns the assignment input and output of a run. */
export function formatReplicaRun(steps: readonly ReplicaStep[]): { input: string; output: string } {
  const rows = steps.flatMap((step) => {
    if (step.is === 'batch')
      return step.transfers.map(({ from, to, amount, isApplied }) => {
        const tuple = `(${from + 1}, ${to + 1}, ${amount})`;
        return [tuple, `${tuple} ${isApplied ? 'success' : 'failed: insufficient balance'}`];
      });
    if (step.is !== 'print') return [step.is === 'fail' ? ['F(n3)', 'F(n3)'] : ['R(n3)', 'R(n3)']];
    const command = `PrintBalance(${step.account + 1})`;
    return [[command, `${command}\nn1 : ${step.latest}, n2 : ${step.latest}, n3 : ${step.onReplica}`]];
  });
  return {
    input: rows.map(([command]) => `1,"${command}",\n`).join(''),
    output: rows.map(([, printed]) => `${printed}\n`).join(''),
  };
}

/**
 * A brute-force model: whether some order of each batch, and some positions of n3 in the resulting log, give every
 * printed result. n3 never moves backwards, stands still while it is down, and may lack the last batch when it fails.
 */
export function isPossibleReplicaRun(steps: readonly ReplicaStep[]): boolean {
  function search(at: number, log: readonly Balances[], position: number, state: string): boolean {
    const step = steps[at];
    if (step === undefined) return true;
    const ahead = [...log.keys()].slice(position);
    if (step.is === 'batch')
      return [...extendLog(log, step.transfers)].some((longer) =>
        search(at + 1, longer, state === 'current' ? log.length - 1 : position, state),
      );
    if (step.is !== 'print')
      return (step.is === 'fail' ? ahead : [position]).some((next) => search(at + 1, log, next, step.is));
    const { account, latest, onReplica } = step;
    if (log.at(-1)![account] !== latest || (state === 'current' && onReplica !== latest)) return false;
    return (state === 'fail' ? [position] : ahead).some(
      (next) => log[next][account] === onReplica && search(at + 1, log, next, state),
    );
  }
  return search(0, [INITIAL], 0, 'current');
}

/** Yields the log after each order of the transfers that gives their printed results. */
function* extendLog(log: readonly Balances[], transfers: readonly PrintedTransfer[]): Generator<readonly Balances[]> {
  if (transfers.length === 0) yield log;
  for (const [i, transfer] of transfers.entries()) {
    const balances = log.at(-1)!;
    if (balances[transfer.from] >= transfer.amount !== transfer.isApplied) continue;
    yield* extendLog(transfer.isApplied ? [...log, applyTransfer(balances, transfer)] : log, transfers.toSpliced(i, 1));
  }
}
