import { stripLinePrefix } from '../../support/line-prefix.js';
import { normalizeAmount, parseMinorUnits } from '../decimal.js';
import type { UnreadLine } from '../unread-lines.js';

/** A transfer between two clients, identified by their numbers. */
export interface PrintedTransfer {
  from: number;
  to: number;
  amount: number;
}

/** A result parsed from a line of program output. Menus, prompts and the message log produce no entries. */
export type LedgerOutputEntry = { line: number } & (
  | { kind: 'balance'; when: 'now' | 'before' | 'after'; amount: number }
  | { kind: 'result'; succeeded: boolean }
  | { kind: 'chain'; transfers: PrintedTransfer[] }
  | { kind: 'table'; balances: Map<number, number> }
);

const AMOUNT = String.raw`(-?\s?[$€£]?-?\d[\d.,]*)`;
const TRANSFER = new RegExp(String.raw`\bclient\W*(\d+)\W+(?:pays|paid|to)?\W*client\W*(\d+)\W+?${AMOUNT}`, 'gi');
const TABLE_ENTRY = new RegExp(String.raw`\bclient\W*(\d+)\W*[:=]\s*${AMOUNT}`, 'gi');
const BALANCE = new RegExp(String.raw`\bbalance\b(?:\s+(before|after)\b)?[^\d$€£]*?${AMOUNT}\s*$`, 'i');
const SUCCEEDED = /\bsucce(?:ss|eded|ssful(?:ly)?)\b/i;
const FAILED = /\b(?:fail(?:ed|ure)?|reject(?:ed)?|denied|insufficient|unsuccessful)\b/i;

/** Parses the entries of an output in order. Amounts are in minor units. */
export function parseLedgerOutput(text: string, decimals: number): LedgerOutputEntry[] {
  const entries: LedgerOutputEntry[] = [];
  const toMinorUnits = (amountText: string) =>
    parseMinorUnits(normalizeAmount(amountText.replace(/[\s$€£]/g, '').replace(/[.,]$/, '')), decimals);
  for (const [index, raw] of text.split('\n').map(stripLinePrefix).entries()) {
    const line = index + 1;
    const last = entries.at(-1);
    const transfers = [...raw.matchAll(TRANSFER)].map(([, from, to, amount]) => ({
      from: Number(from),
      to: Number(to),
      amount: toMinorUnits(amount!) ?? Number.NaN,
    }));
    const tableEntries = transfers.length > 0 ? [] : [...raw.matchAll(TABLE_ENTRY)];
    const [, when, amount] = BALANCE.exec(raw) ?? [];
    const balance = amount === undefined ? undefined : toMinorUnits(amount);
    if (transfers.length > 0) entries.push({ kind: 'chain', transfers, line });
    else if (tableEntries.length > 0) {
      const balances = new Map(
        tableEntries.map(([, client, clientBalance]) => [Number(client), toMinorUnits(clientBalance!) ?? Number.NaN]),
      );
      const continuesTable = last?.kind === 'table' && last.line + last.balances.size === line && balances.size === 1;
      if (continuesTable) for (const [client, clientBalance] of balances) last.balances.set(client, clientBalance);
      else entries.push({ kind: 'table', balances, line });
    } else if (balance !== undefined)
      entries.push({ kind: 'balance', when: (when?.toLowerCase() as 'before') ?? 'now', amount: balance, line });
    else if (SUCCEEDED.test(raw) !== FAILED.test(raw)) {
      const succeeded = SUCCEEDED.test(raw);
      // Some programs print the reason for a failure on one line and the failure itself on the next.
      const repeatsFailure = last?.kind === 'result' && !last.succeeded && !succeeded && last.line === line - 1;
      if (!repeatsFailure) entries.push({ kind: 'result', succeeded, line });
    }
  }
  return entries;
}

/**
 * Returns the lines that look like results but gave no entry. A line about a transfer, or with an amount, counts only if
 * the output `lacksEntries`, because message logs and prompts have such lines too.
 */
export function findUnreadLedgerLines(
  output: string,
  entries: readonly LedgerOutputEntry[],
  lacksEntries: boolean,
): UnreadLine[] {
  const parsed = new Set(entries.map(({ line }) => line));
  return output.split('\n').flatMap((text, index) => {
    const bare = stripLinePrefix(text);
    const isTableRow = bare.match(TABLE_ENTRY) !== null;
    if (parsed.has(index + 1) || isTableRow || /\b(?:enter|press|choose|select)\b|^\W*\d[.):]\s/i.test(bare)) return [];
    const isBalance = /\bbalance\b(?!\s+(?:table|request))[^\d]{0,40}(?:[:=$€£]|\bis)\s*-?\d/i.test(bare);
    const mayBeResult = /\b(?:transaction|transfer|result|abort\w*|incorrect|ok)\b|[$€£]\s?\d|\d\.\d/i.test(bare);
    // The reason for a failure may have a line of its own.
    const isReason = FAILED.test(bare) || /\bcannot\b/i.test(bare);
    const why = 'looks like a result, but cannot be read';
    return isBalance || (lacksEntries && mayBeResult && !isReason) ? [{ line: index + 1, text, why }] : [];
  });
}
