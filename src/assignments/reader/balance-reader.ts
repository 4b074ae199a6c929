import { type BalanceStatement, parseBalanceLine } from './balance-line.js';
import { collectBalanceTerms } from './balance-terms.js';
import type { MentionTime, OutputFact, OutputSection, PrintedBalance, TokenizedLine } from './facts.js';
import { type BalanceTable, parseTableHeader, parseTableRow } from './table.js';
import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { isKnownOutputWord, NARRATION_WORD, OUTPUT_WORDS } from './vocabulary.js';

/** What the lines so far say about the lines that follow. */
interface Headings {
  section?: OutputSection;
  cluster?: number;
  table?: BalanceTable;
  /** `nodes` are those that have shown a balance under the heading. */
  account?: { name: string; nodes: Set<number> };
  /** `layout` is that of the lines under the heading. `isComplete`: its own line has the node's balances. */
  node?: { number: number; indent: number; isComplete: boolean; layout?: string };
  /** The wording of the last line with a balance. */
  wording?: string;
}

/** How much of a line is understood. `narration` describes what the program is doing, and `wordy` has other unknown words. */
export function styleOfLine(tokens: readonly OutputToken[]): 'plain' | 'wordy' | 'narration' {
  // The words after "error" give its reason, and a word in brackets at the start is a logger's name.
  const end = tokens.findLastIndex(({ kind }) => kind === 'down');
  const isReason = end > 0 && tokens.slice(0, end).some(({ kind }) => kind === 'node');
  const words = tokens
    .slice(isMarkToken(tokens[0], '[') && isMarkToken(tokens[2], ']') ? 3 : 0, isReason ? end : undefined)
    .filter(({ kind }, at, all) => kind === 'word' && all[at + 1]?.kind !== 'set');
  if (words.some(({ text }) => NARRATION_WORD.test(text))) return 'narration';
  const hasSlot = tokens.some(({ kind }) => kind === 'slot' || kind === 'id');
  return !hasSlot && words.every(({ text }) => isKnownOutputWord(text)) ? 'plain' : 'wordy';
}

export function mentionsBalance(tokens: readonly OutputToken[]): boolean {
  return tokens.some(({ text, isMoney }) => isMoney === true || OUTPUT_WORDS.balance.has(text));
}

