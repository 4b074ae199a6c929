import { findMentions } from './balance-mentions.js';
import { createBalanceReader, styleOfLine } from './balance-reader.js';
import type { OutputFact, OutputSection, TokenizedLine } from './facts.js';
import { readOutcomeLine, readPrintedOutcome } from './outcome-reader.js';
import { asksForAccount } from './prompts.js';
import type { OutputContext } from './tokens.js';
import { findLineTransfers } from './transfer-line.js';
import { OUTPUT_WORDS } from './vocabulary.js';

const NEXT_SET =
  /(?:\b|process|run)(?:next|new)[ _-]?(?:test ?)?(?:set|case)|press (?:enter|return|any key)|(?:^|[>:])\s*(?:next|continue)\s*$|\bset (?:is )?(?:complete|done|finished|processed)|(?:processing|running|executing|end of) (?:the )?set\b/i;
/** "Press Enter to run set 2" may come before the prints of set 1, and "Set 1 done" may come after them. */
const BETWEEN_SETS =
  /\b(?:press|continue|next|proceed|enter|done|complete\w*|finished|processed|end|over|totals?|loaded|parsed)\b|\?/i;
const SECTIONS: Readonly<Record<string, OutputSection>> = {
  balance: 'balance',
  db: 'db',
  database: 'db',
  balancetable: 'db',
  table: 'db',
  log: 'log',
  datastore: 'log',
  blockchain: 'log',
  chain: 'log',
};

/**
 * Returns a function that reads the lines of an output in order. It knows no print format. It looks for the transfers,
 * accounts and nodes of the input, and for the words that label them.
 */
