/**
 * Drafts a pattern file for the lines of an output that were not understood.
 *
 * The words of such a line mean nothing to us, so the guess rests on its operands: the numbers, and the names such as `n2` or `B`.
 * The assignment's input tells which of them can be accounts, nodes or transfers. The first shape that fits the operands gives the
 * kind of the pattern, and each operand is replaced by its field. With three nodes and an input that moves 7 from account 11 to 12:
 *
 *   line                            shape                   pattern
 *   Buchung 4: 11 an 12, 7          a requested transfer    transfer: Buchung {*}: {from} an {to}, {amount}
 *   Konto 11                        one name                heading: Konto {account}
 *   Konto 11: n1 hat 3, n2 hat 3    names with balances     balance: Konto {account}: {node} hat {balance}, {node} hat {balance}
 *   Herzschlag 250                  none                    ignore: Herzschlag {*}
 */

import type { TokenizedLine } from './facts.js';
import type { OutputContext } from './tokens.js';
import { parseTransferStatus } from './transfer-status.js';

const MAX_PATTERNS = 12;
const MAX_LINE_LENGTH = 300;
/** Such a guess is wrong, and could fail a correct output. */
const MONEY_AS_NAME = /[$€£]\{(?:node|account)\}/;
/** A pattern without any other character would match every line. */
const NOT_WILDCARD = /[^\s{*}]/;
const HASH = /\b[\da-f]{8,}\b/g;
/** The brace of printed text that a pattern would take for a field, such as `{ok}`. */
const BRACE_OF_FIELD = /\{(?=\p{L}+\}|\*\})/gu;
/** A number, which may have the prefix of a node as in `n2` or `S2`, or a single letter. Neither may continue a word. */
const OPERAND = /(?<![\p{L}\d])(?:[ns](?=\d))?-?\d+(?:\.\d+)?|(?<![\p{L}\d])[A-Z](?![\p{L}\d])/giu;

interface DraftedPattern {
  kind: string;
  /** The line, with fields in place of its operands. */
  template: string;
}

/** An operand, and what it can name. A small number may be both an account and a node. */
interface Operand {
  value: number;
  canBeAccount: boolean;
  canBeNode: boolean;
}

/** The kind of a pattern, and the fields of its first operands. Any further ones become `{*}`. */
interface Shape {
  kind: string;
  fields: string[];
}

/**
 * Returns the lines of the file: one pattern for each shape of line, below the first line that has it. It does not ignore lines like
 * the `suspects`, because that could make a wrong output pass.
 */
export function draftOutputPatterns(
  lines: readonly TokenizedLine[],
  context: OutputContext,
  suspects: ReadonlySet<number>,
): string[] {
  const drafts = new Map<string, { pattern: string; example: string; ignores: boolean }>();
  const unsafe = new Set<string>();
  for (const { text, line } of lines) {
    if (text.length > MAX_LINE_LENGTH) continue;
    const example = text.trim();
    const { kind, template } = draftPattern(example, context);
    if (MONEY_AS_NAME.test(template) || !NOT_WILDCARD.test(template)) continue;
    const pattern = `${kind}: ${template}`;
    const ignores = kind === 'ignore';
    if (ignores && suspects.has(line)) unsafe.add(pattern);
    drafts.getOrInsert(pattern, { pattern, example, ignores });
  }
  const safe = [...drafts.values()].filter(({ pattern }) => !unsafe.has(pattern));
  const ignoringLast = [...safe.filter(({ ignores }) => !ignores), ...safe.filter(({ ignores }) => ignores)];
  return ignoringLast.slice(0, MAX_PATTERNS).flatMap(({ pattern, example }) => [`# ${example}`, pattern]);
}

function draftPattern(text: string, context: OutputContext): DraftedPattern {
  // A letter is an operand only if it is a capital, and the input names accounts by letters.
  const isOperand = (written: string) => /\d/.test(written) || (context.usesLetters && /[A-Z]/.test(written));
  const literal = text.replace(BRACE_OF_FIELD, '{ ').replace(HASH, '{*}');
  const operands = (literal.match(OPERAND) ?? []).filter(isOperand).map((written) => readOperand(written, context));
  const { kind, fields } = guessShape(operands, text, context);
  let next = 0;
  const template = literal.replace(OPERAND, (written) => (isOperand(written) ? `{${fields[next++] ?? '*'}}` : written));
  return { kind, template };
}

function readOperand(written: string, { accounts, nodes }: OutputContext): Operand {
  const isLetter = !/\d/.test(written);
  const hasNodePrefix = /^[ns]\d/i.test(written);
  // The letter A is account 1.
  const value = isLetter ? written.charCodeAt(0) - 64 : Number(hasNodePrefix ? written.slice(1) : written);
  return {
    value,
    canBeAccount: !hasNodePrefix && accounts.has(String(value)),
    canBeNode: !isLetter && value >= 1 && value <= nodes,
  };
}

function guessShape(operands: readonly Operand[], text: string, context: OutputContext): Shape {
  const shape =
    fitTransfer(operands, text, context) ??
    (operands.length === 1 ? fitSingleOperand(operands[0], context) : fitBalances(operands));
  return shape ?? { kind: 'ignore', fields: [] };
}

/** Three successive operands are the sender, the receiver and the amount of a transfer in the input. */
function fitTransfer(operands: readonly Operand[], text: string, context: OutputContext): Shape | undefined {
  const values = operands.map(({ value }) => value);
  const start = values.findIndex(
    (from, at) => context.countTransfers(String(from), String(values[at + 1]), values[at + 2]) > 0,
  );
  if (start < 0) return undefined;
  const status = parseTransferStatus(text, text);
  const skipped = Array<string>(start).fill('*');
  return { kind: status === 'unclear' ? 'transfer' : status, fields: [...skipped, 'from', 'to', 'amount'] };
}

function fitSingleOperand({ canBeAccount, canBeNode }: Operand, context: OutputContext): Shape | undefined {
  if (canBeAccount) return { kind: 'heading', fields: ['account'] };
  if (canBeNode) return { kind: 'heading', fields: ['node'] };
  // The nodes of a ledger are its accounts, so a balance needs no name there.
  const isLedger = context.nodes === 0;
  return isLedger ? { kind: 'balance', fields: ['balance'] } : undefined;
}

/**
 * The operands are pairs of a name and a balance. If their number is odd, the first is a name that applies to all pairs, as in
 * "n1: 11 has 3, 12 has 17".
 *
 * A name that can be both an account and a node is an account if it comes first, or if a node heads the line. Otherwise it is a node.
 */
function fitBalances(operands: readonly Operand[]): Shape | undefined {
  if (operands.length === 0) return undefined;
  const firstPair = operands.length % 2;
  const isHeadedByNode = firstPair === 1 && !operands[0].canBeAccount;
  const fields: string[] = [];
  for (const [at, { canBeAccount, canBeNode }] of operands.entries()) {
    const isBalance = at > firstPair && (at - firstPair) % 2 === 1;
    if (isBalance) fields.push('balance');
    else if (canBeAccount && canBeNode) fields.push(at === 0 || isHeadedByNode ? 'account' : 'node');
    else if (canBeAccount) fields.push('account');
    else if (canBeNode) fields.push('node');
    else return undefined;
  }
  return { kind: 'balance', fields };
}
