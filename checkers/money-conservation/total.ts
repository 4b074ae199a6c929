import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { inRanges } from '../../src/ranges.js';
import { canMake } from '../../src/subset-sum.js';
import { fatesOf, heldForDone } from '../evidence/fates.js';
import { type Dump, finalPhase } from '../evidence/final-phase.js';
import { grouped } from '../evidence/kept.js';
import { livingNodes } from '../evidence/lives.js';
import { sum } from '../evidence/numbers.js';
import { changeOf } from '../evidence/orders.js';
import { postingsOf } from '../evidence/postings.js';
import { rowsOf } from '../evidence/rows.js';
import { step } from '../verdict/findings.js';
import { NO_REST, whyBlocked, whyLifeEnd, whyNotFinal } from '../verdict/preconditions.js';
import type { Bank } from './bank.js';
import { journeysOf } from './in-flight.js';

/** At the end all money is there: at each node that holds all accounts, or else with all nodes together and on its way. */
export function judgeTotals(bank: Bank): void {
  const { transit, observation } = bank.history.header.spec;
  const { dumps } = finalPhase(bank.history);
  if (bank.holders.astray >= 0) bank.warn(`event ${bank.holders.astray} moves an account to a group that there is not`);
  if (dumps.length === 0 && hasDumpMessages(bank.history))
    bank.unjudged(
      'total',
      'unsupported',
      'dumps stand as messages alone, and count as operations of the client "harness"',
    );
  for (const { node, torn } of dumps) {
    if (torn === undefined || bank.suspect.has(node)) continue;
    const summary = `at the end ${node} lists account ${torn.account} twice, with ${torn.balances.join(' and with ')}`;
    bank.blame('balance', [node], () => [summary, step(`what ${node} tells`, torn.row)]);
  }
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

/** A log that is written by hand may have the messages, and not the operations. */
function hasDumpMessages(history: History): boolean {
  const [type, harness] = [history.typeOf('dump_ok'), history.participantOf(HARNESS)];
  return rowsOf(history, 'relay', 'send').some((row) => history.type[row] === type && history.to[row] === harness);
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
  const isGone = history.processes.some(({ participant }) => holds(participant)) && !livingNodes(history).some(holds);
  const isDown = history.header.groups !== undefined && asked.length === 0 && isGone;
  const cause = isDown ? ': those that hold them are down' : spellBreak(asked);
  const why = `no node gave ${accounts.length > 1 ? 'all balances' : 'the balance'} of ${spellAccounts(accounts)} in the end${cause}`;
  return [isDown ? 'precondition' : 'unsupported', why] as const;
}

/** Where a dump cannot be read, or came to no end. */
function spellBreak(dumps: readonly Dump[]): string {
  const flaw = dumps.find((dump) => dump.flaw !== undefined)?.flaw;
  return flaw === undefined ? '' : `: ${flaw}`;
}

/** How the sentence about all the money begins. */
export const FINAL_SUM = 'at the end all accounts hold';

/** All that the groups tell at the end, and all that left the one and did not reach the other. */
function judgeGrandTotal(bank: Bank, dumps: readonly Dump[]): void {
  const { history, counts, rest, lifeEnd, holders } = bank;
  const whole = dumps.filter((dump) => dump.whole && dump.accounts.size > 0);
  const told = new Map(
    whole.flatMap((dump) =>
      [...dump.accounts].flatMap(([account, { row, balance }]) => {
        const isLeftOver = holderOf(bank, whole, dump, account) !== undefined;
        return isLeftOver ? [] : [[account, { row, balance: balance + heldForDone(history, dump, account) }] as const];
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
  judgeLeftOver(bank, whole);
  const unheard = missing.filter((name) => !whole.some(({ node }) => holders.ofNode(node) === holders.ofAccount(name)));
  const summary = `${FINAL_SUM} ${held} and ${certain} is in flight, ${held + certain} in all, but there were ${initial} at the start`;
  if (unheard.length > 0) bank.unjudged('grand-total', ...whyUnheard(bank, dumps, unheard));
  else if (rest < 0) bank.unjudged('grand-total', 'incomplete-history', NO_REST);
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
  else if (left !== 0 && canMake(left, heldAlone(bank, whole)))
    bank.warn(`at the end ${Math.abs(left)} is held by one group for what the other has carried out`);
  // The mistake has been told where it was made; this is what it comes to.
  else if (left !== 0 && bank.suspect.size > 0) bank.warn(summary);
  else if (left !== 0)
    bank.tell('grand-total', () => [
      summary,
      ...[...told].map(([account, { balance, row }]) => step(`${account} holds ${balance}`, row)),
    ]);
}

/** Of an account in the dump of a group that does not hold it: a dump of the group that does, if it has it, too. */
function holderOf({ history, holders }: Bank, whole: readonly Dump[], { node }: Dump, account: string) {
  const group = holders.ofAccount(account);
  if (history.header.groups === undefined || holders.ofNode(node) === group) return undefined;
  return whole.find((dump) => holders.ofNode(dump.node) === group && dump.accounts.has(account));
}

/** What two groups call their own is there twice, whatever they say that it holds. */
function judgeLeftOver(bank: Bank, whole: readonly Dump[]): void {
  const { history, holders } = bank;
  for (const dump of (whyNotFinal(history) ?? whyBlocked(history)) ? [] : whole) {
    const account = [...dump.accounts.keys()].find((name) => holderOf(bank, whole, dump, name));
    if (account === undefined) continue;
    const holder = holderOf(bank, whole, dump, account)!;
    const still = holders.movesOf(account).length > 0 ? 'still ' : '';
    bank.blame('grand-total', [dump.node], () => [
      `at the end ${dump.node} ${still}tells of account ${account}, which ${holders.names[holders.ofAccount(account)]} holds: its money is there twice`,
      step('it is moved', holders.movesOf(account).at(-1)?.row),
      ...[dump, holder].map(({ node, accounts }) => step(`${node} tells of it`, accounts.get(account)!.row)),
    ]);
  }
}

/** Changes that are held for transfers of unknown end, whose other halves nobody holds: these may have been carried out. */
function heldAlone({ history, orders }: Bank, whole: readonly Dump[]): number[] {
  const open = whole
    .flatMap(({ held }) => held)
    .filter(({ tx }) => orders.has(tx) && fatesOf(history).get(tx) === 'unknown');
  return [...grouped(open, ({ tx }) => tx)].flatMap(([tx, [{ account, change }, ...others]]) =>
    others.every((one) => one.account === account) && changeOf(orders.get(tx)!, account) === change ? change : [],
  );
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
