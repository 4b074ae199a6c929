import type { TokenizedLine } from './facts.js';
import type { OutputContext } from './tokens.js';
import { parseTransferStatus } from './transfer-status.js';

const MAX_PATTERNS = 12;
const MAX_LINE_LENGTH = 300;
/** Such a guess is wrong, and could fail a correct output. */
const MONEY_AS_NAME = /[$€£]\{(?:node|account)\}/;
const HASH = /\b[\da-f]{8,}\b/g;
const OPERAND = /(?<![\p{L}\d])(?:[ns](?=\d))?-?\d+(?:\.\d+)?|(?<![\p{L}\d])[A-Z](?![\p{L}\d])/giu;

/**
 * Returns a pattern file for lines that were not understood. It has one pattern for each shape of line, below an example.
 * The fields are guessed from the input, so the file is only a draft. It does not ignore the `suspects`, because that
 * could make a wrong output pass.
 */
export function draftOutputPatterns(
  lines: readonly TokenizedLine[],
  context: OutputContext,
  suspects: ReadonlySet<number>,
): string[] {
  const examples = new Map<string, string>();
  const unsafe = new Set<string>();
  for (const { text, line } of lines.filter(({ text }) => text.length <= MAX_LINE_LENGTH)) {
    const pattern = draftPattern(text.trim(), context);
    if (MONEY_AS_NAME.test(pattern)) continue;
    if (suspects.has(line) && pattern.startsWith('ignore')) unsafe.add(pattern);
    if (!examples.has(pattern) && /[^\s{*}]/.test(pattern.replace(/^\w+:/, ''))) examples.set(pattern, text.trim());
  }
  return [...examples]
    .filter(([pattern]) => !unsafe.has(pattern))
    .sort(([a], [b]) => Number(a.startsWith('ignore')) - Number(b.startsWith('ignore')))
    .slice(0, MAX_PATTERNS)
    .flatMap(([pattern, example]) => [`# ${example}`, pattern]);
}

function draftPattern(text: string, context: OutputContext): string {
  const isOperand = (written: string) => /\d/.test(written) || (context.usesLetters && /[A-Z]/.test(written));
  // A space keeps a word in braces from being a field.
  const literal = text.replace(/\{(?=\p{L}+\}|\*\})/gu, '{ ').replace(HASH, '{*}');
  const operands = (literal.match(OPERAND) ?? []).filter(isOperand);
  const [kind, fields] = guessFields(operands, text, context);
  let next = 0;
  return `${kind}: ${literal.replace(OPERAND, (written) => (isOperand(written) ? `{${fields[next++] ?? '*'}}` : written))}`;
}

function guessFields(operands: readonly string[], text: string, context: OutputContext): [string, string[]] {
  const values = operands.map((written) =>
    /\d/.test(written) ? Number(written.replace(/^[ns]/i, '')) : written.charCodeAt(0) - 64,
  );
  const isAccount = (at: number) => !/^[ns]\d/i.test(operands[at]) && context.accounts.has(String(values[at]));
  const isNode = (at: number) => /\d/.test(operands[at]) && values[at] >= 1 && values[at] <= context.nodes;
  const start = values.findIndex(
    (from, at) => context.countTransfers(String(from), String(values[at + 1]), values[at + 2]) > 0,
  );
  if (start >= 0) {
    const status = parseTransferStatus(text, text);
    return [status === 'unclear' ? 'transfer' : status, [...Array(start).fill('*'), 'from', 'to', 'amount']];
  }
  if (values.length === 1 && (isAccount(0) || isNode(0))) return ['heading', [isAccount(0) ? 'account' : 'node']];
  // Pairs of a name and a balance, which may follow a name that applies to all of them.
  const head = values.length % 2;
  const fields = values.map((_, at) => {
    if (at >= head && (at - head) % 2 === 1) return 'balance';
    const isAfterNode = at > 0 && head === 1 && !isAccount(0);
    return isAccount(at) && (isAfterNode || at === 0 || !isNode(at)) ? 'account' : isNode(at) ? 'node' : '';
  });
  if (values.length === 1 && context.nodes === 0) return ['balance', ['balance']];
  return values.length > 1 && !fields.includes('') ? ['balance', fields] : ['ignore', []];
}
