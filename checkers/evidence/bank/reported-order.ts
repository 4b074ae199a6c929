/**
 * A bank may stamp its replies with the value of a counter: a position in its log, or the version of an account. Each counter
 * sorts the calls that have it into layers, which must follow each other. The write with a value precedes the observations of that
 * value:
 *
 *     transfer at 1  <  two reads at 1  <  transfer at 2
 *
 * `sortByStamps` merges the layers of all counters with real time, as a topological sort. `urgent` is the unplaced call that
 * completes first, so no call that began after it had ended may be placed yet. `replayCalls` then tests whether that order gives
 * the results.
 */

import TinyQueue from 'tinyqueue';
import { addExact, type ExactNumber } from '../../../src/support/exact-numbers.js';
import type { Explanation } from '../../base/findings.js';
import { type BankCall, limitsOf } from './calls.js';
import { callStep, formatCallResult, formatTransferCall } from './format.js';
import { isUncovered } from './legs.js';
import { type Counter, formatStamps } from './stamps.js';

/** The calls that one counter puts at the same place: a transfer, or the observations of the state after it. */
interface Layer {
  value: number;
  calls: BankCall[];
  unplaced: number;
  previous: Layer | undefined;
  next?: Layer;
}

const isWrite = ({ is }: BankCall) => is === 'applied' || is === 'in-doubt';

/**
 * Sorts calls so that both their positions or versions and real time are respected, or explains why that is impossible.
 * O(n log n).
 */
export function sortByStamps(calls: readonly BankCall[]): { order: BankCall[] } | { conflict: Explanation } {
  const layers = createLayers(calls);
  if (Array.isArray(layers)) return { conflict: layers };
  const waiting = new Map(calls.map((call) => [call, layers.get(call)!.filter(({ previous }) => previous).length]));
  const ready = new TinyQueue<BankCall>([], (a, b) => a.invoke - b.invoke);
  for (const call of calls) if (waiting.get(call) === 0) ready.push(call);
  const byEnd = calls.toSorted((a, b) => (a.end === b.end ? 0 : a.end - b.end));
  const order: BankCall[] = [];
  for (const urgent of byEnd) {
    while (waiting.has(urgent)) {
      const call = ready.pop();
      if (call === undefined || call.invoke > urgent.end) return { conflict: explainCycle(urgent, layers, waiting) };
      waiting.delete(call);
      order.push(call);
      for (const layer of layers.get(call)!) {
        for (const later of --layer.unplaced === 0 ? (layer.next?.calls ?? []) : []) {
          waiting.set(later, waiting.get(later)! - 1);
          if (waiting.get(later) === 0) ready.push(later);
        }
      }
    }
  }
  return { order };
}

/** Returns the layers of each call, or a conflict if two transfers claim the same place. */
function createLayers(calls: readonly BankCall[]): Map<BankCall, Layer[]> | Explanation {
  const claims = new Map<Counter, { value: number; call: BankCall }[]>();
  for (const call of calls)
    for (const [counter, value] of call.stamps) claims.getOrInsertComputed(counter, () => []).push({ value, call });
  const layers = new Map(calls.map((call): [BankCall, Layer[]] => [call, []]));
  for (const [counter, all] of claims) {
    let layer: Layer | undefined;
    all.sort((a, b) => a.value - b.value || Number(isWrite(b.call)) - Number(isWrite(a.call)));
    for (const { value, call } of all) {
      if (layer?.value === value && isWrite(call)) {
        const both = [layer.calls[0], call].map((one) => `${formatCall(one)} at ${one.node}`).join(' and ');
        const summary = `two applied ${call.is !== 'read' && call.name === 'transfer' ? 'transfer' : 'transaction'}s have ${formatStamps({ ...call, stamps: [[counter, value]] })}: ${both}. Each must have its own.`;
        return [summary, callStep(layer.calls[0], true), callStep(call, true)];
      }
      if (layer === undefined || layer.value !== value || isWrite(layer.calls[0])) {
        const next: Layer = { value, calls: [], unplaced: 0, previous: layer };
        if (layer !== undefined) layer.next = next;
        layer = next;
      }
      layer.unplaced = layer.calls.push(call);
      layers.get(call)!.push(layer);
    }
  }
  return layers;
}

