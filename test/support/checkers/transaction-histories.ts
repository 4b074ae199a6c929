import type { Header, SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { historyOfStoreCalls, type StoreCall } from './store-histories.js';

/** The store has its own names for everything, and refuses a commit with a word. */
const MEANINGS: SystemSpec['meanings'] = {
  operations: {
    open: { means: 'begin', rename: { txn: 'id' } },
    fetch: { means: 'get', rename: { txn: 'id', value: 'text' } },
    store: { means: 'put', rename: { txn: 'id', value: 'text' } },
    finish: { means: 'commit', rename: { txn: 'id' }, results: { done: 'applied', conflict: 'refused' } },
    cancel: { means: 'abort', rename: { txn: 'id' } },
    list: { means: 'scan', rename: { values: 'rows' } },
  },
};

/**
 * Builds a history from steps that are separated by semicolons: a client with an optional node, a meaning, and its key and JSON
 * value. `!` after the meaning is an error, `?` a lost reply, and `-` a commit that the reply refuses. A step joins its client's
 * latest transaction, if there is one. The history has transactions only if it has a `begin`.
 *
 *     c1 begin; c1 get x null; c1 put x 1; c1 commit?; c2@n2 scan {"x":1}
 */
export function historyOfSteps(text: string, header: Partial<Header> = {}): History {
  const latest = new Map<string, number>();
  const calls = text.split(';').map((step, i): StoreCall => {
    const [who, operation, key, json] = step.trim().split(' ');
    const [client, at] = who.split('@');
    const meaning = operation.replace(/\W/, '');
    if (meaning === 'begin') latest.set(client, i);
    const id = latest.get(client);
    const value = json && JSON.parse(json);
    const exchanges: Record<string, () => [request: Record<string, unknown>, result: object]> = {
      begin: () => [{ do: 'open' }, { id }],
      get: () => [{ do: 'fetch', id, key }, { text: value }],
      put: () => [{ do: 'store', id, key, text: value }, {}],
      commit: () => [{ do: 'finish', id }, { result: operation.endsWith('-') ? 'conflict' : 'done' }],
      abort: () => [{ do: 'cancel', id }, {}],
      scan: () => [{ do: 'list' }, { rows: JSON.parse(key) }],
      // These have no meaning.
      range: () => [{ do: 'scan' }, { values: JSON.parse(key) }],
      wipe: () => [{ do: 'wipe' }, {}],
    };
    const [request, result] = exchanges[meaning]();
    const outcome = operation.endsWith('!') ? 'fail' : operation.endsWith('?') ? 'info' : 'ok';
    return { client, at, request, result, outcome };
  });
  const { open, finish, cancel, ...others } = MEANINGS!.operations!;
  const meanings = latest.size > 0 ? MEANINGS : { operations: others };
  const spec = { ...historyFromEvents({}, []).header.spec, meanings, readOnly: { list: true, scan: true } };
  return historyOfStoreCalls(calls, { spec, ...header });
}
