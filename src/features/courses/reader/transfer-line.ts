import { isFraction, isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import type { TransferTuple } from './transfer-tuple.js';
import { OUTPUT_WORDS } from './vocabulary.js';

type Role = keyof TransferTuple;
const ROLES: readonly Role[] = ['from', 'to', 'amount'];

/** A number or a letter, its index among the line's tokens, and what the words before it call it. */
interface Operand {
  at: number;
  value: number;
  role: Role | undefined;
}

export interface LineTransfers {
  transfers: TransferTuple[];
  /** The index of the token after the last transfer. */
  end: number;
}

/**
 * Finds the transfers on a line. `(41, 42, 4)`, `41 -> 42: 4` and three labeled numbers are always transfers. Any other
 * three numbers are one only if the input requests it and the line has an outcome or a word such as "to".
 */
export function findLineTransfers(
  tokens: readonly OutputToken[],
  hasOutcome: boolean,
  context: OutputContext,
): LineTransfers {
  const operands = collectOperands(tokens);
  const transfers: TransferTuple[] = [];
  let end = 0;
  const hasTransferWord = tokens.some(({ text }) => OUTPUT_WORDS.transfer.has(text));
  const isRequested = (transfer: TransferTuple | undefined) =>
    transfer !== undefined && context.countTransfers(transfer.from, transfer.to, transfer.amount) > 0;
  // "txn 41->42 succeeded" leaves the amount to the input.
  if (operands.length === 2 && operands[1].role === 'to' && hasOutcome && hasTransferWord) {
    const [from, to] = operands.map(({ value }) => String(value));
    const amount = context.findAmount(from, to);
    if (amount !== undefined) return { transfers: [{ from, to, amount }], end: operands[1].at + 1 };
  }
  for (let i = 0; i < operands.length; i++) {
    const three = operands.slice(i, i + 3);
    const [ordered, amountFirst] = three.length < 3 ? [] : [three, [three[1], three[2], three[0]]].map(assignRoles);
    // "4 units: 41 -> 42" starts with the amount.
    const mayStartWithAmount =
      operands.length === 3 &&
      !isRequested(ordered) &&
      three[2]?.role !== 'amount' &&
      three.length === 3 &&
      !isList(three, tokens);
    const transfer = mayStartWithAmount && isRequested(amountFirst) ? amountFirst : ordered;
    const isPlausible =
      isRequested(transfer) &&
      (hasOutcome ||
        hasTransferWord ||
        isList(three, tokens) ||
        (tokens[three[2].at].isMoney === true && three[2].at - three[0].at <= 4) ||
        three.some(
          ({ role }) =>
            role === 'to' &&
            (operands.length === 3 || three[2].role === 'amount' || tokens[three[1].at - 1].kind === 'arrow'),
        )) &&
      (context.nodes === 0 || three.filter(({ at }) => tokens[at].kind === 'account').length !== 1) &&
      three.some(({ at, value }) => tokens[at].kind === 'number' && value === transfer!.amount) &&
      !tokens.slice(three[0].at, three[2].at).some((token) => token.kind === 'node' || isMarkToken(token, '}')) &&
      // The end of a ballot, as in `(1, 1), 6`.
      !three.slice(0, 2).some(({ at }) => isMarkToken(tokens[at - 1], ',') && isMarkToken(tokens[at + 1], ')>')) &&
      !hasTransferShape(operands.slice(i + 1, i + 4), tokens) &&
      // Of four numbers, the first may count the transfers.
      !(i === 0 && operands.length === 4 && isRequested(assignRoles(operands.slice(1))));
    if (transfer !== undefined && (isPlausible || hasTransferShape(three, tokens))) {
      transfers.push(transfer);
      end = three[2].at + 1;
      i += 2;
    }
  }
  return { transfers, end };
}

/** Whether only spaces, commas or bars separate the operands, as in `{41 42 4}` and in a row of a table. */
function isList(three: readonly Operand[], tokens: readonly OutputToken[]): boolean {
  return tokens
    .slice(three[0].at, three[2].at)
    .every(
      (token) =>
        token.kind === 'number' ||
        token.kind === 'account' ||
        OUTPUT_WORDS.account.has(token.text) ||
        isMarkToken(token, ',|'),
    );
}

function collectOperands(tokens: readonly OutputToken[]): Operand[] {
  const operands: Operand[] = [];
  let role: Role | undefined;
  for (const [at, { kind, text, value, isMoney }] of tokens.entries()) {
    // `5/6` counts the transfers.
    if (isFraction(tokens, at) && operands.length === 0 && !isMarkToken(tokens[at + 3], '/')) continue;
    if (kind === 'number' || kind === 'account') {
      operands.push({ at, value, role: isMoney ? 'amount' : role });
      role = undefined;
    } else if (kind === 'arrow')
      role =
        operands.length > 0 && operands.at(-1)!.at >= at - (isMarkToken(tokens[at - 1], '])|') ? 1 : 3)
          ? 'to'
          : undefined;
    else if (kind === 'mark' ? '])},;|'.includes(text) : text !== 'id' && !OUTPUT_WORDS.account.has(text))
      role = roleOfWord(text);
  }
  return operands;
}

function roleOfWord(word: string): Role | undefined {
  if (OUTPUT_WORDS.sender.has(word)) return 'from';
  if (OUTPUT_WORDS.receiver.has(word)) return 'to';
  return OUTPUT_WORDS.amount.has(word) ? 'amount' : undefined;
}

/** Gives the unlabeled operands the remaining roles, in the order sender, receiver, amount. */
function assignRoles(three: readonly Operand[]): TransferTuple | undefined {
  const free = ROLES.filter((role) => !three.some((operand) => operand.role === role));
  const values = new Map(three.map(({ role, value }) => [role ?? free.shift(), value]));
  const [from, to, amount] = ROLES.map((role) => values.get(role));
  if (![from, to].every(Number.isSafeInteger) || amount === undefined) return undefined;
  return { from: String(from), to: String(to), amount };
}

function hasTransferShape(three: readonly Operand[], tokens: readonly OutputToken[]): boolean {
  if (three.length < 3) return false;
  if (ROLES.every((one) => three.some(({ role }) => role === one)) && tokens[three[1].at - 1].kind !== 'arrow')
    return true;
  const { at } = three[0];
  if (tokens.slice(at, three[1].at).some(({ text }) => text === 'pays')) return three[2].role === 'amount';
  // `1 -> 2 $4` and `(1, 2, $4)`
  const isMoney = three.map((operand) => tokens[operand.at].isMoney === true).join() === 'false,false,true';
  if (
    isMoney &&
    three[2].at <= at + 5 &&
    (tokens[at + 1].kind === 'arrow' || (isMarkToken(tokens[at - 1], '([<') && isList(three, tokens)))
  )
    return true;
  if (three[1].at !== at + 2 || three[2].at !== at + 4) return false;
  const [before, first, second, after] = [-1, 1, 3, 5].map((offset): OutputToken | undefined => tokens[at + offset]);
  if (first?.kind !== 'arrow')
    return isMarkToken(before, '(') && isMarkToken(first, ',') && isMarkToken(second, ',') && isMarkToken(after, ')');
  // `41 -> 6, 42 -> 14` is a list of balances.
  return (
    isMarkToken(second, ':,') &&
    tokens[three[2].at].kind === 'number' &&
    !(after?.kind === 'arrow' && tokens[at + 6]?.kind === 'number')
  );
}