export function createOutputReader(context: OutputContext) {
  const balances = createBalanceReader(context);
  let section: OutputSection | undefined;
  /** The wording of the entries in the current log. */
  let entryWording: string | undefined;

  let isTypedSection = false;

  function startSection(next?: OutputSection): void {
    [section, entryWording, isTypedSection] = [next, undefined, false];
    balances.startSection(next);
  }

  function readSet({ text, tokens, line, wording }: TokenizedLine): OutputFact[] {
    const set = tokens.find(({ kind }) => kind === 'set');
    if (set === undefined && !NEXT_SET.test(text)) return [];
    startSection();
    const isHeading = set !== undefined && !BETWEEN_SETS.test(text);
    return [{ kind: 'set', ...(isHeading && { name: String(set.value) }), line, wording }];
  }

  /** Reads an echoed command or a title. Results may follow on the same line. */
  function readSection({ text, tokens, line, wording, role }: TokenizedLine): OutputFact[] {
    const commands = new Set(tokens.flatMap(({ kind, text }) => (kind === 'command' ? [text] : [])));
    const words = wording.split(' ');
    const [command] = commands;
    // "PrintDB n2: unavailable" is a row of that print, and "n2.db" may name a log.
    const nodes = new Set(tokens.flatMap(({ kind, value }) => (kind === 'node' ? value : [])));
    const isRow =
      role !== 'typed' &&
      SECTIONS[command] === section &&
      (section === 'db' ? nodes.size > 0 : section === 'balance' && nodes.size === 1);
    if (isRow) return [];
    if (nodes.size > 0 && section === 'log' && /\.db\b/.test(text)) return [];
    const isListHeader =
      /\b(?:sender|from)\b.*\b(?:receiver|recipient|to)\b.*\bam(?:oun)?t\b/.test(wording) &&
      !/status|result|outcome/.test(wording) &&
      !/\d|[:<]/.test(text);
    let next: OutputSection;
    if (commands.size === 1) next = SECTIONS[command] ?? 'other';
    else if (
      commands.size > 1 ||
      styleOfLine(tokens.filter(({ text }) => !/^(?:committed|after)$/.test(text))) === 'narration'
    )
      return [];
    else if (
      tokens.slice(0, 8).some(({ kind }) => kind === 'number') &&
      !/^\W*(?:blockchain|balance table)/i.test(text)
    )
      return [];
    else if (text.includes('?')) return [];
    else if (isListHeader) next = 'log';
    else if (words.some((word) => /^(?:logs?|(?:block)?chain)$/.test(word)))
      next = /message|event/.test(wording) ? 'other' : 'log';
    else if (words.some((word) => OUTPUT_WORDS.table.has(word))) next = /data ?store/.test(wording) ? 'log' : 'db';
    else return [];
    startSection(next);
    isTypedSection = role === 'typed' && command !== undefined;
    const account = next === 'balance' ? tokens.find(({ kind }) => kind === 'number' || kind === 'account') : undefined;
    const isCommand = command !== undefined && (account !== undefined || role === 'typed');
    return [{ kind: 'section', section: next, account: account && String(account.value), isCommand, line, wording }];
  }

  function readTransfers(source: TokenizedLine): OutputFact[] | undefined {
    const { tokens, line, wording, indent } = source;
    const outcome = readPrintedOutcome(source);
    const isLog = section === 'log';
    const isBlock = /^\W*block\b/i.test(source.text);
    const requested = findLineTransfers(tokens, outcome.result !== 'unclear' || isLog || isBlock, context);
    // A chain may have a block that the input does not have.
    const countTransfers = (from: string, to: string) =>
      Number(from !== to && [from, to].every((name) => context.accounts.has(name)));
    const any =
      isLog && context.nodes === 0 && (entryWording ?? wording) === wording
        ? findLineTransfers(tokens, false, { ...context, countTransfers })
        : requested;
    const { transfers, end } = any.transfers.length > requested.transfers.length ? any : requested;
    if (transfers.length === 0) return undefined;
    const first = tokens.find(({ kind }) => kind !== 'mark')!;
    const node = first.kind === 'node' ? first.value : undefined;
    const hasSlot = tokens.some(({ kind }) => kind === 'slot');
    // A view repeats log entries.
    if (section === 'other' && hasSlot) return [];
    const isNumbered = /^\W*(?:block\W*)?\d+(?!\d|\s*(?:,|->|→))/i.test(source.text);
    const looksLikeEntry =
      (isTypedSection && context.nodes > 0) ||
      hasSlot ||
      indent > 0 ||
      node !== undefined ||
      isNumbered ||
      outcome.result === 'unclear';
    const isEntry =
      entryWording === undefined || hasSlot || indent > 0
        ? looksLikeEntry
        : entryWording === wording || (context.nodes > 0 && node !== undefined && outcome.result === 'unclear');
    if ((isLog && isEntry) || (transfers.length > 1 && node !== undefined)) {
      entryWording = wording;
      return [{ kind: 'entries', node, entries: transfers, line, wording }];
    }
    startSection();
    // A list of transfers does not say which of them its outcome is about.
    const own = transfers.length > 1 ? { result: 'unclear' as const } : outcome;
    const mentions = findMentions({ ...source, tokens: tokens.slice(end) }, true, context);
    return [
      ...transfers.map((transfer) => ({ kind: 'transfer' as const, ...transfer, ...own, line, wording })),
      ...mentions,
    ];
  }

  function readResults(source: TokenizedLine, isTitle: boolean): OutputFact[] {
    const { tokens, line, wording } = source;
    const transfers = balances.isTableRow(source) ? undefined : readTransfers(source);
    if (transfers !== undefined) return transfers;
    const hasNumber = tokens.some(({ kind }) => kind === 'number');
    const stated =
      (balances.expectsBalances() || balances.expectsRow()) && context.nodes > 0 ? undefined : readOutcomeLine(source);
    const outcome = stated?.isIncidental ? undefined : stated;
    // In a ledger, "SUCCESS, balance: $7" is a result. In a cluster, "OK: account 41 = 6" is a read.
    const found =
      outcome !== undefined && (context.nodes === 0 || !hasNumber) && !tokens.some(({ kind }) => kind === 'node')
        ? undefined
        : balances.read(source);
    const heading = found?.find((fact) => fact.kind === 'balance' && typeof fact.value !== 'number');
    if (section === 'log' && !hasNumber) {
      // A datastore may list transfers or balances. The lines below show which.
      const node = tokens.find(({ kind }) => kind === 'node');
      if (node !== undefined && (heading !== undefined || isTitle || /:\s*$/.test(source.text)))
        return [{ kind: 'entries', node: node.value, entries: [], line, wording }, ...(found ?? [])];
    }
    const incidental = stated?.isIncidental && context.nodes === 0 ? [stated] : [];
    if (found !== undefined) return found.length > 0 ? found : incidental;
    if (outcome === undefined) return isTitle && !hasNumber ? [] : [...incidental, ...balances.readOther(source)];
    if (context.nodes === 0 && !outcome.isProvisional) startSection();
    return [outcome, ...findMentions(source, true, context)];
  }

  return {
    startSection,
    section: () => section,
    expectsBalances: balances.expectsBalances,
    read(source: TokenizedLine): OutputFact[] {
      const { role, line, wording } = source;
      // A menu or a prompt follows the last entry of a log.
      if (role !== 'printed' && section === 'log' && (entryWording !== undefined || !/node|server/i.test(source.text)))
        startSection();
      if (role === 'menu' || role === 'prompt') {
        if (role === 'prompt' && context.nodes > 0 && asksForAccount(source.text)) {
          startSection('balance');
          return [{ kind: 'section', section: 'balance', isCommand: true, line, wording }];
        }
        if (!balances.expectsBalances() && section !== 'log') startSection();
        return [...(role === 'prompt' ? readSet(source) : []), { kind: 'other', line, wording }];
      }
      const titles = [...readSet(source), ...readSection(source)];
      const results = readResults(source, titles.length > 0);
      // The numbers in "Set 1: 3 of 4 succeeded" are no balances.
      return titles[0]?.kind === 'set'
        ? [...titles, ...results.filter(({ kind }) => kind !== 'other')]
        : [...titles, ...results];
    },
  };
}
