import type { History } from '../../../src/history/history.js';
import { formatToken, type ValueToken } from '../../../src/history/transactions/tokens.js';
import {
  importedWorkloadLogOf,
  type WorkloadKind,
  type WorkloadLog,
  type WorkloadOperation,
} from '../../../src/history/workload-log.js';
import { recordedWorkloadLogOf } from './recorded.js';

/** One set, counter or ID generator. Objects with different keys are independent. */
export interface WorkloadObject {
  log: WorkloadLog;
  /** In the order of their invokes. */
  operations: WorkloadOperation[];
  /** Names the key in a message, as in " of key 7". Empty if the log has no keys. */
  ofKey: string;
}

/** Returns the objects of a workload, or undefined if the history has another workload. */
export function workloadOf(history: History, kind: WorkloadKind): WorkloadObject[] | undefined {
  const log = importedWorkloadLogOf(history) ?? recordedWorkloadLogOf(history, kind);
  if (log === undefined || !fitsKind(log, kind)) return undefined;
  return [...Map.groupBy(log.operations, ({ key }) => key)].map(([key, operations]) => ({
    log,
    operations: operations.sort((a, b) => a.invoke - b.invoke),
    ofKey: Number.isNaN(key) ? '' : ` of key ${formatWorkloadValue(log, key)}`,
  }));
}

/** Until a read succeeds, adds of integers fit both a set and a counter. */
function fitsKind(log: WorkloadLog, kind: WorkloadKind): boolean {
  if (log.kind === kind) return true;
  const fitsCounter = ({ f, outcome, value }: WorkloadOperation) =>
    f === 'add' ? Number.isInteger(value) : outcome !== 'ok';
  return log.kind === 'set' && kind === 'counter' && log.operations.every(fitsCounter);
}

export function formatWorkloadValue({ tokens }: WorkloadLog, value: ValueToken): string {
  return Number.isNaN(value) ? 'nil' : formatToken(tokens, value);
}
