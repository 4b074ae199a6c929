import type { AssignmentCommand } from '../../course/assignment.js';
import { pairsAccountsWithMoney, statesHoldings } from '../../reader/account-pairs.js';
import { findObservedBalance } from '../../reader/balance-mentions.js';
import type { MentionTime, OutputFact, TokenizedLine } from '../../reader/facts.js';
import type { TransferTuple } from '../../reader/transfer-tuple.js';

/** A command of a script that prints a result. `balances` are the right ones when it starts. All amounts are dollars. */
export type LedgerRequest = { line: number; balances: Readonly<Record<string, number>> } & (
  | ({ kind: 'transfer'; succeeds: boolean; whyInvalid?: string } & TransferTuple)
  | { kind: 'balance'; account: string }
  /** `client` is the one whose copy is printed, if the command names it. */
  | { kind: 'table'; client?: string | undefined }
  | { kind: 'chain'; client?: string | undefined; entries: TransferTuple[] }
);

/** The answer to a request. */
export type LedgerResponse = { line: number } & (
  | { kind: 'transfer'; succeeded: boolean }
  | { kind: 'balance'; value: number }
  | { kind: 'table'; cells: [account: string, value: number][] }
  | { kind: 'chain'; entries: (TransferTuple & { line: number })[] }
);

/**
 * Something that may be part of an answer. `at` is its index, and `statement` identifies the code that printed it. The words of
 * a vague result may be about any step of the protocol.
 */
export type LedgerValue = {
  at: number;
  line: number;
  statement: string;
  isGuess: boolean;
} & (
  | { kind: 'transfer'; succeeded: boolean; isVague: boolean; tuple?: TransferTuple }
  | {
      kind: 'balance';
      account?: string;
      value: number;
      when: MentionTime;
      /** Its line has no other balance. */
      isAlone: boolean;
      /** Its line calls it a balance, so it must be right. */
      isLabeled: boolean;
      /** Its line pairs accounts with money, so it must be a balance or a change of one. */
      isPair: boolean;
    }
  /** `chain` has all blocks that were printed together. */
  | ({ kind: 'block'; chain: LedgerValueOf<'block'>[]; isTitled: boolean; number?: string } & TransferTuple)
);

export type LedgerValueOf<Kind> = Extract<LedgerValue, { kind: Kind }>;
export type LedgerRequestOf<Kind> = Extract<LedgerRequest, { kind: Kind }>;

/** Runs a script from the `initial` balances in cents. Returns its requests, and the balances at its end. */
export function listLedgerRequests(commands: readonly AssignmentCommand[], initial: readonly number[]) {
  const cents = new Map(initial.map((balance, i) => [String(i + 1), balance]));
  const inDollars = () => Object.fromEntries([...cents].map(([account, balance]) => [account, balance / 100]));
  const chain: TransferTuple[] = [];
  const requests = commands.flatMap((command): LedgerRequest[] => {
    const state = { line: command.line, balances: inDollars() };
    const client = 'print' in command ? command.node?.slice(1) : undefined;
    if ('print' in command && command.print === 'balance table') return [{ kind: 'table', client, ...state }];
    if ('print' in command && command.print === 'blockchain' && chain.length > 0)
      return [{ kind: 'chain', client, entries: [...chain], ...state }];
    if (!('do' in command)) return [];
    const { at, operation, arguments: args } = command.do;
    const from = at.slice(1);
    const to = String(args.to).slice(1);
    const amount = args.amount as number;
    if (operation === 'balance') return [{ kind: 'balance', account: from, ...state }];
    const whyInvalid = explainInvalidTransfer({ from, to, amount }, cents.has(to));
    const succeeds = whyInvalid === undefined && cents.get(from)! >= amount;
    const transfer = { from, to, amount: amount / 100 };
    if (succeeds) {
      cents.set(from, cents.get(from)! - amount).set(to, cents.get(to)! + amount);
      chain.push(transfer);
    }
    return [{ kind: 'transfer', ...transfer, succeeds, whyInvalid, ...state }];
  });
  return { requests, final: inDollars() };
}

function explainInvalidTransfer({ from, to, amount }: TransferTuple, hasReceiver: boolean): string | undefined {
  if (!hasReceiver) return `there is no client ${to}`;
  if (from === to) return 'a client cannot transfer money to itself';
  return amount <= 0 ? 'its amount is not positive' : undefined;
}

/** Words that may report a success, but may also describe an attempt. */
const LIKELY_SUCCESS =
  /\b(?:sent|moved|gave) \$?\d|\b(?:block|transaction)\b.{0,60}\b(?:added|appended|valid)\b|\b(?:added|appended) (?:\w+ )?block/i;

