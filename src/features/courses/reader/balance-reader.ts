import { applyHeadings, expectsBalances, type Headings, isAwaited } from './balance-headings.js';
import { type BalanceStatement, parseBalanceLine } from './balance-line.js';
import { findMentions, findMentionTime, mentionsBalance } from './balance-mentions.js';
import { collectBalanceTerms } from './balance-terms.js';
import type { OutputFact, OutputSection, TokenizedLine } from './facts.js';
import { isAccountList, isRoleLine } from './name-lines.js';
import { parseTableHeader, parseTableRow } from './table.js';
import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { isKnownOutputWord, NARRATION_WORD, OUTPUT_WORDS } from './vocabulary.js';

const CUT_OFF = /\b(?:\d+ more|truncated|omitted)\b|(?:^|,)\s*(?:\.{3}|…)[\s\]}]*$/i;

/** How much of a line is understood. `narration` describes what the program is doing, and `wordy` has other unknown words. */
export function styleOfLine(tokens: readonly OutputToken[]): 'plain' | 'wordy' | 'narration' {
  // The words after "error" give its reason, and a word in brackets at the start is a logger's name.
  const end = tokens.findLastIndex(({ kind }) => kind === 'down');
  const isReason = end > 0 && tokens.slice(0, end).some(({ kind }) => kind === 'node');
  const words = tokens
    .slice(isMarkToken(tokens[0], '[') && isMarkToken(tokens[2], ']') ? 3 : 0, isReason ? end : undefined)
    .filter(({ kind }, at, all) => kind === 'word' && all[at + 1]?.kind !== 'set' && !isStatusField(all, at));
  if (words.some(({ text }) => NARRATION_WORD.test(text))) return 'narration';
  const hasSlot = tokens.some(({ kind }) => kind === 'slot' || kind === 'id');
  return !hasSlot && words.every(({ text }) => isKnownOutputWord(text)) ? 'plain' : 'wordy';
}

/** Whether a word belongs to a field such as `locked=false` or `applied: 3`, which says nothing about the line's balances. */
function isStatusField(tokens: readonly OutputToken[], at: number): boolean {
  if (!isMarkToken(tokens[at + 1], ':=')) return tokens[at].text === 'false';
  const isCount =
    /^(?:applied|executed|committed)$/.test(tokens[at].text) &&
    tokens[at + 2]?.kind === 'number' &&
    isMarkToken(tokens[at + 3], ',})');
  return (
    isCount ||
    (/^(?:locked|active|alive|live|up|online)$/.test(tokens[at].text) && /^(?:true|false)$/.test(tokens[at + 2]?.text))
  );
}

