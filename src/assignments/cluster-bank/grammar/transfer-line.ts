import type { TransferTuple } from '../transfer-tuple.js';
import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

type Role = keyof TransferTuple;
const ROLES: readonly Role[] = ['from', 'to', 'amount'];

/** A number or a letter, its index among the line's tokens, and what the words before it call it. */
interface Operand {
  at: number;
  value: number;
  role: Role | undefined;
  isAccount: boolean;
}

export interface LineTransfers {
  transfers: TransferTuple[];
  /** Whether the line has a number that no transfer accounts for, such as a new balance. */
  hasOtherNumbers: boolean;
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
  const others: Operand[] = [];
  const hasTransferWord = tokens.some(({ text }) => OUTPUT_WORDS.transfer.has(text));
  const isRequested = (transfer: TransferTuple | undefined) =>
    transfer !== undefined && context.countTransfers(transfer.from, transfer.to, transfer.amount) > 0;
  for (let i = 0; i < operands.length; i++) {
    const three = operands.slice(i, i + 3);
    const transfer = three.length === 3 ? assignRoles(three) : undefined;
    const isPlausible =
      isRequested(transfer) &&
      (hasOutcome || hasTransferWord || (operands.length === 3 && three.some(({ role }) => role === 'to'))) &&
      !tokens.slice(three[0].at, three[2].at).some(({ kind }) => kind === 'node') &&
      !hasTransferShape(operands.slice(i + 1, i + 4), tokens) &&
      // Of four numbers, the first may count the transfers.
      !(i === 0 && operands.length === 4 && isRequested(assignRoles(operands.slice(1))));
    if (transfer !== undefined && (isPlausible || hasTransferShape(three, tokens))) {
      transfers.push(transfer);
      i += 2;
    } else others.push(operands[i]);
  }
  // A number at the start of the line counts the transfers or names the set.
  const isOrdinal = (operand: Operand) =>
    operand === operands[0] && tokens.slice(0, operand.at).every(({ kind }) => kind === 'mark');
  return { transfers, hasOtherNumbers: others.some((operand) => !operand.isAccount && !isOrdinal(operand)) };
}

function collectOperands(tokens: readonly OutputToken[]): Operand[] {
  const operands: Operand[] = [];
  let role: Role | undefined;
  let isAccount = false;
  for (const [at, { kind, text, value, isMoney }] of tokens.entries()) {
    if (kind === 'number' || kind === 'account') {
      operands.push({ at, value, role: isMoney ? 'amount' : role, isAccount: isAccount || kind === 'account' });
      [role, isAccount] = [undefined, false];
    } else if (kind === 'arrow') role = operands.length > 0 && operands.at(-1)!.at >= at - 2 ? 'to' : undefined;
    else if (OUTPUT_WORDS.account.has(text)) isAccount = true;
    else if (kind === 'mark' ? '])},;|'.includes(text) : text !== 'id') [role, isAccount] = [roleOfWord(text), false];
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
  if (![from, to, amount].every(Number.isSafeInteger)) return undefined;
  return { from: String(from), to: String(to), amount: amount! };
}

function hasTransferShape(three: readonly Operand[], tokens: readonly OutputToken[]): boolean {
  if (three.length < 3) return false;
  if (three.every(({ role }) => role !== undefined) && tokens[three[1].at - 1].kind !== 'arrow') return true;
  const { at } = three[0];
  if (three[1].at !== at + 2 || three[2].at !== at + 4) return false;
  const [before, first, second, after] = [-1, 1, 3, 5].map((offset): OutputToken | undefined => tokens[at + offset]);
  if (first?.kind !== 'arrow')
    return isMarkToken(before, '(') && isMarkToken(first, ',') && isMarkToken(second, ',') && isMarkToken(after, ')');
  // `41 -> 6, 42 -> 14` is a list of balances.
  return isMarkToken(second, ':,') && !(after?.kind === 'arrow' && tokens[at + 6]?.kind === 'number');
}
