import { lastErrorsOf } from '../../checkers/evidence/calls/last-errors.js';
import { clientOperationsOf, ENDED_OK } from '../../checkers/evidence/calls/operations.js';
import { finalReadsOf, hasEndedUnsettled } from '../../checkers/evidence/replicas/final-reads.js';
import type { History } from '../history/history.js';
import { isFieldMap } from '../history/rename.js';
import { traitsOf } from '../history/traits.js';
import type { ExpectedFinalState } from '../scenario/scenario.js';
import { joinWithAnd, joinWithOr, truncateText } from '../support/text/format-text.js';
import type { UnmetExpectation } from './result.js';
import { formatValueRule, matchesValueRule } from './value-rule.js';

const MAX_ERROR_LENGTH = 120;

/** The balances that one node returned in the final reads. `row` is the event of its last reply. */
interface FinalRead {
  node: string;
  row: number;
  balances: Map<string, unknown>;
}

/**
 * Compares the final reads with the scenario's `finally` section. Each node must match one of the allowed states on the
 * accounts that it holds. The result lists only mismatches, and nodes with the same mismatch share one entry.
 */
export function findUnmetBalances(
  alternatives: readonly ExpectedFinalState[],
  history: History,
  stopped: boolean,
): UnmetExpectation[] {
  const [first, ...others] = alternatives;
  if (first === undefined) return [];
  const { where } = first;
  const reads = finalBalances(history);
  if (reads.length === 0 || reads.every(({ balances }) => balances.size === 0)) {
    if (stopped) return [];
    return [{ where, summary: `the final balances are unknown: ${explainMissingReads(history)}`, events: [] }];
  }
  const unknown = stopped ? [] : findMissingAccounts(alternatives, reads);
  const wrong = others.length === 0 ? compareAccounts(first, reads) : compareStates(alternatives, reads);
  const caveat = hasEndedUnsettled(history) ? '. The system had not settled, so replicas may have lagged' : '';
  return [...unknown, ...wrong.map((one) => ({ ...one, summary: `${one.summary}${caveat}` }))];
}

function explainMissingReads(history: History): string {
  const errors = lastErrorsOf(history);
  const rejected = finalReadsOf(history).operations.find((i) => errors.has(i));
  if (rejected === undefined) return 'no node replied to the final reads';
  const { at, do: request } = clientOperationsOf(history).args(rejected);
  const { code, text } = errors.get(rejected)!;
  const detail = typeof text === 'string' ? ` (${truncateText(text, MAX_ERROR_LENGTH)})` : '';
  return `${at} answered "${request}" with error ${code}${detail}`;
}

/** Reports accounts that have an expected balance but are missing from every final read. */
function findMissingAccounts(
  alternatives: readonly ExpectedFinalState[],
  reads: readonly FinalRead[],
): UnmetExpectation[] {
  const named = [...new Set(alternatives.flatMap(({ balances }) => Object.keys(balances)))];
  const missing = named.filter((account) => !reads.some(({ balances }) => balances.has(account)));
  if (missing.length === 0) return [];
  const summary = `the final balance of ${formatList(missing)} is unknown: no node returned it`;
  return [{ where: alternatives[0]!.where, summary, events: [] }];
}

/** Compares the reads with a single expected state, account by account. */
function compareAccounts(
  { balances: rules, where }: ExpectedFinalState,
  reads: readonly FinalRead[],
): UnmetExpectation[] {
  return Object.entries(rules).flatMap(([account, rule]) => {
    const wrong = reads.filter(
      ({ balances }) => balances.has(account) && !matchesValueRule(rule, balances.get(account)),
    );
    if (wrong.length === 0) return [];
    const byValue = Map.groupBy(wrong, ({ balances }) => formatValue(balances.get(account)));
    const found = [...byValue].map(([value, nodes]) => `${value} on ${formatList(nodes.map(({ node }) => node))}`);
    const summary = `the final balance of account ${account} is ${formatList(found)}; expected ${formatValueRule(rule)}`;
    return [{ where, summary, events: wrong.map(({ row }) => row) }];
  });
}

