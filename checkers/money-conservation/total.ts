import { inRanges } from '../../src/ranges.js';
import { canMake } from '../../src/subset-sum.js';
import { heldForDone } from '../evidence/fates.js';
import { type Dump, finalPhase } from '../evidence/final-phase.js';
import { livingNodes } from '../evidence/lives.js';
import { sum } from '../evidence/numbers.js';
import { postingsOf } from '../evidence/postings.js';
import { step } from '../verdict/findings.js';
import { whyLifeEnd } from '../verdict/preconditions.js';
import type { Bank } from './bank.js';
import { journeysOf } from './in-flight.js';

/** At the end all money is there: at each node that holds all accounts, or else with all nodes together and on its way. */
export function judgeTotals(bank: Bank): void {
  const { transit, observation } = bank.history.header.spec;
  const { dumps } = finalPhase(bank.history);
  if (transit !== undefined || bank.holders.names.length > 1) return judgeGrandTotal(bank, dumps);
  const initial = sum(Object.values(bank.history.header.accounts));
  for (const { node, rows, whole, accounts } of dumps) {
    if (!whole || accounts.size === 0) continue;
    bank.count('totals');
    const missing = missingIn(bank, accounts);
    const total = sum([...accounts.values()].map(({ balance }) => balance));
    // Replicas may reflect different transfers: there each balance is judged by its own, and only accounts can be missing.
    const isWhole = observation === 'set' ? missing.length === 0 : total === initial;
    if (isWhole || bank.suspect.has(node)) continue;
    bank.tell('total', () => [
      missing.length > 0
        ? `at the end ${node} says nothing of ${spellMissing(bank, missing)}`
        : `at the end ${node} accounts for ${total} in all, but there were ${initial} at the start`,
      step('its balances', ...rows),
    ]);
  }
  // Who answers, and tells nothing, may hide anything.
  const empty = dumps.filter(({ rows, accounts }) => rows.length > 0 && accounts.size === 0).map(({ node }) => node);
  if (empty.length > 0)
    bank.unjudged('total', 'unsupported', `at the end ${empty.join(', ')} told no balances when asked for all`);
  else if (observation === 'chain' && dumps.length > 0 && !dumps.some(({ whole }) => whole))
    bank.unjudged('total', 'unsupported', `no node gave all its balances in the end${spellBreak(dumps)}`);
}

function missingIn({ history }: Bank, told: ReadonlyMap<string, unknown>): string[] {
  return Object.keys(history.header.accounts).filter((account) => !told.has(account));
}

function spellMissing({ history }: Bank, missing: readonly string[]): string {
  return `${spellAccounts(missing)}, which held ${sum(missing.map((account) => history.header.accounts[account]))} at the start`;
}

const NAMED = 12;

function spellAccounts(accounts: readonly string[]): string {
  const ranges = inRanges(accounts);
  return `${ranges.slice(0, NAMED).join(', ')}${ranges.length > NAMED ? ` and others, ${accounts.length} in all` : ''}`;
}

/** Nodes that are down at the end cannot be asked. */
function whyUnheard({ history, holders }: Bank, dumps: readonly Dump[], accounts: readonly string[]) {
  const groups = new Set(accounts.map((account) => holders.ofAccount(account)));
  const holds = (node: string) => groups.has(holders.ofNode(node));
  const asked = dumps.filter(({ node }) => holds(node));
  const isDown = history.header.groups !== undefined && asked.length === 0 && !livingNodes(history).some(holds);
  const cause = isDown ? ': those that hold them are down' : spellBreak(asked);
  const why = `no node gave ${accounts.length > 1 ? 'all balances' : 'the balance'} of ${spellAccounts(accounts)} in the end${cause}`;
  return [isDown ? 'precondition' : 'unsupported', why] as const;
}

/** Where a dump came to no end because a page brought nothing new. */
function spellBreak(dumps: readonly Dump[]): string {
  const dump = dumps.find(({ isStuck }) => isStuck);
  return dump === undefined
    ? ''
    : `: page ${dump.rows.length} of ${dump.node}'s dump has no new account, and says "more"`;
}

/** How the sentence about all the money begins. */
export const FINAL_SUM = 'at the end all accounts hold';

/** All that the groups tell at the end, and all that left the one and did not reach the other. */
function judgeGrandTotal(bank: Bank, dumps: readonly Dump[]): void {
  const { history, counts, rest, lifeEnd, holders } = bank;
  const whole = dumps.filter((dump) => dump.whole && dump.accounts.size > 0);
  const told = new Map(
    whole.flatMap((dump) =>
      [...dump.accounts].map(([account, { row, balance }]) => {
        return [account, { row, balance: balance + heldForDone(history, dump, account) }];
      }),
    ),
  );
  const { certain, doubtful } = inFlight(bank);
  const initial = sum(Object.values(history.header.accounts));
  const held = sum([...told.values()].map(({ balance }) => balance));
  const missing = missingIn(bank, told);
  const left = initial - held - certain;
  const isPossible = canMake(left, doubtful) !== false;
  counts['in flight at the end'] = certain + (missing.length === 0 && isPossible ? left : 0);
  if (dumps.length === 0) return;
  const unheard = missing.filter((name) => !whole.some(({ node }) => holders.ofNode(node) === holders.ofAccount(name)));
  const summary = `${FINAL_SUM} ${held} and ${certain} is in flight, ${held + certain} in all, but there were ${initial} at the start`;
  if (unheard.length > 0) bank.unjudged('grand-total', ...whyUnheard(bank, dumps, unheard));
  else if (rest < 0)
    bank.unjudged('grand-total', 'incomplete-history', 'the history does not say that the system came to rest');
  else if (missing.length > 0)
    bank.tell('grand-total', () => [
      `at the end no node says anything of ${spellMissing(bank, missing)}`,
      step('what they say that they hold', ...whole.flatMap(({ rows }) => rows)),
    ]);
  else if (lifeEnd >= 0) bank.unjudged('grand-total', 'precondition', whyLifeEnd(history, lifeEnd));
  else if (left !== 0 && isPossible)
    bank.unjudged(
      'grand-total',
      'ambiguous',
      `at the end ${left} of ${initial} is in no account, and nobody knows whether it is lost or waits in messages that were not taken`,
    );
  // The mistake has been told where it was made; this is what it comes to.
  else if (left !== 0 && bank.suspect.size > 0) bank.warn(summary);
  else if (left !== 0)
    bank.tell('grand-total', () => [
      summary,
      ...[...told].map(([account, { balance, row }]) => step(`${account} holds ${balance}`, row)),
    ]);
}

/** Money on its way at the end: what surely is, and what has come to nodes of which nobody knows whether they took it. */
function inFlight(bank: Bank) {
  const found = { certain: 0, doubtful: [] as number[] };
  for (const { sends, credits } of journeysOf(bank.history).values()) {
    for (const { to, amount, delivered, consumed } of sends) {
      const isReported = postingsOf(bank.history).reporting.has(to);
      if (isReported ? credits.length > 0 : consumed >= 0) continue;
      if (isReported || delivered.length === 0) found.certain += amount;
      else found.doubtful.push(amount);
    }
  }
  return found;
}