/** Reads the lines that show balances. A heading applies to the lines below it. */
export function createBalanceReader(context: OutputContext) {
  let headings: Headings = {};
  const isAwaited = () => headings.section === 'balance' || headings.section === 'db' || headings.account !== undefined;

  /** Returns undefined if the line is neither a line of balances nor a heading. */
  function read(source: TokenizedLine): OutputFact[] | undefined {
    const { tokens, text, line } = source;
    const row = headings.table && parseTableRow(text, headings.table, context);
    const wording = row === undefined ? source.wording : 'row';
    const table = row === undefined ? parseTableHeader(text, context) : undefined;
    if (table !== undefined) {
      headings.table = table;
      if (headings.account?.nodes.size !== 0) headings.account = undefined;
      return [];
    }
    const style = row === undefined ? styleOfLine(tokens) : 'plain';
    const cluster = tokens.find(({ kind }) => kind === 'cluster');
    if (cluster !== undefined && style === 'plain') [headings.cluster, headings.node] = [cluster.value, undefined];
    const statements = row ?? parseBalanceLine(tokens, headings.account?.name, context);
    if (statements === undefined || !isPrint(statements, style, source)) return undefined;
    const isSure =
      style === 'plain' || (style === 'wordy' && isAwaited() && (mentionsBalance(tokens) || statements.length > 1));
    const facts = statements.flatMap((statement): OutputFact[] => {
      const balance = applyHeadings(statement, source);
      return balance === undefined
        ? []
        : [{ kind: 'balance', ...balance, isGuess: balance.isGuess || !isSure, line, wording }];
    });
    if (statements.some(({ value }) => typeof value === 'number')) headings.wording = wording;
    // "Balance of the account: 9" has the form of a heading.
    const [{ account, node, value }] = statements;
    const mayBeValue =
      value === undefined &&
      /bal.*[:=(] ?\d+\W*$/i.test(text) &&
      (node !== undefined || !context.accounts.has(account!));
    return mayBeValue ? [...facts, { kind: 'other', risk: 'numbers', line, wording }] : facts;
  }

  /** A line with unknown words counts only if its place or its content shows that it is about balances. */
  function isPrint(statements: readonly BalanceStatement[], style: string, source: TokenizedLine): boolean {
    const { tokens, text, wording } = source;
    const [{ node, account, value }] = statements;
    const isLabeled = mentionsBalance(tokens);
    // A ledger's prompts ask for a receiver and an amount.
    if (
      context.nodes === 0 &&
      /\b(?:enter|amount|receiver|sender|to)\b/.test(wording) &&
      !wording.includes('bal') &&
      headings.section !== 'balance'
    )
      return false;
    if (value === undefined) {
      if (style === 'plain' && node !== undefined && account !== undefined) return true;
      const isTitle = /^\s*[-=*#]{2}|:\s*[{[]?\s*$/.test(text) || isLabeled;
      // "Balance(41) = six" is not a heading.
      const hasValue = /\d\W*[:=]\s*[\p{L}?]+\s*$/u.test(text) && style !== 'plain';
      // Nor is "Received a reply from n2".
      const words = wording.split(' ');
      const isName = words.length <= 3 && !/\b(?:from|is|got|re[cp]\w+|connected)\b/.test(wording);
      if (style === 'plain')
        return (
          isName ||
          isTitle ||
          words.some((word) => OUTPUT_WORDS.table.has(word) || OUTPUT_WORDS.read.has(word) || /ing$/.test(word))
        );
      return !hasValue && isTitle && (style === 'wordy' || isAwaited() || isLabeled);
    }
    // In "14: failed to connect", the number is an error code.
    if (value === 'down' && node === undefined && style !== 'plain') return false;
    if (typeof value !== 'number' && statements.length === 1)
      return style === 'plain' || (style === 'wordy' && (isAwaited() || headings.wording !== undefined));
    const isBare = node === undefined && account === undefined;
    // The order of a ledger's script shows which of these lines are answers.
    if (context.nodes === 0)
      return style === 'narration'
        ? timeOf(wording.split(' ')) === undefined && statements.length > 1
        : !isBare || isLabeled || wording === '' || isAwaited();
    if (style === 'plain') return !isBare || isLabeled || isAwaited() || headings.node !== undefined;
    const continues = isAwaited() && (headings.wording ?? wording) === wording;
    const isList = statements.length > 1 && account !== undefined;
    if (style === 'narration') return continues && !isBare;
    return (continues && !isBare) || isLabeled || isList || (node !== undefined && account !== undefined);
  }

  function applyHeadings(statement: BalanceStatement, source: TokenizedLine): PrintedBalance | undefined {
    const { value } = statement;
    let { node, account } = statement;
    const keys = Object.keys(statement);
    const isAccountFirst = account !== undefined && keys.indexOf('account') < keys.indexOf('node');
    const size = context.nodes / context.clusters;
    // A program may number the nodes of every cluster from 1.
    const isRenumbered = node !== undefined && node <= size && (headings.cluster ?? 1) > 1 && !isAccountFirst;
    if (isRenumbered) node! += (headings.cluster! - 1) * size;
    if (account !== undefined && (isAccountFirst || value === undefined)) {
      if (headings.account?.name !== account || value === undefined)
        headings.account = { name: account, nodes: new Set() };
      if (!source.tokens.some(({ kind }) => kind === 'cluster')) headings.cluster = undefined;
    } else if (account !== undefined && account !== headings.account?.name) headings.account = undefined;
    if (node !== undefined) {
      if (headings.account?.nodes.has(node) && account === undefined) headings.account = undefined;
      const isComplete = value !== undefined && !/[,{[]\s*$/.test(source.text);
      headings.node = { number: node, indent: source.indent, isComplete };
    } else if (continuesNode(value, source)) node = headings.node!.number;
    else headings.node = undefined;
    if (value === undefined && statement.node === undefined) return undefined;
    const isNodeFirst = value === 'empty' || (account !== undefined && !isAccountFirst);
    if (value !== 'empty') account ??= headings.account?.name;
    if (node !== undefined && value !== undefined) headings.account?.nodes.add(node);
    if (node === undefined) headings.account = undefined;
    return { node, account, value, isNodeFirst, isGuess: isRenumbered || statement.isGuess === true };
  }

  /** Whether a line without a node belongs to the node above it. Otherwise it may be the result of a read. */
  function continuesNode(value: BalanceStatement['value'], { indent, wording }: TokenizedLine): boolean {
    const { node } = headings;
    if (node === undefined || (node.isComplete && indent <= node.indent)) return false;
    if (typeof value !== 'number') return true;
    node.layout ??= wording;
    return node.layout === wording;
  }

  /** Describes a line that is not understood, and the balances that it seems to mention. */
  function readOther(source: TokenizedLine): OutputFact[] {
    const { tokens, text, line, wording } = source;
    const style = styleOfLine(tokens);
    const mentions = findMentions(source, style === 'narration', context);
    const terms = collectBalanceTerms(tokens);
    const count = (roles: string) => terms.filter(({ role }) => roles.includes(role)).length;
    const hasAccount = terms.some(({ role, value }) => 'AX'.includes(role) && context.accounts.has(String(value)));
    // A table of performance figures also has a column for each node.
    const isInTable = headings.table !== undefined && (headings.section !== 'other' || headings.wording !== undefined);
    const isInPrint = headings.node !== undefined || isInTable;
    const isCut = /\b(?:\d+ more|truncated|omitted)\b|^\s*(?:\.{3}|…)\s*$/i.test(text);
    const isRow = terms.some(({ role }, i) => role === 'N' && terms[i + 1] !== undefined && terms[i + 1].role !== 'N');
    // In "id? 41" and "lookup 41", the account may be the heading of the lines below.
    if (terms.length === 1 && hasAccount && context.nodes > 0 && style !== 'narration' && headings.section !== 'db')
      headings.account = { name: String(terms[0].value), nodes: new Set() };
    let risk: Extract<OutputFact, { kind: 'other' }>['risk'];
    const isList =
      style === 'plain'
        ? isRow || (count('A') > 0 && mentionsBalance(tokens) && context.nodes > 0)
        : style === 'wordy' && isRow && count('N') > 1;
    if (
      isList &&
      ((mentions.length > 0 && count('N') !== 1) || (hasAccount && count('N') > 1 && headings.section !== 'other'))
    )
      risk = 'broken';
    else if (isInPrint && (isCut || (hasAccount && count('ABX') > 1))) risk = 'in-print';
    else if (
      style === 'narration' || headings.section === 'other' ? mentions.some(({ account }) => account) : count('BX') > 0
    )
      risk = 'numbers';
    else if (mentionsBalance(tokens) && /\d.*[:=]\s*\S/.test(text) && style !== 'narration') risk = 'numbers';
    return [{ kind: 'other', risk, line, wording }, ...mentions];
  }

  return {
    read,
    readOther,
    /** The numbers in a row may happen to be those of a transfer. */
    isTableRow: ({ text, wording }: TokenizedLine) =>
      headings.table !== undefined &&
      !/[(>→]/.test(text) &&
      wording.length < 12 &&
      parseTableRow(text, headings.table, context) !== undefined,
    /** Forgets the headings. The echo of a command may be followed by the program's own title. */
    startSection(section?: OutputSection): void {
      const isRepeat = section === 'balance' && headings.account?.nodes.size === 0;
      headings = { section, account: isRepeat ? headings.account : undefined };
    },
    /** Whether a heading or an echoed command still waits for its balances. */
    expectsBalances: () => isAwaited() && headings.wording === undefined,
  };
}

/** Finds the balances on a line that is not a print. */
export function findMentions(
  { tokens, line, wording }: TokenizedLine,
  isNarration: boolean,
  { accounts, usesLetters, nodes }: OutputContext,
): Extract<OutputFact, { kind: 'mention' }>[] {
  const terms = collectBalanceTerms(tokens);
  const isAboutBalances = mentionsBalance(tokens) || terms.some(({ role }) => role === 'N');
  let node: number | undefined;
  let account: string | undefined;
  return terms.flatMap(({ role, value, at }, i) => {
    if (role === 'N') node = value;
    const isKey = role === 'X' && !isNarration && isAboutBalances && account === undefined && !usesLetters;
    if (role === 'A' || (isKey && accounts.has(String(value)))) {
      // In a ledger's "sent $7 to client 2, balance $3", the balance is the sender's.
      const isReceiver = nodes === 0 && tokens.slice(Math.max(0, at - 2), at).some(({ text }) => text === 'to');
      account = isReceiver ? undefined : String(value);
      return [];
    }
    const label = tokens.slice(Math.max((terms[i - 1]?.at ?? -1) + 1, at - 8), at).map(({ text }) => text);
    const said = tokens.slice(Math.max(0, at - 30), at).map(({ text }) => text);
    const isNamed = (words: readonly string[]) => words.some((word) => /^bal(?:ance)?s?$/.test(word));
    const isChange = tokens[at + 1]?.kind === 'arrow' && terms[i + 1]?.at === at + 2;
    const isResult = tokens[at - 1]?.kind === 'arrow' && terms[i - 1]?.at === at - 2 && terms[i - 1].role !== 'A';
    const isDirect = terms[i - 1]?.role === 'A' && label.every((word) => /^[:=]$/.test(word));
    const isTimed = label.some((word) => /^(?:before|after)$/.test(word));
    const isBalance =
      isNamed(label) ||
      isTimed ||
      isDirect ||
      (isNamed(said) && (isChange || isResult || (terms[i - 1]?.role === 'A' && !label.includes('by')))) ||
      (!isNarration &&
        account !== undefined &&
        isAboutBalances &&
        !'B'.includes(terms[i - 1].role) &&
        (terms[i - 1].role !== 'X' || String(terms[i - 1].value) === account));
    if (!'BX'.includes(role) || !isBalance || Number.isNaN(value)) return [];
    const when = isChange ? 'before' : isResult ? 'after' : (timeOf(label) ?? timeOf(said));
    return [{ kind: 'mention', node, account, value, when: when ?? (isNarration ? 'any' : 'now'), line, wording }];
  });
}

function timeOf(words: readonly string[]): MentionTime | undefined {
  const last = words.findLast((word) => /^(?:before|old|prev\w*|was|after|new|updated|remaining)$/.test(word));
  return last === undefined ? undefined : /^(?:before|old|prev|was)/.test(last) ? 'before' : 'after';
}
