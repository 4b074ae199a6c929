import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKER_ALIASES, CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { testdataOf } from './checker-folder.js';

/** Values to put in place of a body field. `undefined` removes the field. */
const JUNK = [undefined, null, 0, -1, 1.5, 1e300, 2 ** 53 - 1, 'x', '', '__proto__', [], {}, true, [[[]]]];

let histories: string[][] | undefined;

/** Reads the test histories of all checkers, each as a list of lines. */
function readTestHistories(): string[][] {
  return Object.keys(CHECKERS).flatMap((checker) => {
    if (CHECKER_ALIASES.has(checker)) return [];
    const folder = testdataOf(checker);
    return readdirSync(folder)
      .filter((file) => file.endsWith('.jsonl'))
      .sort()
      .map((file) => readFileSync(join(folder, file), 'utf8').trim().split('\n'));
  });
}

/**
 * Corrupts one body field of one test history, both chosen by the seed, and runs every checker on the result. Returns the
 * number of violations, and the rules whose witness is empty or names events that do not exist.
 */
export function checkCorruptedHistory(seed: number): { violations: number; invalidWitnesses: string[] } {
  histories ??= readTestHistories();
  const random = randomSequence(keyedRandom(seed, 'damage', 'log'));
  const oneOf = <Item>(items: readonly Item[]): Item => items[integerIn(random(), 0, items.length - 1)]!;
  const lines = [...oneOf(histories)];
  const bodies = [...lines.keys()].filter((i) => i > 0 && /"body":\{"/.test(lines[i]!));
  if (bodies.length === 0) return { violations: 0, invalidWitnesses: [] };
  const at = oneOf(bodies);
  const event = JSON.parse(lines[at]!);
  const { parent, key } = oneOf(fieldsIn(event.body));
  // JSON.stringify omits undefined fields.
  parent[key] = oneOf(JUNK);
  lines[at] = JSON.stringify(event);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'corrupted');
  const found = Object.values(CHECKERS).flatMap((checker) =>
    runChecker(checker, history).violations.map(({ rule, events }) => ({ rule: `${checker.name}/${rule}`, events })),
  );
  const exists = (row: number): boolean => row >= 0 && row < history.length;
  const invalidWitnesses = found.filter(({ events }) => events.length === 0 || !events.every(exists));
  return { violations: found.length, invalidWitnesses: invalidWitnesses.map(({ rule }) => rule) };
}

/** Lists every field of a body, at any depth. */
function fieldsIn(body: Record<string, unknown>): { parent: Record<string, unknown>; key: string }[] {
  return Object.entries(body).flatMap(([key, value]) => [
    { parent: body, key },
    ...(typeof value === 'object' && value !== null ? fieldsIn(value as Record<string, unknown>) : []),
  ]);
}
