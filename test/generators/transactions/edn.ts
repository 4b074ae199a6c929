import { type GeneratorPlan, generateLogEvents } from './generate.js';
import type { DataModel, GeneratedMicroOp } from './log.js';

/**
 * Writes a generated log in the EDN format that Jepsen writes for Elle, one map per line. Elle has no `versioned`
 * model.
 */
export function writeGeneratedEdn(plan: GeneratorPlan, writeLine: (line: string) => void): void {
  if (plan.model === 'versioned') throw new Error('EDN cannot represent the versioned model; use append or register');
  let index = 0;
  generateLogEvents(plan, ({ kind, client, incarnation, operations }) => {
    // As in Jepsen, a client continues under a new process number after an `info`.
    const process = client + (incarnation - 1) * (plan.clients + 1);
    const value = operations.map((operation) => formatMicroOp(operation, plan.model)).join(' ');
    writeLine(
      `{:type :${kind}, :f :txn, :value [${value}], :time ${index * 700}, :process ${process}, :index ${index}}\n`,
    );
    index++;
  });
}

function formatMicroOp({ isWrite, key, value, list }: GeneratedMicroOp, model: DataModel): string {
  if (!isWrite) return `[:r ${key} ${list === undefined ? (value ?? 'nil') : `[${list.join(' ')}]`}]`;
  return `[${model === 'append' ? ':append' : ':w'} ${key} ${value}]`;
}
