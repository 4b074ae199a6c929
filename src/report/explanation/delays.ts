import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { faultInstancesOf } from '../../../checkers/evidence/faults/fault-impact.js';
import { isMessageTargeted, isSendTrigger } from '../../../checkers/evidence/faults/fault-touch.js';
import type { History } from '../../history/history.js';
import { findFirstIndex } from '../../support/numbers.js';
import { findSendOutcome, kindNameAt } from './messages.js';

/** The time that a fault kept a message in the network. */
export interface MessageDelay {
  /** From the send to the delivery, in ns. */
  length: number;
  /** Whether the fault singled out the message, by its type or its link. */
  isSelective: boolean;
}

/** They are sorted by `first`. `latestEnd` is the latest end of a fault and those before it. */
const delayFaultsOf = oncePerHistory((history: History) => {
  let latestEnd = -1;
  return faultInstancesOf(history)
    .filter(({ kind }) => kind === 'delay' || kind === 'reorder')
    .map(({ begin, end, entry }) => {
      const { only, when } = (history.body(begin).entry ?? entry) as { only?: object; when?: object };
      const isTriggeredBySend = begin === end || isSendTrigger(when);
      // The message that triggers a fault is recorded before the fault begins.
      const first = isTriggeredBySend ? history.kind.lastIndexOf(history.kindOf('relay', 'send'), begin) : begin;
      return { first, end, pattern: begin === end ? history.body(begin) : (only ?? undefined) };
    })
    .sort((a, b) => a.first - b.first)
    .map((fault) => ({ ...fault, latestEnd: (latestEnd = Math.max(latestEnd, fault.end)) }));
});

/** Returns how a `delay` or `reorder` fault affected a message that arrived, or undefined if none did. */
export function findDelay(history: History, send: number): MessageDelay | undefined {
  const all = delayFaultsOf(history);
  const faults: typeof all = [];
  for (
    let i = findFirstIndex(all.length, (k) => all[k]!.latestEnd > send);
    i < all.length && all[i]!.first <= send;
    i++
  )
    if (send < all[i]!.end && isMessageTargeted(history, send, all[i]!.pattern)) faults.push(all[i]!);
  if (faults.length === 0) return undefined;
  const {
    arrivals: [arrival],
    held,
  } = findSendOutcome(history, send);
  if (arrival === undefined || held !== undefined) return undefined;
  const delivery = kindNameAt(history, arrival) === 'node recv' ? history.ref[arrival]! : arrival;
  const length = history.time[delivery]! - history.time[send]!;
  return length > 0 ? { length, isSelective: faults.some(({ pattern }) => pattern !== undefined) } : undefined;
}
