/** Compares the messages and local events of a complete run with the scenario's `emits`. */

import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { nodeAt } from '../../checkers/evidence/events/incarnations.js';
import { NODE_KINDS } from '../history/event.js';
import type { History } from '../history/history.js';
import type { ExpectedOrder, ExpectedPublications, PublicationFilter, Scenario } from '../scenario/scenario.js';
import { joinWithAnd, truncateText } from '../support/text/format-text.js';
import { pluralize } from '../support/text/pluralize.js';
import type { UnmetExpectation } from './result.js';
import { createRowSelector, type RowSelector } from './row-selector.js';
import { formatAllowed } from './step-results.js';
import { formatValueRule, matchesValueRule, readBodyField } from './value-rule.js';

const OPTIONAL_FIELDS = ['clock', 'vclock'];

const MAX_VALUE_LENGTH = 60;

type Emits = NonNullable<Scenario['emits']>;

export function findUnmetPublications(emits: Emits, history: History): UnmetExpectation[] {
  if (emits.length === 0) return [];
  const reporters = listReporters(history);
  const selectRows = createPublicationSelector(history);
  // Many entries may select the same publications.
  const bodies = new Map<number, Body>();
  const bodyOf = (row: number) => bodies.getOrInsertComputed(row, () => history.body(row));
  function findWrongPublication(expected: ExpectedPublications): Mismatch | undefined {
    const rows = selectRows(expected);
    return findWrongValue(expected, rows, history, bodyOf) ?? findWrongCount(expected, rows);
  }
  return emits.flatMap((expected) => {
    const { where, requirement } = expected;
    if (('inOrder' in expected ? expected.inOrder : [expected]).some((one) => isUnreported(one, reporters))) return [];
    const unmet =
      'inOrder' in expected ? findWrongOrder(expected, selectRows, history) : findWrongPublication(expected);
    return unmet === undefined ? [] : [{ ...unmet, where, ...(requirement !== undefined && { requirement }) }];
  });
}

/** Local events are optional, so an order of those that nobody reports is neither met nor missed. Returns the place of each. */
export function listUncheckedOrders(emits: Emits, history: History): string[] {
  const orders = emits.filter((entry) => 'inOrder' in entry);
  if (orders.length === 0) return [];
  const reporters = listReporters(history);
  return orders.flatMap(({ inOrder, where }) => (inOrder.some((one) => isUnreported(one, reporters)) ? where : []));
}

function isUnreported({ pattern }: PublicationFilter, reporters: ReadonlySet<string>): boolean {
  return 'event' in pattern && (pattern.node === undefined ? reporters.size === 0 : !reporters.has(pattern.node));
}

/** Returns the nodes that report local events. Order evidence and the other built-in kinds do not count. */
function listReporters(history: History): Set<string> {
  const kinds = history.kinds.filter(({ v, k }) => v === 'node' && !Object.hasOwn(NODE_KINDS, k));
  return new Set(kinds.flatMap(({ k }) => Array.from(rowsOfKind(history, 'node', k), (row) => nodeAt(history, row))));
}

/** The columns of a publication are `from`, `to`, and the fields of its body after this prefix. */
const BODY_COLUMN = 'body.';

function createPublicationSelector(history: History): (filter: PublicationFilter) => number[] {
  const sends = Map.groupBy(rowsOfKind(history, 'relay', 'send'), (row) => history.types[history.type[row]]);
  const selectors = new Map<string, RowSelector>();
  function readColumn(row: number, column: string): unknown {
    if (column === 'from') return nodeAt(history, row);
    if (column === 'to') return history.participants[history.to[row]];
    return readBodyField(history.body(row), column.slice(BODY_COLUMN.length));
  }
  return ({ pattern, having }) => {
    const isEvent = 'event' in pattern;
    const select = selectors.getOrInsertComputed(
      isEvent ? `event ${pattern.event}` : `message ${pattern.message}`,
      () =>
        createRowSelector(
          isEvent ? [...rowsOfKind(history, 'node', pattern.event)] : (sends.get(pattern.message!) ?? []),
          readColumn,
        ),
    );
    const ends = Object.entries(isEvent ? { from: pattern.node } : { from: pattern.from, to: pattern.to });
    return select([
      ...ends.flatMap(([column, name]) => (name === undefined ? [] : [[column, { equals: name }] as const])),
      ...Object.entries(having).map(([field, rule]) => [BODY_COLUMN + field, rule] as const),
    ]);
  };
}

type Body = Record<string, unknown>;
type Mismatch = Pick<UnmetExpectation, 'summary' | 'events'>;

