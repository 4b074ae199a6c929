import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import type { StoreChange } from '../../../../history/trial-events.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { membersOf } from '../../../clusters/members/section.js';
import { createGroupLookup } from '../../model/wire-steps.js';

/**
 * A stub stands in for a third party. It is a group without `state` that calls nobody, so the calls that it has accepted are all that
 * a request leaves there. Each route is a table such as `provider POST /charges`, and each call that writes is a row.
 *
 * The comparison can then treat a stub like a store. If `book` charges a card twice after a crash, that table has two rows where the
 * serial run has one.
 */

/**
 * Splits the HTTP decoder's text of a request into the method, the target, an idempotency header if there is one, and the body. An
 * example is `POST /charges (idempotency-key: k1) {"amount":5}`.
 */
const REQUEST_TEXT = /^(\S+) (\S+)(?: \(((?:x-)?idempoten[\w-]+:[^)]*)\))?(?: (.*))?$/is;

/** Some providers take the idempotency key as a field of JSON or of a form. A field that is null or empty holds none. */
const KEY_IN_BODY = /idempoten[a-z]*[_-]?(?:key|token|id)(?:"\s*:\s*(?:"(?=[^"])|(?=\d))|=)([^"&,}]+)/i;

export function hasIdempotencyHeader({ protocol, request }: TrafficExchange): boolean {
  return protocol === 'http' && REQUEST_TEXT.exec(request)?.[3] !== undefined;
}

/**
 * Returns the calls in `sent` that stubs have accepted, as added rows. A call that repeats an idempotency key counts once, as at a
 * real provider. `connections` are pairs of client and server, and show which groups call others.
 */
export function listStubCalls(
  sent: readonly TrafficExchange[],
  scenario: Scenario,
  connections: readonly (readonly [string, string])[],
): StoreChange[] {
  const groupOf = createGroupLookup(scenario);
  const callers = new Set(connections.map(([from]) => groupOf(from)));
  const isStub = (group: string | undefined) =>
    group !== undefined && membersOf(scenario)!.members.groups![group].state === undefined && !callers.has(group);
  const seen = new Set<string>();
  const calls = sent.flatMap(({ protocol, role, from, to, arrival, outcome, request, reply, message }) => {
    const isAccepted = arrival !== undefined && outcome !== 'error';
    if (protocol !== 'http' || role !== 'write' || from === ADAPTER_NAME || !isAccepted || !isStub(groupOf(to)))
      return [];
    const [, method, path, key, body] = REQUEST_TEXT.exec(request) ?? [];
    const name = `${groupOf(to)} ${message}`;
    // Calls with the same identity count once. HTTP defines PUT and DELETE as idempotent, so their whole text can serve as one.
    const identity =
      key ?? KEY_IN_BODY.exec(body ?? '')?.[1] ?? (method === 'PUT' || method === 'DELETE' ? request : undefined);
    if (identity !== undefined && !addIfAbsent(seen, `${name} ${identity}`)) return [];
    // The reply is kept without its status code.
    return { name, row: { path, body: parseForm(body) ?? body, reply: reply?.replace(/^\d+ ?/, '') } };
  });
  return Array.from(
    Map.groupBy(calls, ({ name }) => name),
    ([name, own]) => ({
      name,
      kind: 'call',
      added: own.map(({ row }) => row),
      removed: [],
    }),
  );
}

/** Splits a form such as `id=81234567&amount=5` into its fields. As one text, it would be masked as a whole because of the generated ID. */
function parseForm(body = ''): object | undefined {
  return /^[\w%.-][^\s=]*=\S*$/.test(body) ? Object.fromEntries(new URLSearchParams(body)) : undefined;
}
