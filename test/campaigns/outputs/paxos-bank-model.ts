/**
 * A brute-force model of paxos-bank: whether some order of the input's transfers produces this output. It parses only the
 * output format that Touchstone itself prints.
 */
export function isPossiblePaxosOutput(input: string, output: string): boolean {
  const printed = output.split(/^Set \d+\n/m).slice(1);
  const sets = input
    .trim()
    .split(/\n(?=\d)/)
    .map((set) => [...set.matchAll(/\((\d+)(?:, (\d+), (\d+)|, eventual)?\)/g)].map(commandOf));
  return sets.every((commands, i) => isPossible(commands, printed[i]!));
}

type Balances = Readonly<Record<string, number>>;
/** A transfer (from, to, amount) or a read (account). An eventual read may return any earlier balance. */
type Command = { numbers: readonly number[]; isEventual: boolean };

function commandOf([text, ...numbers]: RegExpExecArray): Command {
  return { numbers: numbers.map(Number), isEventual: text.includes('eventual') };
}

function isPossible(commands: readonly Command[], printed: string): boolean {
  const results = [...printed.matchAll(/^(✓|✗) (\d+)→(\d+): (\d+)|^Balance\((\d+)\) = (\d+)/gm)];
  const counts = /^(\d+) done, (\d+) failed$/m.exec(printed)!.slice(1).map(Number);
  const done = results.filter(([, mark]) => mark === '✓').length;
  const failed = results.filter(([, mark]) => mark === '✗').length;
  if (counts[0] !== done || counts[1] !== failed) return false;

  /**
   * Matches the results in output order. The transfers between two reads (`waiting`) may have been applied in any order.
   * `past` holds the earlier states, for eventual reads.
   */
  function search(past: readonly Balances[], balances: Balances, at: number, waiting: readonly number[]): boolean {
    if (waiting.length > 0)
      return waiting.some((position) => {
        const after = applyTransfer(balances, results[position]!);
        return (
          after !== undefined &&
          search(
            [...past, balances],
            after,
            at,
            waiting.filter((other) => other !== position),
          )
        );
      });
    if (at === commands.length) return matchesFinalTable(balances, printed);
    const {
      numbers: [account, to],
      isEventual,
    } = commands[at]!;
    if (to === undefined || Number.isNaN(to)) {
      const [, , , , , printedAccount, balance] = results[at]!;
      const times = isEventual ? [...past, balances] : [balances];
      const isRight = times.some((snapshot) => balanceOf(snapshot, String(account)) === Number(balance));
      return Number(printedAccount) === account && isRight && search(past, balances, at + 1, []);
    }
    const end = commands.findIndex((one, i) => i > at && Number.isNaN(one.numbers[1]));
    const group = Array.from({ length: (end < 0 ? commands.length : end) - at }, (_, i) => at + i);
    const matchesInput = group.every(
      (position) => String(results[position]?.slice(2, 5).map(Number)) === String(commands[position]!.numbers),
    );
    return matchesInput && search(past, balances, at + group.length, group);
  }

  return results.length === commands.length && search([], {}, 0, []);
}

function balanceOf(balances: Balances, account: string): number {
  return balances[account] ?? 10;
}

function applyTransfer(
  balances: Balances,
  [, mark, from = '', to = '', amount]: RegExpExecArray,
): Balances | undefined {
  const isCovered = balanceOf(balances, from) >= Number(amount);
  if (isCovered !== (mark === '✓')) return undefined;
  if (!isCovered) return balances;
  const without = { ...balances, [from]: balanceOf(balances, from) - Number(amount) };
  return { ...without, [to]: balanceOf(without, to) + Number(amount) };
}

/** Whether the final table shows every node with the balances of its cluster. */
function matchesFinalTable(balances: Balances, printed: string): boolean {
  return [...printed.matchAll(/^ {2}Node (\d+): (.*)$/gm)].every(([, node, line], i) => {
    const own = Object.entries(balances)
      .filter(([account, balance]) => balance !== 10 && Math.ceil(Number(account) / 3000) === Math.ceil((i + 1) / 3))
      .map(([account, balance]) => `${account}=${balance}`);
    return Number(node) === i + 1 && line === (own.join(', ') || '(No modified items)');
  });
}
