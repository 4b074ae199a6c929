/** Compares the messages and local events of a complete run with the scenario's `emits`. */

import { rowsOfKind } from '../../checkers/analysis/event-index.js';
import { nodeAt } from '../../checkers/analysis/incarnations.js';
import { NODE_KINDS } from '../history/event.js';
import type { History } from '../history/history.js';
import type { ExpectedPublications } from '../scenario/scenario.js';
import { joinWithAnd, truncateText } from '../support/format-text.js';
import { pluralize } from '../support/pluralize.js';
import type { UnmetExpectation } from './result.js';
import { formatAllowed, readBodyField } from './step-results.js';
import { formatValueRule, matchesValueRule } from './value-rule.js';

const OPTIONAL_FIELDS = ['clock', 'vclock'];

const MAX_VALUE_LENGTH = 60;

export function findUnmetPublications(emits: readonly ExpectedPublications[], history: History): UnmetExpectation[] {
  return emits.flatMap((expected) => {
    const { pattern, where, requirement } = expected;
    if ('event' in pattern && !reportsEvents(history, pattern.node)) return [];
    const rows = selectRows(expected, history);
    const unmet = findWrongValue(expected, rows, history) ?? findWrongCount(expected, rows);
    return unmet === undefined ? [] : [{ ...unmet, where, ...(requirement !== undefined && { requirement }) }];
  });
}

/** Whether the node, or any node, reports local events. Order evidence and the other built-in kinds do not count. */
function reportsEvents(history: History, node: string | undefined): boolean {
  const kinds = history.kinds.filter(({ v, k }) => v === 'node' && !Object.hasOwn(NODE_KINDS, k));
  return kinds.some(({ k }) => rowsOfKind(history, 'node', k).some((row) => isAt(history, row, node)));
}

function isAt(history: History, row: number, node: string | undefined): boolean {
  return node === undefined || nodeAt(history, row) === node;
}

function selectRows({ pattern, having }: ExpectedPublications, history: History): number[] {
  const rows =
    'event' in pattern
      ? rowsOfKind(history, 'node', pattern.event).filter((row) => isAt(history, row, pattern.node))
      : rowsOfKind(history, 'relay', 'send').filter(
          (row) =>
            history.types[history.type[row]] === pattern.message &&
            isAt(history, row, pattern.from) &&
            (pattern.to === undefined || history.participants[history.to[row]] === pattern.to),
        );
  return [...rows].filter((row) =>
    Object.entries(having).every(([name, rule]) => matchesValueRule(rule, readBodyField(history.body(row), name))),
  );
}

type Mismatch = Pick<UnmetExpectation, 'summary' | 'events'>;

function findWrongValue(expected: ExpectedPublications, rows: number[], history: History): Mismatch | undefined {
  for (const row of rows) {
    const body = history.body(row);
    const isOmitted = (field: string) => OPTIONAL_FIELDS.includes(field) && body[field] === undefined;
    const wrong = Object.entries(expected.expect).filter(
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
