import type { ValueRule } from '../scenario/scenario.js';
import { firstAbove } from '../support/numbers.js';
import { PLACEHOLDER_START } from '../support/secrets/secret-placeholders.js';
import { matchesValueRule } from './value-rule.js';

/** Returns the rows that meet all conditions, in ascending order. A condition is a column's name and a rule for its value. */
export type RowSelector = (conditions: readonly (readonly [string, ValueRule])[]) => number[];

/** Reads and indexes each column once, so that a selection costs only as much as its narrowest condition admits. */
export function createRowSelector(
  rows: readonly number[],
  read: (row: number, column: string) => unknown,
): RowSelector {
  const columns = new Map<string, Column>();
  const columnOf = (name: string) =>
    columns.getOrInsertComputed(name, () => indexColumn(rows.map((row) => read(row, name))));
  return (conditions) => {
    const tests = conditions.map(([name, rule]) => ({ rule, ...columnOf(name) }));
    const [narrowest] = tests.flatMap(({ rule, find }) => find(rule) ?? []).sort((a, b) => a.count - b.count);
    return (narrowest?.list() ?? [...rows.keys()])
      .filter((position) => tests.every(({ rule, values }) => matchesValueRule(rule, values[position])))
      .sort((a, b) => a - b)
      .map((position) => rows[position]!);
  };
}

interface Column {
  values: readonly unknown[];
  /** Returns positions that include all matches, or undefined if the index does not help. */
  find(rule: ValueRule): { count: number; list(): number[] } | undefined;
}

function indexColumn(values: readonly unknown[]): Column {
  const byText = new Map<string, number[]>();
  /** A masked secret may equal any text. */
  const masked: number[] = [];
  values.forEach((value, position) => {
    if (typeof value === 'string' && value.includes(PLACEHOLDER_START)) masked.push(position);
    else if (Object(value) !== value) byText.getOrInsertComputed(String(value), () => []).push(position);
  });
  const numberAt = (position: number) => values[position] as number;
  const byNumber = [...values.keys()]
    .filter((position) => typeof values[position] === 'number')
    .sort((a, b) => numberAt(a) - numberAt(b));
  const ascending = byNumber.map(numberAt);
  const negated = ascending.map((number) => -number).reverse();
  return {
    values,
    find(rule) {
      if ('between' in rule) {
        const start = ascending.length - firstAbove(negated, -rule.between[0]);
        const end = firstAbove(ascending, rule.between[1]);
        return { count: end - start, list: () => byNumber.slice(start, end) };
      }
      const choices = 'oneOf' in rule ? rule.oneOf : [rule];
      if (!choices.every((one) => 'equals' in one)) return undefined;
      const texts = new Set(choices.map(({ equals }) => String(equals)));
      const groups = [masked, ...Array.from(texts, (text) => byText.get(text) ?? [])];
      return { count: groups.reduce((sum, { length }) => sum + length, 0), list: () => groups.flat() };
    },
  };
}
