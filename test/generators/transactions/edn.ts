import { type GeneratorPlan, generateLogEvents } from './generate.js';
import type { DataModel, GeneratedMicroOp } from './log.js';

/** Hands a generated log to `take` as Jepsen writes it for Elle, one map a line. Not for versions, which Elle does not know. */
export function writeGeneratedEdn(plan: GeneratorPlan, writeLine: (line: string) => void): void {
  if (plan.model === 'versioned') throw new Error('EDN logs have no versions; take append or register');
  let index = 0;
  generateLogEvents(plan, ({ kind, client, incarnation, operations }) => {
    // As Jepsen numbers processes: after an info the client goes on as another one.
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