/** Reports the nodes that match none of several allowed states, showing only the accounts that those states name. */
function compareStates(alternatives: readonly ExpectedFinalState[], reads: readonly FinalRead[]): UnmetExpectation[] {
  const wrong = reads.filter(({ balances }) => !alternatives.some((state) => isMet(state, balances)));
  const named = [...new Set(alternatives.flatMap(({ balances }) => Object.keys(balances)))];
  const ranks = new Map(named.map((account, rank) => [account, rank]));
  const formatState = (values: [string, string][]) =>
    `{${formatList(
      values.map(([name, value]) => `${name}: ${value}`),
      (words) => words.join(', '),
    )}}`;
  const byState = Map.groupBy(wrong, ({ balances }) => {
    const held = named.filter((account) => balances.has(account));
    const expected = alternatives.map(({ balances: rules }) =>
      formatState(
        Object.keys(rules)
          .filter((name) => balances.has(name))
          .sort((a, b) => ranks.get(a)! - ranks.get(b)!)
          .map((name) => [name, formatValueRule(rules[name]!)]),
      ),
    );
    const found = formatState(held.map((name) => [name, formatValue(balances.get(name))]));
    return `${found}; expected ${formatList([...new Set(expected)], joinWithOr)}`;
  });
  return [...byState].map(([state, nodes]) => ({
    where: alternatives[0]!.where,
    summary: `the final balances on ${formatList(nodes.map(({ node }) => node))} are ${state}`,
    events: nodes.map(({ row }) => row),
  }));
}

function isMet({ balances: rules }: ExpectedFinalState, balances: ReadonlyMap<string, unknown>): boolean {
  return Object.entries(rules).every(
    ([account, rule]) => !balances.has(account) || matchesValueRule(rule, balances.get(account)),
  );
}

function finalBalances(history: History): FinalRead[] {
  const operations = clientOperationsOf(history);
  const found = new Map<string, FinalRead>();
  for (let i = 0; i < operations.count; i++) {
    if (!operations.isHarness(i) || operations.ending[i] !== ENDED_OK) continue;
    const request = operations.args(i);
    const { accounts } = operations.result(i);
    if (request.do !== 'dump' || !Array.isArray(accounts)) continue;
    const node = String(request.at);
    const balances = found.get(node)?.balances ?? new Map<string, unknown>();
    for (const entry of accounts) {
      // A user's node may return entries of any shape.
      const { account, balance } = (entry ?? {}) as Record<string, unknown>;
      if (typeof account === 'string') balances.set(account, balance);
    }
    found.set(node, { node, row: operations.end[i]!, balances });
  }
  // An open system has no dumps. In the last round of final reads, its nodes return all balances or one at a time.
  const dumped = new Set(found.keys());
  for (const i of finalReadsOf(history).operations) {
    const { at, account = at } = operations.args(i);
    const node = String(at);
    const { balances, balance } = operations.ending[i] === ENDED_OK ? operations.result(i) : {};
    const isOneAccount = balance !== undefined && !traitsOf(history.header.spec).hasStandardFinalRead;
    const ofOneAccount = isOneAccount ? { [String(account)]: balance } : {};
    const read = Object.entries(isFieldMap(balances) ? balances : ofOneAccount);
    if (read.length === 0 || dumped.has(node)) continue;
    const known = found.getOrInsertComputed(node, () => ({ node, row: -1, balances: new Map() }));
    known.row = operations.end[i]!;
    for (const [name, value] of read) known.balances.set(name, value);
  }
  return [...found.values()];
}

/** Limits that keep messages short: items per list, and characters per value. */
const MAX_LISTED = 6;
const MAX_VALUE_LENGTH = 40;

/** Formats `a, b and c`, with `last` as the final separator. A long list ends in "and N more". */
function formatList(words: readonly string[], join = joinWithAnd): string {
  if (words.length > MAX_LISTED)
    return `${words.slice(0, MAX_LISTED - 1).join(', ')} and ${words.length - MAX_LISTED + 1} more`;
  return join(words);
}

function formatValue(value: unknown): string {
  const text = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? 'nothing');
  return truncateText(text, MAX_VALUE_LENGTH);
}
