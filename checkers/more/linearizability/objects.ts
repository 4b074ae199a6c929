import type { History } from '../../../src/history/history.js';
import type { ObjectKind, ObjectLog } from '../../../src/history/object-log.js';
import type { Checker, Findings, TimeBudget } from '../../base/checker.js';
import { createFindings, unsupportedFindings } from '../../base/findings.js';
import { certifyLinearization, checkPartitions } from '../../engines/order/check.js';
import { checkInterpretations } from '../../engines/order/interpretations.js';
import { requireObjectObservation } from '../../engines/order/observations.js';
import { partitionQueueLog } from '../../engines/queues/check.js';
import { partitionRegisterLog } from '../../engines/registers/check.js';
import { readRecordedObjects } from '../../evidence/workloads/recorded-objects.js';

/** Checks the registers, maps, locks or queues of a log that an importer has read. */
export function checkImportedObjects(history: History, log: ObjectLog, timeLimit?: TimeBudget): Findings {
  const checked = checkInterpretations(log, (interpreted) => checkObjectLog(history, interpreted, timeLimit));
  return requireObjectObservation(checked, log);
}

/** Checks such objects in a run, whose operations are recognized by their names and fields. */
export function checkRecordedObjects(
  history: History,
  checker: Checker,
  kind: ObjectKind,
  timeLimit?: TimeBudget,
): Findings {
  const log = readRecordedObjects(history, kind);
  if ('unsupported' in log) return unsupportedFindings(checker, log.unsupported);
  // The verifier reads objects only from imported logs, so it could not check a certificate.
  const { certificate: _, ...findings } = checkInterpretations(log, (one) => checkObjectLog(history, one, timeLimit));
  return requireObjectObservation(findings, log);
}

function checkObjectLog(history: History, log: ObjectLog, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const partition = log.kind === 'queue' ? partitionQueueLog : partitionRegisterLog;
  const witnesses = checkPartitions(partition(history, log), findings, timeLimit);
  const operations = log.end.reduce((count, end) => count + Number(end >= 0), 0);
  // An object that the zone test has decided has no partition, and so no witness.
  const isComplete = witnesses?.length === log.keys.length;
  // A certificate names operations by their invocations, which the dequeues of a drain share.
  const hasDrains = log.kind === 'queue' && log.invoke.some((event, index) => event === log.invoke[index - 1]);
  const certificate = isComplete && !hasDrains ? certifyLinearization(log.kind, witnesses) : undefined;
  return findings.done({ operations, objects: log.keys.length }, certificate);
}