function findWrongValue(
  expected: ExpectedPublications,
  rows: number[],
  history: History,
  bodyOf: (row: number) => Body,
): Mismatch | undefined {
  const rules = Object.entries(expected.expect);
  if (rules.length === 0) return undefined;
  for (const row of rows) {
    const body = bodyOf(row);
    const isOmitted = (field: string) => OPTIONAL_FIELDS.includes(field) && body[field] === undefined;
    const wrong = rules.filter(
      ([name, rule]) => !isOmitted(name.split('.')[0]) && !matchesValueRule(rule, readBodyField(body, name)),
    );
    if (wrong.length === 0) continue;
    const observed = joinWithAnd(wrong.map(([name]) => formatField(name, readBodyField(body, name))));
    const allowed = formatAllowed({ values: Object.fromEntries(wrong) });
    const summary = `${nodeAt(history, row)}'s ${nounOf(expected)}${formatHaving(expected)} has ${observed}; expected ${allowed}`;
    return { summary, events: [row] };
  }
  return undefined;
}

function findWrongCount(expected: ExpectedPublications, rows: number[]): Mismatch | undefined {
  const { pattern, count } = expected;
  if (count === undefined ? rows.length > 0 : matchesValueRule(count, rows.length)) return undefined;
  const [actor, verb, receiver] =
    'event' in pattern ? [pattern.node, 'reported', undefined] : [pattern.from, 'sent', pattern.to];
  const found = `${pluralize(rows.length, nounOf(expected))}${formatHaving(expected)}${receiver ? ` to ${receiver}` : ''}`;
  const allowed = count === undefined ? 'at least 1' : formatValueRule(count);
  return { summary: `${actor ?? 'the nodes'} ${verb} ${found}; expected ${allowed}`, events: rows.slice(-1) };
}

function findWrongOrder(
  { inOrder, per }: ExpectedOrder,
  selectRows: (filter: PublicationFilter) => number[],
  history: History,
): Mismatch | undefined {
  const selected = inOrder.map((filter) => new Set(selectRows(filter)));
  const names = inOrder.map(describeFilter);
  const rows = [...new Set(selected.flatMap((one) => [...one]))].sort((a, b) => a - b);
  if (rows.length === 0) return { summary: `there was no ${names[0]}, nor anything else of "inOrder"`, events: [] };
  const firstEntryOf = (row: number) => selected.findIndex((one) => one.has(row));
  const readKey = (row: number) =>
    per === undefined ? '' : per === 'node' ? nodeAt(history, row) : readBodyField(history.body(row), per);
  const keyless = rows.find((row) => readKey(row) === undefined);
  if (keyless !== undefined) {
    const summary = `${nodeAt(history, keyless)}'s ${names[firstEntryOf(keyless)]} has no ${per}, which "per" names`;
    return { summary, events: [keyless] };
  }
  for (const group of Map.groupBy(rows, (row) => JSON.stringify(readKey(row))).values()) {
    const key = readKey(group[0]);
    const scope = per === undefined ? '' : per === 'node' ? `at ${key}, ` : `for ${formatField(per, key)}, `;
    /** The row that has met each entry so far. An entry that is met may occur again at any time. */
    const met: number[] = [];
    for (const row of group) {
      if (selected[met.length]?.has(row)) met.push(row);
      else if (firstEntryOf(row) > met.length) {
        const late = group.find((other) => other > row && selected[met.length].has(other));
        const found = names[firstEntryOf(row)];
        const awaited = names[met.length];
        if (late === undefined) return { summary: `${scope}no ${awaited} came before the ${found}`, events: [row] };
        return { summary: `${scope}the ${found} came too early; expected the ${awaited} first`, events: [row, late] };
      }
    }
    if (met.length < inOrder.length)
      return {
        summary: `${scope}no ${names[met.length]} followed the ${names[met.length - 1]}`,
        events: met.slice(-1),
      };
  }
  return undefined;
}

function describeFilter(filter: PublicationFilter): string {
  const { pattern } = filter;
  const ends = Object.entries('event' in pattern ? { of: pattern.node } : { from: pattern.from, to: pattern.to });
  const named = ends.flatMap(([word, name]) => (name === undefined ? [] : ` ${word} ${name}`));
  return `${nounOf(filter)}${formatHaving(filter)}${named.join('')}`;
}

function nounOf({ pattern }: PublicationFilter): string {
  return 'event' in pattern ? `"${pattern.event}" event` : `${pattern.message} message`;
}

function formatHaving({ having }: PublicationFilter): string {
  return Object.keys(having).length === 0 ? '' : ` (${formatAllowed({ values: having })})`;
}

function formatField(name: string, value: unknown): string {
  return value === undefined ? `no ${name}` : `${name} ${truncateText(JSON.stringify(value), MAX_VALUE_LENGTH)}`;
}
