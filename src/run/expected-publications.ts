/** Compares the messages and local events of a complete run with the scenario's `emits`. */

import { rowsOfKind } from '../../checkers/analysis/event-index.js';
import { nodeAt } from '../../checkers/analysis/incarnations.js';
import { NODE_KINDS } from '../history/event.js';
import type { History } from '../history/history.js';
import type { ExpectedPublications } from '../scenario/scenario.js';
import { getOrCreate, groupByKey } from '../support/collections.js';
import { joinWithAnd, truncateText } from '../support/format-text.js';
import { pluralize } from '../support/pluralize.js';
import type { UnmetExpectation } from './result.js';
import { createRowSelector, type RowSelector } from './row-selector.js';
import { formatAllowed, readBodyField } from './step-results.js';
import { formatValueRule, matchesValueRule } from './value-rule.js';

const OPTIONAL_FIELDS = ['clock', 'vclock'];

const MAX_VALUE_LENGTH = 60;

export function findUnmetPublications(emits: readonly ExpectedPublications[], history: History): UnmetExpectation[] {
  if (emits.length === 0) return [];
  const reporters = listReporters(history);
  const selectRows = createPublicationSelector(history);
  // Many entries may select the same publications.
  const bodies = new Map<number, Body>();
  const bodyOf = (row: number) => getOrCreate(bodies, row, () => history.body(row));
  return emits.flatMap((expected) => {
    const { pattern, where, requirement } = expected;
    if ('event' in pattern && (pattern.node === undefined ? reporters.size === 0 : !reporters.has(pattern.node)))
      return [];
    const rows = selectRows(expected);
    const unmet = findWrongValue(expected, rows, history, bodyOf) ?? findWrongCount(expected, rows);
    return unmet === undefined ? [] : [{ ...unmet, where, ...(requirement !== undefined && { requirement }) }];
  });
}

/** Returns the nodes that report local events. Order evidence and the other built-in kinds do not count. */
function listReporters(history: History): Set<string> {
  const kinds = history.kinds.filter(({ v, k }) => v === 'node' && !Object.hasOwn(NODE_KINDS, k));
  return new Set(kinds.flatMap(({ k }) => Array.from(rowsOfKind(history, 'node', k), (row) => nodeAt(history, row))));
}

/** The columns of a publication are `from`, `to`, and the fields of its body after this prefix. */
const BODY_COLUMN = 'body.';

function createPublicationSelector(history: History): (expected: ExpectedPublications) => number[] {
  const sends = groupByKey(rowsOfKind(history, 'relay', 'send'), (row) => history.types[history.type[row]]);
  const selectors = new Map<string, RowSelector>();
  function readColumn(row: number, column: string): unknown {
    if (column === 'from') return nodeAt(history, row);
    if (column === 'to') return history.participants[history.to[row]];
    return readBodyField(history.body(row), column.slice(BODY_COLUMN.length));
  }
  return ({ pattern, having }) => {
    const isEvent = 'event' in pattern;
    const select = getOrCreate(selectors, isEvent ? `event ${pattern.event}` : `message ${pattern.message}`, () =>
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

function nounOf({ pattern }: ExpectedPublications): string {
  return 'event' in pattern ? `"${pattern.event}" event` : `${pattern.message} message`;
}

function formatHaving({ having }: ExpectedPublications): string {
  return Object.keys(having).length === 0 ? '' : ` (${formatAllowed({ values: having })})`;
}

function formatField(name: string, value: unknown): string {
  return value === undefined ? `no ${name}` : `${name} ${truncateText(JSON.stringify(value), MAX_VALUE_LENGTH)}`;
}
