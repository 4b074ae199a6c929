import type { History } from '../../src/history/history.js';
import type { PrintedDisagreement, PrintedLines, PrintedTotal } from '../../src/history/printed-damage.js';
import { joinWithAnd } from '../../src/support/text/format-text.js';
import type { Verdict, Violation } from '../base/verdict.js';
import { violationsInReportOrder } from '../base/violation-order.js';

/**
 * Begins the first violation of an assignment output with the damage that its balances show. A checker stops at the first
 * wrong result, which alone does not tell created money from a stale read.
 */
export function nameDamageFirst({ header }: History, verdicts: Verdict[]): Verdict[] {
  const { disagreement, wrongTotal } = header.damage ?? {};
  const sentences = [
    ...(disagreement ? [describeDisagreement(disagreement)] : []),
    ...(wrongTotal ? [describeTotal(wrongTotal)] : []),
  ];
  if (sentences.length === 0) return verdicts;
  // A summary begins in lower case, because it follows the name of its rule.
  const lead = `${sentences.map((text, i) => (i === 0 ? text : capitalize(text))).join(' ')} First error: `;
  const first = violationsInReportOrder(verdicts)[0]?.violation;
  return verdicts.map((verdict) => ({
    ...verdict,
    violations: verdict.violations.map((violation) => (violation === first ? withLead(lead, violation) : violation)),
  }));
}

function withLead(lead: string, violation: Violation): Violation {
  const { summary, cause } = violation;
  return {
    ...violation,
    summary: lead + summary,
    ...(cause && { cause: { ...cause, offset: lead.length + cause.offset } }),
  };
}

function describeDisagreement({ account, balances, otherAccounts, lines }: PrintedDisagreement): string {
  const views = balances.map(({ balance, replicas }) => `${balance} at ${joinWithAnd(replicas)}`);
  const others = otherAccounts.length === 0 ? '' : ` They also disagree on ${formatAccounts(otherAccounts)}.`;
  return `the replicas disagree on account ${account}: its balance is ${views.join(', but ')} (${formatLines(lines)}).${others}`;
}

function describeTotal({ total, expected, accounts, replica, lines }: PrintedTotal): string {
  const totals = `${total} instead of ${expected}`;
  // A replica that has only missed one side of a transfer has neither created nor lost any money.
  if (replica !== undefined)
    return `with the balances at ${replica}, the total of ${formatAccounts(accounts!)} is ${totals}.`;
  const effect = `so money was ${total > expected ? 'created' : 'lost'}`;
  if (accounts === undefined)
    return `the printed snapshot adds up to ${totals}, ${effect} in it (${formatLines(lines)}).`;
  return `the printed balances add up to ${totals}, ${effect} (${formatAccounts(accounts)}; ${formatLines(lines)}).`;
}

const MAX_NAMED_ACCOUNTS = 5;

function formatAccounts(accounts: readonly string[]): string {
  if (accounts.length > MAX_NAMED_ACCOUNTS) return `${accounts.length} accounts`;
  return `${accounts.length === 1 ? 'account' : 'accounts'} ${joinWithAnd(accounts)}`;
}

function formatLines([first, last]: PrintedLines): string {
  return first === last ? `output line ${first}` : `output lines ${first} to ${last}`;
}

function capitalize(text: string): string {
  return text[0].toUpperCase() + text.slice(1);
}
