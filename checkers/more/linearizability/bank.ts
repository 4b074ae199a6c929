import type { History } from '../../../src/history/history.js';
import type { Findings, TimeBudget } from '../../base/checker.js';
import { createFindings } from '../../base/findings.js';
import { findUnparsedResults } from '../../engines/bank/linearization/client-operations.js';
import { adviseOnJepsenBank } from '../../engines/bank/linearization/explain.js';
import { partitionBankOperations } from '../../engines/bank/linearization/partitions.js';
import { certifyLinearization, checkPartitions } from '../../engines/order/check.js';

/** Checks the transfers and reads of a bank with a prescribed protocol, or of Jepsen's bank test. */
export function checkBankOperations(history: History, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  for (const why of findUnparsedResults(history))
    findings.unjudged('no-order', 'incomplete-history', why, 'unread-line');
  const partitions = partitionBankOperations(history);
  const witnesses = checkPartitions(partitions, findings, timeLimit);
  const completedTasks = partitions.flatMap(({ tasks }) => tasks.filter(({ end }) => end !== undefined));
  if (!completedTasks.some(({ op }) => op.is === 'read'))
    findings.warn('no balance was checked because the history has no linearizable read; only transfers were ordered');
  // The verifier models Jepsen's bank test, but not the recency guarantees of a system's spec.
  const isJepsenBank = history.header.host === 'import' && history.header.spec.totals !== undefined;
  const certificate = isJepsenBank ? certifyLinearization('bank', witnesses) : undefined;
  const result = findings.done({ operations: completedTasks.length, objects: partitions.length }, certificate);
  if (result.violations.length === 0 || history.header.spec.totals === undefined) return result;
  return { ...result, warnings: [...(result.warnings ?? []), adviseOnJepsenBank(history.header)] };
}
