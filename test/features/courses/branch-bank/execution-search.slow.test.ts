import { integerIn, keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import { allBranchResults, type BranchModelRequest } from '../../../campaigns/outputs/branch-bank-model.js';
import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

type Replies = (number | boolean)[][];

/**
 * Generates a small input with at most three writes. In phase 1 each customer uses its own branch, and in phase 3 any
 * branch.
 */
function randomInput(randomInt: (low: number, high: number) => number, phase: number) {
  const customers = randomInt(1, 3);
  const branches = phase === 1 ? customers : randomInt(1, 3);
  const initialBalance = randomInt(0, 2) * 10;
  const sessions: BranchModelRequest[][] = Array.from({ length: customers }, (_, customer) =>
    Array.from({ length: randomInt(1, customers === 3 ? 2 : 3) }, () => ({
      branch: phase === 1 ? customer : randomInt(0, branches - 1),
      change: randomInt(0, 2) === 0 ? 0 : randomInt(1, 2) * (randomInt(0, 1) === 0 ? 10 : -10),
    })),
  );
  // Make sure that there is at least one write and one query.
  sessions[0]![0]!.change ||= 10;
  sessions.at(-1)!.push({ branch: sessions.at(-1)![0]!.branch, change: 0 });
  for (const extra of sessions
    .flat()
    .filter(({ change }) => change !== 0)
    .slice(3))
    extra.change = 0;
  const text = JSON.stringify([
    ...sessions.map((requests, i) => ({
      id: i + 1,
      type: 'customer',
      events: requests.map(({ branch, change }, index) => ({
        id: index + 1,
        interface: interfaceOf(change),
        ...(change !== 0 && { money: Math.abs(change) }),
        ...(phase === 3 && { branch: branch + 1 }),
      })),
    })),
    ...Array.from({ length: branches }, (_, i) => ({ id: i + 1, type: 'branch', balance: initialBalance })),
  ]);
  return { sessions, branches, initialBalance, text };
}

const interfaceOf = (change: number) => (change === 0 ? 'query' : change > 0 ? 'deposit' : 'withdraw');

function formatOutput(sessions: readonly BranchModelRequest[][], replies: Replies): string {
  const replyTo = ({ change }: BranchModelRequest, reply: number | boolean) => ({
    interface: interfaceOf(change),
    ...(change === 0 ? { balance: reply } : { result: reply ? 'success' : 'fail' }),
  });
  return JSON.stringify(
    sessions.map((requests, i) => ({
      id: i + 1,
      recv: requests.map((request, index) => replyTo(request, replies[i]![index]!)),
    })),
  );
}

/** Changes one query's balance or flips one withdrawal's result. */
function alterOneReply(
  sessions: readonly BranchModelRequest[][],
  replies: Replies,
  randomInt: (low: number, high: number) => number,
): Replies {
  const positions = sessions.flatMap((requests, i) =>
    requests.flatMap(({ change }, j) => (change > 0 ? [] : [[i, j]])),
  );
  const [customer, index] = positions[randomInt(0, positions.length - 1)] as [number, number];
  const before = replies[customer]![index]!;
  const after =
    typeof before === 'boolean' ? !before : before + 10 * (randomInt(0, 1) === 0 ? randomInt(1, 3) : -randomInt(1, 3));
  return replies.with(customer, replies[customer]!.with(index, after));
}

test.each([1, 3])('a phase %d output passes if and only if some execution produces it', (phase) => {
  const mismatches: string[] = [];
  const count = { pass: 0, fail: 0 };
  for (let seed = 0; seed < 80; seed++) {
    const next = randomSequence(keyedRandom(seed, 'outputs', `phase ${phase}`));
    const randomInt = (low: number, high: number) => integerIn(next(), low, high);
    const { sessions, branches, initialBalance, text } = randomInput(randomInt, phase);
    const possible = allBranchResults(initialBalance, branches, sessions);
    const all = [...possible];
    for (let i = 0; i < 2; i++) {
      const valid = JSON.parse(all[randomInt(0, all.length - 1)]!) as Replies;
      for (const replies of [valid, alterOneReply(sessions, valid, randomInt)]) {
        const expected = possible.has(JSON.stringify(replies)) ? 'pass' : 'fail';
        const { verdict, because } = checkAssignmentOutput('branch-bank', text, formatOutput(sessions, replies));
        count[expected]++;
        if (verdict !== expected)
          mismatches.push(
            `seed ${seed}: got ${verdict}, expected ${expected}: ${because}\n${text}\n${formatOutput(sessions, replies)}`,
          );
      }
    }
  }
  expect(mismatches.slice(0, 3)).toEqual([]);
  expect(Math.min(count.pass, count.fail)).toBeGreaterThan(50);
});
