import type { Conditions } from '../../../src/history/fault-classes.js';
import { conditionsOfFault, findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { faultInstancesOf } from './fault-impact.js';
import { createTouchTest } from './fault-touch.js';

const occurrencesOf = oncePerHistory(() => new Map<keyof Conditions, number>());

/**
 * Returns the first event that shows a class of fault, or Infinity. A header lists the classes that the scenario could cause, but
 * only those that did occur excuse anything. Without a scenario, as in a hand-written or an unfinished history, the header is
 * all that is known.
 */
export function findFirstOccurrence(history: History, condition: keyof Conditions): number {
  const { conditions, scenario, spec } = history.header;
  if (!conditions[condition]) return Infinity;
  if (scenario === null) return 0;
  return occurrencesOf(history).getOrInsertComputed(condition, () => {
    const isInRelay = condition !== 'crashes' && traitsOf(spec).recordsPeerMessages;
    return (isInRelay ? FIND_IN_RELAY[condition](history) : findFault(history, condition)) ?? Infinity;
  });
}

export function hasOccurred(history: History, ...conditions: (keyof Conditions)[]): boolean {
  return conditions.some((condition) => findFirstOccurrence(history, condition) < Infinity);
}

const FIND_IN_RELAY = {
  loss: (history: History) =>
    rowsOfKind(history, 'relay', 'drop').find((row) => findFaultKind(history.why(row)) !== undefined),
  duplication(history: History) {
    const delivered = new Set<number>();
    return rowsOfKind(history, 'relay', 'deliver').find((row) => !addIfAbsent(delivered, history.ref[row]));
  },
  reordering(history: History) {
    const { ref, to } = history;
    const latest = new Map<string, number>();
    return rowsOfKind(history, 'relay', 'deliver').find((row) => {
      const channel = `${nodeAt(history, ref[row])} ${to[ref[row]]}`;
      const isOvertaken = ref[row] < (latest.get(channel) ?? -1);
      latest.set(channel, ref[row]);
      return isOvertaken;
    });
  },
};

/** The packets of members are not recorded one by one, so `network` counts as a fault that lasts for the whole run. */
function findFault(history: History, condition: keyof Conditions): number | undefined {
  const { loss, duplicate, order } = Object(Object(history.header.scenario).network);
  const baseline = {
    loss: loss && 'loss',
    duplication: duplicate && 'duplicate',
    reordering: order === 'any' && 'reorder',
    crashes: false,
  };
  const hasTouched = createTouchTest(history);
  const kind = baseline[condition];
  if (kind && hasTouched({ fault: 0, kind, options: {}, entry: {}, begin: -1, end: history.length })) return 0;
  return faultInstancesOf(history).find(
    (fault) =>
      !isFaultGenerator(fault.kind) &&
      conditionsOfFault(fault.kind, fault.options)[condition] &&
      // A power loss that loses no write is still a crash.
      (condition === 'crashes' || hasTouched(fault)),
  )?.begin;
}
