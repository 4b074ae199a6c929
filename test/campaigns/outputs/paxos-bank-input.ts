import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';

const ACCOUNTS = [1, 2, 3, 3001, 3002, 6001];

/** Generates a paxos-bank input of one or two sets, small enough to try every order of its transfers. */
export function randomPaxosInput(seed: number, { withFailures }: { withFailures: boolean }): string {
  const random = randomSequence(keyedRandom(seed, 'sets', 'outputs'));
  const upTo = (max: number) => integerIn(random(), 0, max);
  const oneOf = <T>(list: readonly T[]) => list[upTo(list.length - 1)]!;
  const failed = new Set<number>();

  function command(): string {
    const kind = upTo(9);
    if (kind === 0) return upTo(1) === 0 ? `(${oneOf(ACCOUNTS)})` : `"(${oneOf(ACCOUNTS)}, eventual)"`;
    if (withFailures && kind === 1 && failed.size > 0) {
      const recovered = oneOf([...failed]);
      failed.delete(recovered);
      return `R(n${recovered})`;
    }
    // At most one node per cluster fails, so that every transfer completes.
    if (withFailures && kind === 2) {
      const node = oneOf([1, 2, 3, 5, 9]);
      if (![...failed].some((other) => Math.ceil(other / 3) === Math.ceil(node / 3))) {
        failed.add(node);
        return `F(n${node})`;
      }
    }
    const from = oneOf(ACCOUNTS);
    const to = oneOf(ACCOUNTS.filter((account) => account !== from));
    return `"(${from}, ${to}, ${1 + upTo(11)})"`;
  }

  const sets = Array.from({ length: 1 + upTo(1) }, (_, set) => {
    failed.clear();
    const commands = Array.from({ length: 2 + upTo(4) }, command);
    return [`"(${oneOf(ACCOUNTS.slice(0, 3))}, 3001, 2)"`, ...commands].map(
      (one, i) => `${i === 0 ? set + 1 : ''},${one},`,
    );
  });
  return `${sets.flat().join('\n')}\n`;
}
