/**
 * The models that the author of a generated system would write. They share no code with `node/modelled-data.ts`. In each, a key
 * has a list of items, and a request that the state refuses has the result `{ok: false}`.
 */

import { isDeepStrictEqual } from 'node:util';
import type { CustomModel, ModelCall, OperationsModel, StepModel } from '../../../../checkers/base/user-model.js';
import { type Blueprint, type Fields, leaseMsOf, MAX_OPEN_ORDERS, type ModelledData } from './blueprint.js';

type State = Map<unknown, Fields[]>;
type Rule = (items: Fields[], args: Fields, reply: Fields | undefined, call: ModelCall) => Fields | undefined;

/** Returns false if no item matches. */
function remove(items: Fields[], matches: (item: Fields) => boolean): boolean {
  const kept = items.filter((item) => !matches(item));
  return items.splice(0, Infinity, ...kept).length > kept.length;
}

/** For each kind of data: the rule for each kind of operation. */
const RULES: Record<ModelledData, (system: Blueprint) => Record<string, Rule>> = {
  auction: () => ({
    bid(bids, { bidder, amount }) {
      if (bids.some((bid) => bid.amount >= amount)) return { ok: false };
      remove(bids, (bid) => bid.bidder === bidder);
      bids.push({ bidder, amount });
      return { ok: true };
    },
    retract: (bids, { bidder }) => ({ ok: remove(bids, (bid) => bid.bidder === bidder) }),
    view: (bids) => ({ bids }),
  }),
  orders: () => ({
    order(orders, _, reply) {
      if (orders.length >= MAX_OPEN_ORDERS) return { ok: false };
      if (reply === undefined) return undefined;
      if (orders.some(({ id }) => id === reply.id)) return { id: 'an unused ID' };
      orders.push({ id: reply.id });
      return { ok: true };
    },
    cancel: (orders, { id }) => ({ ok: remove(orders, (order) => order.id === id) }),
    view: (orders) => ({ ids: new Set(orders.map(({ id }) => id)) }),
  }),
  holds: (system) => ({
    hold(holds, { seat }, _, { start, end }) {
      if (holds.some((hold) => hold.seat === seat)) return { ok: false };
      holds.push({ seat, earliest: start + leaseMsOf(system), latest: end + leaseMsOf(system) });
      return { ok: true };
    },
    free: (holds, { seat }) => ({ ok: remove(holds, (hold) => hold.seat === seat) }),
    view: (holds) => ({ seats: new Set(holds.map(({ seat }) => seat)) }),
  }),
};

export function createModel(system: Blueprint): CustomModel<State> {
  const { form, hasPartition, hasDeadline } = system.model!;
  const rules = RULES[system.data as ModelledData](system);
  const operations: OperationsModel<State>['operations'] = {};
  for (const { kind, name } of system.operations)
    operations[name] = (state, args, reply, call) => {
      const items = state.get(args.key) ?? [];
      if (hasDeadline) remove(items, ({ latest }) => latest < call.start);
      const result = rules[kind]!(items, args, reply, call);
      if (items.length > 0) state.set(args.key, items);
      else state.delete(args.key);
      return result;
    };
  return {
    init: () => new Map(),
    ...(hasPartition && { partition: ({ key }) => key }),
    ...(system.data === 'holds' && { anytime: expireOneHold }),
    ...(form === 'step' ? { step: toStep(operations) } : { operations }),
  };
}

function* expireOneHold(state: State, { end }: ModelCall): Iterable<State> {
  for (const [key, holds] of state)
    for (const hold of holds.filter(({ earliest }) => earliest <= end)) {
      const others = holds.filter((other) => other !== hold);
      const next = new Map(state).set(key, others);
      if (others.length === 0) next.delete(key);
      yield next;
    }
}

/** `step` is not given the times of a call, so the operations must not use them. */
function toStep(operations: OperationsModel<State>['operations']): StepModel<State>['step'] {
  const matches = (expected: unknown, actual: unknown) =>
    expected instanceof Set && Array.isArray(actual)
      ? isDeepStrictEqual([...expected].sort(), actual.toSorted())
      : JSON.stringify(expected) === JSON.stringify(actual);
  return (state, { f, value }, output) => {
    const next: State = new Map([...state].map(([key, items]) => [key, [...items]]));
    const expected = operations[f]!(next, value as Fields, output as Fields, undefined as never) ?? {};
    const fits = Object.entries(expected).every(([field, one]) => matches(one, Object(output)[field]));
    return output === undefined || fits ? [true, next] : [false];
  };
}