const MAX_CALLS_SHOWN = 6;

/** Follows the calls that must precede `urgent`, to one that began after it had completed or else around a cycle. */
function explainCycle(
  urgent: BankCall,
  layers: ReadonlyMap<BankCall, Layer[]>,
  unplaced: ReadonlyMap<BankCall, number>,
): Explanation {
  const chain = new Set([urgent]);
  let call = urgent;
  while (call.invoke < urgent.end) {
    const blocking = layers
      .get(call)!
      .map(firstUnplacedBefore)
      .find((layer) => layer !== undefined)!;
    call = blocking.calls.find((one) => unplaced.has(one))!;
    if (chain.has(call)) {
      const cycle = [...chain].slice([...chain].indexOf(call)).slice(0, MAX_CALLS_SHOWN);
      const summary = 'the versions of these operations form a cycle: each of them must precede another.';
      return [summary, ...cycle.map((one) => callStep(one, true))];
    }
    chain.add(call);
  }
  const late = call.is === 'in-doubt' ? `the journal lists ${formatTransferCall(call)}` : formatCallResult(call);
  const verdict = call.is === 'read' ? 'The read is stale' : 'That is out of order';
  return [
    `${late}, at ${formatStamps(call)}. ${verdict}: ${formatCall(urgent)} had completed at ${formatStamps(urgent)} before it began.`,
    ...[...chain]
      .slice(0, -1)
      .slice(0, MAX_CALLS_SHOWN)
      .map((one) => callStep(one, true)),
    callStep(call, true),
  ];
}

function formatCall(call: BankCall): string {
  return call.is === 'read' ? `${call.client}'s read` : formatTransferCall(call);
}

function firstUnplacedBefore({ previous }: Layer): Layer | undefined {
  let first: Layer | undefined;
  for (let layer = previous; layer !== undefined && layer.unplaced > 0; layer = layer.previous) first = layer;
  return first;
}

/** Executes the calls in order. Returns the first whose result is wrong, with the balance that contradicts it. */
export function replayCalls(
  order: readonly BankCall[],
  initial: ReadonlyMap<string, number>,
  allowsOverdraft: boolean,
) {
  const balances = new Map<string, ExactNumber>(initial);
  const lastTransfers = new Map<string, BankCall>();
  function findContradiction(call: BankCall): string | undefined {
    if (call.is === 'read') return call.balances.find(([name, value]) => balances.get(name) !== value)?.[0];
    const short = allowsOverdraft ? undefined : call.legs.find((leg) => isUncovered(leg, balances.get(leg.account)!));
    if (isWrite(call)) return short?.account;
    return short === undefined ? limitsOf(call)[0].account : undefined;
  }
  for (const call of order) {
    const account = findContradiction(call);
    if (account !== undefined)
      return { call, account, balance: balances.get(account)!, lastTransfer: lastTransfers.get(account) };
    if (call.is === 'read' || !isWrite(call)) continue;
    for (const leg of call.legs) {
      balances.set(leg.account, addExact(balances.get(leg.account)!, leg.change));
      lastTransfers.set(leg.account, call);
    }
  }
  return undefined;
}

export function explainReplayError(error: NonNullable<ReturnType<typeof replayCalls>>): Explanation {
  const { call, account, balance, lastTransfer } = error;
  const observed =
    call.is === 'in-doubt' ? `the journal lists ${formatTransferCall(call)}` : formatCallResult(call, [account]);
  return [
    `${observed}, at ${formatStamps(call)}. In the order that the bank reported, the balance of ${account} was ${balance} at that point.`,
    ...(lastTransfer ? [callStep(lastTransfer, true)] : []),
    callStep(call, true),
  ];
}