/** Reads the lines that show balances. A heading applies to the lines below it. */
export function createBalanceReader(context: OutputContext) {
  let headings: Headings = {};
  /** Like `headings.wording`, but it outlasts a prompt. */
  let lastWording: string | undefined;

  /** Returns undefined if the line is neither a line of balances nor a heading. */
  function read(source: TokenizedLine): OutputFact[] | undefined {
    const { tokens, text, line } = source;
    const row = headings.table && parseTableRow(text, headings.table, context);
    if (row?.length === 0) return [{ kind: 'other', risk: 'numbers', line, wording: source.wording }];
    const wording = row === undefined ? source.wording : 'row';
    const table = row === undefined ? parseTableHeader(text, context) : undefined;
    // Below a print command, a column with an unknown name may have the balances.
    if (table !== undefined && (table.hasBalances || !expectsBalances(headings))) {
      headings.table = table;
      if (headings.account?.nodes.size !== 0) headings.account = undefined;
      return [];
    }
    if (row === undefined && headings.table?.hasBalances === false) headings.table = undefined;
    if (row === undefined && isAccountList(source, context)) return [{ kind: 'other', line, wording }];
    const style = row === undefined ? styleOfLine(tokens) : 'plain';
    const cluster = tokens.find(({ kind }) => kind === 'cluster');
    if (cluster !== undefined && style === 'plain') [headings.cluster, headings.node] = [cluster.value, undefined];
    const statements = row ?? parseBalanceLine(tokens, headings.account?.name, context);
    if (statements === undefined || !isPrint(statements, style, source, headings, context)) return undefined;
    // A row that lacks a cell must not be read as if its columns had moved.
    if (
      row === undefined &&
      headings.table?.hasBalances &&
      /\d *\| *$/.test(text) &&
      statements[0].node !== undefined &&
      statements[0].account === undefined
    )
      return [{ kind: 'other', risk: 'broken', line, wording }];
    const isSure =
      !CUT_OFF.test(text) && (style === 'plain' || (style === 'wordy' && isClearlyPrint(statements, tokens, headings)));
    // In a node's list, "41:" is an entry without its balance, and not a heading.
    const [{ account, node, value }] = statements;
    if (
      value === undefined &&
      node === undefined &&
      headings.section === 'db' &&
      headings.node?.isComplete === false &&
      /(?:=|->|→)\s*$/.test(text)
    )
      return [{ kind: 'other', risk: 'broken', line, wording }];
    // The statement that has just printed a balance now has none.
    if (
      value === undefined &&
      node !== undefined &&
      account !== undefined &&
      wording === lastWording &&
      mentionsBalance(tokens)
    )
      return [{ kind: 'other', risk: 'broken', line, wording }];
    if (value === undefined && account === undefined && isRoleLine(source)) {
      // It may head the balances below it, unless they have a heading. Without any, it is not an empty database.
      const hasHeading = headings.node?.isComplete === false && headings.node.layout === undefined;
      if (hasHeading) return undefined;
      applyHeadings(statements[0], source, headings, context);
      return [{ kind: 'other', line, wording }];
    }
    const facts = statements.flatMap((statement): OutputFact[] => {
      const balance = applyHeadings(statement, source, headings, context);
      return balance === undefined
        ? []
        : [{ kind: 'balance', ...balance, isGuess: balance.isGuess || !isSure, line, wording }];
    });
    if (statements.some(({ value }) => typeof value === 'number')) headings.wording = lastWording = wording;
    // "Balance of the account: 9" has the form of a heading.
    const mayBeValue =
      value === undefined &&
      /bal.*[:=(] ?\d+\W*$/i.test(text) &&
      (node !== undefined || !context.accounts.has(account!));
    return mayBeValue ? [...facts, { kind: 'other', risk: 'numbers', line, wording }] : facts;
  }

  return {
    read,
    readOther: (source: TokenizedLine) => readOther(source, headings, context),
    /** The numbers in a row may happen to be those of a transfer. */
    isTableRow: ({ text, wording }: TokenizedLine) =>
      headings.table?.hasBalances === true &&
      !/[(>→]/.test(text) &&
      wording.length < 12 &&
      parseTableRow(text, headings.table, context) !== undefined,
    /** Forgets the headings. The echo of a command may be followed by the program's own title. */
    startSection(section?: OutputSection): void {
      const isRepeat = section === 'balance' && headings.account?.nodes.size === 0;
      headings = { section, account: isRepeat ? headings.account : undefined };
    },
    expectsBalances: () => expectsBalances(headings),
    /** Whether the last line was a node's heading in a table. */
    expectsRow: () =>
      headings.section === 'db' && headings.node?.isComplete === false && headings.node.layout === undefined,
  };
}

/** Whether a line shows balances, whatever its unknown words mean. */
function isClearlyPrint(
  statements: readonly BalanceStatement[],
  tokens: readonly OutputToken[],
  headings: Headings,
): boolean {
  const isList = statements.length > 1 && statements[0].account !== undefined;
  if (mentionsBalance(tokens)) return isAwaited(headings) || (isList && statements[0].node !== undefined);
  return isList && headings.section === 'db';
}

/** A line with unknown words counts only if its place or its content shows that it is about balances. */
function isPrint(
  statements: readonly BalanceStatement[],
  style: string,
  source: TokenizedLine,
  headings: Headings,
  context: OutputContext,
): boolean {
  const { tokens, text, wording } = source;
  const [{ node, account, value }] = statements;
  const isLabeled = mentionsBalance(tokens);
  if (context.nodes === 0 && /\b(?:REQUEST|REPLY|RELEASE|ACK)\b/.test(text) && !isLabeled) return false;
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
    const isTitle =
      /^\s*[-=*#]{2}|[:{[]\s*$/.test(text) ||
      isLabeled ||
      (headings.section === 'db' &&
        tokens[0].kind === 'node' &&
        (isMarkToken(tokens[1], '([') || OUTPUT_WORDS.table.has(tokens[1]?.text)));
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
    return !hasValue && isTitle && (style === 'wordy' || isAwaited(headings) || isLabeled);
  }
  // In "14: failed to connect", the number is an error code.
  if (value === 'down' && node === undefined && style !== 'plain') return false;
  if (typeof value !== 'number' && statements.length === 1)
    return style === 'plain' || (style === 'wordy' && (isAwaited(headings) || headings.wording !== undefined));
  // The last number has its own label.
  if (
    node === undefined &&
    value === tokens.findLast(({ kind }) => kind === 'number')?.value &&
    !/\bbal\w*\W*\d/i.test(text) &&
    /\b(?:timeout|error|leader|via|from)[ :=]+\d+\W*$/i.test(text)
  )
    return false;
  const isBare = node === undefined && account === undefined;
  // The order of a ledger's script shows which of these lines are answers.
  if (context.nodes === 0)
    return style === 'narration'
      ? findMentionTime(wording.split(' ')) === undefined && statements.length > 1
      : !isBare || isLabeled || wording === '' || isAwaited(headings);
  // In "Replicas: 3" and "Account ... 41", the number is no balance.
  if (
    isBare &&
    (headings.table !== undefined || (!isLabeled && /replica|server|node|account|client|item/.test(wording)))
  )
    return false;
  if (style === 'plain') return !isBare || isLabeled || isAwaited(headings) || headings.node !== undefined;
  const continues = isAwaited(headings) && (headings.wording ?? wording) === wording;
  const isList = statements.length > 1 && account !== undefined;
  if (style === 'narration')
    return (continues && !isBare) || (isList && statements[1].node !== node && !statements[0].isGuess);
  return (continues && !isBare) || isLabeled || isList || (node !== undefined && account !== undefined);
}

/** Describes a line that is not understood, and the balances that it seems to mention. */
function readOther(source: TokenizedLine, headings: Headings, context: OutputContext): OutputFact[] {
  const { tokens, text, line, wording } = source;
  const style = styleOfLine(tokens);
  // Below a PrintBalance, a node's line is about that account.
  const asked = headings.section === 'balance' && style !== 'narration' ? headings.account?.name : undefined;
  const mentions = findMentions(source, style === 'narration', context).map((mention) =>
    asked !== undefined && mention.node !== undefined && mention.account === undefined
      ? { ...mention, account: asked, isLabeled: true }
      : mention,
  );
  const terms = collectBalanceTerms(tokens);
  const count = (roles: string) => terms.filter(({ role }) => roles.includes(role)).length;
  const hasAccount = terms.some(({ role, value }) => 'AX'.includes(role) && context.accounts.has(String(value)));
  // A table of performance figures also has a column for each node.
  const isInTable =
    headings.table?.hasBalances === true && (headings.section !== 'other' || headings.wording !== undefined);
  const isInPrint =
    isInTable || (headings.node !== undefined && headings.section !== 'balance' && !wording.includes('need'));

  const isRow = terms.some(({ role }, i) => role === 'N' && terms[i + 1] !== undefined && terms[i + 1].role !== 'N');
  if (headings.account !== undefined && headings.account.nodes.size > 0 && terms.length === 0)
    headings.account.isInterrupted = true;
  if (headings.node !== undefined && terms[0]?.role === 'N' && terms[0].value !== headings.node.number)
    headings.node.isInterrupted = true;
  const shown = headings.account?.nodes.size;
  const isUnfinished =
    shown === 0
      ? !headings.account!.isGuess && (headings.section === 'balance' || terms[0]?.role !== 'A')
      : shown === 1 && terms[0]?.role !== 'A' && source.role !== 'typed';
  // In "id? 41" and "lookup 41", the account may be the heading of the lines below.
  if (
    terms.length === 1 &&
    hasAccount &&
    context.nodes > 0 &&
    style !== 'narration' &&
    headings.section !== 'db' &&
    !isUnfinished
  )
    headings.account = {
      name: String(terms[0].value),
      nodes: new Set(),
      isGuess: terms[0].role !== 'A' && !expectsBalances(headings) && source.role !== 'typed',
    };
  let risk: Extract<OutputFact, { kind: 'other' }>['risk'];
  const isList =
    style === 'plain'
      ? isRow || (count('A') > 0 && mentionsBalance(tokens) && context.nodes > 0)
      : style === 'wordy' && isRow && count('N') > 1;
  if (
    isList &&
    (count('A') > 0 || count('N') < context.nodes) &&
    ((mentions.length > 0 && count('N') !== 1) || (hasAccount && count('N') > 1 && headings.section !== 'other'))
  )
    risk = 'broken';
  else if (
    isInTable &&
    tokens.find(({ kind }) => kind !== 'mark')?.kind === 'node' &&
    style === 'plain' &&
    count('BX') >= headings.table!.columns.length
  )
    risk = 'broken';
  else if (isInPrint && (CUT_OFF.test(text) || (hasAccount && count('ABX') > 1))) risk = 'in-print';
  else if (
    style === 'narration' || headings.section === 'other' ? mentions.some(({ account }) => account) : count('BX') > 0
  )
    risk = 'numbers';
  else if (mentionsBalance(tokens) && /\d.*[:=]\s*\S/.test(text) && style !== 'narration') risk = 'numbers';
  return [{ kind: 'other', risk, line, wording }, ...mentions];
}
