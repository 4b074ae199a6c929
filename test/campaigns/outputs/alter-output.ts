import { integerIn, keyedRandom } from '../../../src/hosts/node-api/random.js';

/**
 * Moves money between two numbers of a printed snapshot, keeping the total. Usually it moves a channel's whole content to
 * the channel's receiver, as if the money had been received before the cut.
 */
export function withMoneyMoved(text: string, seed: number): string {
  const random = keyedRandom(seed, 'move', 'outputs');
  const oneOf = <T>(list: readonly T[], nth: number) => list[integerIn(random(nth), 0, list.length - 1)]!;
  const numbers = [...text.matchAll(/(?:node (?<node>\d+)|channel \(\d+ -> (?<to>\d+)\)) = (?<amount>\d+)/g)];
  const nonZero = numbers.filter(({ groups }) => Number(groups!.amount) > 0);
  const channels = nonZero.filter(({ groups }) => groups!.to !== undefined);
  const isReceipt = channels.length > 0 && random(0) < 0.8;
  const from = oneOf(isReceipt ? channels : nonZero, 1);
  const to = isReceipt
    ? numbers.find(({ groups }) => groups!.node === from.groups!.to)!
    : oneOf(
        numbers.filter((one) => one !== from),
        2,
      );
  const available = Number(from.groups!.amount);
  const moved = isReceipt ? available : integerIn(random(3), 1, available);
  const changed = [
    { match: from, by: -moved },
    { match: to, by: moved },
  ].sort((a, b) => b.match.index - a.match.index);
  return changed.reduce((result, { match: { index, groups, 0: whole }, by }) => {
    const number = groups!.amount!;
    const end = index + whole.length;
    return `${result.slice(0, end - number.length)}${Number(number) + by}${result.slice(end)}`;
  }, text);
}

/** Changes one number in the text by a small amount. `numbers` matches the candidates, which must exclude node ids. */
export function withOneNumberChanged(text: string, seed: number, numbers = /(?<=Transfer |= )\d+/g): string {
  const amounts = [...text.matchAll(numbers)];
  const random = keyedRandom(seed, 'change', 'outputs');
  const chosen = amounts[integerIn(random(0), 0, amounts.length - 1)]!;
  const by = integerIn(random(1), 1, 3) * (random(2) < 0.5 ? -1 : 1);
  const changed = Math.max(0, Number(chosen[0]) + by);
  const other = changed === Number(chosen[0]) ? changed + 1 : changed;
  return `${text.slice(0, chosen.index)}${other}${text.slice(chosen.index + chosen[0].length)}`;
}
