import { faultInstancesOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import { harnessOf } from '../../../history/event.js';
import { findFaultKind } from '../../../history/fault-kinds.js';
import type { History } from '../../../history/history.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';

/** Counts of what one or more runs exercised. The counts of several runs can be summed. */
export interface ExplorationCoverage {
  events: number;
  /** Client operations. */
  operations: number;
  /** Messages delivered between nodes. */
  deliveries: number;
  /** Number of times that a fault began or fired on a message. */
  faults: number;
}

export const EMPTY_EXPLORATION_COVERAGE: Readonly<ExplorationCoverage> = {
  events: 0,
  operations: 0,
  deliveries: 0,
  faults: 0,
};

export function measureRunCoverage(history: History): ExplorationCoverage {
  const invoke = history.kindOf('client', 'invoke');
  const deliver = history.kindOf('relay', 'deliver');
  const faults = [history.kindOf('fault', 'begin'), history.kindOf('fault', 'strike')];
  const coverage = { ...EMPTY_EXPLORATION_COVERAGE, events: history.length };
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row]!;
    if (kind === invoke && isClientEvent(history, row)) coverage.operations++;
    else if (kind === deliver && isBetweenServers(history, row)) coverage.deliveries++;
    else if (faults.includes(kind)) coverage.faults++;
  }
  return coverage;
}

/** Returns the longest time for which a fault kept a node stopped or cut off, in whole ms. */
export function measureLongestOutage(history: History): number {
  const { time, length } = history;
  return faultInstancesOf(history).reduce((longest, { kind, entry, begin, end, hasMissed }) => {
    const row = findFaultKind(kind);
    if (!row?.isOutage || hasMissed) return longest;
    // The fault of a member ends only with its recovery, which is no part of the outage.
    const planned = parseDuration(entry.for) ?? (row.endsByItself ? 0 : Infinity);
    return Math.max(longest, Math.round(Math.min(planned, time[Math.min(end, length - 1)]! - time[begin]!) / 1e6));
  }, 0);
}

/**
 * Hashes the order in which nodes received each other's messages. Runs with different hashes had different schedules.
 * The hash is 32-bit FNV-1a over the (receiver, sender, type) of each delivery.
 */
export function hashDeliveryOrder(history: History): number {
  const deliver = history.kindOf('relay', 'deliver');
  let hash = 0x811c9dc5;
  const add = (value: number): void => void (hash = Math.imul(hash ^ value, 0x01000193) >>> 0);
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== deliver || !isBetweenServers(history, row)) continue;
    const send = history.ref[row]!;
    add(history.process[row]!);
    add(history.process[send]!);
    add(history.type[send]!);
  }
  return hash;
}

function isClientEvent({ header, process, processes }: History, row: number): boolean {
  return processes[process[row]!]!.participant !== harnessOf(header);
}

function isBetweenServers({ ref, process, processes }: History, row: number): boolean {
  const send = ref[row]!;
  if (send < 0 || process[row]! < 0 || process[send]! < 0) return false;
  return processes[process[row]!]!.role !== 'client' && processes[process[send]!]!.role !== 'client';
}
