import { styleOfLine } from '../../reader/balance-reader.js';
import { type BalanceTerm, collectBalanceTerms } from '../../reader/balance-terms.js';
import type { TokenizedLine } from '../../reader/facts.js';
import { isMarkToken, type OutputContext } from '../../reader/tokens.js';
import { findLineTransfers } from '../../reader/transfer-line.js';
import { isSuccessWord } from '../../reader/transfer-status.js';
import type { RequestedPrints } from './balance-prints.js';

interface PrintedRead {
  account: string;
  value: number;
  isGuess: boolean;
}

const READ_WORD = /\b(?:read\w*|query|[ie]nquiry|ro|get|balance request)\b/;
const REPLY_WORD = /\b(?:bal|balance|value|reply|result|response)\b/;
const REPLY_VERB = /^(?:is|was|has|holds|got|gave|saw|returned|returns|replied|answered|read|equals)$/;
const MAX_REPLY_LINES = 8;
const BALANCE_WORD = /\bbal(?:ance)?\b/;

/**
 * Finds the answers to the input's reads. They come from the one print statement that shows a number for
 * the accounts that are read, and for no others. The balances play no part in this choice, so a wrong one is found too.
 */
export function findReadLines(
  sources: readonly TokenizedLine[],
  context: OutputContext & RequestedPrints,
): Map<TokenizedLine, PrintedRead | 'request'> {
  const requested = Map.groupBy(context.readAccounts, (account) => account);
  if (requested.size === 0) return new Map();
  const candidates = sources.flatMap((source, i) => {
    const reply = findReplyLine(sources, i, context);
    const tokens = [...source.tokens, ...(reply?.tokens ?? [])];
    const read = parseRead({ ...source, tokens, wording: `${source.wording} ${reply?.wording ?? ''}` }, context);
    return read === undefined ? [] : [{ source, reply, read }];
  });
  const statements = [...Map.groupBy(candidates, ({ source }) => statementOf(source)).values()].filter((lines) =>
    [...Map.groupBy(lines, ({ read }) => read.account)].every(
      ([account, { length }]) => length <= (requested.get(account)?.length ?? 0),
    ),
  );
  // The statement that answers the most reads wins. A guess and a node's own line lose a tie.
  const rank = (lines: typeof candidates) =>
    3 * lines.length - Number(lines[0].read.isGuess) - Number(startsWithNode(lines[0].source.tokens));
  const [best = []] = statements.sort((a, b) => rank(b) - rank(a));
  return new Map<TokenizedLine, PrintedRead | 'request'>(
    2 * best.length >= context.readAccounts.length
      ? best.flatMap(
          ({ source, reply, read }) =>
            [
              [source, 'request'],
              [reply ?? source, read],
            ] as const,
        )
      : [],
  );
}

/** If a line names only an account, returns the line below it that has only a result, such as "Response: 10". */
function findReplyLine(
  sources: readonly TokenizedLine[],
  at: number,
  { accounts }: OutputContext,
): TokenizedLine | undefined {
  const numbersOf = ({ tokens }: TokenizedLine) => tokens.filter(({ kind }) => kind === 'number' || kind === 'account');
  const own = numbersOf(sources[at]);
  if (own.length !== 1 || !accounts.has(String(own[0].value))) return undefined;
  const next = sources.slice(at + 1, at + MAX_REPLY_LINES).find((line) => numbersOf(line).length > 0);
  return next &&
    numbersOf(next).length === 1 &&
    REPLY_WORD.test(next.wording) &&
    !/^\W*(?:[ns]|node |server )\d/i.test(next.text)
    ? next
    : undefined;
}

/** The words of a line, and the order of its nodes and numbers. */
function statementOf({ tokens, wording }: TokenizedLine): string {
  return `${wording} ${tokens.flatMap(({ kind }) => (kind === 'node' || kind === 'number' ? kind : []))}`;
}

function startsWithNode(tokens: TokenizedLine['tokens']): boolean {
  return tokens.find(({ kind }) => kind !== 'mark')?.kind === 'node';
}

function parseRead({ tokens, wording }: TokenizedLine, context: OutputContext): PrintedRead | undefined {
  const terms = collectBalanceTerms(tokens);
  const numbers = terms.filter(({ role }) => 'ABX'.includes(role));
  if (numbers.length < 2 || numbers.length > 6 || tokens.some(({ kind }) => kind === 'command' || kind === 'set'))
    return undefined;
  if (new Set(terms.filter(({ role }) => role === 'N').map(({ value }) => value)).size > 1) return undefined;
  const accounts = numbers.filter(({ role, value }) => role !== 'B' && context.accounts.has(String(value)));
  const account = accounts.find(({ role }) => role === 'A') ?? accounts[0];
  if (
    account === undefined ||
    findLineTransfers(tokens, true, context).transfers.some(
      ({ from, to, amount }) => context.countTransfers(from, to, amount) > 0,
    )
  )
    return undefined;
  const isNamed = READ_WORD.test(wording) || BALANCE_WORD.test(wording);
  const isTuple = isMarkToken(tokens[account.at - 1], '(') && tokens[account.at + 2]?.kind !== 'number';
  if (!isTuple && wording.trim() === '') return undefined;
  // A line that starts with a node usually shows that node's own state.
  if (startsWithNode(tokens) && !READ_WORD.test(wording) && !/repl|respon|^balance\b/.test(wording)) return undefined;
  // In "read 41 from client 3, timeout: 500", the other numbers have their own labels.
  const mayBeBalance = ({ role, at }: BalanceTerm) => {
    const label = tokens[at - (isMarkToken(tokens[at - 1], ':=') ? 2 : 1)];
    return (
      role === 'X' &&
      (!['word', 'down'].includes(label.kind) ||
        REPLY_WORD.test(label.text) ||
        REPLY_VERB.test(label.text) ||
        isSuccessWord(label.text))
    );
  };
  const later = numbers.filter((term) => term.at > account.at && mayBeBalance(term));
  const labeled = numbers.findLast(({ role }) => role === 'B');
  const balance = labeled ?? later[0];
  if (balance === undefined || !Number.isInteger(balance.value)) return undefined;
  const style = styleOfLine(tokens);
  const isNarration = style === 'narration';
  if (isNarration && !READ_WORD.test(wording) && !isTuple) return undefined;
  const isGuess = (!isNamed && style !== 'plain') || (labeled === undefined && (later.length > 1 || isNarration));
  return { account: String(account.value), value: balance.value, isGuess };
}
