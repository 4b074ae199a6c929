import { findMigrationOperation } from '../../../system/clients/migration.js';
import type { System } from '../../../system/system.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';
import { withSources } from './sources.js';

/** Returns a run's operations with the marks that keep every subset of them a valid scenario. */
export function classifyOperations(
  whole: ShrinkCandidate,
  system: System,
  tester: Pick<CandidateTester, 'isValid'>,
): PlannedOperation[] {
  const migration = findMigrationOperation(system.operations)?.name;
  const migrates = whole.operations.some(({ operation }) => operation === migration);
  const isValid = (operation: PlannedOperation) =>
    tester.isValid({ ...whole, operations: withSources([operation], whole.operations), faults: [] });
  return whole.operations.map((recorded): PlannedOperation => {
    const operation: PlannedOperation =
      recorded.operation === migration ? { ...recorded, isMigration: true } : recorded;
    if (isValid(operation)) return operation;
    const displaced: PlannedOperation = { ...operation, isDisplaced: true };
    if (migrates && isValid(displaced)) return displaced;
    return { ...(migrates ? displaced : operation), isInvalid: true };
  });
}
