import type { StoredRow } from '../../../src/history/trial-events.js';
import { integerIn } from '../../../src/hosts/node-api/random.js';
import { add, type FakeMember, type FakeTask, get, type StoreCommand } from './program.js';
import { ALPHABETS, AMOUNT_FORMS, generateText, generateUuid, parseAmount, type Random, type Style } from './style.js';

/**
 * The data layer of a service that is written once for all styles. A service has amounts, which it overwrites, and records, which it
 * inserts. This is how each place stores the balance 1010, and the line 7 that refers to the order 3:
 *
 *     value      balance = 1010                lines:7 = 3
 *     document   balance = {"amount":1010}     lines:7 = {"id":7,"order":3}
 *     list       balance += {"amount":1010}    lines += {"id":7,"order":3}
 *     key name   balance:1010 = 1              lines:7:3 = 1
 *     table      balance (id 1, amount 1010)   lines (id 7, order 3)
 */

export type StyledData = ReturnType<typeof createStyledData>;
type Value = number | string;
/** Commands that take effect together. They are sent with `write` or `writeInTransaction`. */
type Change = StoreCommand[];

/** An amount that has never been written. */
export const INITIAL_AMOUNT = 1000;
const AGENTS = ['ada', 'ben', 'cleo', 'dan', 'eva', 'finn', 'gus', 'hana', 'ivo', 'jo'];

export function createStyledData(style: Style, random: Random) {
  const { scale, ids, place, choice } = style;
  const formatAmount = (amount: number): Value => AMOUNT_FORMS[style.amountForm](amount * scale);

  function chooseAgent(): { agent?: Value } {
    if (choice === undefined) return {};
    const index = integerIn(random(), 0, choice.among - 1);
    return { agent: choice.form === 'word' ? AGENTS[index] : index + 1 };
  }

  /** Without an ID, it overwrites the one value that has this name. */
  function put(name: string, id: Value | undefined, field: string, value: Value): Change {
    const suffix = id === undefined ? '' : `:${id}`;
    const key = name + suffix;
    const chosen = chooseAgent();
    const fields = { id, [field]: value, ...chosen };
    // A plain value and a key's name have no room for a second field.
    const agentKeys = chosen.agent === undefined ? [] : [createSet(`agent-of-${key}`, chosen.agent)];
    switch (place) {
      case 'value':
        return [createSet(key, value), ...agentKeys];
      case 'document':
        return [createSet(key, JSON.stringify(fields))];
      case 'list':
        return [{ command: 'RPUSH', key: name, value: 0, row: { value: JSON.stringify(fields) } }];
      case 'key name':
        if (id !== undefined) return [createSet(`${key}:${value}`, 1), ...agentKeys];
        return [{ command: 'RENAME', key: `${key}:`, newKey: `${key}:${value}`, value: 1 }, ...agentKeys];
      case 'table':
        return [{ command: 'UPSERT', key: name, value: 0, row: { ...fields, id: id ?? 1 } }];
    }
  }

  function extractAmount(stored: unknown): unknown {
    if (place === 'document') return JSON.parse(stored as string).amount;
    if (place === 'list') return JSON.parse((stored as StoredRow).value as string).amount;
    return place === 'table' ? (stored as StoredRow).amount : stored;
  }

  return {
    formatAmount,
    /** The step of a service that has an ID counter in every style. */
    counterStep: ids.from === 'counter' ? ids.step : 1,
    *createId(member: FakeMember, table: string): FakeTask<Value> {
      if (ids.from === 'sequence') return member.generateId();
      if (ids.from === 'counter') return yield* add(ids.isShared ? 'last-id' : `last-of-${table}`, ids.step);
      return ids.from === 'uuid' ? generateUuid(random) : generateText(random, ALPHABETS[ids.alphabet], ids.length);
    },
    *readAmount(name: string): FakeTask<number> {
      const stored = place === 'key name' ? yield { command: 'KEYS', key: `${name}:`, value: 0 } : yield* get(name);
      return stored === 0 ? INITIAL_AMOUNT : parseAmount(extractAmount(stored)) / scale;
    },
    setAmount: (name: string, amount: number) => put(name, undefined, 'amount', formatAmount(amount)),
    insertAmount: (table: string, id: Value, amount: number) => put(table, id, 'amount', formatAmount(amount)),
    insertReference: (table: string, id: Value, field: string, parent: Value) => put(table, id, field, parent),
  };
}

function createSet(key: string, value: Value): StoreCommand {
  return { command: 'SET', key, value: value as number };
}

/** Sends the change as one step, like a script. */
export function* write([first, ...others]: Change): FakeTask {
  yield { ...first, commits: others };
}

export function* writeInTransaction(...changes: Change[]): FakeTask {
  yield { command: 'BEGIN', key: '', value: 0 };
  for (const [first] of changes) yield { ...first, isPending: true };
  yield { command: 'COMMIT', key: '', value: 0, commits: changes.flat() };
}