/** Lists the results, balances and blocks that an output may show. A line may be both a result and a block. */
export function collectLedgerValues(facts: readonly OutputFact[], sources: readonly TokenizedLine[]): LedgerValue[] {
  const values: LedgerValue[] = [];
  const sourceOf = new Map(sources.map((source) => [source.line, source]));
  /** The blocks since the last title, prompt or other value. */
  let chain: LedgerValueOf<'block'>[] = [];
  for (const [line, own] of Map.groupBy(facts, (fact) => fact.line)) {
    const source = sourceOf.get(line)!;
    const { text, role, wording } = source;
    // Without words, `{1: 7}` and `[(1, 3)]` differ only in their punctuation.
    const statement = (wording || /^\s*([{[(]*)/.exec(text)![1]) + (text.includes('$') ? '$' : '');
    const place = () => ({ at: values.length, line, statement });
    const result = readResult(own, source);
    const balances = readBalances(own, source);
    const isTitled = own.some(({ kind }) => kind === 'entries');
    const isEcho = role === 'typed' && /^t\w* [\d. ]+$/i.test(text);
    const blocks = own
      .flatMap((fact) => (fact.kind === 'entries' ? fact.entries : fact.kind === 'transfer' && !isEcho ? fact : []))
      // The first block of a chain may be a placeholder.
      .filter(({ amount }) => amount !== 0);
    const isOtherText =
      blocks.length > 0
        ? !isTitled && !isSimilar(chain.at(-1)?.statement ?? '', statement)
        : result?.isGuess === false || balances.some(({ isLabeled }) => isLabeled);
    if (isOtherText || role === 'typed' || own.some(({ kind }) => kind === 'section')) chain = [];
    if (result !== undefined) values.push({ kind: 'transfer', ...result, ...place() });
    for (const { from, to, amount } of blocks) {
      // A line with a transfer may be something else than a block, unless it is in the assignment's words.
      const block = {
        kind: 'block' as const,
        from,
        to,
        amount,
        chain,
        isTitled,
        number: /^\W*block\W*(\d+)/i.exec(text)?.[1],
        isGuess: !wording.includes('pays'),
        ...place(),
      };
      chain.push(block);
      values.push(block);
    }
    for (const balance of balances)
      values.push({ kind: 'balance', ...balance, isAlone: balances.length === 1, ...place() });
  }
  return values;
}

function readResult(facts: readonly OutputFact[], { text }: TokenizedLine) {
  const fact = facts.find((one) => one.kind === 'transfer' || one.kind === 'outcome');
  const tuple = fact?.kind === 'transfer' ? fact : undefined;
  if (fact === undefined || fact.result === 'unclear')
    return LIKELY_SUCCESS.test(text) && !facts.some(({ kind }) => kind === 'balance')
      ? { succeeded: true, tuple, isGuess: true, isVague: tuple === undefined && !text.includes('$') }
      : undefined;
  if (fact.result === 'queued') return undefined;
  const isGuess = fact.kind === 'outcome' && (fact.isProvisional === true || fact.isIncidental);
  return { succeeded: fact.result === 'done', tuple, isGuess, isVague: isGuess };
}

function readBalances(facts: readonly OutputFact[], source: TokenizedLine) {
  const { text, tokens } = source;
  const isPair = pairsAccountsWithMoney(source);
  const label = tokens.findIndex((token) => /^(?:bal|balances?|table|before|after)$/.test(token.text));
  const labeled = new Set(label < 0 ? [] : tokens.slice(label).map(({ value }) => value));
  const observed = findObservedBalance(tokens);
  if (observed !== undefined) labeled.add(tokens[observed].value);
  return facts.flatMap((fact) => {
    if ((fact.kind !== 'mention' && fact.kind !== 'balance') || typeof fact.value !== 'number') return [];
    const { account, value } = fact;
    const isGuess = fact.kind === 'mention' || fact.isGuess;
    const isLabeled =
      labeled.has(value) ||
      (isPair && statesHoldings(source)) ||
      (!isGuess && account !== undefined && text.includes('$'));
    return { account, value, when: fact.kind === 'mention' ? fact.when : ('now' as const), isGuess, isLabeled, isPair };
  });
}

/** The first block of a chain may have one more word, such as a title or "genesis". */
function isSimilar(first: string, next: string): boolean {
  const [words, nextWords] = [first, next].map((statement): string[] => statement.match(/\p{L}+/gu) ?? []);
  return words.length <= nextWords.length + 1 && nextWords.every((word) => words.includes(word));
}
